/** Presents a class that has `@Service` as a system with one node and one client, on threads or in a cluster. */
import { SERVICE_CLIENT } from "../../decorators/conventions.ts";
import type { Client } from "../client/clientTypes.ts";
import type { BuiltServices } from "../embedded/attachBuild.ts";
import { passiveDriver } from "../system/passiveDrivers.ts";
import type { NodeClass, RewrittenSystem } from "../system/system.ts";
import { declaredDeadline, nameOfService, type Methods, type ServiceCall } from "./serviceMethods.ts";

export const APPLICATION = passiveDriver(SERVICE_CLIENT, []);

/** This thread constructs no partition, so each class can stand for its own components. A cluster compares the types itself. */
export function asRewrite(built: BuiltServices): RewrittenSystem {
  const components = (built.roles as readonly NodeClass[]).map(
    (role) => [nameOfService(role), { main: role }] as const,
  );
  return { ...built, components: Object.fromEntries(components), sources: undefined };
}

/** @param deadline That of the methods whose `@Ask` sets none. */
export function callsOf(
  role: NodeClass,
  client: Client<object>,
  deadline: number | undefined,
): (method: string) => ServiceCall | undefined {
  const [node = ""] = client.nodes(role);
  const withOwnDeadline = client.at(role, node) as Methods;
  const withDefault = client.at(role, node, { deadline }) as Methods;
  return (method) => (declaredDeadline(role, method) === undefined ? withDefault : withOwnDeadline)[method];
}
