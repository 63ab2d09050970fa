/** Objects that the log may not restore exactly, and ways to use them. All texts are both JavaScript and TypeScript. */
import { ITERATOR_KEY } from "../../../plugin/core/library/row.ts";
import { ROWS } from "../../../plugin/core/library/table.ts";

export const MODULE = `
const SMALL = Object.freeze({ n: 1 });
const OPEN = { n: 1, list: [1] };
const LIST = [1, 2];
const BYTES = new Uint8Array([1, 2, 3, 4]);
const EPOCH = new Date(5);
const RING = { n: 1, next: {} }; RING.next = RING;
class Data { n = 1; }
class Item { n = 1; get() { return this.n; } }
class Listed { n = 1; get() { return this.n; } }
const twice = (x) => [x, x];`;

export const PAYLOAD_TYPE = `{ k: string; small: { n: number }; large: { n: number; list: number[] }; list: number[];
  records: { n: number }[]; map: Map<string, number>; set: Set<number>; bytes: Uint8Array; floats: Float64Array; date: Date }`;

export const PAYLOAD = {
  k: "k",
  small: { n: 1 },
  large: { n: 1, list: [1] },
  list: [2, 1],
  records: [{ n: 1 }],
  map: new Map([["n", 1]]),
  set: new Set([1]),
  bytes: new Uint8Array([1, 2, 3, 4]),
  floats: new Float64Array([1, 2]),
  date: new Date(5),
};

const CONSTANTS = ["SMALL", "OPEN", "LIST", "BYTES", "EPOCH", "RING"];

const OBJECTS = [
  ...Object.keys(PAYLOAD).flatMap((column) => (column === "k" ? [] : `m.${column}`)),
  ...["m", "m.records[0]", "OPEN.list", "Item.prototype", ...CONSTANTS],
  ...[
    "{ n: 1 }",
    "{ n: undefined }",
    "{ n: -0 }",
    "{ b: 1, 1: 1, a: 1 }",
    "{ ...m.large }",
    "{ get n() { return 1; } }",
  ],
  ...["[2, 1]", "[2, , 1]", "new Array(2)", "[...m.records]", 'JSON.parse(`{"__proto__":1}`)', "structuredClone(m)"],
  ...["new Map(m.map)", "new Set(m.set)", "new Date(5)", "new Date(NaN)", "new Data()", "new Item()", "new Listed()"],
  ...["Object.create(null)", "Object.create(OPEN)", "Object.create(Object.assign(Object.create(null), { n: 1 }))"],
  ...[
    "{ n: 1 }",
    "{ n: 1, list: [1] }",
    "[2, 1]",
    "new Map()",
    "new Data()",
    "new Listed()",
    "Object.create(null)",
  ].map((one) => `Object.freeze(${one})`),
  ...[
    "[1]",
    "new Map()",
    "new Set()",
    "new Date(5)",
    "new Uint8Array(2)",
    "new Float64Array(2)",
    "Buffer.alloc(2)",
  ].flatMap((one) => [
    `Object.assign(${one}, { n: 1 })`,
    `((x) => ((x.n = 1), x))(${one})`,
    `((x) => ((x[m.k] = 1), x))(${one})`,
  ]),
  ...['"ab".match(/b/)', '/(?<n>b)/d.exec("ab").indices', '/(?<n>b)/.exec("ab").groups', '[..."ab".matchAll(/b/g)]'],
  ...["new Uint8Array(4)", "new Uint8Array(8).subarray(2, 6)", 'Buffer.from("abcd")', "new Float64Array(2)"],
  ...["{ n: 1, [Symbol.toStringTag]: `T` }", "((x) => ((x.next = x), x))({ n: 1, next: {} })", "new Error(`a`)"],
];

/** Each evaluates to a pair. */
export const VALUES: readonly string[] = [
  ...OBJECTS.map((one) => `twice(${one})`),
  ...["new Uint8Array(4)", "Buffer.alloc(4)", "m.bytes"].flatMap((bytes) => [
    `((x) => [x, x.subarray(0, 2)])(${bytes})`,
    `((x) => [x, x.slice(0, 2)])(${bytes})`,
  ]),
  "[m.large, m.large.list]",
  "[{ ...m }, m.small]",
];

const OPERATORS = [
  ...["a", "a === b", "a == b", "a < b", "a + 1", "`${a}`", "typeof a", "a.n", "a.k", "a.index", "a.length", "a[0]"],
  ...['"n" in a', "({ ...a })", "[...a]", "a.get()", "a.constructor === Object", "a.constructor.name", "a.max(1, 2)"],
  ...["Data", "Item", "Listed", "Object", "Map", "Date", "Buffer"].map((one) => `a instanceof ${one}`),
  ...["a.n = 5", "a.z = 5", "a[0] = 5", "a.n++", "delete a.n", "a.length = 0", "a.list[0] = 5", "a.n ??= 5"].map(
    (write) => `(${write}, b)`,
  ),
  ...["c[0].n = 5", "c[0][0] = 5", "c[0].setTime(9)"].map((write) => `((c) => (${write}, c[1]))(structuredClone(v))`),
  ...["c[0] === c[1]", "new Set(c).size", "util.inspect(c)"].map((use) => `((c) => ${use})(structuredClone(v))`),
  "(() => { const keys = []; for (const key in a) keys.push(key); return keys; })()",
  "(() => { switch (a) { case b: return 1; default: return 2; } })()",
  ...["new Set(v).size", "new Map([[a, 1]]).get(b)", "new Set([a]).delete(b)"],
  ...CONSTANTS.flatMap((one) => [`a === ${one}`, `((c) => c[0] === c[1])(structuredClone([a, ${one}]))`]),
  ...Object.keys(PAYLOAD).map((column) => `util.isDeepStrictEqual(a, m.${column})`),
];

const ARGUMENTS = [
  "",
  "a",
  "b",
  "v",
  "a, b",
  "a, true",
  '"%o", a',
  '"%s", a',
  "a, {}",
  "a, []",
  "[a, RING]",
  "0",
  "5, 0",
  '"n"',
  "a, { n: 5 }",
];

/** Calls every synchronous member of the library table, so that a new row is tested without a change to this file. */
function callsOf(name: string): readonly string[] {
  const [, member] = name.split(".prototype.");
  if (member !== undefined) {
    const access = member === ITERATOR_KEY ? "[Symbol.iterator]" : `.${member}`;
    return ["a", "v"].flatMap((on) => [`${on}${access}`, ...ARGUMENTS.map((args) => `${on}${access}(${args})`)]);
  }
  const callee = name.replace(/^(util|crypto|assert)#/, "$1.");
  return /[#$]|\.$/.test(callee) ? [] : ARGUMENTS.map((args) => `${callee}(${args})`);
}

const CALLED = new Set(["pure", "model", "memory", "rearrange", "digest"]);
const DEFERRED = /Promise|^(?:set|clear)[A-Z]|Microtask|^Reflect\.|^crypto#\w+Sync|#fail$/;

/** Each uses the pair `v`, whose elements are `a` and `b`. */
export const USES: readonly string[] = [
  ...OPERATORS,
  ...new Set([...ROWS].flatMap(([name, row]) => (CALLED.has(row.class) && !DEFERRED.test(name) ? callsOf(name) : []))),
];
