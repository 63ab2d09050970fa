/** Which tests, put before a write, make it keep the largest of what comes. */
import type { Comparison, Formula } from "../../../../plugin/analysis/monotonicity/terms/formula.ts";
import { findMaximum, isKept, type Maximum } from "../../../../plugin/analysis/monotonicity/maximum.ts";
import type { Term } from "../../../../plugin/model/term.ts";

const key: Term = { kind: "payload", path: ["key"] };
const literal = (value: number | undefined): Term => ({ kind: "literal", value });
const pure = (name: string, ...args: readonly Term[]): Term => ({ kind: "pure", name, args, injective: false });
const kept = (field: string): Term => ({ kind: "read", cell: { field, keys: [key], aspect: "value" } });
const next = (name: string): Term => ({ kind: "payload", path: [name] });

const compare = (left: Term, is: Comparison, right: Term): Formula => ({
  kind: "test",
  test: { kind: "compare", left, is, right },
});
/** `!(left … right)`, which holds of nothing as well. */
const unless = (left: Term, is: Comparison, right: Term): Formula => ({
  kind: "test",
  test: { kind: "compare", left, is, right, orMissing: true },
});
const has = (field: string, negated = false, at: Term = key): Formula => ({
  kind: "test",
  test: { kind: "present", cell: { field, keys: [at], aspect: "has" }, negated },
});
const and = (...of: readonly Formula[]): Formula => ({ kind: "and", of });
const or = (...of: readonly Formula[]): Formula => ({ kind: "or", of });

/** The first part that differs is larger. */
function isLarger([first = "", ...others]: readonly string[]): Formula {
  const larger = compare(kept(first), "<", next(first));
  return others.length === 0 ? larger : or(larger, and(compare(kept(first), "===", next(first)), isLarger(others)));
}

const larger = isLarger(["a"]);
/** What is kept, if there is something around it. */
const inside = pure(
  "?:",
  { kind: "read", cell: { field: "a", keys: [], aspect: "value" } },
  kept("a"),
  literal(undefined),
);
const differs = compare(kept("a"), "!==", next("a"));

const FOUND: readonly (readonly [name: string, parts: string, test: Formula, expected: Maximum])[] = [
  ["smaller before", "a", larger, { order: [0], first: "nothing" }],
  ["not larger before", "a", compare(kept("a"), "<=", next("a")), { order: [0], first: "nothing" }],
  ["larger, the new one first", "a", compare(next("a"), ">", kept("a")), { order: [0], first: "nothing" }],
  ["unless it is smaller", "a", unless(kept("a"), "<", next("a")), { order: [0], first: "anything" }],
  [
    "unless it is smaller than nothing counts",
    "a",
    unless(pure("??", kept("a"), literal(0)), "<", next("a")),
    { order: [0], first: "larger" },
  ],
  [
    "larger, or the first",
    "a",
    or(compare(kept("a"), "===", literal(undefined)), larger),
    { order: [0], first: "anything" },
  ],
  [
    "unless it is smaller, in what may not be there",
    "a",
    unless(inside, "<", next("a")),
    { order: [0], first: "anything" },
  ],
  ["larger, or no entry yet", "a", or(has("a", true), larger), { order: [0], first: "anything" }],
  ["unless what came is smaller", "a", unless(next("a"), ">", kept("a")), { order: [0], first: "anything" }],
  [
    "at least as large, by a beginning",
    "a",
    compare(pure("??", kept("a"), literal(0)), "<=", next("a")),
    { order: [0], first: "larger" },
  ],
  [
    "another one, and not smaller",
    "a",
    and(differs, unless(kept("a"), "<=", next("a"))),
    { order: [0], first: "anything" },
  ],
  ["pairs", "a b", isLarger(["a", "b"]), { order: [0, 1], first: "nothing" }],
  ["pairs, the second part first", "a b", isLarger(["b", "a"]), { order: [1, 0], first: "nothing" }],
  [
    "pairs, by >",
    "a b",
    or(compare(next("a"), ">", kept("a")), and(compare(next("a"), "===", kept("a")), isLarger(["b"]))),
    { order: [0, 1], first: "nothing" },
  ],
  [
    "pairs, by >=",
    "a b",
    and(compare(next("a"), ">=", kept("a")), or(differs, isLarger(["b"]))),
    { order: [0, 1], first: "nothing" },
  ],
  [
    "pairs, by <=",
    "a b",
    and(compare(kept("a"), "<=", next("a")), or(differs, isLarger(["b"]))),
    { order: [0, 1], first: "nothing" },
  ],
  [
    "pairs, one of which is not there",
    "a b",
    or(has("a", true), isLarger(["a", "b"])),
    { order: [0, 1], first: "anything" },
  ],
  ["three parts", "a b c", isLarger(["a", "b", "c"]), { order: [0, 1, 2], first: "nothing" }],
];

test.each(FOUND)("a maximum: %s", (_, parts, formula, expected) => {
  expect(findMaximum(componentsOf(parts), [formula])).toEqual(expected);
});

const NONE: readonly (readonly [name: string, parts: string, test: Formula])[] = [
  ["smaller", "a", compare(kept("a"), ">", next("a"))],
  ["larger by two", "a", compare(pure("+", kept("a"), literal(1)), "<", next("a"))],
  ["larger than a function of it", "a", compare(pure("f", key, kept("a"), literal(undefined)), "<", next("a"))],
  ["larger, or after three", "a", or(compare(kept("a"), "===", literal(3)), larger)],
  ["larger, or smaller than something else", "a", or(larger, compare(kept("a"), "<", next("x")))],
  ["larger, or somewhere else there is nothing", "a", or(has("x", true), larger)],
  ["larger, or there is nothing at another key", "a", or(has("a", true, next("x")), larger)],
  ["a pair by its first part only", "a b", larger],
  // One of the two begins, and it is not said which.
  [
    "pairs, of which one part has a beginning",
    "a b",
    or(
      compare(pure("??", kept("a"), literal(0)), "<", next("a")),
      and(compare(pure("??", kept("a"), literal(0)), "===", next("a")), unless(kept("b"), "<", next("b"))),
    ),
  ],
  ["a pair by either part", "a b", or(larger, isLarger(["b"]))],
  // It is the first one that decides whether anything comes after it.
  [
    "pairs, the first of which is in order",
    "a b",
    or(and(has("a", true), compare(next("a"), ">", next("b"))), isLarger(["a", "b"])),
  ],
  ["four parts, which are too many to try", "a b c d", isLarger(["a", "b", "c", "d"])],
];

test.each(NONE)("no maximum: %s", (_, parts, formula) => {
  expect(findMaximum(componentsOf(parts), [formula])).toBeUndefined();
});

function componentsOf(parts: string): Parameters<typeof findMaximum>[0] {
  return parts.split(" ").map((field) => ({ kept: { field, keys: [key] }, next: next(field) }));
}

test("what may be null is a maximum only where no comparison is made with that", () => {
  const [part] = componentsOf("a");
  const find = (formula: Formula): Maximum | undefined =>
    part === undefined ? undefined : findMaximum([{ ...part, isOptional: true }], [formula]);
  expect(find(larger)).toBeUndefined();
  expect(find(unless(kept("a"), "<", next("a")))).toBeUndefined();
  expect(find(or(compare(kept("a"), "===", literal(undefined)), larger))).toEqual({ order: [0], first: "anything" });
  const byDefault = compare(pure("??", kept("a"), literal(0)), "<", next("a"));
  expect(find(byDefault)).toEqual({ order: [0], first: "larger" });
  expect(find(and(larger, byDefault))).toBeUndefined();
  const [first, second] = componentsOf("a b");
  const parts = first === undefined || second === undefined ? [] : [first, { ...second, isOptional: true }];
  expect(findMaximum(parts, [isLarger(["a", "b"])])).toBeUndefined();
});

test("what may be null is no maximum where somebody asks for undefined", () => {
  const [first, second] = componentsOf("a b");
  if (first === undefined || second === undefined) throw new Error("There are two.");
  const begins = compare(kept("a"), "===", literal(undefined));
  expect(findMaximum([first, { ...second, orNull: true }], [or(begins, isLarger(["a", "b"]))])).toBeUndefined();
  expect(
    findMaximum([{ ...first, orNull: true }], [or(begins, larger), unless(kept("a"), "<=", next("a"))]),
  ).toBeUndefined();
});

describe("what is kept in an entry", () => {
  const name: Term = { kind: "literal", value: "n" };
  const at = (field: string, ...keys: readonly Term[]): Term => ({
    kind: "read",
    cell: { field, keys, aspect: "value" },
  });
  const [entry, value, nothing] = [at("rows", key), at("rows", key, name), literal(undefined)];
  const place = { kept: { field: "rows", keys: [key, name] } };

  test.each<[string, Term]>([
    ["it", value],
    ["it, if there is the entry", pure("?:", entry, value, nothing)],
    ["it, or zero", pure("??", value, literal(0))],
    ["it, or what is configured", pure("??", value, { kind: "configuration", field: "limit", path: "this.limit" })],
    ["it, or less than anything", pure("??", value, pure("-", pure("Infinity")))],
  ])("is %s", (_, term) => {
    expect(isKept(term, place)).toBe(true);
  });

  test.each<[string, Term]>([
    ["it, if it is not zero", pure("?:", value, value, nothing)],
    ["it, if there is something inside", pure("?:", at("rows", key, name, name), value, nothing)],
    ["it, if there is another entry", pure("?:", at("rows", next("x")), value, nothing)],
    ["it, if there is an entry elsewhere", pure("?:", at("others", key), value, nothing)],
    ["it, if the message says so", pure("?:", key, value, nothing)],
    ["it or zero, by the entry", pure("?:", entry, value, literal(0))],
    ["another part, if there is the entry", pure("?:", entry, at("rows", key, key), nothing)],
    ["what a function makes of it", pure("f", entry, value, nothing)],
    ["it, or nothing", pure("??", value, nothing)],
    ["it, or no number", pure("??", value, pure(".NaN", pure("Number")))],
    ["it, or a quotient", pure("??", value, pure("/", literal(0), literal(0)))],
    ["it, or a difference", pure("??", value, pure("-", pure("Infinity"), pure("Infinity")))],
    ["it, or a root", pure("??", value, pure("Math.sqrt", literal(-1)))],
    ["it, or null", pure("??", value, { kind: "literal", value: null })],
    ["it, or what came", pure("??", value, key)],
  ])("is not %s", (_, term) => {
    expect(isKept(term, place)).toBe(false);
  });
});
