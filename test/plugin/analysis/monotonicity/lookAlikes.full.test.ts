/** Pairs of nearly identical components, of which only one is insensitive to order. */
import { componentsOf, linesOf, sensitivityOf } from "./support/component.ts";

const M = "m: { s: string; n: number; ok: boolean; also?: number; maybe?: number | null; list: number[] }";
const FIELDS = `private count = 0; private isDone = false; private most: number | undefined;
  private readonly counts = new Map<string, number>();`;

const TELL = `{ this.isDone = true; this.only.take({ id: "x" }); }`;
const COUNT = "this.count++;";
const ASK = `{ if (this.count >= 2 && !this.isDone) ${TELL} }`;
const FIRST = `{ if (this.count === 1) this.only.take({ id: "x" }); }`;
const WHEN = "const when = (is: boolean, yes: () => void, no: () => void) => { if (is) yes(); else no(); };";

/** A handler body with a hole, and a safe and an unsafe way to fill it. */
type Pair = readonly [body: (detail: string) => string, right: string, wrong: string];

const PAIRS: { readonly [name: string]: Pair } = {
  "a conditional increment": [(x) => `this.count = m.ok ? this.count + 1 : this.count; ${x}`, ASK, FIRST],
  "an increment that may be skipped": [
    (x) => `this.most = ${x} (this.most ?? 0) + 1; if (!(this.most! < 2) && !this.isDone) ${TELL}`,
    "",
    "m.ok ? this.most :",
  ],
  "an increment only if absent": [
    (x) => `if (${x}) this.counts.set(m.s, (this.counts.get(m.s) ?? 0) + 1);`,
    "m.ok",
    "!this.counts.has(m.s)",
  ],
  "a counter that is written back": [(x) => `this.most = ${x} (this.most ?? 0) + 1;`, "", "this.most ??"],

  "one `if` in two calls": [
    (x) =>
      `${WHEN} const next = this.count + 1; when(m.n > 0, () => { this.count = next; }, () => {}); when(${x}, () => { if (next >= 2 && !this.isDone) ${TELL} }, () => {});`,
    "m.n > 0",
    "true",
  ],
  "the branches of one `if` in two calls": [
    (x) =>
      `${WHEN} const old = this.count; when(m.n > 0, () => { this.count = old + 1; }, () => {}); when(${x}, () => {}, () => { this.count = old + 2; });`,
    "m.n > 0",
    "m.n > 1",
  ],
  "`!(a < b)` versus `a >= b`": [
    (x) => `if (${x}) ${COUNT} if (m.also! >= 2) ${ASK}`,
    "m.also! >= 2",
    "!(m.also! < 2)",
  ],
  "a test for null versus undefined": [
    (x) => `if (m.maybe ${x}) ${COUNT} if (m.maybe != null) ${ASK}`,
    "!= undefined",
    "!== undefined",
  ],
  "`!(a < b)` versus `a >= b` between columns": [
    (x) => `if (${x}) ${COUNT} if (m.n >= m.also!) ${ASK}`,
    "m.n >= m.also!",
    "!(m.n < m.also!)",
  ],
  "two kinds of defaults": [
    (x) => `const { maybe = 3 } = m; if (${x} > 2) ${COUNT} if (maybe! > 2) ${ASK}`,
    "maybe!",
    "(m.maybe ?? 3)",
  ],
  "a list's presence versus a loop over it": [
    (x) => `${x} ${COUNT} for (const n of m.list) ${ASK}`,
    "for (const n of m.list)",
    "if (m.list)",
  ],
  "a list's presence versus a callback on it": [
    (x) => `${x} ${COUNT} m.list.forEach(() => ${ASK});`,
    "for (const n of m.list)",
    "if (m.list)",
  ],

  "an assignment on the right of `||`": [
    (x) => `${COUNT} let is = false; this.count >= 2 ${x} (is = true); if (is && !this.isDone) ${TELL}`,
    "&&",
    "||",
  ],
  "`&&=`": [(x) => `let is = m.ok; is &&= m.n > 0; if (m.ok ${x} m.n > 0) ${COUNT} if (is) ${ASK}`, "&&", "||"],
  "an effect on the right of `??`": [(x) => `m.also ?? ${COUNT} if (${x}) ${FIRST}`, "m.also == null", "!m.also"],
  "an effect on the right of `??=`": [
    (x) => `let n = m.also; n ??= ${COUNT} if (${x}) ${FIRST}`,
    "m.also == null",
    "!m.also",
  ],
  "an effect in a default": [
    (x) => `const { also = this.count++ } = m; ${x} ${FIRST}`,
    "if (m.also === undefined)",
    "",
  ],
  "an effect in a parameter default": [
    (x) => `const use = (n = this.count++) => {}; use(m.also); ${x} ${FIRST}`,
    "if (m.also === undefined)",
    "",
  ],
};

const components = componentsOf(
  Object.values(PAIRS).flatMap(([body, ...details]) =>
    details.map((detail) => `${FIELDS} @On() h(${M}) { ${body(detail)} }`),
  ),
);

test.each(Object.keys(PAIRS).map((name, i) => [name, i] as const))("%s", (_, i) => {
  const [right, wrong] = components.slice(2 * i, 2 * i + 2).map((one) => linesOf(one, sensitivityOf(one, ["h"])));
  expect(right).toEqual([]);
  expect(wrong).not.toEqual([]);
});
