/** Hand-built bodies of `const s = this.votes.get(m.id) ?? new Set(); this.votes.set(m.id, s.add(from.id))`. */
import { inferOrderSensitivity } from "../../../../plugin/analysis/monotonicity/inferOrderSensitivity.ts";
import type { Condition, Effect } from "../../../../plugin/model/effect.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { cell, column, freshSpan, handler, mapField, opaque, pure, role, sender } from "../../../support/model.ts";

const ID = column("id");
const span = freshSpan();
const access = { cell: cell("votes", [ID]), span, after: 0 };
const ENTRY: Term = { kind: "read", cell: access.cell };
const holds = (term: Term): Condition => ({ term, negated: false, span });

function blockersOf(guard: readonly Condition[], created: Term): readonly string[] {
  const write = { kind: "write", span, reads: [access] } as const;
  const effects: readonly Effect[] = [
    { ...write, id: 0, guard, operation: "add", cell: cell("votes", [ID, sender]), value: undefined },
    { ...write, id: 1, guard: [], operation: "set", cell: cell("votes", [ID]), value: pure("??", ENTRY, created) },
  ];
  const empty = handler("voted", { columns: ["id"] });
  const voted = { ...empty, body: empty.body && { ...empty.body, effects, reads: [access] } };
  const is = { kind: "state", shape: { kind: "map", value: { kind: "set" } } } as const;
  const node = role([{ ...mapField("votes", 1), is }], [voted]);
  return inferOrderSensitivity(node, { forwarded: ["voted"] }).blockers.map(({ kind }) => kind);
}

it.each([ENTRY, pure("!", pure("==", ENTRY, { kind: "literal", value: null }))])(
  "is a join if the existing set and the new set get the same element",
  (test) => {
    expect(blockersOf([holds(test)], pure("set", sender))).toEqual([]);
  },
);

it.each<[string, readonly Term[], Term]>([
  ["lacks the element", [], pure("set")],
  ["has another element too", [], pure("set", sender, ID)],
  ["has the element only under a condition", [], pure("set", pure("when", sender, ID))],
  ["has a list of the element", [], pure("set", pure("array", sender))],
  ["has an element that the existing set gets only under a condition", [ID], pure("set", sender)],
])("is no join if the new set %s", (_, conditions, created) => {
  expect(blockersOf([ENTRY, ...conditions].map(holds), created)).not.toEqual([]);
});

it("takes a condition with unknown inputs for a condition on state", () => {
  expect(blockersOf([holds(opaque([ID]))], pure("set"))).toEqual([]);
  expect(blockersOf([holds(opaque(undefined))], pure("set"))).toEqual(["not-monotone"]);
});

it("refuses a component in which any handler is only a summary", () => {
  const node = role([], [handler("a", {}), handler("b", { inexact: "recursion" })]);
  expect(inferOrderSensitivity(node, { forwarded: [] })).toMatchObject({
    blockers: [{ kind: "opaque", handler: "b", why: "recursion" }],
    parks: {},
  });
});
