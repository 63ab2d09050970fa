/**
 * Which parts of a rewritten system say of themselves that the order in which they are told does not matter: those that
 * receive `repeatable` forwards. The claim is believed by nobody; it only says where to look for a witness.
 */
import type { DeployedInstance, Deployment } from "../../../../runtime/index.ts";

export function lenientInstances({ table, instances }: Deployment): ReadonlySet<DeployedInstance> {
  return new Set(
    instances.filter(({ role, component }) =>
      Object.values(table.roles[role]?.handlers ?? {}).some(
        (route) => route.component === component && route.channel === "repeatable",
      ),
    ),
  );
}
