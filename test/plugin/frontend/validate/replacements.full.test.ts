/** A diagnostic about unsupported code says what to write instead. */
import { placesOf } from "../../../../plugin/diagnostics/diagnostic.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { checkFixture } from "../../../support/fixtures.ts";
import { codesOf, COUNT, diagnosticsOf, filesOf, returning, type Service } from "../../../support/keyedService.ts";

it.each([
  ["JSON.parse(m.k, (_, value) => value)", "parse without a reviver"],
  ["JSON.stringify(m, (_, value) => value)", "pass no replacer"],
  ["v4()", "`randomUUID`"],
])("says what to write in place of %s", (value, help) => {
  const diagnostics = diagnosticsOf({ ...returning(value), top: 'import { v4 } from "uuid";' });
  expect(diagnostics.map((one) => one.help)).toEqual([expect.stringContaining(help)]);
});

it("reports a field that holds a package's object once, and not again where a handler uses it", () => {
  const top = 'import { Index } from "search";';
  const fields = "private readonly indexes = new Map<string, Index>();";
  const files = {
    ...filesOf({ top, fields, body: "this.indexes.set(m.k, new Index()); return 0;" }),
    "search.d.ts": 'declare module "search" { export class Index { add(text: string): void } }',
  };
  expect(compileProject(openInMemory(files)).diagnostics.map(({ code }) => code)).toEqual(["RVN122"]);
});

describe.each([true, false])("opaque code (with a plan: %p)", (hasPlan) => {
  it("is reported together with an unrelated error", () => {
    const top = 'import { v4 } from "uuid"; import { readFileSync } from "node:fs";';
    const fields = '@Ask() read(m: { k: string }): string { return readFileSync(m.k, "utf8"); }';
    const found = diagnosticsOf({ top, fields, body: `${COUNT} return v4();` }, hasPlan);
    expect(found.map(({ code }) => code)).toEqual(["RVN103", "RVN185"]);
    expect(found[1]?.help).toContain("`randomUUID`");
  });

  it("points at a cause that lies elsewhere", () => {
    const top = 'import { v4 } from "uuid"; const PREFIX = v4();';
    const [found] = diagnosticsOf({ top, body: `${COUNT} return PREFIX.length;` }, hasPlan);
    const steps = (found === undefined ? [] : placesOf(found)).map(({ message }) => message).slice(0, 2);
    expect(steps).toEqual([
      expect.stringMatching(/^\(1\) Riven cannot analyse `v4`/),
      expect.stringMatching(/^\(2\) /),
    ]);
  });

  it("names a constructor that returns another object", () => {
    const fields = "constructor() { const all = globalThis as any; if (all.service) return all.service; }";
    expect(diagnosticsOf({ fields, body: "return 0;" }, hasPlan)[0]?.help).toContain("only initialise `this`");
  });
});

it.each(["this.lists.get(m.k)![m.n] = 1;", "await this.lists.get(m.k);"])(
  "does not blame `%s` for what a dynamic import may change",
  (use) => {
    const fields = `private readonly lists = new Map<string, number[]>();
      @Ask() async load(m: { k: string }) { this.lists.set(m.k, ((await import("node:crypto")) as any).constants); }`;
    expect(codesOf({ fields, body: `${use} return 0;` })).toEqual(["RVN128"]);
  },
);

it.each(['this[m.n > 0 ? "yes" : (m.k as "no")] += 1;', "(this as any)[m.k] += 1;", "this[m.k as 'up']();"])(
  "warns of the computed member in `%s`",
  (use) => {
    const fields = "private yes = 0; private no = 0; private up(): void { this.yes += 1; }";
    const found = diagnosticsOf({ fields, body: `${use} return this.yes - this.no;` }, false);
    expect(found).toMatchObject([{ code: "RVN185", help: "name the member or use a `Map`." }]);
  },
);

it("says how to replace an AsyncLocalStorage", () => {
  const top = 'import { AsyncLocalStorage } from "node:async_hooks"; const context = new AsyncLocalStorage<string>();';
  const found = diagnosticsOf({ top, body: "return context.getStore();" });
  expect(found).toMatchObject([{ code: "RVN102", help: expect.stringContaining("as a parameter") as string }]);
});

it("says how to replace a JSON module", () => {
  const files = filesOf({
    top: 'import limits from "./limits.json" with { type: "json" };',
    body: `${COUNT} return limits.max;`,
  });
  const { errors } = checkFixture({ files: { ...files, "limits.json": '{ "max": 5 }' } });
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("import it where the system starts")]);
});

it("says how to replace `hasOwnProperty` on a table", () => {
  const service = (test: string): Service => ({
    fields: "private rows: Record<string, number> = {};",
    body: `if (${test}) return 1; this.rows[m.k] = m.n; return 0;`,
  });
  expect(diagnosticsOf(service("this.rows.hasOwnProperty(m.k)"))[0]?.help).toContain("Object.hasOwn(");
  expect(codesOf(service("Object.hasOwn(this.rows, m.k)"))).toEqual([]);
});
