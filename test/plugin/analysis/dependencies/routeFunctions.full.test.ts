import { isRouteFunction, thrownByFunctions } from "../../../../plugin/analysis/dependencies/routeFunctions.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { handlerOf, readSource, roleOf, textAt } from "../../../support/protocolInMemory.ts";
import { evaluate, MESSAGES, readExpressions } from "./expressions.ts";

const COMPUTABLE: readonly string[] = [
  "m.s < m.t",
  "m.s.replace(/a+/g, '-')",
  "m.n.toFixed(2)",
  "[m.s, m.n].join(':')",
  "`${m.s}/${m.n}`",
  "`${m.either}/${m.s}`",
  "m.s.slice(m.n)",
  "m.s.at(m.k)",
  "m.s.length",
  "m.s.split('/')[0]",
  "m.s.split('/')[10]",
  "m.s.split('/')[m.k]",
  "m.s.trim()[m.k]",
  "[m.s, m.n]",
  "[m.s, m.n][m.k]",
  "JSON.stringify([m.s, m.n, m.yes])",
  "String(m.big)",
  "Number(m.s)",
  "Boolean(m.either)",
  "parseInt(m.s, 10)",
  "Math.max(m.n, m.k)",
  "m.n === m.k",
  "m.s || m.n",
  "m.either + m.s",
  "m.n + m.k",
  "m.n % m.k",
  "m.n >>> 1",
  "!m.s",
  "-m.n",
  "m.opt ?? m.n",
  "m.yes ? m.s : m.n",
  "m.yes ? String(m.n) : m.s.slice(1)",
];

/** Each expression comes with a message for which it throws. */
const FAILS: readonly (readonly [string, object])[] = [
  ["m.s.repeat(m.n)", { s: "a", n: -1 }],
  ["m.s.normalize(m.t)", { s: "a", t: "b" }],
  ["m.big + m.either", { big: 1n, either: 1 }],
  ["m.either - m.big", { big: 1n, either: 1 }],
  ["m.big % m.big", { big: 0n }],
  ["+m.big", { big: 1n }],
  ["Math.abs(m.big)", { big: 1n }],
  ["Math.max(m.n, m.big)", { n: 1, big: 1n }],
  ["BigInt(m.n)", { n: 0.5 }],
  ["decodeURIComponent(m.s)", { s: "%" }],
  ["JSON.stringify([m.big])", { big: 1n }],
  ["JSON.stringify([m.s, m.big])", { s: "", big: 1n }],
  ["m.n.toFixed(m.k)", { n: 1, k: -1 }],
  ["m.opt.slice(1)", {}],
  ["m.opt.length", {}],
  ["m.opt[m.k]", {}],
  ["m.s.at(m.k)[0]", { s: "", k: 0 }],
  ["`${m.s.repeat(m.n)}/${m.t}`", { s: "a", n: -1 }],
];

/** The term lacks the information to prove these total, or they are simply not supported. */
const NOT_KNOWN: readonly string[] = [
  "m.n ** m.k",
  "-m.either",
  "JSON.stringify([m.s], undefined, m.big)",
  "JSON.stringify([m.s], [m.t])",
  "JSON.stringify(m.n)",
  "JSON.stringify(m.s.split('/'))",
  "[m.s, ...m.list]",
  "m.s < m.either",
  "m.s.split('/').length",
];

const { handler, termOf } = readExpressions([...COMPUTABLE, ...FAILS.map(([text]) => text), ...NOT_KNOWN]);

function isComputable(term: Term): boolean {
  return term.kind === "pure" && isRouteFunction(handler, term);
}

describe("isRouteFunction", () => {
  it.each(COMPUTABLE)("accepts %s, which never throws", (text) => {
    expect(isComputable(termOf(text))).toBe(true);
    for (const m of MESSAGES) expect(() => evaluate(text, m)).not.toThrow();
  });

  it.each(FAILS)("rejects %s, which may throw", (text, message) => {
    expect(isComputable(termOf(text))).toBe(false);
    expect(() => evaluate(text, message)).toThrow();
  });

  it.each(NOT_KNOWN)("rejects %s", (text) => {
    expect(isComputable(termOf(text))).toBe(false);
  });
});

describe("thrownByFunctions", () => {
  const { protocol } = readSource(`
export function strict(text: string): number {
  let sum = 0;
  for (const letter of text) {
    if (letter === " ") throw new Error("blank");
    sum += letter.length;
  }
  return sum;
}
export function named(name: string): string {
  if (name === "") throw new Error("empty");
  return name.toLowerCase();
}
export function lower(name: string): string {
  return name.toLowerCase();
}
@Role({ external: true }) export abstract class Client { abstract told(m: Readonly<Record<string, unknown>>): void; }
@Role() export class Node {
  @On() ask(m: { s: string; n: number }, from: Ref<Client>): void {
    if (m.s === "") return;
    from.told({ guarded: named(m.s), total: lower(m.s), strict: strict(m.s), inside: \`\${strict(m.s)}/\${m.n}\`, own: m.s.slice(1) });
  }
}`);
  const role = roleOf(protocol, "Node");
  const handler = handlerOf(role, "ask");
  const [send] = handler.body?.effects ?? [];
  const fields = send?.kind === "send" && send.payload?.kind === "record" ? send.payload.fields : {};

  it.each([
    ["strict", 'throw new Error("blank");'],
    ["inside", 'throw new Error("blank");'],
    ["guarded", 'throw new Error("empty");'],
    ["total", undefined],
    ["own", undefined],
  ])("finds where the function in column %s may throw", (name, expected) => {
    const term = fields[name];
    if (term?.kind !== "pure") throw new Error("That is no function.");
    const span = thrownByFunctions(term);
    expect(span && textAt(protocol, span)).toBe(expected);
  });
});
