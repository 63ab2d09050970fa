import type { FrameError } from "../../kernel/batches/batchFormat.ts";
import type { Numbering } from "../../kernel/batches/numbering.ts";
import { OutgoingStream } from "../../kernel/batches/outgoingStream.ts";
import { PeerAddresses, type Peer } from "../../kernel/batches/peerAddresses.ts";
import { ReceivedBatch, type BatchSource } from "../../kernel/batches/receivedBatch.ts";
import type { ByteBlock } from "../../kernel/wire/codec/block.ts";
import { LENGTH_BYTES } from "../../kernel/batches/batchFormat.ts";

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
  readonly #events: StreamEvents;
  #awaited = 0;
  #unhandledBatches = 0;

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
    if (this.queue.acknowledged < this.#awaited) this.lagTicks++;
    else [this.#awaited, this.lagTicks] = [this.queue.end, 0];
  }

  /** Opens the body of a frame. It counts as received only after {@link noteBatch}. */
  openBatch(block: ByteBlock, start: number, end: number): ReceivedBatch {
    const offset = this.received + LENGTH_BYTES + end - start;
    const batch = new ReceivedBatch(this, block, start, end, () => {
      // Control frames may follow the last batch.
      this.handled = --this.#unhandledBatches === 0 ? this.received : offset;
      this.handledMessages = messages;
      this.#events.onHandled();
    });
    const messages = this.receivedMessages + batch.size;
    return batch;
  }

  noteBatch(bodyBytes: number, messages: number): void {
    this.received += LENGTH_BYTES + bodyBytes;
    this.receivedMessages += messages;
    this.#unhandledBatches++;
  }

  /** Counts a frame of the stream that is handled on arrival. */
  noteControl(bodyBytes: number): void {
    this.received += LENGTH_BYTES + bodyBytes;
    if (this.#unhandledBatches === 0) this.handled = this.received;
  }

  onMalformed(error: FrameError): void {
    this.#events.onMalformed(error);
  }
}
