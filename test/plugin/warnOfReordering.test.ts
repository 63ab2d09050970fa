import { isUneditedPlan } from "../../plugin/describe/printPlan.ts";
import { applyEdits } from "../../plugin/diagnostics/applyEdits.ts";
import { isAutomatic } from "../../plugin/diagnostics/diagnostic.ts";
import { UNORDERED } from "../../plugin/model/requestedPlan.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { planFile, suggestUnordered } from "../../plugin/withPlan.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { roleOf } from "../support/protocolInMemory.ts";

const protocolWith = (members: string, gateway: string): string => `
import { Ask, On, Role, peer, peers, pure, type Ref } from "riven";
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
@Role() export class Gateway {
  private readonly seen = new Map<number, number>();
  private count = 0;
  private readonly server = peer(() => Server);
  private readonly mirror = peer(() => Mirror);
  private readonly gateways = peers(() => Gateway);
  private readonly clients = peers(() => Client);
  ${gateway}
}
@Role() export class Server {
  private readonly gateway = peer(() => Gateway);
  private readonly rows = new Map<number, number>();
  private readonly mirror = peer(() => Mirror);
  @On() put(m: Row): void { this.rows.set(m.key, m.value); }
  @Ask() get(m: Row): number { return this.rows.get(m.key) ?? 0; }
  ${members}
}`;
const planWith = (components: string): string =>
  `import { plan } from "riven"; import { Server } from "./protocol.ts";\nexport default plan(Server, { ${components} });\n`;

function compile(members: string, plan: string, gateway = "") {
  const open = openInMemory({ "protocol.ts": protocolWith(members, gateway), "riven.plan.ts": plan });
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

describe("with another server", () => {
  const messagesOf = (members: string, gateway: string): readonly string[] =>
    compile(members, planWith(BY_KEY), gateway).found.map(({ message }) => message);
  const pass = (body: string): string => `@On() pass(m: Row): void { ${body} }`;
  const read = (body: string): string => `@Ask() async read(m: Row): Promise<boolean> { ${body} return true; }`;
  const PASS = act("this.gateway.pass(m);");
  const SWAPPED = "this.mirror.set({ key: m.value, value: m.key });";
  const TO_CLIENT = pass('this.clients.at("a").row(m);');
  const CACHE = read("const value = await this.server.get(m); this.seen.set(m.key, value);");
  const cycle = (body: string): string =>
    `${pass('this.gateways.at("a").next(m);')} @On() next(m: Row): void { this.gateways.at("b").pass(m); ${body} }`;

  it.each([
    [
      "rows and their end that it passes to a client",
      dump("for (const [key, value] of this.rows) this.gateway.pass({ key, value }); this.gateway.end({});"),
      `${TO_CLIENT} @On() end(_: object): void { this.clients.at("a").end({}); }`,
      "`end` and `pass`",
    ],
    ["writes that it passes on", PASS, pass(SWAPPED), "`pass` and an earlier `pass`"],
    ["writes behind a cycle", PASS, cycle(SWAPPED), "`pass` and an earlier `pass`"],
    [
      "a flush that overtakes a reply",
      dump("this.rows.clear(); this.gateway.flush({});"),
      `${CACHE} @On() flush(_: object): void { this.seen.clear(); }`,
      "`flush` and a reply",
    ],
    [
      "two replies that set one field",
      "",
      read("this.count = await this.server.get(m);"),
      "a reply and an earlier one",
    ],
  ])("warns of %s", (_, members, gateway, pair) => {
    expect(messagesOf(members, gateway)).toEqual([`the plan of \`Server\` may reorder ${pair}`]);
  });

  it.each([
    ["writes that keep their key through a cycle", PASS, cycle("this.mirror.set(m);")],
    ["separate activations that reach a client", PASS, TO_CLIENT],
    ["an invalidation from the partition that replies", PASS, CACHE + pass("this.seen.delete(m.key);")],
    [
      "state that is used only before the request",
      "",
      read("this.seen.set(this.count++, 0); await this.server.get(m);"),
    ],
  ])("does not warn of %s", (_, members, gateway) => {
    expect(messagesOf(members, gateway)).toEqual([]);
  });

  const LOOP = "for (let key = 0; key < m.key; key++)";
  const [PUT, WIPE] = ["this.server.put({ key, value: 0 });", "this.server.wipe({});"];
  it.each([
    [pass(`${LOOP} { ${PUT} ${WIPE} }`), ["a loop waits at a fence between `put` and `wipe`"]],
    [pass(`${LOOP} ${PUT} ${LOOP} ${WIPE}`), []],
    [pass(`${LOOP} { ${PUT} ${PUT} } ${WIPE}`), []],
  ])("hints only at a loop that alternates keyed and replicated messages: %#", (gateway, hints) => {
    expect(messagesOf("@On() wipe(_: object): void { this.rows.clear(); }", gateway)).toEqual(hints);
  });
});

describe("the declaration", () => {
  const [members, plan] = [dump(ROWS + END), planWith(BY_KEY)];

  it("is a fix that only the author applies", () => {
    const fixes = compile(members, plan).found.flatMap((one) => one.fixes);
    expect(fixes.filter(isAutomatic)).toEqual([]);
    expect(compile(members, applyEdits(plan, fixes[0]?.edits ?? [])).found).toEqual([]);
  });

  it.each(["", UNORDERED])("neither fixes nor hides the hint at a loop: %j", (declaration) => {
    const gateway =
      "@On() load(m: { rows: Row[] }): void { for (const row of m.rows) { this.server.put(row); this.server.wipe({}); } }";
    const { open, protocol, found } = compile(
      "@On() wipe(_: object): void { this.rows.clear(); }",
      plan + declaration,
      gateway,
    );
    expect(found).toMatchObject([{ code: "RVN381", fixes: [{ title: "Disable RVN381 for this line" }] }]);
    expect(suggestUnordered(open, protocol, undefined)).toEqual([]);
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
