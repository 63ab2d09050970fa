/** A forward is suppressed below a maximum only if all values that may be stored there are ordered. */
import { viewComponent } from "../../../../plugin/analysis/monotonicity/component.ts";
import { mayBeIncomparable } from "../../../../plugin/analysis/monotonicity/mayBeIncomparable.ts";
import { isOfType } from "../../../../plugin/analysis/monotonicity/terms/isOfType.ts";
import { isNeverNaN } from "../../../../plugin/analysis/monotonicity/terms/notANumber.ts";
import { componentsOf, type Component } from "./support/component.ts";

const M = `m: {
  s: string; n: number; ok: boolean; also?: number; more?: { n: number }; inner: { n: number };
  list: number[]; holes: (number | undefined)[]; rows: { n: number; also?: number }[]; pair: [number, number?];
  table: Record<string, number>; perhaps: { n: number } | null; names: string[]; note?: string; either: string | number;
  tables: Record<string, number>[]; gaps: Record<string, number | null>; mixed: (string | number)[]; words: Record<string, string>;
  rest: [number, ...number[]]; lead: [...string[], number];
  size?: number; kinds: ({ k: number; n: number } | { k: number; s: string })[]; nulls: ({ n: number } | null)[]
}`;
const FIELDS = `private high = 0; private text = ""; private readonly floor = 5;
  constructor(private readonly least: number, private readonly label: string, private readonly limits: readonly number[]) {}`;

const store = (value: string): string => `this.high = ${value};`;
const storeCast = (value: string): string => store(`(${value}) as any`);
const storeText = (value: string): string => `this.text = (${value}) as any;`;

/** A handler body with a hole, a way to fill it that stores only ordered values, and one that does not. */
type Pair = readonly [body: (detail: string) => string, right: string, wrong: string];

const PAIRS: { readonly [name: string]: Pair } = {
  "the first element of a list": [store, "m.list[0] ?? 0", "m.list[0]!"],
  "the length of a list": [store, "m.list.length", "m.rows[0]?.n!"],
  "the length of a list's first element": [store, "m.names[0]?.length ?? 0", "m.names[0]?.length!"],
  "the length of a conditional string": [store, "m.s.length", "(m.ok ? m.note : m.s)?.length!"],
  "the length of a value that may not be a string": [store, "m.s.length", "(m.either as string).length"],
  "an entry named length": [(x) => `for (const one of ${x}) ${store("one.length!")}`, "m.names", "m.tables"],
  "a tuple element": [store, "m.pair[0]", "m.pair[1]!"],
  "an entry of a table": [store, "m.table.a ?? 0", "m.table.a!"],
  "a property of an optional object": [store, "m.inner.n", "m.more?.n!"],
  "a property of a tested object": [
    (x) => `if (${x}) ${store("m.perhaps?.n!")}`,
    "m.perhaps",
    "m.perhaps !== undefined",
  ],
  "a tested property": [(x) => `if (${x}) ${store("m.more?.n!")}`, "m.more?.n !== undefined", "m.ok"],
  "each element of a list": [(x) => `for (const n of ${x}) ${store("n!")}`, "m.list", "m.holes"],
  "a property of each element": [(x) => `for (const row of m.rows) ${store(x)}`, "row.n", "row.also!"],
  "a variable that may have no value": [
    (x) => `let n: number | undefined; if (m.ok) n = m.n; ${store(x)}`,
    "n ?? 0",
    "n!",
  ],
  "a default for a variable that may be null": [
    (x) => `const use = (n: number | null = 0) => { ${store("n!")} }; use(m.ok ? m.n : ${x});`,
    "undefined",
    "null",
  ],
  "a default for an entry of unknown type": [(x) => `const { a = 0 } = m.gaps; ${store(x)}`, "m.gaps.a ?? 0", "a!"],

  "a string cast to a number": [storeCast, "m.n", "m.s"],
  "a constant cast to a number": [storeCast, "m.ok ? m.n : 7", `m.ok ? m.n : "seven"`],
  "a default cast to a number": [storeCast, "m.also ?? 0", "m.also ?? m.s"],
  "a list cast to a number": [storeCast, "m.list.length", "m.list"],
  "a template cast to a number": [storeCast, "m.n", "`${m.n}x`"],
  "a string minus one": [storeCast, "m.n - 1", "(m.s as any) - 1"],
  "a string plus one": [storeCast, "m.n + 1", "m.s + 1"],
  "the first element of a mixed list": [storeCast, "m.holes[0] ?? 0", "m.mixed[0] ?? 0"],
  "an entry of a table of strings": [storeCast, "m.table.a ?? 0", "m.words.a ?? 0"],
  "the rest of a tuple": [store, "m.rest[1] ?? 0", "m.rest[1]!"],
  "an element after the rest of a tuple": [storeCast, "m.lead.length", "m.lead[1] ?? 0"],
  "a sum with an infinite constant": [store, "m.n + 1e9", "m.n + 1e999"],
  "configuration cast to a number": [storeCast, "m.ok ? this.least : m.n", "m.ok ? this.label : m.n"],
  "configuration that may be missing": [store, "m.ok ? this.floor : m.n", "m.ok ? this.limits[3]! : m.n"],
  "a character of a configured string": [storeText, "m.ok ? this.label : m.s", "m.ok ? this.label[3] : m.s"],
  "peers cast to a number": [storeCast, "m.also ?? this.others.size", "m.also ?? this.others.ids"],
  "an inherited property of a table": [storeCast, "m.table.a ?? 0", "m.table.constructor ?? 0"],
  "a property named size": [storeCast, "m.size ?? 0", "m.size"],
  "each of several constants": [(x) => `for (const n of [1, ${x}]) ${storeCast("n")}`, "2", `"a"`],
  "a property that some union members lack": [
    (x) => `for (const one of m.kinds) ${storeCast(x)}`,
    "one.k",
    "(one as { n: number }).n",
  ],
  "a property of a nullable element": [
    (x) => `if (m.nulls[0] ${x}) ${storeCast("m.nulls[0]?.n")}`,
    "!= null",
    "!== undefined",
  ],
  "a variable that may be a string": [(x) => `let n: unknown = 1; if (m.ok) n = ${x}; ${storeCast("n")}`, "m.n", "m.s"],
  "a sum with minus infinity": [store, "m.n - 1e9", "m.n + -1e999"],
  "the length of a number": [storeCast, "m.s.length", "(m.n as unknown as string).length"],
  "a list property other than length": [storeCast, "m.list.length", "(m.list as unknown as { n: number }).n"],
  "a number cast to a string": [storeText, "String(m.n)", "m.n"],
  "a sum cast to a string": [storeText, "m.s + 1", "m.n + 1"],
  "a difference cast to a string": [storeText, "`${m.n}x`", `(m.s as any) - ("1" as any)`],
};

const components = componentsOf(
  Object.values(PAIRS).flatMap(([body, ...details]) =>
    details.map((detail) => `${FIELDS} @On() h(${M}) { ${body(detail)} }`),
  ),
);

function storesOrderedValue({ role }: Component): boolean {
  const [write] = viewComponent(role, {}).writes;
  const value = write?.effect.value;
  if (write === undefined || value === undefined) return false;
  const type = write.effect.cell.field === "text" ? "string" : "number";
  const columns = write.handler.handler.payload?.columns ?? [];
  return isNeverNaN(value) && isOfType(columns, value, type) && !mayBeIncomparable(write, value);
}

test.each(Object.keys(PAIRS).map((name, i) => [name, i] as const))("%s", (_, i) => {
  expect(components.slice(2 * i, 2 * i + 2).map(storesOrderedValue)).toEqual([true, false]);
});
