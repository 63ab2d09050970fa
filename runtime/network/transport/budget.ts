/**
 * The budget of a process for queued input and output. Credit alone cannot keep it, because 400 tiny requests may each
 * have a reply of 2 MB. Input that would cause more output is therefore postponed, in the order of its peer.
 */
import type { Backlog, Delivery } from "../../kernel/wire/transport.ts";
import { ACKNOWLEDGE_BYTES, type Link, type Streams } from "./link.ts";

/** The input of a client waits while this part of the budget is queued for that client. */
const CLIENT_PART = 1 / 16;
/** A client is slow if it has not handled what was queued for it two seconds ago. */
const SLOW_TICKS = 8;
/** The longest that one turn spends on postponed input. */
const RESUME_MILLISECONDS = 5;

/** A message, or the acknowledgement of those before it. */
interface Postponed {
  readonly item: Delivery | (() => void);
  next: Postponed | undefined;
}

export class Budget {
  readonly limit: number;
  #input = 0;
  #output = 0;
  #held = 0;
  #wasExceeded = false;
  /** By the name of the peer, which outlasts a link. The messages of this process itself have none. */
  readonly #postponed = new Map<string | undefined, { first: Postponed; last: Postponed }>();

  constructor(limit: number) {
    this.limit = limit;
  }

  get used(): number {
    return this.#input + this.#output + this.#held;
  }

  get hasPostponed(): boolean {
    return this.#postponed.size > 0;
  }

  /** Updates the charge for a link. A server without progress is free, because it must hold no client back. */
  charge(link: Link): void {
    const { streams, charged, peer } = link;
    const input = streams.received - streams.handled;
    const output = peer.kind === "client" || link.makesProgress ? streams.queue.bytes : 0;
    this.#input += input - charged.input;
    this.#output += output - charged.output;
    charged.input = input;
    charged.output = output;
  }

  /** Records the bytes that the instances hold at the end of a turn, and tests whether the budget is exceeded. */
  isExceededWith(held: number): boolean {
    this.#held = held;
    const isExceeded = this.used > this.limit;
    this.#wasExceeded ||= isExceeded;
    return isExceeded;
  }

  /** Returns the bytes that each of `clients` may send ahead. Less would wait for a tick to be acknowledged. */
  roomFor(clients: number): number {
    return Math.max(2 * ACKNOWLEDGE_BYTES, Math.floor(this.limit / 4 / clients));
  }

  /** Keeps a message for {@link resume} if it must wait. */
  postpones(delivery: Delivery, backlog: Backlog): boolean {
    const name = sourceOf(delivery)?.peer.name;
    const waits = (this.hasPostponed && this.#postponed.has(name)) || this.#mustWait(delivery, backlog);
    if (waits) this.#add(name, delivery);
    return waits;
  }

  /** Calls `acknowledge` once the messages of a peer that are postponed now have been handled. */
  afterPostponed({ peer }: Streams, acknowledge: () => void): void {
    if (this.#postponed.has(peer.name)) this.#add(peer.name, acknowledge);
    else acknowledge();
  }

  /** Handles postponed messages, with the peers taking turns. Returns true if the time ran out before the budget. */
  resume(handle: (delivery: Delivery) => void, backlog: Backlog): boolean {
    const end = performance.now() + RESUME_MILLISECONDS;
    for (const [name, queue] of this.#postponed) {
      const { item, next } = queue.first;
      if (typeof item !== "function" && this.#mustWait(item, backlog)) continue;
      this.#postponed.delete(name);
      if (next !== undefined) this.#postponed.set(name, { first: next, last: queue.last });
      if (typeof item === "function") item();
      else handle(item);
      if (performance.now() > end) return true;
    }
    return false;
  }

  /** Selects the clients to cut off at a tick, so that slow ones keep at most half of an exceeded budget. */
  takeSlowest(links: Iterable<Link>): readonly Link[] {
    if (!this.#wasExceeded) return [];
    this.#wasExceeded = false;
    let kept = 0;
    // The input of a slow client is postponed, so it too stays for as long as the client does.
    const bytesOf = ({ charged }: Link): number => charged.input + charged.output;
    return [...links]
      .filter(({ peer, streams }) => peer.kind === "client" && streams.queue.lagTicks >= SLOW_TICKS)
      .sort((a, b) => bytesOf(a) - bytesOf(b))
      .filter((link) => (kept += bytesOf(link)) > this.limit / 2);
  }

  /**
   * Input from a server waits only for links and syncs, because other held output may need that very input, such as a
   * vote. Two servers that wait for each other make no progress, which frees both after a second.
   */
  #mustWait(delivery: Delivery, backlog: Backlog): boolean {
    const source = sourceOf(delivery);
    if (source?.peer.kind !== "client")
      return (delivery.ask ?? delivery.expires) !== undefined && this.#output + backlog.unsynced > this.limit;
    const isClientBehind = !source.hasEnded && source.queue.bytes > this.limit * CLIENT_PART;
    return isClientBehind || this.#output + backlog.held > this.limit;
  }

  #add(name: string | undefined, item: Postponed["item"]): void {
    const last = { item, next: undefined };
    const queue = this.#postponed.get(name);
    if (queue === undefined) this.#postponed.set(name, { first: last, last });
    else queue.last = queue.last.next = last;
  }
}

function sourceOf({ caller }: Delivery): Streams | undefined {
  return caller as Streams | undefined;
}
