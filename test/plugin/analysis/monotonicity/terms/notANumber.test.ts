import { isNeverNaN } from "../../../../../plugin/analysis/monotonicity/terms/notANumber.ts";
import type { Term } from "../../../../../plugin/model/term.ts";

const column: Term = { kind: "payload", path: ["n"] };
const one: Term = { kind: "literal", value: 1 };
const pure = (name: string, ...args: readonly Term[]): Term => ({ kind: "pure", name, args, injective: false });
const quotient = pure("/", column, one);
const record = (spread: Term, part: Term): Term => ({ kind: "record", spreads: [spread], fields: { part } });

describe("isNeverNaN", () => {
  it.each<[string, Term]>([
    ["what a message carries", column],
    ["a part of it", pure(".0", column)],
    ["the next number", pure("+", column, one)],
    ["the one before", pure("-", column, one)],
    ["one of two columns", pure("?:", column, column, one)],
    ["a column with a default", pure("??", column, one)],
    ["a tuple", pure("array", column, one)],
    ["a text", pure("String", column)],
    ["a template", pure("`${}/${}`", column, column)],
    ["an object", record(column, one)],
    ["a value from either path", { kind: "choice", of: [column, one] }],
  ])("holds of %s", (_, term) => {
    expect(isNeverNaN(term)).toBe(true);
  });

  it.each<[string, Term]>([
    ["a difference of two columns, which may both be infinite", pure("-", column, column)],
    ["a quotient", quotient],
    ["the opposite of a column", pure("-", column)],
    ["a text that is written out, as a number", pure("+", { kind: "literal", value: "x" })],
    ["what a method gives", pure(".at", column, one)],
    ["a quotient or a column", pure("?:", column, quotient, column)],
    ["an object with a quotient", record(column, quotient)],
    ["an object made of one", record(quotient, column)],
    ["a quotient from one path", { kind: "choice", of: [column, quotient] }],
    ["a text read as a number", pure("Number", column)],
    ["state", { kind: "read", cell: { field: "best", keys: [], aspect: "value" } }],
  ])("does not hold of %s", (_, term) => {
    expect(isNeverNaN(term)).toBe(false);
  });
});
