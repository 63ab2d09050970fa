/**
 * The rows and models of the newer members of collections and iterators. Each model makes the accesses that the engine
 * or the runtime's view makes, because a plan may provide no others.
 *
 * Exact, as a test, a write and a read of `carts[m.user]`:
 *
 *     @On() add(m: { user: string; item: string }) { this.carts.getOrInsert(m.user, new Set()).add(m.item); }
 *
 * Inexact, because `filter` is a generator, whose callback runs whenever the result is stepped:
 *
 *     @On() count(m: { ids: string[] }) { this.total = m.ids.values().filter((id) => id !== "").toArray().length; }
 */
import { SET_OPERATIONS } from "../../../decorators/collections.ts";
import { rows, type NamedRows } from "./pureRows.ts";

const ITERATOR = "Iterator.prototype.";
/** The helpers that a generator inherits too. */
export const ITERATOR_HELPERS: readonly string[] =
  "forEach some every find reduce map filter flatMap toArray take drop".split(" ");

export const COLLECTION_ROWS: NamedRows = [
  ...rows("Map.prototype.", "getOrInsert", { class: "model" }),
  ...rows("", "Map.prototype.getOrInsertComputed Map.groupBy Object.groupBy", { class: "model", callback: { at: 1 } }),
  ...rows("Set.prototype.", SET_OPERATIONS.join(" "), { class: "model" }),
  ...rows(ITERATOR, ITERATOR_HELPERS.join(" "), { class: "model" }),
  ...rows("$", "operandSize limit taken dropped", { class: "model" }),
];

export const COLLECTION_HELPERS: string = `
declare function $operandSize(other: unknown): number;
declare function $requireSet(value: unknown): void;
declare function $requireIterable(value: unknown): void;
declare function $limit(count: unknown): number;
declare function $taken(source: Iterable<unknown>, limit: number): Iterable<unknown>;
declare function $dropped(source: Iterable<unknown>, limit: number): Iterable<unknown>;
`;

const MAPS = `
  "Map.prototype.getOrInsert"(this: Map<unknown, unknown>, key: unknown, value: unknown) {
    if (!this.has(key)) this.set(key, value);
    return this.get(key);
  },
  "Map.prototype.getOrInsertComputed"(this: Map<unknown, unknown>, key: unknown, f: Function) {
    if (!this.has(key)) this.set(key, f(typeof key === "number" && key === 0 ? 0 : key));
    return this.get(key);
  },
  "Map.groupBy"(items: Iterable<unknown>, f: Function) {
    const out = $map() as Map<unknown, unknown[]>;
    let i = 0;
    for (const x of items) {
      const key: unknown = f(x, i++);
      const group = out.get(key);
      if (group === undefined) out.set(key, [x]);
      else group.push(x);
    }
    return out;
  },
  "Object.groupBy"(items: Iterable<unknown>, f: Function) {
    const out: Record<string, unknown[]> = Object.create(null);
    let i = 0;
    for (const x of items) (out[\`\${f(x, i++)}\`] ??= []).push(x);
    return out;
  },`;

/** The state's own set is copied first, as its view does. The sizes decide which operand the engine iterates over. */
const SETS = `
  "$operandSize"(other: Set<unknown>) {
    $requireSet(other);
    return other.size;
  },
  "Set.prototype.union"(this: Set<unknown>, other: Set<unknown>) {
    $operandSize(other);
    const out = new Set(this);
    for (const x of other.keys()) out.add(x);
    return out;
  },
  "Set.prototype.intersection"(this: Set<unknown>, other: Set<unknown>) {
    const size = $operandSize(other);
    const own = new Set(this);
    const out = $set();
    if (own.size <= size) {
      for (const x of own) if (other.has(x)) out.add(x);
    } else for (const x of other.keys()) if (own.has(x)) out.add(x);
    return out;
  },
  "Set.prototype.difference"(this: Set<unknown>, other: Set<unknown>) {
    $operandSize(other);
    const removed = new Set(other.keys());
    const out = $set();
    for (const x of this) if (!removed.has(x)) out.add(x);
    return out;
  },
  "Set.prototype.symmetricDifference"(this: Set<unknown>, other: Set<unknown>) {
    $operandSize(other);
    const own = new Set(this);
    const theirs = new Set(other.keys());
    const out = $set();
    for (const x of own) if (!theirs.has(x)) out.add(x);
    for (const x of theirs) if (!own.has(x)) out.add(x);
    return out;
  },
  "Set.prototype.isSubsetOf"(this: Set<unknown>, other: Set<unknown>) {
    const size = $operandSize(other);
    const own = new Set(this);
    if (own.size > size) return false;
    for (const x of own) if (!other.has(x)) return false;
    return true;
  },
  "Set.prototype.isSupersetOf"(this: Set<unknown>, other: Set<unknown>) {
    const size = $operandSize(other);
    const own = new Set(this);
    if (own.size < size) return false;
    for (const x of other.keys()) if (!own.has(x)) return false;
    return true;
  },
  "Set.prototype.isDisjointFrom"(this: Set<unknown>, other: Set<unknown>) {
    $operandSize(other);
    const own = new Set(this);
    for (const x of other.keys()) if (own.has(x)) return false;
    return true;
  },`;

const ITERATORS = `
  "${ITERATOR}toArray"(this: Iterable<unknown>) {
    return [...this];
  },
  "${ITERATOR}forEach"(this: Iterable<unknown>, f: Function) {
    for (const x of this) f(x, $position(this));
  },
  "${ITERATOR}some"(this: Iterable<unknown>, f: Function) {
    for (const x of this) if (f(x, $position(this))) return true;
    return false;
  },
  "${ITERATOR}every"(this: Iterable<unknown>, f: Function) {
    for (const x of this) if (!f(x, $position(this))) return false;
    return true;
  },
  "${ITERATOR}find"(this: Iterable<unknown>, f: Function) {
    for (const x of this) if (f(x, $position(this))) return x;
    return undefined;
  },
  "${ITERATOR}reduce"(this: Iterable<unknown>, f: Function, ...initial: unknown[]) {
    let sum = initial[0];
    if (initial.length > 0) {
      for (const x of this) sum = f(sum, x, $position(this));
      return sum;
    }
    let started = false;
    for (const x of this) {
      sum = started ? f(sum, x, $position(this)) : x;
      started = true;
    }
    if (!started) throw new TypeError("Reduce of a done iterator with no initial value");
    return sum;
  },
  *"${ITERATOR}map"(this: Iterable<unknown>, f: Function) {
    let i = 0;
    for (const x of this) yield f(x, i++);
  },
  *"${ITERATOR}filter"(this: Iterable<unknown>, f: Function) {
    let i = 0;
    for (const x of this) if (f(x, i++)) yield x;
  },
  *"${ITERATOR}flatMap"(this: Iterable<unknown>, f: Function) {
    let i = 0;
    for (const x of this) {
      const part: unknown = f(x, i++);
      $requireIterable(part);
      for (const y of part as Iterable<unknown>) yield y;
    }
  },
  "$limit"(count: number) {
    const limit = Math.trunc(count);
    if (!(limit >= 0)) throw new RangeError("The count must be positive");
    return limit;
  },
  "${ITERATOR}take"(this: Iterable<unknown>, count: unknown) {
    return $taken(this, $limit(count));
  },
  *"$taken"(source: Iterable<unknown>, limit: number) {
    let left = limit;
    if (left > 0)
      for (const x of source) {
        yield x;
        if (--left === 0) return;
      }
  },
  "${ITERATOR}drop"(this: Iterable<unknown>, count: unknown) {
    return $dropped(this, $limit(count));
  },
  *"$dropped"(source: Iterable<unknown>, limit: number) {
    let left = limit;
    for (const x of source) if (left-- <= 0) yield x;
  },`;

/** Methods for the object literal of `models.ts`. */
export const COLLECTION_MODELS: string = MAPS + SETS + ITERATORS;
