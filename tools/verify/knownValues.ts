/** What the cells of a node hold, as far as its activations have shown it. */
import { isContainer, type Access } from "../simulator/index.ts";

export class KnownValues {
  /** With the number of the access that has shown it. */
  readonly #values = new Map<string, { readonly value: string; readonly at: number }>();
  readonly #written = new Map<string, number>();
  #count = 0;

  /**
   * Takes what an activation accessed, in order. Gives the names of the cells that may hold something else afterwards: who puts in what
   * is there already changes nothing, and nobody follows from that.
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
      this.#values.set(cell.name, { value, at: this.#count });
    }
    return changed;
  }

  /** Whether a container has changed since. */
  #wasReplaced(container: Access["cell"]["parent"], since: number): boolean {
    for (let place = container; place !== undefined; place = place.parent) {
      if ((this.#written.get(place.name) ?? 0) > since) return true;
    }
    return false;
  }
}
