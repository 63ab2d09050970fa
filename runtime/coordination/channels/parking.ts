/** Holds messages until an entry that another component writes exists. It uses no clock and no network. */
import type { Description } from "../../kernel/wire/description.ts";
import type { KeyValue } from "../../kernel/routing/routingTable.ts";

/** Maximum parked messages per instance. Beyond it the oldest is dropped, which is an omission fault. */
export const PARKING_LIMIT = 65_536;

/** `M` is the caller's message type. */
export class Parking<M> {
  readonly #limit: number;
  /** One FIFO queue per field and key. */
  readonly #queues = new Map<string, M[]>();
  /** Maps each message to the id of its queue, in arrival order. */
  readonly #messages = new Map<M, string>();

  /** The entries that were handed over most recently, oldest first. */
  readonly #arrived = new Set<string>();
  /** Resumes at the oldest of them. A new iterator would first have to skip every deleted one. */
  readonly #oldest = this.#arrived.values();

  constructor(limit = PARKING_LIMIT) {
    this.#limit = limit;
  }

  /** The parked messages, in arrival order. */
  get messages(): readonly M[] {
    return [...this.#messages.keys()];
  }

  get size(): number {
    return this.#messages.size;
  }

  /** Parks a message. Returns the evicted message if the limit is exceeded. */
  park(field: string, key: KeyValue, message: M): M | undefined {
    const name = entryId(field, key);
    this.#messages.set(message, name);
    const queue = this.#queues.get(name);
    if (queue === undefined) this.#queues.set(name, [message]);
    else queue.push(message);
    return this.#messages.size > this.#limit ? this.#dropOldest() : undefined;
  }

  /** Removes and returns the messages that waited for an entry, in arrival order. */
  wake(field: string, key: KeyValue): readonly M[] {
    if (this.#messages.size === 0) return [];
    const name = entryId(field, key);
    const woken = this.#queues.get(name) ?? [];
    this.#queues.delete(name);
    for (const message of woken) this.#messages.delete(message);
    return woken;
  }

  /** Remembers that an entry was handed over, so that late messages do not wait for it after it has been deleted. */
  recordArrival(field: string, key: KeyValue): void {
    this.#arrived.add(entryId(field, key));
    if (this.#arrived.size > this.#limit) this.#arrived.delete(this.#oldest.next().value as string);
  }

  hasArrived(field: string, key: KeyValue): boolean {
    return this.#arrived.size > 0 && this.#arrived.has(entryId(field, key));
  }

  describe(describeMessage: (message: M) => string): Description {
    const waiting = [...this.#messages].map(([message, queue]) => [queue, describeMessage(message)]);
    return [...waiting, ...[...this.#arrived].sort()];
  }

  /** Evicts the oldest message, which is necessarily the head of its queue. */
  #dropOldest(): M | undefined {
    for (const [oldest, name] of this.#messages) {
      this.#messages.delete(oldest);
      const queue = this.#queues.get(name);
      queue?.shift();
      if (queue?.length === 0) this.#queues.delete(name);
      return oldest;
    }
    return undefined;
  }
}

/** Identifies an entry as a Map would: keys of different types differ, and -0 equals 0. */
function entryId(field: string, key: KeyValue): string {
  return `${field} ${textOf(key)}`;
}

function textOf(key: KeyValue): string {
  // A column may have a wider type than the keys of its table, and the handler then narrows it.
  if (typeof key === "object" && key !== null) return Array.isArray(key) ? `(${key.map(textOf).join(",")})` : "object";
  return typeof key === "string" ? JSON.stringify(key) : `${typeof key} ${String(key)}`;
}
