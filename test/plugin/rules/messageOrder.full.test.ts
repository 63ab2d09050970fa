import { applyEdits } from "../../../plugin/diagnostics/applyEdits.ts";
import { isAutomatic, isError } from "../../../plugin/diagnostics/diagnostic.ts";
import { UNORDERED } from "../../../plugin/model/requestedPlan.ts";
import { printEntry, printNetwork } from "../../../plugin/model/unorderedMessages.ts";
import type { CompileOptions } from "../../../plugin/compileOptions.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

/** `Server` has the plan. */
interface Members {
  readonly server?: string;
  readonly gateway?: string;
  readonly mirror?: string;
}

const protocolWith = ({ server = "", gateway = "", mirror = "" }: Members): string => `
import { Ask, Every, On, Role, peer, peers, port, pure, type Ref } from "riven";
export const check = pure((n: number): boolean => n % 7 === 0);
export interface Service { write(m: Row): Promise<void> }
export interface Row { key: number; value: number }
@Role({ external: true }) export abstract class Client {
  abstract row(m: Row): void;
  abstract value(m: { value: number }): void;
  abstract end(m: object): void;
}
@Role() export class Mirror {
  private readonly rows = new Map<number, number>();
  @On() set(m: Row): void { this.rows.set(m.key, m.value); }
  @On() drop(m: Row): void { this.rows.delete(m.key); }
  @On() ping(_: Row): void {}
  @Ask() async swap(m: Row): Promise<void> { this.rows.set(m.value, m.key); }
  ${mirror}
}
@Role() export class Gateway {
  private readonly seen = new Map<number, number>();
  private readonly server = peer(() => Server);
  private readonly mirror = peer(() => Mirror);
  private readonly gateways = peers(() => Gateway);
  private readonly clients = peers(() => Client);
  ${gateway}
}
@Role() export class Server {
  private readonly gateway = peer(() => Gateway);
  private readonly mirror = peer(() => Mirror);
  private readonly rows = new Map<number, number>();
  @Ask() put(m: Row): void { this.rows.set(m.key, m.value); }
  @Ask() get(m: Row): number { return this.rows.get(m.key) ?? 0; }
  ${server}
}`;
const planWith = (components: string): string =>
  `import { plan } from "riven"; import { check, Server } from "./protocol.ts";\nexport default plan(Server, { ${components} });\n`;

function errorsOf(members: Members, plan: string, options: CompileOptions = {}) {
  const open = openInMemory({ "protocol.ts": protocolWith(members), "riven.plan.ts": plan });
  return compileProject(open, { emit: false, ...options }).diagnostics.filter(isError);
}

const BY_KEY = 'main: { by: "key", into: 3 }';
const ANY_ORDER = 'main: { by: "key", into: 3, order: "any" }';
const LOAN = 'main: { by: "key", into: 3, borrows: ["dump"] }';
const FRONT = "front: { ahead: { act: (m) => check(m.value) }, into: 2 }";
const PROXY = 'proxy: { moves: ["act -> Mirror.swap"], into: 2 }';
const moving = (send: string): string => `out: { moves: ["act -> ${send}"] }`;

const act = (body: string): string => `@On() act(m: Row, from: Ref<Client>): void { ${body} }`;
const ask = (body: string): string => `@Ask() act(m: Row, from: Ref<Client>): void { ${body} }`;
const dump = (body: string): string => `@On() dump(_: object, from: Ref<Client>): void { ${body} }`;
const pass = (body: string): string => `@On() pass(m: Row): void { ${body} }`;
const forEachRow = (body: string): string => `for (const [key, value] of this.rows) ${body}`;
/** No sum of shares gives the parity of a counter, so `dump` borrows. */
const borrowed = (body: string): string =>
  `private acts = 0; ${act("this.rows.delete(m.key); this.acts++;")}
   @Ask() dump(): number { ${body} this.rows.clear(); return this.acts % 2; }`;
const cycle = (body: string): string =>
  `${pass('this.gateways.at("a").next(m);')} @On() next(m: Row): void { this.gateways.at("b").pass(m); ${body} }`;
const authorised = (trigger: string, key: string): string =>
  `${trigger} async write(m: Row): Promise<void> { if ((await this.server.get(m)) > 0) this.seen.set(${key}, 1); }`;
const repeating = (body: string): string =>
  `${pass("this.seen.set(m.key, m.value);")} @Every(9) repeat(): void { for (const [key, value] of this.seen) { ${body} } }`;
const handOff = (trigger: string): string =>
  `${trigger} async act(m: Row): Promise<void> { await this.mirror.swap(m); }`;

const replicated =
  "@Ask() async act(m: Row): Promise<void> { this.rows.set(m.key, m.value); await this.mirror.swap(m); }";

const CHECKED = "if (check(m.value)) this.rows.delete(m.key);";
const SWAPPED = "this.mirror.set({ key: m.value, value: m.key });";
const PASS = act("this.gateway.pass(m);");
const PORT = 'private readonly service = port<Service>("service");';
const OPAQUE = 'Reflect.get(this.mirror, m.key > 0 ? "set" : "drop").call(this.mirror, m);';
const listing = (order: string): string => `@Ask() keys(): number[] { return [...this.rows.keys()]${order}; }`;

type Case = readonly [title: string, members: Members, components: string];

const REORDERING: readonly (readonly [...Case, pair: string])[] = [
  ["fronts in turn", { server: act(CHECKED) }, FRONT, "`act` and `put`"],
  [
    "fronts in turn before a handler without state",
    { server: act("if (check(m.value)) this.mirror.set(m);") },
    FRONT,
    "`act` and an earlier one",
  ],
  [
    "a message that bypasses the front",
    { server: `${ask(CHECKED)} ${dump("this.rows.clear();")}` },
    FRONT,
    "`dump` and `act`",
  ],
  ["proxies in turn behind one-way messages", { server: handOff("@On()") }, PROXY, "`swap` and an earlier one"],
  ["proxies in turn behind writes to the state", { server: replicated }, PROXY, "`swap` and an earlier one"],
  [
    "proxies by sender behind writes to the state",
    { server: replicated },
    PROXY.replace("into", 'by: "from.id", into'),
    "`swap` and an earlier one",
  ],
  [
    "fronts in turn before the requests of a server with state",
    {
      server: "@Ask() act(m: Row): void { if (check(m.value)) this.rows.set(m.key, m.value); }",
      gateway: "@Ask() async write(m: Row): Promise<void> { this.seen.set(m.key, m.value); await this.server.act(m); }",
    },
    FRONT,
    "`act` and an earlier one",
  ],
  [
    "a key that the compiler chooses for answers",
    { server: act("this.rows.delete(m.key); from.row(m);") },
    "main: { into: 3 }",
    "`row` and an earlier one",
  ],
  [
    "two components that send to one client",
    { server: act("from.row(m); from.end({});") },
    moving("Client.row"),
    "`end` and `row`",
  ],
  [
    "two components that write one entry",
    { server: act("this.mirror.drop(m); this.mirror.set(m);") },
    moving("Mirror.drop"),
    "`set` and `drop`",
  ],
  [
    "a forwarded write and a direct read",
    {
      server: `private readonly seen = new Set<number>(); ${act("this.rows.delete(m.key); this.seen.add(m.key);")}
        @On() test(m: Row, from: Ref<Client>): void { if (this.seen.has(m.key)) from.row(m); }`,
    },
    'index: { moves: ["seen", "test"], hold: true }',
    "`test` and `act`",
  ],
  ["partitions that write one entry", { server: ask(SWAPPED) }, BY_KEY, "`set` and an earlier one"],
  [
    "partitions that insert into a Map whose order is read",
    { server: act("this.mirror.set(m);"), mirror: listing("") },
    BY_KEY,
    "`set` and an earlier one",
  ],
  [
    "answers that do not name their key",
    { server: act("from.value({ value: this.rows.get(m.key) ?? 0 });") },
    BY_KEY,
    "`value` and an earlier one",
  ],
  [
    "numbered messages that leave through partitions",
    { server: `private next = 0; ${act("const value = this.next++; from.row({ key: m.key, value });")}` },
    'out: { moves: ["act -> Client.row"], by: "key", into: 2 }',
    "`row` and an earlier one",
  ],
  [
    "rows in any order and their end",
    { server: dump(`${forEachRow("from.row({ key, value });")} from.end({});`) },
    ANY_ORDER,
    "`end` and the reply to `put`",
  ],
  [
    "a snapshot that an event may overtake",
    { server: `${ask("this.rows.delete(m.key); from.row(m);")} ${listing(".sort((a, b) => a - b)")}` },
    BY_KEY,
    "the reply to `keys` and `row`",
  ],
  [
    "insertions into a Map whose order reaches a client through a loop",
    { server: PASS, gateway: repeating("this.clients.at(\'a\').row({ key, value });") },
    BY_KEY,
    "`pass` and an earlier one",
  ],
  [
    "insertions into a Map whose loop sends for one key",
    { server: PASS, gateway: repeating("this.mirror.set({ key: 0, value });") },
    BY_KEY,
    "`pass` and an earlier one",
  ],
  [
    "insertions into a Map whose loop ends early",
    { server: PASS, gateway: repeating("this.mirror.set({ key, value }); break;") },
    BY_KEY,
    "`pass` and an earlier one",
  ],
  ["writes that another role passes on", { server: PASS, gateway: pass(SWAPPED) }, BY_KEY, "`pass` and an earlier one"],
  [
    "calls of a port that one-way messages make",
    { server: `${PORT} ${act("void this.service.write({ key: 0, value: m.value });")}` },
    BY_KEY,
    "`write` and an earlier one",
  ],
  ["messages that enter a cycle", { server: PASS, gateway: cycle("") }, BY_KEY, "`pass` and an earlier one"],
  [
    "messages to opaque code",
    { server: PASS, gateway: pass(OPAQUE) },
    BY_KEY,
    "the reply to `get` and the reply to `put`",
  ],
  ["messages of opaque code behind fronts", { server: act(`if (check(m.value)) ${OPAQUE}`) }, FRONT, "`act` and `put`"],
  [
    "replies for which one-way writes wait",
    { gateway: authorised("@On()", "m.value") },
    BY_KEY,
    "the reply to `get` and an earlier one",
  ],
  [
    "a flush that may overtake a reply",
    {
      server: dump("this.rows.clear(); this.gateway.flush({});"),
      gateway: `${authorised("@Ask()", "m.key")} @On() flush(_: object): void { this.seen.clear(); }`,
    },
    BY_KEY,
    "`flush` and the reply to `get`",
  ],
];

it.each(REORDERING)("refuses %s", (_, members, components, pair) => {
  const errors = errorsOf(members, planWith(components));
  expect(errors).toMatchObject([{ code: "RVN380", message: `the plan of \`Server\` may reorder ${pair}` }]);
  const remaining = errorsOf(members, planWith(components) + printNetwork(errors[0]?.undeclared ?? []));
  // Opaque code also leaves open who may call a handler.
  expect(remaining.filter(({ code }) => code !== "RVN173")).toEqual([]);
});

it.each<Case>([
  ["each partition", { server: dump(forEachRow("from.row({ key, value });")) }, BY_KEY],
  [
    "a timer",
    { server: `@Every(9) sweep(): void { ${forEachRow("this.mirror.set({ key: value, value });")} }` },
    BY_KEY,
  ],
  ["a loan", { server: borrowed(forEachRow("this.mirror.set({ key: value, value });")) }, LOAN],
  ["a callback", { server: borrowed("this.rows.forEach((value) => this.mirror.set({ key: value, value }));") }, LOAN],
  [
    "an inner loop, although the outer one sends for different keys",
    {
      server: `private readonly hosts = new Set<number>();
        @Ask() host(m: Row): void { if (!this.rows.has(m.key)) this.hosts.add(m.key); }
        ${borrowed("for (const key of this.rows.keys()) for (const value of this.hosts) this.mirror.set({ key, value });")}`,
    },
    LOAN,
  ],
  [
    "a copy of the keys",
    { server: borrowed("for (const value of [...this.rows.keys()]) this.mirror.set({ key: 0, value });") },
    LOAN,
  ],
  [
    "a loan whose two messages each commute only with their own kind",
    {
      server: borrowed(
        forEachRow("{ this.mirror.mark({ key: value, value }); this.mirror.drop({ key: value, value }); }"),
      ),
      mirror:
        "private readonly marks = new Set<number>(); @On() mark(m: Row): void { this.marks.add(this.rows.get(m.key) ?? 0); }",
    },
    LOAN,
  ],
])("refuses sends in the order of partitioned entries, from %s", (_, members, components) => {
  expect(errorsOf(members, planWith(components))).toMatchObject([{ code: "RVN335" }]);
});

it.each<Case>([
  ["requests through fronts in turn", { server: ask(`${CHECKED} ${SWAPPED}`) }, FRONT],
  ["requests through proxies in turn", { server: handOff("@Ask()") }, PROXY],
  [
    "requests through proxies by the key of their state",
    { server: replicated },
    PROXY.replace("into", 'by: "key", into'),
  ],
  ["replies for which requests wait", { gateway: authorised("@Ask()", "m.value") }, BY_KEY],
  ["replies for different keys", { gateway: authorised("@On()", "m.key") }, BY_KEY],
  ["a replicated message, which fences order", { server: dump("this.rows.clear();") }, BY_KEY],
  ["answers that name their key", { server: act("from.row({ key: m.key, value: 0 });") }, BY_KEY],
  ["an event before its reply", { server: ask("this.rows.delete(m.key); from.row(m);") }, BY_KEY],
  ["messages that share no state", { server: act("this.mirror.ping(m); this.mirror.set(m);") }, moving("Mirror.ping")],
  ["writes under the sender's own key", { server: act("this.mirror.drop(m); this.mirror.set(m);") }, BY_KEY],
  ["deletions under any key", { server: act("this.mirror.drop({ key: m.value, value: 0 });") }, BY_KEY],
  [
    "insertions into a Map that is sorted before it is read",
    { server: act("this.mirror.set(m);"), mirror: listing(".sort((a, b) => a - b)") },
    BY_KEY,
  ],
  ["writes that keep their key on the way", { server: PASS, gateway: pass("this.mirror.set(m);") }, BY_KEY],
  ["a loop that sends for different keys", { server: dump(forEachRow("this.mirror.set({ key, value });")) }, BY_KEY],
  ["a loan that sends for different keys", { server: borrowed(forEachRow("this.mirror.set({ key, value });")) }, LOAN],
  ["calls of a port that requests make", { server: `${PORT} ${ask("void this.service.write(m);")}` }, BY_KEY],
  [
    "insertions into a Map whose loop sends for different keys",
    { server: PASS, gateway: repeating("this.mirror.set({ key, value });") },
    BY_KEY,
  ],
  ["rows in any order", { server: dump(forEachRow("from.row({ key, value });")) }, ANY_ORDER],
  [
    "a loan that sends in the order of the keys",
    {
      server: borrowed(
        "for (const value of [...this.rows.keys()].sort((a, b) => a - b)) this.mirror.set({ key: 0, value });",
      ),
    },
    LOAN,
  ],
])("accepts %s", (_, members, components) => {
  expect(errorsOf(members, planWith(components))).toEqual([]);
});

describe("the fields that a refusal names", () => {
  const STATE =
    "private updates = 0; private latest = 0; @Ask() stats(): number[] { return [this.updates, this.latest]; }";
  const MOVED = "@On() moved(m: Row): void { this.updates++; this.rows.set(m.key, m.value); this.latest = m.key; }";
  const GONE = "@On() gone(_: Row): void { this.updates++; }";
  const notesOf = (members: Members): string | undefined => errorsOf(members, planWith(BY_KEY))[0]?.scenario.join("\n");

  it.each([
    ["a handler", act("this.mirror.moved(m);")],
    ["a loop", dump(forEachRow("this.mirror.moved({ key, value });"))],
  ])("are all that messages from %s use under different keys", (_, server) => {
    expect(notesOf({ server, mirror: STATE + MOVED })).toContain("may matter to `updates` and `latest` of `Mirror`.");
  });

  it("include those of the other messages that it asks to declare", () => {
    const notes = notesOf({ server: act("this.mirror.gone(m); this.mirror.moved(m);"), mirror: STATE + MOVED + GONE });
    expect(notes).toContain("arrive first, and their order may matter to `updates` of `Mirror`.");
    expect(notes).toContain("all these entries, their order may matter to `updates` and `latest` of `Mirror`.");
  });

  it("include those of a role to which the receiver passes the messages on", () => {
    const gateway = pass("this.seen.set(0, m.key); this.mirror.moved(m);");
    expect(notesOf({ server: PASS, gateway, mirror: STATE + MOVED })).toContain(
      "`seen` of `Gateway`, and their order may matter to `updates` and `latest` of `Mirror`.",
    );
  });

  it("are said to be incomplete if the messages multiply in a cycle", () => {
    const gateway = pass(["a", "b", "c", "d", "e", "f"].map((id) => `this.gateways.at("${id}").pass(m);`).join(""));
    expect(notesOf({ server: PASS, gateway })).toContain("there may be further conflicts");
  });
});

describe("a list of unordered messages", () => {
  const TWO_WRITES = {
    server: act("this.mirror.drop({ key: m.value, value: m.key }); this.mirror.set({ key: m.value, value: m.key });"),
  };
  const declaring = (entries: string): string => `${planWith(BY_KEY)}export const network = [${entries}];`;

  it.each([
    [
      "",
      '{ unordered: "Mirror.set", unlessSame: "value" }, { unordered: "Mirror.drop", with: "Mirror.set", unlessSame: "value" }',
    ],
    ['{ unordered: "Mirror.set" }', '{ unordered: "Mirror.drop", with: "Mirror.set", unlessSame: "value" }'],
    ['{ unordered: "Mirror.set", with: "Mirror.drop" }', '{ unordered: "Mirror.set", unlessSame: "value" }'],
    [
      '{ unordered: "Mirror.set", unlessSame: "key" }, { unordered: "Mirror.drop", with: "Mirror.set" }',
      '{ unordered: "Mirror.set", unlessSame: "value" }',
    ],
  ])("is completed by the first fix, in its narrowest form: [%s]", (entries, missing) => {
    const plan = declaring(entries);
    const [error] = errorsOf(TWO_WRITES, plan, { fixes: true });
    expect(error?.undeclared?.map(printEntry).join(", ")).toBe(missing);
    expect(errorsOf(TWO_WRITES, applyEdits(plan, error?.fixes[0]?.edits ?? []))).toEqual([]);
  });

  it("is not told to route by the key that the plan has", () => {
    const [error] = errorsOf(TWO_WRITES, planWith(BY_KEY));
    expect(error?.help).toContain("in either order, if they differ in `value`");
    expect(error?.help).not.toMatch(/route|`by`/);
  });

  it.each([
    ['{ unordered: "Mirror.sett" }', "RVN450", "`Mirror.set`"],
    ['{ unordered: "set" }', "RVN450", "`Mirror.set`"],
    ['{ unordered: "reply to Mirror.set" }', "RVN450", "reply to"],
    ['{ unordered: "Mirror.set", unlessSame: "valeu" }', "RVN450", "`value`"],
    ['{ unordered: "Mirror.set", unlesSame: "value" }', "RVN410", "`unlessSame`"],
    ['{ unordered: "Mirror.set", unlessSame: [] }', "RVN410", "write it as"],
    ['"Mirror.set"', "RVN410", "write it as"],
  ])("has no entry %s", (entry, code, help) => {
    expect(errorsOf(TWO_WRITES, declaring(entry))).toMatchObject([
      { code, help: expect.stringContaining(help) as string },
    ]);
  });
});

describe("the quick fixes", () => {
  it.each<Case>([
    ["fronts", { server: act(CHECKED) }, FRONT],
    ["proxies", { server: handOff("@On()") }, PROXY],
  ])("keep each sender's order over %s, or leave the declaration to the author", (_, members, components) => {
    const plan = planWith(components);
    const fixes = errorsOf(members, plan, { fixes: true }).flatMap((error) => error.fixes);
    const [declared = "", ordered = ""] = fixes.map(({ edits }) => applyEdits(plan, edits));
    expect(fixes.slice(0, 2).map(isAutomatic)).toEqual([false, true]);
    expect(ordered).toContain('by: "from.id"');
    expect(declared).toContain("export const network = [");
    expect(errorsOf(members, ordered, { emit: true })).toEqual([]);
  });

  it("offer the declaration for a loop", () => {
    const [members, plan] = [{ server: dump(forEachRow("from.row({ key, value });")) }, planWith(BY_KEY)];
    const fixes = errorsOf(members, plan, { fixes: true }).flatMap((error) => error.fixes);
    const fixed = fixes.slice(0, 2).map(({ edits }) => applyEdits(plan, edits));
    expect(fixed).toEqual([
      expect.stringContaining('[{ unordered: "Client.row", unlessSame: "key" }]'),
      expect.stringContaining('order: "any"'),
    ]);
  });
});

it.each([
  ["", ["act", "put", "get"]],
  [UNORDERED, ["act"]],
])("leads through an ordered front the messages that must not overtake it: %j", (declaration, passing) => {
  const protocol = protocolWith({ server: `${act(CHECKED)} @Ask() version(): number { return 1; }` });
  const plan = planWith('front: { ahead: { act: (m) => check(m.value) }, by: "from.id", into: 2 }') + declaration;
  const { rewrite } = compileProject(openInMemory({ "protocol.ts": protocol, "riven.plan.ts": plan }), { emit: false });
  const components = rewrite.roles.flatMap((role) => role.components);
  expect(components.flatMap(({ ahead }) => ahead?.handlers ?? [])).toEqual(passing);
});
