import * as fc from "fast-check";
import { ts } from "ts-morph";
import { SET_OPERATIONS } from "../../../../decorators/collections.ts";
import { CONTINUATION_MODELS } from "../../../../plugin/core/library/continuationModels.ts";
import { MODELS } from "../../../../plugin/core/library/models.ts";
import { EMITTER } from "../../../../plugin/core/library/emitterModel.ts";
import { NODE_MODELS } from "../../../../plugin/core/library/nodeLibrary.ts";
import { ROWS } from "../../../../plugin/core/library/table.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { printGraph } from "../../../support/printGraph.ts";
import { byTier } from "../../../support/tier.ts";
import { evaluateModels, nativeOf, rowsOf, type Member } from "./natives.ts";
import { evaluate } from "./values.ts";

const models = evaluateModels();

/** These models only summarise their members. operations/continuations.full.test.ts tests them. */
const summaries = [...(CONTINUATION_MODELS + NODE_MODELS).matchAll(/^ {2}(?:async )?"([^"]+)"/gm)].map(
  ([, name]) => name ?? "",
);

/** Operands are source text. `shared` is one object, and `spy(body)` is a callback that logs its calls. */
type Texts = fc.Arbitrary<string>;
const anyOf = (...texts: string[]): Texts => fc.constantFrom(...texts);
const listOf = (item: Texts): Texts =>
  fc.array(item, { maxLength: 4 }).map((items) => `[${items.map((one) => `${one},`).join("")}]`);

const value = anyOf("0", "1", "2", '"a"', "undefined", "null", "shared", "{}", "[shared, , [1, [2]]]");
const array = listOf(fc.oneof(value, value, anyOf("")));
const bytes = listOf(anyOf("0", "1", "200")).map((list) => `new Uint8Array(${list})`);
const typed = anyOf("new Float64Array([0.5, -1])", "new Int16Array([0, -300, 2])", "Buffer.from([1, 0])");
const index = anyOf(
  "0",
  "1",
  "2",
  "-1",
  "-2",
  "-9",
  "9",
  "1.5",
  "-0.5",
  "NaN",
  "Infinity",
  "undefined",
  "null",
  '"1"',
  "1n",
);
const entries = listOf(
  anyOf('["a", shared]', '["b", 1]', "[shared]", '["__proto__", shared]', "[-0, 1]", '"ab"', "null"),
);
const record = anyOf(
  "{ b: shared, 1: 2 }",
  "[1, , 2]",
  '"ab"',
  "1",
  "null",
  "undefined",
  "Object.create({ a: 1 })",
  "JSON.parse('{\"__proto__\":{}}')",
  "{ get a() { log.push(1); return 2; } }",
);
const iterable = fc.oneof(
  array,
  entries,
  record,
  anyOf("new Set([1, shared])", "new Map([[1, 2]]).keys()", "{ length: 2, 0: shared }"),
);
const spyOf = (...bodies: string[]): Texts => anyOf(...bodies).map((body) => `spy((x, i, n) => ${body})`);
const ANSWERS = ["x", "!x", "n > 1", "i", "[x, , [i]]", "n > 1 ? null.x : 0", "1n"];
const callback = spyOf(...ANSWERS);
const changing = (...changes: string[]): Texts =>
  fc.oneof(callback, spyOf(...changes.map((change) => `(n < 3 && ${change}, n % 2 === 0)`)));
const visitor = changing("self.pop()", "self.shift()", "self.push(7)", "(self[2] = shared)", "delete self[1]");
const comparator = anyOf("undefined", "spy((a, b) => String(a).length - String(b).length)", "spy(() => null.x)", "1");
const nothing = anyOf("undefined");
const replacing = [
  anyOf('""', '"aab,a"', '"aaa"'),
  anyOf('"a"', '"aa"', '""', "null", "/a/", "/a/g", "/(a)|(?<x>b)/g", "/x*/g", "Object.assign(/a/g, { lastIndex: 2 })"),
  callback,
];
const visitors = "forEach some every find findIndex findLast findLastIndex reduce reduceRight map filter".split(" ");
const map = anyOf("new Map()", 'new Map([["a", shared], [0, undefined]])');
const key = fc.oneof(value, anyOf("-0", "NaN"));
const set = listOf(key).map((list) => `new Set(${list})`);
/** `$position` reads the indices that an iterator has yielded. */
const iterator = listOf(value).map(
  (list) =>
    `((yielded) => Object.assign(${list}.values().map((x, i) => (yielded.push(i), log.push(i), x)), { yielded }))([])`,
);

/** The receiver and the arguments of each model. A call passes at least `required` arguments. */
const CALLS: Readonly<Record<string, readonly [required: number, ...operands: Texts[]]>> = {
  ...Object.fromEntries(visitors.map((name) => [`Array.prototype.${name}`, [1, array, visitor, value]])),
  ...Object.fromEntries(
    visitors.map((name) => [`Uint8Array.prototype.${name}`, [1, bytes, changing("(self[2] = 9)"), value]]),
  ),
  // The model of `map` rejects a result of the wrong type only after the last call, which the analysis cannot tell.
  "TypedArray.prototype.map": [1, typed, spyOf(...ANSWERS.filter((one) => one !== "1n")), value],
  "TypedArray.prototype.filter": [1, fc.oneof(typed, anyOf("new BigInt64Array([0n, -1n])")), callback, value],
  "Uint8Array.prototype.sort": [0, fc.oneof(bytes, typed), anyOf("undefined", "spy((a, b) => b - a)", "1")],
  // As for `map`, a result of the wrong type is rejected only after the last call.
  $fromMapped: [2, anyOf("Float32Array", "Uint8Array"), iterable, spyOf("i / 3", "n > 1 ? null.x : 300"), value],
  "Array.prototype.flatMap": [1, array, visitor, value],
  "Array.prototype.flat": [0, array, index],
  "Array.prototype.at": [0, array, index],
  "Array.prototype.slice": [0, array, index, index],
  "Array.prototype.concat": [0, array, fc.oneof(array, value), fc.oneof(array, value)],
  "Array.prototype.sort": [0, array, comparator],
  "Array.prototype.toSorted": [0, array, comparator],
  "Array.prototype.toReversed": [0, array],
  "Array.prototype.toSpliced": [0, array, index, index, value],
  "Array.prototype.with": [0, array, index, value],
  Array: [0, nothing, index, value],
  "new Array": [0, nothing, index, value],
  "Array.of": [0, nothing, index, value],
  "Array.from": [0, nothing, iterable, callback, value],
  "new Map": [0, nothing, iterable],
  "new Set": [0, nothing, iterable],
  "Map.prototype.forEach": [
    1,
    anyOf('new Map([["a", shared], ["b", 1]])'),
    changing('self.delete("b")', "self.set(n, 1)"),
    value,
  ],
  "Set.prototype.forEach": [1, anyOf('new Set([shared, "b"])'), changing('self.delete("b")', "self.add(n)"), value],
  "URLSearchParams.prototype.forEach": [
    1,
    anyOf('new URLSearchParams("a=1&b=2&a=3")'),
    changing('self.delete("b")'),
    value,
  ],
  "Map.prototype.getOrInsert": [0, map, key, value],
  "Map.prototype.getOrInsertComputed": [2, map, key, changing("self.set(x, 7)", "self.clear()")],
  "Map.groupBy": [2, nothing, iterable, callback],
  "Object.groupBy": [2, nothing, iterable, callback],
  ...Object.fromEntries(
    SET_OPERATIONS.map((name) => [`Set.prototype.${name}`, [0, set, fc.oneof(set, set, map, index)]]),
  ),
  ...Object.fromEntries(
    "forEach some every find reduce map filter flatMap toArray"
      .split(" ")
      .map((name) => [`Iterator.prototype.${name}`, [1, iterator, callback, value]]),
  ),
  "Iterator.prototype.take": [0, iterator, index],
  "Iterator.prototype.drop": [0, iterator, index],
  "Object.keys": [0, nothing, record],
  "Object.values": [0, nothing, record],
  "Object.entries": [0, nothing, record],
  "Object.assign": [0, nothing, anyOf("{ b: 1 }", "[]", "null", "Object.freeze({})"), record, record],
  "Object.fromEntries": [0, nothing, iterable],
  "Object.prototype.hasOwnProperty": [0, record, anyOf('"a"', '"b"', "1", '"toString"')],
  "Function.prototype.apply": [0, callback, value, iterable],
  "Function.prototype.bind": [0, callback, value, value],
  $replace: [2, ...replacing],
  $replaceAll: [2, ...replacing],
  $list: [1, nothing, iterable],
  $dense: [1, nothing, anyOf("[]", "[1, 2]", "[, 1, ,]")],
  $forIn: [1, nothing, record],
  $requireObject: [1, nothing, record],
};

/** What the helpers stand for. */
const MEANINGS: Readonly<Record<string, string>> = {
  "TypedArray.prototype.map": "Float64Array.prototype.map",
  "TypedArray.prototype.filter": "Float64Array.prototype.filter",
  $fromMapped: "Uint8Array.from",
  $replace: "String.prototype.replace",
  $replaceAll: "String.prototype.replaceAll",
  $list: "(x) => { const [...all] = x; return Array.isArray(x) ? x : all; }",
  $dense: "(x) => { const [...all] = x; return Object.keys(x).length === x.length ? x : all; }",
  $forIn: "(x) => { const keys = []; for (const key in x) keys.push(key); return keys; }",
  $requireObject: "(x) => { const {} = x; return x; }",
};
/** These helpers are tested through the models that call them. */
const INNER = ["$requireEntry", "$index", "$flatten", "$arrayLike", "$likeBytes", "$replaceMatches"].concat([
  "$operandSize",
  "$limit",
  "$taken",
  "$dropped",
]);
/** These models only pass their operands to other rows. newerBuiltIns.full.test.ts tests them. */
const FORWARDING = /^(new )?(WeakSet|Intl)\b/;

/** Prints the result or exception of a call, the calls of its callbacks, and its operands afterwards. */
function observe(name: string, member: Member, [receiver, ...args]: readonly string[]): string {
  // Which pairs a sort compares is up to the engine, and changes when V8 optimises the caller.
  const record = /^Array.*sort/i.test(name) ? "log[0] = [this, args.length]" : "log.push([this, ...args])";
  const run = evaluate(`(member, finish) => {
    const log = [], shared = { id: 1 };
    const spy = (f) => function (...args) { ${record}; return f(args[0], args[1], log.length); };
    const self = ${receiver ?? ""}, args = [${args.join(", ")}];
    try { return [finish(member.apply(self, args)), log, self, args]; } catch (error) { return [error, log, self, args]; }
  }`) as Member;
  const finish = (result: unknown): unknown => {
    if (name === "$forIn") return [...(result as Iterable<string>)];
    if (name.startsWith("Iterator.") && "next" in Object(result)) return ["lazy", ...(result as Iterable<unknown>)];
    return typeof result === "function" ? (result as Member).call("ignored", "last") : result;
  };
  return printGraph(run(member, finish));
}

describe("the models", () => {
  it.each(Object.entries(CALLS))("behave as %s does in V8", async (name, [required, ...operands]) => {
    const meaning = MEANINGS[name];
    const native = meaning === undefined ? nativeOf(name) : (evaluate(meaning) as Member);
    await fc.assert(
      fc.property(fc.tuple(...operands), fc.integer({ min: required + 1, max: operands.length }), (texts, count) => {
        const given = texts.slice(0, count);
        expect(observe(name, models[name] as Member, given)).toBe(observe(name, native, given));
      }),
      { numRuns: byTier({ standard: 100, nightly: 3000 }) },
    );
  });

  it("all have a test", () => {
    // That of the emitter is eventsAndHandles.full.test.ts.
    expect([...Object.keys(CALLS), ...INNER, EMITTER].sort()).toEqual(
      rowsOf("model")
        .map(([name]) => name)
        .filter((name) => !summaries.includes(name) && !FORWARDING.test(name))
        .sort(),
    );
  });

  it("are exactly the rows of the class `model`", () => {
    const rows = [...ROWS].flatMap(([name, row]) => (row.class === "model" ? [name] : []));
    expect([...Object.keys(models), ...summaries].sort()).toEqual(rows.sort());
  });

  it("declare only helpers that have rows", () => {
    const declared = [...(MODELS + CONTINUATION_MODELS).matchAll(/declare function ([$\w]+)/g)].map(
      ([, name]) => name ?? "",
    );
    expect(declared.filter((name) => !ROWS.has(name))).toEqual([]);
  });

  it("type-check", () => {
    const { program, sources } = openInMemory({ "protocol.ts": MODELS + CONTINUATION_MODELS + NODE_MODELS });
    expect(ts.getPreEmitDiagnostics(program, sources[0]?.compilerNode).map((one) => one.messageText)).toEqual([]);
  });
});
