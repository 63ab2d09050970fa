/**
 * Finds the statement that an author must change, when a refusal is about a value or an access that shows up elsewhere.
 *
 * If this send is refused for its maximum, the origin is the declaration of `most`:
 *
 *     @On() report(_: {}, from: Ref<Client>) {
 *       const most = Math.max(...this.rows.values());
 *       from.counted({ n: most });
 *     }
 *
 * `from.counted({ n: Math.max(...this.rows.values()) })` has no other origin than the send itself.
 */
import { sortOf } from "../../model/comprehension.ts";
import type { HandlerBody, Region } from "../../model/effect.ts";
import { contains, type Span } from "../../model/span.ts";
import { sameTerm, termsWithin, type Cell, type Term } from "../../model/term.ts";

/**
 * Finds the last statement that gave an offending value to a local variable on which an effect depends. Returns
 * undefined if the effect computes that value itself.
 */
export function originOf({ root }: HandlerBody, id: number, offends: (value: Term) => boolean): Span | undefined {
  const path = pathTo(root, ({ effects }) => effects.includes(id));
  // A function has names of its own, so the search stays in the innermost helper.
  const innermostCall = path.findLastIndex(({ kind }) => kind === "call");
  const around = path.slice(Math.max(0, innermostCall));
  const use = around
    .at(-1)
    ?.uses.find(({ binding, term }) => binding === "variable" && term !== undefined && offends(term));
  if (use === undefined) return undefined;
  const gives = ({ kind, declares, assigns, changes }: Region): boolean =>
    [...(kind === "statement" ? declares : []), ...assigns, ...changes].includes(use.name);
  const earlier = around.flatMap(({ children }, i) =>
    children.slice(0, children.findIndex((child) => child === around[i + 1]) + 1).slice(0, -1),
  );
  const findsItOffending = ({ uses }: Region): boolean =>
    uses.some(({ name, term }) => name === use.name && term !== undefined && offends(term));
  const statement = earlier.findLast((region) => gives(region) && !findsItOffending(region));
  return (
    statement && pathTo(statement, (region) => contains(statement.span, region.span) && gives(region)).at(-1)?.span
  );
}

/** Finds the template or the comparator that a term stands for. */
export function expressionOf({ expressions = [] }: HandlerBody, term: Term): Span | undefined {
  return expressions.find((expression) => expression.term === term || sameTerm(expression.term, term))?.span;
}

/** Finds the comparator of the outermost sort in a collection. */
export function comparatorOf(body: HandlerBody, collection: Term): Span | undefined {
  const [comparison] = termsWithin(collection).flatMap((term) => sortOf(term)?.comparison ?? []);
  return comparison && expressionOf(body, comparison);
}

/** Finds the handler's own statement that accesses a cell, directly or through helpers. */
export function statementAccessing({ root, effects }: HandlerBody, cell: Cell): Span | undefined {
  const write = effects.find((effect) => effect.kind === "write" && effect.cell === cell);
  const accesses = (region: Region): boolean =>
    contains(root.span, region.span) &&
    (region.reads.some((read) => read.cell === cell) || region.effects.some((id) => id === write?.id));
  return pathTo(root, accesses).slice(1).at(-1)?.span;
}

/** Lists a region, its last child that passes a test, and so on. */
export function pathTo(region: Region, holds: (child: Region) => boolean): readonly Region[] {
  const child = region.children.findLast(holds);
  return [region, ...(child === undefined ? [] : pathTo(child, holds))];
}
