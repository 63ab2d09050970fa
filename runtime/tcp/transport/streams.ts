import { LENGTH_BYTES, type FrameError } from "../../batches/batchFormat.ts";
import type { Numbering } from "../../batches/numbering.ts";
import { OutgoingStream } from "../../batches/outgoingStream.ts";
import { PeerAddresses, type Peer } from "../../batches/peerAddresses.ts";
import { ReceivedBatch, type BatchSource } from "../../batches/receivedBatch.ts";
import type { ByteBlock } from "../../wire/codec/block.ts";

export interface StreamEvents {
  /** Called when the incoming stream has been handled further. */
  onHandled(): void;
  onMalformed(error: FrameError): void;
}

/** Both directions of a link. A new incarnation at either end discards them. */
export class Streams implements BatchSource {
  readonly queue: OutgoingStream;
  readonly addresses: PeerAddresses;
  /** The offsets in the incoming stream, as in `Status`. */
  received = 0;
  handled = 0;
  /** Messages of a client: the number sent, received and handled, and the credit that this end has granted. */
  sentMessages = 0;
  receivedMessages = 0;
  handledMessages = 0;
  granted = 0;
  /** The ticks for which the bytes before `#awaited` have been unacknowledged. */
  lagTicks = 0;
  /** True once the peer has lost these streams. A sibling only passes on the requests of others, who may still wait. */
  hasEnded = false;
  failure: FrameError | undefined = undefined;
  unhandledBatches = 0;
  readonly #events: StreamEvents;
  #awaited = 0;

  constructor(
    numbering: Numbering,
    readonly peer: Peer,
    events: StreamEvents,
  ) {
    this.queue = new OutgoingStream(numbering);
    this.addresses = new PeerAddresses(numbering, peer);
    this.#events = events;
  }

  tick(): void {
    // Otherwise each of 10,000 idle clients could keep a full block.
    if (this.queue.end === this.#awaited) this.queue.shrink();
    if (this.queue.acknowledged < this.#awaited) this.lagTicks++;
    else [this.#awaited, this.lagTicks] = [this.queue.end, 0];
  }

  /**
   * Opens the body of a frame. It counts as received only after {@link noteBatch}.
   *
   * @throws FrameError when it has no header, or an earlier batch was malformed.
   */
  openBatch(block: ByteBlock, start: number, end: number): ReceivedBatch {
    if (this.failure !== undefined) throw this.failure;
    const offset = this.received + LENGTH_BYTES + end - start;
    const batch = new ReceivedBatch(this, block, start, end, () => {
      if (this.failure !== undefined) return;
      // Control frames may follow the last batch.
      this.handled = --this.unhandledBatches === 0 ? this.received : offset;
      this.handledMessages = messages;
      this.#events.onHandled();
    });
    const messages = this.receivedMessages + batch.size;
    return batch;
  }

  noteBatch(bodyBytes: number, messages: number): void {
    this.received += LENGTH_BYTES + bodyBytes;
    this.receivedMessages += messages;
    this.unhandledBatches++;
  }

  /** Counts a frame of the stream that is handled on arrival. */
  noteControl(bodyBytes: number): void {
    this.received += LENGTH_BYTES + bodyBytes;
    if (this.unhandledBatches === 0) this.handled = this.received;
  }

  /**
   * Ends the incoming stream before the malformed batch. Skipping it would lose messages unnoticed, and reading it again
   * would repeat some. The peer retains it, and counts it as lost when the link is reset.
   */
  onMalformed(error: FrameError): void {
    this.failure = error;
    this.received = this.handled;
    this.#events.onMalformed(error);
  }
}
