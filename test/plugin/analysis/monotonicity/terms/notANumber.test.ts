import { isNeverNaN } from "../../../../../plugin/analysis/monotonicity/terms/notANumber.ts";
import type { Term } from "../../../../../plugin/model/term.ts";
import { operatorNamed } from "../../../../support/operators.ts";

const column: Term = { kind: "payload", path: ["n"] };
const one: Term = { kind: "literal", value: 1 };
const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const quotient = pure("/", column, one);
const record = (spread: Term, part: Term): Term => ({ kind: "record", spreads: [spread], fields: { part } });

describe("isNeverNaN", () => {
  it.each<[string, Term]>([
    ["message data", column],
    ["a property of message data", pure(".0", column)],
    ["a number plus one", pure("+", column, one)],
    ["a number minus one", pure("-", column, one)],
    ["one of two columns", pure("?:", column, column, one)],
    ["a column with a default", pure("??", column, one)],
    ["a tuple", pure("array", column, one)],
    ["a string", pure("String", column)],
    ["a template", pure("`${}/${}`", column, column)],
    ["an object", record(column, one)],
  ])("holds for %s", (_, term) => {
    expect(isNeverNaN(term)).toBe(true);
  });

  it.each<[string, Term]>([
    ["a difference of two columns, which may both be infinite", pure("-", column, column)],
    ["a quotient", quotient],
    ["a negated column", pure("-", column)],
    ["a string literal as a number", pure("+", { kind: "literal", value: "x" })],
    ["a method's result", pure(".at", column, one)],
    ["a quotient or a column", pure("?:", column, quotient, column)],
    ["an object with a quotient", record(column, quotient)],
    ["a spread of such an object", record(quotient, column)],
    ["a string parsed as a number", pure("Number", column)],
    ["state", { kind: "read", cell: { field: "best", keys: [], aspect: "value" } }],
  ])("does not hold for %s", (_, term) => {
    expect(isNeverNaN(term)).toBe(false);
  });
});
