/** Which view stands for which container. */
import { BOUND } from "../../decorators/binding.ts";
import { VIEWED } from "../wire/codec/plainData.ts";
import type { TrackedCollection } from "./trackedCollection.ts";

/** On a Map or Set itself: twenty times faster to look up than a WeakMap, and nothing enumerates their properties. */
const VIEW = Symbol("riven.view");
type Viewed = { [VIEW]?: object };

/** Views of collections that cannot be extended, and of lattices. */
const views = new WeakMap<object, object>();
const lattices = new WeakMap<object, object>();

/** The view that a collection or lattice has for as long as it lives; undefined for others, which are {@link LentViews lent}. */
export function viewOf(raw: object): object | undefined {
  return quickViewOf(raw) ?? views.get(raw);
}

/** The same for most collections, and undefined for all others. */
export function quickViewOf(raw: object): object | undefined {
  return (raw as Viewed)[VIEW];
}

/** The container behind a view; undefined when `value` is no view. */
export function rawOf(value: object): object | undefined {
  return (value as { readonly [VIEWED]?: object })[VIEWED] ?? lattices.get(value);
}

function isView(value: object): boolean {
  return (value as { readonly [VIEWED]?: object })[VIEWED] !== undefined;
}

/** Most records: neither a view, nor what the topology gave to a node, nor of another realm. */
export function isPlainRecord(value: object): value is Record<string, unknown> {
  return Object.getPrototypeOf(value) === Object.prototype && !isView(value) && !(BOUND in value);
}

export function rememberView(raw: object, view: TrackedCollection): object {
  if (Object.isExtensible(raw)) (raw as Viewed)[VIEW] = view;
  else views.set(raw, view);
  return view;
}

export function rememberLattice(raw: object, view: object): object {
  views.set(raw, view);
  lattices.set(view, raw);
  return view;
}

/** More than that, and a Map finds them faster. */
const FEW = 12;

/**
 * The views of records and arrays that one activation has got. Nothing of them can outlive it, and most records do not live long
 * either: to remember their views in a WeakMap costs the garbage collector more than to make them again.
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

  /** @returns the view. */
  remember(raw: object, view: object): object {
    this.#raws.push(raw);
    this.#views.push(view);
    if (this.#many !== undefined) this.#many.set(raw, view);
    else if (this.#raws.length > FEW) this.#many = new Map(this.#raws.map((one, i) => [one, this.#views[i] ?? view]));
    return view;
  }

  clear(): void {
    if (this.#many !== undefined) {
      this.#many = undefined;
      this.#raws.length = 0;
      this.#views.length = 0;
    }
    // One by one, which keeps the room for the next ones.
    while (this.#raws.length !== 0) {
      this.#raws.pop();
      this.#views.pop();
    }
  }
}
