/** Accumulates the coverage of a series of runs. */
import { type DeployedInstance, type Deployment, printInstance } from "../../../runtime/index.ts";
import type { Activation, ChannelCounts, CoordinationCounts, SimulatedRun } from "../../simulator/index.ts";
import { DistinctStates } from "../refinement/distinctStates.ts";
import type { SchedulerName } from "../portfolio.ts";
import type { Coverage } from "../verdict.ts";

interface VerdictCounts {
  readonly conflictingActivations: number;
  readonly neededWitness: boolean;
}

const NO_CHANNELS: ChannelCounts = {
  once: 0,
  repeatable: 0,
  ordered: 0,
  acknowledged: 0,
  stalled: 0,
  repeated: 0,
  held: 0,
  parked: 0,
};

const NO_COORDINATION: CoordinationCounts = {
  begun: 0,
  decided: 0,
  overlapping: 0,
  repeated: 0,
  stopped: 0,
  merged: 0,
};

export class CoverageCounter {
  #runs = 0;
  #steps = 0;
  #unfinished = 0;
  readonly #byScheduler: Partial<Record<SchedulerName, number>> = {};
  #idleRuns = 0;
  #activations = 0;
  #conflicting = 0;
  #issued = 0;
  #completed = 0;
  #forwards = 0;
  #channels: ChannelCounts = NO_CHANNELS;
  #coordination: CoordinationCounts = NO_COORDINATION;
  #witnessRuns = 0;
  #crashes = 0;
  #losses = 0;
  #restarts = 0;
  #replacements = 0;
  #tornWrites = 0;
  #slowSyncs = 0;
  #partitions = 0;
  #omissions = 0;
  /** Counts the global states of the replayed original. Undefined when counting is off. */
  readonly states: DistinctStates | undefined;
  readonly #traces = new Set<string>();
  readonly #touched = new Set<string>();
  /** Instances are identified by name, because each routing salt has its own deployment. */
  readonly #instances: ReadonlySet<string>;
  readonly #names = new Map<DeployedInstance, string | undefined>();
  readonly #paths = new Set<string>();

  constructor(deployment: Deployment, countsStates: boolean) {
    this.states = countsStates ? new DistinctStates() : undefined;
    this.#instances = new Set(
      deployment.instances.filter((instance) => isRewritten(deployment, instance)).map(printInstance),
    );
  }

  /** Records a run that reached the step limit. Such a run contributes only its steps. */
  addUnfinished({ steps }: SimulatedRun, scheduler: SchedulerName): void {
    this.#runs++;
    this.#unfinished++;
    this.#steps += steps;
    this.#byScheduler[scheduler] = (this.#byScheduler[scheduler] ?? 0) + 1;
  }

  add(
    run: SimulatedRun,
    scheduler: SchedulerName,
    { conflictingActivations, neededWitness }: VerdictCounts,
    idle: boolean,
  ): void {
    this.#runs++;
    this.#steps += run.steps;
    this.#byScheduler[scheduler] = (this.#byScheduler[scheduler] ?? 0) + 1;
    if (idle) this.#idleRuns++;
    this.#activations += run.activations.length;
    this.#conflicting += conflictingActivations;
    this.#issued += run.operations.issued;
    this.#completed += run.operations.completed;
    this.#forwards += run.forwards;
    this.#channels = addUp<keyof ChannelCounts>(this.#channels, run.channels);
    this.#coordination = addUp<keyof CoordinationCounts>(this.#coordination, run.coordination);
    if (neededWitness) this.#witnessRuns++;
    this.#crashes += run.faults.crashes;
    this.#losses += run.faults.losses;
    this.#restarts += run.faults.restarts;
    this.#replacements += run.faults.replacements;
    this.#tornWrites += run.faults.tornWrites;
    this.#slowSyncs += run.faults.slowSyncs;
    this.#partitions += run.faults.partitions;
    this.#omissions += run.faults.omissions;
    this.#traces.add(run.hash);
    for (const activation of run.activations) this.#addPath(activation);
  }

  #addPath({ handler, fragments }: Activation): void {
    let path = "";
    for (const { instance } of fragments) {
      const name = this.#instanceName(instance);
      if (name === undefined) continue;
      this.#touched.add(name);
      path += ` ${instance.component}`;
    }
    if (path !== "") this.#paths.add(`${fragments[0]?.instance.role ?? ""}.${handler}${path}`);
  }

  /** Returns the name of an instance, or undefined if its role is not rewritten. */
  #instanceName(instance: DeployedInstance): string | undefined {
    if (!this.#names.has(instance)) {
      const name = printInstance(instance);
      this.#names.set(instance, this.#instances.has(name) ? name : undefined);
    }
    return this.#names.get(instance);
  }

  get coverage(): Coverage {
    return {
      runs: this.#runs,
      runsByScheduler: { ...this.#byScheduler },
      steps: this.#steps,
      unfinishedRuns: this.#unfinished,
      idleRuns: this.#idleRuns,
      activations: this.#activations,
      conflictingActivations: this.#conflicting,
      issuedOperations: this.#issued,
      completedOperations: this.#completed,
      forwards: this.#forwards,
      channels: this.#channels,
      coordination: this.#coordination,
      witnessRuns: this.#witnessRuns,
      crashes: this.#crashes,
      losses: this.#losses,
      restarts: this.#restarts,
      replacements: this.#replacements,
      tornWrites: this.#tornWrites,
      slowSyncs: this.#slowSyncs,
      networkPartitions: this.#partitions,
      omissions: this.#omissions,
      distinctTraces: this.#traces.size,
      distinctStates: this.states?.count,
      instancesTouched: this.#touched.size,
      instances: this.#instances.size,
      pathsTaken: this.#paths.size,
    };
  }
}

/**
 * Tests whether a run exercised nothing. A run counts only if an operation completed and, in a rewritten system, two
 * instances of one rewritten node (or its only instance) handled messages.
 */
export function isIdle(run: SimulatedRun): boolean {
  const { deployment, activations } = run;
  // Generated clients cannot tell when an operation is complete, and one-way messages never complete.
  if ((deployment.system.generated === undefined ? run.operations.completed : activations.length) === 0) return true;
  const rewritten = deployment.instances.filter((instance) => isRewritten(deployment, instance));
  if (rewritten.length === 0) return false;
  const usedByNode = new Map(rewritten.map(({ node }) => [node, new Set<DeployedInstance>()]));
  for (const { fragments } of activations)
    for (const { instance } of fragments) usedByNode.get(instance.node)?.add(instance);
  return ![...usedByNode].some(
    ([node, used]) => used.size >= Math.min(2, rewritten.filter((each) => each.node === node).length),
  );
}

/** Tests whether the role of an instance is deployed in rewritten form. */
export function isRewritten(deployment: Deployment, { role }: Pick<DeployedInstance, "role">): boolean {
  const deployed = deployment.roles.get(role);
  if (deployed === undefined || deployed.external) return false;
  const { components, roleClass } = deployed;
  return components.length > 1 || components.some((each) => each.partitions > 1 || each.componentClass !== roleClass);
}

function addUp<Name extends string>(
  a: Readonly<Record<Name, number>>,
  b: Readonly<Record<Name, number>>,
): Record<Name, number> {
  const sum: Record<Name, number> = { ...a };
  for (const name of Object.keys(a) as Name[]) sum[name] += b[name];
  return sum;
}
