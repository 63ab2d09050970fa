/** Associates containers with their views. */
import { BOUND } from "../../decorators/binding.ts";
import { VIEWED } from "../wire/codec/plainData.ts";

/**
 * Stores the view on the Map or Set itself. This is twenty times faster than a WeakMap, and the property is not
 * enumerable.
 */
const VIEW = Symbol("riven.view");
type Viewed = { [VIEW]?: object };

/** The views of lattices and of non-extensible collections. */
const views = new WeakMap<object, object>();
const lattices = new WeakMap<object, object>();

/** Returns the permanent view of a collection or lattice. Other containers have {@link LentViews temporary views}. */
export function viewOf(raw: object): object | undefined {
  return quickViewOf(raw) ?? views.get(raw);
}

/** The fast path of {@link viewOf}, which covers only extensible collections. */
export function quickViewOf(raw: object): object | undefined {
  return (raw as Viewed)[VIEW];
}

/** Returns the container behind a view, or undefined if `value` is not a view. */
export function rawOf(value: object): object | undefined {
  return (value as { readonly [VIEWED]?: object })[VIEWED] ?? lattices.get(value);
}

export function isView(value: object): boolean {
  return (value as { readonly [VIEWED]?: object })[VIEWED] !== undefined;
}

/** Tests for the common kind of record: one of this realm that is neither a view nor from the topology. */
export function isPlainRecord(value: object): value is Record<string, unknown> {
  return Object.getPrototypeOf(value) === Object.prototype && !isView(value) && !(BOUND in value);
}

/** Makes the views of an instance temporary again. */
export function forgetView(raw: object): void {
  Reflect.deleteProperty(raw, VIEW);
}

export function rememberView(raw: object, view: object): object {
  if (Object.isExtensible(raw)) Object.defineProperty(raw, VIEW, { value: view, writable: true, configurable: true });
  else views.set(raw, view);
  return view;
}

export function rememberLattice(raw: object, view: object): object {
  views.set(raw, view);
  lattices.set(view, raw);
  return view;
}

/** Above this size, a Map is faster than a linear search. */
const MAX_LINEAR_SEARCH = 12;

/**
 * The views of records and arrays for one activation. They cannot outlive it, and most records are short-lived too, so
 * recreating a view costs less than the garbage collector's work for a WeakMap.
 */
export class LentViews {
  readonly #raws: object[] = [];
  readonly #views: object[] = [];
  #many: Map<object, object> | undefined;

  get(raw: object): object | undefined {
    if (this.#raws.length === 0) return undefined;
    if (this.#many !== undefined) return this.#many.get(raw);
    const at = this.#raws.indexOf(raw);
    return at < 0 ? undefined : this.#views[at];
  }

  remember(raw: object, view: object): object {
    this.#raws.push(raw);
    this.#views.push(view);
    if (this.#many !== undefined) this.#many.set(raw, view);
    else if (this.#raws.length > MAX_LINEAR_SEARCH)
      this.#many = new Map(this.#raws.map((one, i) => [one, this.#views[i] ?? view]));
    return view;
  }

  forEach(visit: (raw: object, view: object) => void): void {
    this.#raws.forEach((raw, index) => visit(raw, this.#views[index] ?? raw));
  }

  clear(): void {
    if (this.#many !== undefined) {
      this.#many = undefined;
      this.#raws.length = 0;
      this.#views.length = 0;
    }
    // Popping preserves the arrays' capacity.
    while (this.#raws.length !== 0) {
      this.#raws.pop();
      this.#views.pop();
    }
  }
}
