/** Ranks routing keys when state does not constrain the choice. Cardinality can only be estimated. */
import { type Handler, findColumn } from "../../model/protocol.ts";
import { sameTerm, termsWithin, type Term } from "../../model/term.ts";
import { narrowness, type RouteTerm } from "./keyTerms.ts";

/** Sorts keys by decreasing estimated number of values. */
export function rankByCardinality(handler: Handler, keys: readonly RouteTerm[]): readonly RouteTerm[] {
  return keys.toSorted(
    (a, b) => narrowness(handler, a) - narrowness(handler, b) || rank(handler, a) - rank(handler, b),
  );
}

/**
 * A column that keys state probably has many values. A column that must equal a fixed value, as in `if (m.view !==
 * this.view) return`, effectively has one.
 */
function rank(handler: Handler, key: RouteTerm): number {
  const { body } = handler;
  if (hasFewValues(handler, key)) return 2;
  const writes = body?.effects.flatMap((effect) => (effect.kind === "write" ? [effect.cell] : [])) ?? [];
  const cells = [...(body?.reads.map(({ cell }) => cell) ?? []), ...writes];
  return cells.some(({ keys: [first] }) => first !== undefined && sameTerm(first, key)) ? 0 : 1;
}

/**
 * Tests whether a column's type lists its values, or the handler acts only on messages in which it equals a fixed
 * value.
 */
export function hasFewValues(handler: Handler, key: Term): boolean {
  if (key.kind === "payload" && findColumn(handler, key.path)?.listed === true) return true;
  return (
    handler.body?.effects.some(({ guard }) => guard.some(({ term, negated }) => isHeldEqual(term, negated, key))) ===
    true
  );
}

function isHeldEqual(condition: Term, negated: boolean, key: Term): boolean {
  if (condition.kind !== "pure") return false;
  if (condition.name === "!") return condition.args.some((arg) => isHeldEqual(arg, !negated, key));
  if (condition.name === (negated ? "||" : "&&")) return condition.args.some((arg) => isHeldEqual(arg, negated, key));
  if (!(negated ? ["!==", "!="] : ["===", "=="]).includes(condition.name)) return false;
  const [others, same] = [false, true].map((is) => condition.args.filter((arg) => sameTerm(arg, key) === is));
  return same?.length === 1 && others?.every(isWithoutColumns) === true;
}

function isWithoutColumns(term: Term): boolean {
  return termsWithin(term).every(({ kind }) => kind !== "payload");
}
