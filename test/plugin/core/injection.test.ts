/** The arguments of a role's constructor: functions, helpers and stores. */
import { deploy } from "../../../runtime/system/deployment.ts";
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { loadGenerated } from "../../support/generatedClients.ts";
import { codesOf, filesOf, NOW, type Service } from "./services.ts";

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
