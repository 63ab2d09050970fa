/**
 * Finds the entries of `@Forget` fields that hold a container. The index covers only what lies below those fields.
 * Links are only added; a search skips the stale ones, and an occasional rebuild drops them.
 */
import { isBound } from "../../../../decorators/binding.ts";
import { contentOf, isLattice } from "../../../../decorators/lattice.ts";
import { isOfClass } from "../anchoredInstance.ts";
import { FieldSlot } from "../changes.ts";
import { isImmutable, rawOf, viewOf } from "../membraneViews.ts";
import { TrackedMap } from "../trackedMap.ts";
import { isMap, isSet } from "../../wire/codec/plainData.ts";
import { stateKeys } from "../hiddenProperties.ts";

/** A container, or a field, and a key in it. */
export interface Cell {
  readonly holder: object;
  readonly key: unknown;
}

/** A rebuild costs as much as the index is large, so it waits for several times as much other work. */
const REBUILD = { factor: 8, minimum: 256 };

export class EntryIndex {
  readonly #slots: ReadonlyMap<string, FieldSlot>;
  readonly #fields: readonly string[];
  /** Each container that has a list here, unless it is a helper, has a link from each of its children. */
  #links = new WeakMap<object, Cell[]>();
  /** The steps that remain until the next rebuild. */
  #budget = 0;
  readonly #helperPaths: readonly (readonly string[])[];
  /** As in the compiler, a helper object is state of its own, and no part of an entry that refers to it. */
  #helpers: Map<object | undefined, readonly string[]> | undefined;
  /** True once the running activation has extended the index. */
  #hasLearnt = false;

  constructor(slots: ReadonlyMap<string, FieldSlot>, fields: readonly string[]) {
    [this.#slots, this.#fields] = [slots, fields];
    this.#helperPaths = findHelperPaths(slots);
  }

  /** Must be called before each activation. The first call follows recovery, which replaces the containers. */
  prepare(): void {
    this.#helpers ??= new Map(this.#helperPaths.map((path) => [this.#at(path), path]));
    if (this.#budget <= 0) this.#rebuild();
    this.#hasLearnt = false;
  }

  /** A rollback may restore children that a newly covered container did not have when it was linked. */
  rollback(): void {
    if (this.#hasLearnt) this.#budget = 0;
  }

  /** Treats the helpers that have left their places as ordinary objects. */
  releaseHelpers(): void {
    for (const [helper, path] of this.#helpers ?? []) if (this.#at(path) !== helper) this.#release(path);
  }

  #release(above: readonly string[]): void {
    const released = [...(this.#helpers ?? [])].filter(([, path]) => above.every((name, i) => name === path[i]));
    for (const [helper] of released) this.#helpers?.delete(helper);
    this.learn(released.flatMap(([helper]) => (helper && this.covers(helper) ? cellsOf(helper) : [])));
    this.#hasLearnt = true;
  }

  #at(path: readonly string[]): object | undefined {
    return path.reduce<object | undefined>(
      (holder, key) => holder && childAt({ holder, key }),
      this.#slots.get(path[0] ?? ""),
    );
  }

  #rebuild(): void {
    [this.#links, this.#budget] = [new WeakMap(), 0];
    this.learn(
      this.#fields.flatMap((name) => this.#slots.get(name) ?? []).map((holder) => ({ holder, key: undefined })),
    );
    this.#budget = REBUILD.minimum - REBUILD.factor * this.#budget;
  }

  covers(holder: object): boolean {
    if (holder instanceof FieldSlot) return this.#fields.includes(holder.name);
    return this.#linksOf(holder) !== undefined && this.#helpers?.has(holder) !== true;
  }

  /** Links the current contents of cells that the index covers, to any depth. */
  learn(cells: readonly Cell[]): void {
    const pending = [...cells];
    for (let cell = pending.pop(); cell !== undefined; cell = pending.pop()) {
      this.#budget--;
      const child = childAt(cell);
      if (child === undefined || isBound(child) || isImmutable(child)) continue;
      // A helper that is itself an entry belongs to the field.
      const home = this.#helpers?.get(child);
      if (home && (cell.holder instanceof FieldSlot || this.fieldsHolding(cell.holder).length > 0)) this.#release(home);
      const links = this.#linksOf(child);
      if (links === undefined) {
        this.#links.set(child, [cell]);
        this.#hasLearnt = true;
        if (this.covers(child)) for (const inner of cellsOf(child)) pending.push(inner);
      } else if (!isSameCell(links.at(-1), cell)) links.push(cell);
    }
  }

  /** Lists the `@Forget` fields whose value is this container. */
  fieldsHolding(container: object): readonly string[] {
    return this.#fields.filter((name) => normal(this.#slots.get(name)?.value) === container);
  }

  /** Lists the cells that hold one of the containers, directly or not. */
  cellsAbove(containers: readonly object[]): readonly Cell[] {
    const found: Cell[] = [];
    const [reached, members] = [new Set(containers), new Map<object, ReadonlySet<unknown> | undefined>()];
    for (const container of reached) {
      for (const cell of this.#linksOf(container) ?? []) {
        this.#budget--;
        if (Array.isArray(cell.holder) && reached.has(cell.holder)) continue; // no entry is an element
        if (cell.holder instanceof FieldSlot || !holds(cell, container, members)) continue;
        found.push(cell);
        reached.add(rawOf(cell.holder) ?? cell.holder);
      }
    }
    return found;
  }

  /** The commit turns a new instance with arrow members into the view of another container. */
  #linksOf(container: object): Cell[] | undefined {
    return this.#links.get(container) ?? this.#links.get(viewOf(container) ?? container);
  }
}

/** Unwraps a lattice to its container, and returns any other value unchanged. */
export function containerOf(value: unknown): unknown {
  return typeof value === "object" && value !== null && isLattice(value) ? contentOf(value) : value;
}

/** Returns the container under which changes to a value are reported. */
function normal(value: unknown): object | undefined {
  const container = containerOf(value);
  return typeof container === "object" && container !== null ? (rawOf(container) ?? container) : undefined;
}

function childAt({ holder, key }: Cell): object | undefined {
  if (holder instanceof FieldSlot) return normal(holder.value);
  if (isSet(holder)) return undefined;
  if (!isMap(holder)) return normal(Object.getOwnPropertyDescriptor(rawOf(holder) ?? holder, String(key))?.value);
  const view = viewOf(holder);
  return normal(view instanceof TrackedMap ? view.peek(key) : holder.get(key));
}

export function cellsOf(holder: object): readonly Cell[] {
  if (ArrayBuffer.isView(holder)) return [];
  const view = viewOf(holder);
  const added = view instanceof TrackedMap ? view.overlay?.tail.keys() : undefined;
  const keys: readonly unknown[] = isMap(holder) ? [...holder.keys(), ...(added ?? [])] : stateKeys(holder);
  return keys.map((key) => ({ holder, key }));
}

/**
 * The elements of an array can shift. One search scans an array for its first such element, and indexes it for any
 * others.
 */
function holds(cell: Cell, container: object, members: Map<object, ReadonlySet<unknown> | undefined>): boolean {
  const { holder } = cell;
  if (childAt(cell) === container) return true;
  if (!Array.isArray(holder)) return false;
  const isFound = !members.has(holder) && holder.includes(container);
  members.set(holder, isFound ? undefined : (members.get(holder) ?? new Set(holder.map(normal))));
  return isFound || members.get(holder)?.has(container) === true;
}

function isSameCell(one: Cell | undefined, other: Cell): boolean {
  return one?.holder === other.holder && (one.key === other.key || Array.isArray(other.holder));
}

/** Finds the instances of classes that a field, or another such instance, holds. */
function findHelperPaths(slots: ReadonlyMap<string, FieldSlot>): readonly (readonly string[])[] {
  const paths = new Map<object, readonly string[]>();
  const add = (cell: Cell, above: readonly string[]): void => {
    const child = childAt(cell);
    if (child !== undefined && !isBound(child) && isOfClass(child) && !paths.has(child))
      paths.set(child, [...above, String(cell.key)]);
  };
  for (const [key, holder] of slots) add({ holder, key }, []);
  for (const [helper, path] of paths) for (const cell of cellsOf(helper)) add(cell, path);
  return [...paths.values()];
}
