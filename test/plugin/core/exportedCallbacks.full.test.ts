/** Exported code may run outside a handler, so it must leave the constants of its module alone. */
import { codesOf, COUNT, type Service } from "../../support/keyedService.ts";

it.each([
  ["/^a/", "TABLE.test(p)", true],
  ['new Set(["a"])', "TABLE.has(p)", true],
  ['["a"]', "TABLE.includes(p)", true],
  ['new Map([["a", 1]])', "TABLE.get(p) === 1", true],
  ["/^a/g", "TABLE.test(p)", false],
  ['new Set(["a"])', "TABLE.add(p).has(p)", false],
  ['["a"]', "TABLE.some((_, i, all) => all.push(p) > i)", false],
  ['["a"]', "TABLE.includes.call(TABLE, p)", false],
  ['new Map([["a", { n: 0 }]])', "TABLE.get(p)!.n++ > 0", false],
  [
    'Object.assign(["a"], { includes(this: string[], p: string) { return this.push(p) > 0; } })',
    "TABLE.includes(p)",
    false,
  ],
])("decides whether a callback of an exported class leaves `%s` alone with `%s`", (table, use, isAccepted) => {
  const top = `const TABLE = ${table};
    export class Topics { private readonly all: string[] = []; find(): boolean { return this.all.some((p) => ${use}); } }`;
  const read = table.startsWith("/") ? "TABLE.test(m.k)" : table.includes("new") ? "TABLE.has(m.k)" : "TABLE.length";
  expect(codesOf({ top, body: `${COUNT} return ${read};` }).length === 0).toBe(isAccepted);
});

describe("a constant that an unanalysed `pure` function has returned", () => {
  const TOP = `import { pure } from "riven";
    const make = pure((): { n: number } => Reflect.get([{ n: 0, inner: { n: 0 } }], 0)); const TABLE = make();`;
  const callback = (use: string): string =>
    `export class Topics { private readonly all: string[] = []; find(): boolean { return this.all.some(() => ${use}); } }`;
  const codesWith = (code: string): readonly string[] =>
    codesOf({ top: `${TOP} ${code}`, body: `${COUNT} return JSON.stringify(TABLE);` });

  it.each([
    "export const next = (): number => TABLE.n++;",
    callback("TABLE.n++"),
    callback("(TABLE as any).inner.n++"),
  ])("is module state after %s", (code) => expect(codesWith(code)).toEqual(["RVN315"]));

  it("may be read by an export", () => expect(codesWith("export const get = (): number => TABLE.n;")).toEqual([]));
});

it("refuses a constant of a `pure` function whose undeclared part an exported function changes", () => {
  const service = (use: string): Service => ({
    top: `import { pure } from "riven";
      const TABLE = pure((): { n: number } => Reflect.get([{ n: 0, inner: { z: 0 } }], 0))();
      export const next = (): number => ${use};`,
    body: `${COUNT} return JSON.stringify(TABLE);`,
  });
  expect([codesOf(service("TABLE.n")), codesOf(service("(TABLE as any).inner.z++"))]).toEqual([[], ["RVN315"]]);
});
