/**
 * The links from one thread to all others. They carry the batches of the TCP transport. Threads fail together, so nothing is retained, acknowledged or resumed.
 */
import type { MessagePort } from "node:worker_threads";
import type { Deployment } from "../system/deployment.ts";
import { serverInstances } from "../system/targets.ts";
import { UNLISTED, type DeployedInstance } from "../wire/address.ts";
import type { Message } from "../wire/message.ts";
import { MESSAGE_BYTES, type Backlogs } from "./backlogs.ts";
import { Poller } from "./poller.ts";
import type { Arrival } from "../wire/arrival.ts";
import { receiveAttachments, releaseAttachments, sizeOf } from "../wire/codec/attachments.ts";
import { ByteBlock } from "../wire/codec/block.ts";
import { LENGTH_BYTES } from "../batches/batchFormat.ts";
import { type Numbering, numberingOf, type CauseSlots } from "../batches/numbering.ts";
import { type Peer, PeerAddresses } from "../batches/peerAddresses.ts";
import { ReceivedBatch, type BatchSource } from "../batches/receivedBatch.ts";
import { BatchWriter, type BatchAttachments, type OnBatch } from "../batches/batchWriter.ts";

export interface ThreadLinksOptions {
  readonly deployment: Deployment;
  /** The workers are numbered from 0. The main thread, which has all external nodes, comes last. */
  readonly thread: number;
  /** By thread. This thread's own entry is undefined. */
  readonly ports: readonly (MessagePort | undefined)[];
  readonly backlogs: Backlogs;
  /** Undefined if the system never calls the application back. */
  readonly causes: CauseSlots | undefined;
  /** The receiver must discharge its backlog of `bytes` once it has handled the batch. */
  readonly onBatch: (batch: Arrival, bytes: number, thread: number) => void;
}

/** Lists the instances of a worker. The partitions of a component have consecutive numbers, and so go to different ones. */
export function instancesOfWorker(
  deployment: Deployment,
  thread: number,
  workers: number,
): readonly DeployedInstance[] {
  return serverInstances(deployment).filter(({ number }) => number % workers === thread);
}

export class ThreadLinks {
  /** The charge for what has been appended since the last flush. */
  unflushedBytes = 0;
  readonly #options: ThreadLinksOptions;
  readonly #workers: number;
  readonly #serverInstances: number;
  readonly #numbering: Numbering;
  readonly #writers: readonly (BatchWriter | undefined)[];
  readonly #poller = new Poller();
  #unflushedMessages = 0;
  #posted = 0;

  constructor(options: ThreadLinksOptions) {
    const { deployment, thread, ports, causes } = options;
    this.#options = options;
    this.#workers = ports.length - 1;
    const numbering = numberingOf(deployment, deployment.instances);
    const numbers = [UNLISTED, ...numbering.local];
    this.#serverInstances = numbering.instances;
    this.#numbering = {
      ...numbering,
      causes,
      carriesAttachments: true,
      local: new Set(numbers.filter((number) => this.threadOf(number) === thread)),
    };
    this.#writers = ports.map((port, other) => port && this.#attach(other, port));
  }

  /** @param instance The number of an instance. */
  threadOf(instance: number): number {
    const isServer = instance !== UNLISTED && instance < this.#serverInstances;
    return isServer ? instance % this.#workers : this.#workers;
  }

  /** Queues a message to another thread for the next {@link flush}. */
  append(message: Message): void {
    (this.#writers[this.threadOf(message.destination.number)] as BatchWriter).append(message);
    this.unflushedBytes += message.size + MESSAGE_BYTES;
    this.#unflushedMessages++;
  }

  /** Returns the number of batches that it has posted since the last call. */
  flush(): number {
    if (this.unflushedBytes === 0) return 0;
    for (const writer of this.#writers) writer?.seal();
    const posted = this.#posted;
    // The messages of a larger batch share the cost of waking a thread.
    if (this.#unflushedMessages === 1) this.#poller.expectArrival();
    this.unflushedBytes = this.#unflushedMessages = this.#posted = 0;
    return posted;
  }

  #attach(thread: number, port: MessagePort): BatchWriter {
    const { deployment, causes, backlogs, onBatch } = this.#options;
    const instances = instancesOfWorker(deployment, thread, this.#workers);
    const peer: Peer = { name: `thread ${String(thread)}`, instances, kind: "sibling" };
    const source: BatchSource = {
      peer,
      addresses: new PeerAddresses(this.#numbering, peer),
      causes,
      hasEnded: false,
      onMalformed: (error) => {
        throw error;
      },
    };
    port.on("message", (posted: Posted) => {
      this.#poller.noteArrival();
      const frame = ArrayBuffer.isView(posted) ? posted : posted[0];
      const attachments = ArrayBuffer.isView(posted) ? undefined : posted[1].map(receiveAttachments);
      const batch = new ReceivedBatch(source, new ByteBlock(frame), LENGTH_BYTES, frame.length, ignore, attachments);
      onBatch(batch, chargeOf(frame, batch.size, attachments), thread);
    });
    const post: OnBatch = (view, messages, attachments) => {
      backlogs.charge(thread, chargeOf(view, messages, attachments));
      this.#posted++;
      // A view is cloned with all of its buffer.
      const frame = view.length * 2 > view.buffer.byteLength ? view : new Uint8Array(view);
      // The batch is copied. After the first transfer, V8 would test each access to any typed array of this thread for a
      // detached buffer, which slows the author's code and its packages.
      port.postMessage((attachments === undefined ? frame : [frame, attachments]) satisfies Posted);
      attachments?.forEach(releaseAttachments);
    };
    return new BatchWriter(this.#numbering, post, true);
  }
}

type Posted = Uint8Array | readonly [frame: Uint8Array, attachments: BatchAttachments];

function chargeOf(frame: Uint8Array, messages: number, attachments: BatchAttachments = []): number {
  return attachments.reduce((bytes, list) => bytes + sizeOf(list), frame.length + messages * MESSAGE_BYTES);
}

function ignore(): void {}
