import { meaningOf, valuesAt, shapeAt } from "../../../../../plugin/analysis/monotonicity/terms/locations.ts";
import type { Cell, Term } from "../../../../../plugin/model/term.ts";
import { componentOf } from "../support/component.ts";
import { operatorNamed } from "../../../../support/operators.ts";

type Constant = string | number | boolean | null;
type Meaning = "present" | "absent" | undefined;

const key: Term = { kind: "payload", path: ["id"] };
const literal = (value: Constant | undefined): Term => ({ kind: "literal", value });

/** `*` stands for the message's key. */
function cellAt(path: string): Cell {
  const [field = "", ...names] = path.split(".");
  return { field, keys: names.map((name) => (name === "*" ? key : literal(name))), aspect: "value" };
}

interface Place {
  readonly fields: string;
  readonly writes: string;
  readonly at: string;
  /** The meaning of a truthy value. */
  readonly truth: Meaning;
  /** The meaning of equality with a constant. */
  readonly equal?: readonly (readonly [Constant, Meaning])[];
}

const ENTRY = "const e = this.es.get(m.id);";

const PLACES: { readonly [name: string]: Place } = {
  "a flag that is set": {
    fields: "private busy = false;",
    writes: "this.busy = true;",
    at: "busy",
    truth: "present",
    equal: [
      [true, "present"],
      [false, "absent"],
    ],
  },
  "a flag that is cleared": {
    fields: "private open = true;",
    writes: "this.open = false;",
    at: "open",
    truth: "absent",
    equal: [
      [false, "present"],
      [true, "absent"],
    ],
  },
  "a flag that is set and cleared": {
    fields: "private busy = false;",
    writes: "if (m.ok) this.busy = true; else this.busy = false;",
    at: "busy",
    truth: undefined,
    equal: [[true, undefined]],
  },
  "a flag that is also set from a message": {
    fields: "private busy = false;",
    writes: "if (m.ok) this.busy = true; else this.busy = m.ok;",
    at: "busy",
    truth: undefined,
  },
  "a string that may follow other strings": {
    fields: `private state: string | boolean = "idle";`,
    writes: `this.state = "busy";`,
    at: "state",
    truth: undefined, // the initial value is truthy already
    equal: [
      ["busy", "present"],
      ["idle", undefined],
      [false, undefined],
    ],
  },
  "a boolean in a union with strings": {
    fields: `private state: string | boolean = "idle";`,
    writes: `this.state = true;`,
    at: "state",
    truth: undefined, // the initial value is truthy already
    equal: [["idle", undefined]],
  },
  "a property of a permanent object": {
    fields: "private readonly current = { open: true };",
    writes: "this.current.open = false;",
    at: "current.open",
    truth: "absent",
  },
  "a property of an object that is assigned later": {
    fields: "private current: { open: boolean } | undefined;",
    writes: "this.current ??= { open: true }; this.current.open = false;",
    at: "current.open",
    truth: undefined,
  },
  "a property of an entry": {
    fields: "private readonly es = new Map<string, { state: string }>();",
    writes: `${ENTRY} if (!e) this.es.set(m.id, { state: "idle" }); else e.state = "busy";`,
    at: "es.*.state",
    truth: undefined,
    equal: [
      ["busy", "present"],
      ["idle", "absent"],
      ["other", undefined],
    ],
  },
  "a property with two initial values": {
    fields: "private readonly es = new Map<string, { open: boolean | null }>();",
    writes: `${ENTRY} if (m.ok) this.es.set(m.id, { open: null }); else if (!e) this.es.set(m.id, { open: false }); else e.open = true;`,
    at: "es.*.open",
    truth: "present",
    equal: [[false, undefined]],
  },
  "a property initialised from a message": {
    fields: "private readonly es = new Map<string, { open: boolean }>();",
    writes: `${ENTRY} if (!e) this.es.set(m.id, { open: m.ok }); else e.open = true;`,
    at: "es.*.open",
    truth: undefined,
  },
  "a number that is created with only one value": {
    fields: "private readonly any = new Map<string, number>();",
    writes: "this.any.set(m.id, 1);",
    at: "any.*",
    truth: "present",
    equal: [[1, "present"]],
  },
};

test.each(Object.entries(PLACES))("%s", (_, { fields, writes, at, truth, equal = [] }) => {
  const { role } = componentOf(`${fields} @On() h(m: { id: string; ok: boolean }) { ${writes} }`);
  const meaning = meaningOf(role);
  expect(meaning.truth(cellAt(at))).toBe(truth);
  for (const [value, expected] of equal)
    expect([value, meaning.equality(cellAt(at), literal(value))]).toEqual([value, expected]);
});

test("finds no shape inside a scalar", () => {
  const { role } = componentOf(`private text = ""; @On() h(m: { id: string }) { this.text = m.id; }`);
  expect(shapeAt(role, cellAt("text"))).toMatchObject({ kind: "scalar" });
  expect(shapeAt(role, cellAt("text.length"))).toBeUndefined();
  expect(shapeAt(role, cellAt("nothing"))).toBeUndefined();
});

const one = literal(1);
const two = literal(2);
const pure = (name: string, ...args: readonly Term[]): Term => ({
  kind: "pure",
  op: operatorNamed(name, args.length),
  args,
  injective: false,
});
const record = (fields: { readonly [name: string]: Term }, ...spreads: readonly Term[]): Term => ({
  kind: "record",
  fields,
  spreads,
});

test.each<[string, Term | undefined, readonly string[], readonly (Term | undefined)[]]>([
  ["a value itself", one, [], [one]],
  ["a property", record({ a: one }), [".a"], [one]],
  ["a nested property", record({ a: record({ b: two }) }), [".a", ".b"], [two]],
  ["an omitted property", record({ a: one }), [".b"], [literal(undefined)]],
  ["a property that a spread may supply", record({ a: one }, key), [".b"], [undefined]],
  ["any property", record({ a: one, b: two }), ["*"], [one, two]],
  ["a property of any property", record({ a: record({ c: one }), b: record({ c: two }) }), ["*", ".c"], [one, two]],
  ["a property of either alternative", pure("?:", key, record({ a: one }), record({ a: two })), [".a"], [one, two]],
  [
    "a property of one or the other alternative",
    pure("??", record({ a: one }), record({ a: two })),
    [".a"],
    [one, two],
  ],
  ["a property of an empty container", pure("map"), ["*"], []],
  ["a property of a function's result", pure("f", one), [".a"], [undefined]],
  ["a property of message data", key, [".a"], [undefined]],
  ["a property of a written-back value", { kind: "read", cell: cellAt("es.*") }, [".a"], []],
  ["a property of a deleted value", undefined, [".a"], []],
])("finds the values at a path: %s", (_, value, path, expected) => {
  expect(valuesAt(value, path)).toStrictEqual(expected);
});
