/** Stands in for the classes of external roles, which a deployed process does not have. */
import { Role } from "../../decorators/markers.ts";
import type { RoleOptions } from "../../decorators/markerTypes.ts";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { ISSUE_OPERATION } from "../wire/routing/roleHandlers.ts";
import type { ExternalClients } from "./system.ts";

/** Creates a driver that issues no operations and ignores its messages. It stands for an external role's class. */
export function passiveDriver(
  name: string,
  handlers: Iterable<string>,
  options: RoleOptions = {},
): ExternalClients["driver"] {
  class PassiveDriver {
    get [Symbol.toStringTag](): string {
      return name;
    }
  }
  Object.defineProperty(PassiveDriver, "name", { value: name });
  for (const handler of handlers) Object.defineProperty(PassiveDriver.prototype, handler, { value: () => undefined });
  // The method would otherwise be taken for the one that issues operations.
  if ("request" in PassiveDriver.prototype) Object.defineProperty(PassiveDriver.prototype, ISSUE_OPERATION, {});
  Role({ ...options, external: true })(PassiveDriver);
  return PassiveDriver;
}

/** Creates a passive driver for each external role of a schema, except its ports. */
export function passiveClients(schema: ProtocolSchema | undefined): readonly ExternalClients[] {
  return Object.entries(schema?.roles ?? {}).flatMap(([name, { external, isPort, handlers }]) =>
    external && !isPort ? [{ driver: passiveDriver(name, Object.keys(handlers)) }] : [],
  );
}

/** Explains how to give a system the nodes of an external role. */
export function howToAddClients(role: string): string {
  return (
    `Write a class ${role}Driver that extends ${role} and implements its methods, and list it beside the other drivers: ` +
    `clients: [{ driver: … }, { driver: ${role}Driver, nodes: 1 }]. Without nodes, --clients sets the number. ` +
    "A system without drivers needs the schema that riven build writes."
  );
}
