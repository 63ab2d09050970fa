import { join } from "node:path";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { instances, system, type RewrittenSystem } from "../../../../runtime/kernel/system/system.ts";
import { start } from "../../../../runtime/loading/start.ts";
import { checkFixture, writeToScratchFolder } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { codesOf, expectCaught, expectVerified, serverFixture } from "../../../support/serverFixture.ts";

const PLAIN = `{ main: { by: "id", into: 3 } }`;
const CHECKED = `{ main: { by: "id", into: 3, checked: "at run time" } }`;

const server = (body: string, members = ""): string => `${members}
  private readonly counts = new Map<string, number>();
  private bump(id: string): number { this.counts.set(id, (this.counts.get(id) ?? 0) + 1); return this.counts.get(id)!; }
  @Ask() read(m: { id: string }): number { return this.counts.get(m.id) ?? 0; }
  @Ask() run(m: { id: string; other: string }): unknown { ${body} }`;

/** The analysis does not enter the function. */
const hidden = (code: string): string => `return Reflect.apply(() => { ${code} }, undefined, []);`;

type Case = [name: string, body: string, members?: string, top?: string];

it.each<Case>([
  ["hidden accesses", hidden("return this.bump(m.id);")],
  ["an unknown key", "return this.bump(unescape(escape(m.id)));"],
  ["any method", `const name: string = "BUMP".toLowerCase(); return (this as any)[name](m.id);`],
  [
    "configuration and constants",
    `if (this.bump(m.id) > this.limit + this.options.most) return 0; ${hidden("return LIMITS.most + this.limit;")}`,
    "private readonly limit = 2; private readonly options = LIMITS;",
    "const LIMITS = { most: 3 };",
  ],
  [
    "a durable dictionary",
    "Reflect.set(this.texts, m.id, (Reflect.get(this.texts, m.id) ?? '') + m.other); return this.texts[m.id];",
    "@Durable() private readonly texts: Record<string, string> = {};",
  ],
  [
    "a helper object",
    "return escape(this.store.add(m.id));",
    "private readonly store = new Store();",
    `export class Store { suffix = "x"; rows = new Map<string, string>();
      add(id: string) { this.rows.set(id, (this.rows.get(id) ?? "") + this.suffix); return this.rows.get(id)!; } }`,
  ],
  [
    "entries with `#` members",
    "if (!this.meters.has(m.id)) this.meters.set(m.id, new Meter()); return this.meters.get(m.id)!.tick();",
    "private readonly meters = new Map<string, Meter>();",
    "export class Meter { #n = 0; tick() { return ++this.#n; } }",
  ],
])("offers the check for %s, and verifies the result", async (...[, body, members, top]) => {
  const [refusal] = checkFixture(serverFixture(server(body, members), PLAIN, top)).errors;
  await expectVerified(server(body, members), CHECKED, top);
  expect(refusal?.help).toContain('checked: "at run time"');
});

it("has a quick fix that only the author may apply", () => {
  const { files } = serverFixture(server(hidden("return this.bump(m.id);")), PLAIN);
  const [refusal] = compileProject(openInMemory(files), { fixes: true }).diagnostics;
  expect(refusal?.fixes[0]).toMatchObject({ edits: [{ newText: ', checked: "at run time"' }], addsAssumption: true });
});

it.each([
  ["this.bump(m.other);", ""],
  ["if (this.counts.size > 2) return 0;", ""],
  ["if (this.total++ > 2) return 0;", "private total = 0;"],
])("keeps the known conflict in `%s` an error", (conflict, members) => {
  const code = server(`${conflict} ${hidden("return this.bump(m.id);")}`, members);
  expect(codesOf(code, CHECKED)).toContainEqual(expect.stringMatching(/^RVN30/));
  expect(checkFixture(serverFixture(code, PLAIN)).errors[0]?.help).not.toContain("checked");
});

const COUNTER = "function counter() { let n = 0; return () => ++n; }";

it.each<Case>([
  ["a module variable", "return ++total;", "", "let total = 0;"],
  ["a module's map", "return SEEN.add(m.id).size;", "", "const SEEN = new Set<string>();"],
  ["a static field", "return Ids.next();", "", "export class Ids { static n = 0; static next() { return ++Ids.n; } }"],
  ["a module's closure", "return next();", "", `${COUNTER} const next = counter();`],
  ["a field's closure", "return this.next();", "private readonly next = counter();", COUNTER],
  ["a captured list", "return this.add();", "private readonly add = ((all: number[]) => () => all.push(1))([]);"],
  [
    "a helper's `#` field",
    "return this.ids.next();",
    "private readonly ids = new Ids();",
    "class Ids { #n = 0; next() { return ++this.#n; } }",
  ],
  [
    "a constant's `#` field",
    "return ids.next();",
    "",
    "class Ids { #n = 0; next() { return ++this.#n; } } const ids = new Ids();",
  ],
  ["a sticky pattern", "return WORD.test(m.id);", "", "const WORD = /./y;"],
  ["a module's generator", "return ids.next().value;", "", "function* count() { yield 1; } const ids = count();"],
  ["a draw of the constructor", "return this.seed;", "private readonly seed = Math.random();"],
  ["a global", "return ++(globalThis as any).n;"],
  ["a function without source", "return next();", "", "declare function next(): number;"],
  ["a periodic handler", "return 1;", `@Every(10) sweep(): void { ${hidden("this.counts.clear();")} }`],
])("refuses opaque code that can reach %s", (...[, code, members, top]) => {
  expect(codesOf(server(hidden(code), members), CHECKED, top)).toContainEqual(
    expect.stringMatching(/^RVN(375|10[68])/),
  );
});

it("refuses a closure with state, which the verifier catches", () =>
  expectCaught(server(hidden("return this.next();"), "private readonly next = counter();"), CHECKED, COUNTER));

it("refuses a protocol with an ordered handler", () => {
  const top = `import { Fifo } from "riven"; @Role() export class Log { @On() @Fifo() add(_: object): void {} }`;
  expect(codesOf(server(hidden("return 1;")), CHECKED, top)).toEqual(["RVN313"]);
});

it("lets the verifier report a hidden access to another key", async () => {
  const fixture = serverFixture(server(hidden("return this.bump(m.other);")), CHECKED);
  const { counterexample } = await verifyGenerated(fixture, checkFixture(fixture), 5000);
  expect(counterexample?.problem.kind).toBe("ownership");
});

const ATTACKS = [
  "this.bump('b');",
  "try { this.bump('b'); } catch {}",
  "void [...this.counts];",
  "void structuredClone(this.counts);",
  "this.total++;",
  "this.#hidden++;",
  "this.options.tags.push('x');",
  "row.alias = this.options; row.alias.tags.push('x');",
  "row.counts.get('b');",
  "row.options.tags.push('x');",
  "this.tiers.get(m.id)!.n++;",
  "this.tables.limit++;",
  "Object.assign(this.tables, { more: new Map() });",
  "this.tables.users.set('b', 1);",
  "(this as any)['late' + m.id] = 1;",
  "row.wake(); this.bump('b');",
];

it("fails an activation that leaves its key without effect, and keeps serving", async () => {
  const members = `private total = 0; #hidden = 0;
    private readonly options = { tags: ["a"] };
    private readonly tables = { limit: 1, users: new Map<string, number>() };
    private readonly tiers = ((tier) => new Map([["a", tier], ["b", tier]]))({ n: 0 });
    private readonly rows = new Map<string, any>();
    @On() reset(m: { id: string }): void { this.tiers.delete(m.id); }
    @Ask() async attack(m: { id: string; n: number }): Promise<unknown> { ${hidden(`
      const row = this.rows.get(m.id) ?? { meter: new Meter(), counts: this.counts, options: this.options };
      this.rows.set(m.id, row);
      if (m.n === -1) void new Promise((wake) => (row.wake = wake)).then(() => this.bump(m.id));
      if (m.n === -2) raise(LIMITS);
      const result = [this.bump(m.id), row.meter.tick(), this.total, this.options.tags.length];
      ${ATTACKS.map((attack, n) => `if (m.n === ${String(n)}) { ${attack} }`).join("\n")}
      return result;`)} }`;
  const top = `export class Meter { #n = 0; tick() { return ++this.#n; } }
    const LIMITS = { most: 1 }; function raise(limits: { most: number }) { limits.most++; }`;
  const fixture = serverFixture(server("return 0;", members), CHECKED, top);
  const checked = checkFixture(fixture);
  expect(checked.errors).toEqual([]);
  const folder = writeToScratchFolder(fixture, checked);
  const { Server, Client } = (await import(join(folder, "protocol.ts"))) as {
    Server: new () => { attack(m: { id: string; n: number }): Promise<unknown> };
    Client: new () => object;
  };
  const { default: rewritten } = (await import(join(folder, "rewritten/index.ts"))) as { default: RewrittenSystem };
  const declared = system({ name: "checked", roles: [instances(Server, 1)], checkOwnership: false });
  const running = await start({ system: declared, rewritten, log: () => undefined });
  try {
    const node = running.connect(Client).at(Server, "server-1");
    expect(await node.attack({ id: "a", n: -1 })).toEqual([1, 1, 0, 1]);
    for (const [n, attack] of ATTACKS.entries())
      expect([attack, await node.attack({ id: "a", n }).catch(String)]).toEqual([
        attack,
        expect.stringContaining("had no effect"),
      ]);
    await expect(node.attack({ id: "a", n: -2 })).rejects.toThrow(/read only|frozen/);
    expect(await node.attack({ id: "a", n: -3 })).toEqual([2, 2, 0, 1]);
  } finally {
    await running.stop();
  }
});
