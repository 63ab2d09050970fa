/** Helpers that phrase diagnostics and proofs in the protocol's own names. */
import type { StateAccess } from "../analysis/footprints/inferFootprints.ts";
import { names, quote } from "../analysis/quote.ts";
import type { Slice } from "../analysis/slicing/inferSlices.ts";
import type { Related } from "../diagnostics/diagnostic.ts";
import { findColumn, findHandler, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import type { DecouplingStep } from "./rule.ts";
import type { Split } from "./split.ts";
import { printTerm, sameTerm, subterms, type Cell, type Term } from "../model/term.ts";

const MAX_HEADLINE_LENGTH = 100;

/** Returns the first wording that fits in a headline, or else the last. List the wordings from most to least specific. */
export function headline(...wordings: readonly [string, ...string[]]): string {
  return wordings.find(({ length }) => length <= MAX_HEADLINE_LENGTH) ?? wordings.at(-1) ?? wordings[0];
}

/** Returns the headline "cannot move `subject` to `component`: reason". Long names displace the reason, then the component. */
export function cannotMove(subject: string, component: string, reason: string): string {
  const refusal = `cannot move \`${subject}\` to \`${component}\``;
  return headline(`${refusal}: ${reason}`, refusal, `cannot move \`${subject}\``);
}

/** Returns the headline for a handler from which no slice can be moved. */
export function cannotSlice(handler: string, component: string, reason: string): string {
  const refusal = `cannot move code from \`${handler}\` to \`${component}\``;
  return headline(`${refusal}: ${reason}`, refusal, `cannot move code from \`${handler}\``);
}

/** Phrases the help that corresponds to the `hold: true` fix. */
export function addHold(component: string): string {
  return `add \`hold: true\` to \`${component}\` in the plan`;
}

/** Quotes the source of an access, or the name of its field if the source is too long. */
export function quoteAccess(protocol: Protocol, access: StateAccess): string {
  return quote(protocol, access.span, access.cell.field);
}

export function verbOf(access: StateAccess): "reads" | "writes" {
  return access.write === undefined ? "reads" : "writes";
}

/** Prints a term with the parameter names of `handler`. */
export function printIn(handler: Handler | undefined, term: Term): string {
  if (term.kind === "timerKey" && handler?.trigger.kind === "after")
    return handler.trigger.key?.name ?? printTerm(term);
  const name = handler?.payload?.name;
  if (term.kind !== "payload" || name === undefined) return printTerm(term);
  const isDestructured = name.startsWith("{");
  return [...(isDestructured ? [] : [name]), ...term.path].join(".");
}

/** Returns the distinct columns that a value is computed from. */
export function columnsBehind(term: Term): readonly Term[] {
  if (term.kind === "payload" || term.kind === "sender") return [term];
  const found = subterms(term).flatMap(columnsBehind);
  return found.filter((one, i) => found.findIndex((other) => sameTerm(one, other)) === i);
}

/** Invents a value for a column, such as `ballot1`, `client1` or `7`. Equal columns get equal values. */
export function exampleOf(handler: Handler | undefined, term: Term): string {
  switch (term.kind) {
    case "payload":
      return exampleOfColumn(handler, term.path);
    case "sender": {
      const [role = "sender"] = handler?.from?.roles ?? [];
      return `${lowerFirst(role)}1`;
    }
    case "literal":
      return typeof term.value === "string" ? term.value : printTerm(term);
    case "timerKey": {
      const name = handler?.trigger.kind === "after" ? handler.trigger.key?.name : undefined;
      return `${name ?? "key"}1`;
    }
    case "element":
      return "x1";
    case "self":
    case "configuration":
    case "read":
    case "pure":
    case "record":
    case "choice":
    case "mixed":
    case "unknown":
      return printTerm(term);
  }
}

/** Prints a cell with invented keys: `votes[ballot1]`. */
export function exampleCell(handler: Handler | undefined, cell: Cell): string {
  return `\`${cell.field}${cell.keys.map((key) => `[${exampleOf(handler, key)}]`).join("")}\``;
}

/** Names an activation by its handler and an invented key: "`reserve` for sku1". */
export function exampleRun(role: Role, access: StateAccess): string {
  const handler = findHandler(role, access.handler);
  const key = access.cell.keys.find((term) => term.kind === "payload" || term.kind === "sender");
  return key === undefined ? `\`${access.handler}\`` : `\`${access.handler}\` for ${exampleOf(handler, key)}`;
}

/** Returns a related span that points at the plan's request, or none in a search without a plan. */
export function askedFor(request: Span | undefined, what: string): readonly Related[] {
  return request === undefined ? [] : [{ message: `the plan requests ${what} here`, span: request }];
}

export function lowerFirst(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}

export function upperFirst(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function exampleOfColumn(handler: Handler | undefined, path: readonly string[]): string {
  const type = findColumn(handler, path)?.type;
  if (type === "number" || type === "bigint") return "7";
  const name = path.at(-1) ?? "message";
  if (name !== "id") return `${name}1`;
  // A bare `id` is named after its owner: the id of a Ballot is ballot1.
  const owner = path.at(-2) ?? /^[A-Z][A-Za-z0-9]*$/.exec(handler?.payload?.type ?? "")?.[0] ?? "id";
  return `${lowerFirst(owner)}1`;
}

/** Returns the proof facts that every split shares: the values that each handler forwards, and the ownership of the state. */
export function describeSplit(step: DecouplingStep, { slices, receiver }: Split): readonly string[] {
  const forwards = [...new Set(slices.map(({ handler }) => handler))].map((handler) => {
    const own = slices.filter((one) => one.handler === handler).map(({ slice }) => slice);
    const values = [...new Set(own.flatMap(forwardedValues))];
    return `\`${handler}\` forwards ${values.length === 0 ? "an empty message" : names(values)} to \`${receiver.component}\`.`;
  });
  const ownership =
    step.owned.length === 0
      ? `\`${step.component}\` has no state.`
      : `Only \`${step.component}\` uses ${names(step.owned)}.`;
  return [...forwards, ownership];
}

/** Returns the source names of the values that the forward of a slice carries. */
export function forwardedValues({ live, references, hoisted }: Slice): readonly string[] {
  return [
    ...live.flatMap(({ name, columns }) => columns?.map((column) => `${name}.${column}`) ?? [name]),
    ...[...references, ...hoisted].map(({ name }) => name),
  ];
}
