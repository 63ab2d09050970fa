/**
 * Interns in-flight messages as numbered parcels, so that the network is a multiset of numbers. All FIFO messages on
 * one link form a single parcel, which is a queue.
 */
import {
  type Acknowledgement,
  type DeployedInstance,
  type Deployment,
  describeMessage,
  type Outgoing,
} from "../../../runtime/index.ts";
import { entry } from "../../collections.ts";
import type { Input } from "./input.ts";
import { fifoHandlers } from "../network.ts";

export type Departure =
  | { readonly kind: "message"; readonly outgoing: Outgoing }
  | { readonly kind: "acknowledgement"; readonly acknowledgement: Acknowledgement };

/** A message, an acknowledgement or a queue of messages in flight. */
export interface Parcel {
  /** The number of the receiving instance. */
  readonly destination: number;
  /** The parcel that arrives first: the head of a queue, or else this parcel. */
  readonly head: number;
  /** The parcel that remains in flight after the head arrives, if any. */
  readonly rest: number | undefined;
  /** The link on which the parcel is ordered, or -1 if it is unordered. */
  readonly link: number;
  /** The number of the node that contains both sender and receiver, or -1 for a message between nodes. */
  readonly localTo: number;
  /** True for acknowledged forwards and their acknowledgements, which are delivered at least once. */
  readonly isReliable: boolean;
  /** The input that the head delivers. */
  readonly input: Input;
}

export class Wire {
  readonly #deployment: Deployment;
  readonly #fifoHandlers: ReadonlyMap<string, ReadonlySet<string>>;
  readonly #numbers = new Map<string, number>();
  readonly #parcels: Parcel[] = [];
  /** The messages of each queue, by the queue's parcel number. */
  readonly #queues = new Map<number, readonly number[]>();

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
    this.#fifoHandlers = fifoHandlers(deployment);
  }

  /** The number of distinct parcels. Parcel numbers are smaller than it. */
  get size(): number {
    return this.#parcels.length;
  }

  parcel(number: number): Parcel {
    const parcel = this.#parcels[number];
    if (parcel === undefined) throw new Error(`There is no parcel ${String(number)}.`);
    return parcel;
  }

  numberOf(departure: Departure, origin: DeployedInstance): number {
    return departure.kind === "message"
      ? this.#numberOfMessage(departure.outgoing, origin)
      : this.#numberOfAcknowledgement(departure.acknowledgement, origin);
  }

  /** Returns the queue that results from appending `message` to `queue`. */
  enqueue(queue: number, message: number): number {
    return this.#numberOfQueue([...(this.#queues.get(queue) ?? [queue]), message]);
  }

  #numberOfMessage(outgoing: Outgoing, origin: DeployedInstance): number {
    const { destination, internal, stamp, handler } = outgoing;
    const isFifo = this.#fifoHandlers.get(destination.role)?.has(handler) === true;
    const link = isFifo ? origin.number * this.#deployment.instances.length + destination.number : -1;
    return this.#intern(`${String(link)} ${internal ? "i" : "m"} ${describeMessage(outgoing)}`, (number) => ({
      destination: destination.number,
      head: number,
      rest: undefined,
      link,
      localTo: internal ? origin.node.number : -1,
      isReliable: stamp !== undefined,
      input: { kind: "arrival", message: outgoing },
    }));
  }

  #numberOfAcknowledgement(acknowledgement: Acknowledgement, origin: DeployedInstance): number {
    const { channel, sender, receiver, sequence, watermark } = acknowledgement;
    return this.#intern(["a", channel, sender, receiver, sequence, watermark].join(" "), (number) => ({
      destination: sender,
      head: number,
      rest: undefined,
      link: -1,
      localTo: origin.node.number,
      isReliable: true,
      input: { kind: "acknowledgement", acknowledgement },
    }));
  }

  /** Interns a queue. A queue of one message has that message's number. */
  #numberOfQueue(messages: readonly number[]): number {
    const [first, ...others] = messages;
    if (first === undefined) throw new Error("A queue is empty.");
    if (others.length === 0) return first;
    const rest = this.#numberOfQueue(others);
    const number = this.#intern(`q ${messages.join(" ")}`, () => ({ ...this.parcel(first), rest }));
    this.#queues.set(number, messages);
    return number;
  }

  #intern(text: string, create: (number: number) => Parcel): number {
    return entry(this.#numbers, text, () => this.#parcels.push(create(this.#parcels.length)) - 1);
  }
}
