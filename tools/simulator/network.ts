/** The simulated network, which holds all packets in flight. */
import {
  type Acknowledgement,
  type DeployedInstance,
  type Deployment,
  type Outgoing,
  triggersOf,
} from "../../runtime/index.ts";
import type { Alternative } from "./schedulers/scheduler.ts";
import type { Activation, LogicalMessage } from "./trace/run.ts";
import type { SealedSend } from "./trace/sealedSends.ts";

export interface Packet {
  readonly destination: DeployedInstance;
  readonly origin: DeployedInstance;
  /** The incarnation of the sending node. */
  readonly incarnation: number;
  readonly content: PacketContent;
}

export type PacketContent =
  /** Its delivery is a fragment of the activation that forwarded it. */
  | { readonly kind: "forward"; readonly outgoing: Outgoing; readonly activation: Activation }
  /** Its delivery starts an activation. */
  | { readonly kind: "message"; readonly outgoing: Outgoing; readonly message: LogicalMessage }
  /** Its delivery starts an activation when all other fragments have arrived. */
  | { readonly kind: "fragment"; readonly outgoing: Outgoing; readonly send: SealedSend }
  /** Only the runtime's channels see it. */
  | { readonly kind: "acknowledgement"; readonly acknowledgement: Acknowledgement };

export interface Link {
  readonly origin: DeployedInstance;
  readonly destination: DeployedInstance;
}

/** Blocks the packets from `origins` to `destinations`. An undefined set matches every instance. */
export interface Clog {
  readonly origins: ReadonlySet<DeployedInstance> | undefined;
  readonly destinations: ReadonlySet<DeployedInstance> | undefined;
}

export function matches({ origins, destinations }: Clog, { origin, destination }: Link): boolean {
  return origins?.has(origin) !== false && destinations?.has(destination) !== false;
}

/** The future arrival of a packet in flight. */
export interface Arrival extends Alternative {
  readonly kind: "arrival";
  readonly packet: Packet;
  readonly fifo: boolean;
  /** The earliest step in which the packet may arrive. */
  due: number;
}

/** Returns the earliest step in which a packet that is sent now may arrive. */
type Delay = (link: Link, now: number) => number;

type TransmitHook = (arrival: Arrival, next: (arrival: Arrival) => void) => void;

export class Network {
  readonly #intercept: TransmitHook;
  readonly #fifo: (packet: Packet) => boolean;
  #clogs: readonly Clog[] = [];
  #hasFifoTraffic = false;
  readonly #inFlight: Arrival[] = [];
  #delay: Delay | undefined;
  #now = 0;

  constructor(deployment: Deployment, intercept: TransmitHook) {
    const ordered = fifoHandlers(deployment);
    this.#fifo = ({ destination, content }) =>
      content.kind !== "acknowledgement" && ordered.get(destination.role)?.has(content.outgoing.handler) === true;
    this.#intercept = intercept;
  }

  /** Replaces the set of active clogs. */
  clog(clogs: readonly Clog[]): void {
    this.#clogs = clogs;
  }

  /** Applies `delay` to all subsequently sent packets. */
  delayBy(delay: Delay): void {
    this.#delay = delay;
  }

  advance(now: number): void {
    this.#now = now;
  }

  /** Delays all packets in flight from `origin` until step `until`. */
  delayFrom(origin: DeployedInstance, until: number): void {
    for (const arrival of this.#inFlight) if (arrival.packet.origin === origin) arrival.due = until;
  }

  clearDelays(): void {
    this.#delay = undefined;
    for (const arrival of this.#inFlight) arrival.due = 0;
  }

  send(packet: Packet): void {
    const { origin, destination, content } = packet;
    const arrival: Arrival = {
      kind: "arrival",
      isForward: content.kind !== "message" && origin.node === destination.node,
      packet,
      fifo: this.#fifo(packet),
      due: this.#delay?.(packet, this.#now) ?? 0,
    };
    this.#intercept(arrival, (queued) => {
      this.#hasFifoTraffic ||= queued.fifo;
      this.#inFlight.push(queued);
    });
  }

  /** Returns the packets that may arrive now, oldest first. Only messages to `@Fifo` handlers are ordered. */
  arrivals(): Arrival[] {
    if (this.#clogs.length === 0 && !this.#hasFifoTraffic && this.#delay === undefined) return [...this.#inFlight];
    return this.#inFlight.filter(
      (arrival, index) =>
        arrival.due <= this.#now &&
        !this.#isClogged(arrival.packet) &&
        !(arrival.fifo && this.#isHeldBack(arrival, index)),
    );
  }

  take(arrival: Arrival): Packet {
    this.#inFlight.splice(this.#inFlight.indexOf(arrival), 1);
    return arrival.packet;
  }

  #isClogged(packet: Packet): boolean {
    return this.#clogs.some((clog) => matches(clog, packet));
  }

  /** Tests whether an earlier FIFO packet is in flight. Like a real connection, order holds per pair of instances. */
  #isHeldBack(arrival: Arrival, index: number): boolean {
    const { origin, destination } = arrival.packet;
    return this.#inFlight
      .slice(0, index)
      .some(({ fifo, packet }) => fifo && packet.origin === origin && packet.destination === destination);
  }
}

/**
 * Finds the routes to `@Fifo` handlers, by role. It reads role classes, because rewritten components lack the
 * decorator.
 */
function fifoHandlers(deployment: Deployment): ReadonlyMap<string, ReadonlySet<string>> {
  return new Map(
    [...deployment.roles.values()].map(({ name: role, roleClass, handlers }) => {
      const triggers = triggersOf(roleClass);
      const ordered = [...handlers.values()].filter(({ message }) => {
        const trigger = triggers.get(message);
        return trigger?.kind === "message" && trigger.fifo;
      });
      return [role, new Set(ordered.map(({ name }) => name))];
    }),
  );
}
