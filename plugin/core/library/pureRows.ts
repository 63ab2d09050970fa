/**
 * The rows of the built-ins that are deterministic functions of their operands and, for some, of the node's locale and
 * time zone. Each row lists every type of result, and says for which operands the call cannot throw:
 *
 *     @On() put(m: { id: string }) {
 *       this.last = m.id.at(0) ?? ""; // a string or undefined, and cannot throw
 *       this.last = decodeURIComponent(m.id); // a string, and may throw
 *     }
 */
import { holdsBigints, TYPED_ARRAYS } from "../../../decorators/constants.ts";
import {
  absent,
  anything,
  between,
  either,
  globalRegExp,
  hasNoError,
  holding,
  is,
  numeric,
  NUMERIC_TYPES,
  oneOf,
  primitive,
  PRIMITIVE_TYPES,
  takes,
  takesAll,
  type OperandTest,
} from "./operands.ts";
import { ITERATOR_KEY, type CallOperand, type PureRow, type CallResult, type Row, type CallTest } from "./row.ts";

export type NamedRows = readonly (readonly [string, Row])[];

/** Gives one row to several members. `names` is separated by white space, and `prefix` precedes each name. */
export function rows(prefix: string, names: string, row: Row): NamedRows {
  return names.split(/\s+/).map((name) => [prefix + name, row]);
}

type Details = Omit<PureRow, "class" | "result" | "total">;

export function pure(result: CallResult | readonly CallResult[], total?: CallTest, details: Details = {}): PureRow {
  return { class: "pure", result: [result].flat(), ...(total && { total }), ...details };
}

const always: CallTest = () => true;
const string = is("string");
const regexp = is("regexp");
const pattern = is(...PRIMITIVE_TYPES, "regexp");
/** A length that comes from a message could exceed every limit, so only small constants count as safe. */
const smallLength = between(0, 2 ** 20);
/** Every build of Node has these locales. It may replace another one by that of the machine. */
export const ENGLISH: readonly string[] = ["en", "en-US"];
export const english = oneOf(...ENGLISH);
export const unless =
  (test: CallTest): CallTest =>
  (...call) =>
    !test(...call);
const withoutOptions = (self: OperandTest): CallTest => takes(self, either(absent, english), absent);
const getter = (result: CallResult): PureRow => pure(result, always, { getter: true });

/** Every combination of flags, in the order of the property `flags`. A sticky expression is opaque anyway. */
const FLAGS = ["d", "g", "i", "m", "s", "u", "v"].reduce(
  (combinations, flag) => combinations.flatMap((flags) => [flags, flags + flag]),
  [""],
);
const EXPRESSIONS = FLAGS.map((flags) => ({ instance: "regexp", flags }));

/** Returns the sorted flags of `new RegExp`, if they are constant. */
function flagsOf(args: readonly CallOperand[] | undefined): string | undefined {
  const [, given] = args ?? [];
  if (given === undefined || absent(given)) return args && "";
  return typeof given.constant?.value === "string" ? given.constant.value.split("").sort().join("") : undefined;
}

const STRING = "String.prototype.";
const STRINGS: NamedRows = [
  ...rows("", "String", pure("string", takes(anything, primitive))),
  ...rows("String.", "fromCharCode", pure("string", takesAll(anything, numeric))),
  ...rows("String.", "raw", pure("string")),
  ...rows("String.", "fromCodePoint", pure("string", takesAll(anything, between(0, 0x10ffff)))),
  ...rows(
    STRING,
    "toString valueOf toLowerCase toUpperCase trim trimStart trimEnd trimLeft trimRight toWellFormed",
    pure("string", takes(string)),
  ),
  ...rows(STRING, "isWellFormed", pure("boolean", takes(string))),
  // Parsed JSON may be a text, and then `claims.sub` or `post.link` finds a method that writes HTML.
  ...rows(STRING, "sub big small bold fixed", pure("string", takes(string))),
  ...rows(STRING, "link anchor", pure("string", takes(string, string))),
  ...rows(STRING, "toLocaleLowerCase toLocaleUpperCase", pure("string", withoutOptions(string))),
  ...rows(STRING, "charAt slice substring substr", pure("string", takes(string, numeric, numeric))),
  ...rows(STRING, "at", pure(["string", "undefined"], takes(string, numeric))),
  ...rows(STRING, "charCodeAt", pure("number", takes(string, numeric))),
  ...rows(STRING, "codePointAt", pure(["number", "undefined"], takes(string, numeric))),
  ...rows(STRING, "concat", pure("string", takesAll(string, primitive))),
  ...rows(STRING, "includes startsWith endsWith", pure("boolean", takes(string, primitive, numeric))),
  ...rows(STRING, "indexOf lastIndexOf", pure("number", takes(string, primitive, numeric))),
  ...rows(STRING, "padStart padEnd", pure("string", takes(string, smallLength, primitive))),
  ...rows(STRING, "repeat", pure("string", takes(string, smallLength))),
  ...rows(STRING, "normalize", pure("string", takes(string, either(absent, oneOf("NFC", "NFD", "NFKC", "NFKD"))))),
  ...rows(
    STRING,
    "localeCompare",
    pure("number", takes(string, primitive, either(absent, english), absent), {
      local: unless(takes(anything, anything, english)),
    }),
  ),
  ...rows(STRING, "search", pure("number", takes(string, regexp))),
  ...rows(
    STRING,
    "split",
    pure(["strings", "data"], takes(string, pattern, numeric), {
      // A group of the separator that does not participate yields undefined.
      narrow: (receiver, args) =>
        takes(anything, either(primitive, hasNoGroup))(receiver, args) ? ["strings"] : ["strings", "data"],
    }),
  ),
  ...rows(
    STRING,
    "match",
    pure(["match", "strings", "null"], takes(string, regexp), {
      rewinds: true,
      narrow: (_, args) => {
        const flags = args?.[0]?.flags;
        return flags === undefined ? ["match", "strings", "null"] : [flags.includes("g") ? "strings" : "match", "null"];
      },
    }),
  ),
  ...rows(STRING, "matchAll", pure("matches", takes(string, globalRegExp), { rewinds: true })),
  ...rows(
    STRING,
    "replace",
    pure("string", takes(string, pattern, primitive), { rewinds: true, withCallback: "$replace" }),
  ),
  ...rows(
    STRING,
    "replaceAll",
    pure("string", takes(string, either(primitive, globalRegExp), primitive), {
      rewinds: true,
      withCallback: "$replaceAll",
    }),
  ),
  ...rows(
    "new ",
    "RegExp",
    pure(EXPRESSIONS, undefined, {
      applies: (receiver, args) =>
        takes(anything, primitive)(receiver, args) && FLAGS.some((flags) => flags === flagsOf(args)),
      narrow: (_, args) => EXPRESSIONS.filter(({ flags }) => flags === flagsOf(args)),
    }),
  ),
  ...rows("RegExp.", "escape", pure("string", takes(anything, string))),
  ...rows("RegExp.prototype.", "test", pure("boolean", takes(regexp, primitive), { stateful: true })),
  ...rows("RegExp.prototype.", "exec", pure(["match", "null"], takes(regexp, primitive), { stateful: true })),
  ...rows("RegExp.prototype.", "source flags", getter("string")),
  ...rows("RegExp.prototype.", "global", getter("boolean")),
  // Encoding throws for a lone surrogate, and decoding for a malformed escape.
  ...rows(
    "",
    "encodeURI encodeURIComponent decodeURI decodeURIComponent",
    pure("string", takes(anything, is("number", "bigint", "boolean"))),
  ),
];

function hasNoGroup(operand: CallOperand): boolean {
  return operand.pattern?.includes("(") === false;
}

const number = is("number");
const bigint = is("bigint");
const radix = either(absent, between(2, 36));
const NUMBERS: NamedRows = [
  ...rows("", "Number parseFloat Number.parseFloat", pure("number", takes(anything, primitive), { isUniversal: true })),
  ...rows("", "parseInt Number.parseInt", pure("number", takes(anything, primitive, numeric))),
  ...rows("", "isNaN isFinite", pure("boolean", takes(anything, numeric), { isUniversal: true })),
  ...rows("Number.", "isNaN isFinite isInteger isSafeInteger", pure("boolean", always, { compares: true })),
  ...rows("Number.prototype.", "valueOf", pure("number", takes(number))),
  ...rows("Number.prototype.", "toString", pure("string", takes(number, radix))),
  ...rows("Number.prototype.", "toFixed toExponential", pure("string", takes(number, either(absent, between(0, 100))))),
  ...rows("Number.prototype.", "toPrecision", pure("string", takes(number, either(absent, between(1, 100))))),
  ...rows(
    "Math.",
    `abs acos acosh asin asinh atan atanh cbrt ceil clz32 cos cosh exp expm1 floor fround log log10 log1p log2 round sign
     sin sinh sqrt tan tanh trunc`,
    pure("number", takes(anything, numeric), { isUniversal: true }),
  ),
  ...rows("Math.", "atan2 imul pow", pure("number", takes(anything, numeric, numeric))),
  ...rows("Math.", "hypot max min", pure("number", takesAll(anything, numeric), { isUniversal: true })),
  ...rows("", "BigInt", pure("bigint", takes(anything, either(is("bigint", "boolean"), between(-Infinity, Infinity))))),
  ...rows("BigInt.", "asIntN asUintN", pure("bigint", takes(anything, smallLength, bigint))),
  ...rows("BigInt.prototype.", "valueOf", pure("bigint", takes(bigint))),
  ...rows("BigInt.prototype.", "toString", pure("string", takes(bigint, radix))),
  ...Object.entries({ Number: number, BigInt: bigint }).flatMap(([owner, self]) =>
    rows(
      owner,
      ".prototype.toLocaleString",
      pure("string", withoutOptions(self), { local: unless(takes(anything, english)) }),
    ),
  ),
  ...rows("", "Boolean", pure("boolean", always, { compares: true })),
  ...rows("Boolean.prototype.", "valueOf", pure("boolean", takes(is("boolean")))),
  ...rows("Boolean.prototype.", "toString", pure("string", takes(is("boolean")))),
];

const CONTAINERS = ["array", "object", "bytes", "Buffer", "Date", ...TYPED_ARRAYS];
const JSON_TYPES = [...NUMERIC_TYPES, ...CONTAINERS, "error", "stack"];
const CLONED_TYPES = [...PRIMITIVE_TYPES, ...CONTAINERS];
const DESCRIBED_TYPES: ReadonlySet<string> = new Set([
  ...CLONED_TYPES,
  "cycle",
  "stack",
  "Date",
  "Buffer",
  "bytes",
  "isolated",
]);
const PRIMITIVES: readonly CallResult[] = ["string", "number", "bigint", "boolean", "undefined", "null"];
const array = is("array");
const DATA: NamedRows = [
  ...rows(
    "JSON.",
    "parse",
    pure(["json", "string", "number", "boolean", "null"], undefined, {
      withoutCallback: "parse without a reviver, and convert the properties of the result",
    }),
  ),
  ...rows(
    "JSON.",
    "stringify",
    pure(
      ["string", "undefined"],
      takes(anything, holding(JSON_TYPES, JSON_TYPES), is("undefined", "null"), primitive),
      {
        enumerates: true,
        isUniversal: true,
        // A list of names also selects the properties that are not enumerable.
        applies: (receiver, args, each) =>
          takes(anything, anything, primitive)(receiver, args, each) || hasNoError(receiver, args),
        withoutCallback: "convert the value to plain data first, and pass no replacer",
        narrow: (_, args) => (args?.[0]?.types.has("undefined") === false ? ["string"] : ["string", "undefined"]),
      },
    ),
  ),
  ...rows(
    "",
    "structuredClone",
    pure(
      ["data", ...PRIMITIVES],
      (receiver, args) =>
        args?.length === 1 &&
        takes(anything, holding(CLONED_TYPES, [...CLONED_TYPES, "cycle", "stack"]))(receiver, args),
      {
        isUniversal: true,
        // The second argument transfers buffers. The result describes only plain data.
        applies: (receiver, args) =>
          takes(anything, anything, absent)(receiver, args) &&
          [...(args?.[0]?.types ?? []), ...(args?.[0]?.contents ?? [])].every((type) => DESCRIBED_TYPES.has(type)),
        narrow: (_, args) => [
          args?.[0]?.isRecord === true ? "record" : "data",
          ...PRIMITIVES.filter((type) => args?.[0]?.types.has(type as string) !== false),
        ],
      },
    ),
  ),
  ...rows("Object.", "is", pure("boolean", always, { compares: true })),
  ...rows("Object.prototype.", "toString", pure("string", always)),
  ...rows("Error.", "isError", pure("boolean", always, { compares: true })),
  ...rows("Error.prototype.", "toString", pure("string")),
  ...rows("Array.prototype.", "includes", pure("boolean", takes(array, anything, numeric), { compares: true })),
  ...rows(
    "Array.prototype.",
    "indexOf lastIndexOf",
    pure("number", takes(array, anything, numeric), { compares: true }),
  ),
  ...rows("Array.prototype.", "join toString", pure("string", takes(holding(["array"], PRIMITIVE_TYPES), primitive))),
];

/** Describes a fresh typed array of a class. */
export function typedResult(name: string): CallResult {
  return name === "Uint8Array" ? "bytes" : { instance: name, indexed: holdsBigints(name) ? "bigint" : "number" };
}

/** The members that do not change a typed array. */
function typedArray(name: string): NamedRows {
  const type = name === "Uint8Array" ? "bytes" : name;
  const made = typedResult(name);
  const element = holdsBigints(name) ? "bigint" : "number";
  const self = type === "bytes" ? is(type, "Buffer") : is(type);
  const convertible = element === "number" ? NUMERIC_TYPES : ["bigint"];
  const list = holding(["array"], convertible);
  const prototype = `${name}.prototype.`;
  // All typed arrays share their methods, so `Int8Array.prototype.slice.call(floats)` returns floats.
  const ofThisClass = { applies: takes(self) };
  // `Uint8Array.prototype.slice.call(buffer)` is the usual way to copy a buffer, and returns a buffer.
  const keepClass = ({ types }: CallOperand): readonly CallResult[] =>
    types.has("Buffer") ? [made, "buffer"] : [made];
  return [
    ...rows("", name, { class: "namespace" }),
    ...rows("new ", name, pure(made, takes(anything, either(absent, smallLength, list, self)))),
    ...rows(
      `${name}.`,
      "from",
      pure(made, takes(anything, either(list, self), absent), { constructs: true, withCallback: "$fromMapped" }),
    ),
    ...rows(`${name}.`, "of", pure(made, takesAll(anything, is(...convertible)), { constructs: true })),
    ...rows(prototype, "byteLength", getter("number")),
    ...rows(prototype, "at", pure([element, "undefined"], takes(self, numeric), ofThisClass)),
    ...rows(
      prototype,
      "slice",
      pure(type === "bytes" ? [made, "buffer"] : made, takes(is(type), numeric, numeric), {
        ...ofThisClass,
        narrow: keepClass,
      }),
    ),
    ...rows(prototype, "toReversed", pure(made, takes(is(type), numeric, numeric), ofThisClass)),
    ...rows(prototype, "toSorted", pure(made, takes(self, absent), ofThisClass)),
    ...rows(prototype, "with", pure(made, undefined, ofThisClass)),
    ...rows(prototype, "includes", pure("boolean", takes(self, anything, numeric))),
    ...rows(prototype, "indexOf lastIndexOf", pure("number", takes(self, anything, numeric))),
    ...rows(prototype, "join toString", pure("string", takes(self, primitive))),
  ];
}

const QUERY = { instance: "URLSearchParams" };
const INSTANCES: NamedRows = [
  ...TYPED_ARRAYS.flatMap(typedArray),
  ...rows("", "TextEncoder TextDecoder URL URLSearchParams", { class: "namespace" }),
  ...rows("new ", "TextEncoder", pure({ instance: "TextEncoder" }, always)),
  ...rows("TextEncoder.prototype.", "encode", pure("bytes", takes(is("TextEncoder"), primitive))),
  // Options would make a decoder throw for malformed bytes, or keep state between calls.
  ...rows(
    "new ",
    "TextDecoder",
    pure({ instance: "TextDecoder" }, takes(anything, either(absent, oneOf("utf-8", "utf8"))), {
      applies: takes(anything, anything, absent),
    }),
  ),
  ...rows(
    "TextDecoder.prototype.",
    "decode",
    pure("string", takes(is("TextDecoder"), is("bytes", "Buffer")), {
      applies: takes(anything, anything, absent),
      changes: false,
    }),
  ),
  ...rows("new ", "URL", pure({ instance: "URL" })),
  ...rows("URL.", "canParse", pure("boolean", takes(anything, string, either(absent, string)))),
  ...rows("URL.", "parse", pure([{ instance: "URL" }, "null"], takes(anything, string, either(absent, string)))),
  ...rows(
    "URL.prototype.",
    "href origin protocol username password host hostname port pathname search hash",
    getter("string"),
  ),
  ...rows("URL.prototype.", "toString toJSON", pure("string", takes(is("URL")))),
  ...rows("URL.prototype.", "searchParams", pure(QUERY, undefined, { getter: true, changes: true })),
  ...rows("new ", "URLSearchParams", pure(QUERY)),
  ...rows("URLSearchParams.prototype.", "get", pure(["string", "null"])),
  ...rows("URLSearchParams.prototype.", "getAll", pure("strings")),
  ...rows("URLSearchParams.prototype.", "has", pure("boolean")),
  ...rows("URLSearchParams.prototype.", "size", getter("number")),
  ...rows("URLSearchParams.prototype.", "keys values", pure("texts", takes(is("URLSearchParams")))),
  ...rows(
    "URLSearchParams.prototype.",
    `entries ${ITERATOR_KEY}`,
    pure("pairs", always, { applies: takes(is("URLSearchParams")) }),
  ),
  ...rows("URLSearchParams.prototype.", "toString", pure("string")),
  ...rows("URLSearchParams.prototype.", "set append delete sort", pure("undefined")),
];

const date = is("Date");
const takesOne =
  (...types: readonly string[]): CallTest =>
  (receiver, args) =>
    args?.length === 1 && takes(anything, is(...types))(receiver, args);
/** Any other value is converted to a text, and parsed. */
const isInstant = is("number", "boolean", "undefined", "null", "bigint", "Date");
/** Any other text is read in the local time zone, or may be. */
const isUniversal = ({ constant }: CallOperand): boolean =>
  typeof constant?.value === "string" &&
  /^\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])(?:T[\d:.]+Z)?$/.test(constant.value);
const takesCalendarFields: CallTest = (_, args = []) => args.length > 1 && args.every(primitive);
export const NEW_DATE: PureRow = pure({ instance: "Date" }, takesOne(...NUMERIC_TYPES, "Date"), {
  applies: (...call) => takesOne(...PRIMITIVE_TYPES, ...CONTAINERS)(...call) || takesCalendarFields(...call),
  isUniversal: true,
  local: (_, args) => args?.length !== 1,
  zoned: (_, [first] = []) => first !== undefined && !isInstant(first) && !isUniversal(first),
});
const FIELDS = "FullYear Month Date Hours Minutes Seconds Milliseconds";
const DATES: NamedRows = [
  ...rows("Date.prototype.get", `${FIELDS} Day TimezoneOffset`, pure("number", takes(date))),
  ...rows("Date.prototype.set", `${FIELDS} Time`, pure("number")),
  ...rows("Date.prototype.setUTC", FIELDS, pure("number")),
  ...rows("Date.prototype.to", "String DateString TimeString", pure("string", takes(date))),
  ...rows("Date.prototype.toLocale", "String DateString TimeString", pure("string", withoutOptions(date))),
  ...rows(
    "Date.",
    "parse",
    pure("number", takes(anything, primitive), {
      zoned: (_, [first] = []) => first === undefined || !isUniversal(first),
    }),
  ),
  ...rows("Date.", "UTC", pure("number", takesAll(anything, numeric))),
  ...rows("Date.prototype.", "getTime valueOf", pure("number", takes(date))),
  ...rows("Date.prototype.getUTC", `${FIELDS} Day`, pure("number", takes(date))),
  ...rows("Date.prototype.", "toUTCString", pure("string", takes(date))),
  ...rows("Date.prototype.", "toJSON", pure(["string", "null"], takes(date))),
  ...rows(
    "Date.prototype.",
    "toISOString",
    pure("string", ({ isValid }) => isValid === true),
  ),
];

export const PURE_ROWS: NamedRows = [...STRINGS, ...NUMBERS, ...DATA, ...INSTANCES, ...DATES];
