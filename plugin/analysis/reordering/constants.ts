/** Collects the constants of a component, because random values would rarely meet them. */
import type { Effect } from "../../model/effect.ts";
import { cached } from "../../model/lookUp.ts";
import { escapeTemplate, isOneOf } from "../../model/operator.ts";
import type { Role } from "../../model/protocol.ts";
import { pureForm } from "../../model/pureForm.ts";
import { termsWithin, type Term } from "../../model/term.ts";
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
   * Moves numbers towards one in the same order, so that a few messages reach a threshold such as 100 or a share such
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
  const numbers = literals.filter((one): one is number => Number.isFinite(one)).sort((a, b) => a - b);
  const byColumn = new Map<string, Scalar[]>();
  const composed = new Set<string>();
  for (const term of terms) {
    if (term.kind !== "pure") continue;
    const form = pureForm(term);
    const texts = form?.kind === "template" ? form.texts.map(escapeTemplate) : [];
    for (const text of texts.slice(1, -1)) composed.add(`1${text}1`);
    if (texts.length > 0) composed.add(texts.join("1"));
    const parts = term.args.map((arg) => (arg.kind === "literal" ? literalOf(arg) : undefined));
    if (isOneOf(term.op, ["+", ".join"]) && parts.some((part) => typeof part === "string")) {
      composed.add(parts.map((part) => part ?? "1").join(""));
      composed.add(`1${parts.join("")}1`);
    }
    const column = term.args.find((arg) => arg.kind === "payload");
    const constant = term.args.find((arg) => arg.kind === "literal");
    if (column !== undefined && constant !== undefined && isOneOf(term.op, ["===", "!==", "==", "!="]))
      cached(byColumn, column.path.join("."), () => []).push(literalOf(constant));
  }
  // A threshold stays above the size of every initial collection.
  const floor = Math.max(1, ...initial.map((one) => (one.kind === "record" ? Object.keys(one.fields).length : 0)));
  const fractions = numbers.filter((one) => one > 0 && one < 1);
  // A computed key may meet a property of a stored record.
  const stored = effects.flatMap((effect) =>
    effect.kind === "write" && effect.value ? termsWithin(effect.value) : [],
  );
  const namesIn = (term: Term): readonly string[] => (term.kind === "record" ? Object.keys(term.fields) : []);
  return {
    strings: [...new Set([...literals.filter((one) => typeof one === "string"), ...stored.flatMap(namesIn)])],
    composed: [...composed],
    numbers,
    byColumn,
    shrunk: new Map([
      ...fractions.map((one, i) => [one, (i + 1) / (i + 2)] as const),
      ...numbers.filter((one) => one > floor).map((one, i) => [one, floor + 1 + i] as const),
    ]),
  };
}

/** Returns the value of a literal. A bigint is represented by a number. */
export function literalOf({ value }: Extract<Term, { readonly kind: "literal" }>): Scalar {
  return typeof value === "object" && value !== null ? Number(value.bigint) : value;
}
