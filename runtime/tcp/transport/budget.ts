/**
 * The budget of a process for queued input and output. Credit alone cannot keep it, because 400 tiny requests may each
 * have a reply of 2 MB. Input that would cause more output is therefore postponed, in the order of its peer.
 */
import { Queue } from "../../wire/queue.ts";
import type { Backlog } from "../../wire/transport.ts";
import { ACKNOWLEDGE_BYTES, type Link } from "./link.ts";
import type { Arrival } from "../../wire/arrival.ts";
import type { Message } from "../../wire/message.ts";
import type { Streams } from "./streams.ts";

/** The input of a client waits while this part of the budget is queued for that client. */
const CLIENT_PART = 1 / 16;
/** A client is slow if it has not handled what was queued for it two seconds ago. */
const SLOW_TICKS = 8;
/** The longest that one turn spends on postponed input. */
const RESUME_MILLISECONDS = 5;

export class Budget {
  readonly limit: number;
  #input = 0;
  #output = 0;
  #held = 0;
  #wasExceeded = false;
  /** By the name of the peer, which outlasts a link. The messages of this process itself have none. */
  readonly #postponed = new Map<string | undefined, Queue<Arrival>>();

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

  /** Keeps the rest of a batch for {@link resume} if it must wait. */
  postpones(arrival: Arrival, backlog: Backlog): boolean {
    const name = sourceOf(arrival)?.peer.name;
    let queue = this.#postponed.get(name);
    if (queue === undefined && !this.#mustWait(arrival, backlog)) return false;
    if (queue === undefined) this.#postponed.set(name, (queue = new Queue<Arrival>()));
    queue.push(arrival);
    return true;
  }

  /** Handles postponed messages, with the peers taking turns. Returns true if the time ran out before the budget. */
  resume(handle: (message: Message) => void, backlog: Backlog): boolean {
    const end = performance.now() + RESUME_MILLISECONDS;
    for (const [name, queue] of this.#postponed) {
      const arrival = queue.at(0) as Arrival;
      if (arrival.size > 0 && this.#mustWait(arrival, backlog)) continue;
      // A whole batch of expensive messages could delay the heartbeats.
      const message = arrival.next();
      if (message !== undefined) handle(message);
      if (arrival.size === 0) {
        queue.delete(arrival);
        arrival.finish();
      }
      // The loop reaches a peer again, after all others.
      this.#postponed.delete(name);
      if (queue.size > 0) this.#postponed.set(name, queue);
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
      .filter(({ peer, streams }) => peer.kind === "client" && streams.lagTicks >= SLOW_TICKS)
      .sort((a, b) => bytesOf(a) - bytesOf(b))
      .filter((link) => (kept += bytesOf(link)) > this.limit / 2);
  }

  /**
   * Input from a server waits only for links and syncs, because other held output may need that very input, such as a
   * vote. Two servers that wait for each other make no progress, which frees both after a second.
   */
  #mustWait(arrival: Arrival, backlog: Backlog): boolean {
    const source = sourceOf(arrival);
    if (source?.peer.kind !== "client") return this.#output + backlog.unsynced > this.limit && arrival.hasRequests;
    const isClientBehind = !source.hasEnded && source.queue.bytes > this.limit * CLIENT_PART;
    return isClientBehind || this.#output + backlog.held > this.limit;
  }
}

function sourceOf({ caller }: Arrival): Streams | undefined {
  return caller as Streams | undefined;
}
