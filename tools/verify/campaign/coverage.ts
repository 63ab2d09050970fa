/** Accumulates the coverage of a series of runs. */
import type { DeployedInstance, Deployment } from "../../../runtime/index.ts";
import type { SimulatedRun } from "../../simulator/index.ts";
import type { Coverage } from "../verdict.ts";
import { NO_CHANNELS, NO_COORDINATION, NO_FAULTS } from "../../simulator/index.ts";
import type { RunVerdict } from "../refinement/verifyRun.ts";
import { instancesOf } from "../reach.ts";

export class CoverageCounter {
  readonly #totals = {
    runs: 0,
    steps: 0,
    unfinishedRuns: 0,
    idleRuns: 0,
    witnessRuns: 0,
    writingRuns: 0,
    activations: 0,
    conflictingActivations: 0,
    issuedOperations: 0,
    completedOperations: 0,
    forwards: 0,
    ...NO_FAULTS,
  };
  readonly #channels = { ...NO_CHANNELS };
  readonly #coordination = { ...NO_COORDINATION };
  readonly #traces = new Set<string>();
  /** Instances are identified by number, because each routing salt has its own deployment. */
  readonly #touched = new Set<number>();
  readonly #rewritten: readonly DeployedInstance[];

  constructor(deployment: Deployment) {
    this.#rewritten = deployment.instances.filter((instance) => isRewritten(deployment, instance));
  }

  /** Records a run that reached the step limit. Such a run contributes only its steps. */
  addUnfinished({ steps }: SimulatedRun): void {
    addTo(this.#totals, { runs: 1, unfinishedRuns: 1, steps });
  }

  add(run: SimulatedRun, verdict: RunVerdict | undefined, idle: boolean): void {
    const fragments = run.activations.flatMap((activation) => activation.fragments);
    const writes = fragments.some(({ accesses }) =>
      accesses.some(({ kind, cell }) => kind !== "read" && cell.field !== ""),
    );
    addTo(this.#totals, {
      runs: 1,
      steps: run.steps,
      idleRuns: Number(idle),
      witnessRuns: Number(verdict?.neededWitness === true),
      writingRuns: Number(writes),
      activations: run.activations.length,
      conflictingActivations: verdict?.conflictingActivations ?? 0,
      issuedOperations: run.operations.issued,
      completedOperations: run.operations.completed,
      forwards: run.forwards,
      ...run.faults,
    });
    addTo(this.#channels, run.channels);
    addTo(this.#coordination, run.coordination);
    this.#traces.add(run.hash);
    for (const instance of run.activations.flatMap(instancesOf)) this.#touched.add(instance.number);
  }

  get coverage(): Coverage {
    return {
      ...this.#totals,
      channels: this.#channels,
      coordination: this.#coordination,
      distinctTraces: this.#traces.size,
      instancesTouched: this.#rewritten.filter(({ number }) => this.#touched.has(number)).length,
      instances: this.#rewritten.length,
    };
  }
}

function addTo<Name extends string>(totals: Partial<Record<Name, number>>, counts: NoInfer<typeof totals>): void {
  for (const name of Object.keys(counts) as Name[]) totals[name] = (totals[name] ?? 0) + (counts[name] ?? 0);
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
  for (const instance of activations.flatMap(instancesOf)) usedByNode.get(instance.node)?.add(instance);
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
