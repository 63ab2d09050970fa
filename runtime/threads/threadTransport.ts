/** The transport of a worker thread. */
import { withDeadline } from "../system/lifetime.ts";
import type { TurnLimit } from "../host/turnLimit.ts";
import type { LogicalAddress } from "../wire/address.ts";
import type { Message } from "../wire/message.ts";
import type { Backlog, Transport, TransportCounters, Receive } from "../wire/transport.ts";
import { RECHECK_MILLISECONDS } from "./backlogs.ts";
import { ThreadLinks, type ThreadLinksOptions } from "./threadLinks.ts";
import { beginTurn } from "./turnLength.ts";
import { type Arrival, MessageList } from "../wire/arrival.ts";

export interface ThreadTransportOptions extends Omit<ThreadLinksOptions, "onBatch"> {
  readonly receive: Receive;
  /** Stops or resumes all activations. */
  readonly suspend: (isSuspended: boolean) => void;
}

/** A batch whose messages are in the inbox. */
interface Charge {
  readonly bytes: number;
  /** The number of deliveries that the thread had received, including those of this batch. */
  readonly deliveries: number;
}

export class ThreadTransport implements Transport {
  readonly counters: TransportCounters = { dropped: 0, messages: 0, writes: 0 };
  readonly #options: ThreadTransportOptions;
  readonly #links: ThreadLinks;
  readonly #charges: Charge[] = [];
  #deliveries = 0;
  /** Defined while the thread is paused for the sake of a slower one. */
  #recheck: NodeJS.Timeout | undefined;

  constructor(options: ThreadTransportOptions) {
    this.#options = options;
    this.#links = new ThreadLinks({
      ...options,
      onBatch: (batch, bytes) => {
        this.#receive(batch);
        this.#charges.push({ bytes, deliveries: this.#deliveries });
      },
    });
  }

  readonly turnLimit: TurnLimit = () => ({ interval: 1, isOver: beginTurn(this.#links.frames) });

  send(messages: readonly Message[]): void {
    this.counters.messages += messages.length;
    const local: Message[] = [];
    for (const given of messages) {
      const message = withDeadline(this.#options.deployment, given);
      if (this.#links.threadOf(message.destination.number) === this.#options.thread) local.push(message);
      else this.#links.append(message);
    }
    if (local.length > 0) this.#receive(new MessageList(local));
  }

  /**
   * The main thread has checked each of its messages against the same schema and routes. A rejection therefore shows
   * that the threads disagree, as on the result of a key function, and the caller would wait for ever.
   */
  reject(sender: LogicalAddress, rejection: string): void {
    if (this.#options.deployment.roles.get(sender.role)?.external === true) throw new Error(rejection);
  }

  flush({ depth, held }: Backlog): void {
    const { backlogs, thread, causes } = this.#options;
    // The output is charged first, so that no observer sees all threads idle in between.
    this.counters.writes += this.#links.frames.flush();
    const handled = this.#deliveries - depth;
    const unhandled = this.#charges.findIndex(({ deliveries }) => deliveries > handled);
    const finished = this.#charges.splice(0, unhandled < 0 ? Infinity : unhandled);
    for (const { bytes } of finished) backlogs.discharge(thread, bytes);
    backlogs.setHeld(thread, held);
    // The output of queued calls is bounded by their callers, who wait for the replies behind it.
    if (causes !== undefined && depth === 0) this.#links.frames.waitForApplication();
    if (this.#recheck === undefined && backlogs.mustPause(thread)) this.#pause();
  }

  /** The ports stay open, because the main thread ends the workers only after it has received their last output. */
  close(): Promise<void> {
    clearInterval(this.#recheck);
    this.#links.frames.flush();
    return Promise.resolve();
  }

  #receive(arrival: Arrival): void {
    this.#deliveries += arrival.size;
    this.#options.receive(arrival);
  }

  #pause(): void {
    const { backlogs, thread, suspend } = this.#options;
    suspend(true);
    this.#recheck = setInterval(() => {
      // A sync may release output, whose first frames the application keeps until the last arrives.
      this.#links.frames.flush();
      if (backlogs.mustPause(thread)) return;
      clearInterval(this.#recheck);
      this.#recheck = undefined;
      suspend(false);
    }, RECHECK_MILLISECONDS);
  }
}
