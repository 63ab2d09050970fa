import { isUneditedPlan } from "../../plugin/describe/printPlan.ts";
import { applyEdits } from "../../plugin/diagnostics/applyEdits.ts";
import { isAutomatic } from "../../plugin/diagnostics/diagnostic.ts";
import { UNORDERED } from "../../plugin/model/requestedPlan.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { planFile, suggestUnordered } from "../../plugin/withPlan.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { roleOf } from "../support/protocolInMemory.ts";

const protocolWith = (members: string): string => `
import { Ask, On, Role, peer, pure, type Ref } from "riven";
export const check = pure((n: number): boolean => n % 7 === 0);
export interface Row { key: number; value: number }
@Role({ external: true }) export abstract class Client {
  abstract row(m: Row): void;
  abstract all(m: { keys: number[] }): void;
  abstract end(m: object): void;
}
@Role() export class Mirror {
  private readonly rows = new Map<number, number>();
  @On() set(m: Row): void { this.rows.set(m.key, m.value); }
  @On() drop(m: Row): void { this.rows.delete(m.key); }
  @On() ping(_: Row): void {}
  @Ask() get(m: Row): number { return this.rows.get(m.key) ?? 0; }
}
@Role() export class Server {
  private readonly rows = new Map<number, number>();
  private readonly mirror = peer(() => Mirror);
  @On() put(m: Row): void { this.rows.set(m.key, m.value); }
  @Ask() get(m: Row): number { return this.rows.get(m.key) ?? 0; }
  ${members}
}`;
const planWith = (components: string): string =>
  `import { plan } from "riven"; import { Server } from "./protocol.ts";\nexport default plan(Server, { ${components} });\n`;

function compile(members: string, plan: string) {
  const open = openInMemory({ "protocol.ts": protocolWith(members), "riven.plan.ts": plan });
  const { diagnostics, protocol } = compileProject(open, { emit: false });
  return {
    open,
    protocol,
    found: diagnostics.filter(({ code, severity }) => severity === "error" || /^RVN38[01]/.test(code)),
  };
}

const BY_KEY = 'main: { by: "key", into: 3 }';
const ROWS = "for (const [key, value] of this.rows) from.row({ key, value });";
const ALL = "from.all({ keys: [...this.rows.keys()].sort((a, b) => a - b) });";
const END = "from.end({});";
const CHECKED = "if (check(m.value)) this.rows.delete(m.key);";
const dump = (body: string): string => `@On() dump(_: object, from: Ref<Client>): void { ${body} }`;
const act = (body: string): string => `@On() act(m: Row, from: Ref<Client>): void { ${body} }`;
const moving = (send: string): string => `out: { moves: ["act -> ${send}"] }`;

it.each([
  ["rows and their end", dump(ROWS + END), BY_KEY, "`end` and `row`"],
  ["the rows of a listing", dump(ROWS), BY_KEY, "`row` and an earlier `row`"],
  ["a merged message and the next", dump(ALL + END), BY_KEY, "`end` and `all`"],
  [
    "rows and a reply",
    `@Ask() dump(_: object, from: Ref<Client>): boolean { ${ROWS} return true; }`,
    BY_KEY,
    "a reply and `row`",
  ],
  ["a moved send and one that stays", act(`from.row(m); ${END}`), moving("Client.row"), "`end` and `row`"],
  [
    "two writes to one entry",
    act("this.mirror.drop(m); this.mirror.set(m);"),
    moving("Mirror.drop"),
    "`set` and `drop`",
  ],
  [
    "writes from two partitions",
    act("this.mirror.set({ key: m.value, value: m.key });"),
    BY_KEY,
    "`set` and an earlier `set`",
  ],
  ["a message that bypasses the front", act(CHECKED), 'front: { ahead: ["check"], into: 2 }', "`act` and `put`"],
  [
    "a forwarded write and a direct read",
    `private readonly seen = new Set<number>(); ${act("this.rows.delete(m.key); this.seen.add(m.key);")}
     @On() test(m: Row, from: Ref<Client>): void { if (this.seen.has(m.key)) from.row(m); }`,
    'index: { moves: ["seen", "test"], hold: true }',
    "`test` and `act`",
  ],
])("warns once of %s", (_, members, components, pair) => {
  const { found } = compile(members, planWith(components));
  expect(found.map(({ message }) => message)).toEqual([`the plan of \`Server\` may reorder ${pair}`]);
});

it.each([
  ["a replicated message, which fences order", dump("this.rows.clear();"), BY_KEY],
  ["two messages from one partition", act(`from.row(m); ${END}`), BY_KEY],
  ["a merged message that comes last", dump(END + ALL), BY_KEY],
  ["sends that exclude each other", act(`if (m.value > 0) from.row(m); else ${END}`), moving("Client.row")],
  ["messages that share no state", act("this.mirror.ping(m); this.mirror.set(m);"), moving("Mirror.ping")],
  ["writes under the sender's own key", act("this.mirror.drop(m); this.mirror.set(m);"), BY_KEY],
])("does not warn of %s", (_, members, components) => {
  expect(compile(members, planWith(components)).found).toEqual([]);
});

describe("the declaration", () => {
  const [members, plan] = [dump(ROWS + END), planWith(BY_KEY)];

  it("is a fix that only the author applies", () => {
    const fixes = compile(members, plan).found.flatMap((one) => one.fixes);
    expect(fixes.filter(isAutomatic)).toEqual([]);
    expect(compile(members, applyEdits(plan, fixes[0]?.edits ?? [])).found).toEqual([]);
  });

  it("has one value", () => {
    expect(compile(members, `${plan}export const network = "any";`).found).toMatchObject([{ code: "RVN410" }]);
  });

  it.each([false, true])("is suggested for a new plan, and kept only if the author wrote it: %s", (isDeclared) => {
    const { open, protocol } = compile(members, isDeclared ? plan + UNORDERED : plan);
    const roles = [{ role: roleOf(protocol, "Server"), components: [{ name: "main", into: 2 }] }];
    const file = planFile(open, protocol, { summary: [], roles });
    expect([file.text.includes(UNORDERED), isUneditedPlan(file.text)]).toEqual([isDeclared, true]);
    expect(suggestUnordered(open, protocol, file)).toEqual(isDeclared ? [] : [expect.stringContaining(UNORDERED)]);
  });
});
