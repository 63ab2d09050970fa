/** Operands for the tests of rows. Each is source text, so that every call gets fresh objects and a failure is legible. */
import crypto from "node:crypto";
import { types } from "node:util";
import type { CallOperand, CallResult } from "../../../../plugin/core/library/row.ts";

export const NUMBERS = [
  "0",
  "-0",
  "1",
  "2",
  "-1",
  "-2",
  "1.5",
  "36",
  "37",
  "100",
  "101",
  "2 ** 53",
  "NaN",
  "Infinity",
  "-Infinity",
];
export const STRINGS = [
  '""',
  '"a"',
  '"b,a"',
  '"12"',
  '"("',
  '"%"',
  '"\\ud800"',
  '"😀"',
  '"NFC"',
  '"hex"',
  '"sha256"',
  '"utf-8"',
  '"http://a:1/b?c#d"',
  '"[1,{}]"',
  '"null"',
];
export const REGEXPS = ["/a/", "/a/g", "/(a)|,/", "/(?<x>b)?/g"];
export const ARRAYS = [
  "[]",
  '["a", 1]',
  "[3, , 1]",
  "[1n]",
  "[[1], [2]]",
  "[{ toString: 1 }]",
  "((a) => (a.push(a), a))([])",
];
export const VALUES = [
  ...["undefined", "null", "true", "false", "0n", "5n"],
  ...NUMBERS,
  ...STRINGS,
  ...REGEXPS,
  ...ARRAYS,
  ...[
    "{ a: 1 }",
    "{ a: 1n }",
    "{ toString: 1 }",
    "Object.create(null)",
    "new Map([[1, {}]])",
    "new Uint8Array([255, 1])",
    'Buffer.from("ab")',
    "[Buffer.alloc(1), new Uint8Array(1)]",
    "new Date(NaN)",
  ],
];

const compiled = new Map<string, () => unknown>();

export function evaluate(text: string): unknown {
  const make =
    compiled.get(text) ??
    // oxlint-disable-next-line typescript/no-implied-eval
    (new Function("crypto", `"use strict"; return (${text});`).bind(undefined, crypto) as () => unknown);
  compiled.set(text, make);
  return make();
}

export function typeOf(value: unknown): string {
  if (value === null) return "null";
  if (typeof value !== "object") return typeof value;
  if (Buffer.isBuffer(value)) return "Buffer";
  if ("containing" in value) return "Intl.Segments";
  const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
  const named: Record<string, string> = {
    Array: "array",
    RegExp: "regexp",
    Uint8Array: "bytes",
    Object: "object",
    Map: "object",
    Error: "object",
  };
  return named[tag] ?? tag;
}

export function childrenOf(value: unknown): readonly unknown[] {
  if (typeof value !== "object" || value === null) return [];
  if (types.isMap(value)) return [...value].flat();
  return Array.isArray(value) ? [...(value as unknown[])] : Object.values(value);
}

/** Returns everything that the analysis could know about a value. */
export function operandOf(value: unknown): CallOperand {
  const contents = new Set<string>();
  const visit = (outer: unknown, path: readonly unknown[]): void => {
    for (const inner of childrenOf(outer)) {
      contents.add(typeOf(inner));
      if (path.includes(inner)) contents.add("cycle");
      else visit(inner, [...path, inner]);
    }
  };
  visit(value, [value]);
  return {
    types: new Set([typeOf(value)]),
    contents,
    ...(Object(value) !== value && { constant: { value: value as string } }),
    ...(types.isDate(value) && !Number.isNaN(value.getTime()) && { isValid: true }),
    ...(types.isRegExp(value) && { flags: value.flags, pattern: value.source }),
  };
}

export function isOfKind(value: unknown, kind: CallResult): boolean {
  if (typeof kind === "object") {
    const flags = kind.flags === undefined ? undefined : new RegExp("", kind.flags).flags;
    return typeOf(value) === kind.instance && (flags === undefined || (value as RegExp).flags === flags);
  }
  const isMatch = (one: unknown): boolean => Array.isArray(one) && "index" in one;
  if (kind === "strings")
    return Array.isArray(value) && !isMatch(value) && value.every((one) => typeof one === "string");
  if (kind === "buffer") return typeOf(value) === "Buffer";
  if (kind === "match") return isMatch(value);
  if (kind === "matches") return [...(value as Iterable<unknown>)].every(isMatch);
  const items = (): unknown[] => [...(value as Iterable<unknown>)];
  const shapeOf = (one: unknown): string =>
    Object.entries(one as object)
      .map(([key, part]) => `${key}:${typeof part}`)
      .join();
  if (kind === "texts") return items().every((one) => typeof one === "string");
  if (kind === "pairs") return items().every((one) => shapeOf(one) === "0:string,1:string");
  if (kind === "parts")
    return Array.isArray(value) && value.every((one) => shapeOf(one) === "type:string,value:string");
  if (kind === "segments")
    return items().every((one) =>
      /^segment:string,index:number,input:string(,isWordLike:boolean)?$/.test(shapeOf(one)),
    );
  if (kind === "data" || kind === "json") return typeof value === "object" && value !== null;
  return typeOf(value) === kind;
}
