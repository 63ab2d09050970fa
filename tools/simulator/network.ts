/** The network of a simulated run: everything that has been sent and has not arrived. */
import {
  type Acknowledgement,
  type DeployedInstance,
  type Deployment,
  type Outgoing,
  triggersOf,
} from "../../runtime/index.ts";
import type { Alternative } from "./schedulers/scheduler.ts";
import type { EventIds } from "./trace/eventIds.ts";
import type { Activation, LogicalMessage } from "./trace/run.ts";
import type { SealedSend } from "./trace/sealedSends.ts";

/** Something under way to an instance. */
export interface Packet {
  readonly destination: DeployedInstance;
  /** The instance that sent it. */
  readonly origin: DeployedInstance;
  /** The incarnation of the node that sent it. */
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
  /** For the machinery alone. */
  | { readonly kind: "acknowledgement"; readonly acknowledgement: Acknowledgement };

/** From where to where something is under way. */
export interface Link {
  readonly origin: DeployedInstance;
  readonly destination: DeployedInstance;
}

/** Messages that match do not arrive for the time being: those from, or to, or between certain instances. */
export interface Clog {
  readonly origins: ReadonlySet<DeployedInstance> | undefined;
  readonly destinations: ReadonlySet<DeployedInstance> | undefined;
}

export function matches({ origins, destinations }: Clog, { origin, destination }: Link): boolean {
  return origins?.has(origin) !== false && destinations?.has(destination) !== false;
}

/** A message is under way, and may arrive. */
export interface Arrival extends Alternative {
  readonly kind: "arrival";
  readonly packet: Packet;
  readonly fifo: boolean;
  /** The step before which it does not arrive. */
  due: number;
}

/** The step before which a message that is sent now does not arrive. */
type Delay = (link: Link, now: number) => number;

type TransmitHook = (arrival: Arrival, next: (arrival: Arrival) => void) => void;

export class Network {
  readonly #intercept: TransmitHook;
  readonly #ids: EventIds;
  readonly #fifo: (packet: Packet) => boolean;
  #clogs: readonly Clog[] = [];
  /** Whether anything of which the order matters has been sent. */
  #hasFifoTraffic = false;
  readonly #inFlight: Arrival[] = [];
  #delay: Delay | undefined;
  #now = 0;

  constructor(deployment: Deployment, ids: EventIds, intercept: TransmitHook) {
    this.#ids = ids;
    this.#fifo = fifoHandlers(deployment);
    this.#intercept = intercept;
  }

  /** Changes which messages are held up. */
  clog(clogs: readonly Clog[]): void {
    this.#clogs = clogs;
  }

  /** From now on messages may be late. */
  delayBy(delay: Delay): void {
    this.#delay = delay;
  }

  /** It is this step now. */
  advance(now: number): void {
    this.#now = now;
  }

  /** What is under way from an instance does not arrive before a step. */
  delayFrom(origin: DeployedInstance, until: number): void {
    for (const arrival of this.#inFlight) if (arrival.packet.origin === origin) arrival.due = until;
  }

  /** Nothing is late any more. */
  clearDelays(): void {
    this.#delay = undefined;
    for (const arrival of this.#inFlight) arrival.due = 0;
  }

  /** Where messages are under way that can arrive. */
  get links(): readonly Link[] {
    return this.arrivals().map(({ packet: { origin, destination } }) => ({ origin, destination }));
  }

  send(packet: Packet): void {
    const { origin, destination, content } = packet;
    const arrival: Arrival = {
      id: this.#ids.next(),
      kind: "arrival",
      place: destination.number,
      origin: origin.number,
      isForward: content.kind !== "message" && origin.node === destination.node,
      handler: content.kind === "acknowledgement" ? undefined : content.outgoing.handler,
      packet,
      fifo: this.#fifo(packet),
      due: this.#delay?.(packet, this.#now) ?? 0,
    };
    this.#intercept(arrival, (queued) => {
      this.#hasFifoTraffic ||= queued.fifo;
      this.#inFlight.push(queued);
    });
  }

  /** What can arrive next, the oldest first: anything, but for the order that `@Fifo` handlers rely on. */
  arrivals(): Arrival[] {
    if (this.#clogs.length === 0 && !this.#hasFifoTraffic && this.#delay === undefined) return [...this.#inFlight];
    return this.#inFlight.filter(
      (arrival, index) =>
        arrival.due <= this.#now &&
        !this.#isClogged(arrival.packet) &&
        !(arrival.fifo && this.#isHeldBack(arrival, index)),
    );
  }

  /** It arrives. */
  take(arrival: Arrival): Packet {
    this.#inFlight.splice(this.#inFlight.indexOf(arrival), 1);
    return arrival.packet;
  }

  #isClogged(packet: Packet): boolean {
    return this.#clogs.some((clog) => matches(clog, packet));
  }

  /** Real connections keep order between two instances, so that is what the order can be relied upon for. */
  #isHeldBack({ place, origin }: Arrival, index: number): boolean {
    return this.#inFlight
      .slice(0, index)
      .some((earlier) => earlier.fifo && earlier.origin === origin && earlier.place === place);
  }
}

/** Whether a message goes to a handler that relies on order. Rewritten components carry no markers, their roles do. */
function fifoHandlers(deployment: Deployment): (packet: Packet) => boolean {
  const byRole = new Map<string, ReadonlySet<string>>();
  for (const role of deployment.roles.values()) {
    const handlers = [...triggersOf(role.roleClass)].filter(
      ([, trigger]) => trigger.kind === "message" && trigger.fifo,
    );
    byRole.set(role.name, new Set(handlers.map(([name]) => name)));
  }
  return ({ destination, content }) =>
    content.kind !== "acknowledgement" && byRole.get(destination.role)?.has(content.outgoing.handler) === true;
}
