/** Maps the rounds of each coordinator to the activations that they belong to. */
import type { DeployedInstance, DeployedNode, Deployment } from "../../runtime/index.ts";
import type { SimulatedCluster } from "./simulatedCluster.ts";
import { NO_COORDINATION, type Activation } from "./trace/run.ts";

interface CoordinatorRounds {
  /** The number of undecided rounds that began in the coordinator's current incarnation. */
  inFlight: number;
  /** The coordinator's count of decided rounds after its latest fragment in this incarnation. */
  decided: number | undefined;
  /** The activation of each decided round. */
  readonly activations: Map<number, Activation>;
}

export class Rounds {
  readonly #cluster: SimulatedCluster<unknown>;
  readonly #coordinators = new Map<DeployedInstance, CoordinatorRounds>();
  readonly counts = { ...NO_COORDINATION };

  constructor({ instances, table }: Deployment, cluster: SimulatedCluster<unknown>) {
    this.#cluster = cluster;
    for (const instance of instances) {
      const { coordinates } = table.roles[instance.role]?.components[instance.component] ?? {};
      if (coordinates === undefined) continue;
      this.#coordinators.set(instance, { inFlight: 0, decided: undefined, activations: new Map() });
    }
  }

  /** Attributes a round to `activation` if its latest fragment made a coordinator decide the round. */
  noteFragment(instance: DeployedInstance, activation: Activation): void {
    const rounds = this.#coordinators.get(instance);
    if (rounds === undefined) return;
    const before = rounds.decided;
    const decided = this.#cluster.hostOf(instance).coordination?.decided ?? 0;
    rounds.decided = decided;
    if (before === undefined || decided <= before) return;
    for (let round = before + 1; round <= decided; round++) rounds.activations.set(round, activation);
    rounds.inFlight--;
    this.counts.decided++;
  }

  /** Counts a new round if `instance` is a coordinator. */
  noteBegun(instance: DeployedInstance): void {
    const rounds = this.#coordinators.get(instance);
    if (rounds === undefined) return;
    this.counts.begun++;
    if (rounds.inFlight++ > 0) this.counts.overlapping++;
  }

  /** Returns the activation of a round that a coordinator repeats after a restart. */
  repeated(coordinator: DeployedInstance, round: number): Activation {
    const activation = this.#coordinators.get(coordinator)?.activations.get(round);
    if (activation === undefined) throw new Error(`Round ${String(round)} was never decided.`);
    this.counts.repeated++;
    return activation;
  }

  /** Abandons the undecided rounds of a restarted node. */
  noteRestart(node: DeployedNode): void {
    for (const [coordinator, rounds] of this.#coordinators) {
      if (coordinator.node !== node) continue;
      rounds.inFlight = 0;
      rounds.decided = undefined;
    }
  }
}
