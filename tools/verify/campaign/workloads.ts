/** The sets of clients that a rewrite is verified with. */
import type { WorkloadSpec } from "../../../decorators/schema.ts";
import {
  allInvariants,
  deploy,
  type NodeClass,
  type RewrittenSystem,
  roleOf,
  type SystemDefinition,
} from "../../../runtime/index.ts";
import { errorText } from "../../errorText.ts";
import { SimulatedCluster, withHostTraps, withoutHostCalls, withWatchdog } from "../../simulator/index.ts";
import { findClass, generateSystem } from "../../simulator/workload/generateSystem.ts";
import { GENERATED, isRecorded, type WorkloadName } from "./workloadNames.ts";

export interface Workload {
  readonly name: WorkloadName;
  readonly system: SystemDefinition;
}

/**
 * Lists the workloads of a protocol, starting with the author's own.
 *
 * @param modules The namespaces of the modules that export the roles.
 * @param declared The system of `run.ts`, if there is one.
 * @throws Error if no system can be generated.
 */
export function workloadsOf(
  spec: WorkloadSpec,
  modules: readonly object[],
  declared: SystemDefinition | undefined,
): readonly Workload[] {
  const recorded = (spec.recorded ?? []).map((_, index) => `recorded-${index + 1}` as const);
  const own = declared?.clients && ({ name: "declared", system: { ...declared, schema: spec.schema } } as const);
  const others = [...GENERATED, ...recorded].map((name) => ({
    name,
    system: generateWorkload(spec, modules, name, declared),
  }));
  return own === undefined ? others : [own, ...others];
}

/**
 * Creates the system of one generated workload. Tests written by `riven verify --save-test` call this function.
 *
 * @example
 * ```ts
 * verifySystem({ system: generateWorkload(spec, [await import("./protocol.ts")], "boundary"), rewritten });
 * ```
 */
export function generateWorkload(
  spec: WorkloadSpec,
  modules: readonly object[],
  name: Exclude<WorkloadName, "declared"> | "recorded",
  declared?: SystemDefinition,
): SystemDefinition {
  const system = generateNamed(spec, modules, name, declared);
  const mayUseOthers = name === "boundary" || (spec.recorded !== undefined && !isRecorded(name));
  if (!mayUseOthers || declared !== undefined || findStartFailure(system, undefined) === undefined) return system;
  // A constructor has rejected the generated arguments, so use those of a test, or else its defaults.
  const other = generateNamed(spec, modules, spec.recorded === undefined ? "generated" : "recorded-1", undefined);
  return generateNamed(spec, modules, name, other);
}

/** A recorded workload replays the first test of its specification. The others get none, which a saved test would embed. */
function generateNamed(
  { recorded = [], ...spec }: WorkloadSpec,
  modules: readonly object[],
  name: Exclude<WorkloadName, "declared"> | "recorded",
  declared: SystemDefinition | undefined,
): SystemDefinition {
  if (name !== "recorded" && !isRecorded(name)) return generateSystem(spec, modules, name, declared);
  const index = Number(name.split("-")[1] ?? 1) - 1;
  const rotated = [...recorded.slice(index), ...recorded.slice(0, index)];
  return generateSystem({ ...spec, recorded: rotated }, modules, "recorded", declared);
}

/** Returns the system of a workload with the classes, and the `run.ts`, of another copy of the modules. */
export function reloadWorkload(
  { name, system }: Workload,
  spec: WorkloadSpec,
  modules: readonly object[],
  declared: SystemDefinition | undefined,
): SystemDefinition {
  if (name === "declared") return { ...(declared ?? system), schema: spec.schema };
  if (declared !== undefined) return generateNamed(spec, modules, name, declared);
  const roles = system.roles.map((nodes) => ({
    ...nodes,
    role: findClass(roleOf(nodes.role).name, modules) as NodeClass,
  }));
  return generateNamed(spec, modules, name, { ...system, roles });
}

/** Constructs every node of a system, and returns the message of the error that this throws, if any. */
export function findStartFailure(system: SystemDefinition, rewritten: RewrittenSystem | undefined): string | undefined {
  try {
    const shared = { ...system, code: undefined };
    const deployment = deploy(shared, { rewritten, clients: system.simulation?.clients ?? 2 });
    withHostTraps(() =>
      withWatchdog(() => withoutHostCalls(() => new SimulatedCluster(deployment, deployment.instances))),
    );
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}

/**
 * Tests whether a system has invariants that no workload checks. Only the author's own clients are known to respect
 * them.
 */
export function skipsInvariants(workloads: readonly Workload[]): boolean {
  return (
    workloads.every(({ name }) => name !== "declared") &&
    workloads.some(({ system }) => allInvariants(system).length > 0)
  );
}
