import { comprehensionOf, tupleOf } from "../../../plugin/model/comprehension.ts";
import type { Term } from "../../../plugin/model/term.ts";
import { printTerm } from "../../../plugin/model/printTerm.ts";
import { cell, column, pure } from "../../support/model.ts";

const [A, B] = [column("a"), column("b")];
const KEY: Term = { kind: "element", loop: 1, of: { kind: "read", cell: cell("log", [], "order") } };
const TAG: Term = { kind: "element", loop: 2, of: column("tags") };
const ENTRY: Term = { kind: "read", cell: cell("log", [KEY]) };
const each = (variable: Term): Term => pure("each", variable);
const KEYS = pure("array", pure("when", KEY, each(KEY)));
const SORTED = pure(".toSorted", KEYS, pure("-", A, B));

it("separates the loops, conditions and sorting of an item", () => {
  expect(comprehensionOf(pure("set", A, pure("when", ENTRY, SORTED, each(KEY), B, each(TAG))))).toEqual({
    kind: "set",
    items: [
      { element: A, loops: [], conditions: [], sorted: [] },
      { element: ENTRY, loops: [KEY, TAG], conditions: [B], sorted: [SORTED] },
    ],
  });
});

it.each<[string, Term, readonly Term[] | undefined]>([
  ["a list that holds a list", pure("array", A, KEYS), [A, KEYS]],
  ["an entry", pure("entry", A, B), [A, B]],
  ["a list with a conditional element", pure("array", pure("when", A, B), B), undefined],
  ["a list with a loop", KEYS, undefined],
  ["a set", pure("set", A), undefined],
])("knows the positions in %s only if they are fixed", (_, term, expected) => {
  expect(tupleOf(term)).toEqual(expected);
});

it.each<[string, Term]>([
  ["[m.a, m.b]", pure("array", A, B)],
  ["new Set()", pure("set")],
  ["new Set([m.a if m.b])", pure("set", pure("when", A, B))],
  ["[log[x] for x in log if x > m.a]", pure("array", pure("when", ENTRY, each(KEY), pure(">", KEY, A)))],
  [
    "new Map([[x2, log[x]] for x in log for x2 of m.tags])",
    pure("map", pure("when", pure("entry", TAG, ENTRY), each(KEY), each(TAG))),
  ],
  ["[x for x in log].toSorted(…)", SORTED],
  ["[log[x] for x in log in sorted order]", pure("array", pure("when", ENTRY, SORTED, each(KEY)))],
])("prints %s", (text, term) => {
  expect(printTerm(term)).toBe(text);
});
