/** Keys that are read from the property in which each entry of a map holds its own key. */
import { join } from "node:path";
import { deploy } from "../../../runtime/system/deploy.ts";
import { randomScheduler, simulate } from "../../../tools/simulator/index.ts";
import { checkFixture, writeToScratchFolder } from "../../support/fixtures.ts";
import { loadGenerated, verifyGenerated } from "../../support/generatedClients.ts";
import { codesOf, expectVerified, serverFixture } from "../../support/serverFixture.ts";

const BY_ID = '{ main: { by: "id", into: 3 } }';
const TABLE = "private table = new Map<string, { id: string; n: number }>();";
const SAVE = "const next = { ...entry, n: entry.n + 1 }; this.table.set(next.id, next);";

const members = (statements: string, table = TABLE): string => `${table}
  @On() open(m: { id: string }): void { this.table.set(m.id, { id: m.id, n: 0 }); }
  @On() count(m: { id: string }, from: Ref<Client>): void {
    const entry = this.table.get(m.id);
    if (entry === undefined) return;
    ${SAVE}
    from.got({ text: String(next.n) });
  }
  @On() other(m: { id: string; alias: string; patch: { id?: string } }): void { const entry = this.table.get(m.id); ${statements} }`;

it("partitions a repository that saves an entity under its own id", async () => {
  const top = `export class Cart { items: string[] = []; constructor(private readonly user: string) {} getUser() { return this.user; } }
    export class Carts {
      private carts = new Map<string, Cart>();
      async find(id: string) { return this.carts.get(id); }
      async save(cart: Cart) { this.carts.set(cart.getUser(), cart); }
    }`;
  const service = `private carts = new Carts();
    @Ask() async add(m: { id: string; item: string }) {
      const cart = (await this.carts.find(m.id)) ?? new Cart(m.id);
      cart.items.push(m.item);
      await this.carts.save(cart);
      return cart.items.length;
    }`;
  await expectVerified(service, BY_ID, top);
});

describe("a copy of an entry or of a new one", () => {
  const service = (fresh: string, more = ""): string => `@Durable() ${TABLE}
    @Ask() count(m: { id: string; alias: string }): number {
      const next = { ...(this.table.get(m.id) ?? ${fresh}) ${more} };
      this.table.set(next.id, { ...next, n: next.n + 1 });
      return next.n;
    }`;

  it("has the key of both", () => expectVerified(service("{ id: m.id, n: 0 }"), BY_ID));

  it.each([
    ["{ id: m.alias, n: 0 }", ""],
    ["({ n: 0 } as { id: string; n: number })", ""],
    ['(m.alias > "a" ? { id: m.id, n: 0 } : ({ n: 0 } as { id: string; n: number }))', ""],
    ["{ id: m.id, n: 0 }", ', ...(m.alias > "a" ? { id: m.alias } : {})'],
  ])("is refused with `%s%s`", (fresh, more) =>
    expect(codesOf(service(fresh, more), BY_ID)).toEqual([expect.stringMatching(/^RVN30/)]),
  );
});

it("replicates a sweep that deletes by the id of each entry", async () => {
  const sweep =
    "@Every(100) sweep(): void { for (const e of this.table.values()) if (e.n > 1) this.table.delete(e.id); }";
  await expectVerified(members("") + sweep, BY_ID);
});

it.each([
  "this.table.set(m.id, { id: m.alias, n: 0 });",
  'this.table.set(m.id, m.alias > "a" ? { id: m.id, n: 0 } : { id: m.alias, n: 0 });',
  "if (entry) entry.id = m.alias;",
  "if (entry) this.table.set(m.id, { ...entry, ...m.patch });",
  "const fresh = { id: m.id, n: 0 }; this.table.set(m.id, fresh); fresh.id = m.alias;",
])("refuses the key if another handler runs `%s`", (statements) => {
  expect(codesOf(members(statements), BY_ID)).toEqual([expect.stringMatching(/^RVN30/)]);
});

it("refuses the key if the constructor stores entries", () =>
  expect(codesOf(members("", 'private table = new Map([["a", { id: "b", n: 0 }]]);'), BY_ID)).toEqual(["RVN305"]));

describe("entries that no handler has stored", () => {
  const REPOSITORY = `export class Repository {
    readonly rows = new Map<string, { id: string; name: string; n: number }>();
    save(row: { id: string; name: string; n: number }): void { this.rows.set(row.id, row); }
  }`;
  const injected = (more = ""): string => `constructor(private readonly repository: Repository = new Repository()) {}
    @Ask() count(m: { id: string }): number {
      const row = this.repository.rows.get(m.id) ?? { id: m.id, name: m.id, n: 0 };
      row.n++;
      this.repository.save(row);
      return row.n;
    } ${more}`;

  /** Starts the original or the rewritten system, with or without an initial row. */
  async function startersOf(code: string): Promise<(row: object | undefined, isRewritten?: boolean) => () => void> {
    const fixture = serverFixture(code, BY_ID, REPOSITORY);
    const checked = checkFixture(fixture);
    const { workloads, rewritten } = await loadGenerated(fixture, checked);
    const module = join(writeToScratchFolder(fixture, checked), "protocol.ts");
    const { Repository } = (await import(module)) as { Repository: new () => { rows: Map<string, object> } };
    return (row, isRewritten = true) =>
      () => {
        const repository = new Repository();
        if (row !== undefined) repository.rows.set("a", row);
        for (const { system } of workloads.slice(0, 1)) {
          const roles = system.roles.map((one) => ({ ...one, configuration: [repository] }));
          const deployment = deploy({ ...system, roles }, isRewritten ? { rewritten } : {});
          const { problems } = simulate({ deployment, operations: 2, scheduler: randomScheduler(1) });
          expect(problems).toEqual([]);
        }
      };
  }

  it("are assumed to hold their keys in a durable field", async () => {
    const durable = members("", `@Durable() ${TABLE}`);
    expect(checkFixture(serverFixture(durable, BY_ID)).schema?.roles["Server"]?.keyProperties).toEqual({
      table: ["id"],
    });
    await expectVerified(durable, BY_ID);
  });

  it("keep a rewritten system from starting if they lack a key that it relies on", async () => {
    const start = await startersOf(injected());
    expect(start({ id: "a", name: "other", n: 1 })).not.toThrow();
    expect(start({ id: "b", name: "a", n: 1 })).toThrow('the entry "a" of repository.rows does not have its key in id');
    expect(start({ id: "b", name: "a", n: 1 }, false)).not.toThrow();
  });

  it("keep a rewritten system from starting if every partition would sweep them", async () => {
    const sweep =
      "@Every(100) sweep(): void { for (const [id, row] of this.repository.rows) if (row.n > 1) this.repository.rows.delete(id); }";
    const start = await startersOf(injected(sweep));
    expect(start(undefined)).not.toThrow();
    expect(start({ id: "a", name: "a", n: 1 })).toThrow("repository.rows has entries");
  });

  it("keep a rewritten system from starting if every partition would list them", async () => {
    const list = "@Ask() list() { return [...this.repository.rows.values()].sort((a, b) => (a.id < b.id ? -1 : 1)); }";
    await expectVerified(injected(list), BY_ID, REPOSITORY);
    expect((await startersOf(injected(list)))({ id: "a", name: "a", n: 1 })).toThrow("repository.rows has entries");
  });

  it("are not assumed to hold a key that no store establishes", () => {
    const updating = `@Durable() ${TABLE} @On() count(m: { id: string }): void { const entry = this.table.get(m.id); if (entry) { ${SAVE} } }`;
    expect(codesOf(updating, BY_ID)).toEqual(["RVN305"]);
  });

  const replacing = (statements: string): string =>
    `${members(statements, `@Durable() ${TABLE}`)} private seen = new Set<string>();
    @On() see(m: { id: string }): void { this.seen.add(m.id); }`;
  const APART = '{ index: { moves: ["seen"] } }';
  const OTHER = "new Map([[m.alias, { id: m.id, n: 0 }]])";

  it.each([
    [`this.table = ${OTHER};`, undefined],
    [`Object.assign(this, { table: ${OTHER} });`, undefined],
    [`this.table = structuredClone(${OTHER});`, undefined],
    ["this.table = new Map();", { table: ["id"] }],
  ])("are checked only for what a restart can find after `%s`", (statements, expected) => {
    const { roles } = checkFixture(serverFixture(replacing(statements), APART)).protocol;
    expect(roles.filter(({ name }) => name === "Server").map((role) => role.keyProperties)).toEqual([expected]);
  });

  it("are not assumed to hold their keys in a nested map", () => {
    const nested = `@Durable() private all = new Map<string, Map<string, { id: string }>>(); private seen = new Set<string>();
      @On() open(m: { id: string }): void { this.all.get(m.id)?.set(m.id, { id: m.id }); }
      @On() see(m: { id: string }): void { this.seen.add(this.all.get(m.id)!.get(m.id)!.id); }`;
    expect(codesOf(nested, BY_ID)).toContain("RVN305");
  });
});

it("finds a counterexample if a plan with a changing id is forced", async () => {
  const fixture = serverFixture(members("this.table.set(m.id, { id: m.alias, n: 0 });"), BY_ID);
  expect((await verifyGenerated(fixture, checkFixture(fixture, true), 60_000)).counterexample).toBeDefined();
});

it("refuses the key if the constructor has changed the property", () => {
  const table = `${TABLE} constructor() {
    this.table.set("a", { id: "a", n: 0 });
    for (const [key, entry] of this.table) { if (key === "z") this.table.delete(key); entry.id = "b"; }
  }`;
  const reader =
    "private seen = new Set<string>(); @On() see(m: { id: string }): void { this.tables.set(m.id, this.table); this.seen.add(this.tables.get(m.id)!.get(m.id)!.id); }";
  expect(
    codesOf(`${table} ${reader} private tables = new Map<string, Map<string, { id: string }>>();`, BY_ID),
  ).toContain("RVN305");
});

it("routes a forward by a variable that holds the key of a loop's entry", async () => {
  const sweep = `private seen = new Set<string>();
    @On() sweep(): void { for (const entry of this.table.values()) { const id = entry.id; this.seen.add(id); } }`;
  await expectVerified(members("") + sweep, '{ index: { moves: ["seen"], by: "id", into: 2 } }');
});

describe("a durable repository that is listed by id", () => {
  const PLAN = "{ main: { into: 3 } }";
  const repository = (stored: string): string => `@Durable() ${TABLE}
    @Ask() open({ id }: { id: string }): void { this.table.set(id, { id, n: 0 }); }
    @Ask() update({ id, patch }: { id: string; patch: { id?: string } }): void {
      const entry = this.table.get(id) ?? null;
      const changes = { ...entry, ...patch, n: (entry?.n ?? 0) + 1 };
      this.table.set(id, ${stored});
    }
    @Ask() list() { return [...this.table.values()].sort((a, b) => (a.id < b.id ? -1 : 1)); }`;

  it("is partitioned if an update sets the id last, and the restored entries are checked", async () => {
    const safe = repository("{ ...entry, ...changes, id }");
    await expectVerified(safe, PLAN);
    expect(checkFixture(serverFixture(safe, PLAN)).protocol.roles.at(-1)?.keyProperties).toEqual({ table: ["id"] });
  });

  it("is refused if a patch may replace the id", () => {
    expect(codesOf(repository("{ id, ...entry, ...changes }"), PLAN)).toEqual(["RVN335"]);
  });
});

it("assumes nothing about an injected map that a handler merely sorts", () => {
  const sorting = `constructor(private table: Map<string, { id: string }>) {}
    @Ask() open({ id }: { id: string }): void { this.table.set(id, { id }); }
    @Ask() list() { return [...this.table.values()].sort((a, b) => (a.id < b.id ? -1 : 1)); }`;
  expect(checkFixture(serverFixture(sorting, "{}")).protocol.roles.at(-1)).not.toHaveProperty("keyProperties");
});
