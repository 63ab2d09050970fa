/** Keeps account of what all partitions of a component do together: which activation each round belongs to. */
import type { DeployedInstance, DeployedNode, Deployment, HostCoordination } from "../../runtime/index.ts";
import type { Activation, CoordinationCounts } from "./trace/run.ts";

interface CoordinatorRounds {
  /** Rounds that have begun in this life of the coordinator, and were not decided in it. */
  inFlight: number;
  /** How many rounds its coordinator said were decided, after what it handled last in this life. */
  decided: number | undefined;
  /** By round, for those that were decided. */
  readonly activations: Map<number, Activation>;
}

/** What the processes say of coordination. */
interface Processes {
  coordinationOf(instance: DeployedInstance): HostCoordination | undefined;
}

export class Rounds {
  readonly #processes: Processes;
  readonly #coordinators = new Map<DeployedInstance, CoordinatorRounds>();
  readonly #counts = { begun: 0, decided: 0, overlapping: 0, repeated: 0, stopped: 0, merged: 0 };

  constructor({ instances, table }: Deployment, processes: Processes) {
    this.#processes = processes;
    for (const instance of instances) {
      if (table.roles[instance.role]?.components[instance.component]?.coordinates === undefined) continue;
      this.#coordinators.set(instance, { inFlight: 0, decided: undefined, activations: new Map() });
    }
  }

  get counts(): CoordinationCounts {
    return this.#counts;
  }

  /** An instance has handled something, as a fragment of this activation. */
  noteFragment(instance: DeployedInstance, activation: Activation): void {
    const rounds = this.#coordinators.get(instance);
    if (rounds === undefined) return;
    const before = rounds.decided;
    const decided = this.#processes.coordinationOf(instance)?.decided ?? 0;
    rounds.decided = decided;
    if (before === undefined || decided <= before) return;
    rounds.inFlight--;
    rounds.activations.set(decided, activation);
    this.#counts.decided++;
  }

  /** An activation begins at an instance, which may be a coordinator. */
  noteBegun(instance: DeployedInstance): void {
    const rounds = this.#coordinators.get(instance);
    if (rounds === undefined) return;
    this.#counts.begun++;
    if (rounds.inFlight++ > 0) this.#counts.overlapping++;
  }

  /** The activation that a round belongs to, which a coordinator repeats after its node came back. */
  repeated(coordinator: DeployedInstance, round: number): Activation {
    const activation = this.#coordinators.get(coordinator)?.activations.get(round);
    if (activation === undefined) throw new Error(`Round ${String(round)} was never decided.`);
    this.#counts.repeated++;
    return activation;
  }

  /** A stopped instance keeps a message for later. */
  noteStopped(): void {
    this.#counts.stopped++;
  }

  /** A message has arrived, put together from its fragments. */
  noteMerged(): void {
    this.#counts.merged++;
  }

  /** A node has come back: what its coordinators have not decided, they never will. */
  noteRestart(node: DeployedNode): void {
    for (const [coordinator, rounds] of this.#coordinators) {
      if (coordinator.node !== node) continue;
      rounds.inFlight = 0;
      rounds.decided = undefined;
    }
  }
}
