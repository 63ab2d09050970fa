/** The transport of a worker thread. */
import { withDeadline } from "../kernel/host/openRequests.ts";
import type { TurnLimit } from "../kernel/host/turnLimit.ts";
import type { LogicalAddress } from "../kernel/wire/address.ts";
import type { Outgoing } from "../kernel/wire/message.ts";
import type { Acknowledgement } from "../kernel/wire/stamp.ts";
import {
  deliveryOf,
  type Backlog,
  type ChannelEvents,
  type Delivery,
  type Transport,
  type TransportCounters,
} from "../kernel/wire/transport.ts";
import { LIMIT_BYTES, RECHECK_MILLISECONDS } from "./backlogs.ts";
import { ThreadLinks, type ThreadLinksOptions } from "./threadLinks.ts";

export interface ThreadTransportOptions extends Pick<
  ThreadLinksOptions,
  "deployment" | "thread" | "ports" | "backlogs" | "causes"
> {
  readonly receive: (delivery: Delivery) => void;
  readonly events: ChannelEvents;
  /** Schedules a turn, which ends with a flush. */
  readonly wake: () => void;
  /** Stops or resumes all activations. */
  readonly suspend: (isSuspended: boolean) => void;
}

/** A batch whose messages are in the mailbox. */
interface Arrival {
  readonly bytes: number;
  /** The number of deliveries that the thread had received, including those of this batch. */
  readonly deliveries: number;
}

/**
 * The output of a turn leaves at its end, and wakes its receiver. A turn therefore lasts long enough to share that cost,
 * but takes only a small part of the queue, so that the receiver works meanwhile. The reply of a slow handler waits for
 * no other. These are wall times, because CPU time would be that of all threads.
 */
const SHORTEST_TURN_MILLISECONDS = 1;
const LONGEST_TURN_MILLISECONDS = 5;
const PART_OF_QUEUE = 1 / 4;

export class ThreadTransport implements Transport {
  readonly counters: TransportCounters = { dropped: 0, messages: 0, writes: 0 };
  readonly #options: ThreadTransportOptions;
  readonly #links: ThreadLinks;
  readonly #arrivals: Arrival[] = [];
  #deliveries = 0;
  /** Defined while the thread is paused for the sake of a slower one. */
  #recheck: NodeJS.Timeout | undefined;

  constructor(options: ThreadTransportOptions) {
    this.#options = options;
    this.#links = new ThreadLinks({
      ...options,
      onMessage: (delivery) => this.#receive(delivery),
      onAcknowledgement: (acknowledgement) => options.events.onAcknowledgement(acknowledgement),
      onBatch: (bytes) => {
        this.#arrivals.push({ bytes, deliveries: this.#deliveries });
        options.wake();
      },
    });
  }

  readonly turnLimit: TurnLimit = () => {
    const begun = performance.now();
    let handled = 0;
    return (depth) => {
      const hasItsPart = ++handled >= depth * PART_OF_QUEUE;
      const limit = hasItsPart ? SHORTEST_TURN_MILLISECONDS : LONGEST_TURN_MILLISECONDS;
      return performance.now() - begun >= limit || this.#links.unflushedBytes > LIMIT_BYTES;
    };
  };

  send(messages: readonly Outgoing[]): void {
    this.counters.messages += messages.length;
    for (const given of messages) {
      const message = withDeadline(this.#options.deployment, given);
      if (this.#isLocal(message.destination.number)) this.#receive(deliveryOf(message));
      else this.#links.append(message);
    }
  }

  acknowledge(acknowledgement: Acknowledgement): void {
    if (this.#isLocal(acknowledgement.sender)) this.#options.events.onAcknowledgement(acknowledgement);
    else this.#links.appendAcknowledgement(acknowledgement);
  }

  /**
   * The main thread has checked each of its messages against the same schema and routes. A rejection therefore shows
   * that the threads disagree, as on the result of a key function, and the caller would wait for ever.
   */
  reject(sender: LogicalAddress, rejection: string): void {
    if (this.#options.deployment.roles.get(sender.role)?.external === true) throw new Error(rejection);
  }

  flush({ depth, held }: Backlog): void {
    const { backlogs, thread } = this.#options;
    // The output is charged first, so that no observer sees all threads idle in between.
    this.counters.writes += this.#links.flush();
    const handled = this.#deliveries - depth;
    const unhandled = this.#arrivals.findIndex(({ deliveries }) => deliveries > handled);
    const finished = this.#arrivals.splice(0, unhandled < 0 ? Infinity : unhandled);
    for (const { bytes } of finished) backlogs.discharge(thread, bytes);
    backlogs.setHeld(thread, held);
    if (this.#recheck === undefined && backlogs.mustPause(thread)) this.#pause();
  }

  /** The ports stay open, because the main thread ends the workers only after it has received their last output. */
  close(): Promise<void> {
    clearInterval(this.#recheck);
    this.#links.flush();
    return Promise.resolve();
  }

  #isLocal(instance: number): boolean {
    return this.#links.threadOf(instance) === this.#options.thread;
  }

  #receive(delivery: Delivery): void {
    this.#deliveries++;
    this.#options.receive(delivery);
  }

  #pause(): void {
    const { backlogs, thread, suspend } = this.#options;
    suspend(true);
    this.#recheck = setInterval(() => {
      if (backlogs.mustPause(thread)) return;
      clearInterval(this.#recheck);
      this.#recheck = undefined;
      suspend(false);
    }, RECHECK_MILLISECONDS);
  }
}
