/** Maps the logged forwards, which a receiver may run again after a crash, to the activations that have sent them. */
import type { DeployedInstance, DeployedNode } from "../../runtime/index.ts";
import { entry } from "../collections.ts";
import type { SimulatedCluster } from "./simulatedCluster.ts";
import type { Activation, Fragment, Step } from "./trace/run.ts";

interface SentForward {
  readonly activation: Activation;
  readonly handler: string;
  readonly sender: Fragment;
}

export class RepeatedForwards {
  readonly #cluster: SimulatedCluster<unknown>;
  /** All forwards to each instance, in the order of their numbers. */
  readonly #sent = new Map<DeployedInstance, SentForward[]>();

  constructor(cluster: SimulatedCluster<unknown>) {
    this.#cluster = cluster;
  }

  noteStep(activation: Activation, sender: Fragment, { logged }: Step): void {
    for (const { destination, handler } of logged)
      entry(this.#sent, destination, () => []).push({ activation, handler, sender });
  }

  /** Returns the forward that an instance runs next, if it is repeating any. Its messages count as lost. */
  take(instance: DeployedInstance): Pick<SentForward, "activation" | "handler"> | undefined {
    const sent = this.#sent.get(instance);
    const number = sent && this.#cluster.hostOf(instance).coordination?.due;
    const forward = number === undefined ? undefined : sent?.[number - 1];
    if (forward !== undefined) forward.activation.lostForwards++;
    return forward;
  }

  /** Forgets the forwards whose records a restarted node has lost. Later ones take their numbers. */
  noteRestart(node: DeployedNode): void {
    for (const [receiver, sent] of this.#sent) {
      const lost = receiver.node === node ? sent.findIndex(({ sender }) => sender.durability.lost) : -1;
      if (lost >= 0) for (const { activation } of sent.splice(lost)) activation.lostForwards++;
    }
  }
}
