/** Passes arriving messages through the channels of their destination, and sends the resulting acknowledgements. */
import {
  type Acknowledgement,
  type DeployedInstance,
  type Deployment,
  type Incoming,
  type Outgoing,
  printInstance,
} from "../../runtime/index.ts";
import type { Forwards } from "./forwards.ts";
import type { Incarnations } from "./faults/incarnations.ts";
import type { Network, Packet } from "./network.ts";
import type { Rounds } from "./rounds.ts";
import type { Interceptor } from "./interceptor.ts";
import type { Trace } from "./trace/trace.ts";

interface Channels {
  isStopped(instance: DeployedInstance): boolean;
  accept(instance: DeployedInstance, incoming: Incoming): readonly Incoming[];
  takeAcknowledgements(instance: DeployedInstance): readonly Acknowledgement[];
}

export interface ArrivalsOptions {
  readonly deployment: Deployment;
  readonly cluster: Channels;
  readonly network: Network;
  readonly forwards: Forwards;
  readonly incarnations: Incarnations;
  readonly rounds: Rounds;
  readonly trace: Trace;
  readonly interceptor: Interceptor;
}

export class Arrivals {
  readonly #options: ArrivalsOptions;

  constructor(options: ArrivalsOptions) {
    this.#options = options;
  }

  /** Accepts an arriving message, and returns the messages that its destination must handle now, in order. */
  accept(packet: Packet, outgoing: Outgoing): readonly Incoming[] {
    const { network, forwards, interceptor } = this.#options;
    if (forwards.isDuplicated(packet)) network.send(packet);
    return interceptor.accept(packet, outgoing, () => this.#offer(packet.destination, outgoing));
  }

  /** Sends the acknowledgements that `origin` owes for the forwards that it has applied. */
  acknowledge(origin: DeployedInstance): void {
    const { deployment, cluster, network, incarnations } = this.#options;
    for (const acknowledgement of cluster.takeAcknowledgements(origin)) {
      const destination = deployment.instances[acknowledgement.sender];
      if (destination === undefined) throw new Error(`There is no instance ${String(acknowledgement.sender)}.`);
      const incarnation = incarnations.incarnationOf(origin.node);
      network.send({ destination, origin, incarnation, content: { kind: "acknowledgement", acknowledgement } });
    }
  }

  #offer(destination: DeployedInstance, outgoing: Outgoing): readonly Incoming[] {
    const { cluster, forwards, rounds, trace } = this.#options;
    const wasStopped = cluster.isStopped(destination);
    const accepted = cluster.accept(destination, outgoing);
    if (accepted.length > 0) return accepted;
    trace.note(`${printInstance(destination)} keeps ${outgoing.handler}`);
    if (outgoing.stamp !== undefined) forwards.noteStalled(outgoing);
    else if (wasStopped) rounds.noteStopped();
    return accepted;
  }
}
