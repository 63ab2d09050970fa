/**
 * Constructs the object of a component, and finds its handler methods. It decides which parts of the constructor's
 * arguments each instance gets a copy of.
 *
 *     instances(Server, 1, { admins: new Set(["ada"]) }, (line: string) => console.log(line));
 *
 * Each partition gets its own record and Set, because the constructor may keep them as state. All share the function.
 * Arguments that contain a cycle, or one instance of a class twice, are refused, because the copies would behave
 * differently.
 */
import { sink } from "../../decorators/sink.ts";
import { descriptorOf } from "../../decorators/metadata.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import { describeDurable } from "../../decorators/markers.ts";
import { classOf, isInstance, kindOf } from "../wire/codec/plainData.ts";
import { typedArrayTag } from "../wire/codec/typedArrays.ts";
import { argumentListOf } from "./argumentLists.ts";
import type { DeployedComponent, DeployedRole } from "./deployment.ts";
import { printInstance, type DeployedInstance } from "../wire/address.ts";
import type { NodeReference } from "./references.ts";
import type { RoutingTable } from "../wire/routing/routingTable.ts";
import { messageOf } from "../wire/routing/variants.ts";
import { isDate } from "../wire/codec/dates.ts";
import { isCopyable } from "../schema/isCopyable.ts";
import { rawOf } from "../state/membraneViews.ts";
import { dataEntries, walkReferences } from "../state/walkReferences.ts";
import { separatePrivateFields } from "../state/hiddenProperties.ts";

export type Method = (this: object, payload?: unknown, from?: NodeReference) => unknown;

/** Maps each one-shot timer of a role to its handler, or to undefined if another component handles it. */
export function handlersOfTimers({ timers }: DeployedRole, component: string): ReadonlyMap<string, string | undefined> {
  return new Map(
    [...timers].flatMap(([handler, { trigger, component: owner }]) =>
      trigger.kind === "after" ? [[trigger.timer, owner === component ? handler : undefined]] : [],
    ),
  );
}

/** @throws Error when the object lacks one of the methods. */
export function findMethods(
  object: object,
  instance: DeployedInstance,
  names: readonly string[],
  table: RoutingTable,
): ReadonlyMap<string, Method> {
  return new Map(
    names.map((name) => {
      const method: unknown = Reflect.get(object, messageOf(table, instance.role, name));
      if (typeof method !== "function") {
        throw new Error(
          `${printInstance(instance)}: its class ${object.constructor.name} has no method ${name}, which the routing table sends to it.`,
        );
      }
      return [name, method as Method];
    }),
  );
}

/** Adapts a method that takes the properties of its payload as separate arguments, if its decorator lists them. */
export function takingPayload(method: Method, parameters: readonly string[] | undefined): Method {
  return parameters === undefined ? method : argumentListOf(parameters).spread(method);
}

interface Copying {
  readonly className: string;
  readonly isSharedAt: (path: readonly PropertyKey[]) => boolean;
  /**
   * The instances that have been copied. Undefined for a driver, which shares its collaborators with the application.
   */
  readonly instances: Set<object> | undefined;
  /** For each collection that has been copied, the property of an instance that leads to it, if there is one. */
  readonly holders: Map<object, string | undefined>;
}

/**
 * @throws Error when an argument contains itself, the arguments contain one instance twice, or a helper's `@Durable`
 * would have no effect.
 */
export function constructComponent(
  { componentClass }: Pick<DeployedComponent, "componentClass">,
  configuration: readonly unknown[],
  { external: isExternal, isSharedAt }: Pick<DeployedRole, "external" | "isSharedAt">,
  adapter?: { construct(create: (values: readonly unknown[]) => object, values: readonly unknown[]): object },
): object {
  const constructor = componentClass as new (...configuration: readonly unknown[]) => object;
  const holders = new Map<object, string | undefined>();
  const [className, instances] = [componentClass.name, isExternal ? undefined : new Set<object>()];
  const copies = configuration.map((value, i) =>
    copyTree(value, [], [], { className, instances, holders, isSharedAt: (path) => isSharedAt(i, path) }),
  );
  const create = (values: readonly unknown[]): object => new constructor(...values);
  const object = adapter?.construct(create, copies) ?? create(copies);
  if (isExternal) return object;
  separatePrivateFields(object);
  refuseDurableHelpers(object, componentClass);
  return object;
}

/**
 * The log holds only the fields of a role, so a restart would silently lose such a helper's data. The compiler reports
 * RVN120.
 */
function refuseDurableHelpers(object: object, componentClass: RoleClass): void {
  const durable = describeDurable(componentClass);
  for (const [field, root] of dataEntries(object).filter(([name]) => !durable.includes(name))) {
    const visit = (value: object): void => {
      const prototype = value === object || typeof value === "function" ? undefined : classOf(value);
      const helper = prototype?.constructor as RoleClass | undefined;
      if (helper === undefined || helper.prototype !== prototype) return;
      const [lost] = describeDurable(helper);
      if (lost === undefined) return;
      throw new Error(
        `@Durable() has no effect on ${helper.name}.${lost}, because only the fields of a role are stored. ` +
          `Put it on ${componentClass.name}.${field}, which holds that helper.`,
      );
    };
    walkReferences(root, visit, { has: (value) => value === object });
  }
}

/**
 * Copies the plain data in an argument, once for each path to it. A constructor may store an argument as state, and the
 * compiler assumes that no two paths, arguments or instances share a mutable object, and that no part is frozen. An
 * injected instance of a class is copied too. Functions, collaborators and instances that cannot be copied are passed
 * by reference. The path decides what is a collaborator, because the same instance may be analysed state at another.
 *
 * @param keys The path from the argument to the value.
 */
function copyTree(
  value: unknown,
  keys: readonly PropertyKey[],
  ancestors: readonly object[],
  copying: Copying,
): unknown {
  const { className, instances, isSharedAt } = copying;
  if (typeof value !== "object" || value === null) return value;
  if (isInstance(value) && classOf(value) !== undefined && isSharedAt(keys)) return value;
  if (ancestors.includes(value))
    throw new Error(`${className} cannot be constructed: an argument contains itself. Remove the cycle.`);
  const path = [...ancestors, value];
  const inner = (child: unknown, name: PropertyKey): unknown => copyTree(child, [...keys, name], path, copying);
  const kind = kindOf(value);
  if (Buffer.isBuffer(value)) return Buffer.from(value);
  if (kind === "bytes" || typedArrayTag(value) !== undefined) return (value as Uint8Array).slice();
  // A record with properties is presumably a set of options, and an empty one a table.
  const isTable = kind === "record" && Object.keys(value).length === 0;
  const isCollection = kind === "map" || kind === "set" || kind === "array";
  if (isCollection || isTable) warnIfShared(value, keys, ancestors, copying);
  if (kind === "map")
    return new Map(
      [...(value as Map<unknown, unknown>)].map(([key, entry]) => [inner(key, "key"), inner(entry, "value")]),
    );
  if (kind === "set") return new Set([...(value as Set<unknown>)].map((member) => inner(member, "value")));
  if (isDate(value)) return new Date(value);
  const prototype = kind === "array" ? undefined : classOf(value);
  if (prototype !== undefined && (instances === undefined || !isCopyable(value))) return value;
  if (kind === "other" && !isInstance(value)) return value;
  if (prototype !== undefined) requireUnshared(value, copying);
  const inherited = prototype ?? (Object.getPrototypeOf(value) === null ? null : Object.prototype);
  const copy = kind === "array" ? [] : (Object.create(inherited) as object);
  for (const name of Reflect.ownKeys(value)) {
    // An accessor becomes its current value, because its closure would be shared.
    const enumerable = Object.prototype.propertyIsEnumerable.call(value, name);
    const configurable = kind !== "array" || name !== "length";
    Object.defineProperty(copy, name, {
      enumerable,
      configurable,
      writable: true,
      value: inner(Reflect.get(value, name), name),
    });
  }
  return copy;
}

function requireUnshared(value: object, { className, instances }: Copying): void {
  if (instances?.has(value) === true) {
    throw new Error(
      `${className} cannot be constructed: its arguments contain one ${value.constructor.name} twice, and each would get a copy. ` +
        "Pass it once, and hand it on in the constructor. If it never changes, pass two copies.",
    );
  }
  instances?.add(value);
}

/** Every partition and restart copies the same arguments. */
const reportedHolders = new Set<string>();

/**
 * Injected objects may communicate through a collection that they share. It may also be a constant, so this is no
 * error.
 */
function warnIfShared(
  collection: object,
  keys: readonly PropertyKey[],
  ancestors: readonly object[],
  { className, instances, holders }: Copying,
): void {
  const depth = ancestors.findLastIndex((ancestor) => instances?.has(ancestor));
  const owner = ancestors[depth];
  const holder = holders.get(collection) ?? (owner && `${owner.constructor.name}.${String(keys[depth])}`);
  const isShared = holders.has(collection) && holder !== undefined;
  holders.set(collection, holder);
  if (!isShared || reportedHolders.has(holder)) return;
  reportedHolders.add(holder);
  // The simulator denies a constructor the event loop, and mutes sinks.
  sink(process).emitWarning(
    `The arguments of ${className} contain a collection of ${holder} twice, and each place gets its own copy.`,
    {
      code: "RIVEN_SHARED_ARGUMENT",
      detail: "If it changes, pass it once, and hand it on in the constructor. A constant needs no change.",
    },
  );
}

/** Tests whether a value is thenable, which reveals a promise. */
export function isPromise(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  // For a view, the read would be an access to an entry. A getter could make any access.
  const raw = rawOf(value) ?? value;
  return "then" in raw && typeof descriptorOf(raw, "then")?.value === "function";
}
