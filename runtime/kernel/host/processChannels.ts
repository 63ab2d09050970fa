/**
 * Drives acknowledgement and retransmission for the stateful channels of all instances in one process.
 *
 * If a plan moves `this.log.set(m.slot, m.value)` to another process, that write is sent as a forward, and must not be
 * lost. This sends the acknowledgements at the end of each turn, and repeats a forward that has none after a second.
 */
import type { Channels } from "../parts/coordinationPart.ts";
import type { ComponentHost } from "./componentHost.ts";
import type { Incoming, Outgoing } from "../wire/message.ts";
import { printInstance } from "../wire/address.ts";
import type { ChannelEvents, Delivery, Log, Transport } from "../wire/transport.ts";
import type { Acknowledgement } from "../wire/stamp.ts";

const RETRANSMIT_MILLISECONDS = 1_000;
/** Maximum forwards retransmitted per stream and interval. */
const RETRANSMIT_LIMIT = 1_024;
/** The number of intervals without progress after which a stall is logged. */
const STALLED_TIMES = 5;

interface Endpoint {
  readonly host: ComponentHost;
  readonly channels: Channels;
}

export interface ProcessChannelsOptions {
  readonly transport: () => Transport;
  /** Schedules a mailbox turn. */
  readonly wake: () => void;
  readonly deliver: (host: ComponentHost, message: Incoming) => void;
  /** Handles a message as if it had just arrived. */
  readonly receive: (delivery: Delivery) => void;
  readonly log: Log;
}

export class ProcessChannels implements ChannelEvents {
  readonly #options: ProcessChannelsOptions;
  readonly #endpoints: Endpoint[] = [];
  readonly #byNumber = new Map<number, Endpoint>();
  #timer: NodeJS.Timeout | undefined;

  constructor(options: ProcessChannelsOptions) {
    this.#options = options;
  }

  /** Registers a host if it has channels. */
  add(host: ComponentHost): void {
    const { channels, instance } = host;
    if (channels === undefined) return;
    this.#endpoints.push({ host, channels });
    this.#byNumber.set(instance.number, { host, channels });
  }

  start(): void {
    if (this.#endpoints.length === 0) return;
    // The client of a service with `borrows` has channels too, and must let an idle script end.
    this.#timer = setInterval(() => this.retransmit(), RETRANSMIT_MILLISECONDS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Queues the acknowledgements that are due. Call it at the end of every turn, before the transport flushes. */
  acknowledge(): void {
    for (const { channels } of this.#endpoints) {
      for (const acknowledgement of channels.takeAcknowledgements()) {
        this.#options.transport().acknowledge(acknowledgement);
      }
    }
  }

  onAcknowledgement(acknowledgement: Acknowledgement): void {
    const endpoint = this.#byNumber.get(acknowledgement.sender);
    endpoint?.channels.acknowledge(acknowledgement);
    if (endpoint === undefined || typeof acknowledgement.watermark !== "number") return;
    for (const message of endpoint.channels.takeWoken()) this.#options.deliver(endpoint.host, message);
  }

  /** Retransmits the forwards of overdue streams, and rejects the requests whose replies stay incomplete. */
  retransmit(): void {
    for (const { host, channels } of this.#endpoints) {
      for (const reply of channels.takeLostReplies()) {
        this.#options.receive({ ...reply, to: host.instance.number });
        this.#options.wake();
      }
      for (const { times, messages } of channels.takeOverdue()) {
        if (times === STALLED_TIMES) this.#logStall(host, messages.length, nameOf(messages[0]));
        // The link retains them, and copies would fill its queue during a long pause.
        if (messages[0] && this.#options.transport().isDisconnected?.(messages[0].destination) === true) continue;
        this.#options.transport().send(messages.slice(0, RETRANSMIT_LIMIT));
        this.#options.wake();
      }
    }
  }

  #logStall({ instance, channels }: ComponentHost, forwards: number, to: string): void {
    const seconds = (STALLED_TIMES * RETRANSMIT_MILLISECONDS) / 1000;
    this.#options.log(
      `${printInstance(instance)}: ${to} has not acknowledged ${String(forwards)} forwards for ${String(seconds)} seconds; ` +
        `${String(channels?.held ?? 0)} messages are held until it does. Retransmission continues.`,
    );
  }
}

function nameOf(message: Outgoing | undefined): string {
  return message === undefined ? "the receiver" : printInstance(message.destination);
}

/** Copies the payload, so that a retained message does not pin the whole receive buffer. */
export function detach<M extends Incoming>(message: M): M {
  return { ...message, payload: message.payload.slice() };
}
