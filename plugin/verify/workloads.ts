/** The sets of clients that a rewrite is verified with. */
import type { WorkloadSpec } from "../../decorators/schema.ts";
import type { SystemDefinition } from "../../runtime/system.ts";
import { generateSystem } from "../../runtime/workload/generateSystem.ts";

/** `declared` has the clients of `run.ts`. The others have generated clients; see `ClientStyle`. */
export const WORKLOADS = ["declared", "generated", "boundary"] as const;
export type WorkloadName = (typeof WORKLOADS)[number];

export interface Workload {
  readonly name: WorkloadName;
  readonly system: SystemDefinition;
}

/**
 * Lists the workloads of a protocol, the author's own first.
 *
 * @param modules The namespaces of the modules that export the roles.
 * @param declared The system of `run.ts`, if there is one.
 * @throws Error when no system can be generated.
 */
export function workloadsOf(
  spec: WorkloadSpec,
  modules: readonly object[],
  declared: SystemDefinition | undefined,
): readonly Workload[] {
  return WORKLOADS.flatMap((name): readonly Workload[] => {
    if (name !== "declared") return [{ name, system: generateSystem(spec, modules, name, declared) }];
    return declared === undefined ? [] : [{ name, system: { ...declared, schema: spec.schema } }];
  });
}
