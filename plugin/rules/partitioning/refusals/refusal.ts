/**
 * The form that all refusals of a partitioning share, and helpers that quote keys in them. This file decides nothing:
 * it turns the text from another file of this folder into a diagnostic with the headline "cannot partition `main`: …".
 */
import { printKey } from "../../../analysis/keys/keyTerms.ts";
import { forwardedColumns } from "../../../analysis/slicing/forwardedColumns.ts";
import type { Code } from "../../../diagnostics/catalog.ts";
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, PlanEdit, Related } from "../../../diagnostics/diagnostic.ts";
import { findHandler } from "../../../model/protocol.ts";
import type { Provenance } from "../../../model/provenance.ts";
import type { Span } from "../../../model/span.ts";
import { type Term, termsWithin } from "../../../model/term.ts";
import { printTerm } from "../../../model/printTerm.ts";
import type { PartitioningStep } from "../../rule.ts";
import { requestedAt, headline } from "../../wording.ts";

/** The text of one partitioning diagnostic. */
export interface PartitioningRefusal {
  readonly code: Code;
  /**
   * Completes the headline "cannot partition `main`: ". The headline omits it if it does not fit, so the label and
   * notes must suffice.
   */
  readonly summary: string;
  /** The routing key that was tried, if the refusal depends on it. */
  readonly route?: Term | undefined;
  readonly span: Span;
  readonly label: string;
  /** How the blocking fact came about. `span` is one of its steps. */
  readonly path?: Provenance;
  readonly related?: readonly Related[];
  readonly scenario: readonly string[];
  readonly help: string;
  readonly planEdits?: readonly PlanEdit[];
}

/** Creates the diagnostic for a refusal. `request` points at the place in the plan that asks for the partitioning. */
export function refuse(
  step: PartitioningStep,
  { code, summary, route, span, label, path = [], related = [], scenario, help, planEdits }: PartitioningRefusal,
  request: readonly Related[] = requestedAt(step.by?.span ?? step.request, "the partitioning"),
): Diagnostic {
  const subject = `cannot partition \`${step.component}\``;
  const rename = (text: string): string =>
    generatedNames(step).reduce((result, [name, written]) => result.replaceAll(`\`${name}\``, written), text);
  const isPart = route !== undefined && requestsTuple(step);
  const isColumn = route?.kind === "payload" || route?.kind === "sender";
  const byKey = isColumn && !isPart ? `${subject} by ${rename(quoteKey(route))}` : subject;
  const notes = isPart
    ? [
        `${quoteKey(route)} is one part of the routing key. Messages that differ in any part may go to different partitions.`,
      ]
    : [];
  const reason = rename(summary);
  const message = headline(
    `${byKey}: ${reason}`,
    `${subject}: ${reason}`,
    byKey,
    subject,
    "cannot partition this component",
  );
  return createDiagnostic(code, message, span, {
    label: rename(label),
    path: path.map((link) => ({ what: rename(link.what), span: link.span })),
    related: [...related.map((note) => ({ ...note, message: rename(note.message) })), ...request],
    scenario: [...notes, ...scenario].map(rename),
    help: rename(help),
    planEdits,
  });
}

/** Tests whether the plan asks for a key of several parts, of which a refusal concerns one. */
export function requestsTuple({ by }: PartitioningStep): boolean {
  if (by === undefined) return false;
  const keys = by.kind === "everywhere" ? [by.key] : Object.values(by.keys);
  return keys.some((key) => key.length > 1);
}

/** Pairs the generated names of fragments and forwarded locals with words that users find in their source. */
function generatedNames({ original, fragments }: PartitioningStep): readonly (readonly [string, string])[] {
  return fragments.flatMap((forward) => {
    const handler = findHandler(original, forward.handler);
    const locals = (handler === undefined ? [] : forwardedColumns(handler, forward))
      .filter(({ column, carrier }) => column.path.join() !== carrier)
      .map(({ column, carrier }) => [column.path.join(), `the local \`${carrier}\``] as const);
    return [[forward.name, `\`${forward.handler}\``] as const, ...locals];
  });
}

/** Quotes a key as a plan would name it. A template literal brings its own backquotes. */
export function quoteKey(key: Term): string {
  const text = printKey(key);
  return /^`[^`]*`$/.test(text) ? text : `\`${text}\``;
}

/** Quotes the plan option that routes by a key: `by: "name"` or `by: (m) => m.name.toLowerCase()`. */
export function quoteByOption(key: Term): string {
  return `\`by: ${printByOption(key)}\``;
}

/** Prints the value of that option. */
export function printByOption(key: Term): string {
  if (key.kind === "payload" || key.kind === "sender") return `"${printKey(key)}"`;
  const parameters = termsWithin(key).some(({ kind }) => kind === "sender") ? "(m, from)" : "(m)";
  return `${parameters} => ${printTerm(key)}`;
}

const MAX_KEY_LENGTH = 50;

/** Tests whether a key is short enough to read in a sentence, and has no backquotes that would garble the quotation. */
export function isQuotable(key: Term): boolean {
  const quoted = quoteKey(key);
  return quoted.length <= MAX_KEY_LENGTH && !quoted.slice(1, -1).includes("`");
}

/** Labels a throw site. A `throw` statement needs no reason. */
export function labelThrow(why: string): string {
  return why.startsWith("this throws") ? "this throws" : `this may throw: ${why}`;
}

/** Claims that a field has initial entries only if the compiler has seen them. */
export function describeInitialEntries({ field, isKnown }: { field: string; isKnown: boolean }): string {
  return isKnown ? `\`${field}\` does not start empty` : `the compiler cannot see whether \`${field}\` starts empty`;
}
