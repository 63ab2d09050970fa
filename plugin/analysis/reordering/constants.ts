/**
 * Collects the constants of a component for the trials that compare orders of messages, because random values would
 * rarely meet them.
 *
 *     @On() vote(m: { kind: string; voter: string }) {
 *       if (m.kind === "commit") this.voters.add(m.voter);
 *       if (this.voters.size >= 100) this.log.noted({ id: m.voter });
 *     }
 *
 * Here the trials learn to draw "commit" for the column `kind`. They also learn to replace 100 by 2, so that a few
 * messages reach the send.
 */
import type { Effect } from "../../model/effect.ts";
import { cached } from "../../model/lookUp.ts";
import { escapeTemplate, isOneOf } from "../../model/operator.ts";
import type { Role } from "../../model/protocol.ts";
import { pureForm } from "../../model/pureForm.ts";
import { termsWithin, type PureTerm, type Term } from "../../model/term.ts";
import { termsOf } from "../footprints/inferFootprints.ts";
import type { Scalar } from "./values.ts";

export interface Constants {
  readonly strings: readonly string[];
  /** Strings that the code could build. They meet its derived keys, and make its compound keys ambiguous. */
  readonly composed: readonly string[];
  readonly numbers: readonly number[];
  /** The constants with which each column is compared, by its dotted path. */
  readonly byColumn: ReadonlyMap<string, readonly Scalar[]>;
  /**
   * Moves numbers towards one in the same order, so that a few messages reach a threshold such as 100 or a ratio such
   * as 0.2.
   */
  readonly shrunk: ReadonlyMap<number, number>;
}

export function constantsOf({ handlers, fields }: Role): Constants {
  const effects = handlers.flatMap(({ body }): readonly Effect[] => body?.effects ?? []);
  const initial = fields.flatMap((field) => (field.is.kind === "state" ? termsWithin(field.initial) : []));
  const terms = termsWithin({
    kind: "pure",
    op: "array",
    args: [...effects.flatMap(termsOf), ...initial],
    injective: false,
  });
  const literals = [...new Set(terms.flatMap((term) => (term.kind === "literal" ? [literalOf(term)] : [])))];
  const numbers = literals.filter((value): value is number => Number.isFinite(value)).sort((a, b) => a - b);
  const applications = terms.filter((term) => term.kind === "pure");
  // A computed key may meet a property of a stored record.
  const storedProperties = effects.flatMap(termsStoredBy).flatMap(propertiesOf);
  return {
    strings: [...new Set([...literals.filter((value) => typeof value === "string"), ...storedProperties])],
    composed: composeStrings(applications),
    numbers,
    byColumn: constantsByColumn(applications),
    shrunk: shrink(numbers, initial),
  };
}

function termsStoredBy(effect: Effect): readonly Term[] {
  return effect.kind === "write" && effect.value ? termsWithin(effect.value) : [];
}

function propertiesOf(term: Term): readonly string[] {
  return term.kind === "record" ? Object.keys(term.fields) : [];
}

/** Fills the holes of each template and concatenation with "1", and puts each separator between two of them. */
function composeStrings(applications: readonly PureTerm[]): readonly string[] {
  const composed = new Set<string>();
  for (const term of applications) {
    const form = pureForm(term);
    const texts = form?.kind === "template" ? form.texts.map(escapeTemplate) : [];
    for (const text of texts.slice(1, -1)) composed.add(`1${text}1`);
    if (texts.length > 0) composed.add(texts.join("1"));
    const parts = term.args.map((arg) => (arg.kind === "literal" ? literalOf(arg) : undefined));
    if (isOneOf(term.op, ["+", ".join"]) && parts.some((part) => typeof part === "string")) {
      composed.add(parts.map((part) => part ?? "1").join(""));
      composed.add(`1${parts.join("")}1`);
    }
  }
  return [...composed];
}

function constantsByColumn(applications: readonly PureTerm[]): Constants["byColumn"] {
  const byColumn = new Map<string, Scalar[]>();
  for (const term of applications) {
    const column = term.args.find((arg) => arg.kind === "payload");
    const constant = term.args.find((arg) => arg.kind === "literal");
    if (column !== undefined && constant !== undefined && isOneOf(term.op, ["===", "!==", "==", "!="]))
      cached(byColumn, column.path.join("."), () => []).push(literalOf(constant));
  }
  return byColumn;
}

function shrink(ascending: readonly number[], initial: readonly Term[]): Constants["shrunk"] {
  // A threshold stays above the size of every initial collection.
  const floor = Math.max(1, ...initial.map((term) => propertiesOf(term).length));
  const fractions = ascending.filter((number) => number > 0 && number < 1);
  const thresholds = ascending.filter((number) => number > floor);
  return new Map([
    ...fractions.map((fraction, i) => [fraction, (i + 1) / (i + 2)] as const),
    ...thresholds.map((threshold, i) => [threshold, floor + 1 + i] as const),
  ]);
}

/** Returns the value of a literal. A bigint is represented by a number. */
export function literalOf({ value }: Extract<Term, { readonly kind: "literal" }>): Scalar {
  return typeof value === "object" && value !== null ? Number(value.bigint) : value;
}
