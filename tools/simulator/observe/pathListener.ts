/** Translates the accesses that the membrane's views report for containers into those of cells, for an observer. */
import { isBound } from "../../../decorators/binding.ts";
import {
  FieldSlot,
  isImmutable,
  isOfClass,
  type AccessListener,
  type CellAspect,
  type CellStep,
  type ParentLink,
} from "../../../runtime/index.ts";
import { pathsTo, stillHolds } from "./cellPaths.ts";
import { permissiveView } from "./permissiveView.ts";
import type { CellPath, StateObserver } from "./stateObserver.ts";

export class PathListener implements AccessListener {
  readonly createView = permissiveView;
  private readonly holders = new WeakMap<object, ParentLink[]>();
  /** The shortest paths of the initial instances of classes that a field, or another such instance, holds. */
  private readonly helpers = new Map<object, ParentLink>();
  /** How often this activation has reached or stored a container through each holder. */
  private readonly usedHolders = new Map<ParentLink, number>();
  /** The containers for which the observer has seen a write. */
  private readonly written = new WeakSet<object>();

  constructor(private readonly observer: StateObserver) {}

  /** Finds the helper objects in the initial state. */
  findHelpers(slots: Iterable<FieldSlot>): void {
    const add = (value: unknown, holder: object, key: CellStep): void => {
      if (typeof value !== "object" || value === null) return;
      if (isBound(value) || !isOfClass(value)) return;
      if (!this.helpers.has(value)) this.helpers.set(value, { holder, key });
      this.noteHolder(value, holder, key);
    };
    for (const slot of slots) add(slot.value, slot, undefined);
    for (const helper of this.helpers.keys())
      for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(helper)))
        add(value, helper, name);
  }

  noteHolder(container: object, holder: object, step: CellStep): void {
    const known = this.holders.get(container);
    const found = findHolder(known, holder, step);
    const used = found ?? { holder, key: keyIn(holder, step) };
    // Only a write needs all holders.
    if (known === undefined || isImmutable(container)) this.holders.set(container, [used]);
    else if (found === undefined) known.push(used);
    if (known !== undefined && known.length > (this.observer.maxHolders ?? Infinity)) known.splice(1, 1);
    this.usedHolders.set(used, (this.usedHolders.get(used) ?? 0) + 1);
  }

  noteField(field: string, value: unknown): void {
    this.observer.onRead({ field, keys: [] }, "value", value);
  }

  noteRead(container: object, key: unknown, value: unknown): void {
    for (const { field, keys } of this.pathsRead(container))
      this.observer.onRead({ field, keys: [...keys, key as CellStep] }, "value", value);
  }

  noteWrite(container: object, key: unknown, value: unknown): void {
    for (const { field, keys } of this.pathsWritten(container))
      this.observer.onWrite({ field, keys: [...keys, key as CellStep] }, "value", value, false);
  }

  noteStore(previous: unknown, next: unknown, holder: object, key: unknown): void {
    if (this.putsBack(previous, next, holder, key as CellStep)) return;
    if (holder instanceof FieldSlot) this.observer.onWrite({ field: holder.name, keys: [] }, "value", next, false);
    else this.noteWrite(holder, key, next);
  }

  noteEntry(container: object, key: unknown, value: unknown, size: number): void {
    this.noteWrite(container, key, value);
    this.noteWriteOf(container, "size", size, true);
    this.noteWriteOf(container, "order", key, false);
  }

  noteReadOf(container: object, aspect: CellAspect, value: unknown): void {
    for (const path of this.pathsRead(container)) this.observer.onRead(path, aspect, value);
  }

  noteWriteOf(container: object, aspect: CellAspect, value: unknown, commutes: boolean): void {
    for (const path of this.pathsWritten(container)) this.observer.onWrite(path, aspect, value, commutes);
  }

  finish(copies: ReadonlyMap<Uint8Array, Uint8Array> = new Map()): void {
    for (const [bytes, before] of copies)
      if (bytes.some((byte, index) => byte !== before[index])) this.noteWriteOf(bytes, "value", bytes, false);
    this.usedHolders.clear();
  }

  /**
   * Tests whether a store, which has adopted `next`, puts back the container that the activation has found in the cell.
   * That is no write. Any other store is one, even of a constant that is already there: in another order, or on another
   * replica, it would change the cell.
   */
  private putsBack(previous: unknown, next: unknown, holder: object, step: CellStep): boolean {
    if (typeof next !== "object" || next === null || previous !== next) return false;
    const used = findHolder(this.holders.get(next), holder, step);
    return used !== undefined && (this.usedHolders.get(used) ?? 0) > 1;
  }

  /**
   * Returns the paths at which a read counts. A constant may be stored under many keys, and reading it under one says
   * nothing about the others. If a continuation holds it, the activation that obtained it has reported the read of its
   * entry.
   */
  private pathsRead(container: object): readonly CellPath[] {
    return this.pathsObserved(container, this.written.has(container) ? undefined : this.usedHolders);
  }

  /** Names a helper object by its shortest path, as the compiler does, whichever reference a handler has followed. */
  private pathsObserved(container: object, used?: ReadonlyMap<ParentLink, number>): readonly CellPath[] {
    return pathsTo(container, this.holders, (all, held) => {
      const initialParent = this.helpers.get(held);
      if (initialParent !== undefined && stillHolds(initialParent, held)) return [initialParent];
      return used === undefined ? all : all.filter((parent) => used.has(parent));
    });
  }

  private pathsWritten(container: object): readonly CellPath[] {
    this.written.add(container);
    return this.pathsObserved(container);
  }
}

/** The indices of an array can shift, so they name no location. */
function keyIn(holder: object, step: CellStep): CellStep {
  return Array.isArray(holder) ? undefined : step;
}

function findHolder(known: readonly ParentLink[] | undefined, holder: object, step: CellStep): ParentLink | undefined {
  return known?.find((other) => other.holder === holder && Object.is(other.key, keyIn(holder, step)));
}
