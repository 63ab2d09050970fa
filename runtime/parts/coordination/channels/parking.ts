/** Holds messages until an entry that another component writes exists, or their tickets expire; see watermarks.ts. */
import type { KeyValue } from "../../../wire/routing/routingTable.ts";

/** The number of entries whose arrival is remembered. A message for an older one waits for a watermark. */
const REMEMBERED = 65_536;

interface Parked<M> {
  readonly message: M;
  readonly entry: string;
  readonly ticket: number;
  readonly bytes: number;
}

/** `M` is the caller's message type. */
export class Parking<M> {
  /** The weight of the parked messages. */
  bytes = 0;
  readonly #limit: number;
  /** One FIFO queue per field and key. */
  readonly #queues = new Map<string, Set<Parked<M>>>();
  /** In arrival order. */
  readonly #messages = new Set<Parked<M>>();
  #tickets = 0;
  #expired = 0;

  /** The entries that were handed over most recently, oldest first. */
  readonly #arrived = new Set<string>();
  /** Resumes at the oldest of them. A new iterator would first have to skip every deleted one. */
  readonly #oldest = this.#arrived.values();

  constructor(limit = REMEMBERED) {
    this.#limit = limit;
  }

  /** The parked messages, in arrival order. */
  get messages(): readonly M[] {
    return [...this.#messages].map(({ message }) => message);
  }

  get size(): number {
    return this.#messages.size;
  }

  /** The ticket of the message that was parked last. */
  get latestTicket(): number {
    return this.#tickets;
  }

  park(field: string, key: KeyValue, message: M, bytes: number): void {
    const entry = entryId(field, key);
    const parked = { message, entry, ticket: ++this.#tickets, bytes };
    this.bytes += bytes;
    this.#messages.add(parked);
    this.#queues.set(entry, (this.#queues.get(entry) ?? new Set<Parked<M>>()).add(parked));
  }

  /** Parks a message that no entry wakes. It waits for its watermark. */
  queue(message: M, bytes: number): void {
    this.bytes += bytes;
    this.#messages.add({ message, entry: "", ticket: ++this.#tickets, bytes });
  }

  /** Removes and returns at most `most` messages whose tickets are up to `cleared`, in arrival order. */
  expire(cleared: number, most: number): readonly M[] {
    if (cleared <= this.#expired) return [];
    const expired: M[] = [];
    for (const parked of this.#messages) {
      const { message, entry, ticket } = parked;
      if (ticket > cleared) break;
      this.#remove(parked);
      const queue = this.#queues.get(entry);
      queue?.delete(parked);
      if (queue?.size === 0) this.#queues.delete(entry);
      if (expired.push(message) === most) return expired;
    }
    this.#expired = Math.min(cleared, this.#tickets);
    return expired;
  }

  /** Removes and returns the messages that waited for an entry, in arrival order. */
  wake(field: string, key: KeyValue): readonly M[] {
    if (this.#messages.size === 0) return [];
    const name = entryId(field, key);
    const woken = [...(this.#queues.get(name) ?? [])];
    this.#queues.delete(name);
    for (const parked of woken) this.#remove(parked);
    return woken.map(({ message }) => message);
  }

  /** Remembers that an entry was handed over, so that late messages do not wait for it after it has been deleted. */
  recordArrival(field: string, key: KeyValue): void {
    this.#arrived.add(entryId(field, key));
    if (this.#arrived.size > this.#limit) this.#arrived.delete(this.#oldest.next().value as string);
  }

  hasArrived(field: string, key: KeyValue): boolean {
    return this.#arrived.size > 0 && this.#arrived.has(entryId(field, key));
  }

  #remove(parked: Parked<M>): void {
    this.#messages.delete(parked);
    this.bytes -= parked.bytes;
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
