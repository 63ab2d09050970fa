/** Carries the messages of a system between its threads, in the batches of the TCP transport. */
import type { Deployment } from "../system/deployment.ts";
import { serverInstances } from "../system/targets.ts";
import { UNLISTED, type DeployedInstance } from "../wire/address.ts";
import type { Message } from "../wire/message.ts";
import { chargeOf, FrameLinks, type FrameLinksOptions } from "./frameLinks.ts";
import type { Arrival } from "../wire/arrival.ts";
import { ByteBlock } from "../wire/codec/block.ts";
import { LENGTH_BYTES } from "../batches/batchFormat.ts";
import { type Numbering, numberingOf, type CauseSlots } from "../batches/numbering.ts";
import { type Peer, PeerAddresses } from "../batches/peerAddresses.ts";
import { ReceivedBatch, type BatchSource } from "../batches/receivedBatch.ts";
import { BatchWriter } from "../batches/batchWriter.ts";

export interface ThreadLinksOptions extends Pick<FrameLinksOptions<never>, "ports" | "backlogs"> {
  readonly deployment: Deployment;
  /** The main thread has all external nodes. */
  readonly thread: number;
  /** Undefined if the system never calls the application back. */
  readonly causes: CauseSlots | undefined;
  /** The receiver must discharge its backlog of `bytes` once it has handled the batch. */
  readonly onBatch: (batch: Arrival, bytes: number, thread: number, endsTurn: boolean) => void;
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
  readonly frames: FrameLinks<BatchWriter>;
  readonly #workers: number;
  readonly #serverInstances: number;

  constructor({ deployment, thread: own, ports, backlogs, causes, onBatch }: ThreadLinksOptions) {
    const all = numberingOf(deployment, deployment.instances);
    this.#workers = ports.length - 1;
    this.#serverInstances = all.instances;
    const local = new Set([UNLISTED, ...all.local].filter((number) => this.threadOf(number) === own));
    const numbering: Numbering = { ...all, causes, carriesAttachments: true, local };
    const sources = ports.map((_, thread): BatchSource => {
      const instances = instancesOfWorker(deployment, thread, this.#workers);
      const peer: Peer = { name: `thread ${String(thread)}`, instances, kind: "sibling" };
      return { peer, addresses: new PeerAddresses(numbering, peer), causes, hasEnded: false, onMalformed: rethrow };
    });
    this.frames = new FrameLinks({
      ports,
      backlogs,
      createWriter: (post) => new BatchWriter(numbering, post, true),
      onFrame(frame, attachments, thread, endsTurn) {
        const source = sources[thread] as BatchSource;
        const batch = new ReceivedBatch(source, new ByteBlock(frame), LENGTH_BYTES, frame.length, ignore, attachments);
        onBatch(batch, chargeOf(frame, batch.size, attachments), thread, endsTurn);
      },
    });
  }

  /** @param instance The number of an instance. */
  threadOf(instance: number): number {
    const isServer = instance !== UNLISTED && instance < this.#serverInstances;
    return isServer ? instance % this.#workers : this.#workers;
  }

  /** Queues a message to another thread for the next flush. */
  append(message: Message): void {
    this.frames.writerTo(this.threadOf(message.destination.number)).append(message);
    this.frames.count(message.size);
  }
}

function ignore(): void {}

function rethrow(error: Error): never {
  throw error;
}
