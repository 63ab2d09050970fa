/** Which of several keys spreads best where state does not decide about it: how many values a column has can only be guessed. */
import type { Handler } from "../../model/protocol.ts";
import { sameTerm, subterms, type Term } from "../../model/term.ts";
import { narrowness, type RouteTerm } from "./keyTerms.ts";

/** The keys, the one first that is likely to have the most values. */
export function rankByCardinality(handler: Handler, keys: readonly RouteTerm[]): readonly RouteTerm[] {
  return keys.toSorted(
    (a, b) => narrowness(handler, a) - narrowness(handler, b) || rank(handler, a) - rank(handler, b),
  );
}

/** What state is kept by has many values; what has to be equal to one thing (`if (m.view !== this.view) return`) has that one. */
function rank({ body }: Handler, key: RouteTerm): number {
  const guards = body?.effects.flatMap(({ guard }) => guard.map(({ term }) => term)) ?? [];
  if (guards.some((guard) => isHeldEqual(guard, key))) return 2;
  const writes = body?.effects.flatMap((effect) => (effect.kind === "write" ? [effect.cell] : [])) ?? [];
  const cells = [...(body?.reads.map(({ cell }) => cell) ?? []), ...writes];
  return cells.some(({ keys: [first] }) => first !== undefined && sameTerm(first, key)) ? 0 : 1;
}

function isHeldEqual(condition: Term, key: Term): boolean {
  if (condition.kind !== "pure" || !["===", "!==", "==", "!="].includes(condition.name)) return false;
  const [others, same] = [false, true].map((is) => condition.args.filter((arg) => sameTerm(arg, key) === is));
  return same?.length === 1 && others?.every(isWithoutColumns) === true;
}

function isWithoutColumns(term: Term): boolean {
  return term.kind !== "payload" && subterms(term).every(isWithoutColumns);
}
