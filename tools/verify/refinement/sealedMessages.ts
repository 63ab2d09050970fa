/**
 * Compares sealed messages, which the runtime merges from the outputs of all partitions. The merge lists entries in
 * partition order and the original in insertion order, and the protocol guarantees neither. In the columns that the
 * routing table names, and only there, lists, Maps and Sets are therefore compared as multisets, unless the table
 * specifies a sort order. A message to an external role is always compared with the iteration order of every list, Map,
 * Set and record in it, because that order is part of the history.
 *
 * The replay detects a receiver that depends on the order: it delivers the original's payload, and compares the
 * receiver's behaviour strictly.
 */
import {
  decodePayload,
  type Deployment,
  type LogicalAddress,
  printInOrder,
  printPayload,
  type MergedColumn,
  type Message,
} from "../../../runtime/index.ts";
import type { Activation, LogicalMessage } from "../../simulator/index.ts";
import { sealedColumns } from "../replication.ts";

export interface Sent {
  readonly to: LogicalAddress;
  readonly handler: string;
  readonly payload: Uint8Array;
  readonly ask?: { readonly id: string } | undefined;
}

/** Gives a message of the original the form of one that the rewritten system has sent. */
export function asSent({
  from,
  destination,
  handler,
  payload,
  ask,
}: Message): Sent & Pick<LogicalMessage, "from" | "to" | "ask"> {
  return { from, to: destination.node, handler, payload, ...(ask && { ask }) };
}

export class SealedMessages {
  readonly #deployment: Deployment;
  /** Maps a message of the rewritten system to the original's payload. */
  readonly #originals = new Map<LogicalMessage, Uint8Array>();

  /** @param deployment The rewritten system, whose routing table names the sealed columns. */
  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  isSealed({ sender, to, handler }: LogicalMessage): boolean {
    return sender !== undefined && sealedColumns(this.#deployment, sender, to, handler).length > 0;
  }

  /** Prints a payload canonically, so that equivalent messages have equal text. */
  print(sender: Activation | undefined, { to, handler, payload }: Sent): string {
    if (this.#deployment.roles.get(to.role)?.external === true) return printInOrder(decodePayload(payload));
    const columns = sender === undefined ? [] : sealedColumns(this.#deployment, sender, to, handler);
    return printPayload(columns.reduce(withoutOrder, decodePayload(payload)));
  }

  /** Records the original's payload for a message of the rewritten system. */
  match(message: LogicalMessage, payload: Uint8Array): void {
    this.#originals.set(message, payload);
  }

  /** Tests whether the original's payload lists its entries in a different order. */
  isReordered(message: LogicalMessage): boolean {
    const original = this.#originals.get(message);
    return original !== undefined && Buffer.compare(original, message.payload) !== 0;
  }

  /** Returns the payload that the receiver gets in the original. */
  payloadOf(message: LogicalMessage): Uint8Array {
    return this.#originals.get(message) ?? message.payload;
  }
}

/** Sorts a sealed column by content, unless the routing table specifies its order. */
function withoutOrder(payload: unknown, { path, order }: MergedColumn): unknown {
  if (order !== undefined) return payload;
  return changeAt(payload, path, (column) => {
    if (Array.isArray(column)) return sorted(column, printPayload);
    if (column instanceof Set) return new Set(sorted([...column], printPayload));
    if (column instanceof Map) return new Map(sorted([...column], ([key]) => printPayload(key)));
    return column;
  });
}

function changeAt(value: unknown, path: readonly string[], change: (column: unknown) => unknown): unknown {
  const [step, ...rest] = path;
  if (step === undefined) return change(value);
  if (typeof value !== "object" || value === null) return value;
  return { ...value, [step]: changeAt(Reflect.get(value, step), rest, change) };
}

function sorted<T>(entries: readonly T[], print: (entry: T) => string): readonly T[] {
  return entries
    .map((entry) => ({ entry, text: print(entry) }))
    .sort((a, b) => (a.text < b.text ? -1 : a.text > b.text ? 1 : 0))
    .map(({ entry }) => entry);
}
