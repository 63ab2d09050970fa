/** Prints the functions that map the keys of a durable entry to the routing key of the partition that owns it. */
import { type Field, findColumn, findHandler, type Role } from "../../model/protocol.ts";
import { columnsOf, type Component, type Partitioning, type RoutingKey } from "../../model/component.ts";
import { printKeySegment } from "../../model/printKeySegment.ts";
import { printObject } from "../text/objects.ts";
import { printPropertyName } from "../text/names.ts";
import type { RoutingNames } from "./routingNames.ts";

/** Prints `owners: { log: (keys: readonly [number]) => keys[0] }`, or nothing if no durable field is partitioned. */
export function printOwners(
  role: Role,
  { partitioning }: Component,
  durable: readonly Field[],
  names: RoutingNames,
): readonly string[] {
  if (partitioning === undefined) return [];
  const owners = durable.flatMap((field) => {
    const owner = ownerOf(field, partitioning);
    if (owner === undefined || owner.length === 0) return [];
    return [`${printPropertyName(field.name)}: ${printOwner(role, partitioning, field, owner, names)}`];
  });
  return owners.length === 0 ? [] : [`owners: ${printObject(owners)}`];
}

function ownerOf({ name }: Field, { owners, positions, replication }: Partitioning): RoutingKey | undefined {
  if (replication?.fields.includes(name) === true) return undefined;
  return owners?.[name] ?? positions[name]?.map((position) => ({ kind: "column", path: [String(position)] }));
}

/** Prints a function such as `(keys: readonly [string]) => hash(keys[0])`. */
export function printOwner(
  role: Role,
  partitioning: Partitioning,
  field: Field,
  owner: RoutingKey,
  names: RoutingNames,
): string {
  const used = owner.flatMap(columnsOf).map(([position]) => Number(position));
  const types = keyTypes(field.type);
  const width = Math.max(-1, ...used) + 1;
  const keys = Array.from({ length: width }, (_, i) => (used.includes(i) ? (types[i] ?? "never") : "unknown"));
  // A plain object converts its keys to strings, so a column that is routed as a number is converted back. Applied
  // functions already account for this.
  const numbers = owner.map(
    ({ kind }, segment) => kind === "column" && !isMap(field.type) && isRoutedByNumbers(role, partitioning, segment),
  );
  const segments = owner.map((segment, i) =>
    printKeySegment(segment, {
      column: ([position = "0"]) => (numbers[i] === true ? `Number(keys[${position}])` : `keys[${position}]`),
      declared: names.declared,
    }),
  );
  const value = segments.length === 1 ? segments.join() : `[${segments.join(", ")}]`;
  return `(keys: readonly [${keys.join(", ")}]) => ${value}`;
}

function isRoutedByNumbers(role: Role, { keys }: Partitioning, segment: number): boolean {
  const columns = Object.entries(keys).flatMap(([name, key]) => {
    const handler = findHandler(role, name);
    const column = key[segment];
    return handler === undefined || column?.kind !== "column" ? [] : [findColumn(handler, column.path)?.type];
  });
  return columns.length > 0 && columns.every((type) => type === "number");
}

/** The collections that do not convert their keys to strings. */
const KEY_PRESERVING = "Map|Set|GrowMap|GrowSet|Counter|Tally|Once";

function isMap(type: string): boolean {
  return new RegExp(`^(?:Readonly)?(?:${KEY_PRESERVING})<`).test(type);
}

/** Lists the key types of nested collections, outermost first. A type that would need an import is undefined. */
function keyTypes(type: string): readonly (string | undefined)[] {
  const [, kind, inside] = new RegExp(`^(?:Readonly)?(${KEY_PRESERVING}|Record)<(.*)>$`).exec(type) ?? [];
  if (inside === undefined) return [];
  const key = /^(?:string|number|bigint|boolean|"[^"]*"|[\s|])+/.exec(inside)?.[0] ?? "";
  const rest = inside.slice(key.length);
  if (rest === "") return [key.trim()]; // a set, or a lattice with a single key
  if (kind === "Set" || kind === "GrowSet") return [undefined];
  const isWhole = rest.startsWith(",");
  const value = isWhole ? rest.slice(1).trim() : "";
  return [isWhole ? key.trim() : undefined, ...keyTypes(value)];
}
