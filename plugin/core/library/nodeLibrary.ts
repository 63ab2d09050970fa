/**
 * Tells the analysis how the calls of Node's `buffer`, `crypto`, `util` and `assert` behave. It would otherwise assume
 * that this handler may do anything to its state, and refuse to partition it:
 *
 *     import assert from "node:assert";
 *     @On() put(m: { id: string }) { assert(m.id !== ""); this.totals.set(Buffer.from(m.id).toString("hex"), 0); }
 *
 * A *row* describes one function. `crypto#verify` names the export of a module, and `Buffer.prototype.copy` a method.
 *
 *     rows("Buffer.", "compare", pure("number", takes(anything, bytes, bytes)))
 *
 * This says that `Buffer.compare` changes nothing and returns a number. It cannot throw if the receiver, which comes
 * first, is anything, and both arguments are bytes. Without that test, called `total`, any call may throw. With
 * `applies`, the row covers only the calls that pass. A `"rearrange"` row changes its receiver, or with `into` its
 * first argument. A *model* is TypeScript source that is analysed in place of a function, such as `assert`.
 */
import {
  absent,
  anything,
  between,
  either,
  hasNoError,
  holding,
  is,
  NUMERIC_TYPES,
  oneOf,
  primitive,
  takes,
} from "./operands.ts";
import { pure, rows, type NamedRows } from "./pureRows.ts";
import type { DigestRow, CallOperand, PureRow, CallTest } from "./row.ts";

const bytes = is("bytes", "Buffer");
const buffer = is("Buffer");
const data = is("string", "bytes", "Buffer");
const encoding = either(absent, oneOf("utf8", "utf-8", "hex", "base64", "base64url", "latin1", "ascii"));
const BUFFER = "Buffer.prototype.";

/** The members that a buffer inherits, and whose results do not depend on its class. */
export const INHERITED_BY_BUFFER: readonly string[] =
  "at byteLength join keys values entries reverse set forEach some every find findIndex reduce reduceRight".split(" ");

/** `Int32LE` and the like. The methods for unsigned integers have two spellings. */
const NUMBER_FORMATS = ["Int", "UInt", "Uint"]
  .flatMap((kind) => [`${kind}8`, ...["", "16", "32"].flatMap((width) => [`${kind}${width}LE`, `${kind}${width}BE`])])
  .concat("FloatLE", "FloatBE", "DoubleLE", "DoubleBE");
const BIGINT_FORMATS = ["Int", "UInt", "Uint"].flatMap((kind) => [`Big${kind}64LE`, `Big${kind}64BE`]);

const BUFFERS: NamedRows = [
  ...rows("", "Buffer buffer#", { class: "namespace" }),
  ...rows(
    "Buffer.",
    "from",
    pure("buffer", takes(anything, either(data, holding(["array"], NUMERIC_TYPES)), encoding)),
  ),
  ...rows("Buffer.", "concat", pure("buffer")),
  ...rows("Buffer.", "alloc", pure("buffer", takes(anything, between(0, 2 ** 20), either(absent, is("number"))))),
  ...rows("Buffer.", "byteLength", pure("number", takes(anything, data, encoding))),
  ...rows("Buffer.", "compare", pure("number", takes(anything, bytes, bytes))),
  ...rows(
    "Buffer.",
    "isBuffer",
    pure("boolean", () => true, { compares: true }),
  ),
  ...rows(
    BUFFER,
    "toString",
    pure("string", takes(buffer, encoding, either(absent, is("number")), either(absent, is("number")))),
  ),
  ...rows(BUFFER, "equals", pure("boolean", takes(buffer, bytes))),
  ...rows(BUFFER, "compare", pure("number", takes(buffer, bytes, absent, absent, absent, absent))),
  ...rows(BUFFER, "includes", pure("boolean", takes(buffer, data, absent, absent))),
  ...rows(BUFFER, "indexOf lastIndexOf", pure("number", takes(buffer, data, absent, absent))),
  ...rows(`${BUFFER}read`, NUMBER_FORMATS.join(" "), pure("number", undefined, { applies: takes(bytes) })),
  ...rows(`${BUFFER}read`, BIGINT_FORMATS.join(" "), pure("bigint", undefined, { applies: takes(bytes) })),
  ...rows(`${BUFFER}write`, ["", ...NUMBER_FORMATS, ...BIGINT_FORMATS].join(" "), {
    class: "rearrange",
    result: "number",
    copies: true,
  }),
  ...rows(BUFFER, "fill", { class: "rearrange", result: "receiver", copies: true }),
  ...rows(BUFFER, "copy", { class: "rearrange", result: "number", copies: true, into: true }),
  ...rows("", `${BUFFER}slice ${BUFFER}subarray Uint8Array.prototype.subarray`, { class: "memory", primitive: "view" }),
  ...rows("", "atob btoa", pure("string")),
];

const algorithm = oneOf("md5", "sha1", "sha224", "sha256", "sha384", "sha512", "sha3-256", "sha3-512");
const open = ({ isOpen }: CallOperand): boolean => isOpen === true;
/** Node ignores an encoding that it does not know, and returns a buffer. So `digest(m.encoding)` may yield either. */
const digest = (total: CallTest, at = 0): PureRow =>
  pure(["string", "buffer"], total, {
    narrow: (_, args) => {
      const given = args?.[at];
      if (args === undefined || (given !== undefined && !encoding(given))) return ["string", "buffer"];
      return [given === undefined || absent(given) ? "buffer" : "string"];
    },
  });
const step = (kind: DigestRow["step"], call: PureRow): DigestRow => ({ class: "digest", step: kind, call });
const KEY = { instance: "KeyObject" };

const CRYPTO: NamedRows = [
  ["crypto#createHash", step("start", pure({ instance: "Hash" }, takes(anything, algorithm, absent)))],
  ["crypto#createHmac", step("start", pure({ instance: "Hmac" }, takes(anything, algorithm, data, absent)))],
  ["crypto#createVerify", step("start", pure({ instance: "Verify" }))],
  ["Hash.prototype.copy", step("start", pure({ instance: "Hash" }, takes(open, absent)))],
  ...rows(
    "",
    "Hash.prototype.update Hmac.prototype.update Verify.prototype.update",
    step("update", pure("undefined", takes(open, data, absent))),
  ),
  ...rows("", "Hash.prototype.digest Hmac.prototype.digest", step("finish", digest(takes(open, encoding)))),
  [
    "crypto#hash",
    pure(["string", "buffer"], takes(anything, algorithm, data, encoding), {
      narrow: (receiver, args) =>
        takes(anything, anything, anything, encoding)(receiver, args) ? ["string"] : ["string", "buffer"],
    }),
  ],
  ["Verify.prototype.verify", step("finish", pure("boolean"))],
  ...rows("crypto#", "createPrivateKey createPublicKey createSecretKey", pure(KEY)),
  ...rows("KeyObject.prototype.", "equals", pure("boolean")),
  // `sign` is missing, because only its key decides whether it draws a nonce.
  ...rows("crypto#", "verify timingSafeEqual", pure("boolean")),
  ...rows("crypto#", "pbkdf2Sync scryptSync", pure("buffer")),
];

/**
 * The hidden properties of a typed array are its offset and its whole buffer, which may be a pool that the process
 * shares.
 */
const hasNoTypedArray: CallTest = (_, args) =>
  args?.every(({ types, contents = [] }) =>
    [...types, ...contents].every((type) => type !== "bytes" && type !== "Buffer" && !type.endsWith("Array")),
  ) === true;
const hasNoOptions = takes(anything, anything, absent);
const hasNoHiddenFormat = takes(
  anything,
  ({ types, constant }) =>
    !types.has("string") || (typeof constant?.value === "string" && !constant.value.includes("%o")),
);

/** @param hidesProperties Holds if the call prints only enumerable properties. */
const printing = (hidesProperties: CallTest, total?: CallTest): PureRow =>
  pure("string", total, {
    seesCycles: true,
    applies: (...call) => hasNoError(...call) && (hidesProperties(...call) || hasNoTypedArray(...call)),
  });

const UTIL: NamedRows = [
  ...rows("", "util#", { class: "namespace" }),
  ...rows("util#", "inspect", printing(hasNoOptions, takes(anything, primitive, absent, absent, absent))),
  ...rows("util#", "format", printing(hasNoHiddenFormat)),
  ...rows(
    "util#",
    "isDeepStrictEqual",
    pure("boolean", () => true, { seesCycles: true }),
  ),
];

/** For each assertion, the condition on `a` and `b` under which it passes. */
const ASSERTIONS: Readonly<Record<string, string>> = {
  strictEqual: "Object.is(a, b)",
  notStrictEqual: "!Object.is(a, b)",
  deepStrictEqual: "$isDeepStrictEqual(a, b)",
  notDeepStrictEqual: "!$isDeepStrictEqual(a, b)",
};
const LOOSE = { equal: "a == b || (a !== a && b !== b)", notEqual: "a != b && (a === a || b === b)" };
const STRICT = Object.entries(ASSERTIONS).map(
  ([name, test]) => [name.replace("strictE", "e").replace("Strict", ""), test] as const,
);

const COMPARISONS = [
  ...Object.entries({ ...ASSERTIONS, ...LOOSE }).map(([name, test]) => [`assert#${name}`, test] as const),
  ...[...Object.entries(ASSERTIONS), ...STRICT].map(([name, test]) => [`assert/strict#${name}`, test] as const),
];
const ASSERT_MODULES = ["assert#", "assert/strict#"];

/**
 * An assertion throws exactly when Node's does, and its error has the same name and code. The message only has the same
 * dependences, because Node may describe the operands in it.
 */
export const NODE_MODELS: string = `
declare function $isDeepStrictEqual(a: unknown, b: unknown): boolean;
declare function $printed(value: unknown): void;
declare function $assertionError(message: unknown, actual: unknown, expected: unknown): Error;

const nodeModels = {
  "$assertionError"(message: unknown, actual: unknown, expected: unknown) {
    if (message instanceof Error) return message;
    $printed(actual);
    $printed(expected);
    const text = \`assertion \${message} \${Object.is(actual, expected)}\`;
    return Object.assign(new Error(text), { name: "AssertionError", code: "ERR_ASSERTION", actual, expected });
  },${ASSERT_MODULES.flatMap((module) => [
    ...["", "ok"].map(
      (name) => `
  "${module}${name}"(value: unknown, message: unknown) {
    if (!value) throw $assertionError(message, value, true);
  },`,
    ),
    `
  "${module}fail"(message: unknown) {
    throw $assertionError(message, undefined, undefined);
  },`,
  ]).join("")}${COMPARISONS.map(
    ([name, test]) => `
  "${name}"(a: unknown, b: unknown, message: unknown) {
    if (!(${test})) throw $assertionError(message, a, b);
  },`,
  ).join("")}
};
`;

export const ASSERT_ROWS: NamedRows = [
  ...ASSERT_MODULES.flatMap((module) => rows(module, " ok fail", { class: "model" })),
  ...COMPARISONS.flatMap(([name]) => rows("", name, { class: "model" })),
  ...rows("$", "assertionError", { class: "model" }),
];

export const NODE_ROWS: NamedRows = [...BUFFERS, ...CRYPTO, ...UTIL, ...ASSERT_ROWS];
