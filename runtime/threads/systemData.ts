/** Describes a system in a form that can be copied to another thread. */
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { isFullyDigested, partsOf } from "../state/constants/digests.ts";
import { hasIdentity } from "../state/constants/moduleConstant.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import type { DeployedRole, Deployment } from "../system/deployment.ts";
import type { Membership } from "../system/membership.ts";
import type { SystemData } from "./workerProtocol.ts";

/** @throws Error when an argument of a constructor is not plain data. Every system on threads has a schema. */
export function systemDataOf(deployment: Deployment, { partitions }: Membership): SystemData {
  const { system, schema, rewritten: isRewritten } = deployment;
  const servers = [...deployment.roles.values()].filter(({ external }) => !external);
  for (const role of servers) requirePlainArguments(role, deployment);
  const members = [...deployment.roles.values()].map(({ name: role, roleClass, nodes, configurations, isOpen }) => ({
    role,
    className: roleClass.name,
    ids: nodes.map(({ id }) => id),
    configurations,
    isOpen,
  }));
  const { name, checkOwnership = true } = system;
  // A class cannot be copied. A worker finds these in its own copy of the program.
  const types = { ...(schema as ProtocolSchema), importedClasses: undefined };
  const isHostedService = deployment.packing?.isHosted === true;
  const buffers = buffersIn(members);
  return { name, checkOwnership, members, buffers, schema: types, isRewritten, isHostedService, partitions };
}

/** The copy of an instance would silently lose its class. */
function requirePlainArguments({ name, configurations }: DeployedRole, { schema }: Deployment): void {
  for (const values of configurations.values()) {
    const index = values.findIndex((value) => !isFullyDigested(value));
    if (index < 0) continue;
    const parameter = roleSchemaOf(schema, name)?.parameters[index]?.name ?? String(index + 1);
    throw new Error(
      `The argument ${parameter} of ${name} cannot be copied to a thread, because it holds a function or an instance ` +
        `of a class. Pass plain data, and create that object in ${name}, for example as the parameter's default.`,
    );
  }
}

function buffersIn(root: object): readonly Uint8Array[] {
  const objects = new Set([root]);
  for (const object of objects) for (const [, part] of partsOf(object)) if (hasIdentity(part)) objects.add(part);
  return [...objects].filter((object) => Buffer.isBuffer(object));
}
