/** The simulated network, which holds all packets in flight. */
import { type DeployedInstance, type Deployment, type Message, triggersOf } from "../../runtime/index.ts";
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
  | { readonly kind: "forward"; readonly outgoing: Message; readonly activation: Activation }
  /** Its delivery starts an activation. */
  | { readonly kind: "message"; readonly outgoing: Message; readonly message: LogicalMessage }
  /** Its delivery starts an activation when all other fragments have arrived. */
  | { readonly kind: "fragment"; readonly outgoing: Message; readonly send: SealedSend }
  /** An acknowledgement or a watermark, which only the runtime's channels see. */
  | { readonly kind: "report"; readonly outgoing: Message };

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
  /** Names the packets among which this one has its place, if there are any. */
  readonly stream: string | undefined;
  /** True if it waits for the earlier packets of that stream. */
  readonly fifo: boolean;
  /** True from the loss of a reliable packet until its link resumes. */
  isInterrupted: boolean;
  /** The earliest step in which the packet may arrive. */
  due: number;
}

/** Returns the earliest step in which a packet that is sent now may arrive. */
type Delay = (link: Link, now: number) => number;

type TransmitHook = (arrival: Arrival, next: (arrival: Arrival) => void) => void;

export class Network {
  readonly hasOrderedLinks: boolean;
  readonly #intercept: TransmitHook;
  readonly #roles: Deployment["roles"];
  readonly #fifoHandlers: ReadonlyMap<string, ReadonlySet<string>>;
  #clogs: readonly Clog[] = [];
  #hasOrder = false;
  readonly #inFlight: Arrival[] = [];
  #delay: Delay | undefined;
  #now = 0;

  constructor(deployment: Deployment, intercept: TransmitHook, hasOrderedLinks = false) {
    this.hasOrderedLinks = hasOrderedLinks;
    this.#roles = deployment.roles;
    this.#fifoHandlers = fifoHandlers(deployment);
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
    const { handler, stream: forwards } = content.outgoing;
    const isFifo = this.#fifoHandlers.get(destination.role)?.has(handler) === true;
    const channel = isFifo && forwards === undefined ? "fifo" : forwards?.channel;
    const order = this.hasOrderedLinks ? "link" : channel;
    // A link keeps the order of forwards that commute too, but their rule must not rely on it.
    const commutes = this.#roles.get(destination.role)?.handlers.get(handler)?.commutes === true;
    const isUnordered = commutes && !this.hasOrderedLinks && !isFifo;
    const arrival: Arrival = {
      kind: "arrival",
      isForward: content.kind !== "message" && origin.node === destination.node,
      packet,
      stream: order && `${String(origin.number)} ${String(destination.number)} ${order}`,
      fifo: order !== undefined && !isUnordered,
      isInterrupted: false,
      due: this.#delay?.(packet, this.#now) ?? 0,
    };
    this.#intercept(arrival, (queued) => {
      this.#hasOrder ||= queued.fifo;
      this.#inFlight.push(queued);
    });
  }

  /** Puts a lost packet back before the others of its stream, where it stays until its link resumes. */
  interrupt(arrival: Arrival): void {
    this.#hasOrder = arrival.isInterrupted = true;
    this.#inFlight.unshift(arrival);
  }

  /** Returns the packets that may arrive now. A packet waits for the earlier ones of its stream. */
  arrivals(): Arrival[] {
    if (this.#clogs.length === 0 && !this.#hasOrder && this.#delay === undefined) return [...this.#inFlight];
    const begun = new Set<string | undefined>();
    return this.#inFlight.filter(({ stream, fifo, isInterrupted, due, packet }) => {
      const isHeldBack = fifo && begun.has(stream);
      begun.add(stream);
      return !isHeldBack && !isInterrupted && due <= this.#now && !this.#isClogged(packet);
    });
  }

  take(arrival: Arrival): Packet {
    this.#inFlight.splice(this.#inFlight.indexOf(arrival), 1);
    return arrival.packet;
  }

  #isClogged(packet: Packet): boolean {
    return this.#clogs.some((clog) => matches(clog, packet));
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
