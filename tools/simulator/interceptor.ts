import type {
  ComponentHost,
  DeployedInstance,
  DeployedNode,
  Deployment,
  Message,
  MessageParts,
} from "../../runtime/index.ts";
import type { SimulatedClock } from "./host/simulatedClock.ts";
import type { SimulatedStorage } from "./host/simulatedStorage.ts";
import type { Arrival, Packet } from "./network.ts";
import type { Scheduler } from "./schedulers/scheduler.ts";

/**
 * Middleware around the events of one simulated run. Each hook receives an event and a function `next` that performs
 * the default behaviour. A hook may observe the event, change it, repeat it, or suppress it by not calling `next`.
 */
export interface Interceptor {
  /** A process is created, at the start of the run or after a crash. `next` recovers its state from the log. */
  boot(process: BootingProcess, next: () => ComponentHost): ComponentHost;
  /** A process runs a handler, or ends a turn of several. `next` returns the handler's result. */
  execute(process: SimulatedProcess, next: () => unknown): unknown;
  /** A running process crashes. `next` discards the log records that do not survive. */
  crash(process: SimulatedProcess, next: () => void): void;
  /** An instance releases a message or a forward. */
  send(outgoing: Message, origin: DeployedInstance, next: (outgoing: Message) => void): void;
  /** A packet enters the network. This includes acknowledgements. */
  transmit(arrival: Arrival, next: (arrival: Arrival) => void): void;
  /** A packet reaches its destination. `next` either delivers it or loses it. */
  arrive(packet: Packet, next: (packet: Packet) => void): void;
  /** A packet is lost. `next` lets its link send it again, if that is reliable. */
  lose(packet: Packet, next: () => void): void;
  /** A message is offered to its destination's channels. `next` returns the messages to handle now, in order. */
  accept(packet: Packet, message: Message, next: () => readonly Message[]): readonly Message[];
}

/** An instance and its write-ahead log, which outlives its processes. */
export interface SimulatedProcess {
  readonly instance: DeployedInstance;
  readonly storage: SimulatedStorage<unknown>;
}

/** A process whose host is about to be constructed. */
export interface BootingProcess extends SimulatedProcess {
  /** The number of times that the instance's node has restarted. */
  readonly incarnation: number;
  readonly clock: SimulatedClock;
}

/** An interceptor's access to its run. The methods are available once the first step has begun. */
export interface InterceptorContext {
  readonly deployment: Deployment;
  /** The run's scheduler. An interceptor must draw its choices from it, or the run cannot be replayed. */
  readonly scheduler: Scheduler;
  /** Returns the number of times that `node` has restarted. */
  incarnationOf(node: DeployedNode): number;
  /** Puts a packet on the network. */
  transmit(packet: Packet): void;
  /** Returns a modified copy of a sent message. The run attributes the copy to the original's sender. */
  derive(message: Message, changes: Partial<MessageParts>): Message;
}

/**
 * Creates the hooks for one run. Events without a hook keep their default behaviour.
 *
 * @example
 * const dropVotes: InterceptorFactory = () => ({
 *   send(outgoing, _origin, next) {
 *     if (outgoing.handler !== "vote") next(outgoing);
 *   },
 * });
 * simulate({ deployment, operations: 4, scheduler: randomScheduler(1), interceptor: dropVotes });
 */
export type InterceptorFactory = (context: InterceptorContext) => Partial<Interceptor>;

export const PASS_THROUGH: Interceptor = {
  boot: (_process, next) => next(),
  execute: (_process, next) => next(),
  crash: (_process, next) => next(),
  send: (outgoing, _origin, next) => next(outgoing),
  transmit: (arrival, next) => next(arrival),
  arrive: (packet, next) => next(packet),
  lose: (_packet, next) => next(),
  accept: (_packet, _message, next) => next(),
};
