/** Finds a write that the class would keep without Riven, but that the rollback of a rejected request undoes. */
import type { Span } from "../../../model/span.ts";
import { termsWithin, type Term } from "../../../model/term.ts";
import { assume, beyond, decide, holds, type Conjunct, type Guard } from "../../domain/guard.ts";
import type { Terms } from "../../domain/terms.ts";
import { PRIVATE_MEMBER } from "../../ir/ir.ts";
import type { Activation } from "../../memory/activation.ts";
import type { Event } from "../../memory/events.ts";

/** A write and a later failure. */
export interface UndoneWrite {
  readonly field: string;
  readonly write: Span;
  /** A `throw` statement, or a call that rejects the handler's result. */
  readonly thrown: Span;
  /** One of the two never happens without the other. Otherwise the analysis only cannot exclude that both happen. */
  readonly isCertain: boolean;
}

export function findUndoneWrite(run: Activation): UndoneWrite | undefined {
  const { events } = run.log;
  const { exits } = run.control;
  const { rejections, terms } = run;
  // The callback of a timer is executed where it is created, but runs later.
  const timers = events.flatMap(({ kind, span }) => (kind === "continues" ? [span] : []));
  const isInBody = ({ stack, span }: Pick<Event, "stack" | "span">): boolean =>
    ![...stack, span].some((site) => timers.includes(site));
  const start = events.findIndex(({ kind }) => kind === "enter");
  const waits = events.slice(start).filter(isInBody).some(isAwait);
  const thrown = events.flatMap((event, after) =>
    event.kind === "throw" && event.explicit && exits.some(({ span }) => span === event.span)
      ? [{ ...event, after }]
      : [],
  );
  let possible: UndoneWrite | undefined;
  for (const { guard, span, after } of [...thrown, ...rejections].filter(isInBody)) {
    const before = events.slice(start, after).filter(isInBody);
    // Only the synchronous start of a handler is rolled back. A later iteration may reach the failure after an `await`.
    if (before.some(isAwait) || (waits && guard.conjuncts.some(({ iteration }) => iteration !== undefined))) continue;
    // The rejection of one `async` function reaches another only after the synchronous start.
    if (events.slice(0, after).filter(isAsyncCall).length > 1) continue;
    const writes = before.flatMap((earlier) => {
      if (earlier.kind !== "effect" || earlier.action.kind !== "write") return [];
      // A `#` member is an error anyway, and its key is not meant for users.
      if (earlier.action.cell.field.includes(PRIVATE_MEMBER)) return [];
      if (findsNoEntry(run, earlier, guard)) return [];
      const open = beyond(terms, earlier.guard, guard);
      const fails = guard.conjuncts.map(({ term, negated }) => [evaluate(terms, earlier.guard, term), negated]);
      const isDoomed = fails.every(([truth, negated]) => truth === !negated);
      return open.some((one) => holds(terms, guard, one) === false) ||
        fails.some(([truth, negated]) => truth === negated)
        ? []
        : [{ field: earlier.action.cell.field, write: earlier.span, open, isDoomed }];
    });
    const paths = writes.map(({ open }) => open);
    const found =
      writes.find(({ isDoomed }) => isDoomed) ??
      (coverAllPaths(terms, guard, paths) ? writes.toSorted((a, b) => a.open.length - b.open.length)[0] : undefined);
    if (found !== undefined) return { field: found.field, write: found.write, thrown: span, isCertain: true };
    const [first] = writes;
    possible ??= first && { field: first.field, write: first.write, thrown: span, isCertain: false };
  }
  return possible;
}

/**
 * Tests whether a failure requires an entry to be absent before its deletion, which then changes nothing, or after it has been
 * stored. `if (!map.delete(key)) throw …` is such a failure.
 */
function findsNoEntry(
  { log: { events }, terms }: Activation,
  { id, action }: Extract<Event, { kind: "effect" }>,
  guard: Guard,
): boolean {
  if (action.kind !== "write") return false;
  const { field, keys } = action.cell;
  const reads = guard.conjuncts.flatMap(({ term }) => termsWithin(term)).filter((term) => term.kind === "read");
  return reads.some((read) => {
    const { cell } = read;
    const isSame =
      cell.field === field && cell.keys.length === keys.length && cell.keys.every((key, i) => key === keys[i]);
    if (!isSame || keys.length === 0 || decide(terms, guard, read) !== false) return false;
    const isBefore = events.some(
      (one) => one.kind === "read" && one.access.cell === cell && (one.access.after ?? 0) <= id,
    );
    // An entry that is a primitive may be present and falsy.
    const isAbsent = cell.aspect === "has" || (cell.aspect === "value" && read.gives === undefined);
    return isAbsent && isBefore === (action.operation === "delete");
  });
}

/** Decides a test, also if it is the result of a method with several `return` statements. */
function evaluate(terms: Terms, guard: Guard, test: Term): boolean | undefined {
  const [condition, yes, no] = test.kind === "pure" && test.name === "?:" ? test.args : [];
  const taken = condition && decide(terms, guard, condition);
  const side = taken === undefined ? undefined : taken ? yes : no;
  return side === undefined ? decide(terms, guard, test) : evaluate(terms, guard, side);
}

function isAwait(event: Event): boolean {
  return event.kind === "inexact" && event.sequential === "await";
}

function isAsyncCall(event: Event): boolean {
  return event.kind === "inexact" && event.sequential === "async";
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
