/**
 * Injects long delays of two kinds: a link stalls until a given step, or the packets that a process had in flight when
 * it crashed arrive late. Neither loses a message. They expose protocols that depend on timing or that forget what they
 * sent.
 */
import type { DeployedInstance } from "../../../runtime/index.ts";
import { entry } from "../../collections.ts";
import type { Link, Network } from "../network.ts";
import type { FaultProfile } from "./faultProfile.ts";

export class Delays {
  readonly #faults: FaultProfile;
  readonly #network: Network;
  /** The step until which each link is stalled, by the numbers of its two nodes. */
  readonly #stalledUntil = new Map<string, number>();

  constructor(faults: FaultProfile, network: Network) {
    this.#faults = faults;
    this.#network = network;
    network.delayBy((link, now) => this.#until(link, now));
  }

  noteCrash(instance: DeployedInstance, now: number): void {
    const steps = this.#faults.delayAfterCrash();
    if (steps > 0) this.#network.delayFrom(instance, now + steps);
  }

  #until({ origin, destination }: Link, now: number): number {
    if (!this.#faults.isActive) return 0;
    const link = `${String(origin.node.number)} ${String(destination.node.number)}`;
    return entry(this.#stalledUntil, link, () => now + this.#faults.linkStall());
  }
}
