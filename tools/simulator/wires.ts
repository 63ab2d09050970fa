/**
 * Passes the batches of a run through the frames of real links, before the network receives their messages one by one.
 * Connections break at drawn points, and resume. A sound link changes nothing, so the run is otherwise the same.
 */
import {
  type BatchSource,
  ByteBlock,
  type DeployedInstance,
  type Deployment,
  LENGTH_BYTES,
  type Message,
  type Numbering,
  numberingOf,
  OutgoingStream,
  type Peer,
  PeerAddresses,
  printInstance,
  ReceivedBatch,
} from "../../runtime/index.ts";
import { entry } from "../collections.ts";
import { withHostCalls } from "./host/hostCalls.ts";
import type { Draw } from "./schedulers/streams.ts";

/** A connection breaks during one in this many flushes. */
const CUT_RATE = 4;

export class Wires {
  readonly #numbering: Numbering;
  readonly #draw: Draw;
  readonly #onProblem: (problem: string) => void;
  /** By the numbers of both ends. */
  readonly #wires = new Map<string, Wire>();

  constructor(deployment: Deployment, draw: Draw, onProblem: (problem: string) => void) {
    this.#numbering = numberingOf(deployment, deployment.instances);
    this.#draw = draw;
    this.#onProblem = onProblem;
  }

  /** Returns, for each message of a batch, the messages that its destination reads in its place. */
  carry(batch: readonly Message[], origin: DeployedInstance): readonly (readonly Message[])[] {
    const carried: Message[][] = batch.map(() => []);
    for (const [destination, sent] of Map.groupBy(batch, (message) => message.destination)) {
      const places = carried.filter((_, index) => batch[index]?.destination === destination);
      // Frames carry the time that remains until a deadline, so both ends read the real clock. No simulated host uses it.
      const received = withHostCalls(() => this.#wireBetween(origin, destination).carry(sent));
      for (const [index, message] of received.entries()) (places[index] ?? places.at(-1))?.push(message);
    }
    return carried;
  }

  #wireBetween(origin: DeployedInstance, destination: DeployedInstance): Wire {
    return entry(this.#wires, `${String(origin.number)} ${String(destination.number)}`, () => {
      const kind = kindOf(origin, destination, this.#numbering.deployment);
      const peer = { name: printInstance(origin), instances: [origin], kind };
      const onFailure = (reason: string): void =>
        this.#onProblem(`The link from ${peer.name} to ${printInstance(destination)} has failed: ${reason}.`);
      return new Wire(this.#numbering, peer, this.#draw, onFailure);
    });
  }
}

/** Both ends of one direction of a link. */
class Wire {
  readonly #stream: OutgoingStream;
  readonly #source: BatchSource;
  readonly #draw: Draw;
  readonly #onFailure: (reason: string) => void;
  /** The number of bytes that have arrived. */
  #received = 0;
  /** A link that has failed carries nothing more. */
  #hasFailed = false;

  constructor(numbering: Numbering, peer: Peer, draw: Draw, onFailure: (reason: string) => void) {
    const addresses = new PeerAddresses(numbering, peer);
    this.#stream = new OutgoingStream(numbering);
    this.#source = { peer, addresses, hasEnded: false, onMalformed: ({ message }) => this.#fail(message) };
    this.#draw = draw;
    this.#onFailure = onFailure;
  }

  carry(messages: readonly Message[]): readonly Message[] {
    const stream = this.#stream;
    if (this.#hasFailed) return [];
    for (const message of messages) stream.append(message);
    stream.seal();
    const isCut = this.#draw(CUT_RATE) === CUT_RATE - 1;
    const early = isCut ? this.#cutAndResume() : [];
    const late = this.#read(this.#write());
    // An acknowledgement may lag, so that the stream resumes in the middle of the frames that it retains.
    if (this.#draw(2) === 0 && !stream.acknowledge(this.#received)) this.#fail("the ends disagree on its position");
    return [...early, ...late];
  }

  /** Returns the messages that arrive before the connection breaks. */
  #cutAndResume(): readonly Message[] {
    const written = this.#write();
    const arrived = this.#read(written.slice(0, this.#draw(written.length + 1)));
    if (!this.#stream.resume(this.#received)) this.#fail("it cannot resume");
    return arrived;
  }

  #fail(reason: string): void {
    this.#hasFailed = true;
    this.#onFailure(reason);
  }

  #write(): readonly Uint8Array[] {
    const frames: Uint8Array[] = [];
    for (let frame = this.#stream.take(); frame !== undefined; frame = this.#stream.take()) frames.push(frame);
    return frames;
  }

  #read(frames: readonly Uint8Array[]): readonly Message[] {
    const messages: Message[] = [];
    for (const frame of frames) {
      this.#received += frame.length;
      const batch = new ReceivedBatch(this.#source, new ByteBlock(frame), LENGTH_BYTES, frame.length, () => undefined);
      for (let message = batch.next(); message !== undefined; message = batch.next()) messages.push(message);
    }
    return messages;
  }
}

function kindOf(origin: DeployedInstance, destination: DeployedInstance, { roles }: Deployment): Peer["kind"] {
  if (origin.node === destination.node) return "sibling";
  return roles.get(origin.role)?.external === true ? "client" : "server";
}
