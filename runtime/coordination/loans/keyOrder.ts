import { FieldSlot, type ChangeListener } from "../../kernel/state/changes.ts";
import { ORDER_PREFIX, type RuntimeState } from "../../kernel/state/runtimeState.ts";
import { applyEdit, editsBetween, emptyLike, hasKey, pairsOf, put, valueAt, type Edit } from "./containers.ts";

/**
 * The insertion order of a field into which only loans insert. It may list keys that a partition has since deleted,
 * until a loan sees all keys.
 */
export class KeyOrder implements RuntimeState {
  readonly slot: FieldSlot;
  #unwritten: readonly Edit[] = [];

  constructor(field: string) {
    this.slot = new FieldSlot(ORDER_PREFIX + field, new Set());
  }

  get keys(): Set<unknown> {
    return this.slot.value as Set<unknown>;
  }

  /** Returns a copy of a collection in this order. Keys of which the order was lost with a log come last. */
  arrange(collection: object): object {
    const arranged = emptyLike(collection);
    for (const key of this.keys) if (hasKey(collection, key)) put(arranged, key, valueAt(collection, key));
    for (const [key, value] of pairsOf(collection)) put(arranged, key, value);
    return arranged;
  }

  replace(keys: readonly unknown[]): void {
    this.#apply(editsBetween(pairsOf(this.keys), new Set(keys)));
  }

  append(keys: readonly unknown[]): void {
    this.#apply(keys.flatMap((key): Edit[] => (this.keys.has(key) ? [[key], [key, true]] : [[key, true]])));
  }

  report(to: ChangeListener): void {
    for (const edit of this.#unwritten) {
      if (edit.length === 1) to.removal(this.keys, edit[0]);
      else to.entry(this.keys, edit[0]);
    }
  }

  written(): void {
    this.#unwritten = [];
  }

  #apply(edits: readonly Edit[]): void {
    for (const edit of edits) applyEdit(this.keys, edit);
    this.#unwritten = edits;
  }
}
