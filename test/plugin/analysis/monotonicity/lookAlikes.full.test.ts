/** Pairs of nearly identical components, of which only one is insensitive to order. */
import { componentsOf, linesOf, sensitivityOf } from "./support/component.ts";

const M = `m: {
  s: string; n: number; k: number; ok: boolean; also?: number; maybe?: number | null; more?: { n: number }; inner: { n: number };
  list: number[]; holes: (number | undefined)[]; rows: { n: number; also?: number }[]; pair: [number, number?];
  table: Record<string, number>; perhaps: { n: number } | null; names: string[]; note?: string; either: string | number;
  tables: Record<string, number>[]; gaps: Record<string, number | null>; mixed: (string | number)[]; words: Record<string, string>;
  rest: [number, ...number[]]; lead: [...string[], number];
  size?: number; kinds: ({ k: number; n: number } | { k: number; s: string })[]; nulls: ({ n: number } | null)[]
}`;
const FIELDS = `private count = 0; private high = 0; private isDone = false; private most: number | undefined;
  private last: string | null = null; private level: number | null = null; private readonly counts = new Map<string, number>();
  private readonly floor = 5;
  constructor(private readonly least: number, private readonly label: string, private readonly limits: readonly number[]) {}`;

const TELL = `{ this.isDone = true; this.only.take({ id: "x" }); }`;
const COUNT = "this.count++;";
const ASK = `{ if (this.count >= 2 && !this.isDone) ${TELL} }`;
const FIRST = `{ if (this.count === 1) this.only.take({ id: "x" }); }`;
const WHEN = "const when = (is: boolean, yes: () => void, no: () => void) => { if (is) yes(); else no(); };";
const max = (of: string): string => `this.high = Math.max(this.high, ${of});`;
const maxOfCast = (of: string): string => max(`(${of}) as any`);
const lastOfCast = (of: string): string => `const s = (${of}) as any; if (s > (this.last ?? "")) this.last = s;`;

/** A handler body with a hole, and a safe and an unsafe way to fill it. */
type Pair = readonly [body: (detail: string) => string, right: string, wrong: string];

const PAIRS: { readonly [name: string]: Pair } = {
  "a conditional increment": [(x) => `this.count = m.ok ? this.count + 1 : this.count; ${x}`, ASK, FIRST],
  "a conditional maximum": [(x) => `this.high = ${x} ? this.high : Math.max(this.high, m.n);`, "m.ok", "this.high > 0"],
  "a maximum that may be skipped": [
    (x) => `this.most = ${x} Math.max(this.most ?? 0, m.n); if (!(this.most! < 2) && !this.isDone) ${TELL}`,
    "",
    "m.ok ? this.most :",
  ],
  "an increment only if absent": [
    (x) => `if (${x}) this.counts.set(m.s, (this.counts.get(m.s) ?? 0) + 1);`,
    "m.ok",
    "!this.counts.has(m.s)",
  ],
  "a counter that is written back": [(x) => `this.most = ${x} (this.most ?? 0) + 1;`, "", "this.most ??"],
  "a maximum only if absent": [
    (x) => `if (${x}) this.counts.set(m.s, Math.max(this.counts.get(m.s) ?? 0, m.n));`,
    "m.ok",
    "!this.counts.has(m.s)",
  ],
  "a maximum that is written back": [(x) => `if (m.n > (this.most ?? 0)) this.most = ${x} m.n;`, "", "this.most ??"],

  "one `if` in two calls": [
    (x) =>
      `${WHEN} const next = this.count + 1; when(m.n > 0, () => { this.count = next; }, () => {}); when(${x}, () => { if (next >= 2 && !this.isDone) ${TELL} }, () => {});`,
    "m.n > 0",
    "true",
  ],
  "the branches of one `if` in two calls": [
    (x) =>
      `${WHEN} const old = this.high; when(m.n > 0, () => { if (m.n > old) this.high = m.n; }, () => {}); when(${x}, () => {}, () => { if (m.k > old) this.high = m.k; });`,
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

  "a default for a nullable string": [
    (x) => `const ${x}; if (m.s > last!) this.last = m.s;`,
    `last = this.last ?? ""`,
    `{ last = "" } = this`,
  ],
  "a default for a nullable number": [
    (x) => `const { ${x} = -5 } = this; this.${x} = Math.max(${x}!, m.n);`,
    "most",
    "level",
  ],
  "the first element of a list": [max, "m.list[0] ?? 0", "m.list[0]!"],
  "the length of a list": [max, "m.list.length", "m.rows[0]?.n!"],
  "the length of a list's first element": [max, "m.names[0]?.length ?? 0", "m.names[0]?.length!"],
  "the length of a conditional string": [max, "m.s.length", "(m.ok ? m.note : m.s)?.length!"],
  "the length of a value that may not be a string": [max, "m.s.length", "(m.either as string).length"],
  "an entry named length": [(x) => `for (const one of ${x}) ${max("one.length!")}`, "m.names", "m.tables"],
  "a whole list": [max, "...m.list", "...(m.holes as number[])"],
  "a tuple element": [max, "m.pair[0]", "m.pair[1]!"],
  "an entry of a table": [max, "m.table.a ?? 0", "m.table.a!"],
  "a property of an optional object": [max, "m.inner.n", "m.more?.n!"],
  "a property of a tested object": [(x) => `if (${x}) ${max("m.perhaps?.n!")}`, "m.perhaps", "m.perhaps !== undefined"],
  "a tested property": [(x) => `if (${x}) ${max("m.more?.n!")}`, "m.more?.n !== undefined", "m.ok"],
  "each element of a list": [(x) => `for (const n of ${x}) ${max("n!")}`, "m.list", "m.holes"],
  "a property of each element": [(x) => `for (const row of m.rows) ${max(x)}`, "row.n", "row.also!"],
  "a variable that may have no value": [
    (x) => `let n: number | undefined; if (m.ok) n = m.n; ${max(x)}`,
    "n ?? 0",
    "n!",
  ],
  "a default for a variable that may be null": [
    (x) => `const use = (n: number | null = 0) => { ${max("n!")} }; use(m.ok ? m.n : ${x});`,
    "undefined",
    "null",
  ],
  "a default for an entry of unknown type": [(x) => `const { a = 0 } = m.gaps; ${max(x)}`, "m.gaps.a ?? 0", "a!"],

  "a string cast to a number": [maxOfCast, "m.n", "m.s"],
  "a constant cast to a number": [maxOfCast, "m.ok ? m.n : 7", `m.ok ? m.n : "seven"`],
  "a default cast to a number": [maxOfCast, "m.also ?? 0", "m.also ?? m.s"],
  "a list cast to a number": [maxOfCast, "m.list.length", "m.list"],
  "a template cast to a number": [maxOfCast, "m.n", "`${m.n}x`"],
  "a string minus one": [maxOfCast, "m.n - 1", "(m.s as any) - 1"],
  "a string plus one": [maxOfCast, "m.n + 1", "m.s + 1"],
  "the first element of a mixed list": [maxOfCast, "m.holes[0] ?? 0", "m.mixed[0] ?? 0"],
  "an entry of a table of strings": [maxOfCast, "m.table.a ?? 0", "m.words.a ?? 0"],
  "the rest of a tuple": [max, "m.rest[1] ?? 0", "m.rest[1]!"],
  "an element after the rest of a tuple": [maxOfCast, "m.lead.length", "m.lead[1] ?? 0"],
  "a sum with an infinite constant": [max, "m.n + 1e9", "m.n + 1e999"],
  "configuration cast to a number": [maxOfCast, "m.ok ? this.least : m.n", "m.ok ? this.label : m.n"],
  "configuration that may be missing": [max, "m.ok ? this.floor : m.n", "m.ok ? this.limits[3]! : m.n"],
  "a character of a configured string": [lastOfCast, "m.ok ? this.label : m.s", "m.ok ? this.label[3] : m.s"],
  "peers cast to a number": [maxOfCast, "m.also ?? this.others.size", "m.also ?? this.others.ids"],
  "an inherited property of a table": [maxOfCast, "m.table.a ?? 0", "m.table.constructor ?? 0"],
  "a property named size": [maxOfCast, "m.size ?? 0", "m.size"],
  "each of several constants": [(x) => `for (const n of [1, ${x}]) ${maxOfCast("n")}`, "2", `"a"`],
  "a property that some union members lack": [
    (x) => `for (const one of m.kinds) ${maxOfCast(x)}`,
    "one.k",
    "(one as { n: number }).n",
  ],
  "a property of a nullable element": [
    (x) => `if (m.nulls[0] ${x}) ${maxOfCast("m.nulls[0]?.n")}`,
    "!= null",
    "!== undefined",
  ],
  "Math.max of two strings": [
    (x) => x,
    lastOfCast("m.s"),
    `this.last = Math.max((this.last ?? "") as any, m.s as any) as any;`,
  ],
  "a variable that may be a string": [(x) => `let n: unknown = 1; if (m.ok) n = ${x}; ${maxOfCast("n")}`, "m.n", "m.s"],
  "a sum with minus infinity": [max, "m.n - 1e9", "m.n + -1e999"],
  "the length of a number": [maxOfCast, "m.s.length", "(m.n as unknown as string).length"],
  "a list property other than length": [maxOfCast, "m.list.length", "(m.list as unknown as { n: number }).n"],
  "a number cast to a string": [lastOfCast, "String(m.n)", "m.n"],
  "a sum cast to a string": [lastOfCast, "m.s + 1", "m.n + 1"],
  "a difference cast to a string": [lastOfCast, "`${m.n}x`", `(m.s as any) - ("1" as any)`],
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
