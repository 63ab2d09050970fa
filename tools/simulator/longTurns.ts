/**
 * Lets an instance handle several arrivals in one turn, so that they share a batch and a log record. Each arrival is a
 * step of its own.
 *
 * No other event and no crash falls into a turn. That loses no behaviour: nothing leaves before the turn ends, so such an
 * event could as well precede or follow it, and a crash that follows it can lose its record and its batch.
 */
import type { DeployedInstance, Deployment } from "../../runtime/index.ts";
import type { Arrival, Network } from "./network.ts";
import type { Draw } from "./schedulers/streams.ts";

/** A turn ends after one in this many arrivals, although more are waiting. */
const END_RATE = 4;

export class LongTurns {
  /** The arrival that continues the open turn, if one is open. */
  next: Arrival | undefined;
  readonly #network: Network;
  readonly #draw: Draw;
  readonly #servers: ReadonlySet<DeployedInstance>;

  constructor(deployment: Deployment, network: Network, draw: Draw) {
    this.#network = network;
    this.#draw = draw;
    this.#servers = new Set(deployment.instances.filter((instance) => runsActivations(deployment, instance)));
  }

  /** Tests whether an instance may handle several arrivals in one turn. */
  appliesTo(instance: DeployedInstance): boolean {
    return this.#servers.has(instance);
  }

  /** Decides whether another arrival shares the turn of the one that an instance has just handled. */
  continuesAt(instance: DeployedInstance): boolean {
    const waiting = this.#network.arrivals().filter(({ packet }) => packet.destination === instance);
    const continues = waiting.length > 0 && this.#draw(END_RATE) > 0;
    this.next = continues ? waiting[this.#draw(waiting.length)] : undefined;
    return continues;
  }
}

/** The steps of external nodes and fronts are no activations, so the run has nothing to attribute a later release to. */
function runsActivations({ roles }: Deployment, { role: name, component }: DeployedInstance): boolean {
  const role = roles.get(name);
  if (role === undefined || role.external) return false;
  const fronted = [...role.handlers.values()].filter(({ onward }) => onward !== undefined);
  return !fronted.some((handler) => role.components[handler.component]?.name === component);
}
