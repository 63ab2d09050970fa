/**
 * Names the optional parts of the runtime that a build needs, so that the linker imports no others. A part too many only
 * costs its lines. A host that lacks one refuses to start, or stops.
 */
import { ts } from "ts-morph";
import { SCHEDULERS } from "../../decorators/ambient.ts";
import type { ProtocolSchema, RoleSchema } from "../../decorators/schema.ts";
import { handlesOf } from "../../decorators/schemaTests.ts";
import type { PartName } from "../link/entries.ts";
import type { Component, Rewrite } from "../model/component.ts";
import { isStored, type Protocol, type Role } from "../model/protocol.ts";
import { continuesIn } from "./routing/continuesIn.ts";
import type { ProgramSources } from "./source/sources.ts";

/** Returns undefined if no plan restricts a system to the classes that the compiler has analysed. */
export function listParts(
  protocol: Protocol,
  rewrite: Rewrite,
  schema: ProtocolSchema | undefined,
  sources: ProgramSources,
  hasServiceWithSinks = false,
): readonly PartName[] | undefined {
  const servers = protocol.roles.filter(({ external }) => !external);
  if (rewrite.roles.length === 0 || schema === undefined) return undefined;
  const components = rewrite.roles.flatMap((role) => role.components);
  const asksApplication = Object.values(schema.roles).some((role) => role.isPort ?? takesHandles(role));
  const hasPromises = asksApplication || [...sources.modules].some(mayReachScheduler);
  const mayContinue = (role: Role): boolean =>
    runsUnseenCode(role, schema) ||
    components.some((component) => component.role === role.name && continuesIn(role, component) !== false);
  const continues = hasPromises || servers.some(mayContinue);
  const stores =
    hasJournals(protocol, sources) ||
    servers.some(({ name, fields }) => fields.some(isStored) || hasEntries(schema.roles[name]?.durable));
  const needs: { readonly [name in PartName]: boolean } = {
    timers: continues || servers.some(hasNamedTimers),
    async: continues,
    membrane: stores || components.some(({ partitioning }) => partitioning?.replication?.borrowing !== undefined),
    durable: stores,
    coordination: components.some(needsCoordination),
    service:
      hasServiceWithSinks || Object.values(schema.roles).some((role) => role.emits === true || takesHandles(role)),
    // An application validates its own calls, but no other messages.
    validation:
      asksApplication ||
      protocol.roles.some(({ name, isService }) => !isService && schema.roles[name]?.isImplicit !== true),
  };
  return (Object.keys(needs) as PartName[]).filter((name) => needs[name]);
}

/** The code of an isolated entry, or of an argument, may start timers. */
function runsUnseenCode({ name, isService }: Role, schema: ProtocolSchema): boolean {
  const { parameters = [], rest, isolated } = schema.roles[name] ?? {};
  // The arguments of a service are copied to its threads, so they are plain data.
  const takesCode = (parameters.length > 0 || rest !== undefined) && !isService;
  return takesCode || isolated !== undefined;
}

function hasNamedTimers({ fields, handlers }: Role): boolean {
  return fields.some(({ is }) => is.kind === "timers") || handlers.some(({ trigger }) => trigger.kind === "after");
}

function needsCoordination({ forwards, partitioning, parks, ahead }: Component): boolean {
  const hasChannels = forwards.some(({ channel }) => channel !== undefined && channel !== "once");
  const isCoordinated = partitioning?.replication !== undefined || hasEntries(partitioning?.broadcasts);
  const holdsMessages = hasChannels || hasEntries(parks);
  return holdsMessages || isCoordinated || ahead !== undefined;
}

function hasEntries(record: object = {}): boolean {
  return Object.keys(record).length > 0;
}

export function hasJournals({ roles }: Protocol, sources: ProgramSources): boolean {
  return (
    roles.some(({ fields }) => fields.some(({ is }) => is.kind === "journal")) ||
    (roles.some(({ opaque }) => opaque.length > 0) && [...sources.modules].some((file) => namesJournal(file, sources)))
  );
}

/** Tests for an import or a use of Riven's `journal`, which the fields of an opaque role need not show. */
function namesJournal(node: ts.Node, sources: ProgramSources): boolean {
  if (!ts.isIdentifier(node)) return ts.forEachChild(node, (child) => namesJournal(child, sources)) === true;
  if (node.text !== "journal") return false;
  const symbol = sources.checker.getSymbolAtLocation(node);
  return symbol !== undefined && (symbol.flags & (ts.SymbolFlags.Alias | ts.SymbolFlags.Function)) !== 0;
}

/**
 * Tests for anything that the loader may bind to a host's scheduler. The effects of handlers would miss
 * `ready = Promise.resolve()` and `clearTimeout(undefined)`. A local of the same name only loads code in vain.
 */
function mayReachScheduler(node: ts.Node): boolean {
  if (ts.isIdentifier(node) || ts.isStringLiteralLike(node)) return SCHEDULERS.includes(node.text);
  return node.kind === ts.SyntaxKind.AsyncKeyword || ts.forEachChild(node, mayReachScheduler) === true;
}

function takesHandles(role: RoleSchema): boolean {
  return handlesOf(role).length > 0 || role.parameters.some(({ sink }) => sink !== undefined);
}
