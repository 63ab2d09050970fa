import { ignoresSignOfZero } from "../../../../plugin/analysis/dependencies/signOfZero.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { hashKey } from "../../../../runtime/wire/routing/partitionOf.ts";
import type { KeyValue } from "../../../../runtime/wire/routing/routingTable.ts";
import { column } from "../../../support/model.ts";
import { evaluate, MESSAGES, readExpressions } from "./expressions.ts";
import { operatorNamed } from "../../../support/operators.ts";

const ONE_KEY: readonly string[] = [
  "m.n",
  "1 / m.k",
  "m.s.slice(m.k)",
  "`${m.n}`",
  "String(m.n)",
  "[m.n, m.s]",
  "JSON.stringify([m.n])",
  "m.n | 0",
  "1 / (m.n | 1)",
  "1 / (m.n >>> 0)",
  "-m.n",
  "1 / (m.n + 0)",
  "m.n + m.k",
  "m.n - m.k",
  "m.n * -2",
  "m.n % 3",
  "m.n / 7",
  "!m.n",
  "typeof m.n",
  "1 / ~m.n",
  "Math.floor(m.n)",
  "Math.max(m.n, 0)",
  "`${1 / m.k}/${m.n}`",
  "1 / Number(`${m.n}`)",
  "1 / Number(!m.n)",
  "(typeof m.n).length",
  "`${m.k % m.n}`",
  "m.n || 1",
  "m.n && m.k",
  "m.k && m.n",
];

const TWO_KEYS: readonly string[] = [
  "1 / m.n",
  "String(1 / m.n)",
  "1 / -m.n",
  "1 / (m.n + -0)",
  "1 / (m.n - 0)",
  "1 / (m.n * m.k)",
  "`${1 / m.n}`",
  "[1 / m.n]",
  "Object.is(m.n, 0)",
  "Math.atan2(m.n, -1)",
  "1 / m.n + 1",
  "1 / (m.n && 1)",
  "1 / m.n || 1",
];

const { termOf } = readExpressions([...ONE_KEY, ...TWO_KEYS]);

/** Evaluates the key for 0 and for -0, with the other columns fixed. */
function hashesOf(text: string): readonly (readonly [number, number])[] {
  const hash = (m: unknown, n: number): number => hashKey(evaluate(text, { ...(m as object), n }) as KeyValue);
  return MESSAGES.map((m) => [hash(m, 0), hash(m, -0)]);
}

describe("ignoresSignOfZero", () => {
  it.each(ONE_KEY)("accepts %s, which gives the same key for 0 and -0", (text) => {
    expect(ignoresSignOfZero(termOf(text), column("n"))).toBe(true);
    for (const [positive, negative] of hashesOf(text)) expect(positive).toBe(negative);
  });

  it.each(TWO_KEYS)("rejects %s, which may give different keys", (text) => {
    expect(ignoresSignOfZero(termOf(text), column("n"))).toBe(false);
    expect(hashesOf(text).some(([positive, negative]) => positive !== negative)).toBe(true);
  });

  it("accepts a declared dependency", () => {
    const declared: Term = {
      kind: "pure",
      op: { kind: "declared", role: "Node", handlers: ["ask"], from: ["n"], to: "a" },
      args: [column("n")],
      injective: false,
    };
    expect(ignoresSignOfZero(declared, column("n"))).toBe(true);
    expect(ignoresSignOfZero({ ...declared, op: operatorNamed("protocol.ts#hash") }, column("n"))).toBe(false);
  });
});
