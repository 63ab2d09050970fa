import type { NamedSchema, Schema } from "../../../../../decorators/schema.ts";
import { isWidening } from "../../../../../runtime/parts/durable/durability/isWidening.ts";

const [NUMBER, STRING] = [{ kind: "number" }, { kind: "string" }] as const;
const literal = (value: string): Schema => ({ kind: "literal", value });
const union = (...members: readonly Schema[]): Schema => ({ kind: "union", members });
const object = (...properties: readonly NamedSchema[]): Schema => ({ kind: "object", properties });
const tuple = (required: number, ...elements: readonly Schema[]): Schema => ({ kind: "tuple", elements, required });
const dictionary = (value: Schema): Schema => ({ kind: "object", properties: [], index: { key: STRING, value } });
const set: Schema = { kind: "set", element: STRING };
const n = { name: "n", schema: NUMBER };
const note = { name: "note", schema: STRING, optional: true } as const;

const enumOf = (...names: readonly string[]): Schema =>
  union(...names.map((member, value): Schema => ({ kind: "literal", value, member })));

it("accepts an appended enum member, and no renumbered one", () => {
  const before = enumOf("Low", "High");
  expect([enumOf("Low", "High", "Top"), NUMBER].map((after) => widens(before, after))).toEqual([true, true]);
  const inserted = enumOf("Low", "Medium", "High");
  const computed = union({ kind: "literal", value: 2, member: "High" }, NUMBER);
  expect([inserted, enumOf("High", "Low"), computed].map((after) => widens(before, after))).toEqual([
    false,
    false,
    false,
  ]);
});

function widens(before: Schema, after: Schema): boolean {
  return isWidening({ schema: before, definitions: {} }, { schema: after, definitions: {} });
}

it.each<[string, Schema, Schema]>([
  ["an optional property is added", object(n), object(n, note)],
  ["a property becomes optional", object(n), object({ ...n, optional: true })],
  ["a union gets a member", union(literal("a"), literal("b")), union(literal("b"), literal("a"), NUMBER)],
  ["a literal becomes its primitive", dictionary(literal("a")), dictionary(STRING)],
  ["a tuple gets an optional element", tuple(1, NUMBER), tuple(1, NUMBER, STRING)],
])("holds in one direction only when %s", (_, before, after) => {
  expect([widens(before, before), widens(before, after), widens(after, before)]).toEqual([true, true, false]);
});

it.each<[string, Schema, Schema]>([
  ["a required property is added", object(note), object(n, note)],
  ["an optional property is renamed", object(note), object({ ...note, name: "remark" })],
  ["a key type changes", { kind: "map", key: STRING, value: NUMBER }, { kind: "map", key: NUMBER, value: NUMBER }],
  ["a Set becomes an array", set, { kind: "array", element: STRING }],
  [
    "one lattice becomes another",
    { kind: "lattice", name: "Once", content: set },
    { kind: "lattice", name: "GrowSet", content: set },
  ],
])("does not hold when %s", (_, before, after) => {
  expect(widens(before, after)).toBe(false);
});

it("compares recursive types by structure, not by name", () => {
  const list = (name: string, ...more: readonly NamedSchema[]): Parameters<typeof isWidening>[0] => {
    const schema = { kind: "reference", name } as const;
    return { schema, definitions: { [name]: object({ name: "next", schema, optional: true }, ...more) } };
  };
  expect([isWidening(list("A"), list("B", note)), isWidening(list("A"), list("A", n))]).toEqual([true, false]);
});
