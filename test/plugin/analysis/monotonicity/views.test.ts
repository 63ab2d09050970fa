/** Tests the number of effects that precede a read. */
import type { Exact } from "../../../../plugin/model/exact.ts";
import type { Handler } from "../../../../plugin/model/protocol.ts";
import { viewHandler } from "../../../../plugin/analysis/monotonicity/views.ts";
import type { Access } from "../../../../plugin/model/effect.ts";
import { simplify } from "../../../../plugin/analysis/monotonicity/terms/normaliseTerms.ts";
import { cellsRead, type Aspect, type Cell, type Term } from "../../../../plugin/model/term.ts";
import { cell, handler, freshSpan } from "../../../support/model.ts";
import { operatorNamed } from "../../../support/operators.ts";

const seen = (field: string, aspect: Aspect, after: number): Access => ({
  cell: cell(field, [], aspect),
  span: freshSpan(),
  after,
});

function afterIn(reads: readonly Access[], asked: Cell): number {
  const meaning = { truth: () => undefined, equality: () => undefined, mayHoldNothing: () => false };
  return viewHandler(handler("h", { reads }) as Exact<Handler>, { meaning, parking: undefined }).after(asked);
}

test.each<[string, readonly Access[], Cell, number]>([
  ["with the same aspect", [seen("a", "size", 3), seen("a", "has", 1)], cell("a", [], "size"), 3],
  ["the earliest of several", [seen("a", "has", 3), seen("a", "has", 1)], cell("a", [], "has"), 1],
  ["with any aspect", [seen("a", "order", 3), seen("a", "value", 1)], cell("a", [], "has"), 1],
  ["not of another cell", [seen("b", "size", 1), seen("a", "size", 3)], cell("a", [], "size"), 3],
  ["before all effects if unknown", [], cell("a", [], "size"), 0],
])("locates a read: %s", (_, reads, asked, expected) => {
  expect(afterIn(reads, asked)).toBe(expected);
});

test("distinguishes a read from other reads of the same cell", () => {
  const [first, second] = [seen("a", "has", 1), seen("a", "has", 3)];
  expect(afterIn([first, second], second.cell)).toBe(3);
});

test.each([1, 3])("locates the length of a copy at its listing, after %d effects", (after) => {
  const listing = seen("a", "order", after);
  const member: Term = { kind: "element", loop: 0, of: { kind: "read", cell: listing.cell } };
  const apply = (name: string, ...args: Term[]): Term => ({
    kind: "pure",
    op: operatorNamed(name, args.length),
    args,
    injective: false,
  });
  const length = simplify(apply(".length", apply("array", apply("when", member, apply("each", member)))));
  const reads = [listing, seen("a", "size", 2), seen("a", "has", 0)];
  expect(cellsRead(length).map((one) => [one.aspect, afterIn(reads, one)])).toEqual([["size", after]]);
});
