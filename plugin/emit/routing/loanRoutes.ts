/** Prints the routing entries of borrowing handlers, and of the components that lend their state. */
import type { Component, LoanExtent, LoanKey } from "../../model/component.ts";
import { lookUp } from "../../model/lookUp.ts";
import { findStateField, type Role } from "../../model/protocol.ts";
import { printApplication, printLiteral, tight, type Printed } from "../../model/printApplication.ts";
import { termsWithin, type Term } from "../../model/term.ts";
import { printAccess, printPropertyName, printTableKey } from "../text/names.ts";
import { printList, printObject } from "../text/objects.ts";
import type { RoutingNames } from "./routingNames.ts";

/** Prints properties such as `lent: ["staged"]` and `merges: { committed: "sum" }`. */
export function printLending(
  role: Role,
  { partitioning, isUnordered }: Component,
  names: RoutingNames,
): readonly string[] {
  const { borrowing, merges = {} } = partitioning?.replication ?? {};
  const merged = Object.entries(merges).map(([field, merge]) => `${printTableKey(field)}: "${merge}"`);
  const shares = merged.length === 0 ? [] : [`merges: ${printObject(merged)}`];
  if (borrowing === undefined) return shares;
  const { handlers, lent } = borrowing;
  const classes = Object.values(handlers)
    .flatMap(({ loan }) => Object.keys(loan))
    .flatMap((field) => findStateField(role, field)?.copying?.classes ?? [])
    .flatMap(({ name, file }) => (file === undefined ? [] : names.declared(file, name)));
  return [
    ...(lent.length === 0 ? [] : [`lent: ${printList(lent.map((field) => JSON.stringify(field)))}`]),
    ...shares,
    ...(classes.length === 0 ? [] : [`classes: () => [${[...new Set(classes)].join(", ")}]`]),
    "copiesShared: true",
    ...(isUnordered === true ? ['network: "unordered"'] : []),
  ];
}

/** Prints the properties `escalates`, `level` and `borrows` of a handler's route. */
export function printBorrows(component: Component, handler: string, names: RoutingNames): readonly string[] {
  const { loan, escalates, prediction } =
    lookUp(component.partitioning?.replication?.borrowing?.handlers, handler) ?? {};
  if (loan === undefined) return [];
  const fields = Object.entries(loan).map(
    ([field, extent]) => `${printTableKey(field)}: ${printExtent(extent, names)}`,
  );
  const isPredicted = prediction?.kind === "level" && component.isUnordered !== true;
  return [
    ...(escalates === undefined ? [] : [`escalates: "${escalates}"`]),
    ...(isPredicted ? [`level: ${printLevel(prediction.level, prediction.field)}`] : []),
    `borrows: ${printObject(fields)}`,
  ];
}

function printLevel(level: Term, field: string | undefined): string {
  const { text } = printOfPayload(level);
  const paths = termsWithin(level).flatMap((term) => (term.kind === "payload" ? [term.path] : []));
  // TypeScript would narrow any other type, and then reject `m.kind !== "a" || m.kind === "b"`, which joins two guards.
  const type = printColumns(paths, level.kind === "payload" ? "number" : "never");
  return printObject([
    `of: (m: ${type}) => ${text}`,
    `by: ${JSON.stringify(text)}`,
    ...(field === undefined ? [] : [`field: ${JSON.stringify(field)}`]),
  ]);
}

function printOfPayload(term: Term): Printed {
  if (term.kind === "pure") return printApplication(term.op, term.args.map(printOfPayload));
  if (term.kind === "payload")
    return tight(term.path.reduce((object, name, i) => printAccess(object, name, i > 0), "m"));
  if (term.kind === "literal" && term.value === null) return tight("null");
  if (term.kind === "literal" && typeof term.value !== "object") return printLiteral(term.value);
  throw new Error(`A level cannot depend on a term of the kind ${term.kind}.`);
}

/** Prints the type of an object that has a value of the type `leaf` at each path. */
function printColumns(paths: readonly (readonly string[])[], leaf: string): string {
  const names = new Set(paths.flatMap((path) => path.slice(0, 1)));
  const properties = [...names].map((name) => {
    const inner = paths.filter(([first]) => first === name).map((path) => path.slice(1));
    return `${printPropertyName(name)}: ${printColumns(inner, leaf)}`;
  });
  return properties.length === 0 ? leaf : `{ ${properties.join("; ")} }`;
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
