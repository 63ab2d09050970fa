/** Emission of durable fields, journals, one-shot timers and recovery handlers. */
import { deploy } from "../../../runtime/system/deploy.ts";
import { checkFixture, removeScratchFolder, loadBoth, readFixture } from "../../support/fixtures.ts";

const fixture = readFixture("outbox-by-order");
const checked = checkFixture(fixture);
const emitted = new Map(checked.files.map(({ path, text }) => [path.split("/").at(-1) ?? "", text]));

describe("a component", () => {
  it("retains its member decorators, journals and timers", () => {
    const shop = emitted.get("shop.main.ts") ?? "";
    expect(shop).not.toContain("@Role");
    expect(shop).toContain(
      "@Durable() private readonly pending = new Map<string, { buyer: string; tries: number }>();",
    );
    expect(shop).toContain('private readonly timers = timers<"again">();');
    expect(shop).toContain("private readonly audit = journal<{ order: string; event: string }>();");
    expect(shop).toMatch(/@OnRecover\(\)\s+resume\(/);
    expect(shop).toMatch(/@After\("again"\)\s+overdue\(order: string\): void \{/);
  });
});

describe("the routing table", () => {
  const routing = emitted.get("routing.ts") ?? "";

  it("lists the durable fields of a component", () => {
    expect(routing).toContain('durable: ["pending"]');
    expect(routing).toContain("main: { partitions: 2, partitioned: true, state: {} },");
  });

  it("does not list a durable field for a component in which only an initialiser reads it", () => {
    const fixture = readFixture("volatile-rounds-replayed-for-a-field-of-an-initialiser");
    const table = checkFixture(fixture).files.find(({ path }) => path.endsWith("routing.ts"))?.text ?? "";
    expect(table.match(/.*durable: .*/g)).toEqual([expect.stringContaining("bank: {")]);
  });

  it("maps the keys of a durable entry to its partition", () => {
    expect(routing).toContain("owners: { pending: (keys: readonly [string]) => keys[0] }");
  });

  it("assigns timer and recovery handlers to a component", () => {
    expect(routing).toContain('overdue: { component: "main" }');
    expect(routing).toContain('resume: { component: "main" }');
  });

  it("gives a timer no routing key, because it fires where it was set", () => {
    expect(routing.match(/overdue/g)).toHaveLength(1);
  });
});

describe("deployment", () => {
  afterAll(removeScratchFolder);

  it("rejects components that were built before a field became durable", async () => {
    const { system, rewritten } = await loadBoth(fixture, checked);
    const roles = Object.entries(rewritten.schema?.roles ?? {}).map(
      ([name, role]) => [name, { ...role, durable: {} }] as const,
    );
    const schema = { definitions: {}, roles: Object.fromEntries(roles) };
    // Without a loader, an application has only the schema that was built.
    expect(() => deploy({ ...system, schema }, { rewritten: { ...rewritten, schema } })).toThrow(
      "Shop.pending was not @Durable()",
    );
  });

  it("rejects a routing table that omits a @Durable() field of a component", async () => {
    const { system, rewritten } = await loadBoth(fixture, checked);
    expect(() => deploy(system, { rewritten })).not.toThrow();
    const shop = rewritten.routing.roles["Shop"];
    if (shop === undefined) throw new Error("The fixture has no role Shop.");
    const components = { ...shop.components, main: { partitions: 1, partitioned: false } };
    const routing = { roles: { ...rewritten.routing.roles, Shop: { ...shop, components } } };
    expect(() => deploy(system, { rewritten: { ...rewritten, routing } })).toThrow(
      "does not store the @Durable() field pending of Shop.main",
    );
  });
});
