/** Prints what each component of a rewritten role may touch, which the runtime checks in every activation. */
import { inferFootprint, stateFields } from "../../analysis/footprints/inferFootprints.ts";
import type { Component, Partitioning } from "../../model/component.ts";
import { timerCell } from "../../model/effect.ts";
import { lookUp } from "../../model/lookUp.ts";
import {
  findHandler,
  findStateField,
  findTimer,
  type Handler,
  memberOfField,
  type Role,
  writesTo,
} from "../../model/protocol.ts";
import { printTableKey } from "../text/names.ts";
import { printObject, printStrings } from "../text/objects.ts";
import { workOf } from "../../analysis/slicing/work.ts";
import { ownerOf, printOwner } from "./owners.ts";
import type { RoutingNames } from "./routingNames.ts";

type Exceptions = readonly (readonly [handler: string, fields: readonly string[]])[];

/**
 * Prints the properties `state`, `mayDiffer`, `timers`, `iterates` and `unchecked` of a component's route.
 *
 * @param components All components of the role.
 * @param membersOf Returns the names of the members of a component's class.
 */
export function printShares(
  role: Role,
  component: Component,
  components: readonly Component[],
  names: RoutingNames,
  membersOf: (component: Component) => ReadonlySet<string>,
): readonly string[] {
  const { partitioning } = component;
  if (components.length === 1 && partitioning === undefined) return [];
  const print = (name: string, field: string): string =>
    `${printTableKey(name)}: ${printShare(role, partitioning, field, names)}`;
  const merged = Object.keys(partitioning?.replication?.merges ?? {});
  const state = role.fields.flatMap(({ name, is }) => {
    if (is.kind !== "state" || partitioning?.replication?.fields.includes(name) === true) return [];
    const shares = merged.filter((path) => path === name || path.startsWith(`${name}.`));
    if (shares.length > 0) return shares.map((path) => `${printTableKey(path)}: "whole"`);
    const owner = findOwner(role, name, components);
    // No handler writes the field under this name, so it is a second name of state, whose own rule applies.
    if (owner === undefined)
      return membersOf(component).has(memberOfField(name)) ? [`${printTableKey(name)}: "whole"`] : [];
    return owner === component ? [print(name, name)] : [];
  });
  const timers = component.handlers.flatMap((name) => {
    const trigger = findHandler(role, name)?.trigger;
    if (partitioning === undefined || trigger?.kind !== "after") return [];
    const field = role.fields.find(({ is }) => is.kind === "timers" && is.names.includes(trigger.timer));
    return field === undefined ? [] : [print(trigger.timer, timerCell(field.name, trigger.timer, undefined).field)];
  });
  const broadcasts = Object.keys(partitioning?.broadcasts ?? {}).map(
    (name) => [name, Object.keys(partitioning?.positions ?? {})] as const,
  );
  const isPrivate = (field: string): boolean =>
    components.every((other) => other === component || !membersOf(other).has(field));
  return [
    `state: ${state.length === 0 ? "{}" : printObject(state)}`,
    ...(role.mayDiffer ? [`mayDiffer: ${printStrings(role.mayDiffer)}`] : []),
    ...(timers.length === 0 ? [] : [`timers: ${printObject(timers)}`]),
    ...printExceptions("iterates", [...findIterated(role, component), ...findPruned(role, component), ...broadcasts]),
    ...printExceptions("unchecked", findUnchecked(role, component, isPrivate)),
  ];
}

/** Prints the properties `sinks` and `logs` of a component's route. */
export function printSinks(role: Role, component: Component, components: readonly Component[]): readonly string[] {
  if (components.length === 1 && component.partitioning === undefined) return [];
  const work = workOf(role, { role: role.name, components }, component);
  const listed = (isUsed: boolean): Exceptions =>
    [...Map.groupBy(work, ({ handler }) => handler)].map(([name, own]) => {
      const fields = own[0]?.sinks ?? [];
      return [name, fields.filter((field) => own.some((share) => share.fields.has(field)) === isUsed)];
    });
  return [...printExceptions("sinks", listed(false)), ...printExceptions("logs", listed(true))];
}

function printShare(role: Role, partitioning: Partitioning | undefined, name: string, names: RoutingNames): string {
  if (partitioning === undefined || partitioning.replication?.borrowing?.lent.includes(name) === true) return '"whole"';
  const positions = lookUp(partitioning.positions, name);
  const field = findStateField(role, name);
  if (positions === undefined || field === undefined) return '"first"';
  const at = `at: [${positions.join(", ")}]`;
  if (partitioning.unknownOwners?.includes(name) === true) return `{ ${at}, owner: "unknown" }`;
  // Without an owner, the check would also give the name "1" to the partition of the number, and so miss an escalation.
  const isLentRecord = partitioning.replication?.borrowing !== undefined && field.copying?.isMapOrSet === false;
  const owner = isLentRecord ? ownerOf(field, partitioning) : lookUp(partitioning.owners, name);
  return printObject(
    owner === undefined ? [at] : [at, `owner: ${printOwner(role, partitioning, field, owner, names)}`],
  );
}

/** Finds the component that writes a field. Only a forced rewrite has several, of which the first counts. */
function findOwner(role: Role, field: string, components: readonly Component[]): Component | undefined {
  const writers = role.handlers.flatMap((handler) =>
    writesTo(handler, field).map(({ id }) => findPerformer(handler, id, components)),
  );
  return (
    components.find((component) => writers.includes(component)) ??
    components.find((component) => handlersOf(role, component).some((handler) => isOpaque(role, handler)))
  );
}

/** Follows an effect from the component at which its message enters, along the forwards that contain it. */
function findPerformer({ name }: Handler, effect: number, components: readonly Component[]): Component | undefined {
  const steps = components.flatMap((to) =>
    to.forwards
      .filter((forward) => forward.handler === name && forward.effects.includes(effect))
      .map(({ from }) => ({ from, to })),
  );
  const last = steps.find(({ to }) => !steps.some(({ from }) => from === to.name)) ?? steps.at(-1);
  return last?.to ?? components.find(({ handlers }) => handlers.includes(name));
}

/** Lists the partitioned fields of the handlers that every partition runs on its own entries. */
function findIterated(role: Role, component: Component): Exceptions {
  const { positions = {}, replication } = component.partitioning ?? {};
  return handlersOf(role, component)
    .filter(({ name, trigger }) => trigger.kind === "recover" || lookUp(replication?.handlers, name) !== undefined)
    .map((handler) => [
      handler.name,
      stateFields(inferFootprint(role, handler)).filter(
        (field) => Object.hasOwn(positions, field) && findTimer(role, field) === undefined,
      ),
    ]);
}

/** Lists the second indexes from which a keyed handler removes its partition's empty groups. */
function findPruned(role: Role, component: Component): Exceptions {
  const { positions, keys = {}, replication } = component.partitioning ?? {};
  return handlersOf(role, component)
    .filter(({ name }) => replication?.borrowing !== undefined && Object.hasOwn(keys, name))
    .map((handler) => [
      handler.name,
      inferFootprint(role, handler).accesses.flatMap(({ cell: { field, aspect } }) =>
        aspect === "size" && lookUp(positions, field)?.[0] === 1 ? field : [],
      ),
    ]);
}

/**
 * Lists the fields whose accesses the analysis dropped as sinks. An opaque handler of an unpartitioned component may
 * also write the configuration that no other component has.
 */
function findUnchecked(role: Role, component: Component, isPrivate: (field: string) => boolean): Exceptions {
  const sinksOf = (handler: Handler | undefined): readonly string[] => handler?.body?.sinks ?? [];
  const writable = (): readonly string[] =>
    role.fields.filter(({ name, is }) => is.kind === "configuration" && isPrivate(name)).map(({ name }) => name);
  return [
    ...handlersOf(role, component).map((handler) => {
      // An exemption would keep the handler from escalating.
      const { loan = {} } = lookUp(component.partitioning?.replication?.borrowing?.handlers, handler.name) ?? {};
      const isFree = component.partitioning === undefined && isOpaque(role, handler);
      return [
        handler.name,
        [
          ...sinksOf(handler).filter((field) => !Object.keys(loan).some((path) => `${path}.`.startsWith(`${field}.`))),
          ...(isFree ? writable() : []),
        ],
      ] as const;
    }),
    ...[...Map.groupBy(component.forwards, ({ name }) => name)].map(([name, callers]) => {
      // The runtime drops the entries of other partitions from a field that a broadcast has refilled.
      const { replaces = [] } = lookUp(component.partitioning?.broadcasts, name) ?? {};
      return [name, [...callers.flatMap(({ handler }) => sinksOf(findHandler(role, handler))), ...replaces]] as const;
    }),
  ];
}

function printExceptions(property: string, exceptions: Exceptions): readonly string[] {
  const entries = exceptions
    .filter(([, fields]) => fields.length > 0)
    .map(([handler, fields]) => `${printTableKey(handler)}: ${printStrings(new Set(fields))}`);
  return entries.length === 0 ? [] : [`${property}: ${printObject(entries)}`];
}

function handlersOf(role: Role, { handlers }: Component): readonly Handler[] {
  return handlers.flatMap((name) => findHandler(role, name) ?? []);
}

function isOpaque(role: Role, handler: Handler): boolean {
  return inferFootprint(role, handler).opaque.length > 0;
}
