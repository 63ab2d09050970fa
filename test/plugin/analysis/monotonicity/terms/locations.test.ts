/** What is known of a place by everything that is written there. */
import { meaningOf, partsAt, shapeAt } from "../../../../../plugin/analysis/monotonicity/terms/locations.ts";
import type { Cell, Term } from "../../../../../plugin/model/term.ts";
import { componentOf } from "../component.ts";

type Constant = string | number | boolean | null;
type Meaning = "present" | "absent" | undefined;

const key: Term = { kind: "payload", path: ["id"] };
const literal = (value: Constant | undefined): Term => ({ kind: "literal", value });

/** `*` stands for the key that came. */
function cellAt(path: string): Cell {
  const [field = "", ...names] = path.split(".");
  return { field, keys: names.map((name) => (name === "*" ? key : literal(name))), aspect: "value" };
}

interface Place {
  readonly fields: string;
  readonly writes: string;
  readonly at: string;
  /** What it says that the value there is true. */
  readonly truth: Meaning;
  /** What it says that it is equal to a constant. */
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
  "a flag that is taken down": {
    fields: "private open = true;",
    writes: "this.open = false;",
    at: "open",
    truth: "absent",
    equal: [
      [false, "present"],
      [true, "absent"],
    ],
  },
  "a flag that goes up and down": {
    fields: "private busy = false;",
    writes: "if (m.ok) this.busy = true; else this.busy = false;",
    at: "busy",
    truth: undefined,
    equal: [[true, undefined]],
  },
  "a flag that is also set to what came": {
    fields: "private busy = false;",
    writes: "if (m.ok) this.busy = true; else this.busy = m.ok;",
    at: "busy",
    truth: undefined,
  },
  "a word, before which there may be others": {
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
  "a truth value among words": {
    fields: `private state: string | boolean = "idle";`,
    writes: `this.state = true;`,
    at: "state",
    truth: undefined, // the initial value is truthy already
    equal: [["idle", undefined]],
  },
  "a part of an object that stays": {
    fields: "private readonly current = { open: true };",
    writes: "this.current.open = false;",
    at: "current.open",
    truth: "absent",
  },
  "a part of an object that comes later": {
    fields: "private current: { open: boolean } | undefined;",
    writes: "this.current ??= { open: true }; this.current.open = false;",
    at: "current.open",
    truth: undefined,
  },
  "a part of an entry": {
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
  "a part that entries begin with in two ways": {
    fields: "private readonly es = new Map<string, { open: boolean | null }>();",
    writes: `${ENTRY} if (m.ok) this.es.set(m.id, { open: null }); else if (!e) this.es.set(m.id, { open: false }); else e.open = true;`,
    at: "es.*.open",
    truth: "present",
    equal: [[false, undefined]],
  },
  "a part that entries begin with as it came": {
    fields: "private readonly es = new Map<string, { open: boolean }>();",
    writes: `${ENTRY} if (!e) this.es.set(m.id, { open: m.ok }); else e.open = true;`,
    at: "es.*.open",
    truth: undefined,
  },
  "an entry of any type that is only made with one value": {
    fields: "private readonly any = new Map<string, unknown>();",
    writes: "this.any.set(m.id, 1);",
    at: "any.*",
    truth: "present",
    equal: [[1, undefined]],
  },
};

test.each(Object.entries(PLACES))("%s", (_, { fields, writes, at, truth, equal = [] }) => {
  const { role } = componentOf(`${fields} @On() h(m: { id: string; ok: boolean }) { ${writes} }`);
  const meaning = meaningOf(role);
  expect(meaning.truth(cellAt(at))).toBe(truth);
  for (const [value, expected] of equal)
    expect([value, meaning.equality(cellAt(at), literal(value))]).toEqual([value, expected]);
});

test("what has no parts has no shape inside", () => {
  const { role } = componentOf(`private text = ""; @On() h(m: { id: string }) { this.text = m.id; }`);
  expect(shapeAt(role, cellAt("text"))).toMatchObject({ kind: "scalar" });
  expect(shapeAt(role, cellAt("text.length"))).toBeUndefined();
  expect(shapeAt(role, cellAt("nothing"))).toBeUndefined();
});

const one = literal(1);
const two = literal(2);
const pure = (name: string, ...args: readonly Term[]): Term => ({ kind: "pure", name, args, injective: false });
const record = (fields: { readonly [name: string]: Term }, ...spreads: readonly Term[]): Term => ({
  kind: "record",
  fields,
  spreads,
});

test.each<[string, Term | undefined, readonly string[], readonly (Term | undefined)[]]>([
  ["a value itself", one, [], [one]],
  ["a part", record({ a: one }), [".a"], [one]],
  ["a part of a part", record({ a: record({ b: two }) }), [".a", ".b"], [two]],
  ["a part that is left out", record({ a: one }), [".b"], [literal(undefined)]],
  ["a part that may be among those copied", record({ a: one }, key), [".b"], [undefined]],
  ["any part", record({ a: one, b: two }), ["*"], [one, two]],
  ["a part of any part", record({ a: record({ c: one }), b: record({ c: two }) }), ["*", ".c"], [one, two]],
  ["a part of either", pure("?:", key, record({ a: one }), record({ a: two })), [".a"], [one, two]],
  ["a part of one or the other", pure("??", record({ a: one }), record({ a: two })), [".a"], [one, two]],
  ["a part of what is empty", pure("map"), ["*"], []],
  ["a part of what a function makes", pure("f", one), [".a"], [undefined]],
  ["a part of what came", key, [".a"], [undefined]],
  ["a part of what is put back", { kind: "read", cell: cellAt("es.*") }, [".a"], []],
  ["a part of what is deleted", undefined, [".a"], []],
])("inside a value: %s", (_, value, path, expected) => {
  expect(partsAt(value, path)).toStrictEqual(expected);
});
