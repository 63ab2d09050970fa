/** Finds a write that the class would keep without Riven, but that the rollback of a rejected request undoes. */
import type { Span } from "../../model/span.ts";
import { beyond } from "../domain/guard.ts";
import type { Activation } from "../memory/activation.ts";
import { CONTINUATION } from "../operations/continuations.ts";

/** A write, and a `throw` statement that no execution reaches without it. */
export interface UndoneWrite {
  readonly field: string;
  readonly write: Span;
  readonly thrown: Span;
}

export function findUndoneWrite({ events, exits, terms }: Activation): UndoneWrite | undefined {
  const body = events.slice(events.findIndex(({ kind }) => kind === "enter"));
  for (const [i, event] of body.entries()) {
    // Only the synchronous start of a handler is rolled back.
    if (event.kind === "inexact" && event.construct.why === CONTINUATION) break;
    if (event.kind !== "throw" || !event.explicit || !exits.some(({ span }) => span === event.span)) continue;
    for (const earlier of body.slice(0, i)) {
      if (earlier.kind !== "effect" || earlier.action.kind !== "write") continue;
      if (beyond(terms, earlier.guard, event.guard).length === 0)
        return { field: earlier.action.cell.field, write: earlier.span, thrown: event.span };
    }
  }
  return undefined;
}
