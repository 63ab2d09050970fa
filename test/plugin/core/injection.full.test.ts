/** The arguments of a role's constructor: functions, helpers and stores. */
import { join } from "node:path";
import type { Schema } from "../../../decorators/schema.ts";
import { omitting } from "../../../decorators/omittedArguments.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { checkFixture, removeScratchFolder, writeToScratchFolder } from "../../support/fixtures.ts";
import { loadGenerated, verifyGenerated } from "../../support/generatedClients.ts";
import { expectVerified, serverFixture } from "../../support/serverFixture.ts";
import { codesOf, filesOf, NOW, type Service } from "../../support/keyedService.ts";

afterAll(removeScratchFolder);

it("refuses to pass a function to a role whose rewrite relies on the default", async () => {
  const fixture = { name: "passed-clock", files: filesOf(NOW) };
  const { workloads, rewritten } = await loadGenerated(fixture, checkFixture(fixture));
  const system = workloads[0]?.system;
  if (system === undefined) throw new Error("The fixture has no workload.");
  const roles = system.roles.map((one) => ({ ...one, configuration: [() => 0] }));
  expect(() => deploy({ ...system, roles })).not.toThrow();
  expect(() => deploy({ ...system, roles }, { rewritten })).toThrow("now is a function, but must be absent");
});

describe("an injected helper whose constructor starts a timer", () => {
  const top = `export class Cache {
    readonly entries = new Map<string, number>();
    constructor() { this.start(); }
    private start(): void { setInterval(() => { for (const key of this.entries.keys()) this.entries.delete(key); }, 50); }
  }`;
  const body = "this.cache.entries.set(m.k, 1); return 0;";

  it("is an error if the role requires it", () =>
    expect(codesOf({ top, fields: "constructor(private readonly cache: Cache) {}", body })).toContain("RVN182"));

  it.each([
    ["", true],
    ["export class Plain implements Store { add(): void {} }", false],
  ])("is an error behind an interface only if no other class implements that: %s", (other, isError) => {
    const store = `export interface Store { add(): void }
      export class Timed implements Store { n = 0; constructor() { setInterval(() => (this.n = 0), 50); } add(): void { this.n++; } }`;
    const fields = "constructor(private readonly store: Store) {}";
    expect(codesOf({ top: store + other, fields, body: "this.store.add(); return 0;" }).includes("RVN182")).toBe(
      isError,
    );
  });

  it("keeps the system from starting if it replaces a default", async () => {
    const fields = "constructor(private readonly cache: Cache = new Cache()) {}";
    const fixture = { name: "passed-cache", files: filesOf({ top, fields, body }) };
    const system = (await loadGenerated(fixture, checkFixture(fixture))).workloads[0]?.system;
    if (system === undefined) throw new Error("The fixture has no workload.");
    class Cache {
      readonly entries = new Map<string, number>();
    }
    const roles = system.roles.map((one) => ({ ...one, configuration: [new Cache()] }));
    expect(() => deploy(system)).not.toThrow();
    expect(() => deploy({ ...system, roles })).toThrow("without the timer");
  });
});

describe("an injected store whose entries a handler aliases", () => {
  const service = (key: string, fields = ""): Service => ({
    top: `export class Store {
      readonly carts = new Map<string, { cart: { items: number[] } }>();
      async get(id: string) { return { ...this.carts.get(id)!.cart }; }
      async put(id: string, cart: { items: number[] }) { this.carts.get(id)!.cart = { ...cart }; return cart; }
    }`,
    fields: `constructor(private readonly store: Store) { ${fields} }`,
    body: `const cart = await this.store.get(m.k); cart.items.push(m.n); return this.store.put(${key}, { ...cart });`,
  });

  it("is partitioned if the aliases stay in one entry", () => expect(codesOf(service("m.k"))).toEqual([]));

  it.each([
    ["the handler stores them under another key", service('m.k + "2"')],
    ["the constructor has shared them", service("m.k", 'store.carts.set("b", store.carts.get("a")!);')],
  ])("is refused if %s", (_, one) => expect(codesOf(one)).toContainEqual(expect.stringMatching(/^RVN3/)));
});

it.each([
  ["constructor(private readonly data = { seen: new Set<string>() }) {}", ""],
  [
    "constructor(private readonly data: Data = new Data()) {}",
    "export class Data { readonly seen = new Set<string>(); }",
  ],
])("partitions a collection inside the default of `%s`", (fields, top) =>
  expect(codesOf({ top, fields, body: "this.data.seen.add(m.k); return 0;" })).toEqual([]),
);

describe("an injected store with a wrapper of its own interface", () => {
  const service = (key: string): Service => ({
    top: `export interface Store { add(key: string): Promise<number> }
      export class Memory implements Store {
        private readonly rows = new Map<string, number>();
        async add(key: string) { this.rows.set(key, (this.rows.get(key) ?? 0) + 1); return this.rows.get(key)!; }
      }
      export class Wrapper implements Store {
        constructor(private readonly inner: Store) {}
        async add(key: string) { return this.inner.add(${key}); }
      }`,
    fields: "constructor(private readonly store: Store = new Wrapper(new Memory())) {}",
    body: "return this.store.add(m.k);",
  });

  it("is refused if the wrapper changes the key", () =>
    expect(codesOf(service("key.slice(0, 1)"))).toEqual([expect.stringMatching(/^RVN30/)]));

  it("is partitioned, and admits one wrapper", async () => {
    const fixture = { name: "wrapped-store", files: filesOf(service("key")) };
    const checked = checkFixture(fixture);
    expect((await verifyGenerated(fixture, checked, 200)).counterexample).toBeUndefined();
    const { workloads, rewritten } = await loadGenerated(fixture, checked);
    const system = workloads[0]?.system;
    if (system === undefined) throw new Error("The fixture has no workload.");
    const module = join(writeToScratchFolder(fixture, checked), "protocol.ts");
    const { Memory, Wrapper } = (await import(module)) as Record<"Memory" | "Wrapper", new (inner?: object) => object>;
    const given = (store: object): typeof system => ({
      ...system,
      roles: system.roles.map((one) => ({ ...one, configuration: [store] })),
    });
    const once = new Wrapper(new Memory());
    expect(() => deploy(given(once), { rewritten })).not.toThrow();
    expect(() => deploy(given(new Wrapper(once)))).not.toThrow();
    expect(() => deploy(given(new Wrapper(once)), { rewritten })).toThrow("at most one wrapper");
  });
});

it("omits an optional part whose code lies behind a recursive type", () => {
  const code: Schema = { kind: "opaque", type: "() => number" };
  const options = (next: Schema): Schema => ({
    kind: "object",
    properties: [
      { name: "now", schema: code, optional: true },
      { name: "next", schema: next, optional: true },
    ],
  });
  const reference: Schema = { kind: "reference", name: "Options" };
  const narrowed = (schema: Schema): unknown =>
    omitting("code", [{ name: "options", schema }], { Options: options(reference) });
  expect(narrowed(reference)).toEqual(narrowed(options(reference)));
  expect(JSON.stringify(narrowed(reference))).not.toMatch(/opaque|reference/);
});

describe("a class behind an injected interface", () => {
  const service = (members: string): Service => ({
    top: `export interface Store { add(key: string): void } export class Memory implements Store { ${members} }`,
    fields: "private readonly store: Store; constructor(options: { store: Store }) { this.store = options.store; }",
    body: "return this.store.add(m.k);",
  });

  it("is opaque if it has `#` members", () =>
    expect(codesOf(service("#keys = new Set<string>(); add(key: string) { this.#keys.add(key); }"))).toEqual([
      "RVN315",
    ]));

  it("cannot be copied if its constructor starts a timer", () => {
    const members = `private readonly keys = new Set<string>(); add(key: string) { this.keys.add(key); }
      constructor() { setInterval(() => this.keys.clear(), 50); }`;
    expect(checkFixture({ files: filesOf(service(members)) }).schema?.roles["Service"]?.uncopyable).toEqual(["Memory"]);
  });
});

describe("a swept collection whose initial value is not written out", () => {
  const plan = '{ main: { by: "key", into: 3 } }';
  const swept = (constructor: string): string => `${constructor}
    @Ask() hit(m: { key: string }): number { const n = (this.hits.get(m.key) ?? 0) + 1; this.hits.set(m.key, n); return n; }
    @Every(100) decay(): void { for (const [key, n] of this.hits) this.hits.set(String(key), n >> 1); }`;

  it("may belong to a helper that is chosen from two classes", async () => {
    const counter = (name: string): string => `class ${name} { private hits${name} = new Map<string, number>();
      hit(key: string): number { const n = (this.hits${name}.get(key) ?? 0) + 1; this.hits${name}.set(key, n); return n; }
      reset(): void { for (const [key, n] of this.hits${name}) if (n > 1) this.hits${name}.delete(key); } }`;
    const members = `private readonly counter: A | B;
      constructor(isFirst = true) { this.counter = isFirst ? new A() : new B(); }
      @Ask() hit(m: { key: string }): number { return this.counter.hit(m.key); }
      @Every(100) reset(): void { this.counter.reset(); }`;
    await expectVerified(members, plan, counter("A") + counter("B"));
  });

  it.each([
    "constructor(private readonly hits: Map<string, number>) {}",
    "constructor(private readonly hits = new Map<string, number>()) {}",
    'private readonly hits = new Map<string, number>(); constructor(seeds = false) { if (seeds) this.hits.set("a", 1); }',
  ])("is refused after %s", (constructor) => {
    expect(checkFixture(serverFixture(swept(constructor), plan)).errors.map(({ code }) => code)).toEqual(["RVN340"]);
  });
});
