/**
 * A named property may exist before it is set, as in `{ done: false }`. The analysis reads both `"done" in entry` and
 * `entry.done` as tests of presence, so a component must not use both for one property.
 */
import type { Role } from "../../../model/protocol.ts";
import { cellsRead } from "../../../model/term.ts";
import type { OrderBlocker } from "../orderBlocker.ts";
import { locationOf, sameLocation } from "./locations.ts";

/** Finds the first test that a named property exists, if another condition tests its value. */
export function findAmbiguousPresence(role: Role): readonly OrderBlocker[] {
  const tests = role.handlers.flatMap(({ name, body }) => {
    const guarded = new Map(body?.effects.flatMap((effect) => effect.guard.map((one) => [one, effect] as const)));
    return [...guarded].flatMap(([{ term, span }, effect]) =>
      cellsRead(term).map((cell) => ({ handler: name, span, other: effect.span, cell, at: locationOf(role, cell) })),
    );
  });
  const found = tests.find(
    ({ cell, at }) =>
      cell.aspect === "has" &&
      at.at(-1) !== "*" &&
      tests.some((one) => one.cell.aspect === "value" && sameLocation(one.at, at)),
  );
  if (found === undefined) return [];
  const { handler, span, other, cell } = found;
  return [{ kind: "not-monotone", handler, span, other, condition: { kind: "read", cell }, negated: false }];
}
