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

/** `declared` has the clients of `run.ts`. The others have generated clients; see `ClientStyle`. */
export const WORKLOADS = ["declared", "generated", "boundary", "long"] as const;
export type WorkloadName = (typeof WORKLOADS)[number];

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
  return WORKLOADS.flatMap((name): readonly Workload[] => {
    if (name !== "declared") return [{ name, system: generateWorkload(spec, modules, name, declared) }];
    return declared?.clients === undefined ? [] : [{ name, system: { ...declared, schema: spec.schema } }];
  });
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
  name: Exclude<WorkloadName, "declared">,
  declared?: SystemDefinition,
): SystemDefinition {
  const system = generateSystem(spec, modules, name, declared);
  if (name !== "boundary" || declared !== undefined || findStartFailure(system, undefined) === undefined) return system;
  // A constructor rejected the boundary arguments, so use its defaults.
  return generateSystem(spec, modules, name, generateSystem(spec, modules, "generated"));
}

/** Returns the system of a workload with the classes, and the `run.ts`, of another copy of the modules. */
export function reloadWorkload(
  { name, system }: Workload,
  spec: WorkloadSpec,
  modules: readonly object[],
  declared: SystemDefinition | undefined,
): SystemDefinition {
  if (name === "declared") return { ...(declared ?? system), schema: spec.schema };
  if (declared !== undefined) return generateSystem(spec, modules, name, declared);
  const roles = system.roles.map((nodes) => ({
    ...nodes,
    role: findClass(roleOf(nodes.role).name, modules) as NodeClass,
  }));
  return generateSystem(spec, modules, name, { ...system, roles });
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
