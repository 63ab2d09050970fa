/**
 * Tracks iteration orders that derive from a sealed list, whose merge order differs from the original's order. A
 * handler may read such an order harmlessly, for example to sort the entries. Reads of these orders are therefore
 * compared as multisets, and any consequence of the order shows in the messages sent.
 */
import type { Activation, Cell, Step } from "../../simulator/index.ts";
import type { SealedMessages } from "./sealedMessages.ts";

export class UnspecifiedOrders {
  readonly #sealed: SealedMessages;
  readonly #cells = new Set<string>();

  constructor(sealed: SealedMessages) {
    this.#sealed = sealed;
  }

  /**
   * Marks the orders that an activation writes as unspecified, if it consumed a reordered message or read such an
   * order.
   */
  add(activation: Activation, { accesses }: Step): void {
    const { cause, node } = activation;
    const isUnspecified =
      (cause.kind === "message" && this.#sealed.isReordered(cause.message)) ||
      (this.#cells.size > 0 && accesses.some(({ cell, kind }) => kind === "read" && this.has(activation, cell.name)));
    if (!isUnspecified) return;
    for (const { cell, kind } of accesses)
      if (kind !== "read" && isOrder(cell)) this.#cells.add(nameAt(node, cell.name));
  }

  has({ node }: Activation, cell: string): boolean {
    return this.#cells.has(nameAt(node, cell));
  }
}

/** Sorts the entries of a printed iteration order. */
export function withoutOrder(observed: string): string {
  return observed.slice(1, -1).split(", ").sort().join(", ");
}

function isOrder({ aspect }: Cell): boolean {
  return aspect === "order";
}

function nameAt({ role, id }: Activation["node"], cell: string): string {
  return `${role}/${id} ${cell}`;
}
