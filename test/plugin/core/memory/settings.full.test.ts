import { digestsOfConstants, findDifference, type StartingValue } from "../../../../runtime/state/constants/digests.ts";
import type { RewrittenSystem } from "../../../../runtime/system/system.ts";
import { checkFixture } from "../../../support/fixtures.ts";
import { codesOf, serverFixture } from "../../../support/serverFixture.ts";
import { loadProtocol } from "../../../support/startedProtocol.ts";

const PLAN = `{ main: { by: "id", into: 3 } }`;
const READ = `Number(process.env["LIMIT"] ?? 3)`;

const server = (limit: string, key = "m.id", members = ""): string => `${members}
  private readonly hits = new Map<number, number>();
  @Ask() hit(m: { id: number }): boolean {
    const n = (this.hits.get(${key}) ?? 0) + 1;
    this.hits.set(${key}, n);
    return n <= ${limit};
  }`;

it.each<[string, string, string?]>([
  [`const LIMIT = ${READ}; const PORT = process.env["PORT"];`, "LIMIT"],
  [`export const LIMIT = parseInt(process.env["LIMIT"] || "3", 10);`, "this.limit", "private readonly limit = LIMIT;"],
  [`const IS_STRICT = process.env["LIMIT"] === "1"; const limit = () => (IS_STRICT ? 1 : 5);`, "limit()"],
  [
    `export const config = Object.freeze({ port: process.env["PORT"], quota: { limit: ${READ} } });`,
    "config.quota.limit",
  ],
  [`const config = { limit: ${READ} };`, "({ ...config }).limit"],
  [`const config = { limit: ${READ} };`, "this.options.limit", "private readonly options = { ...config };"],
  [
    `function integer(name: string, otherwise: number): number {
      const text = process.env[name];
      if (text === undefined) return otherwise;
      if (Number.isNaN(Number(text))) throw new Error(name);
      return Number(text);
    }
    const LIMIT = integer("LIMIT", 3) * 2;`,
    "LIMIT",
  ],
  ["", "Server.LIMIT", `static readonly LIMIT = ${READ};`],
])("compares the setting of `%s` that `%s` uses, and no other", (...[top, limit, members]) => {
  const fixture = serverFixture(server(limit, "m.id", members), PLAN, top);
  const checked = checkFixture(fixture);
  const startWith = (environment: object): readonly StartingValue[] => {
    Object.assign(process.env, environment);
    const { modules, start } = loadProtocol(fixture, checked);
    start();
    return digestsOfConstants((modules.loadDefault("rewritten/index.ts") as RewrittenSystem).constants ?? []);
  };
  const first = startWith({ LIMIT: "1", PORT: "1" });
  expect(findDifference(first, startWith({ PORT: "2" }))).toBeUndefined();
  expect(findDifference(first, startWith({ LIMIT: "2" }))).toContain("of protocol.ts");
});

it.each([
  [`const limit = ((n) => () => n)(${READ});`, "limit()"],
  [`const limit = ((box) => () => box.n)({ n: ${READ} });`, "limit()"],
  [`const limit = process.env["LIMIT"] ? () => 1 : () => 2;`, "limit()"],
  [`const limit = () => ${READ}; const FIRST = limit();`, "FIRST + limit()"],
  [`const LIMIT = ${READ} * Math.random();`, "LIMIT"],
  [`class Quota { #n = ${READ}; get n() { return this.#n; } } const quota = new Quota();`, "quota.n"],
])("refuses `%s`, which no process could compare", (top, limit) => {
  expect(codesOf(server(limit), PLAN, top)).toContain("RVN315");
});

it.each([
  [`export const N = ${READ};`, "m.id % N"],
  [`const N = ${READ}; export function bucket(id: number) { return Math.abs(id) % N; }`, "bucket(m.id)"],
  [`const N = ${READ}; export const bucket = pure((id: number) => id % N);`, "bucket(m.id)"],
  [`export const config = { n: ${READ} };`, "m.id % config.n"],
])("lets no sender compute a key from `%s`", (top, key) => {
  const plan = "{ main: { into: 3 } }";
  expect(codesOf(server("3", key), plan, top.replace(READ, "3"))).toEqual([]);
  expect(codesOf(server("3", key), plan, top)).not.toEqual([]);
});
