import * as fc from "fast-check";
import { execFileSync } from "node:child_process";
import type { CallOperand, PureRow } from "../../../../plugin/core/library/row.ts";
import { findRow } from "../../../../plugin/core/library/table.ts";
import { printGraph } from "../../../support/printGraph.ts";
import { byTier } from "../../../support/tier.ts";
import { nativeOf, rowsOf, valueAt } from "./natives.ts";
import {
  ARRAYS,
  childrenOf,
  evaluate,
  isOfKind,
  NUMBERS,
  operandOf,
  REGEXPS,
  STRINGS,
  typeOf,
  VALUES,
} from "./values.ts";

const RECEIVERS: Readonly<Record<string, readonly string[]>> = {
  KeyObject: ['crypto.createSecretKey("a")'],
  String: STRINGS,
  Number: NUMBERS,
  BigInt: ["0n", "-5n"],
  Boolean: ["true"],
  RegExp: REGEXPS,
  Array: ARRAYS,
  Object: VALUES,
  Error: ['new Error("a")'],
  URL: ['new URL("http://a:1/b?c#d")'],
  URLSearchParams: ['new URLSearchParams("a=1&a=2")'],
  "Intl.NumberFormat": ['new Intl.NumberFormat("en")'],
  "Intl.DateTimeFormat": ['new Intl.DateTimeFormat("en", { timeZone: "Asia/Tokyo", dateStyle: "full" })'],
  "Intl.DisplayNames": ['new Intl.DisplayNames("en", { type: "region", fallback: "none" })'],
  "Intl.ListFormat": ['new Intl.ListFormat("en")'],
  "Intl.PluralRules": ['new Intl.PluralRules("en")'],
  "Intl.RelativeTimeFormat": ['new Intl.RelativeTimeFormat("en")'],
  "Intl.Segmenter": ['new Intl.Segmenter("en")'],
  "Intl.Segments": ["word", "grapheme"].map(
    (granularity) => `new Intl.Segmenter("en", { granularity: "${granularity}" }).segment("a b")`,
  ),
  Date: ["new Date(NaN)", "new Date(0)"],
  Buffer: ["Buffer.alloc(0)", "Buffer.alloc(9, 200)", 'Buffer.from("0123456789abcdef")'],
  TextEncoder: ["new TextEncoder()"],
  TextDecoder: ["new TextDecoder()"],
};

const PRIVATE_KEY =
  'crypto.createPrivateKey({ key: Buffer.from("302e020100300506032b657004220420" + "07".repeat(32), "hex"), format: "der", type: "pkcs8" })';
const PEM = `${PRIVATE_KEY}.export({ format: "pem", type: "pkcs8" })`;
const TWO = ['Buffer.from("ab")', "new Uint8Array(2)"];

/** Arguments for the members that return for few others. */
const FITTING: Readonly<Record<string, readonly string[]>> = {
  "Buffer.compare": TWO,
  "crypto#timingSafeEqual": TWO,
  "crypto#createPrivateKey": [PEM],
  "crypto#createPublicKey": [PEM],
  "crypto#verify": ["null", "Buffer.alloc(3)", PEM, "Buffer.alloc(64)"],
  "crypto#pbkdf2Sync": ['"a"', '"b"', "2", "8", '"sha256"'],
  "crypto#scryptSync": ['"a"', '"b"', "8", "{ cost: 2 }"],
  "KeyObject.prototype.equals": [PRIVATE_KEY],
  "Number.prototype.toLocaleString": ['"en"'],
  "BigInt.prototype.toLocaleString": ['"en"'],
  "new Intl.NumberFormat": ['"en-US"'],
  "new Intl.DisplayNames": ['"en"', '{ type: "region" }'],
  "Intl.RelativeTimeFormat.prototype.format": ["1", '"day"'],
  $collate: ['new Intl.Collator("en")', '"a"', "5n"],
  "crypto#hash": ['"sha256"', '"a"'],
  "String.raw": ['{ raw: ["a", "b"] }', "1"],
  "new RegExp": ['"a"', '"sgd"'],
  "String.prototype.localeCompare": ['"a"', '"en"'],
};

const ZONED = '"2030-03-01T10:00+01:00[Europe/Paris]"';
const textOf = (name: string): string => (name.startsWith("Temporal.Duration") ? '"PT5H"' : ZONED);

function fittingTemporal(name: string): readonly string[] {
  if (name.startsWith("new ")) return name.includes("Instant") ? ["1n"] : fittingFields(name);
  const fields = name.includes("Duration") ? "{ hours: 1 }" : "{ month: 2, hour: 1 }";
  const byMethod: readonly (readonly [RegExp, readonly string[]])[] = [
    [/\.(?:add|subtract)$/, [name.includes("YearMonth") ? '"P1M"' : '"PT24H"']],
    [/\.(?:round|total)$/, ['"hour"']],
    [/\.with$/, [fields]],
    [/\.withCalendar$/, ['"gregory"']],
    [/\.(?:withTimeZone|toZonedDateTime\w*)$/, ['"UTC"']],
    [/\.toPlainDate$/, ["{ year: 2030, day: 1 }"]],
    [/\.compare$/, [textOf(name), textOf(name)]],
  ];
  return byMethod.find(([method]) => method.test(name))?.[1] ?? [textOf(name)];
}

const fittingFields = (name: string): readonly string[] =>
  name.includes("Zoned") ? ["1n", '"UTC"'] : ["1", "1", ...(name.includes("Month") ? [] : ["1"])];

/** Lists receivers of the kind that the row belongs to. */
function receiversOf(name: string): readonly string[] {
  const [owner = "", member] = name.split(".prototype.");
  if (member === undefined) return ["undefined"];
  if (owner.startsWith("Temporal.")) return [`${owner}.from(${textOf(owner)})`];
  return RECEIVERS[owner] ?? [`new ${owner}(0)`, `new ${owner}(["2", "1"])`];
}

function objectsIn(value: unknown): ReadonlySet<unknown> {
  const found = new Set([value]);
  for (const one of found) for (const inner of childrenOf(one)) found.add(inner);
  return new Set([...found].filter((one) => Object(one) === one));
}

/** Node 26 fails an internal assertion, which ends the process, if a search in a buffer has an `end` of another type. */
function abortsNode(name: string, [, , end]: readonly unknown[]): boolean {
  const isSearch = /^Buffer\.prototype\.(includes|indexOf|lastIndexOf)$/.test(name);
  return isSearch && !["number", "string", "undefined"].includes(typeof end);
}

/** Calls the member, and throws if it contradicts its row. */
function check(name: string, row: PureRow, self: string, texts: readonly string[]): "total" | "returned" | "other" {
  const call = (receiver: unknown, args: unknown[]): unknown =>
    row.getter === true ? valueAt(name, receiver) : nativeOf(name, receiver).apply(receiver, args);
  const receiver = evaluate(self);
  const args = texts.map(evaluate);
  const operands = [operandOf(receiver), args.map(operandOf)] as const;
  if (row.applies?.(...operands) === false || abortsNode(name, args)) return "other";
  const each: CallOperand = { types: new Set(args.map(typeOf)) };
  const isTotal = row.total !== undefined && (row.total(...operands) || row.total(operands[0], undefined, each));
  const before = printGraph([receiver, args]);
  let result: unknown;
  try {
    result = call(receiver, args);
  } catch (error) {
    if (isTotal) throw new Error("A total call threw.", { cause: error });
    return "other";
  }
  if (row.stateful !== true && row.changes !== true && printGraph([receiver, args]) !== before)
    throw new Error("The call changed an operand.");
  if (printGraph(call(evaluate(self), texts.map(evaluate))) !== printGraph(result))
    throw new Error("Two calls differ.");
  const given = objectsIn([receiver, args]);
  if ([...objectsIn(result)].some((one) => given.has(one))) throw new Error("The result is not fresh.");
  const kinds = (row.narrow?.(...operands) ?? row.result).filter((kind) => row.result.includes(kind));
  if (!kinds.some((kind) => isOfKind(result, kind))) throw new Error(`The result is ${printGraph(result)}.`);
  return isTotal ? "total" : "returned";
}

const ROWS = rowsOf("pure");

describe("the pure rows", () => {
  it.each(ROWS)("describe %s as V8 implements it", async (name, row) => {
    const receivers = receiversOf(name);
    const outcomes = new Set<string>();
    // Random arguments seldom fit a narrow test, so every single argument and some fitting pairs come first.
    const fitting = name.includes("Temporal.") ? fittingTemporal(name) : (FITTING[name] ?? []);
    const lists = [[], ...VALUES.map((one) => [one]), ["2", "5n"], ["0", "1"], ["0", "5n"], [...fitting]];
    const examples = lists.map((args, i): [string, string[]] => [
      receivers.at(-1 - (i % 2)) ?? receivers[0] ?? "",
      args,
    ]);
    const args = fc.array(fc.constantFrom(...VALUES), { maxLength: row.getter === true ? 0 : 3 });
    // Through `call`, a method may get any receiver.
    const self = fc.oneof(
      { weight: 9, arbitrary: fc.constantFrom(...receivers) },
      { weight: row.getter === true ? 0 : 1, arbitrary: fc.constantFrom(...VALUES) },
    );
    await fc.assert(
      fc.property(self, args, (receiver, texts) => void outcomes.add(check(name, row, receiver, texts))),
      { examples, numRuns: examples.length + byTier({ standard: 40, nightly: 3000 }) },
    );
    expect(outcomes).toContain(row.total === undefined ? "returned" : "total");
  });

  it.each(["2024-02-31", "2024-01-01T10:00Z", "2024-01-01T10:00", "2024-13-01", "2024-01-00", "Jan 1 2024"])(
    "know whether the date %s depends on the time zone",
    (text) => {
      const parse = (TZ: string): string =>
        execFileSync(process.execPath, ["-p", `Date.parse("${text}")`], { env: { TZ }, encoding: "utf8" });
      const isZoned = (findRow("Date.parse") as PureRow).zoned?.(operandOf(undefined), [operandOf(text)]);
      expect(isZoned === true || parse("UTC") === parse("Asia/Tokyo")).toBe(true);
    },
  );

  it.each(ROWS.filter(([, row]) => row.compares))("are right that %s does not convert what it compares", (name) => {
    const spy = { [Symbol.toPrimitive]: jest.fn() };
    nativeOf(name).call([spy, 1], spy);
    expect(spy[Symbol.toPrimitive]).not.toHaveBeenCalled();
  });

  const of = (...types: string[]): CallOperand => ({ types: new Set(types) });
  const list = (...types: string[]): CallOperand => ({ ...of("array"), contents: new Set(types) });
  const none = of("undefined");
  it.each<[string, CallOperand, CallOperand[], boolean]>([
    ["JSON.stringify", none, [list("string", "number")], true],
    ["JSON.stringify", none, [of("array")], false],
    ["Array.prototype.join", list("string", "number"), [of("string")], true],
    ["String.prototype.slice", of("string"), [of("number"), of("number", "undefined")], true],
    ["String.prototype.padStart", of("string"), [operandOf(8), of("string")], true],
    ["String.prototype.padStart", of("string"), [of("number")], false],
    ["Number.prototype.toString", of("number"), [operandOf(16)], true],
    ["Number.prototype.toString", of("number"), [of("number")], false],
    ["Math.floor", none, [of("number")], true],
    ["Math.floor", none, [of("number", "bigint")], false],
  ])("decide %s from what is known before the run (%#)", (name, receiver, args, isTotal) => {
    expect((findRow(name) as PureRow).total?.(receiver, args)).toBe(isTotal);
  });
});
