/**
 * The links from one thread to all others. They carry the frames of the TCP transport, as one buffer for
 * each peer and turn. Threads fail together, so nothing is retained, acknowledged or resumed.
 */
import type { MessagePort } from "node:worker_threads";
import type { Deployment } from "../kernel/system/deployment.ts";
import { serverInstances } from "../kernel/system/membership.ts";
import { UNLISTED, type DeployedInstance } from "../kernel/wire/address.ts";
import type { Outgoing } from "../kernel/wire/message.ts";
import type { Acknowledgement } from "../kernel/wire/stamp.ts";
import type { Delivery } from "../kernel/wire/transport.ts";
import { readControl } from "../network/transport/control.ts";
import { FrameBuffer, FrameReader, readFrame } from "../network/transport/frame.ts";
import { LinkDecoder, LinkEncoder, numberingOf, type Numbering } from "../network/transport/linkCodec.ts";
import { MESSAGE_BYTES, type Backlogs } from "./backlogs.ts";
import type { CauseSlots } from "./causeTable.ts";

export interface ThreadLinksOptions {
  readonly deployment: Deployment;
  /** The workers are numbered from 0. The main thread, which has all external nodes, comes last. */
  readonly thread: number;
  /** By thread. This thread's own entry is undefined. */
  readonly ports: readonly (MessagePort | undefined)[];
  readonly backlogs: Backlogs;
  /** Undefined if the system never calls the application back. */
  readonly causes: CauseSlots | undefined;
  readonly onMessage: (delivery: Delivery, destination: DeployedInstance) => void;
  readonly onAcknowledgement: (acknowledgement: Acknowledgement) => void;
  /** Follows the frames of a batch. The receiver must discharge its backlog of `bytes` once it has handled them. */
  readonly onBatch: (bytes: number) => void;
}

type Slots = (number | undefined)[];

interface Peer {
  readonly thread: number;
  readonly port: MessagePort;
  readonly encoder: LinkEncoder;
  /** Undefined unless there is something to flush. */
  frames: FrameBuffer | undefined;
  messages: number;
  /** The slot of each message's cause, if the system has causes. */
  slots: Slots;
  /** The size of the next buffer, which is that of the previous batch with some room to spare. */
  capacity: number;
}

const SPARE_BYTES = 512;
const MAX_CAPACITY_BYTES = 64 * 1024;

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
  readonly #numbering: Numbering;
  readonly #peers: readonly (Peer | undefined)[];
  #unflushed: Peer[] = [];

  constructor(options: ThreadLinksOptions) {
    const { deployment, thread, ports } = options;
    this.#options = options;
    this.#workers = ports.length - 1;
    const numbering = numberingOf(deployment, deployment.instances);
    const numbers = [UNLISTED, ...numbering.local];
    this.#numbering = numbering;
    this.#numbering = { ...numbering, local: new Set(numbers.filter((number) => this.threadOf(number) === thread)) };
    this.#peers = ports.map((port, other) => port && this.#attach(other, port));
  }

  /** @param instance The number of an instance. */
  threadOf(instance: number): number {
    const isServer = instance !== UNLISTED && instance < this.#numbering.instances;
    return isServer ? instance % this.#workers : this.#workers;
  }

  /** Queues a message to another thread for the next {@link flush}. */
  append(message: Outgoing): void {
    const peer = this.#peerOf(message.destination.number);
    peer.encoder.append(this.#framesOf(peer), message);
    peer.messages++;
    const { causes } = this.#options;
    if (causes !== undefined) peer.slots.push(message.cause && causes.toSlot(message.cause));
    this.unflushedBytes += message.payload.length + MESSAGE_BYTES;
  }

  appendAcknowledgement(acknowledgement: Acknowledgement): void {
    this.#framesOf(this.#peerOf(acknowledgement.sender)).appendAcknowledgement(acknowledgement);
  }

  /** Returns the number of batches that it has posted. */
  flush(): number {
    const peers = this.#unflushed;
    if (peers.length === 0) return 0;
    this.#unflushed = [];
    this.unflushedBytes = 0;
    for (const peer of peers) {
      const batch = (peer.frames as FrameBuffer).contents();
      this.#options.backlogs.charge(peer.thread, batch.length + peer.messages * MESSAGE_BYTES);
      peer.frames = undefined;
      peer.messages = 0;
      peer.capacity = Math.min(batch.length + SPARE_BYTES, MAX_CAPACITY_BYTES);
      // The batch is copied. After the first transfer, V8 would test each access to any typed array of this thread for a
      // detached buffer, which slows the author's code and its packages.
      peer.port.postMessage(peer.slots.length === 0 ? batch : [batch, peer.slots.splice(0)]);
    }
    return peers.length;
  }

  #attach(thread: number, port: MessagePort): Peer {
    const { deployment, causes, onMessage, onAcknowledgement, onBatch } = this.#options;
    const instances = instancesOfWorker(deployment, thread, this.#workers);
    const decoder = new LinkDecoder(this.#numbering, { name: `thread ${String(thread)}`, instances, kind: "sibling" });
    let messages = 0;
    let slots: Slots | undefined;
    const reader = new FrameReader(Infinity, (bytes, start, end) => {
      const frame = readFrame(bytes, start, end);
      switch (frame.kind) {
        case "message": {
          const slot = slots?.[messages];
          messages++;
          const decoded = decoder.message(frame);
          const delivery = slot === undefined ? decoded : { ...decoded, cause: causes?.fromSlot(slot) };
          return onMessage(delivery, decoder.destinationOf(frame) as DeployedInstance);
        }
        case "acknowledgement":
          return onAcknowledgement(frame.acknowledgement);
        case "control":
          return applyControl(decoder, frame.content);
      }
    });
    port.on("message", (posted: Uint8Array | [Uint8Array, Slots]) => {
      const batch = Array.isArray(posted) ? posted[0] : posted;
      slots = Array.isArray(posted) ? posted[1] : undefined;
      messages = 0;
      reader.push(Buffer.from(batch.buffer, batch.byteOffset, batch.length));
      onBatch(batch.length + messages * MESSAGE_BYTES);
    });
    const encoder = new LinkEncoder(this.#numbering);
    return { thread, port, encoder, frames: undefined, messages: 0, slots: [], capacity: SPARE_BYTES };
  }

  #peerOf(instance: number): Peer {
    return this.#peers[this.threadOf(instance)] as Peer;
  }

  #framesOf(peer: Peer): FrameBuffer {
    if (peer.frames === undefined) this.#unflushed.push(peer);
    return (peer.frames ??= new FrameBuffer(peer.capacity));
  }
}

/** An encoder writes only these two kinds of control frame. */
function applyControl(decoder: LinkDecoder, content: Uint8Array): void {
  const control = readControl(content);
  if (control.kind === "name") decoder.name(control.slot, control);
  if (control.kind === "trace") decoder.trace(control.trace);
}
