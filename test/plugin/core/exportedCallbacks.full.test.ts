/** Exported code may run outside a handler, so it must leave the constants of its module alone. */
import { COUNT, filesOf, type Service } from "../../support/keyedService.ts";
import { isStopped } from "../../support/startedProtocol.ts";

const topics = (use: string): string =>
  `export class Topics { private readonly all = ["a", "b"]; find(): boolean { return this.all.every((p) => ${use}); } }`;

function isStoppedAfterCall(service: Service): boolean {
  return isStopped({ name: "service", files: filesOf(service) }, "new protocol.Topics().find();");
}

it.each([
  ["/^a/", "TABLE.test(p)", true],
  ['new Set(["a"])', "TABLE.has(p)", true],
  ['["a"]', "TABLE.includes(p)", true],
  ['new Map([["a", 1]])', "TABLE.get(p) === 1", true],
  ["/^a/g", "TABLE.test(p)", false],
  ['new Set(["a"])', "TABLE.add(p).has(p)", false],
  ['["a"]', "TABLE.some((_, i, all) => all.push(p) > i)", false],
  ['["a"]', "TABLE.includes.call(TABLE, p)", true],
  ['new Map([["a", { n: 0 }]])', "TABLE.get(p)!.n++ > 0", false],
  [
    'Object.assign(["a"], { includes(this: string[], p: string) { return this.push(p) > 0; } })',
    "TABLE.includes(p)",
    false,
  ],
])("decides whether a callback of an exported class leaves `%s` alone with `%s`", (table, use, isAccepted) => {
  const top = `const TABLE = ${table}; ${topics(use)}`;
  const read = table.startsWith("/") ? "TABLE.test(m.k)" : table.includes("new") ? "TABLE.has(m.k)" : "TABLE.length";
  expect(isStoppedAfterCall({ top, body: `${COUNT} return ${read};` })).toBe(!isAccepted);
});

it.each([
  ["TABLE.n", false],
  ["TABLE.n++", true],
  ["(TABLE as any).inner.n++", true],
])("decides whether `%s` changes a constant that an unanalysed `pure` function has returned", (use, isChange) => {
  const top = `import { pure } from "riven";
    const make = pure((): { n: number } => Reflect.get([{ n: 0, inner: { n: 0 } }], 0)); const TABLE = make(); ${topics(use)}`;
  expect(isStoppedAfterCall({ top, body: `${COUNT} return JSON.stringify(TABLE);` })).toBe(isChange);
});
