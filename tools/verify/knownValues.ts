/** Tracks the values of a node's cells, as far as accesses have revealed them. */
import { enclosing, isContainer, type Access } from "../simulator/index.ts";

export class KnownValues {
  /** `at` is the number of the access that revealed the value. */
  readonly #values = new Map<string, { readonly field: string; readonly value: string; readonly at: number }>();
  readonly #written = new Map<string, number>();
  #count = 0;

  /**
   * Records an activation's accesses, in order, and returns the names of the cells whose values may have changed. A
   * write of the current value changes nothing, so it creates no dependency.
   */
  changed(accesses: readonly Access[]): ReadonlySet<string> {
    const changed = new Set<string>();
    for (const { cell, kind, value } of accesses) {
      this.#count += 1;
      const known = this.#values.get(cell.name);
      const isKnown = known?.value === value && !isContainer(value) && !this.#wasReplaced(cell.parent, known.at);
      if (kind !== "read" && !isKnown) {
        changed.add(cell.name);
        this.#written.set(cell.name, this.#count);
      }
      this.#values.set(cell.name, { field: cell.field, value, at: this.#count });
    }
    return changed;
  }

  /** Forgets the values of all other fields, as after a restart. */
  retain(fields: ReadonlySet<string>): void {
    for (const [name, { field }] of this.#values) if (!fields.has(field)) this.#values.delete(name);
  }

  /** Tests whether an enclosing container was written after access number `since`. */
  #wasReplaced(container: Access["cell"]["parent"], since: number): boolean {
    return enclosing(container).some(({ name }) => (this.#written.get(name) ?? 0) > since);
  }
}
