import { isOfType } from "../../../../../plugin/analysis/monotonicity/terms/isOfType.ts";
import type { Primitive, Term } from "../../../../../plugin/model/term.ts";
import { operatorNamed } from "../../../../support/operators.ts";

const TYPES: readonly Primitive[] = ["string", "number", "bigint", "boolean"];

const one: Term = { kind: "literal", value: 1 };
const elementOf = (name: string): Term => ({
  kind: "element",
  loop: 0,
  of: { kind: "pure", op: operatorNamed(name), args: [one], injective: false },
});

it.each<[string, Term, readonly Primitive[]]>([
  ["a bigint", { kind: "literal", value: { bigint: "1" } }, ["bigint"]],
  ["the sender", { kind: "sender" }, ["string"]],
  ["the node itself", { kind: "self" }, ["string"]],
  ["the key of a timer", { kind: "timerKey" }, ["string"]],
  ["an element of a list of numbers", elementOf("array"), ["number"]],
  ["an element of a function of a number", elementOf("String"), []],
  [
    "the number of other peers",
    { kind: "configuration", field: "others", path: "this.others.others.size", gives: "number" },
    ["number"],
  ],
  ["a configured property named size", { kind: "configuration", field: "shirt", path: "this.shirt.size" }, []],
])("infers the type of %s", (_, term, types) => {
  expect(TYPES.filter((type) => isOfType([], term, type))).toEqual(types);
});
