/** Approximates the inputs of a throw site, for which lowering produces no term. */
import type { Exact } from "../../model/exact.ts";
import type { HandlerBody, Region, ThrowSite } from "../../model/effect.ts";
import { contains, type Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";

/** Returns the terms that may decide whether an expression throws, or undefined if they are unknown. */
export function causesOfThrow(
  body: Exact<HandlerBody>,
  { span, guard, unless }: ThrowSite,
): readonly Term[] | undefined {
  if (guard === undefined) return undefined;
  const operands = unless === undefined ? [...readsIn(body, span), ...usesOf(regionAround(body.root, span))] : [unless];
  return [...guard.map(({ term }) => term), ...operands];
}

function readsIn(body: HandlerBody, place: Span): readonly Term[] {
  return body.reads.flatMap(({ cell, span }) => (contains(place, span) ? [{ kind: "read", cell }] : []));
}

/** Returns the local values that a statement uses, narrowing the payload to the columns that it reads. */
function usesOf({ uses }: Region): readonly Term[] {
  return uses.flatMap(({ binding, columns, term }): readonly Term[] => {
    if (binding === "payload" && columns !== undefined)
      return columns.map((column) => ({ kind: "payload", path: [column] }));
    return term === undefined ? [] : [term];
  });
}

/** Returns the innermost region that contains a span. */
function regionAround(region: Region, span: Span): Region {
  const inner = region.children.find((child) => contains(child.span, span));
  return inner === undefined ? region : regionAround(inner, span);
}
