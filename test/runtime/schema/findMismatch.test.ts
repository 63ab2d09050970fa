import * as fc from "fast-check";
import type { Definitions, Schema } from "../../../decorators/schema.ts";
import { createValidator, findMismatch, type Strictness } from "../../../runtime/schema/findMismatch.ts";
import { matchesText } from "../../../runtime/schema/matchesText.ts";
import { printMismatch } from "../../../runtime/schema/printMismatch.ts";
import { withoutUndeclared } from "../../../tools/simulator/workload/withoutUndeclared.ts";

const STRING: Schema = { kind: "string" };
const NUMBER: Schema = { kind: "number" };
const literal = (value: string): Schema => ({ kind: "literal", value });
const union = (...members: readonly Schema[]): Schema => ({ kind: "union", members });
const object = (properties: Readonly<Record<string, Schema>>): Schema => ({
  kind: "object",
  properties: Object.entries(properties).map(([name, schema]) => ({ name, schema })),
});

function problemOf(schema: Schema, value: unknown, strictness: Strictness = "message", definitions: Definitions = {}) {
  const mismatch = createValidator(schema, definitions, strictness)(value);
  return mismatch && printMismatch("m", mismatch);
}

const OPERATION = union(
  object({ key: STRING, kind: literal("get") }),
  object({ key: STRING, kind: literal("put"), value: STRING }),
);
const EITHER = union(object({ get: STRING }), object({ put: STRING }));
const RECORD: Schema = { kind: "object", properties: [], index: { key: STRING, value: NUMBER } };

test.each<readonly [Schema, unknown, string | undefined]>([
  [OPERATION, { kind: "put", key: "k", value: "v" }, undefined],
  [OPERATION, null, "m is null, but must be an object"],
  [OPERATION, { kind: "put", key: "k", value: 1 }, "m.value is 1, but must be a string"],
  [OPERATION, { kind: "put", key: "k" }, "m.value is missing, but must be a string"],
  [OPERATION, { kind: "drop", key: "k" }, 'm.kind is "drop", but must be "get" or "put"'],
  [OPERATION, { kind: "get", key: "k", value: "v" }, "m.value is not declared by the type"],
  [EITHER, { get: "a", put: "b" }, "m.put is not declared by the type"],
  [EITHER, { get: "a", put: undefined }, "m.put is not declared by the type"],
  [EITHER, JSON.parse('{"get":"a","__proto__":{}}'), "m.__proto__ is not declared by the type"],
  [object({ constructor: STRING }), {}, "m.constructor is missing, but must be a string"],
  [RECORD, JSON.parse('{"__proto__":1}'), undefined],
  [RECORD, JSON.parse('{"__proto__":{}}'), "m.__proto__ is an object, but must be a number"],
  [RECORD, [], "m is an array of length 0, but must be an object"],
  [RECORD, { ["\n".repeat(1000)]: "" }, `m["${"\\n".repeat(40)}…"] is "", but must be a number`],
  [{ kind: "array", element: RECORD }, [{}, { a: "1" }], 'm[1].a is "1", but must be a number'],
  [{ kind: "opaque", type: "Date" }, {}, "m is an object, but must be of type Date, which is not serializable"],
])("a message is checked exactly: case %#", (schema, value, problem) => {
  expect(problemOf(schema, value)).toBe(problem);
});

describe("a recursive type", () => {
  const tree: Schema = { kind: "reference", name: "Tree" };
  const definitions = {
    Tree: union({ kind: "null" }, object({ next: tree, a: STRING }), object({ next: tree, b: STRING })),
  };
  const nest = (depth: number): unknown => Array.from({ length: depth }).reduce((next) => ({ next, b: "" }), null);

  it("is checked once for each object, although every member of the union descends into it", () => {
    expect(problemOf(tree, nest(190), "message", definitions)).toBeUndefined();
  });

  it("does not exhaust the stack", () => {
    expect(problemOf(tree, nest(100_000), "message", definitions)).toMatch(/must be of type Tree$/);
  });

  it("may be cyclic in an argument", () => {
    const cycle = { b: "", next: {} };
    cycle.next = cycle;
    expect(problemOf(tree, cycle, "argument", definitions)).toBeUndefined();
  });
});

test("an argument may be a class instance only if its type has a method and no mutable data", () => {
  class Settings {
    readonly other = 1;
    get name(): string {
      return String(this.other);
    }
  }
  const log = { kind: "opaque", type: "() => void" } as const;
  const problem = (schema: Schema): string | undefined => problemOf(schema, new Settings(), "argument");
  expect(problem(object({ name: STRING, log }))).toBeUndefined();
  expect(problem(object({ name: NUMBER, log }))).toBe('m.name is "1", but must be a number');
  for (const schema of [object({ name: STRING }), object({ log, names: { kind: "array", element: STRING } })])
    expect(problem(schema)).toBe("m is an instance of Settings, but must be plain data");
});

describe("an argument of a rewritten role", () => {
  class Fee {
    amount = 1;
    charge(): number {
      return this.amount++;
    }
  }
  const UNKNOWN: Schema = { kind: "unknown" };
  const FEE: Schema = { kind: "object", class: "Fee", properties: [{ name: "amount", schema: NUMBER }] };
  const charge: Schema = { kind: "opaque", type: "() => number" };
  const strict = { strict: true };

  it.each<readonly [string, Schema, unknown, string]>([
    [
      "an instance for `unknown`",
      UNKNOWN,
      { ids: [new Fee()] },
      'm.ids["0"] is an instance of Fee, but must be plain data',
    ],
    ["a function in a map", UNKNOWN, new Map([["a", () => 1]]), "m[0] is a function, but must be plain data"],
    [
      "an undeclared instance",
      object({ n: NUMBER }),
      { n: 1, fee: new Fee() },
      "m.fee is an instance of Fee, but must be plain data",
    ],
    [
      "an instance for a record",
      object({ amount: NUMBER, charge }),
      new Fee(),
      "m is an instance of Fee, but must be plain data",
    ],
    ["a primitive for `{}`", object({}), "a", 'm is "a", but must be plain data'],
    [
      "a getter",
      object({ n: NUMBER }),
      {
        get n(): number {
          return 1;
        },
      },
      "m.n is a function, but must be plain data",
    ],
    [
      "an undeclared property of an instance",
      FEE,
      Object.assign(new Fee(), strict),
      "m.strict is not declared by the type",
    ],
    [
      "a property of an array",
      { kind: "array", element: STRING },
      Object.assign(["a"], strict),
      "m.strict is not declared by the type",
    ],
  ])("must not hold %s, which an unrewritten role accepts", (_, schema, value, problem) => {
    expect(problemOf(schema, value, "argument")).toBeUndefined();
    expect(problemOf(schema, value, "analysed")).toBe(problem);
  });

  it.each<readonly [string, Schema, unknown]>([
    [
      "undeclared plain data",
      object({ n: NUMBER }),
      { n: 1, more: [{ at: new Date(0) }, new Set([1]), new Uint8Array(1)] },
    ],
    ["an instance of the declared class", FEE, new Fee()],
    ["any object for a type of functions", object({ charge }), new Fee()],
    ["a declared function", object({ n: NUMBER, charge }), { n: 1, charge: () => 1 }],
  ])("may hold %s", (_, schema, value) => {
    expect(problemOf(schema, value, "analysed")).toBeUndefined();
  });

  it("must not hold a cycle or a deep value in an undeclared property, because no message could carry it", () => {
    const cyclic: Record<string, unknown> = { n: 1 };
    cyclic["more"] = new Map([["owner", cyclic]]);
    const deep = { n: 1, more: JSON.parse("[".repeat(300) + "]".repeat(300)) as unknown };
    for (const value of [cyclic, deep]) {
      expect(problemOf(object({ n: NUMBER }), value, "analysed")).toBe("m.more is not declared by the type");
      expect(problemOf(object({ n: NUMBER, more: { kind: "unknown" } }), value, "analysed")).toBeUndefined();
    }
  });

  it("must not be a subclass with the name of its base", () => {
    const { Fee: Namesake } = { Fee: class extends Fee {} };
    expect(problemOf(FEE, new Namesake(), "analysed")).toBeDefined();
  });
});

describe("a template literal type", () => {
  it("matches what the corresponding regular expression matches", async () => {
    const schema: Schema = { kind: "template", texts: ["", "-", "."], spans: [STRING, NUMBER] };
    const text = fc.string({ unit: fc.constantFrom("-", ".", "1", "e", "x"), maxLength: 7 });
    await fc.assert(
      fc.property(text, (one) => matchesText(schema, one) === /^.*--?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?\.$/.test(one)),
      { numRuns: 3000, examples: [["a-b--1.5e-3."]] },
    );
  });

  it("does not backtrack", () => {
    const schema: Schema = {
      kind: "template",
      texts: ["", "-", "-", "-", "!"],
      spans: [STRING, STRING, STRING, STRING],
    };
    expect(matchesText(schema, "-".repeat(100_000))).toBe(false);
  });
});

test("undeclared properties are removed at any depth, unless the member of a union is ambiguous", () => {
  const schema = object({ list: { kind: "array", element: EITHER }, map: { kind: "map", key: STRING, value: EITHER } });
  const value = {
    x: 1,
    list: [
      { get: "a", x: 1 },
      { get: "a", put: "b" },
    ],
    map: new Map([["k", { put: "b", x: 1 }]]),
  };
  expect(withoutUndeclared(schema, value, {})).toEqual({
    list: [{ get: "a" }, { get: "a", put: "b" }],
    map: new Map([["k", { put: "b" }]]),
  });
});

it("admits as the key of a record of numbers only the text to which a number converts", () => {
  const accepts = (key: Schema, name: string): boolean =>
    findMismatch({ kind: "object", properties: [], index: { key, value: { kind: "null" } } }, { [name]: null }) ===
    undefined;
  const names = ["1", "-1.5", "1e+21", "01", "1.0", "1e0", "-0", ""];
  for (const key of [{ kind: "number" }, { kind: "union", members: [{ kind: "number" }] }] as const)
    expect(names.filter((name) => accepts(key, name))).toEqual(["1", "-1.5", "1e+21"]);
});

it("admits no text as the key of a record of symbols", () => {
  const key: Schema = { kind: "union", members: [{ kind: "number" }, { kind: "opaque", type: "symbol" }] };
  const record: Schema = { kind: "object", properties: [], index: { key, value: { kind: "null" } } };
  expect(findMismatch(record, { 1: null, a: null })?.path).toEqual(["a"]);
});
