/**
 * The transport of a system whose instances all run on one thread, as after `await start({ system })`.
 *
 *     participant.vote({ id: "b1" });
 *
 * When the sending activation has committed, this message goes straight to the receiver's runtime. No socket, queue or
 * retransmission lies between the two.
 */
import type { Acknowledgement } from "./stamp.ts";
import type { Outgoing } from "./message.ts";
import { deliveryOf, type ChannelEvents, type Delivery, type Transport, type TransportCounters } from "./transport.ts";

/** Connects instances within one process. Payloads are still encoded and decoded, as on any other transport. */
export class MemoryTransport implements Transport {
  readonly counters: TransportCounters = { dropped: 0, messages: 0, writes: 0 };
  readonly #receive: (delivery: Delivery) => void;
  readonly #events: ChannelEvents | undefined;
  readonly #divert: ((message: Outgoing) => boolean) | undefined;

  /**
   * @param events Required if the system has stateful channels.
   * @param divert Sees every message, and returns true for one that it has delivered elsewhere.
   */
  constructor(receive: (delivery: Delivery) => void, events?: ChannelEvents, divert?: (message: Outgoing) => boolean) {
    this.#divert = divert;
    this.#receive = receive;
    this.#events = events;
  }

  send(messages: readonly Outgoing[]): void {
    this.counters.messages += messages.length;
    for (const message of messages) if (this.#divert?.(message) !== true) this.#receive(deliveryOf(message));
  }

  acknowledge(acknowledgement: Acknowledgement): void {
    if (this.#events === undefined)
      throw new Error("A system with stateful channels needs a transport with channel events.");
    this.#events.onAcknowledgement(acknowledgement);
  }

  flush(): void {
    this.counters.writes++;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}
