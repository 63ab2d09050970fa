import { printReason } from "../../../../plugin/model/reason.ts";
import { findRole } from "../../../../plugin/model/protocol.ts";
import { checkFixture } from "../../../support/fixtures.ts";
import { serverFixture } from "../../../support/serverFixture.ts";
import { analysed, protocolOf } from "../analysed.ts";

const SEEN = "private readonly seen = new Set<string>();";

function blockersOf(body: string, top = ""): readonly string[] {
  const role = findRole(protocolOf(body, top), "Node");
  return [role?.opaque, ...(role?.handlers ?? []).map(({ body: one }) => one?.opaque)].flatMap((all = []) =>
    all.map(({ why }) => printReason(why)),
  );
}

describe("constructors", () => {
  it.each(["undefined", "{ n: 0 }", "shared"])("may start a field that is only replaced with %s", (initial) => {
    const body = `private latest: { n: number } | undefined = ${initial};
      @On() h({ n }: { n: number }): void { this.latest = { n }; }`;
    expect(blockersOf(body, "const shared = { n: 0 };")).toEqual([]);
  });

  it("may not start a field that is modified with an object of a module", () => {
    const body = "private readonly latest = shared; @On() h(m: { n: number }): void { this.latest.n = m.n; }";
    expect(blockersOf(body, "const shared = { n: 0 };")).toContainEqual(expect.stringContaining("module object"));
  });

  it("may not write to a module object", () => {
    const body = `constructor() { made.push(1); } @On() h(): void {}`;
    expect(blockersOf(body, "const made: number[] = [];")).toContainEqual(expect.stringContaining("module object"));
  });

  it("make configuration from their arguments", () => {
    const body = `${SEEN} private readonly prefix: string;
      constructor(name: string) { this.prefix = name + "/"; }
      @On() h(m: { id: string }): void { this.seen.add(this.prefix + m.id); }`;
    expect(analysed(body)).toEqual(["add seen[+(this.prefix, m.id)]"]);
  });

  it("make a write inexact if two fields share its object, and list it under both", () => {
    const lines = analysed(`${SEEN} private readonly other = this.seen;
      @On() h(m: { id: string }): void { this.other.add(m.id); }`);
    expect(lines).toContainEqual(expect.stringMatching(/^set seen /));
    expect(lines).toContainEqual(expect.stringMatching(/^inexact: /));
  });
});

describe("modules", () => {
  const LOOKUP = `${SEEN} @On() h(m: { id: string }): void { this.seen.add(TABLE.get(m.id) ?? ""); }`;
  const TABLE = "const TABLE = new Map<string, string>();";

  it.each([
    ["is filled while its module loads", 'for (const id of ["a", "b"]) TABLE.set(id, id + "!");'],
    ["code with a draw only reads", "export const picked = [...TABLE.keys()].filter(() => Math.random() < 0.5);"],
    ["is filled in `try`, after a draw", 'export const seed = Math.random(); try { TABLE.set("a", "b"); } catch {}'],
    ["an exported function only reads", "export const look = (id: string) => TABLE.get(id)?.length;"],
    [
      "a returned instance only reads",
      "class View { size(): number { return TABLE.size; } } export const view = () => new View();",
    ],
  ])("may have a table that %s", (_, code) => {
    expect(blockersOf(LOOKUP, `${TABLE} ${code}`)).toEqual([]);
  });

  it.each([
    ["is filled at random", 'TABLE.set("a", String(Math.random()));'],
    ["is passed to unknown code", "declare function keep(x: object): void; keep(TABLE);"],
    ["an exported function modifies", "export function configure(id: string): void { TABLE.set(id, id); }"],
    ["an asynchronous function mentions", "export async function reload(): Promise<void> { TABLE.clear(); }"],
    ["an exported class modifies", "export class Admin { reset(): void { TABLE.clear(); } }"],
    [
      "a function in an argument modifies",
      'const reset = () => TABLE.clear(); export function fill(menu: Map<string, unknown>): void { menu.set("r", reset); }',
    ],
    ["a returned function modifies", "export const resetter = () => () => TABLE.clear();"],
  ])("may not have a table that %s", (_, code) => {
    expect(blockersOf(LOOKUP, `${TABLE} ${code}`)).not.toEqual([]);
  });
});

it("accepts a role of which the application keeps a singleton", () => {
  const top = "let instance: Server | undefined; export function get(): Server { return (instance ??= new Server()); }";
  const members = `${SEEN} @Ask() add(m: { key: string }): void { this.seen.add(m.key); }`;
  const { errors } = checkFixture(serverFixture(members, '{ main: { by: "key", into: 3 } }', top));
  expect(errors).toEqual([]);
});

describe("an initialisation that exceeds the limits of the analysis", () => {
  const calls = (name: string): string => `x = ${name}(x);`.repeat(8);
  const WORK = `function first(x: number): number { let sum = x; ${"sum = sum + 1;".repeat(100)} return x; }
    function second(x: number): number { ${calls("first")} return x; }
    function third(x: number): number { ${calls("second")} return x; }
    function work(x: number): number { ${calls("third")} return x; }`;
  const HANDLER = `${SEEN} private keyOf = (key: string): string => key;
    @Ask() add(m: { key: string }): void { this.seen.add(this.keyOf(m.key)); }`;
  const PLAN = '{ main: { by: "key", into: 3 } }';
  const refusal = [{ code: "RVN431", message: expect.stringContaining("runs this much code") as unknown }];

  it("is refused if the rest of one path through a constructor changes the key", () => {
    const constructor = `constructor(isShared: boolean) { if (isShared) { work(work(work(1))); this.keyOf = () => "all"; } }`;
    expect(checkFixture(serverFixture(`${HANDLER} ${constructor}`, PLAN, WORK)).errors).toMatchObject(refusal);
  });

  it("is refused if a single instruction doubles the alternatives of a value again and again", () => {
    const top = `export const ROW: { n: number; list: number[]; extra?: number } = { n: 0, list: [3] };
      if (Math.random() > 0.5) ROW.extra = Object.keys(ROW).length;
      ROW.n = 0;
      Object.assign(ROW, Number("2") < 3 ? { n: 0, list: [2] } : { n: 1, list: [2] });
      Object.assign(ROW, ROW);`;
    expect(checkFixture(serverFixture(HANDLER, PLAN, top)).errors).toMatchObject(refusal);
  });

  it("is refused if the rest of a module replaces a handler", () => {
    const { files, ...fixture } = serverFixture(HANDLER, PLAN, WORK);
    const protocol = `${files["protocol.ts"] ?? ""} work(work(work(1))); Server.prototype.add = () => {};`;
    expect(checkFixture({ ...fixture, files: { ...files, "protocol.ts": protocol } }).errors).toMatchObject(refusal);
  });

  it("is refused without a plan too, because the other checks would miss the rest of the code", () => {
    const members = "constructor() { work(work(work(1))); } @Ask() next(): number { return ++count; }";
    const { files, ...fixture } = serverFixture(members, PLAN, `${WORK} let count = 0;`);
    const withoutPlan = { "protocol.ts": files["protocol.ts"] ?? "" };
    expect(checkFixture({ ...fixture, files: withoutPlan }).errors).toMatchObject(refusal);
  });

  it("differs from a long loop, which is not unrolled", () => {
    const constructor = "private total = 0; constructor() { for (let i = 0; i < 1_000_000; i++) this.total += i; }";
    expect(checkFixture(serverFixture(`${HANDLER} ${constructor}`, PLAN)).errors).toEqual([]);
  });
});
