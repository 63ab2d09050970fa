/** Prints the functions that map the keys of a durable entry to the routing key of the partition that owns it. */
import { ts } from "ts-morph";
import { lookUp } from "../../model/lookUp.ts";
import { isPrimitiveType, parseType } from "../text/typeSyntax.ts";
import { type Field, findColumn, findHandler, mayBeMissing, type Role } from "../../model/protocol.ts";
import { columnsOf, type Component, type Partitioning, type RoutingKey } from "../../model/component.ts";
import { printKeySegment } from "../../model/printKeySegment.ts";
import { largestNodes } from "../text/ranges.ts";
import { printObject } from "../text/objects.ts";
import { printTableKey } from "../text/names.ts";
import type { RoutingNames } from "./routingNames.ts";

/** Prints `owners: { log: (keys: readonly [number]) => keys[0] }` for the durable and the borrowed fields. */
export function printOwners(
  role: Role,
  { partitioning }: Component,
  durable: readonly Field[],
  names: RoutingNames,
): readonly string[] {
  if (partitioning === undefined) return [];
  const loans = Object.values(partitioning.replication?.borrowing?.handlers ?? {});
  const borrowed = role.fields.filter(({ name }) => loans.some(({ loan }) => Object.hasOwn(loan, name)));
  const owners = [...new Set([...durable, ...borrowed])].flatMap((field) => {
    const owner = ownerOf(field, partitioning);
    if (owner === undefined || owner.length === 0) return [];
    return [`${printTableKey(field.name)}: ${printOwner(role, partitioning, field, owner, names)}`];
  });
  return owners.length === 0 ? [] : [`owners: ${printObject(owners)}`];
}

export function ownerOf({ name }: Field, { owners, positions, replication }: Partitioning): RoutingKey | undefined {
  if (replication?.fields.includes(name) === true) return undefined;
  return (
    lookUp(owners, name) ?? lookUp(positions, name)?.map((position) => ({ kind: "column", path: [String(position)] }))
  );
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
  const { checker } = names.context.sources;
  const [declaration] =
    field.is.kind === "state" && role.fields.includes(field)
      ? largestNodes(names.context.sources.rangeAt(field.nameSpan))
      : [];
  // A timer has no declaration, and its key is not converted.
  const levels =
    declaration === undefined
      ? [{ type: "string", isStringified: false }]
      : keyLevels(checker.getTypeAtLocation(declaration), checker);
  const width = Math.max(-1, ...used) + 1;
  // A function may accept only the keys that handlers really store, which the declaration of the field need not
  // describe.
  const isApplied = owner.some(({ kind }) => kind === "applied");
  const typeAt = (i: number): string => {
    const type = levels[i]?.type;
    const isLattice = field.is.kind === "state" && "lattice" in field.is.shape;
    const mayBeTooWide = (isLattice && i > 0) || type?.includes("|") !== false;
    return isApplied && mayBeTooWide ? "any" : (type ?? "never");
  };
  const keys = Array.from({ length: width }, (_, i) => (used.includes(i) ? typeAt(i) : "unknown"));
  // A plain object converts its keys to strings, so a column that is routed as a number is converted back. Applied
  // functions already account for this.
  const numbers = owner.map(
    (source, segment) =>
      source.kind === "column" &&
      levels[Number(source.path[0])]?.isStringified !== false &&
      isRoutedBy("number", role, partitioning, segment),
  );
  // A loan that adds the name "1" to a record asks for the owners of both "1" and 1, which must agree.
  const isName = (position: string, segment: number): boolean => {
    if (partitioning.replication?.borrowing === undefined) return false;
    const level = levels[Number(position)];
    const isStringified = level?.isStringified ?? field.copying?.isMapOrSet === false;
    if (!isStringified || level?.type === "number") return false;
    return owner[segment]?.kind === "applied" || isRoutedBy("string", role, partitioning, segment);
  };
  const segments = owner.map((segment, i) =>
    printKeySegment(segment, {
      column: ([position = "0"]) => {
        const key = `keys[${position}]`;
        if (numbers[i] === true) return `Number(${key})`;
        return isName(position, i) ? `String(${key})` : key;
      },
      declared: names.declared,
    }),
  );
  const value = segments.length === 1 ? segments.join() : `[${segments.join(", ")}]`;
  return `(keys: readonly [${keys.join(", ")}]) => ${value}`;
}

function isRoutedBy(
  type: "number" | "string",
  role: Role,
  { keys, replication }: Partitioning,
  segment: number,
): boolean {
  const columns = Object.entries(keys).flatMap(([name, key]) => {
    const handler = findHandler(role, name);
    const column = key[segment];
    if (handler === undefined || column?.kind !== "column") return [];
    // The first element of a batch only suggests a partition.
    const isBatch = lookUp(replication?.borrowing?.handlers, name) !== undefined && mayBeMissing(handler, column.path);
    return isBatch ? [] : [findColumn(handler, column.path)];
  });
  return columns.length > 0 && columns.every((column) => column?.gives === type && !column.optional);
}

interface KeyLevel {
  /** Undefined if the type would need an import. */
  readonly type: string | undefined;
  /** The container is a plain object, which converts its keys to strings. */
  readonly isStringified: boolean;
}

/** Describes the keys of nested containers, outermost first. The value of each container is its last type argument. */
function keyLevels(type: ts.Type | undefined, checker: ts.TypeChecker): readonly KeyLevel[] {
  const levels: KeyLevel[] = [];
  const seen = new Set<ts.Type>();
  for (let level = type?.getNonNullableType(); level !== undefined && !seen.has(level);) {
    seen.add(level);
    const [index] = checker.getIndexInfosOfType(level);
    const isGeneric =
      level.isClassOrInterface() || ((level as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference) !== 0;
    const hasArguments = (level.flags & ts.TypeFlags.Object) !== 0 && isGeneric;
    let parts: readonly ts.Type[] = [];
    if (index !== undefined) parts = [index.keyType, index.type];
    else if (hasArguments) parts = checker.getTypeArguments(level as ts.TypeReference);
    const [key, value]: readonly (ts.Type | undefined)[] = parts;
    if (key === undefined) break;
    const text = checker.typeToString(key, undefined, ts.TypeFormatFlags.NoTruncation);
    levels.push({ type: isPrimitiveType(parseType(text)) ? text : undefined, isStringified: index !== undefined });
    level = value?.getNonNullableType();
  }
  return levels;
}
