import { checkFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified, serverFixture } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 3 } }';
const TOP = `const pid = (): number => process.pid;
  export class Tools {
    twice(n: number): number { return 2 * n; }
    owner(): number { return this.inner(); }
    private inner(): number { return pid(); }
    valueOf(): number { return process.pid; }
    static async download(): Promise<unknown> { return fetch("http://localhost"); }
  }`;
const storing = (value: string): string => `private readonly rooms = new Map<string, unknown>();
  private readonly tools = new Tools();
  shutDown(): void { process.exit(0); }
  @Ask() put(m: { id: string }): boolean { const had = this.rooms.has(m.id); this.rooms.set(m.id, ${value}); return had; }`;

it("partitions a role beside methods that use the outside world, and that no node calls", async () => {
  await expectVerified(storing("this.tools.twice(1)"), BY_ID, TOP);
});

it.each([
  ["a call", "this.shutDown()", "RVN103"],
  ["a static call", "void Tools.download()", "RVN103"],
  ["other methods and a function", "this.tools.owner()", "RVN102"],
  ["a conversion", "Number(this.tools)", "RVN102"],
  ["unanalysed code", "[...(function* () { yield new Tools().owner(); })()]", "RVN102"],
  ["a quoted name in unanalysed code", 'Reflect.apply(() => new Tools()["owner"](), null, [])', "RVN102"],
])("reports a method that a handler reaches through %s", (_, value, code) => {
  expect(codesOf(storing(value), BY_ID, TOP)).toContain(code);
});

it("says how to replace an imported console", () => {
  const fixture = serverFixture(
    "@Ask() get(m: { id: string }): void { log(m.id); }",
    BY_ID,
    'import { log } from "node:console";',
  );
  const files = {
    ...fixture.files,
    "console.d.ts": 'declare module "node:console" { export function log(text: string): void; }',
  };
  expect(checkFixture({ files }).errors).toContainEqual(
    expect.objectContaining({
      code: "RVN103",
      help: "remove the import, and call the methods of the global `console`.",
    }),
  );
});

it("reports a configuration object once, with its uses", () => {
  const top = "const config = { port: process.pid + 1, limit: process.pid };";
  const members = `${storing("this.limit")} constructor(private readonly limit = config.limit) {}`;
  const { errors } = checkFixture(serverFixture(members, BY_ID, TOP + top));
  expect(errors.filter(({ code }) => code === "RVN102")).toMatchObject([
    { related: [{ message: "a role depends on `config` here" }] },
  ]);
  for (const { span } of errors.flatMap(({ related }) => related)) expect(span.file).toMatch(/\.ts$/);
});

it("reports a method that only the constructor calls", () => {
  expect(codesOf(`${storing("1")} constructor() { this.tools.owner(); }`, BY_ID, TOP)).toContain("RVN102");
});

it.each([
  ['import * as host from "./host.ts";', "host.pid()", true],
  ['import * as host from "./host.ts"; const { pid: own } = host;', "own()", true],
  ['import own from "./host.ts";', "own()", true],
  ['import * as host from "./host.ts";', "host.one()", false],
])("follows `%s` to `%s`", (top, call, isReported) => {
  const { files } = serverFixture(`@Ask() get(m: { id: string }): string { return m.id + ${call}; }`, BY_ID, top);
  const host = "export const one = () => 1, pid = () => process.pid; export default () => process.pid;";
  const { errors } = checkFixture({ files: { ...files, "host.ts": host } });
  expect(errors.some(({ code }) => code === "RVN102")).toBe(isReported);
});

it.each([
  ['new Promise((done) => query("", done))', true],
  ['query("", () => this.rooms.delete(m.id))', true],
  ['query("")', false],
  ['query("", undefined)', false],
  ["each([new Error()], (error) => error.message)", false],
  ["client.get(m.id)", true],
  ["void stats.client.get(m.id)", false],
  ["void stats.client.get(m.id).catch(console.error)", false],
  ["stats.client.get(m.id)", true],
  ['void stats.query("", console.error)', false],
  ["client.rule()", false],
  ["void stats.client.lazy()", true],
  ["(async () => { await stats.client.get(m.id); })()", true],
  ["void (client as typeof stats.client & typeof stats).get(m.id)", true],
  ["void ({ inner: stats.client }).inner.get(m.id)", false],
  ["void (m.id ? stats.client : client).get(m.id)", true],
  ["each([1], () => void client.get(m.id))", true],
  ["each([1], () => void stats.client.get(m.id))", false],
  ["[...(function* () { void client.get(m.id); })()]", true],
  ["((ids: string[]) => { each([m.id], (id) => ids.push(id)); for (const id of ids) void client.get(id); })([])", true],
  ["checked(m.id)", false],
  ['void stats.query("", () => undefined)', false],
  ["attempt(() => 1)", false],
])("takes `%s` for the I/O of a driver: %s", (value, isReported) => {
  const top = `import { attempt, client, each, query } from "driver"; import { sink } from "riven";
    export const stats = sink({ client, query });
    const checked = pure((text: string) => { let ok = false; query(text, (error) => (ok = !error)); return ok; });`;
  const driver = `declare module "driver" {
    export function query(text: string, done?: (error: (RangeError & { code: string }) | null) => void): void;
    interface Client<Mode extends "single" | "batch"> { get(key: string): { single: Promise<string>; batch: void }[Mode]; lazy(): PromiseLike<string>; rule(): { then: string } }
    export const client: Client<"single">;
    export function attempt<T>(fallback: (error: Error) => T): T;
    export function each<T>(items: T[], visit: (item: T) => void): void;
  }`;
  const { errors } = checkFixture({
    files: { ...serverFixture(storing(value), BY_ID, TOP + top).files, "driver.d.ts": driver },
  });
  expect(errors.map(({ code }) => code).filter((code) => code <= "RVN101")).toEqual(isReported ? ["RVN101"] : []);
});

it.each([
  ["this.stats = sink(stats);", []],
  ["this.stats = sink(stats); if (stats) Object.assign(this, { stats });", ["RVN101"]],
  ["this.stats = sink(stats); if (stats) this.stats = stats;", ["RVN101"]],
  ["this.stats = stats ?? sink<Stats>(undefined);", ["RVN101"]],
])("decides whether a field is a sink after `%s`", (statement, expected) => {
  const members = `private readonly stats: Sink<Stats>; constructor(stats?: Stats) { ${statement} }
    @On() hit(m: { id: string }): void { void this.stats.count(m.id); }`;
  const { files } = serverFixture(
    members,
    BY_ID,
    'import { sink, type Sink } from "riven"; import type { Stats } from "stats";',
  );
  const stats = 'declare module "stats" { export class Stats { count(name: string): Promise<void> } }';
  expect(checkFixture({ files: { ...files, "stats.d.ts": stats } }).errors.map(({ code }) => code)).toEqual(expected);
});
