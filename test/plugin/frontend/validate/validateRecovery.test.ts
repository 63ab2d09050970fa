/** State that a view or a restart would silently change behaves as in the plain class, or is refused. */
import type { ProtocolSchema } from "../../../../decorators/schema.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { isWidening } from "../../../../runtime/durable/durability/isWidening.ts";
import { temporaryDirectory } from "../../../../runtime/durable/storage/temporaryDirectory.ts";
import { compileBothForms } from "../../../support/bothForms.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { openInMemory } from "../../../support/openInMemory.ts";

afterAll(removeScratchFolder);

const IMPORTS = 'import { Ask, Durable, MaxReg, Role } from "riven";';
const TIERS = `interface Tier { readonly name: string; readonly perks: readonly string[] }
  const BASIC: Tier = { name: "basic", perks: [] }; const GOLD: Tier = { name: "gold", perks: ["lounge"] };
  function isSame(a: Tier, b: Tier): boolean { return a === b; }`;

const COMPARISONS = [
  "return !(this.tier !== GOLD);",
  "switch (this.tier) { case GOLD: return true; default: return false; }",
  "return [GOLD].includes(this.tier);",
  "return [this.tier].indexOf(GOLD) === 0;",
  "return new Set([GOLD]).has(this.tier);",
  "return Object.is(this.tier, GOLD);",
  "return isSame(this.tier, GOLD);",
  "return this.tier.perks === GOLD.perks;",
];

/** Compiles one role for each list of members, and returns the codes of the errors in the line of each. */
function errorsOf(top: string, roles: readonly string[]): readonly string[] {
  const classes = roles.map((members, i) => `@Role() export class R${String(i)} { ${members.replaceAll("\n", " ")} }`);
  const source = [`${IMPORTS} ${top.replaceAll("\n", " ")}`, ...classes].join("\n");
  const currencies = "export declare const USD: { readonly code: string };";
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": source, "currencies.d.ts": currencies }));
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  expect(errors.filter(({ span }) => span.line === 1)).toEqual([]);
  return roles.map((_, i) =>
    [...new Set(errors.flatMap(({ span, code }) => (span.line === i + 2 ? code : [])))].join(),
  );
}

function expectErrors(top: string, cases: readonly (readonly [members: string, codes: string])[]): void {
  const found = errorsOf(
    top,
    cases.map(([members]) => members),
  );
  expect(cases.map(([members], i) => [members, found[i]])).toEqual(cases);
}

it("finds a constant in the volatile state of a role with durable objects", async () => {
  const handlers = COMPARISONS.map((body, i) => `@Ask() is${String(i)}(_m: {}): boolean { ${body} }`);
  const protocol = `${IMPORTS} ${TIERS}
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Club {
      @Durable() private readonly log = new Map<string, { readonly n: number }>();
      private tier = BASIC;
      private readonly isCaptured = new Map<string, (list: string[]) => boolean>();
      private readonly lists = new Map<string, string[]>();
      @Ask() upgrade(_m: {}): void {
        this.tier = GOLD;
        this.log.set("a", { n: 1 });
        const list: string[] = [];
        this.lists.set("a", list);
        this.isCaptured.set("a", (other) => other === list);
      }
      @Ask() keeps(_m: {}): boolean { return this.isCaptured.get("a")?.(this.lists.get("a") ?? []) === true; }
      ${handlers.join("\n")}
    }`;
  await compileBothForms({ name: "club", files: { "protocol.ts": protocol } })("original", async (running) => {
    await running.ask("Club.upgrade", {});
    for (const name of [...COMPARISONS.map((_, i) => `is${String(i)}`), "keeps"])
      expect([name, await running.ask(`Club.${name}`, {})]).toEqual([name, true]);
  });
});

it("refuses to compare a durable field with a constant", () => {
  // Each role has constants of its own, because the roles of a protocol share what is known about a constant.
  const roles = [...COMPARISONS.filter((body) => !body.includes("isSame")), "return this.tier.name === GOLD.name;"].map(
    (body, i) =>
      `@Durable() private tier = BASIC; @Ask() up(_m: {}): void { this.tier = GOLD; } @Ask() is(_m: {}): boolean { ${body} }`
        .replaceAll("GOLD", `GOLD${String(i)}`)
        .replaceAll("BASIC", `BASIC${String(i)}`),
  );
  const constants = roles.flatMap((_, i) =>
    ["GOLD", "BASIC"].map((name) => `const ${name}${String(i)}: Tier = { name: "${name}", perks: [] };`),
  );
  const paying = (test: string): string =>
    `@Durable() private currency = USD; @Ask() is(_m: {}): boolean { return ${test}; }`;
  expectErrors(`import { USD } from "./currencies.js"; ${TIERS} ${constants.join(" ")}`, [
    ...roles.map((members, i) => [members, i < roles.length - 1 ? "RVN179" : ""] as const),
    [
      `private readonly gold = { name: "gold" }; @Durable() private tier = { name: "basic" };
      @Ask() up(_m: {}): void { this.tier = this.gold; } @Ask() is(_m: {}): boolean { return this.tier === this.gold; }`,
      "RVN179",
    ],
    [paying("this.currency.code === USD.code"), ""],
    [paying("this.currency === USD"), "RVN179"],
  ]);
});

it("keeps the aliases of a received record that code compares after a restart", async () => {
  const protocol = `${IMPORTS} @Role({ external: true }) export abstract class Client {}
    @Role() export class Queue {
      @Durable() private readonly byId = new Map<string, { id: string }>();
      @Durable() private readonly order: { id: string }[] = [];
      @Ask() add(m: { job: { id: string } }): void { this.byId.set(m.job.id, m.job); this.order.push(m.job); }
      @Ask() place(m: { id: string }): number { const job = this.byId.get(m.id); return job ? this.order.indexOf(job) : -2; }
    }`;
  const run = compileBothForms({ name: "queue", files: { "protocol.ts": protocol } });
  const data = temporaryDirectory("riven-data-");
  try {
    await run("original", (running) => running.ask("Queue.add", { job: { id: "a" } }), data.path);
    expect(await run("original", (running) => running.ask("Queue.place", { id: "a" }), data.path)).toBe(0);
  } finally {
    data.release();
  }
});

it("refuses a second name of an initial value that changes, and an array with named properties", () => {
  const capturing = (initial: string, write: string, read: string): string => `@Durable() private state = ${initial};
    private readonly read: () => unknown;
    constructor() { const { state } = this; this.read = () => ${read}; }
    @Ask() go(_m: {}): string { ${write}; return String(this.read()); }`;
  const storing = (value: string): string =>
    `@Durable() private last: readonly string[] = []; @Ask() go(m: { text: string }): void { this.last = ${value}; }`;
  expectErrors("const create = () => ({ n: 0 });", [
    [capturing("{ n: 0 }", "this.state.n++", "state.n"), "RVN187"],
    [capturing("[0]", "this.state.push(1)", "state.length"), "RVN187"],
    [capturing("new Uint8Array(1)", "this.state[0] = 1", "state[0]"), "RVN187"],
    [capturing("{ n: 0 }", "", "state.n"), ""],
    [capturing("{ n: 0 }", "this.state.n++", "this.state.n"), ""],
    ["@Durable() private a = { n: 0 }; private b = this.a; @Ask() go(_m: {}): number { return this.b.n++; }", "RVN187"],
    ["@Durable() private a = create(); private b = create(); @Ask() go(_m: {}): number { return this.b.n++; }", ""],
    [storing("m.text.match(/a/) ?? []"), "RVN179"],
    [storing("[...(m.text.match(/a/) ?? [])]"), ""],
    [storing("m.text.match(/a/g) ?? []"), ""],
  ]);
});

it("refuses a stored enum with a computed member", () => {
  const storing = (field: string): string => `@Durable() private ${field}; @Ask() go(_m: {}): void {}`;
  expectErrors('enum Size { Small = 1, Large = "large".length } enum Flag { Read = 1 << 0, Write = 1 << 1 }', [
    [storing("readonly sizes = new Map<string, { size: Size }>()"), "RVN179"],
    [storing("counts: Partial<Record<Size, number>> = {}"), "RVN179"],
    [storing("readonly most = new MaxReg(Size.Small)"), "RVN179"],
    [storing("size: number = Size.Large"), ""],
    [storing("flag: Flag = Flag.Read"), ""],
  ]);
});

it("refuses a refreshed timer that keeps a collection whose identity matters", () => {
  const restarting = (restart: string, test: string): string => `
    @Durable() private readonly log = new Map<string, { n: number }>();
    private readonly rooms = new Map<string, { tags: Set<string>; timer: NodeJS.Timeout }>();
    @Ask() open(m: { id: string }): void {
      const tags = new Set<string>();
      this.rooms.set(m.id, { tags, timer: setTimeout(() => { if (${test}) tags.clear(); }, 1) });
    }
    @Ask() touch(m: { id: string }): void { this.rooms.get(m.id)?.timer.${restart}(); }`;
  expectErrors("", [
    [restarting("refresh", "this.rooms.get(m.id)?.tags === tags"), "RVN188"],
    [restarting("close", "this.rooms.get(m.id)?.tags === tags"), ""],
    [restarting("refresh", "this.rooms.has(m.id)"), ""],
  ]);
});

it("notices renumbered members of an enum in the keys of a record, and in a register", () => {
  const versions = { First: "Low, High", Appended: "Low, High, Top", Swapped: "High, Low" };
  const roles = Object.entries(versions).map(
    ([name, members]) => `enum Of${name} { ${members} } @Role() export class ${name} {
      @Durable() private counts: Partial<Record<Of${name}, number>> = {};
      @Durable() private literal = { [Of${name}.Low]: 0, [Of${name}.High]: 0 };
      @Durable() private readonly most = new MaxReg(Of${name}.Low);
      @Ask() go(_m: {}): void {} }`,
  );
  const schema = compileProject(openInMemory({ "protocol.ts": IMPORTS + roles.join("\n") })).schema as ProtocolSchema;
  const withoutMembers = JSON.parse(
    JSON.stringify(schema, (key, value: unknown) => (["member", "members"].includes(key) ? undefined : value)),
  ) as ProtocolSchema;
  const fits = (before: ProtocolSchema, role: string): readonly boolean[] =>
    Object.entries(before.roles["First"]?.durable ?? {}).map(([field, stored]) =>
      isWidening(
        { schema: stored, definitions: {} },
        { schema: schema.roles[role]?.durable[field] ?? stored, definitions: {} },
      ),
    );
  expect(fits(schema, "Appended")).toEqual([true, true, true]);
  expect(fits(schema, "Swapped")).toEqual([false, false, false]);
  // An earlier version of Riven recorded no members.
  expect(fits(withoutMembers, "First")).toEqual([true, true, true]);
});
