/** Temporary network faults. Clogs and network partitions delay messages, and omissions lose them. */
import type { Deployment } from "../../../runtime/index.ts";
import type { FaultProfile } from "./faultProfile.ts";
import { matches, type Clog, type Link, type Network } from "../network.ts";

export interface NetworkFault {
  readonly loses: boolean;
  readonly clogs: readonly Clog[];
}

export class NetworkFaults {
  readonly #deployment: Deployment;
  readonly #faults: FaultProfile;
  readonly #network: Network;
  #active: readonly NetworkFault[] = [];
  readonly counts = { networkPartitions: 0, omissions: 0 };

  constructor(deployment: Deployment, faults: FaultProfile, network: Network) {
    this.#deployment = deployment;
    this.#faults = faults;
    this.#network = network;
  }

  get active(): readonly NetworkFault[] {
    return this.#active;
  }

  /** Injects faults before a step. */
  inject(): void {
    const links = this.#network.arrivals().map(({ packet }) => packet);
    if (links.length > 0 && this.#faults.happens("clogs")) this.#clogLink(this.#faults.pick(links));
    if (this.#faults.happens("partitions")) this.#partition();
    if (this.#faults.happens("omissions")) this.#omit();
  }

  remove(fault: NetworkFault): void {
    this.#set(this.#active.filter((active) => active !== fault));
  }

  clear(): void {
    this.#set([]);
  }

  /** Tests whether an active omission drops the messages on `link`. */
  loses(link: Link): boolean {
    return this.#active.some(({ loses, clogs }) => loses && clogs.some((clog) => matches(clog, link)));
  }

  #set(active: readonly NetworkFault[]): void {
    this.#active = active;
    this.#network.clog(active.flatMap(({ loses, clogs }) => (loses ? [] : clogs)));
  }

  #clogLink({ origin, destination }: Link): void {
    const clog = this.#faults.pick<Clog>([
      { origins: new Set([origin]), destinations: new Set([destination]) },
      { origins: new Set([origin]), destinations: undefined },
      { origins: undefined, destinations: new Set([destination]) },
    ]);
    this.#set([...this.#active, { loses: false, clogs: [clog] }]);
  }

  /** Isolates some nodes or individual instances from all others, in one direction or both. */
  #partition(): void {
    const { nodes, instances } = this.#deployment;
    const isolated = this.#faults.pick([true, false])
      ? new Set(this.#faults.pickSome(nodes).flatMap((node) => instances.filter((one) => one.node === node)))
      : new Set(this.#faults.pickSome(instances));
    const others = new Set(instances.filter((instance) => !isolated.has(instance)));
    const outbound: Clog = { origins: isolated, destinations: others };
    const inbound: Clog = { origins: others, destinations: isolated };
    const clogs = this.#faults.pick([[outbound, inbound], [outbound], [inbound]]);
    this.#set([...this.#active, { loses: false, clogs }]);
    this.counts.networkPartitions++;
  }

  /** Makes a node or one of its instances fail to send, to receive, or both. */
  #omit(): void {
    const instances = this.#deployment.instances.filter(
      ({ role }) => this.#deployment.roles.get(role)?.external !== true,
    );
    const chosen = this.#faults.pick(instances);
    const affected = new Set(
      this.#faults.pick([true, false]) ? instances.filter(({ node }) => node === chosen.node) : [chosen],
    );
    const sends: Clog = { origins: affected, destinations: undefined };
    const receives: Clog = { origins: undefined, destinations: affected };
    const clogs = this.#faults.pick([[sends], [receives], [sends, receives]]);
    this.#set([...this.#active, { loses: true, clogs }]);
    this.counts.omissions++;
  }
}
