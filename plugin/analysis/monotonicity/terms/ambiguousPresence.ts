/**
 * Refuses a component that tests both whether a named property exists and whether it is set. The proof that the order
 * of messages does not matter reads both as tests of presence, but a property may exist before it is set, as in
 * `{ done: false }`.
 *
 * Accepted, because only the value is tested:
 *
 *     private readonly flags: { done?: boolean } = { done: false };
 *     @On() finish(m: {}) { if (!this.flags.done) { this.flags.done = true; this.log.noted({ id: "done" }); } }
 *
 * Refused with this handler beside it, whose test holds from the start:
 *
 *     @On() ask(m: {}) { if ("done" in this.flags) this.seen.add("done"); }
 */
import type { Handler, Role } from "../../../model/protocol.ts";
import type { Span } from "../../../model/span.ts";
import { cellsRead, type Cell } from "../../../model/term.ts";
import type { OrderBlocker } from "../orderBlocker.ts";
import { locationOf, sameLocation } from "./locations.ts";

/** Finds the first test that a named property exists, if another condition tests its value. */
export function findAmbiguousPresence(role: Role): readonly OrderBlocker[] {
  const tests = role.handlers.flatMap((handler) => testsIn(role, handler));
  const testsOfValues = tests.filter(({ cell }) => cell.aspect === "value");
  const found = tests.find(({ cell, at }) => {
    const isOfNamedProperty = cell.aspect === "has" && at.at(-1) !== "*";
    return isOfNamedProperty && testsOfValues.some((test) => sameLocation(test.at, at));
  });
  if (found === undefined) return [];
  const { handler, span, other, cell } = found;
  return [{ kind: "not-monotone", handler, span, other, condition: { kind: "read", cell }, negated: false }];
}

/** A read of a cell by a condition. */
interface CellTest {
  readonly handler: string;
  readonly span: Span;
  /** The last effect that the condition guards. */
  readonly other: Span;
  readonly cell: Cell;
  readonly at: readonly string[];
}

function testsIn(role: Role, { name, body }: Handler): readonly CellTest[] {
  const guarded = new Map(body?.effects.flatMap((effect) => effect.guard.map((test) => [test, effect] as const)));
  return [...guarded].flatMap(([{ term, span }, effect]) =>
    cellsRead(term).map((cell) => ({ handler: name, span, other: effect.span, cell, at: locationOf(role, cell) })),
  );
}
