/**
 * The library table: an allow-list of the built-ins whose behaviour the analysis knows, with one row for each. A row is
 * a model of the result. The verdict, such as that a method changes its receiver, comes from the table of built-ins.
 *
 * Exact, because the table has a row for `Object.keys`:
 *
 *     @On() put(m: { tags: Record<string, string> }) { this.last = Object.keys(m.tags).join(); }
 *
 * Opaque, because it has none for `Reflect.ownKeys`:
 *
 *     @On() put(m: { tags: Record<string, string> }) { this.last = Reflect.ownKeys(m.tags).join(); }
 */
import { methodOperator } from "../../model/operator.ts";
import { isBuiltin } from "node:module";
import { hasTrait, onlyComputes, traitsOf } from "../../../decorators/builtIns.ts";
import { TYPED_ARRAYS } from "../../../decorators/constants.ts";
import { COLLECTION_ROWS, ITERATOR_HELPERS } from "./collectionModels.ts";
import { DECORATOR_ROWS } from "./decoratorRows.ts";
import { EMITTER_ROWS } from "./emitterModel.ts";
import { INTL_ROWS } from "./intlLibrary.ts";
import { NEST_ROWS } from "./nestRows.ts";
import { INHERITED_BY_BUFFER, NODE_ROWS } from "./nodeLibrary.ts";
import { NEW_DATE, PURE_ROWS, rows, type NamedRows } from "./pureRows.ts";
import { CONTINUATION_ROWS } from "./continuationModels.ts";
import { RIVEN_ROWS } from "./riven.ts";
import { TEMPORAL_ROWS } from "./temporalRows.ts";
import type { InputRow, Intrinsic, Row } from "./row.ts";

/** Gives each member the primitive of the same name. */
function primitives(prefix: string, ...names: readonly Intrinsic[]): NamedRows {
  return names.map((primitive) => [prefix + primitive, { class: "memory", primitive }]);
}

function constants<Name extends string>(
  prefix: string,
  owner: Readonly<Record<NoInfer<Name>, number | undefined>>,
  ...names: readonly Name[]
): NamedRows {
  return names.map((name) => [prefix + name, { class: "constant", value: owner[name] }]);
}

/** Returns the name of a row in the table of built-ins. */
export function builtInOf(name: string): string {
  const path = name.replace(/^new /, "").replace(/#$/, ":").replace("#", ":.");
  return path.replace(/^TypedArray/, "Uint8Array").replace(/^(?=(?:Hash|Hmac|Verify|KeyObject)\.)/, "crypto:.");
}

function input(name: string, details: Omit<InputRow, "class" | "source">): NamedRows[number] {
  return [name, { class: "input", source: hasTrait(builtInOf(name), "draws") ? "random" : "clock", ...details }];
}

const ARRAY = "Array.prototype.";
const BYTES = "Uint8Array.prototype.";
const ERRORS = "Error EvalError RangeError ReferenceError SyntaxError TypeError URIError";
const VISITORS = "forEach some every find findIndex findLast findLastIndex reduce reduceRight";
const MODEL: Row = { class: "model" };
const SINK: Row = { class: "sink" };

const MEMORY: NamedRows = [
  ...primitives("Map.prototype.", "get", "set", "has", "delete", "clear", "size", "keys", "values", "entries"),
  ...primitives("Set.prototype.", "add", "has", "delete", "clear", "size", "keys", "values", "entries"),
  ...primitives(ARRAY, "push", "keys", "values", "entries"),
  ...primitives(BYTES, "keys", "values", "entries"),
  ...primitives("Iterator.prototype.", "next"),
  ...primitives("Function.prototype.", "call"),
  ...primitives("Object.", "create", "freeze", "hasOwn"),
  ...primitives("Array.", "isArray"),
  ...primitives(
    "$",
    "elements",
    "slots",
    "backwards",
    "position",
    "align",
    "holes",
    "sort",
    "define",
    "assign",
    "assignAll",
  ),
  ...primitives(
    "$",
    "ownKeys",
    "ownValues",
    "ownEntries",
    "allKeys",
    "isIterable",
    "isMapOrSet",
    "mayHaveHoles",
    "likeTyped",
    "printed",
    "refuse",
    "requireSet",
    "requireIterable",
    "weakSet",
    "weakUse",
  ),
  ...rows("$", "map", { class: "memory", primitive: "newMap" }),
  ...rows("$", "set", { class: "memory", primitive: "newSet" }),
  ...rows("", ERRORS, { class: "memory", primitive: "error" }),
  ...rows("Object.", "setPrototypeOf", { class: "memory", primitive: "setPrototype" }),
  // It defines only `stack`, which is an unknown value anyway.
  ...rows("Error.", "captureStackTrace", { class: "memory", primitive: "captureStack" }),
  ...rows("new ", ERRORS, { class: "memory", primitive: "error" }),
];

const REARRANGING: NamedRows = [
  ...rows(ARRAY, "pop shift", { class: "rearrange", result: "element" }),
  ...rows(ARRAY, "unshift", { class: "rearrange", result: "number", inserts: 0 }),
  ...rows(ARRAY, "splice", { class: "rearrange", result: "removed", inserts: 2 }),
  ...rows(ARRAY, "reverse", { class: "rearrange", result: "receiver" }),
  ...rows(ARRAY, "fill", { class: "rearrange", result: "receiver", inserts: 0, insertsUntil: 1, repeats: true }),
  ...rows(ARRAY, "copyWithin", { class: "rearrange", result: "receiver", repeats: true }),
  ...rows(BYTES, "fill reverse copyWithin", { class: "rearrange", result: "receiver" }),
  ...rows(BYTES, "set", { class: "rearrange", result: "undefined", copies: true }),
];

const MODELLED: NamedRows = [
  ...rows(ARRAY, `${VISITORS} map filter flatMap`, MODEL),
  ...rows(ARRAY, "sort toSorted", { class: "model", callback: { at: 0, isOptional: true } }),
  ...["slice", "concat", "toReversed", "flat", "with", "toSpliced"].flatMap((name) =>
    rows(ARRAY, name, { class: "model", term: methodOperator(name) }),
  ),
  ...rows(BYTES, `${VISITORS} map filter`, MODEL),
  ...rows(BYTES, "sort", { class: "model", callback: { at: 0, isOptional: true } }),
  ...rows("TypedArray.prototype.", "map filter", MODEL),
  ...rows("", "Map.prototype.forEach Set.prototype.forEach URLSearchParams.prototype.forEach", MODEL),
  ...rows("WeakSet.prototype.", "add has delete", MODEL),
  ...rows("", "Array.from", { class: "model", callback: { at: 1, isOptional: true } }),
  ...rows("", "Array Array.of Array.prototype.at", MODEL),
  ...rows("new ", "Array Map Set WeakSet", MODEL),
  ...rows("Object.", "keys values entries assign fromEntries prototype.hasOwnProperty", MODEL),
  ...rows("Function.prototype.", "apply bind", MODEL),
  ...rows(
    "$",
    "list dense forIn requireObject requireEntry index flatten arrayLike likeBytes fromMapped replace replaceAll replaceMatches",
    MODEL,
  ),
];

const OUTSIDE: NamedRows = [
  ...["Date.now", "performance.now"].map((name) => input(name, { result: "number" })),
  input("new Date", { result: "number", applied: NEW_DATE }),
  input("Math.random", { result: "number", bits: 52 }),
  ...["crypto.randomUUID", "crypto#randomUUID"].map((name) => input(name, { result: "string", bits: 122 })),
  input("crypto#randomInt", { result: "number", bounded: true }),
  input("crypto#randomBytes", { result: "buffer", bits: "per byte" }),
  ...rows("console.", "log info warn error debug trace dir table group groupCollapsed groupEnd assert", SINK),
  ...rows("console.", "time timeEnd count countReset", SINK),
];

const VALUES: NamedRows = [
  ...rows("", "Math JSON Object Function Map Set WeakSet RegExp Date console performance crypto crypto#", {
    class: "namespace",
  }),
  ...rows("", "Object.prototype Array.prototype", { class: "namespace" }),
  ...constants("", { NaN, Infinity, undefined }, "NaN", "Infinity", "undefined"),
  ...constants("Math.", Math, "E", "LN10", "LN2", "LOG10E", "LOG2E", "PI", "SQRT1_2", "SQRT2"),
  ...constants("Number.", Number, "MAX_SAFE_INTEGER", "MIN_SAFE_INTEGER", "MAX_VALUE", "MIN_VALUE", "EPSILON"),
  ...constants("Number.", Number, "NaN", "POSITIVE_INFINITY", "NEGATIVE_INFINITY"),
];

/**
 * Completes a row with its verdict. Without a verdict, or with one that the row cannot express, the built-in is opaque.
 * The table has no accessors, and no helpers of models.
 */
function withVerdict([name, row]: NamedRows[number]): NamedRows {
  if (/\$|@@|\.size$|^riven/.test(name) || "getter" in row) return [[name, row]];
  const builtIn = builtInOf(name);
  if (traitsOf(builtIn).length === 0) return [];
  if (row.class === "input" || row.class === "namespace") return [[name, row]];
  if (hasTrait(builtIn, "clock", "draws", "mayDraw", "environment", "measures", "io", "evaluates")) return [];
  if (row.class === "model") return [[name, hasTrait(builtIn, "visits") ? { ...row, callback: { at: 0 } } : row]];
  if (row.class !== "pure") return [[name, row]];
  const verdict = {
    changes: hasTrait(builtIn, "changes") && row.stateful !== true,
    ...(hasTrait(builtIn, "local") && row.zoned === undefined && { local: () => true }),
  };
  const isExpressed = onlyComputes(builtIn, "iterator", "local", "changes", "changesArgument", "clockByDefault");
  return isExpressed ? [[name, { ...verdict, ...row }]] : [];
}

const OF_NODE: NamedRows = [
  ...[PURE_ROWS, MEMORY, REARRANGING, MODELLED, COLLECTION_ROWS, EMITTER_ROWS, INTL_ROWS, TEMPORAL_ROWS].flat(),
  ...[CONTINUATION_ROWS, NODE_ROWS, OUTSIDE, VALUES].flat(),
];

/** Every row, by name. */
export const ROWS: ReadonlyMap<string, Row> = new Map([
  ...OF_NODE.flatMap(withVerdict),
  ...DECORATOR_ROWS,
  ...NEST_ROWS,
  ...RIVEN_ROWS,
]);

/** The exports of Node's modules that are globals too. */
const GLOBAL_EXPORTS =
  /^(?:buffer#(?=Buffer$)|perf_hooks#(?=performance$)|url#(?=URL(?:SearchParams)?$)|util#(?=Text(?:En|De)coder$))/;

/** All typed arrays inherit the same methods, so one row describes each. Those that create an array need its class. */
const SHARED_METHODS: ReadonlyMap<string, string> = new Map(
  TYPED_ARRAYS.filter((owner) => owner !== "Uint8Array").flatMap((owner) => [
    ...`${VISITORS} keys values entries fill reverse sort copyWithin set subarray`
      .split(" ")
      .map((method) => [`${owner}.prototype.${method}`, BYTES + method] as const),
    ...["map", "filter"].map((method) => [`${owner}.prototype.${method}`, `TypedArray.prototype.${method}`] as const),
  ]),
);

/** Returns the one name under which the table knows a value. The default export of a module of Node is the module. */
export function canonicalName(name: string): string {
  if (name === "$isDeepStrictEqual") return "util#isDeepStrictEqual";
  const shared = SHARED_METHODS.get(name);
  if (shared !== undefined) return shared;
  if (ITERATOR_HELPERS.some((helper) => name === `Generator.prototype.${helper}`))
    return name.replace("Generator", "Iterator");
  if (INHERITED_BY_BUFFER.some((member) => name === `Buffer.prototype.${member}`))
    return name.replace("Buffer", "Uint8Array");
  if (/^(?:node:)?assert(?:\/strict)?#strict$/.test(name)) return "assert/strict#";
  const [specifier = "", member] = name.split("#");
  if (member === undefined || !isBuiltin(specifier)) return name;
  return `${specifier.replace("node:", "")}#${member === "default" ? "" : member}`.replace(GLOBAL_EXPORTS, "");
}

/**
 * Tests whether a name is that of an export of a package other than Riven and Node's modules. `node:events` counts as a
 * package, because an `EventEmitter` only keeps and calls its listeners.
 */
export function isOfPackage(name: string): boolean {
  const [specifier = "", member] = name.split("#");
  if (specifier === "events") return member !== undefined;
  const isProvided =
    isBuiltin(specifier) || isBuiltin(`node:${specifier}`) || /^(?:ambient$|riven(?:\/|$))/.test(specifier);
  return member !== undefined && !isProvided && !specifier.endsWith(".json");
}

/** Returns the row of a member such as `Map.prototype.get`, or undefined if the member is opaque. */
export function findRow(name: string): Row | undefined {
  return ROWS.get(name);
}
