/** Collects fragments at the receiving instance until their message is complete. It never reads payloads. */
import type { LogicalAddress } from "../../../wire/address.ts";
import type { Fragment } from "../../../wire/fragment.ts";
import { PATIENCE_SECONDS } from "./partitionGate.ts";

/** Beyond this many incomplete messages, those whose partition has failed are dropped: an omission failure. */
const INCOMPLETE_LIMIT = 4_096;

/** The fields that identify the message to which a fragment belongs. */
export interface FragmentHeader {
  readonly handler: string;
  readonly from: LogicalAddress;
  readonly fragment?: Fragment | undefined;
}

export interface Collected<M> {
  /** All fragments of a message in partition order, if the added one completed it. */
  readonly whole?: readonly M[];
  /** A late fragment of an evicted message. */
  readonly dropped?: readonly M[];
}

export class Fragments<M extends FragmentHeader> {
  readonly #limit: number;
  /** Fragments by message, oldest first, and then by partition. */
  readonly #incomplete = new Map<string, { readonly received: Map<number, M>; readonly since: number }>();
  #seconds = 0;
  /** The most recently completed or evicted messages. A further fragment of one is a duplicate or is late. */
  readonly #done = new Map<string, "complete" | "evicted">();

  constructor(limit = INCOMPLETE_LIMIT) {
    this.#limit = limit;
  }

  /** The fragments of incomplete messages, oldest message first. */
  get waiting(): readonly M[] {
    return [...this.#incomplete.values()].flatMap(({ received }) => [...received.values()]);
  }

  add(message: M, fragment: Fragment): Collected<M> {
    const name = nameOf(message, fragment);
    const end = this.#done.get(name);
    if (end !== undefined) return end === "complete" ? {} : { dropped: [message] };
    const { received = new Map<number, M>(), since = this.#seconds } = this.#incomplete.get(name) ?? {};
    this.#incomplete.set(name, { received, since });
    if (!received.has(fragment.partition)) received.set(fragment.partition, message);
    if (received.size === fragment.partitions) {
      this.#finish(name, "complete");
      return { whole: [...received].sort(([a], [b]) => a - b).map(([, piece]) => piece) };
    }
    return {};
  }

  /**
   * Counts one second, and returns the fragments of each evicted message. A count alone would not do, because a healthy
   * partition may answer 10,000 rounds before the next one answers the first.
   */
  tick(): readonly (readonly M[])[] {
    const evicted: M[][] = [];
    this.#seconds++;
    for (const [name, { received, since }] of this.#incomplete) {
      if (this.#incomplete.size <= this.#limit || this.#seconds - since < PATIENCE_SECONDS) break;
      this.#finish(name, "evicted");
      evicted.push([...received.values()]);
    }
    return evicted;
  }

  #finish(name: string, end: "complete" | "evicted"): void {
    this.#incomplete.delete(name);
    this.#done.set(name, end);
    if (this.#done.size <= this.#limit) return;
    const [oldest = name] = this.#done.keys();
    this.#done.delete(oldest);
  }
}

/** Includes the sending handler, because each component of a node numbers its own rounds. */
function nameOf({ handler, from }: FragmentHeader, { epoch, round, ordinal, partitions, by }: Fragment): string {
  return JSON.stringify([from.role, from.id, by, handler, epoch, round, ordinal, partitions]);
}
