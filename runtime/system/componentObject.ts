/** Constructs the object of a component, and finds its handler methods. */
import type { Trigger } from "../../decorators/markers.ts";
import { kindOf } from "../wire/codec/plainData.ts";
import type { DeployedComponent } from "./deployment.ts";
import { printInstance, type DeployedInstance } from "../wire/address.ts";
import type { NodeReference } from "./references.ts";

export type Method = (this: object, payload?: unknown, from?: NodeReference) => unknown;

/** Maps each one-shot timer of a role to its handler, or to undefined if another component handles it. */
export function handlersOfTimers(
  triggers: readonly { readonly handler: string; readonly component: string; readonly trigger: Trigger }[],
  component: string,
): ReadonlyMap<string, string | undefined> {
  return new Map(
    triggers.flatMap(({ handler, trigger, component: owner }) =>
      trigger.kind === "after" ? [[trigger.timer, owner === component ? handler : undefined]] : [],
    ),
  );
}

/** @throws Error when the object lacks one of the methods. */
export function findMethods(
  object: object,
  instance: DeployedInstance,
  names: readonly string[],
): ReadonlyMap<string, Method> {
  return new Map(
    names.map((name) => {
      const method: unknown = Reflect.get(object, name);
      if (typeof method !== "function") {
        throw new Error(
          `${printInstance(instance)}: its class ${object.constructor.name} has no method ${name}, which the routing table sends to it.`,
        );
      }
      return [name, method as Method];
    }),
  );
}

export function constructComponent({ componentClass, configuration }: DeployedComponent): object {
  const constructor = componentClass as new (...configuration: readonly unknown[]) => object;
  return new constructor(...(copyPlainData(configuration, new Map()) as readonly unknown[]));
}

/**
 * Gives each instance its own copy of the arguments' plain data, as a separate process would have, because a
 * constructor may store an argument as state. Objects with behaviour are the caller's collaborators, and are passed by
 * reference.
 */
function copyPlainData(value: unknown, copies: Map<object, object>): unknown {
  if (typeof value !== "object" || value === null) return value;
  const known = copies.get(value);
  if (known !== undefined) return known;
  const inner = (child: unknown): unknown => copyPlainData(child, copies);
  const remember = <T extends object>(copy: T): T => (copies.set(value, copy), copy);
  const kind = kindOf(value);
  if (kind === "bytes") return remember(Buffer.isBuffer(value) ? Buffer.from(value) : (value as Uint8Array).slice());
  if (kind === "map") {
    const map = remember(new Map());
    for (const [key, entry] of value as Map<unknown, unknown>) map.set(inner(key), inner(entry));
    return map;
  }
  if (kind === "set") {
    const set = remember(new Set());
    for (const member of value as Set<unknown>) set.add(inner(member));
    return set;
  }
  if (kind !== "record" && kind !== "array") return value;
  const properties = Object.entries(Object.getOwnPropertyDescriptors(value));
  if (kind === "record" && properties.some(([, one]) => !("value" in one) || typeof one.value === "function"))
    return value;
  const copy = remember(
    kind === "array" ? [] : (Object.create(Object.getPrototypeOf(value) as object | null) as object),
  );
  for (const [name, one] of properties) Object.defineProperty(copy, name, { ...one, value: inner(one.value) });
  return Object.isExtensible(value) ? copy : Object.preventExtensions(copy);
}

/** Tests whether a value is thenable, which reveals an asynchronous handler. */
export function isPromise(value: unknown): boolean {
  return (
    typeof value === "object" && value !== null && typeof (value as { readonly then?: unknown }).then === "function"
  );
}
