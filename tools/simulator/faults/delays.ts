/**
 * Messages that are so late that what they say has long been overtaken: those of some links until a certain step, and what was under
 * way from a process when it died. Both are nothing but slow; what relies on time, or forgets what it has said, is found out by them.
 */
import type { DeployedInstance } from "../../../runtime/index.ts";
import type { Link, Network } from "../network.ts";
import type { FaultProfile } from "./faultProfile.ts";

export class Delays {
  readonly #faults: FaultProfile;
  readonly #network: Network;
  /** By the numbers of two nodes: the step until which nothing arrives that one has sent to the other. */
  readonly #stalledUntil = new Map<string, number>();

  constructor(faults: FaultProfile, network: Network) {
    this.#faults = faults;
    this.#network = network;
    network.delayBy((link, now) => this.#until(link, now));
  }

  /** A process has died. */
  noteCrash(instance: DeployedInstance, now: number): void {
    const steps = this.#faults.delayAfterCrash();
    if (steps > 0) this.#network.delayFrom(instance, now + steps);
  }

  #until({ origin, destination }: Link, now: number): number {
    if (!this.#faults.isActive) return 0;
    const link = `${String(origin.node.number)} ${String(destination.node.number)}`;
    let until = this.#stalledUntil.get(link);
    if (until === undefined) this.#stalledUntil.set(link, (until = now + this.#faults.linkStall()));
    return until;
  }
}
