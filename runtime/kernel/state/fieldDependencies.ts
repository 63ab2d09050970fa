/**
 * Tracks the log record on which an activation depends, and for which its messages must therefore wait.
 *
 * Records are numbered in append order. Every field, durable or not, stores the last record on which its content
 * depends. An activation inherits the dependencies of the writes that it reads. A crash that loses a record thus loses
 * all of its consequences before any message has revealed them.
 *
 * A field represents everything reachable from it. Once a container may be reachable from two fields, that is unsound,
 * and all fields are treated as one.
 *
 *     @Ask() put(m: Entry) { this.values.set(m.key, m.value); }         // `values` is durable; appends record 7
 *     @Ask() get(m: { key: string }) { return this.values.get(m.key); } // the reply waits until record 7 is synced
 *     @Ask() ping() { return this.name; }                               // no write has touched `name`, so no wait
 */
import type { FieldSlot } from "./changes.ts";

export class FieldDependencies {
  /** True once a container may be reachable from two fields. */
  shared = false;
  /** True if some reads of the state are unobserved, so that each activation depends on every earlier record. */
  areUnknown = false;
  readonly #touched: FieldSlot[] = [];
  #count = 0;
  #activation = 1;
  #latest = 0;
  #touchesAll = false;
  /** The uses of containers in the running activation. */
  #containerField: FieldSlot | undefined;
  #usesSeveral = false;

  touch(slot: FieldSlot): void {
    if (slot.touchedBy === this.#activation) return;
    slot.touchedBy = this.#activation;
    this.#touched[this.#count++] = slot;
  }

  /** Makes the activation depend on every field. */
  touchAll(): void {
    this.#touchesAll = true;
  }

  /**
   * Records that a handler reads or assigns a container in a field. A container can come to be in two fields only if
   * one activation uses both, and stores some container.
   */
  noteContainerIn(slot: FieldSlot): void {
    if ((this.#containerField ??= slot) === slot) return;
    this.#usesSeveral = true;
  }

  /** True if the running activation has used the containers of two fields. */
  get usesSeveral(): boolean {
    return this.#usesSeveral;
  }

  begin(): void {
    this.#activation++;
    this.#count = 0;
    this.#containerField = undefined;
    this.#usesSeveral = this.#touchesAll = false;
  }

  /** The latest record on which the activation's touched fields depend, or 0 if there is none. */
  get position(): number {
    if (this.#touchesAll) return this.#latest;
    if (this.#count === 0) return 0;
    if (this.shared) return this.#latest;
    let latest = 0;
    for (let i = 0; i < this.#count; i++) latest = Math.max(latest, this.#touched[i]?.position ?? 0);
    return latest;
  }

  /** Makes every touched field depend on `position`, after an activation that wrote state. */
  advance(position: number): void {
    for (let i = 0; i < this.#count; i++) {
      const slot = this.#touched[i];
      if (slot !== undefined) slot.position = position;
    }
    if (position > this.#latest) this.#latest = position;
  }
}
