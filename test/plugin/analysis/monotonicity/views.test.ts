/** When a handler looks at a piece of state: after how many of its effects. */
import { viewHandler } from "../../../../plugin/analysis/monotonicity/views.ts";
import type { Access } from "../../../../plugin/model/effect.ts";
import type { Aspect, Cell } from "../../../../plugin/model/term.ts";
import { cell, handler, freshSpan } from "../../../support/model.ts";

const seen = (field: string, aspect: Aspect, after: number): Access => ({
  cell: cell(field, [], aspect),
  span: freshSpan(),
  after,
});

function afterIn(reads: readonly Access[], asked: Cell): number {
  const meaning = { truth: () => undefined, equality: () => undefined };
  return viewHandler(handler("h", { reads }), { meaning, forwarded: false, parking: undefined }).after(asked);
}

test.each<[string, readonly Access[], Cell, number]>([
  ["of what is asked", [seen("a", "size", 3), seen("a", "has", 1)], cell("a", [], "size"), 3],
  ["the first time", [seen("a", "has", 3), seen("a", "has", 1)], cell("a", [], "has"), 1],
  ["of a size that is counted by listing", [seen("a", "order", 3), seen("a", "has", 1)], cell("a", [], "size"), 3],
  ["of anything there", [seen("a", "order", 3), seen("a", "value", 1)], cell("a", [], "has"), 1],
  ["not elsewhere", [seen("b", "size", 1), seen("a", "size", 3)], cell("a", [], "size"), 3],
  ["before everything, where nobody knows", [], cell("a", [], "size"), 0],
])("the observation %s", (_, reads, asked, expected) => {
  expect(afterIn(reads, asked)).toBe(expected);
});

test("an observation is itself, whatever else looks at the same place", () => {
  const [first, second] = [seen("a", "has", 1), seen("a", "has", 3)];
  expect(afterIn([first, second], second.cell)).toBe(3);
});
