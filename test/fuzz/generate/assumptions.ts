/**
 * Generates `@Determines` assumptions. A false assumption would be the protocol's fault, not the compiler's, so every
 * sender computes the dependent column with the same function.
 */
import type { Column, Assumption, Term, Type } from "../protocolTree.ts";
import type { Random } from "./random.ts";

/** Sometimes picks a column that the key determines. */
export function pickAssumption(random: Random, key: Column, others: readonly Column[]): Assumption | undefined {
  const [to] = others.filter(({ type }) => type === "string" || type === "number");
  return to !== undefined && random.chance(0.15) ? { from: key.name, to: to.name } : undefined;
}

/** Rewrites a payload so that it satisfies the assumption. */
export function satisfyAssumption(
  assumption: Assumption | undefined,
  payload: readonly (readonly [column: string, Term])[],
): readonly (readonly [column: string, Term])[] {
  const from = payload.find(([name]) => name === assumption?.from)?.[1];
  if (assumption === undefined || from === undefined) return payload;
  return payload.map(([name, term]) => [name, name === assumption.to ? determinedValue(from, term.type) : term]);
}

function determinedValue(from: Term, type: Type): Term {
  if (type === "number")
    return { type, code: from.type === "number" ? "Math.abs(#0) % 2" : "(#0).length", args: [from] };
  return { type: "string", code: from.type === "number" ? "`v${String(#0)}`" : "`${#0}!`", args: [from] };
}
