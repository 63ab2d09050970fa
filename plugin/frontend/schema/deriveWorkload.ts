/** Reads from the source what generated clients need besides the schema. */
import { basename, join } from "node:path";
import { ts } from "ts-morph";
import type { ProtocolSchema, WorkloadSpec } from "../../../decorators/schema.ts";
import { classRoles, type Handler, type Protocol, writesIn, writesTo } from "../../model/protocol.ts";
import { subterms, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { messageOf } from "../../model/variants.ts";
import type { Effect } from "../../model/effect.ts";
import { nodesIn } from "../syntax/walk.ts";
import { derivePatterns } from "./derivePatterns.ts";

/** Three nodes are the fewest in which a majority differs from all of them. */
const PEERS = 3;
/** A longer string is prose or key material, and is unlikely to be compared with a payload. */
const LONGEST_LITERAL = 40;

/** Derives default membership and the literals of the modules that declare roles. */
export function deriveWorkload(folder: string, protocol: Protocol, schema: ProtocolSchema): WorkloadSpec {
  const fields = protocol.roles.flatMap((role) => role.fields.map(({ is }) => is));
  const isReached = (name: string, kind: "peer" | "peers"): boolean =>
    fields.some((field) => field.kind === kind && field.role === name);
  const nodes = protocol.roles.flatMap(({ name, external }) => {
    if (isReached(name, "peer")) return [[name, 1] as const];
    return external ? [] : [[name, isReached(name, "peers") ? PEERS : 1] as const];
  });
  const syntax = protocol.modules.flatMap(({ text }) => parse(text));
  const literals = [...new Set(syntax.flatMap(literalsOf))];
  const patterns = derivePatterns([...syntax, ...(protocol.helperTexts ?? []).flatMap(parse)]);
  const nameOf = (handler: Handler): string => `${handler.role}.${messageOf(handler)}`;
  const creators = protocol.roles.flatMap(({ handlers }) => handlers.filter(createsKeys)).map(nameOf);
  const openers = protocol.roles.flatMap(({ handlers }) => openersAmong(handlers)).map(nameOf);
  const rare = protocol.roles.flatMap(({ handlers }) => rareAmong(handlers)).map(nameOf);
  return {
    ...(patterns.length > 0 && { patterns }),
    ...(rare.length > 0 && { rare }),
    ...(creators.length > 0 && { creators }),
    ...(openers.length > 0 && { openers }),
    name: basename(folder),
    schema,
    nodes: Object.fromEntries(nodes),
    strings: literals.filter((value) => typeof value === "string").filter(({ length }) => length <= LONGEST_LITERAL),
    numbers: literals.filter((value) => typeof value === "number").filter((value) => Number.isFinite(value)),
  };
}

/** Tests whether a handler stores an entry under a random key. */
function createsKeys(handler: Handler): boolean {
  return writesIn(handler)
    .flatMap(({ cell }) => cell.keys.flatMap((key) => termsWithin(key)))
    .some((term) => term.kind === "opaque" && term.input?.source === "random");
}

/** Lists the requests that insert into a collection whose entries another request only looks up, and may then throw. */
function openersAmong(handlers: readonly Handler[]): readonly Handler[] {
  const requests = handlers.filter(({ trigger }) => "replies" in trigger);
  const inserts = (handler: Handler, field: string): boolean =>
    writesTo(handler, field).some(({ operation, cell }) => operation === "set" && cell.keys.length === 1);
  const needed = requests.flatMap((handler) =>
    (handler.body?.throws.length === 0 ? [] : (handler.body?.reads ?? []))
      .filter(({ cell }) => cell.keys.length === 1 && !inserts(handler, cell.field))
      .map(({ cell }) => cell.field),
  );
  return requests.filter((handler) => needed.some((field) => inserts(handler, field)));
}

/** Lists the messages that name no entry, add none and at most reply, but share state with messages that name one. */
function rareAmong(handlers: readonly Handler[]): readonly Handler[] {
  const cellsOf = (handler: Handler): readonly Cell[] =>
    [...(handler.body?.reads ?? []), ...writesIn(handler)].map(({ cell }) => cell);
  const isFromMessage = (key: Term): boolean =>
    termsWithin(key, (term) => (term.kind === "opaque" ? [] : subterms(term))).some(
      ({ kind }) => kind === "payload" || kind === "sender",
    );
  const keyed = handlers.filter((handler) => cellsOf(handler).some(({ keys }) => keys.some(isFromMessage)));
  const shared = new Set(keyed.flatMap(cellsOf).map(({ field }) => field));
  const startsWork = (effect: Effect): boolean => {
    if (effect.kind === "send") return effect.destination.kind !== "reply";
    const [key] = effect.kind === "write" && effect.operation !== "delete" ? effect.cell.keys : [];
    return key !== undefined && key.kind !== "element" && key.kind !== "literal";
  };
  return handlers
    .filter(
      (handler) => handler.trigger.kind === "message" && handler.variant === undefined && !keyed.includes(handler),
    )
    .filter(
      (handler) =>
        handler.body?.effects.some(startsWork) === false && cellsOf(handler).some(({ field }) => shared.has(field)),
    );
}

/** Lists the absolute paths of the modules that declare the roles. */
export function roleModules(root: string, protocol: Protocol): readonly string[] {
  return [...new Set(classRoles(protocol).map(({ file }) => join(root, file)))];
}

function parse(text: string): readonly ts.Node[] {
  return nodesIn(ts.createSourceFile("module.ts", text, ts.ScriptTarget.Latest, true), isSeenByHandlers);
}

/** No handler sees a module specifier or a decorator's argument. The schema already has the literals of types. */
function isSeenByHandlers(node: ts.Node): boolean {
  return !ts.isImportDeclaration(node) && !ts.isExportDeclaration(node) && !ts.isDecorator(node);
}

function literalsOf(node: ts.Node): readonly (string | number)[] {
  if (ts.isStringLiteralLike(node)) return [node.text];
  if (ts.isNumericLiteral(node)) return [Number(node.text)];
  return ts.isRegularExpressionLiteral(node) ? (node.text.match(/(?<![\\\w])\w+(?=.*\/)/g) ?? []) : [];
}
