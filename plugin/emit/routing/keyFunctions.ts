/** Prints routing keys as the functions that senders apply to a message or a forward. */
import { columnsOf, type RoutingKey, usesSender, type AwaitedEntry } from "../../model/component.ts";
import { findColumn, type Handler } from "../../model/protocol.ts";
import { printKeySegment } from "../../model/printKeySegment.ts";
import { pathInForward, printNarrowed, type ForwardShape } from "../forwardShape.ts";
import { printAccess, printPropertyName } from "../text/names.ts";
import { printStrings } from "../text/objects.ts";
import { isPrimitiveType, parseType } from "../text/typeSyntax.ts";

/** Describes how a key function accesses the columns of its argument. */
export interface KeyReader {
  readonly root: string;
  /** Maps a column of the handler's payload to its path below `root`. */
  readonly locate: (path: readonly string[]) => readonly string[];
  readonly handler: Handler;
  /** Returns the routing table's local name for an exported function or constant. */
  readonly declared: (file: string, name: string) => string;
  readonly payloadType: (handler: Handler) => string;
  readonly runtimeType: (name: "KeyValue" | "Bound") => string;
}

/** Resolves the author's declarations to names in the routing table. */
export type NameResolver = Pick<KeyReader, "declared" | "payloadType" | "runtimeType">;

/** The parameter name of a forward's key function. */
export const FORWARD = "f";

export function readerOfMessage(handler: Handler, resolver: NameResolver): KeyReader {
  return { ...resolver, root: "m", locate: (path) => path, handler };
}

export function readerOfForward(shape: ForwardShape, resolver: NameResolver): KeyReader {
  return { ...resolver, root: FORWARD, locate: (path) => pathInForward(shape, path), handler: shape.handler };
}

export function printAwaitedEntry(
  { field, key }: AwaitedEntry,
  reader: KeyReader,
  upstream?: readonly string[],
): string {
  const from = upstream === undefined ? "" : `, from: ${printStrings(upstream)}`;
  return `{ field: ${JSON.stringify(field)}, key: ${printKeyFunction(key, reader)}${from} }`;
}

/**
 * Prints a key for display, such as `m.id`, `from.id` or `[m.shop, hash(m.sku)]`. A forward's key uses the captured
 * names.
 */
export function printBy(key: RoutingKey, { root, locate, declared }: KeyReader): string {
  const column = (path: readonly string[]): string => {
    const [first = "", ...rest] = root === FORWARD ? locate(path) : [root, ...locate(path)];
    return rest.reduce((object, name) => printAccess(object, name), first);
  };
  return tuple(key.map((segment) => printKeySegment(segment, { column, declared })));
}

/** Prints a function such as `(m: { id: string }) => m.id`. */
export function printKeyFunction(key: RoutingKey, reader: KeyReader): string {
  const columns = key.flatMap(columnsOf);
  const column = (path: readonly string[]): string => printColumn(path, reader);
  const segments = key.map((segment) => printKeySegment(segment, { column, declared: reader.declared }));
  const computed = key.flatMap((segment) => (segment.kind === "applied" ? columnsOf(segment) : []));
  const payload =
    columns.length === 0 ? "_: unknown" : `${reader.root}: ${printPayloadType(columns, computed, reader)}`;
  const sender = key.some(usesSender) ? ", from: { id: string }" : "";
  return `(${payload}${sender}) => ${tuple(segments)}`;
}

function tuple(segments: readonly string[]): string {
  return segments.length === 1 ? segments.join() : `[${segments.join(", ")}]`;
}

function printColumn(column: readonly string[], { root, locate, handler }: KeyReader): string {
  const path = locate(column);
  // The path ends with the payload's columns. The steps before them name a captured value, which is never missing.
  const before = path.length - column.length;
  return path.reduce((object, name, i) => {
    // A path below a missing value denotes undefined. A step that is no column, such as an element of a list, may be
    // missing.
    const missing = i > before && findColumn(handler, column.slice(0, i - before))?.optional !== false;
    return printAccess(object, name, missing);
  }, root);
}

/** A property in the type of a key function's parameter. */
interface TypeNode {
  readonly optional: boolean;
  /** Called only for a leaf, because it may add an import. */
  readonly type: () => string;
  readonly children: Map<string, TypeNode>;
}

/** @param computed The columns that are passed to functions, and therefore need their exact types. */
function printPayloadType(
  columns: readonly (readonly string[])[],
  computed: readonly (readonly string[])[],
  { locate, handler, payloadType, runtimeType }: KeyReader,
): string {
  const top = new Map<string, TypeNode>();
  for (const column of columns) {
    const path = locate(column);
    const before = path.length - column.length;
    let level = top;
    for (const [i, name] of path.entries()) {
      const found = i < before ? undefined : findColumn(handler, column.slice(0, i - before + 1));
      const node = level.get(name) ?? {
        optional: found?.optional === true,
        type: () =>
          printKeyType(found?.type, () =>
            computed.includes(column)
              ? columnType(payloadType(handler), column, handler.variant)
              : runtimeType("KeyValue"),
          ),
        children: new Map(),
      };
      level.set(name, node);
      level = node.children;
    }
  }
  return printLevel(top);
}

function printLevel(level: ReadonlyMap<string, TypeNode>): string {
  const properties = [...level].map(([name, { optional, type, children }]) => {
    const inside = children.size === 0 ? type() : printLevel(children);
    return `${printPropertyName(name)}${optional ? "?" : ""}: ${inside}${optional ? " | undefined" : ""}`;
  });
  return `{ ${properties.join("; ")} }`;
}

/** Returns the author's type of a key column if it needs no imports. */
function printKeyType(type: string | undefined, otherwise: () => string): string {
  return type !== undefined && isPrimitiveType(parseType(type)) ? type : otherwise();
}

/** Prints a type such as `Parameters<Storage["put"]>[0]["value"]`, applying `NonNullable` to the intermediate steps. */
function columnType(payload: string, path: readonly string[], variant: Handler["variant"]): string {
  return path.reduce((type, name, i) => {
    const isUnion = variant?.path.length === i + 1 && path.slice(0, i).every((step, j) => step === variant.path[j]);
    const present = i === 0 ? type : `NonNullable<${type}>`;
    const object = isUnion ? printNarrowed(type, variant) : present;
    return `${object}[${JSON.stringify(name)}]`;
  }, payload);
}
