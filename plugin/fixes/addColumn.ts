/**
 * Proposes to add a missing key column to a message, to pass it along from the handler that knows its value, and to
 * nest the handler's state under it.
 */
import { hasLineBreak } from "../loader/lines.ts";
import { inferFootprint } from "../analysis/footprints/inferFootprints.ts";
import { inferMessageFlow, sendersOf } from "../analysis/footprints/inferMessageFlow.ts";
import { names } from "../analysis/quote.ts";
import type { Edit, Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { lookUp } from "../model/lookUp.ts";
import { findHandler, findRole, type Field, type Handler, type Role } from "../model/protocol.ts";
import type { RequestedComponent, RequestedKey } from "../model/requestedPlan.ts";
import type { Span } from "../model/span.ts";
import { termsWithin, type Term } from "../model/term.ts";
import { componentsConcerned } from "../planner/legalKeys.ts";
import { indentAt, insertAt, textOf, type FixContext } from "./candidate.ts";
import { storeUnderKey } from "./storeUnderKey.ts";

/** A longer chain of messages would be too large a change for one fix. */
const MAX_HOPS = 5;

export function addColumn(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  return componentsConcerned(diagnostic, context).flatMap(({ role, component }) => {
    const handler = role.handlers.find(({ payload, nameSpan }) => [payload?.span, nameSpan].includes(diagnostic.span));
    const key = handler === undefined ? undefined : keyOf(component, handler.name);
    if (handler?.payload === undefined || key === undefined) return [];
    const missing = key.flatMap((segment, position) =>
      columnsIn(segment).flatMap((path) => (hasColumn(handler, path.join(".")) ? [] : [{ path, position }])),
    );
    const [column, ...more] = missing;
    const name = column?.path[0];
    if (column === undefined || name === undefined) return [];
    const lacksOneColumn = column.path.length === 1 && more.every(({ path }) => path.join(".") === name);
    if (!lacksOneColumn) return [];
    const carried = carry(context, { component, role, position: column.position, name }, handler, []);
    if (carried === undefined) return [];
    // The state was keyed without the column, so it must be nested under it.
    const fields = fieldsOf(role, handler);
    const nested = fields.map((field) => storeUnderKey(context, role, field, { name, type: carried.type }));
    if (fields.length === 0 || !nested.every((edits) => edits !== undefined)) return [];
    const title =
      `Add \`${name}\` to \`${handler.name}\` messages and nest ${names(fields.map((field) => field.name))} under it ` +
      `(messages for one entry must agree on it)`;
    return [{ title, edits: [...carried.edits, ...nested.flat()] }];
  });
}

function fieldsOf(role: Role, handler: Handler): readonly Field[] {
  const used = new Set(inferFootprint(role, handler).accesses.map(({ cell }) => cell.field));
  return role.fields.filter(({ name, is }) => is.kind === "state" && used.has(name));
}

/** Returns the columns that a key segment reads. */
function columnsIn(segment: Term): readonly (readonly string[])[] {
  return termsWithin(segment).flatMap((term) => (term.kind === "payload" ? [term.path] : []));
}

interface MissingColumn {
  readonly component: RequestedComponent;
  readonly role: Role;
  /** The index of the column's segment in the key. */
  readonly position: number;
  readonly name: string;
}

interface Carried {
  readonly edits: readonly Edit[];
  /** The type of the column. */
  readonly type: string;
}

function keyOf({ by }: RequestedComponent, handler: string): RequestedKey | undefined {
  switch (by?.kind) {
    case "everywhere":
      return by.key;
    case "perHandler":
      return lookUp(by.keys, handler);
    case undefined:
      return undefined;
  }
}

function hasColumn({ payload }: Handler, name: string): boolean {
  return payload?.columns.some(({ path }) => path.join(".") === name) === true;
}

/**
 * Returns the edits that add the column to every message for `handler`, or undefined if a sender cannot provide it.
 *
 * @param chain The downstream handlers visited so far. A cycle cannot supply the value.
 */
function carry(
  context: FixContext,
  missing: MissingColumn,
  handler: Handler,
  chain: readonly Handler[],
): Carried | undefined {
  if (chain.includes(handler) || chain.length === MAX_HOPS) return undefined;
  const senders = sendersOf(inferMessageFlow(context.protocol), handler.role, handler.name);
  const provided = senders
    .filter((sender) => sender.kind !== "external")
    .map((sender) => {
      const from = sender.kind === "send" ? findSender(context, sender.role, sender.handler) : undefined;
      return from === undefined ? undefined : provide(context, missing, from, sender.span, [...chain, handler]);
    });
  const [first] = provided;
  if (first === undefined || !provided.every((supply) => supply?.type === first.type)) return undefined;
  const declared = declare(context, handler, `${missing.name}: ${first.type}`);
  if (declared === undefined) return undefined;
  const edits = [declared, ...provided.flatMap((supply) => supply?.edits ?? [])];
  return { type: first.type, edits: edits.filter((edit, i) => edits.findIndex((other) => isSame(edit, other)) === i) };
}

function isSame(a: Edit, b: Edit): boolean {
  return a.span.file === b.span.file && a.span.start === b.span.start && a.newText === b.newText;
}

function findSender({ protocol }: FixContext, role: string, handler: string): Handler | undefined {
  const found = findRole(protocol, role);
  return found === undefined ? undefined : findHandler(found, handler);
}

/** Returns the edits that add the column to one send statement. */
function provide(
  context: FixContext,
  missing: MissingColumn,
  from: Handler,
  send: Span,
  chain: readonly Handler[],
): Carried | undefined {
  // The key by which the plan routes the sending handler.
  const own = from.role === missing.role.name ? keyOf(missing.component, from.name)?.[missing.position] : undefined;
  if (own?.kind === "sender" && from.from !== undefined) {
    return { type: "string", edits: pass(context, from, send, missing.name, `${from.from.name}.id`) };
  }
  const { payload } = from;
  if (payload === undefined) return undefined;
  const known = payload.columns.find((column) => column.path.join(".") === missing.name);
  const before = known === undefined ? carry(context, missing, from, chain) : { type: known.type, edits: [] };
  const isDestructured = payload.name.startsWith("{");
  const isUnbound = isDestructured && known === undefined;
  if (before === undefined || known?.optional === true || isUnbound) return undefined;
  const value = isDestructured ? missing.name : `${payload.name}.${missing.name}`;
  return { type: before.type, edits: [...before.edits, ...pass(context, from, send, missing.name, value)] };
}

/** Adds the column to the object literal of a send. A message that is passed on whole already has it. */
function pass(context: FixContext, { payload }: Handler, send: Span, name: string, value: string): readonly Edit[] {
  const text = textOf(context, send);
  const brace = /\s*,?\s*\}\s*\)$/.exec(text);
  if (brace === null || (payload !== undefined && text.includes(`...${payload.name}`))) return [];
  return [insertAt(context, send.file, send.start + brace.index, `, ${name === value ? name : `${name}: ${value}`}`)];
}

/** Adds the column to a payload type that is inline, or is an interface with no other use. */
function declare(context: FixContext, { payload }: Handler, column: string): Edit | undefined {
  if (payload === undefined || payload.parameters !== undefined) return undefined;
  if (textOf(context, payload.span).endsWith("}")) return declareIn(context, payload.span, column);
  const used = /:\s*(\w+)$/.exec(textOf(context, payload.span))?.[1];
  if (used === undefined) return undefined;
  const uses = [...context.texts.values()].flatMap((text) => [...text.matchAll(new RegExp(`\\b${used}\\b`, "g"))]);
  const modules = context.protocol.modules.map(({ declarations }) => declarations);
  const declaration = modules.flat().find(({ name, isType }) => name === used && isType);
  if (declaration === undefined || uses.length !== 2) return undefined;
  return declareIn(context, declaration.span, `readonly ${column}`);
}

function declareIn(context: FixContext, span: Span, column: string): Edit | undefined {
  const text = textOf(context, span);
  const rest = /\s*\}\s*;?$/.exec(text);
  if (rest === null) return undefined;
  const before = text.slice(0, rest.index);
  const separator = /[;,{]$/.test(before) ? "" : ";";
  const isLines = hasLineBreak(rest[0]);
  const gap = isLines ? `\n${indentAt(context, span)}  ` : " ";
  return insertAt(context, span.file, span.start + rest.index, `${separator}${gap}${column}${isLines ? ";" : ""}`);
}
