import { compileForThreads } from "../../../../plugin/compileForThreads.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { verifySystem } from "../../../../tools/verify/index.ts";
import { checkFixture, loadBoth, readFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { codesOf, expectCaught, expectVerified, headlinesOf, serverFixture } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const PLAN = '{ executor: { moves: ["apply"] } }';
const PUT = "@On() put(m: { key: string }, from: Ref<Client>): void { this.apply(m.key, from.id); }";
const COUNT = `@Stage() private apply(key: string, client: string): void {
  this.clients.at(client).got({ text: String(this.keys.add(key).size) });
}`;
const KEYS = "private readonly keys = new Set<string>();";

it("needs the wait of a read for the calls that are in flight", async () => {
  const fixture = readFixture("stage-with-reads");
  const files = checkFixture(fixture).files.map((file) => ({
    ...file,
    text: file.text.replace(/awaits: "main",?/, ""),
  }));
  expect(verifySystem({ ...(await loadBoth(fixture, { files })), seeds: 200 }).violations).not.toEqual([]);
});

it("makes a read wait for the calls of a start handler", () =>
  expectVerified(
    `${KEYS}
    @OnStart() start(): void { this.apply("first"); }
    @Stage() private apply(key: string): void { this.keys.add(key); }
    @On() get(_m: object, from: Ref<Client>): void { from.got({ text: String(this.keys.size) }); }`,
    '{ executor: { moves: ["apply", "get"] } }',
    'import { OnStart } from "riven";',
  ));

it.each([
  ["@Stage() private apply(n: number): number { return n; }", "return a value"],
  ["@Stage() private async apply(n: number): Promise<void> { await n; }", "be `async`"],
  ["@Stage() private apply({ n }: { n: number }): void { void n; }", "have this parameter"],
  ["@Stage() private apply(...all: number[]): void { void all; }", "have this parameter"],
  ["@Stage() private static apply(): void {}", "be declared in this way"],
  ["constructor() { this.apply(); } @Stage() private apply(): void {}", "be called by a constructor"],
])("refuses the declaration %s", (stage, what) => {
  expect(headlinesOf(`@On() put(m: { n: number }): void { void m; } ${stage}`, "{}")).toContain(
    `the stage \`apply\` cannot ${what}`,
  );
});

it("asks for the decorator if a plan moves a plain method", () => {
  const [error] = checkFixture(serverFixture(`${KEYS} ${PUT} ${COUNT.replace("@Stage()", "")}`, PLAN)).errors;
  expect(error?.help).toBe("put `@Stage()` on the method `apply`, so that it can move.");
});

it("refuses a parameter that is not plain data", () => {
  const stage = "@Stage() private apply(done: () => void): void { done(); }";
  expect(codesOf(`@On() put(m: { n: number }): void { this.apply(() => void m); } ${stage}`, PLAN)).not.toEqual([]);
});

it("fails a call with arguments of the wrong type in the same way with and without the plan", () =>
  expectVerified(
    `${KEYS} ${COUNT}
    @On() put(m: { key: string; n: number }, from: Ref<Client>): void {
      this.apply([m.key][m.n % 2] as string, from.id);
      from.got({ text: "after" });
    }`,
    PLAN,
  ));

it("does not let the caller change what a stage has stored", () =>
  expectVerified(
    `private readonly lists: string[][] = [];
    private readonly batch: string[] = [];
    @On() put(m: { key: string }, from: Ref<Client>): void { this.batch.push(m.key); this.apply(this.batch, from.id); }
    @Stage() private apply(keys: string[], client: string): void {
      this.lists.push(keys);
      this.clients.at(client).got({ text: this.lists.join("|") });
    }`,
    PLAN,
  ));

it("moves a send out of a handler that has moved with a stage", () =>
  expectVerified(
    `${KEYS} @Stage() private apply(key: string): void { this.keys.add(key); }
    @On() put(m: { key: string }): void { this.apply(m.key); }
    @On() get(m: { key: string }, from: Ref<Client>): void {
      if (this.keys.has(m.key)) this.clients.at(from.id).got({ text: m.key });
    }`,
    '{ executor: { moves: ["apply", "get"] }, sender: { moves: ["get -> Client.got"] } }',
  ));

it.each([PLAN, '{ main: { by: "key", into: 2 } }'])("names the stage that throws, with the plan %s", async (plan) => {
  const stage = "@Stage() private apply(key: string, client: string): void { throw new Error(key + client); }";
  const fixture = serverFixture(`${stage} ${PUT}`, plan);
  const { reach } = await verifyGenerated(fixture, checkFixture(fixture), 100);
  expect(reach?.handlers).toMatchObject([
    { handler: "Server.put", failsInStage: true, example: expect.stringContaining("its stage apply threw") as string },
  ]);
});

it("refuses a stage in a service", () => {
  const service = `import { Ask, Service, Stage } from "riven";
    @Service({ by: "key" }) export class Store {
      private readonly keys = new Set<string>();
      @Ask() put(key: string): void { this.apply(key); }
      @Stage() private apply(key: string): void { this.keys.add(key); }
    }`;
  const { diagnostics } = compileForThreads(openInMemory({ "protocol.ts": service }));
  expect(diagnostics.map(({ message }) => message)).toEqual(["the stage `apply` cannot be declared in a service"]);
});

describe("with opaque callers", () => {
  const opaque = (before: string): string =>
    `@On() put(m: { key: string }, from: Ref<Client>): void {
      Reflect.apply(() => { ${before} this.apply(m.key, from.id); }, undefined, []);
    }`;

  it("moves a stage whose fields nothing else mentions", () => expectVerified(`${KEYS} ${COUNT} ${opaque("")}`, PLAN));

  it("refuses a stage whose field they mention", () =>
    expectCaught(`${KEYS} ${COUNT} ${opaque("this.keys.clear();")}`, PLAN));

  it("has the runtime freeze a constant of the module that the stage reads", () => {
    const members = `${COUNT.replace("this.keys.add(key)", "shared")} ${opaque("shared.add(m.key);")}`;
    const { files } = checkFixture(serverFixture(members, PLAN, "export const shared = new Set<string>();"));
    expect(files.find(({ path }) => path.endsWith("constants.ts"))?.text).toContain("shared");
  });

  it("refuses a stage whose field starts as an object of the module", () => {
    const members = `private readonly keys = shared; ${COUNT} ${opaque("shared.clear();")}`;
    expect(codesOf(members, PLAN, "const shared = new Set<string>();")).not.toEqual([]);
  });
});

it("refuses a plan in which a client's read could overtake its message to a caller", () => {
  const get =
    "@On() get(m: { key: string }, from: Ref<Client>): void { from.got({ text: String(this.keys.has(m.key)) }); }";
  const { files } = serverFixture(`${KEYS} ${COUNT} ${PUT} ${get}`, '{ executor: { moves: ["apply", "get"] } }');
  expect(compileProject(openInMemory(files)).diagnostics.map(({ code }) => code)).toContain("RVN380");
});

it("refuses a plan in which a read could see a later write that a timer has applied", () => {
  const members = `${KEYS} private readonly queue: string[] = [];
    @On() put(m: { key: string }): void { this.queue.push(m.key); }
    @Every(10) flush(): void { for (const key of this.queue.splice(0)) this.apply(key); }
    @Stage() private apply(key: string): void { this.keys.add(key); }
    @On() get(m: { key: string }, from: Ref<Client>): void { from.got({ text: String(this.keys.has(m.key)) }); }`;
  const { files } = serverFixture(members, '{ executor: { moves: ["apply", "get"] } }');
  expect(compileProject(openInMemory(files)).diagnostics.map(({ code }) => code)).toContain("RVN380");
});

it("refuses a durable stage that may store what no log can", () => {
  const members = `@Durable() private readonly store = new Map<string, unknown>(); ${PUT}
    @Stage() private apply(key: string, client: string): void { this.store.set(client, new URL(key)); }`;
  expect(codesOf(members, PLAN)).toEqual(["RVN213"]);
});

describe("with a field that the constructor assigns", () => {
  const members = (before: string, caller = PUT): string =>
    `${KEYS} ${COUNT.replace(".size", ".size + this.limit")} ${caller}
    private readonly limit: number;
    constructor(limit = 3) { ${before} this.limit = limit; }`;

  it.each(["", "if (limit < 10) limit = 10;"])("gives the stage the value of the original after `%s`", (before) =>
    expectVerified(members(before), PLAN),
  );

  it("does so if a call changes the options, or the value comes from another field of the stage", async () => {
    const withOptions = (body: string): string =>
      members("").replace(
        /constructor.*/,
        `private readonly reserved = ["a"]; constructor(options = { limit: 3 }) { ${body} }`,
      );
    await expectVerified(withOptions("Object.assign(options, { limit: 7 }); this.limit = options.limit;"), PLAN);
    await expectVerified(withOptions("this.limit = options.limit + this.reserved.length;"), PLAN);
  });

  it.each(["if (limit < 10) limit = 10;", "this.limit = 0; if (limit < 10) return;"])(
    "refuses opaque callers after `%s`",
    (before) => {
      const caller = PUT.replace(
        "this.apply(m.key, from.id);",
        "Reflect.apply(() => this.apply(m.key, from.id), undefined, []);",
      );
      expect(codesOf(members(before, caller), PLAN)).toContain("RVN230");
    },
  );
});

describe("with a durable number that no handler writes", () => {
  const members = (read: string): string => `@Durable() private view = 0; @Durable() ${KEYS}
    @On() put(m: { key: string }, from: Ref<Client>): void { if (this.view === 0) this.apply(m.key, from.id); }
    ${COUNT.replace(".size", `.size + ${read}`)}`;

  it("stores it in the component that reads it", async () => {
    await expectVerified(members("0"), PLAN);
    const { files } = checkFixture(serverFixture(members("0"), PLAN));
    expect(files.find(({ path }) => path.endsWith("routing.ts"))?.text).toContain('durable: ["view"]');
  });

  it("refuses two components that read it", () => expect(codesOf(members("this.view"), PLAN)).toEqual(["RVN216"]));

  it("tells the author of a partitioning to make it volatile", () => {
    const { errors } = checkFixture(
      serverFixture(
        members("0").replace("add(key).size", "add(key).has(key).toString().length"),
        '{ main: { by: "key", into: 2 } }',
      ),
    );
    expect(errors.map(({ help }) => help)).toContain("keep `view` in a field without `@Durable()`.");
  });
});
