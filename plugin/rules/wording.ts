/**
 * Helpers that phrase diagnostics and proofs in the protocol's own names.
 *
 * This file decides nothing.
 */
import type { StateAccess } from "../analysis/footprints/inferFootprints.ts";
import { names } from "../analysis/quote.ts";
import type { Slice } from "../analysis/slicing/inferSlices.ts";
import type { Related } from "../diagnostics/diagnostic.ts";
import type { Component } from "../model/component.ts";
import { distinct } from "../model/lists.ts";
import type { Handler } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import type { Span } from "../model/span.ts";
import type { DecouplingStep } from "./rule.ts";
import type { Split } from "./split.ts";
import { sameTerm, termsWithin, type Term } from "../model/term.ts";
import { printTerm } from "../model/printTerm.ts";
import type { Ambiguity } from "../analysis/dependencies/compoundKeys.ts";

const MAX_HEADLINE_LENGTH = 100;

/**
 * Returns the first wording that fits in a headline, or else the last. List the wordings from most to least specific.
 */
export function headline(...wordings: readonly [string, ...string[]]): string {
  return wordings.find(({ length }) => length <= MAX_HEADLINE_LENGTH) ?? wordings.at(-1) ?? wordings[0];
}

/**
 * Returns the headline "cannot move `subject` to `component`: reason". Long names displace the reason, then the
 * component.
 */
export function cannotMove(subject: string, component: string, reason: string): string {
  const refusal = `cannot move \`${subject}\` to \`${component}\``;
  return headline(`${refusal}: ${reason}`, refusal, `cannot move \`${subject}\``);
}

/** Returns the headline for a handler from which no slice can be moved. */
export function cannotSlice(handler: string, component: string, reason: string): string {
  const refusal = `cannot move code from \`${handler}\` to \`${component}\``;
  return headline(`${refusal}: ${reason}`, refusal, `cannot move code from \`${handler}\``);
}

export function neededInBoth(field: string, component: string, other: string): string {
  const brief = `two components would need \`${field}\``;
  return headline(`\`${field}\` would be needed in both \`${component}\` and \`${other}\``, brief);
}

/** The help for a key that is the only parameter of its handler, and whose type also admits objects. */
export function typeSoleParameter(name: string): string {
  return `give \`${name}\` a primitive type, or a constraint such as \`K extends string\`, and then run \`riven check --fix\`.`;
}

export function verbOf(access: StateAccess): "reads" | "writes" | "uses" {
  if (access.isDrawn === true) return "uses";
  return access.write === undefined ? "reads" : "writes";
}

/** Prints a column of a message with the parameter names of `handler`. */
export function printColumn(handler: Handler | undefined, term: Term): string {
  const name = handler?.payload?.name;
  if (term.kind !== "payload" || term.forwarded === true || name === undefined) return printTerm(term);
  const isDestructured = name.startsWith("{");
  return [...(isDestructured ? [] : [name]), ...term.path].join(".");
}

/** Returns the distinct columns that a value is computed from. */
export function columnsBehind(term: Term): readonly Term[] {
  const found = termsWithin(term).filter(({ kind }) => kind === "payload" || kind === "sender");
  return distinct(found, sameTerm);
}

/** Returns a related span that points at the plan's request, or none in a search without a plan. */
export function requestedAt(request: Span | undefined, what: string): readonly Related[] {
  return relatedAt(request, `the plan requests ${what} here`);
}

/** Returns a related span that points at a component in the plan. */
export function requestOf(
  { plan }: { readonly plan: RequestedPlan },
  { name }: Pick<Component, "name">,
): readonly Related[] {
  return requestedAt(plan.components.find((request) => request.name === name)?.moves?.[0]?.span, `\`${name}\``);
}

/** Returns a related span, or none if the span is unknown. */
export function relatedAt(span: Span | undefined, message: string): readonly Related[] {
  return span === undefined ? [] : [{ message, span }];
}

/**
 * Returns the proof facts that every split shares: the values that each handler forwards, and the ownership of the
 * state.
 */
export function describeSplit(step: DecouplingStep, { slices, receiver }: Split): readonly string[] {
  const forwards = [...new Set(slices.map(({ handler }) => handler))].map((handler) => {
    const own = slices.filter((forwarded) => forwarded.handler === handler).map(({ slice }) => slice);
    const values = [...new Set(own.flatMap(forwardedValues))];
    const replies = own.some(({ yields }) => yields) ? ", which replies to the asker" : "";
    return `\`${handler}\` forwards ${values.length === 0 ? "an empty message" : names(values)} to \`${receiver.component}\`${replies}.`;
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

/** Says how two messages can have the same compound key, and how to prevent it. */
export const AMBIGUITIES: Record<Ambiguity, { readonly collision: string; readonly help: string }> = {
  "two-strings": {
    collision:
      'nothing marks where one string ends, because either may contain any separator: "a/b" and "c" give the same key as "a" and "b/c"',
    help: "build the key with `JSON.stringify([a, b])`, with equally many elements in all keys of the collection",
  },
  "no-separator": {
    collision: "no separator marks where a segment ends, so 1 and 23 give the same key as 12 and 3",
    help: "separate the segments with a character that numbers do not contain, such as `/`",
  },
  type: {
    collision: 'the key does not record types, so 1 and "1" give the same key',
    help: "give each column a single primitive type",
  },
  "number-in-json": {
    collision: "JSON writes both Infinity and -Infinity as null, so they give the same key",
    help: "build the key with a template literal and a separator such as `/`",
  },
};
