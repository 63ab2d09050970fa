/** Reads the name and the methods of a class that has `@Service`. */
import { EventEmitter } from "node:events";
import { describeHandlers, describeRole } from "../../decorators/markers.ts";
import { ancestorsOf } from "../../decorators/metadata.ts";
import { NotSent } from "../client/notSent.ts";
import type { NodeClass } from "../system/system.ts";

export type ServiceCall = (...values: readonly unknown[]) => Promise<unknown>;

export type Methods = { readonly [method: string]: ServiceCall };

export function nameOfService(role: NodeClass): string {
  const description = describeRole(role);
  if (description?.isService === true) return description.name;
  const help = description === undefined ? "Put @Service() on the class." : "Run a @Role() with start().";
  throw new TypeError(`${role.name} is not a service. ${help}`);
}

/** Returns the milliseconds that the `@Ask` of a method sets. */
export function declaredDeadline(role: NodeClass, method: string): number | undefined {
  const trigger = describeHandlers(role).get(method);
  return trigger?.kind === "message" && trigger.isDeadlineSet === true ? trigger.deadline : undefined;
}

export function methodsOf(role: NodeClass, callOf: (method: string) => ServiceCall | undefined): Methods {
  const triggers = describeHandlers(role);
  const names = ancestorsOf(role).flatMap(({ owner, prototype }) =>
    owner === EventEmitter ? [] : Object.getOwnPropertyNames(prototype),
  );
  const methods = names
    .filter((name) => name !== "then" && !(name in Object.prototype))
    .map((name) => {
      // Types cannot see decorators, so they offer every public method.
      const refuse = (): Promise<never> =>
        Promise.reject(new NotSent(`${name} was not sent: put @Ask() on that method of ${role.name}.`));
      return [name, (triggers.get(name)?.kind === "message" ? callOf(name) : undefined) ?? refuse] as const;
    });
  return Object.fromEntries(methods);
}
