/** Describes a system in a form that can be copied to another thread. */
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import type { Deployment } from "../system/deployment.ts";
import type { Membership } from "../system/membership.ts";
import { reshapedIn, requirePlainArguments } from "./constructorArguments.ts";
import type { SystemData } from "./workerProtocol.ts";

/** @throws Error when an argument of a constructor is not plain data. Every system on threads has a schema. */
export function systemDataOf(deployment: Deployment, { partitions }: Membership): SystemData {
  const { system, schema, rewritten: isRewritten } = deployment;
  const servers = [...deployment.roles.values()].filter(({ external }) => !external);
  for (const { name, configurations } of servers)
    for (const values of configurations.values())
      requirePlainArguments(name, values, roleSchemaOf(schema, name)?.parameters);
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
  const isService = deployment.packing?.isHosted === true;
  const reshaped = reshapedIn(members);
  return { name, checkOwnership, members, reshaped, schema: types, isRewritten, isService, partitions };
}
