/** Mutually exclusive conditions, and similar conditions that are not exclusive. */
import { areMutuallyExclusive } from "../../../../plugin/analysis/footprints/mutualExclusion.ts";
import type { Condition } from "../../../../plugin/model/effect.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { opaque } from "../../../support/model.ts";
import { operatorNamed } from "../../../support/operators.ts";

const KIND: Term = { kind: "payload", path: ["kind"] };
const SEEN: Term = { kind: "read", cell: { field: "seen", keys: [], aspect: "value" } };

const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const literal = (value: string | number | boolean): Term => ({ kind: "literal", value });
const is = (value: string | number | boolean, of: Term = KIND): Term => pure("===", of, literal(value));

interface Place {
  readonly start?: number;
  readonly end?: number;
  readonly negated?: boolean;
}

/** Gives each condition a distinct span by default. */
let places = 0;
function when(term: Term, place: Place = {}): Condition {
  const start = place.start ?? (places += 10);
  const end = place.end ?? start + 5;
  const span = { file: "protocol.ts", start, end, line: 1, column: start, endLine: 1, endColumn: end };
  return { term, negated: place.negated ?? false, span };
}

const BOTH = when(literal(true));

it.each<[string, Condition, Condition]>([
  ["branches of one condition", when(SEEN, { start: 3 }), when(SEEN, { start: 3, negated: true })],
  ["one value compared with two strings", when(is("a")), when(is("b"))],
  ["one value compared with two numbers", when(is(1)), when(is(2))],
  ["a clause and the default", when(is("a")), when(pure("!", pure("||", is("a"), is("b"))))],
])("proves exclusive: %s", (_what, one, other) => {
  expect(areMutuallyExclusive([BOTH, one], [BOTH, other])).toBe(true);
  expect(areMutuallyExclusive([other, BOTH], [one, BOTH])).toBe(true);
});

it.each<[string, Condition, Condition]>([
  ["the same branch", when(SEEN, { start: 3 }), when(SEEN, { start: 3 })],
  [
    "conditions whose spans share only their start",
    when(SEEN, { start: 3 }),
    when(SEEN, { start: 3, end: 9, negated: true }),
  ],
  ["the same string twice", when(is("a")), when(is("a"))],
  ["a comparison and the negation of another", when(is("a")), when(is("b"), { negated: true })],
  ["zeros of both signs", when(is(0)), when(is(-0))],
  ["constants that are neither strings nor numbers", when(is(true)), when(is(false))],
  ["state that may have changed between two reads", when(is("a", SEEN)), when(is("b", SEEN))],
  ["other comparisons", when(pure("!==", KIND, literal("a"))), when(pure("!==", KIND, literal("b")))],
  ["a negated default", when(is("a")), when(pure("!", pure("||", is("a"))), { negated: true })],
  ["a default and a negated clause", when(is("a"), { negated: true }), when(pure("!", pure("||", is("a"))))],
  ["a clause that the default does not exclude", when(is("c")), when(pure("!", pure("||", is("a"), is("b"))))],
  ["a disjunction that is not negated", when(is("a")), when(pure("?", pure("||", is("a"), is("b"))))],
  ["a negated conjunction", when(is("a")), when(pure("!", pure("&&", is("a"), SEEN)))],
])("does not prove exclusive: %s", (_what, one, other) => {
  expect(areMutuallyExclusive([BOTH, one], [BOTH, other])).toBe(false);
  expect(areMutuallyExclusive([other, BOTH], [one, BOTH])).toBe(false);
});

const SOME: Term = opaque([KIND, SEEN]);

it.each<[string, Term, Term, boolean]>([
  ["the same imprecise term", SOME, SOME, true],
  ["two separate reads", SEEN, { ...SEEN, cell: { ...SEEN.cell } }, false],
  ["different operators", pure("&&", KIND, SEEN), pure("||", KIND, SEEN), false],
  ["different numbers of operands", pure("||", KIND), pure("||", KIND, SEEN), false],
])("compares the branches of a helper that is called with %s", (_what, one, other, isOne) => {
  expect(areMutuallyExclusive([when(one, { start: 3 })], [when(other, { start: 3, negated: true })])).toBe(isOne);
});
