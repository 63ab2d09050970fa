import type { Comparison, Formula } from "../../../../plugin/analysis/monotonicity/terms/formula.ts";
import { findMaximum, isStoredValue, type Maximum } from "../../../../plugin/analysis/monotonicity/maximum.ts";
import type { Term } from "../../../../plugin/model/term.ts";

const key: Term = { kind: "payload", path: ["key"] };
const literal = (value: number | undefined): Term => ({ kind: "literal", value });
const pure = (name: string, ...args: readonly Term[]): Term => ({ kind: "pure", name, args, injective: false });
const stored = (field: string): Term => ({ kind: "read", cell: { field, keys: [key], aspect: "value" } });
const next = (name: string): Term => ({ kind: "payload", path: [name] });

const compare = (left: Term, is: Comparison, right: Term): Formula => ({
  kind: "test",
  test: { kind: "compare", left, is, right },
});
/** Builds `!(left … right)`, which also holds for a missing value. */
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

/** Builds a lexicographic comparison. */
function isLarger([first = "", ...others]: readonly string[]): Formula {
  const larger = compare(stored(first), "<", next(first));
  return others.length === 0 ? larger : or(larger, and(compare(stored(first), "===", next(first)), isLarger(others)));
}

const larger = isLarger(["a"]);
/** Reads the stored value through an optional chain. */
const inside = pure(
  "?:",
  { kind: "read", cell: { field: "a", keys: [], aspect: "value" } },
  stored("a"),
  literal(undefined),
);
const differs = compare(stored("a"), "!==", next("a"));

const FOUND: readonly (readonly [name: string, parts: string, test: Formula, expected: Maximum])[] = [
  ["the stored value is smaller", "a", larger, { order: [0], first: "nothing" }],
  ["the stored value is not larger", "a", compare(stored("a"), "<=", next("a")), { order: [0], first: "nothing" }],
  [
    "larger, with the candidate on the left",
    "a",
    compare(next("a"), ">", stored("a")),
    { order: [0], first: "nothing" },
  ],
  ["unless it is smaller", "a", unless(stored("a"), "<", next("a")), { order: [0], first: "anything" }],
  [
    "unless it is smaller than the default",
    "a",
    unless(pure("??", stored("a"), literal(0)), "<", next("a")),
    { order: [0], first: "larger" },
  ],
  [
    "larger, or the first value",
    "a",
    or(compare(stored("a"), "===", literal(undefined)), larger),
    { order: [0], first: "anything" },
  ],
  [
    "unless it is smaller than an optional value",
    "a",
    unless(inside, "<", next("a")),
    { order: [0], first: "anything" },
  ],
  ["larger, or no entry yet", "a", or(has("a", true), larger), { order: [0], first: "anything" }],
  ["unless the candidate is smaller", "a", unless(next("a"), ">", stored("a")), { order: [0], first: "anything" }],
  [
    "at least as large, with a default",
    "a",
    compare(pure("??", stored("a"), literal(0)), "<=", next("a")),
    { order: [0], first: "larger" },
  ],
  [
    "different and not smaller",
    "a",
    and(differs, unless(stored("a"), "<=", next("a"))),
    { order: [0], first: "anything" },
  ],
  ["pairs", "a b", isLarger(["a", "b"]), { order: [0, 1], first: "nothing" }],
  ["pairs, second component first", "a b", isLarger(["b", "a"]), { order: [1, 0], first: "nothing" }],
  [
    "pairs, by >",
    "a b",
    or(compare(next("a"), ">", stored("a")), and(compare(next("a"), "===", stored("a")), isLarger(["b"]))),
    { order: [0, 1], first: "nothing" },
  ],
  [
    "pairs, by >=",
    "a b",
    and(compare(next("a"), ">=", stored("a")), or(differs, isLarger(["b"]))),
    { order: [0, 1], first: "nothing" },
  ],
  [
    "pairs, by <=",
    "a b",
    and(compare(stored("a"), "<=", next("a")), or(differs, isLarger(["b"]))),
    { order: [0, 1], first: "nothing" },
  ],
  [
    "pairs, one of which is absent",
    "a b",
    or(has("a", true), isLarger(["a", "b"])),
    { order: [0, 1], first: "anything" },
  ],
  ["three components", "a b c", isLarger(["a", "b", "c"]), { order: [0, 1, 2], first: "nothing" }],
];

test.each(FOUND)("recognises a maximum: %s", (_, parts, formula, expected) => {
  expect(findMaximum(componentsOf(parts), [formula])).toEqual(expected);
});

const NONE: readonly (readonly [name: string, parts: string, test: Formula])[] = [
  ["smaller", "a", compare(stored("a"), ">", next("a"))],
  ["larger by two", "a", compare(pure("+", stored("a"), literal(1)), "<", next("a"))],
  ["larger than a function of it", "a", compare(pure("f", key, stored("a"), literal(undefined)), "<", next("a"))],
  ["larger, or after three", "a", or(compare(stored("a"), "===", literal(3)), larger)],
  ["larger, or smaller than another value", "a", or(larger, compare(stored("a"), "<", next("x")))],
  ["larger, or another field is absent", "a", or(has("x", true), larger)],
  ["larger, or another key is absent", "a", or(has("a", true, next("x")), larger)],
  ["a pair by its first component only", "a b", larger],
  // The starting value is ambiguous.
  [
    "pairs with a default for one component",
    "a b",
    or(
      compare(pure("??", stored("a"), literal(0)), "<", next("a")),
      and(compare(pure("??", stored("a"), literal(0)), "===", next("a")), unless(stored("b"), "<", next("b"))),
    ),
  ],
  ["a pair by either component", "a b", or(larger, isLarger(["b"]))],
  // The first value decides whether any later one is accepted.
  [
    "pairs whose first component is ordered",
    "a b",
    or(and(has("a", true), compare(next("a"), ">", next("b"))), isLarger(["a", "b"])),
  ],
  ["four components, which exceeds the limit", "a b c d", isLarger(["a", "b", "c", "d"])],
];

test.each(NONE)("rejects: %s", (_, parts, formula) => {
  expect(findMaximum(componentsOf(parts), [formula])).toBeUndefined();
});

function componentsOf(parts: string): Parameters<typeof findMaximum>[0] {
  return parts.split(" ").map((field) => ({ stored: { field, keys: [key] }, next: next(field) }));
}

test("accepts an optional value only if no comparison observes it while missing", () => {
  const [part] = componentsOf("a");
  const find = (formula: Formula): Maximum | undefined =>
    part === undefined ? undefined : findMaximum([{ ...part, isOptional: true }], [formula]);
  expect(find(larger)).toBeUndefined();
  expect(find(unless(stored("a"), "<", next("a")))).toBeUndefined();
  expect(find(or(compare(stored("a"), "===", literal(undefined)), larger))).toEqual({ order: [0], first: "anything" });
  const byDefault = compare(pure("??", stored("a"), literal(0)), "<", next("a"));
  expect(find(byDefault)).toEqual({ order: [0], first: "larger" });
  expect(find(and(larger, byDefault))).toBeUndefined();
  const [first, second] = componentsOf("a b");
  const parts = first === undefined || second === undefined ? [] : [first, { ...second, isOptional: true }];
  expect(findMaximum(parts, [isLarger(["a", "b"])])).toBeUndefined();
});

test("rejects a nullable value that is tested for undefined", () => {
  const [first, second] = componentsOf("a b");
  if (first === undefined || second === undefined) throw new Error("There are two.");
  const begins = compare(stored("a"), "===", literal(undefined));
  expect(findMaximum([first, { ...second, orNull: true }], [or(begins, isLarger(["a", "b"]))])).toBeUndefined();
  expect(
    findMaximum([{ ...first, orNull: true }], [or(begins, larger), unless(stored("a"), "<=", next("a"))]),
  ).toBeUndefined();
});

describe("a read of a stored property", () => {
  const name: Term = { kind: "literal", value: "n" };
  const at = (field: string, ...keys: readonly Term[]): Term => ({
    kind: "read",
    cell: { field, keys, aspect: "value" },
  });
  const [entry, value, nothing] = [at("rows", key), at("rows", key, name), literal(undefined)];
  const place = { stored: { field: "rows", keys: [key, name] } };

  test.each<[string, Term]>([
    ["it", value],
    ["a read guarded by its entry", pure("?:", entry, value, nothing)],
    ["a default of zero", pure("??", value, literal(0))],
    ["a configured default", pure("??", value, { kind: "configuration", field: "limit", path: "this.limit" })],
    ["a default of minus infinity", pure("??", value, pure("-", pure("Infinity")))],
  ])("matches %s", (_, term) => {
    expect(isStoredValue(term, place)).toBe(true);
  });

  test.each<[string, Term]>([
    ["a read guarded by itself", pure("?:", value, value, nothing)],
    ["a read guarded by a nested cell", pure("?:", at("rows", key, name, name), value, nothing)],
    ["a read guarded by another entry", pure("?:", at("rows", next("x")), value, nothing)],
    ["a read guarded by another field", pure("?:", at("others", key), value, nothing)],
    ["a read guarded by the message", pure("?:", key, value, nothing)],
    ["a conditional whose alternative is zero", pure("?:", entry, value, literal(0))],
    ["another property of the entry", pure("?:", entry, at("rows", key, key), nothing)],
    ["a function of the value", pure("f", entry, value, nothing)],
    ["a default of undefined", pure("??", value, nothing)],
    ["a default of NaN", pure("??", value, literal(Number.NaN))],
    ["a quotient as the default", pure("??", value, pure("/", literal(0), literal(0)))],
    ["a difference as the default", pure("??", value, pure("-", pure("Infinity"), pure("Infinity")))],
    ["a root as the default", pure("??", value, pure("Math.sqrt", literal(-1)))],
    ["a default of null", pure("??", value, { kind: "literal", value: null })],
    ["a default from the message", pure("??", value, key)],
  ])("does not match %s", (_, term) => {
    expect(isStoredValue(term, place)).toBe(false);
  });
});
