/** The processes of a node share a time zone and a locale, but its senders do not. */
import { execFileSync } from "node:child_process";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../../support/serverFixture.ts";
import { rowsOf } from "./natives.ts";
import { operandOf } from "./values.ts";

afterAll(removeScratchFolder);

const ANY_KEY = "{ main: { into: 3 } }";
const swapping = (key: string, value: string): string => `private readonly rooms = new Map<string | number, unknown>();
  @Ask() put({ id, n }: { id: string; n: number }): string {
    const key = ${key}; const old = this.rooms.get(key); this.rooms.set(key, ${value}); return String(old);
  }`;
const LOCAL = [
  "new Date(n).getHours()",
  "new Date(n).toDateString()",
  "new Date(n).toString()",
  "new Date(2020, n).getTime()",
  "((date) => (date.setHours(0), date.getTime()))(new Date(n))",
  "`${new Date(n)}`.slice(0, 15)",
  'new Date(n) + ""',
  "String(new Date(n))",
  "[new Date(n)].join()",
  "n.toLocaleString()",
  "String(n).toLocaleLowerCase()",
  'String(n).localeCompare("a")',
];

it("partitions a role that stores local times and texts", async () => {
  await expectVerified(swapping("id", `[${LOCAL.join()}].join()`), ANY_KEY);
});

describe.each([
  ["in a handler", (code: string) => [code, ""]],
  ["in a function", (code: string) => ["of(n)", `export const of = (n: number) => ${code};`]],
  ["in a `pure` function", (code: string) => ["of(n)", `export const of = pure((n: number) => ${code});`]],
  ["in a constant", (code: string) => ["`${OF}/${id}`", `const n = 1; export const OF = ${code};`]],
])("a routing key %s", (_, place) => {
  const codes = (code: string): readonly string[] => {
    const [key = "", top] = place(code);
    return codesOf(swapping(key, "1"), ANY_KEY, top);
  };

  it("may be arithmetic", () => {
    expect(codes("Math.floor(n / 24)")).toEqual([]);
  });

  it.each(LOCAL)("cannot be `%s`", (code) => {
    expect(codes(code).join()).toMatch(/^RVN(?:3|102)/);
  });
});

it.each([
  "export const of = pure((n: number) => new Date(String(n)).get«UTC»Day());",
  "const FIRST = new Date(0).get«UTC»Day(); export const of = pure((n: number): number => n + FIRST);",
  "function* days(n: number) { yield new Date(n).get«UTC»Day(); } export const of = pure((n: number) => [...days(n)].join());",
])("finds the local time in a `pure` function that it cannot analyse: %s", (top) => {
  expect(codesOf(swapping("of(n)", "1"), ANY_KEY, top.replace(/[«»]/g, ""))).toEqual([]);
  expect(codesOf(swapping("of(n)", "1"), ANY_KEY, top.replace("«UTC»", ""))).toContain("RVN102");
});

it.each(["String(new Date(String(n))«.getTime()»)", 'new Date(String(n))["get«UTC»Day"]()'])(
  "follows a date that a `pure` function parses: %s",
  (code) => {
    const codes = (body: string): readonly string[] =>
      codesOf(swapping("of(n)", "1"), ANY_KEY, `export const of = pure((n: number) => ${body});`);
    expect(codes(code.replace(/[«»]/g, ""))).toEqual([]);
    expect(codes(code.replace(/«.*»/, ""))).toContain("RVN315");
  },
);

it("keeps a sweep exact that logs the local time, but not one that depends on it", () => {
  const sweep = (body: string): string =>
    `${swapping("id", "1")} @Every(9) sweep(): void { ${body} this.rooms.clear(); }`;
  expect(codesOf(sweep("console.log(new Date().toLocaleTimeString(), this.rooms.size);"), ANY_KEY)).toEqual([]);
  expect(codesOf(sweep("if (new Date().getHours() > 0)"), ANY_KEY)).not.toEqual([]);
});

it("marks every method of a date, a number or a string whose result V8 takes from the machine", () => {
  const RECEIVERS: Readonly<Record<string, string>> = { Date: "new Date(-1)", Number: "1234.5", String: '"I"' };
  const methods = rowsOf("pure").flatMap(([name, row]) => {
    const [owner = "", member] = name.split(".prototype.");
    return owner in RECEIVERS && member
      ? [{ row, call: `${RECEIVERS[owner] ?? ""}.${member}(${row.changes ? "1" : ""})` }]
      : [];
  });
  const run = (env: Record<string, string>): readonly string[] => {
    const code = `[${methods.map(({ call }) => call).join()}].map(String).join("\\n")`;
    return execFileSync(process.execPath, ["-p", code], { env, encoding: "utf8" }).split("\n");
  };
  const [here, there] = [run({ TZ: "UTC", LC_ALL: "en_US" }), run({ TZ: "Asia/Kathmandu", LC_ALL: "tr_TR" })];
  const differing = methods.filter((_, i) => here[i] !== there[i]);
  expect(differing.length).toBeGreaterThan(15);
  expect(differing.filter(({ row }) => row.local?.(operandOf(undefined), []) !== true)).toEqual([]);
});
