/** Prints the routing entries of borrowing handlers, and of the components that lend their state. */
import type { Component, LoanExtent, LoanKey } from "../../model/component.ts";
import { lookUp } from "../../model/lookUp.ts";
import { findStateField, type Role } from "../../model/protocol.ts";
import { printAccess, printPropertyName, printTableKey } from "../text/names.ts";
import { printList, printObject } from "../text/objects.ts";
import type { RoutingNames } from "./routingNames.ts";

/** Prints properties such as `lent: ["staged"]` and `merges: { committed: "sum" }`. */
export function printLending(
  role: Role,
  { partitioning, isUnordered }: Component,
  names: RoutingNames,
): readonly string[] {
  if (partitioning?.replication?.borrowing === undefined) return [];
  const { handlers, lent, merges } = partitioning.replication.borrowing;
  const classes = Object.values(handlers)
    .flatMap(({ loan }) => Object.keys(loan))
    .flatMap((field) => findStateField(role, field)?.copying?.classes ?? [])
    .flatMap(({ name, file }) => (file === undefined ? [] : names.declared(file, name)));
  const merged = Object.entries(merges).map(([field, merge]) => `${printTableKey(field)}: "${merge}"`);
  return [
    ...(lent.length === 0 ? [] : [`lent: ${printList(lent.map((field) => JSON.stringify(field)))}`]),
    ...(merged.length === 0 ? [] : [`merges: ${printObject(merged)}`]),
    ...(classes.length === 0 ? [] : [`classes: () => [${[...new Set(classes)].join(", ")}]`]),
    "copiesShared: true",
    ...(isUnordered === true ? ['network: "unordered"'] : []),
  ];
}

/** Prints the properties `escalates` and `borrows` of a handler's route. */
export function printBorrows({ partitioning }: Component, handler: string, names: RoutingNames): readonly string[] {
  const { loan, escalates } = lookUp(partitioning?.replication?.borrowing?.handlers, handler) ?? {};
  if (loan === undefined) return [];
  const fields = Object.entries(loan).map(([field, one]) => `${printTableKey(field)}: ${printExtent(one, names)}`);
  return [...(escalates === undefined ? [] : [`escalates: "${escalates}"`]), `borrows: ${printObject(fields)}`];
}

function printExtent(extent: LoanExtent, names: RoutingNames): string {
  if (typeof extent === "string") return JSON.stringify(extent);
  const nest = (path: readonly string[], type: string): string =>
    path.reduceRight((inner, name) => `{ ${printPropertyName(name)}: ${inner} }`, type);
  const typeOf = ({ list, path }: LoanKey): string => {
    const type = nest(path, names.runtimeType("KeyValue"));
    return list === undefined ? type : nest(list, `${type}[]`);
  };
  const follow = (root: string, path: readonly string[], mayBeMissing = false): string =>
    path.reduce((object, name) => printAccess(object, name, mayBeMissing), root);
  const keysOf = ({ list, path }: LoanKey): string => {
    if (list === undefined) return follow("m", path);
    return `...${follow("m", list)}${path.length === 0 ? "" : `.map((one) => ${follow("one", path, true)})`}`;
  };
  // The elements of an intersection of two array types have only the first type. Further keys are fetched on demand.
  const keys = extent.filter(
    (key) => !key.list || key === extent.find(({ list }) => list?.join() === key.list?.join()),
  );
  return `(m: ${keys.map(typeOf).join(" & ")}) => [${keys.map(keysOf).join(", ")}]`;
}
