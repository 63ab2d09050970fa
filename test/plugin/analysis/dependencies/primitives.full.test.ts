import { primitiveOfTerm, type InferredPrimitive } from "../../../../plugin/analysis/dependencies/primitives.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { evaluate, MESSAGES, readExpressions } from "./expressions.ts";

const KNOWN: readonly (readonly [string, InferredPrimitive])[] = [
  ["m.s", "string"],
  ["m.word", "string"],
  ["m.n", "number"],
  ["m.big", "bigint"],
  ["m.yes", "boolean"],
  ["true", "boolean"],
  ["-5", "number"],
  ["`${m.n}`", "string"],
  ["String(m.big)", "string"],
  ["m.s.slice(1)", "string"],
  ["m.s.toUpperCase()", "string"],
  ["m.s.length", "number"],
  ["[m.n, m.k].join('/')", "string"],
  ["m.n + m.s", "string"],
  ["m.n + m.k", "number"],
  ["m.n * m.k", "number"],
  ["m.n >>> 1", "number"],
  ["-m.n", "number"],
  ["!m.s", "boolean"],
  ["m.n === m.k", "boolean"],
  ["m.s < m.t", "boolean"],
  ["Number(m.s)", "number"],
  ["Math.abs(m.n)", "number"],
  ["m.yes ? m.s : m.t", "string"],
  ["m.opt ?? 'x'", "string"],
  ["m.opt || 'x'", "string"],
  ["m.n || m.k", "number"],
  ["m.s.replace(/a/g, 'b')", "string"],
  ["m.n.toFixed(1)", "string"],
  ["m.inner?.s ?? 'x'", "string"],
];

const UNKNOWN: readonly string[] = [
  "m.either",
  "m.opt",
  "m.inner?.s",
  "m.list",
  "null",
  "m.s.at(9)",
  "m.s.slice(1)[0]",
  "m.s.split('/')",
  "m.s.startsWith('a')",
  "m.list.slice(1)",
  "m.list.length",
  "m.list.join(m.list[0])",
  "m.big + m.big",
  "m.big * m.big",
  "m.big - BigInt(m.k)",
  "-m.big",
  "m.yes ? m.s : m.n",
  "m.opt ?? 1",
  "m.s && m.n",
  "BigInt(m.k)",
  "Boolean(m.n)",
  "[m.s, m.t]",
  "[m.s, m.t][m.k]",
  "m.s.split('/').join('-')",
  "m.n * (m.either as number)",
  "m.s || m.k",
];

const { handler, termOf } = readExpressions([...KNOWN.map(([text]) => text), ...UNKNOWN]);

describe("primitiveOfTerm", () => {
  it.each(KNOWN)("infers that %s is a %s for every message", (text, type) => {
    expect(primitiveOfTerm(handler, termOf(text))).toBe(type);
    expect([...new Set(MESSAGES.map((m) => typeof evaluate(text, m)))]).toEqual([type]);
  });

  it.each(UNKNOWN)("infers no type for %s", (text) => {
    expect(primitiveOfTerm(handler, termOf(text))).toBe("unknown");
  });

  it("knows that a value with a fallback is present", () => {
    const chosen: Term = { kind: "pure", op: "??", args: [termOf("m.opt"), termOf("m.s")], injective: false };
    expect(primitiveOfTerm(handler, chosen)).toBe("string");
  });

  it("infers the type of a state read that is present", () => {
    const read: Term = { kind: "read", cell: { field: "next", keys: [], aspect: "value" }, gives: "number" };
    const counted: Term = { kind: "pure", op: "??", args: [read, termOf("m.n")], injective: false };
    expect(primitiveOfTerm(handler, read)).toBe("unknown");
    expect(primitiveOfTerm(handler, counted)).toBe("number");
  });

  it("infers no column types without a handler", () => {
    expect(primitiveOfTerm(undefined, termOf("m.s"))).toBe("unknown");
  });
});
