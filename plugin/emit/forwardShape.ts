/**
 * Decides which values a forward captures, so that the sender, the receiver and the routing table agree. A forward
 * captures the values that the moved statement uses, narrowed to the columns used, and the columns of its routing key.
 */
import { columnsOf, type Component, type Forward, type RoutingKey } from "../model/component.ts";
import { beginsWith } from "../model/lists.ts";
import { findColumn, findHandler, seesPayload, type Handler, type Role, type Variant } from "../model/protocol.ts";
import { regionsIn, type LocalUse, type Region } from "../model/effect.ts";
import { lookUp } from "../model/lookUp.ts";
import { EmissionError } from "./emissionError.ts";
import { printAccess, printPropertyName } from "./text/names.ts";
import { parenthesise, propertiesOf, tidyType } from "./text/typeSyntax.ts";
import { forwardedKeys, type ForwardedKeys } from "./forwardedKeys.ts";

/** A local variable or parameter that a forward captures. */
export interface CapturedValue {
  readonly name: string;
  readonly type: string;
  /** Undefined when the whole value is captured. */
  readonly columns: readonly CapturedColumn[] | undefined;
  /** The path of the value in the handler's payload; undefined when it does not come from the payload. */
  readonly path: readonly string[] | undefined;
  /** False when the value is captured only for routing. */
  readonly used: boolean;
}

export interface CapturedColumn {
  readonly name: string;
  /** Undefined when unknown, because the value does not come from the payload. */
  readonly optional: boolean | undefined;
  /** Set when the type at the moved statement is narrower than the declared type. */
  readonly type: string | undefined;
}

/**
 * A local reference to a node. The forward carries its id, and the receiver looks the id up in the `peers` field
 * `field`.
 */
export interface CapturedNode {
  readonly name: string;
  readonly idName: string;
  readonly field: string;
}

export interface ForwardShape extends ForwardedKeys {
  readonly forward: Forward;
  readonly values: readonly CapturedValue[];
  readonly nodes: readonly CapturedNode[];
  /** The original sender, if the moved statement uses it. The runtime attaches it to every forward. */
  readonly sender: { readonly name: string; readonly type: string } | undefined;
}

/**
 * @param handler The handler that contains the moved statement.
 * @param key The forward's routing key, in terms of the handler's payload.
 * @throws EmissionError when a routing column is not in scope at the moved statement.
 */
function shapeForward(handler: Handler, forward: Forward, key: RoutingKey): ForwardShape {
  const nodes = captureNodes(handler, forward);
  const uses = forward.live.filter(
    ({ binding, name }) => binding !== "sender" && !nodes.some((node) => node.name === name),
  );
  const keys = forwardedKeys(handler, forward, key);
  const values = [...keys.route, ...keys.wakes.flatMap((entry) => entry.key)]
    .flatMap(columnsOf)
    .filter((path) => !keys.added.has(path.join()))
    .reduce<readonly CapturedValue[]>(
      (found, path) => withRoutingColumn(found, path, handler, forward),
      uses.map((use) => captureValue(use, handler)),
    );
  return { ...keys, forward, values, nodes, sender: senderOf(handler, forward) };
}

function captureNodes(handler: Handler, forward: Forward): readonly CapturedNode[] {
  const taken = new Set([...forward.live, ...forward.hoisted].map(({ name }) => name));
  for (const name of handler.body === undefined ? [] : namesWithin(handler.body.root)) taken.add(name);
  return (forward.references ?? []).map(({ name, field }) => {
    let idName = `${name}Id`;
    while (taken.has(idName)) idName = `${idName}_`;
    taken.add(idName);
    return { name, idName, field };
  });
}

/** Lists the names that the functions in a region declare or refer to. */
function namesWithin({ names, children }: Region): readonly string[] {
  return [...names, ...children.flatMap(namesWithin)];
}

function captureValue(use: LocalUse, handler: Handler): CapturedValue {
  const path = payloadPath(use, handler);
  return {
    name: use.name,
    type: use.type,
    columns: use.columns?.map((name) => ({
      name,
      optional: isOptional(handler, path, name),
      type: use.columnFacts.find((column) => column.name === name)?.type,
    })),
    path,
    used: true,
  };
}

function payloadPath(use: LocalUse, handler: Handler): readonly string[] | undefined {
  if (use.term?.kind === "payload") return use.term.path;
  return use.binding === "payload" && use.name === handler.payload?.name ? [] : undefined;
}

function isOptional(handler: Handler, path: readonly string[] | undefined, name: string): boolean | undefined {
  return path === undefined ? undefined : findColumn(handler, [...path, name])?.optional;
}

/** Returns the name and type under which the moved statement uses the sender. */
function senderOf(handler: Handler, forward: Forward): ForwardShape["sender"] {
  const statements = handler.body === undefined ? [] : regionsIn(handler.body.root, forward.region);
  const uses = [...forward.live, ...statements.flatMap((region) => region.uses)];
  const use = uses.find(({ binding }) => binding === "sender");
  return use === undefined ? undefined : { name: use.name, type: use.type };
}

/** Extends `values` so that they include the payload column at `path`. */
function withRoutingColumn(
  values: readonly CapturedValue[],
  path: readonly string[],
  handler: Handler,
  forward: Forward,
): readonly CapturedValue[] {
  if (values.some((value) => carries(value, path))) return values;
  const partial = values.find((value) => value.path !== undefined && beginsWith(path, value.path));
  if (partial?.path !== undefined) {
    const name = path[partial.path.length] as string; // `partial.path` is a proper prefix of `path`
    const column = { name, optional: isOptional(handler, partial.path, name), type: undefined };
    return values.map((value) =>
      value === partial ? { ...value, columns: [...(value.columns ?? []), column] } : value,
    );
  }
  const { payload } = handler;
  const [name] = path;
  if (payload === undefined || name === undefined || !seesPayload(handler, forward.region)) {
    throw new EmissionError(
      `cannot route \`${forward.name}\` by \`${path.join(".")}\`, which is not in scope`,
      forward.region,
      {
        label: "the payload is not in scope at this statement",
        help: "give the payload parameter a name that nothing shadows, and keep the statement in the handler.",
      },
    );
  }
  const columns = [{ name, optional: isOptional(handler, [], name), type: undefined }];
  const type = handler.variant?.path.length === 1 ? printNarrowed(payload.type, handler.variant) : payload.type;
  return [{ name: payload.name, type, columns, path: [], used: false }, ...values];
}

/** Prints a type such as `Extract<Request, { type: "deliver" }>`. */
export function printNarrowed(union: string, { path, value }: Variant): string {
  return `Extract<${union}, { ${printPropertyName(path.at(-1) ?? "")}: ${JSON.stringify(value)} }>`;
}

function carries({ path: prefix, columns }: CapturedValue, path: readonly string[]): boolean {
  if (prefix === undefined || !beginsWith(path, prefix)) return false;
  if (columns === undefined) return true;
  return columns.some(({ name }) => name === path[prefix.length]);
}

/** Returns the path of a payload column within the forwarded object, such as `["m", "id"]`. */
export function pathInForward({ values, forward, added }: ForwardShape, path: readonly string[]): readonly string[] {
  const held = added.get(path.join());
  if (held !== undefined) return held;
  const carrier = values.find((value) => carries(value, path));
  if (carrier?.path === undefined) {
    throw new EmissionError(`forward \`${forward.name}\` does not capture \`${path.join(".")}\``, forward.region);
  }
  return [carrier.name, ...path.slice(carrier.path.length)];
}

/** Prints the properties of the forwarded object, such as `m: { id: m.id }` or `total`, except for hoisted values. */
export function printCapturedValues({ values, nodes }: ForwardShape): readonly string[] {
  return [...values.map(printCapturedValue), ...nodes.map(({ name, idName }) => `${idName}: ${name}.id`)];
}

function printCapturedValue({ name, columns }: CapturedValue): string {
  if (columns === undefined) return name;
  const properties = columns.map((column) => `${printPropertyName(column.name)}: ${printAccess(name, column.name)}`);
  return `${printPropertyName(name)}: { ${properties.join(", ")} }`;
}

/** Prints the properties of the forwarded object's type, such as `m: Pick<Ballot, "id">` and `total: number`. */
export function printForwardProperties({ values, nodes, forward }: ForwardShape, hasPick = true): readonly string[] {
  const properties = new Map([
    ...values.map((value) => [value.name, printCapturedType(value, hasPick)] as const),
    ...nodes.map(({ idName }) => [idName, "string"] as const),
    ...forward.hoisted.map(({ name, operand }) => [name, operand.type] as const),
    ...(forward.probe === undefined ? [] : [[forward.probe.name, "unknown"] as const]),
  ]);
  return [...properties].map(([name, type]) => `${name}: ${tidyType(type)}`);
}

/** @param hasPick False if the author has given the name `Pick` another meaning. */
function printCapturedType({ type, columns }: CapturedValue, hasPick: boolean): string {
  if (columns === undefined) return type;
  const isPicked = (column: CapturedColumn): boolean =>
    hasPick && column.optional === false && column.type === undefined;
  const certain = columns.filter(isPicked).map(({ name }) => name);
  // A missing optional property is sent as `undefined`, which Riven treats as the same value. The type must admit
  // `undefined` explicitly, because under `exactOptionalPropertyTypes` an optional property does not.
  const others = columns
    .filter((column) => !isPicked(column))
    .map(
      ({ name, type: exact = `${parenthesise(type)}[${JSON.stringify(name)}]` }) =>
        `${printPropertyName(name)}: ${exact}`,
    );
  const written = propertiesOf(type);
  const copied = certain.flatMap((name) => written?.get(name) ?? []).map((property) => property.label + property.type);
  if (copied.length === certain.length) return `{ ${[...copied, ...others].join("; ")} }`;
  const picked = `Pick<${type}, ${certain.map((name) => JSON.stringify(name)).join(" | ")}>`;
  return others.length === 0 ? picked : `${picked} & { ${others.join("; ")} }`;
}

/** Lists the forwards that a component receives. */
export function shapesOf(role: Role, component: Component): readonly ForwardShape[] {
  return component.forwards.map((own) => {
    // The callers of a shared helper use the forward of the first.
    const first = component.forwards.find(({ name }) => name === own.name) ?? own;
    const forward = first === own ? own : { ...first, from: own.from };
    const handler = findHandler(role, forward.handler);
    if (handler === undefined) {
      throw new EmissionError(
        `forward \`${forward.name}\` comes from \`${forward.handler}\`, which is not a handler of \`${role.name}\``,
        forward.region,
      );
    }
    const route = lookUp(component.partitioning?.keys, forward.name) ?? [];
    return shapeForward(handler, forward, route);
  });
}
