/** Looks a role up in the types of a protocol. */
import type { ProtocolSchema, RoleSchema } from "../../decorators/schema.ts";

/** Returns the schema of a role; undefined when there is no schema, or the role is declared outside the protocol. */
export function roleSchemaOf(schema: ProtocolSchema | undefined, role: string): RoleSchema | undefined {
  return schema !== undefined && Object.hasOwn(schema.roles, role) ? schema.roles[role] : undefined;
}
