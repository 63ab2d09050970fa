/** Maps the rounds of each coordinator to the activations that they belong to. */
import type { DeployedInstance, DeployedNode, Deployment } from "../../runtime/index.ts";
import type { SimulatedCluster } from "./simulatedCluster.ts";
import { NO_COORDINATION, type Activation } from "./trace/run.ts";

interface CoordinatorRounds {
  /** The number of undecided rounds that began in the coordinator's current incarnation. */
  inFlight: number;
  /** The activations of the undecided rounds, by their numbers in the current incarnation. */
  readonly undecided: Map<number, Activation>;
  /** The activation of each commit. */
  readonly commits: Map<number, Activation>;
}

interface Progress {
  readonly begun: number;
  readonly decided: number;
  readonly committed: number;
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
      this.#coordinators.set(instance, { inFlight: 0, undecided: new Map(), commits: new Map() });
    }
  }

  /** Returns a coordinator's counts, which are zero for any other instance. */
  progressOf(instance: DeployedInstance): Progress {
    const { begun = 0, decided = 0, committed = 0 } = this.#cluster.hostOf(instance).coordination ?? {};
    return { begun, decided, committed };
  }

  /** Attributes to `activation` the round and the commit that its latest fragment has begun or sent, if any. */
  noteFragment(instance: DeployedInstance, activation: Activation, before: Progress): void {
    const rounds = this.#coordinators.get(instance);
    if (rounds === undefined) return;
    const { begun, decided, committed } = this.progressOf(instance);
    if (begun > before.begun) rounds.undecided.set(begun, activation);
    if (committed > before.committed) rounds.commits.set(committed, activation);
    if (decided === before.decided) return;
    rounds.undecided.delete(decided);
    rounds.inFlight--;
    this.counts.decided++;
  }

  /** Returns the activation whose round can take a step, if `instance` is a coordinator that has one. */
  due(instance: DeployedInstance): Activation | undefined {
    const round = this.#cluster.hostOf(instance).coordination?.due;
    return round === undefined ? undefined : this.#coordinators.get(instance)?.undecided.get(round);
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
    const activation = this.#coordinators.get(coordinator)?.commits.get(round);
    if (activation === undefined) throw new Error(`Round ${String(round)} was never decided.`);
    this.counts.repeated++;
    return activation;
  }

  /** Abandons the undecided rounds of a restarted node. */
  noteRestart(node: DeployedNode): void {
    for (const [coordinator, rounds] of this.#coordinators) {
      if (coordinator.node !== node) continue;
      rounds.inFlight = 0;
      // An input that waited behind a loan has no forward whose loss would show that it is gone.
      for (const activation of rounds.undecided.values()) activation.lostForwards++;
      rounds.undecided.clear();
    }
  }
}
