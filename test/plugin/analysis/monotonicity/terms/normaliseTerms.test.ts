import { nameTerm, simplify } from "../../../../../plugin/analysis/monotonicity/terms/normaliseTerms.ts";
import type { Aspect, Term } from "../../../../../plugin/model/term.ts";
import { opaque } from "../../../../support/model.ts";
import { operatorNamed } from "../../../../support/operators.ts";

const column: Term = { kind: "payload", path: ["n"] };
const other: Term = { kind: "payload", path: ["m"] };
const nothing: Term = { kind: "literal", value: undefined };
const members: Term = { kind: "configuration", field: "others", path: "this.others.ids" };
const member: Term = { kind: "element", loop: 1, of: members };
const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const read = (aspect: Aspect): Term => ({ kind: "read", cell: { field: "s", keys: [], aspect } });
const record = (spread: Term): Term => ({ kind: "record", spreads: [spread], fields: {} });

const key: Term = { kind: "element", loop: 3, of: read("order") };
const listOf = (kind: string, ...conditions: readonly Term[]): Term =>
  pure(kind, pure("when", pure("f", key), pure("each", key), ...conditions));

describe("simplify", () => {
  test.each<[string, Term, Term]>([
    ["a choice between equal values", pure("?:", column, other, other), other],
    ["the same inside another call", pure("f", pure("?:", column, other, other)), pure("f", other)],
    ["the same with another argument", pure("f", column, pure("?:", column, other, other)), pure("f", column, other)],
    ["an element of a list literal", pure("?:", pure("array", column), column, nothing), column],
    ["the length of a copy", pure(".length", listOf("array")), read("size")],
  ])("%s", (_, term, expected) => {
    expect(simplify(term)).toEqual(expected);
  });

  test.each<[string, Term]>([
    ["a choice between different values", pure("?:", column, column, other)],
    ["an optional value", pure("?:", column, other, nothing)],
    ["an optional value chosen by a function", pure("?:", pure("f", column), other, nothing)],
    ["a value under a configured condition", pure("?:", members, member, nothing)],
    ["the length of a filtered list", pure(".length", listOf("array", column))],
    ["the length of a list that holds one collection", pure(".length", pure("array", listOf("array")))],
    ["the length of a list of pairs of entries", pure(".length", listOf("array", pure("each", member)))],
    ["a member or another value", pure("?:", members, member, column)],
    ["a list of two", pure("array", column, members)],
    ["a list of a member and a column", pure("array", member, column)],
    ["a list of three", pure("array", member, members, column)],
    ["the length of a function's result", pure(".length", pure("f", read("order")))],
    ["the length of a string", pure(".length", read("value"))],
    ["the number of characters in a string", pure(".length", pure("array", column))],
    ["the number of characters in a stored string", pure(".length", pure("array", read("value")))],
    ["the length of an ordered read", pure(".length", read("order"))],
  ])("does not change %s", (_, term) => {
    expect(simplify(term)).toEqual(term);
  });
});

describe("nameTerm", () => {
  const again: Term = { kind: "element", loop: 2, of: members };

  test.each<[string, Term, Term]>([
    ["the same member twice, and two members", pure("f", member, member), pure("f", member, again)],
    ["opaque terms with the same id, span and inputs", opaque([column]), opaque([column])],
    ["copies of two things", record(column), record(other)],
    ["undefined and its name as a string", nothing, { kind: "literal", value: "undefined" }],
    ["zeros", { kind: "literal", value: 0 }, { kind: "literal", value: -0 }],
  ])("distinguishes %s", (_, one, two) => {
    expect(nameTerm(one, [])).not.toBe(nameTerm(two, []));
  });

  test.each<[string, Term, Term]>([
    ["one member, whatever the loop", pure("f", member, member), pure("f", again, again)],
  ])("is equal for %s", (_, one, two) => {
    expect(nameTerm(one, [])).toBe(nameTerm(two, []));
  });

  it("differs for objects whose properties are in another order, which a receiver can observe", () => {
    const nameOf = (fields: { readonly [name: string]: Term }): string =>
      nameTerm({ kind: "record", spreads: [], fields }, []);
    expect(nameOf({ a: column, b: other })).not.toBe(nameOf({ b: other, a: column }));
  });

  test("names undefined", () => {
    expect(nameTerm(nothing, [])).toBe("undefined");
  });
});
