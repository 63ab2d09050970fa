/** Presents a class that has `@Service` as a system with one node and one client, wherever it runs. */
import { EventEmitter } from "node:events";
import { describeHandlers, describeRole } from "../../decorators/markers.ts";
import { ancestorsOf } from "../../decorators/metadata.ts";
import { SERVICE_CLIENT } from "../../decorators/conventions.ts";
import { NotSent } from "../client/notSent.ts";
import type { Client } from "../client/clientTypes.ts";
import type { NodeClass, RewrittenSystem } from "../system/system.ts";
import { passiveDriver } from "../system/passiveDrivers.ts";
import type { ServiceCall } from "./sendArguments.ts";
import type { BuiltServices } from "../embedded/attachBuild.ts";

export const APPLICATION = passiveDriver(SERVICE_CLIENT, []);

export function nameOfService(role: NodeClass): string {
  const description = describeRole(role);
  if (description?.isService === true) return description.name;
  const help = description === undefined ? "Put @Service() on the class." : "Run a @Role() with start().";
  throw new TypeError(`${role.name} is not a service. ${help}`);
}

/** This thread constructs no partition, so each class can stand for its own components. A cluster compares the types itself. */
export function asRewrite(built: BuiltServices): RewrittenSystem {
  const components = (built.roles as readonly NodeClass[]).map(
    (role) => [nameOfService(role), { main: role }] as const,
  );
  return { ...built, components: Object.fromEntries(components), sources: undefined };
}

type Methods = { readonly [method: string]: ServiceCall };

/**
 * @param deadline That of the methods whose `@Ask` sets none.
 * @param adapt Gets the call of a method, and the same call with that deadline.
 */
export function methodsOf(
  role: NodeClass,
  client: Client<object>,
  deadline: number | undefined,
  adapt: (name: string, call: ServiceCall, withDefault: ServiceCall) => ServiceCall = (_, call) => call,
): Methods {
  const [node = ""] = client.nodes(role);
  const withOwnDeadline = client.at(role, node) as Methods;
  const withDefault = client.at(role, node, { deadline }) as Methods;
  const triggers = describeHandlers(role);
  const names = ancestorsOf(role).flatMap(({ owner, prototype }) =>
    owner === EventEmitter ? [] : Object.getOwnPropertyNames(prototype),
  );
  const methods = names
    .filter((name) => name !== "then" && !(name in Object.prototype))
    .map((name) => {
      const trigger = triggers.get(name);
      // Types cannot see decorators, so they offer every public method.
      const refuse = (): Promise<never> =>
        Promise.reject(new NotSent(`${name} was not sent: put @Ask() on that method of ${role.name}.`));
      const [own, usual] = [withOwnDeadline[name], withDefault[name]];
      if (trigger?.kind !== "message" || own === undefined || usual === undefined) return [name, refuse] as const;
      return [name, adapt(name, trigger.isDeadlineSet === true ? own : usual, usual)] as const;
    });
  return Object.fromEntries(methods);
}
