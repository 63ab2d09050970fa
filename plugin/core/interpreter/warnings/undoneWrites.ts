/** Finds a write that the class would keep without Riven, but that the rollback of a rejected request undoes. */
import type { Span } from "../../../model/span.ts";
import { assume, beyond, holds, type Conjunct, type Guard } from "../../domain/guard.ts";
import type { Terms } from "../../domain/terms.ts";
import type { Activation } from "../../memory/activation.ts";
import type { Event } from "../../memory/events.ts";

/** A write, and a `throw` statement that no execution reaches without it or another write. */
export interface UndoneWrite {
  readonly field: string;
  readonly write: Span;
  readonly thrown: Span;
}

export function findUndoneWrite({ events, exits, terms }: Activation): UndoneWrite | undefined {
  // The callback of a timer is executed where it is created, but runs later.
  const timers = events.flatMap(({ kind, span }) => (kind === "continues" ? [span] : []));
  const body = events
    .slice(events.findIndex(({ kind }) => kind === "enter"))
    .filter(({ stack, span }) => ![...stack, span].some((site) => timers.includes(site)));
  for (const [i, event] of body.entries()) {
    // Only the synchronous start of a handler is rolled back.
    if (isAwait(event)) break;
    if (event.kind !== "throw" || !event.explicit || !exits.some(({ span }) => span === event.span)) continue;
    // A later iteration may reach the `throw` after an `await`.
    if (event.guard.conjuncts.some(({ iteration }) => iteration !== undefined) && body.some(isAwait)) continue;
    const writes = body.slice(0, i).flatMap((earlier) => {
      if (earlier.kind !== "effect" || earlier.action.kind !== "write") return [];
      const open = beyond(terms, earlier.guard, event.guard);
      return open.some((one) => holds(terms, event.guard, one) === false)
        ? []
        : [{ field: earlier.action.cell.field, write: earlier.span, open }];
    });
    const [first] = writes.toSorted((a, b) => a.open.length - b.open.length);
    if (
      first !== undefined &&
      coverAllPaths(
        terms,
        event.guard,
        writes.map(({ open }) => open),
      )
    )
      return { field: first.field, write: first.write, thrown: event.span };
  }
  return undefined;
}

function isAwait(event: Event): boolean {
  return event.kind === "inexact" && event.sequential === "await";
}

/** Tests whether a guard implies one of several conjunctions, by distinguishing a bounded number of cases. */
function coverAllPaths(terms: Terms, guard: Guard, all: readonly (readonly Conjunct[])[], depth = 6): boolean {
  const possible = all.filter((path) => path.every((one) => holds(terms, guard, one) !== false));
  const undecided = possible.map((path) => path.find((one) => holds(terms, guard, one) === undefined));
  if (undecided.includes(undefined)) return true;
  const [test] = undecided;
  return (
    test !== undefined &&
    depth > 0 &&
    [true, false].every((negated) =>
      coverAllPaths(terms, assume(terms, guard, { ...test, negated }), possible, depth - 1),
    )
  );
}
