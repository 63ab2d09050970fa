/**
 * Describes the changes to the state that the handlers of a role share, as data that refers to no world. Objects are
 * numbered in the order in which a walk finds them, so two worlds yield equal changes only if their states have
 * remained isomorphic. The changes of one world can then be applied to the other.
 *
 * The walk follows every property, and so also covers facts that the analysis gains later. Such a fact must therefore
 * be stored in the world, the instance or the heap, and not in a `WeakMap` beside them.
 */
import { isSpan, type Span } from "../../model/span.ts";
import { ALWAYS } from "../domain/guard.ts";
import { NOTHING } from "../domain/types.ts";
import { LIBRARY_FILE } from "../ir/ir.ts";

/** The state has a part that cannot be described, or differs from the recorded one. */
export class ReplayMismatch extends Error {}

/** A `sealed` object is one whose content cannot be copied: a term, a function, or an instance of a class. */
type Kind = "record" | "array" | "map" | "set" | "span" | "sealed";

/** The new content of an object. Its parts are primitives, constants, references, or the span that it is. */
export interface ObjectUpdate {
  readonly number: number;
  readonly kind: Kind;
  readonly parts: readonly unknown[];
}

export class Reference {
  constructor(readonly number: number) {}
}

export interface SharedState {
  readonly roots: readonly object[];
  /** Objects that never change, and that have counterparts in the same order in the other world. */
  readonly given: Iterable<object>;
  /** The Maps and Sets in which the keys of the edited code have entries that no other code can find. */
  readonly tables: ReadonlySet<object>;
  readonly isEditedKey: (key: unknown) => boolean;
  readonly isTerm: (object: object) => boolean;
}

export class StateDiffer {
  readonly #state: SharedState;
  readonly #objects: object[];
  readonly #numbers: Map<object, number>;
  readonly #given: number;
  /** The parts of each object when it was last described or changed. */
  readonly #contents = new Map<object, readonly unknown[]>();
  readonly #constants = new Set<object>([NOTHING, NOTHING.objects, ALWAYS]);

  constructor(state: SharedState) {
    this.#state = state;
    this.#objects = [...state.given];
    this.#numbers = new Map(this.#objects.map((object, i) => [object, i]));
    this.#given = this.#objects.length;
  }

  numberOf(object: object): number | undefined {
    return this.#numbers.get(object);
  }

  objectAt(number: number): object {
    const object = this.#objects[number];
    if (object === undefined) throw new ReplayMismatch();
    return object;
  }

  /**
   * Lists the changes since the last call of this method or of `apply`.
   *
   * @throws ReplayMismatch if the state has gained a sealed object since the first call.
   */
  changes(): readonly ObjectUpdate[] {
    const isFirst = this.#contents.size === 0;
    const changes: ObjectUpdate[] = [];
    const reached = new Set(this.#state.roots);
    for (const root of reached) this.#number(root);
    for (const object of reached) {
      const number = this.#number(object);
      if (number < this.#given) continue;
      const kind = this.#kindOf(object);
      const [before, parts] = [this.#contents.get(object), this.#partsOf(object, kind)];
      if (before === undefined && kind === "sealed" && !isFirst) throw new ReplayMismatch();
      const isChanged = before?.length !== parts.length || parts.some((part, i) => !Object.is(part, before[i]));
      const refer = (part: unknown): unknown => {
        if (kind === "span" || !this.#isTracked(part)) return part;
        reached.add(part);
        return isChanged ? new Reference(this.#number(part)) : undefined;
      };
      const described = parts.map(refer);
      if (!isChanged) continue;
      this.#contents.set(object, parts);
      changes.push({ number, kind, parts: described });
    }
    return changes;
  }

  /** Repeats the changes of another world. `move` returns the span that stands for one of its spans. */
  apply(changes: readonly ObjectUpdate[], move: (span: Span) => Span): void {
    for (const { number, kind, parts } of changes) {
      if (number < this.#objects.length) continue;
      const object = kind === "span" ? { ...move(parts[0] as Span) } : create(kind);
      if (this.#number(object) !== number) throw new ReplayMismatch();
    }
    for (const { number, kind, parts: described } of changes) {
      const object = this.objectAt(number);
      const parts = described.map((part) => (part instanceof Reference ? this.objectAt(part.number) : part));
      if (kind !== "span") this.#fill(object, parts);
      this.#contents.set(object, this.#partsOf(object, kind));
    }
  }

  #number(object: object): number {
    const known = this.#numbers.get(object);
    if (known !== undefined) return known;
    this.#numbers.set(object, this.#objects.length);
    return this.#objects.push(object) - 1;
  }

  #isTracked(part: unknown): part is object {
    if (typeof part === "function") return true;
    if (typeof part !== "object" || part === null) return false;
    return this.#numbers.has(part) || !(this.#constants.has(part) || isOfModel(part));
  }

  #kindOf(object: object): Kind {
    if (Array.isArray(object)) return "array";
    if (object instanceof Map) return "map";
    if (object instanceof Set) return "set";
    if (Object.getPrototypeOf(object) !== Object.prototype || this.#state.isTerm(object)) return "sealed";
    return isSpan(object) ? "span" : "record";
  }

  /** Lists the elements of an object, or its keys and values in turn. */
  #partsOf(object: object, kind: Kind): readonly unknown[] {
    if (kind === "sealed") return [];
    if (kind === "span") return [object];
    if (Array.isArray(object)) return object.slice();
    const parts: unknown[] = [];
    if (object instanceof Map || object instanceof Set) {
      const isTable = this.#state.tables.has(object);
      object.forEach((value: unknown, key: unknown) => {
        if (isTable && this.#state.isEditedKey(key)) return;
        if (kind === "map") parts.push(key);
        parts.push(value);
      });
      return parts;
    }
    for (const key in object) {
      const value: unknown = Reflect.get(object, key);
      // The rows of the library are the same objects in all worlds.
      if (key === "row") this.#constants.add(value as object);
      if (!isIncidental(key, value)) parts.push(key, value);
    }
    return parts;
  }

  #fill(object: object, parts: readonly unknown[]): void {
    if (Array.isArray(object)) return void object.splice(0, Infinity, ...parts);
    if (object instanceof Map || object instanceof Set) {
      const isTable = this.#state.tables.has(object);
      for (const key of object.keys()) if (!isTable || !this.#state.isEditedKey(key)) object.delete(key);
      if (object instanceof Set) for (const part of parts) object.add(part);
      else for (let i = 0; i < parts.length; i += 2) object.set(parts[i], parts[i + 1]);
      return;
    }
    for (const [key, value] of Object.entries(object))
      if (!isIncidental(key, value) && !parts.some((part, i) => i % 2 === 0 && part === key))
        Reflect.deleteProperty(object, key);
    for (let i = 0; i < parts.length; i += 2) Reflect.set(object, parts[i] as string, parts[i + 1]);
  }
}

function create(kind: Kind): object {
  if (kind === "map") return new Map();
  if (kind === "set") return new Set();
  return kind === "array" ? [] : {};
}

/**
 * The clock and the time of a read matter only within one activation. The negative id of an object of the edited code
 * only tells it from the others.
 */
function isIncidental(key: string, value: unknown): boolean {
  if (typeof value !== "number") return false;
  return key === "id" ? value < 0 : key === "clock" || key === "read";
}

/** The models of the library are desugared once, so all worlds share their spans, instructions and variables. */
function isOfModel(object: object): boolean {
  if (isSpan(object)) return object.file === LIBRARY_FILE;
  const { op, span, name, mutable } = object as { op?: unknown; span?: Span; name?: unknown; mutable?: unknown };
  return op === undefined ? typeof name === "string" && typeof mutable === "boolean" : span?.file === LIBRARY_FILE;
}
