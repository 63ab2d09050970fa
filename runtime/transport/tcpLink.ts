import type { Socket } from "node:net";
import type { Acknowledgement, Stamp } from "../wire/stamp.ts";
import { FrameBuffer, type FrameFragment } from "../wire/codec/frame.ts";
import type { BackPressure } from "./backPressure.ts";
import type { Peer } from "./handshake.ts";
import type { Log, TransportCounters } from "./transport.ts";

/** Size limits for each connection. */
export interface TcpLimits {
  /** A larger incoming frame closes the connection. */
  readonly frameBytes: number;
  /** Above this queue size, reading from clients pauses until the queue drains to half of it. */
  readonly softQueueBytes: number;
  /** Above this queue size, messages are dropped. The fault model allows such omissions. */
  readonly hardQueueBytes: number;
}

export interface TcpLinkOptions {
  readonly limits: TcpLimits;
  readonly counters: TransportCounters;
  readonly backPressure: BackPressure;
  readonly log: Log;
  readonly onClose: () => void;
}

const BUFFER_BYTES = 64 * 1024;
/** Buffers that a burst has grown beyond this size are not reused. */
const MAX_REUSED_BYTES = 1024 * 1024;
/** Limits the bytes handed to the socket, so that any backlog accumulates in the link's own buffer. */
const MAX_UNCONFIRMED_BYTES = 256 * 1024;

/** The sending side of a connection that has completed its handshake. */
export class TcpLink {
  readonly peer: Peer;
  readonly #socket: Socket;
  readonly #options: TcpLinkOptions;
  #buffer = new FrameBuffer(BUFFER_BYTES);
  #spare: FrameBuffer | undefined;
  /** Bytes written to the socket whose write callback has not run. */
  #unconfirmed = 0;
  #congested = false;
  #dropping = false;
  #closing = false;
  #isClosed = false;

  constructor(socket: Socket, peer: Peer, options: TcpLinkOptions) {
    this.peer = peer;
    this.#socket = socket;
    this.#options = options;
    if (peer.external) options.backPressure.addClient(socket);
    socket.on("error", (error) => {
      this.fail(error.message);
    });
    socket.on("close", () => {
      this.#logClose("the peer disconnected");
      this.#closed();
    });
  }

  /** Buffered and unconfirmed bytes. */
  get queuedBytes(): number {
    return this.#buffer.length + this.#unconfirmed;
  }

  /** True if {@link flush} has nothing to write. */
  get isEmpty(): boolean {
    return this.#buffer.length === 0;
  }

  /** Logs the reason and closes this connection. Other connections are unaffected. */
  fail(reason: string): void {
    this.#logClose(reason);
    this.destroy();
  }

  /** Queues a message. Above the hard limit the message is dropped and counted, with one log line per burst. */
  send(handler: number, to: number, from: number, payload: Uint8Array): void {
    const before = this.queuedBytes;
    if (this.#isFull(before)) {
      this.#options.counters.dropped++;
      return;
    }
    this.#buffer.appendMessage(handler, to, from, payload);
    this.#accountForGrowth(before);
  }

  /** Queues a fragment, or drops it above the hard limit. */
  sendFragment(handler: number, to: number, from: number, payload: Uint8Array, fragment: FrameFragment): void {
    const before = this.queuedBytes;
    if (this.#isFull(before)) {
      this.#options.counters.dropped++;
      return;
    }
    this.#buffer.appendFragment(handler, to, from, payload, fragment);
    this.#accountForGrowth(before);
  }

  /** Queues a forward. Above the hard limit it is skipped, and the sender retransmits it later. */
  forward(
    handler: number,
    to: number,
    from: number,
    payload: Uint8Array,
    stamp: Stamp,
    round: number | undefined,
  ): void {
    const before = this.queuedBytes;
    if (this.#isFull(before)) return;
    this.#buffer.appendForward(handler, to, from, payload, stamp, round);
    this.#accountForGrowth(before);
  }

  /** Queues an acknowledgement regardless of the limits, because it is small and the peer may be blocked on it. */
  acknowledge(acknowledgement: Acknowledgement): void {
    const before = this.queuedBytes;
    this.#buffer.appendAcknowledgement(acknowledgement);
    this.#accountForGrowth(before);
  }

  /** Queues the reason why a message of the peer was rejected, unless the queue is full. */
  reject(reason: string): void {
    const before = this.queuedBytes;
    if (this.#isFull(before)) return;
    this.#buffer.appendRejection(reason);
    this.#accountForGrowth(before);
  }

  #isFull(queued: number): boolean {
    if (queued < this.#options.limits.hardQueueBytes) return false;
    if (!this.#dropping) {
      this.#dropping = true;
      this.#options.log(
        `The queue to ${this.peer.name} is full (${String(queued)} bytes); messages to it are dropped until it drains.`,
      );
    }
    return true;
  }

  #accountForGrowth(before: number): void {
    const { limits, counters, backPressure } = this.#options;
    const queued = this.queuedBytes;
    counters.queuedBytes += queued - before;
    if (!this.#congested && queued > limits.softQueueBytes) {
      this.#congested = true;
      backPressure.engage(this);
    }
  }

  /** Writes the queue as one buffer, unless too many earlier bytes are unconfirmed. */
  flush(): void {
    const buffer = this.#buffer;
    const { length } = buffer;
    if (length === 0 || this.#unconfirmed >= MAX_UNCONFIRMED_BYTES || this.#closing) return;
    this.#buffer = this.#spare ?? new FrameBuffer(BUFFER_BYTES);
    this.#spare = undefined;
    this.#unconfirmed += length;
    this.#options.counters.writes++;
    this.#socket.write(buffer.contents(), () => {
      this.#confirm(buffer, length);
    });
  }

  /** Writes the remaining queue, then closes the connection. */
  end(): void {
    this.#closing = true;
    const rest = this.#buffer.contents();
    if (rest.length > 0) this.#socket.end(rest);
    else this.#socket.end();
  }

  /** Closes the connection immediately. */
  destroy(): void {
    this.#closing = true;
    this.#socket.destroy();
  }

  #confirm(buffer: FrameBuffer, length: number): void {
    if (this.#isClosed) return;
    this.#unconfirmed -= length;
    this.#options.counters.queuedBytes -= length;
    buffer.clear();
    if (buffer.capacity <= MAX_REUSED_BYTES) this.#spare = buffer;
    if (this.queuedBytes <= this.#options.limits.softQueueBytes / 2) this.#relieve();
    this.flush();
  }

  #relieve(): void {
    this.#dropping = false;
    if (!this.#congested) return;
    this.#congested = false;
    this.#options.backPressure.release(this);
  }

  #closed(): void {
    this.#closing = true;
    this.#isClosed = true;
    this.#options.counters.queuedBytes -= this.queuedBytes;
    this.#buffer.clear();
    this.#unconfirmed = 0;
    this.#relieve();
    this.#options.backPressure.removeClient(this.#socket);
    this.#options.onClose();
  }

  #logClose(reason: string): void {
    if (!this.#closing) this.#options.log(`The connection to ${this.peer.name} is closed: ${reason}.`);
  }
}
