import { ts } from "ts-morph";
import { runsAtStartup } from "../../analysis/footprints/unstableReads.ts";
import {
  rotates,
  type Component,
  type Draw,
  type Forward,
  type Rewrite,
  type RoutingKey,
} from "../../model/component.ts";
import {
  findColumn,
  findHandler,
  findRole,
  isStored,
  memberOfField,
  type Protocol,
  type Role,
  type Variant,
} from "../../model/protocol.ts";
import { lookUp } from "../../model/lookUp.ts";
import { parseType } from "../text/typeSyntax.ts";
import { LINE_WIDTH, printHeader, type EmittedFile } from "../text/emittedFile.ts";
import { filesOf, outputExtension, type OutputContext } from "../outputClasses.ts";
import { type ForwardShape, shapesOf } from "../forwardShape.ts";
import { printImports } from "../text/imports.ts";
import {
  FORWARD,
  printBy,
  printKeyFunction,
  printAwaitedEntry,
  readerOfForward,
  readerOfMessage,
  type KeyReader,
} from "./keyFunctions.ts";
import { printAccess, printPropertyName, printTableKey } from "../text/names.ts";
import { indented, printObject, printStrings } from "../text/objects.ts";
import type { KeyCode } from "./keyCode.ts";
import { continuesIn } from "./continuesIn.ts";
import { printBorrows, printLending } from "./loanRoutes.ts";
import { isLogged, printLogged } from "./loggedRoutes.ts";
import { printOwners } from "./owners.ts";
import { printCoordinator, printReplicated, printReplication } from "./replicatedRoutes.ts";
import { printUnordered } from "./unorderedRoutes.ts";
import { RoutingNames } from "./routingNames.ts";
import { printShares, printSinks } from "./stateShares.ts";
import { printKeySegment } from "../../model/printKeySegment.ts";

interface RoutingContext extends OutputContext {
  readonly keyCode: KeyCode;
  readonly messages?: string | undefined;
  readonly checksOwnership?: boolean | undefined;
}

/**
 * Emits `routing.ts`, which maps each message of an internal role to a component and a partition key.
 *
 * @param membersOf Returns the names of the members of a component's class.
 */
export function emitRouting(
  protocol: Protocol,
  rewrite: Rewrite,
  context: RoutingContext,
  membersOf: (role: Role, component: Component) => ReadonlySet<string>,
): EmittedFile {
  const { folder, viaPackage, messages } = context;
  const names = new RoutingNames(protocol, context);
  const roles = rewrite.roles.flatMap(({ role: name, components }) => {
    const role = findRole(protocol, name);
    return role === undefined || role.external ? [] : printRole(role, components, names, membersOf, context);
  });
  const body = [
    "export const routing: RoutingTable = {",
    ...(messages === undefined ? [] : [`  messages: ${JSON.stringify(messages)},`]),
    ...printUnordered(protocol, rewrite),
    "  roles: {",
    ...roles,
    "  },",
    "};",
  ].join("\n");
  const imports = printImports([
    { specifier: "riven/runtime", name: "RoutingTable", local: "RoutingTable", typeOnly: true },
    ...names.imports.map((imported) => viaPackage(imported)),
  ]);
  const header = printHeader(filesOf(protocol), [
    ["The routing table: the component that handles each message, and the key that selects a partition."],
  ]);
  return { path: `${folder}/routing${outputExtension(protocol)}`, text: `${header}${imports}\n${body}\n` };
}

function printRole(
  role: Role,
  all: readonly Component[],
  names: RoutingNames,
  membersOf: (role: Role, component: Component) => ReadonlySet<string>,
  { keyCode, checksOwnership = true }: RoutingContext,
): readonly string[] {
  const components = all.filter(({ ahead }) => ahead === undefined);
  const members = new Map(components.map((component) => [component, membersOf(role, component)]));
  const membersIn = (component: Component): ReadonlySet<string> => members.get(component) ?? new Set();
  const sharesOf = (component: Component): readonly string[] => [
    ...(component.partitioning === undefined ? [] : printKeyCode(keyCode(component.partitioning))),
    // The ownership check is what makes a handler escalate.
    ...(checksOwnership || component.partitioning?.replication?.borrowing
      ? printShares(role, component, components, names, membersIn)
      : []),
    ...printSinks(role, component, components),
  ];
  return [
    `    ${printTableKey(role.name)}: {`,
    ...printProperty(
      "components",
      all.flatMap((component) =>
        component.ahead !== undefined
          ? printFront(role, component, names)
          : [
              ...printComponent(role, component, membersIn(component), sharesOf(component), names),
              ...printCoordinator(component),
            ],
      ),
    ),
    ...printProperty(
      "handlers",
      components.flatMap((component) => printHandlers(role, component, names)),
    ),
    ...printProperty(
      "timers",
      components.flatMap((component) => printTimers(role, component, names)),
    ),
    "    },",
  ];
}

function printKeyCode({ ofState, ofMessages, constants }: ReturnType<KeyCode>): readonly string[] {
  const entries = ofMessages.map(([name, code]) => `${printTableKey(name)}: "${code}"`);
  return [
    ...(ofState === undefined ? [] : [`keyCode: "${ofState}"`]),
    ...(entries.length === 0 ? [] : [`messageKeyCode: ${printObject(entries)}`]),
    ...(constants.length === 0 ? [] : [`keyConstants: ${printStrings(constants)}`]),
  ];
}

function printProperty(name: string, lines: readonly string[]): readonly string[] {
  const indent = "      ";
  return lines.length === 0
    ? [`${indent}${name}: {},`]
    : [`${indent}${name}: {`, ...lines.map((line) => `${indent}  ${line}`), `${indent}},`];
}

function printComponent(
  role: Role,
  component: Component,
  members: ReadonlySet<string>,
  shares: readonly string[],
  names: RoutingNames,
): readonly string[] {
  const { name, partitioning } = component;
  const fields = role.fields.filter(
    ({ name: field, is, durable }) => durable && is.kind === "state" && members.has(field),
  );
  const continues = continuesIn(role, component);
  return printEntry(name, [
    `partitions: ${String(partitioning?.partitions ?? 1)}`,
    `partitioned: ${String(partitioning !== undefined)}`,
    ...(fields.length === 0
      ? []
      : [`durable: ${printStrings(new Set(fields.map((field) => memberOfField(field.name))))}`]),
    ...(fields.length === 0 && mustRecordStart(role, component) ? ["remembersStart: true"] : []),
    ...(fields.length > 0 && role.observesRestart !== undefined ? ["observesRestart: true"] : []),
    ...printLogged(role, component),
    ...(component.restartsAlone ? ['restart: "alone"'] : []),
    ...(continues === false ? [] : [`continues: ${JSON.stringify(continues)}`]),
    ...printOwners(role, component, fields, names),
    ...printReplication(partitioning?.replication),
    ...printLending(role, component, names),
    ...shares,
  ]);
}

/**
 * Tests whether a component must record that it has started. An original node with any durable state can distinguish a
 * first start from a restart, so a component with a start or recovery handler must too, even if it stores nothing else.
 */
function mustRecordStart(role: Role, { handlers }: Component): boolean {
  return role.fields.some(isStored) && handlers.some((name) => runsAtStartup(findHandler(role, name)));
}

/** Prints an entry, on one line if it fits. */
function printEntry(name: string, properties: readonly string[]): readonly string[] {
  const line = `${printTableKey(name)}: { ${properties.join(", ")} },`;
  if (line.length + 8 <= LINE_WIDTH && !line.includes("\n")) return [line];
  return [`${printTableKey(name)}: {`, ...properties.flatMap((property) => indented(`${breakArrow(property)},`)), "},"];
}

/**
 * Breaks an overlong property after its first arrow. It is parsed, because the text of an arrow may occur in a literal.
 */
function breakArrow(property: string): string {
  if (property.length + 11 <= LINE_WIDTH || property.includes("\n")) return property;
  const opening = "({";
  const findArrow = (node: ts.Node): ts.Node | undefined =>
    ts.isArrowFunction(node) ? node.equalsGreaterThanToken : ts.forEachChild(node, findArrow);
  const arrow = findArrow(ts.createSourceFile("route.ts", `${opening}${property}})`, ts.ScriptTarget.Latest));
  if (arrow === undefined) return property;
  const end = arrow.end - opening.length;
  return `${property.slice(0, end)}\n ${property.slice(end)}`;
}

function printTimers(role: Role, component: Component, names: RoutingNames): readonly string[] {
  return component.handlers
    .filter((name) => findHandler(role, name)?.trigger.kind !== "message")
    .flatMap((name) =>
      printEntry(name, [
        `component: ${JSON.stringify(component.name)}`,
        ...printReplicated(role, component, name),
        ...printBorrows(component, name, names),
      ]),
    );
}

function printHandlers(role: Role, component: Component, names: RoutingNames): readonly string[] {
  const upstream = [...new Set(component.forwards.map(({ from }) => from))];
  const direct = component.handlers.flatMap((name) => {
    const handler = findHandler(role, name);
    if (handler?.trigger.kind !== "message") return [];
    const reader = readerOfMessage(handler, names);
    const parks = lookUp(component.parks, name);
    return printRoute(name, component, lookUp(component.partitioning?.keys, name) ?? [], reader, [
      ...(handler.variant === undefined ? [] : [`variant: ${printVariant(handler.variant)}`]),
      ...printDraw(lookUp(component.partitioning?.draws, name), names),
      ...(parks === undefined ? [] : [`parks: ${printAwaitedEntry(parks, reader, upstream)}`]),
      ...(component.awaits === undefined ? [] : [`awaits: ${JSON.stringify(component.awaits)}`]),
      ...printReplicated(role, component, name),
      ...printBorrows(component, name, names),
    ]);
  });
  const forwarded = shapesOf(role, component).flatMap((shape) => {
    if (shape.forward !== component.forwards.find(({ name }) => name === shape.forward.name)) return [];
    const reader = readerOfForward(shape, names);
    return printRoute(shape.forward.name, component, shape.route, reader, [
      ...printInternal(shape, reader),
      ...(isLogged(component, shape) ? ["logged: true"] : []),
      ...printHandOff(shape, component),
      ...printReplicated(role, component, shape.forward.name),
    ]);
  });
  return [...direct, ...forwarded];
}

function printHandOff({ forward: { name, handOff }, handler }: ForwardShape, component: Component): readonly string[] {
  if (handOff === undefined) return [];
  const replies = handOff.replies === undefined ? [] : [`replies: ${JSON.stringify(handOff.replies)}`];
  const origin = JSON.stringify(handler.variant?.message ?? handler.name);
  return [`cutFrom: ${origin}`, ...replies, ...(rotates(component, name) ? ["rotates: true"] : [])];
}

function printDraw(draw: Draw | undefined, { declared }: RoutingNames): readonly string[] {
  if (draw === undefined) return [];
  const encoding = draw.encoding === undefined ? "" : `encoding: ${JSON.stringify(draw.encoding)}, `;
  const key = printKeySegment(draw.key, { column: () => "id", declared });
  return [`draws: { ${encoding}key: (id: string) => ${key} }`, ...(draw.rotates ? ["rotates: true"] : [])];
}

function printVariant({ message, path, value }: Variant): string {
  return `{ message: ${JSON.stringify(message)}, path: ${printStrings(path)}, value: ${JSON.stringify(value)} }`;
}

/**
 * Prints the properties that only forwards have: the channel, the suppression bound and the parked messages to wake.
 */
function printInternal(shape: ForwardShape, reader: KeyReader): readonly string[] {
  const { above } = shape.forward;
  const channel = shape.forward.channel === "reliable" ? "ordered" : shape.forward.channel;
  const waiting = shape.wakes.map((entry) => printAwaitedEntry(entry, reader));
  return [
    "internal: true",
    ...(shape.forward.callers === undefined ? [] : [`stage: ${JSON.stringify(shape.forward.handler)}`]),
    ...(channel === undefined || channel === "once" ? [] : [`channel: ${JSON.stringify(channel)}`]),
    ...(shape.forward.commutes === undefined ? [] : ["commutes: true"]),
    ...(shape.forward.yields === undefined ? [] : ["yields: true"]),
    ...(above === undefined ? [] : [`above: ${printBound(shape, above, reader)}`]),
    ...(waiting.length === 0 ? [] : [`wakes: [${waiting.join(", ")}]`]),
  ];
}

/** Prints a function such as `(f: { m: { ballot: number } }) => f.m.ballot`. */
function printBound(
  shape: ForwardShape,
  { name, path }: NonNullable<Forward["above"]>,
  { handler, runtimeType }: KeyReader,
): string {
  const value = shape.values.find((captured) => captured.name === name);
  const column = value?.path === undefined ? undefined : findColumn(handler, [...value.path, ...path]);
  const hoisted = shape.forward.hoisted.find((candidate) => candidate.name === name)?.operand.type;
  const known = column?.type ?? (path.length === 0 ? (hoisted ?? value?.type) : undefined);
  const type = [...path].reduceRight(
    (inner, segment) => `{ ${printPropertyName(segment)}: ${inner} }`,
    known !== undefined && isPlainBound(parseType(known)) ? known : runtimeType("Bound"),
  );
  const access = path.reduce((object, segment) => printAccess(object, segment), printAccess(FORWARD, name));
  return `(${FORWARD}: { ${printPropertyName(name)}: ${type} }) => ${access}`;
}

function printRoute(
  name: string,
  component: Component,
  key: RoutingKey,
  reader: KeyReader,
  more: readonly string[],
): readonly string[] {
  return printEntry(name, [`component: ${JSON.stringify(component.name)}`, ...printKey(key, reader), ...more]);
}

function printKey(key: RoutingKey, reader: KeyReader): readonly string[] {
  return key.length === 0
    ? []
    : [`key: ${printKeyFunction(key, reader)}`, `by: ${JSON.stringify(printBy(key, reader))}`];
}

function printFront(role: Role, { name, ahead, partitioning }: Component, names: RoutingNames): readonly string[] {
  const routes = role.handlers
    .filter((handler) => ahead?.handlers.includes(handler.name))
    .map((handler) => {
      const key = printKey(lookUp(partitioning?.keys, handler.name) ?? [], readerOfMessage(handler, names));
      return `${printTableKey(handler.name)}: ${key.length === 0 ? "{}" : `{ ${key.join(", ")} }`}`;
    });
  return printEntry(name, [
    `partitions: ${String(partitioning?.partitions ?? 1)}`,
    `partitioned: ${String(partitioning !== undefined)}`,
    `ahead: ${printObject(routes)}`,
  ]);
}

/** Tests for numbers and strings, and for tuples and arrays of them, which need no imports. */
function isPlainBound(node: ts.TypeNode): boolean {
  if (ts.isUnionTypeNode(node)) return node.types.every(isPlainBound);
  if (ts.isTupleTypeNode(node)) return node.elements.every(isPlainBound);
  if (ts.isArrayTypeNode(node)) return isPlainBound(node.elementType);
  if (ts.isTypeOperatorNode(node) || ts.isParenthesizedTypeNode(node)) return isPlainBound(node.type);
  return [ts.SyntaxKind.NumberKeyword, ts.SyntaxKind.BigIntKeyword, ts.SyntaxKind.StringKeyword].includes(node.kind);
}
