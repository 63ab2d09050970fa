/**
 * The processes of one node stand for one object, so they must start from equal values. Each evaluates the system's
 * module by itself, and with `instances(Server, 1, process.env.SECRET ?? randomUUID())` each would sign with a secret
 * of its own.
 */
import { digestsOf, digestsOfConstants, type IsExempt, type StartingValue } from "../../state/constants/digests.ts";
import { hasIdentity } from "../../state/constants/moduleConstant.ts";
import { roleSchemaOf } from "../../schema/roleSchema.ts";
import { isCopyable } from "../../schema/isCopyable.ts";
import type { DeployedRole, Deployment } from "../../system/deployment.ts";
import { initialStateOf } from "../../system/initialState.ts";
import { printLogical, type DeployedNode } from "../../wire/address.ts";
import { isOfClass } from "../../wire/codec/plainData.ts";

/** The process must have constructed each component of the node, as `nodeShapeOf` does. */
export function startingValuesOf(deployment: Deployment, node: DeployedNode): readonly StartingValue[] {
  return [...argumentsOf(deployment, node), ...digestsOfConstants(deployment.constants), ...initialStateOf(node)];
}

function argumentsOf({ roles, schema }: Deployment, node: DeployedNode): readonly StartingValue[] {
  const { configurations, isSharedAt } = roles.get(node.role) as DeployedRole;
  const values = configurations.get(node.id) ?? [];
  const digests = values.flatMap((argument, index) => {
    const parameter = roleSchemaOf(schema, node.role)?.parameters[index]?.name ?? String(index + 1);
    const nameOf = (path: readonly string[]): string =>
      `the argument ${[parameter, ...path].join(".")} of ${printLogical(node)}`;
    // A collaborator, such as a logger, is passed by reference and is not analysed.
    const isCollaborator: IsExempt = (value, path) => {
      if (typeof value === "function") return true;
      if (!hasIdentity(value) || !isOfClass(value)) return false;
      return isSharedAt(index, path) || !isCopyable(value);
    };
    return digestsOf(argument, nameOf, isCollaborator);
  });
  return [...digests, { name: `the number of arguments of ${printLogical(node)}`, digest: String(values.length) }];
}
