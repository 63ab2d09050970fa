/**
 * Decides which objects the membrane must not look into: the entries of the Maps that a plan declares `isolated`.
 *
 *     @Service({ isolated: ["indexes"] }) class Search {
 *       private readonly indexes = new Map<string, MiniSearch>();     // each index is an entry, and gets no view
 *       private readonly pages = new Map<string, { text: string }>(); // each page is ordinary state
 *     }
 *
 * A view would break an entry's `#` fields and its keys in a WeakMap, and would report its random ids as cells.
 * Handlers therefore receive the entry itself. Any use may change it, as even a search of MiniSearch does, so each use
 * counts as a write that no rollback undoes.
 */
import { ambient } from "../../decorators/ambient.ts";
import { isBound } from "../../decorators/binding.ts";
import { classOf, isOfClass } from "../wire/codec/plainData.ts";
import { FieldSlot } from "./changes.ts";
import { rawOf } from "./membraneViews.ts";

const entries = new WeakSet<object>();

/** Tests for an object that some instance treats as an entry. */
export function isEntry(value: object): boolean {
  return entries.has(value);
}

export class IsolatedEntries {
  /** The entries that the running activation may have changed. */
  readonly used = new Set<object>();
  readonly #slots: readonly FieldSlot[];
  readonly #isLogged: (container: object) => boolean;

  /** @param slots The isolated fields. */
  constructor(slots: readonly FieldSlot[], isLogged: (container: object) => boolean) {
    this.#slots = slots;
    this.#isLogged = isLogged;
  }

  /** Tests for an isolated field, or for the Map in one. */
  isIsolated(holder: object): boolean {
    return this.#slots.some((slot) => slot === holder || slot.value === holder);
  }

  /** Tests whether a value of the state is an entry or belongs to one, and remembers that for its other holders. */
  claim(value: object, holder: object): boolean {
    // The log must see every write to its containers, wherever else they are stored.
    if (holder instanceof FieldSlot || this.#isLogged(value)) return false;
    if (entries.has(value)) return true;
    if (isBound(value) || rawOf(value) !== undefined) return false;
    const isClaimed = this.isIsolated(holder) || isOfPackage(value);
    if (isClaimed) entries.add(value);
    return isClaimed;
  }
}

/**
 * Tests for an instance of a class that no loader has seen. After `this.texts.set(id, doc.getText())`, such a part of an
 * entry lies in another field.
 */
function isOfPackage(value: object): boolean {
  const prototype = classOf(value);
  if (prototype === undefined || ambient.modules?.defined.has(prototype) !== false) return false;
  return isOfClass(value) && !(value instanceof Error);
}
