/** Rewrites the accepted fixtures of borrowing in other styles, and into twins that break one condition each. */
import { describePlan } from "../../../../plugin/describe/describePlan.ts";
import type { CompileOptions } from "../../../../plugin/compileOptions.ts";
import { compileInAnyOrder } from "../../../support/compileInAnyOrder.ts";
import { readFixture, removeScratchFolder, toChecked } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { byTier } from "../../../support/tier.ts";

type Edit = readonly [from: string | RegExp, to: string];

const ACCEPTOR = "acceptor-raises-its-ballot";
const BROKER = "broker-with-a-topic-limit";
const TOTALS = "coordinator-reports-totals";
const GOSSIP = "gossip-with-two-generations";
const LOCKS = "locks-indexed-by-session";
const ROWS = "participant-locks-several-rows";

const member = (text: string): Edit => [/\}\n$/, `${text}\n}\n`];
const top = (text: string): Edit => ["@Role({", `${text}\n@Role({`];
const option = (text: string): Edit => ["into: 3", `into: 3, ${text}`];
const borrows = (names: string): Edit => [/borrows: \[.*?\]/, `borrows: [${names}]`];
const WITHOUT_LOANS: Edit = [/, borrows: \[.*?\]/, ""];
const DURABLE: readonly Edit[] = [
  ["{ Role,", "{ Durable, Role,"],
  [/private (readonly )?\w+ = (new|0)/g, "@Durable() $&"],
];
const ANY_ORDER = option('order: "any"');
const RAISE = "if (m.ballot > this.promised) this.promised = m.ballot;";
const LAST = "return Math.max(-1, ...this.votes.keys());";
const INDEX = /if \(!this.bySession.has[^]*?add\(m.name\);/;
const UNINDEX = "this.bySession.get(m.session)?.delete(m.name);";
const VOTES_IN_A_RECORD: readonly Edit[] = [
  ["votes = new Map<number, Vote>()", "votes: Record<number, Vote> = {}"],
  ["this.votes.values()", "Object.values(this.votes)"],
  ["this.votes.set(m.slot, m)", "this.votes[m.slot] = m"],
  ["this.votes.delete(slot)", "delete this.votes[slot]"],
  [/this.votes.keys\(\)/g, "Object.keys(this.votes).map(Number)"],
];
const SUMS_IN_A_RECORD: readonly Edit[] = [
  [/private committed[^]*?aborted = 0;/, "private readonly stats = { committed: 0, aborted: 0 };"],
  [/return \{ committed.*/, "return { ...this.stats };"],
  [/this\.(?=committed|aborted)/g, "this.stats."],
];
const COUNT = /if \(commit\) this[^]*?aborted\+\+;/;

function handlersIn(source = ""): readonly string[] {
  return [...source.matchAll(/@(?:Ask|On)\(\) (?:async )?(\w+)/g)].map(([, name = ""]) => name);
}

/** Applies the edits, and lets the handlers that they add borrow. */
function build(fixture: string, edits: readonly Edit[], options: CompileOptions = {}) {
  const original = readFixture(fixture).files;
  const edited = edits.reduce((before, [from, to]) => {
    const found = Object.entries(before).find(([, text]) => text.replace(from, to) !== text);
    if (found === undefined) throw new Error(`${fixture} lacks ${String(from)}`);
    return { ...before, [found[0]]: found[1].replace(from, to) };
  }, original);
  const known = handlersIn(original["protocol.ts"]);
  const added = handlersIn(edited["protocol.ts"]).filter((name) => !known.includes(name));
  const plan = edited["riven.plan.ts"]?.replace("borrows: [", `$&${added.map((name) => `"${name}", `).join("")}`);
  const files = { ...edited, "riven.plan.ts": plan ?? "" };
  const result = compileInAnyOrder(openInMemory(files), { ...options, typeCheckOutput: false });
  const checked = toChecked(result);
  return {
    ...result,
    codes: [...new Set(result.diagnostics.map(({ code }) => code))],
    errors: checked.errors.map(({ code, message, label }) => `${code} ${message}: ${label ?? ""}`).join("\n"),
    routing: result.files.find(({ path }) => path.endsWith("routing.ts"))?.text,
    verify: (title: string, budget: number) =>
      verifyGenerated({ name: title.replaceAll(/\W/g, "-"), files }, checked, budget),
  };
}

afterAll(removeScratchFolder);

it.each<[title: string, fixture: string, route: string, ...edits: Edit[]]>([
  [
    "a durable acceptor with an early return",
    ACCEPTOR,
    '"before writing"',
    ...DURABLE,
    [RAISE, "if (m.ballot < this.promised) return { promised: this.promised }; this.promised = m.ballot;"],
  ],
  [
    "a ballot that rises after the vote, without `by`",
    ACCEPTOR,
    '"anywhere"',
    [
      RAISE,
      "if (m.ballot >= this.promised) this.votes.set(m.slot, m); this.promised = Math.max(this.promised, m.ballot);",
    ],
    ['by: "slot", ', ""],
  ],
  [
    "state in a helper",
    ACCEPTOR,
    '"disk.votes"',
    [/private promised[^]*?\(\);/, "private readonly disk = new Disk();"],
    [/this\.(?=votes|promised)/g, "this.disk."],
    top("class Disk { promised = 0; votes = new Map<number, Vote>(); }"),
  ],
  ["votes in a record", ACCEPTOR, "escalates", ...VOTES_IN_A_RECORD, ["borrows: [", '$&"prepare", "trim", ']],
  [
    "a maximum by reduce",
    ACCEPTOR,
    "escalates",
    [LAST, "return [...this.votes.values()].reduce((most, { slot }) => Math.max(most, slot), -1);"],
  ],
  [
    "a maximum in shares",
    ACCEPTOR,
    'high: "max"',
    member("private high = -1;"),
    [RAISE, "$& this.high = Math.max(this.high, m.slot);"],
    [LAST, "return this.high;"],
  ],
  [
    "a maximum by comparison",
    ACCEPTOR,
    'high: "max"',
    member("private high = 0;"),
    [RAISE, "$& if (m.slot > this.high) this.high = m.slot;"],
    [LAST, "return this.high;"],
  ],
  [
    "a sealed list and a first key in any order",
    ACCEPTOR,
    'sealed: [{ path: ["value", "votes"] }]',
    ANY_ORDER,
    [/\.sort\(.*slot\)/, ""],
    [LAST, "return [...this.votes.keys()][0] ?? -1;"],
  ],
  ["a counter that the plan allows", ACCEPTOR, "escalates", [RAISE, "this.promised++;"]],
  [
    "an entry that a continuation may hold",
    TOTALS,
    "escalates",
    member(
      "@On() stamp(m: { ids: string[] }): void { for (const id of m.ids) { const one = this.transactions.get(id); if (one) one.stamp++; } }",
    ),
  ],
  [
    "a stored message that is changed later",
    ACCEPTOR,
    "escalates",
    member(
      "@On() mark(m: { slot: number }): void { const vote = this.votes.get(m.slot); if (vote) vote.value += '!'; }",
    ),
    ANY_ORDER,
  ],
  [
    "rows in a record",
    ROWS,
    "String(keys[0])",
    ["rows = new Map<string, string>()", "rows: Record<string, string> = {}"],
    ["rows.get(m.key)", "rows[m.key]"],
    [/rows.set\((.*), (.*)\)/g, "rows[$1] = $2"],
    member('@Ask() seed(): void { this.rows["1"] = this.rows["2"] = "one"; }'),
  ],
  [
    "a numeral as a second key of a record",
    ROWS,
    "owner: (keys",
    member(
      "private hits: Record<string, number> = {}; @Ask() hit(m: { key: string; n: number }): number { const name = String(m.n); this.hits[m.key] = 0; return m.n > 0 ? (this.hits[name] = (this.hits[name] ?? 0) + 1) : 0; }",
    ),
  ],
  [
    "a ballot inside an object",
    ACCEPTOR,
    '"anywhere"',
    ["private promised = 0", "private readonly meta = { promised: 0 }"],
    [/this.promised/g, "this.meta.promised"],
  ],
  [
    "an interval of the constructor",
    ACCEPTOR,
    "escalates",
    member("constructor() { setInterval(() => { this.promised = this.votes.size; }, 50); }"),
    ["borrows: [", '$&"constructor#1", '],
  ],
  [
    "a recovery handler",
    ACCEPTOR,
    "escalates",
    ...DURABLE,
    ["Role, Ask", "OnRecover, $&"],
    member(
      "@OnRecover() sweep(): void { for (const slot of this.votes.keys()) if (slot > 1) this.votes.delete(slot); }",
    ),
  ],
  [
    "variants in a component of their own",
    ROWS,
    '"any:count"',
    member(
      'private n = 0; @Ask() next(): number { return this.n++; } @Ask() any(m: { op: "drop"; key: string } | { op: "count" }): boolean { return m.op === "drop" ? this.rows.delete(m.key) : this.rows.size > 1; }',
    ),
    ["main: {", 'rows: { moves: ["get", "put", "prepare", "decide", "inDoubt", "any"],'],
  ],
  ["a durable broker", BROKER, "escalates", ...DURABLE],
  [
    "topics of a class",
    BROKER,
    "classes: () => [Topic]",
    [
      /interface Topic[^}]*\}/,
      "export class Topic { bodies: string[] = []; readers = new Set<string>(); constructor(readonly id: number) {} }",
    ],
    [/topic = \{ id.*/, "topic = new Topic(++this.created);"],
  ],
  [
    "durable sums with a start and a reset",
    TOTALS,
    'committed: "sum"',
    ...DURABLE,
    ["const votes =", "// riven-disable-next-line RVN167 -- only the sums matter here\nconst votes ="],
    ["committed = 0", "committed = 7"],
    ["this.committed++", "this.committed = this.committed + 2"],
    member("@On() reset(): void { this.committed = 1; }"),
  ],
  ["sums in a record", TOTALS, '"stats.aborted": "sum"', ...SUMS_IN_A_RECORD],
  ["a chosen sum in a record", TOTALS, '"stats.aborted": "sum"', ...SUMS_IN_A_RECORD, [COUNT, "this.stats[state]++;"]],
  [
    "durable generations that are swapped at once",
    GOSSIP,
    "replicated: {}",
    ...DURABLE,
    [/this.old = [^]*?Map\(\);/, "[this.old, this.young] = [this.young, new Map()];"],
  ],
  [
    "a generation that is copied",
    GOSSIP,
    "borrows",
    [/this.old = [^]*?Map\(\);/, "this.old = new Map(this.young); this.young.clear();"],
    ["borrows: [", '$&"rotate", '],
  ],
  [
    "a durable index with a default",
    LOCKS,
    "at: [1]",
    ...DURABLE,
    [
      INDEX,
      "const names = this.bySession.get(m.session) ?? new Set<string>(); names.add(m.name); this.bySession.set(m.session, names);",
    ],
  ],
  [
    "an index without empty groups",
    LOCKS,
    "at: [1]",
    [
      INDEX,
      "let names = this.bySession.get(m.session); if (!names) { names = new Set(); this.bySession.set(m.session, names); } names.add(m.name);",
    ],
    [
      UNINDEX,
      "const names = this.bySession.get(m.session); if (names) { names.delete(m.name); if (names.size === 0) this.bySession.delete(m.session); }",
    ],
    [
      /return \[\.\.\.\(.*/,
      "const names = this.bySession.get(m.session); if (names === undefined) return []; return Array.from(names).sort();",
    ],
  ],
  [
    "durable rows and a batch",
    ROWS,
    'm.rows["0"]?.key',
    ...DURABLE,
    member(
      "@Ask() async load(m: { rows: { key: string }[] }): Promise<void> { for (let i = 0; i < m.rows.length; i++) this.rows.set(m.rows[i]!.key, String(i)); }",
    ),
  ],
])("accepts %s", async (title, fixture, route, ...edits) => {
  const { errors, routing, verify } = build(fixture, edits);
  expect(errors).toBe("");
  expect(routing).toContain(route);
  const { counterexample, brokenOutput, runs } = await verify(title, byTier({ standard: 600, nightly: 2000 }));
  expect(counterexample?.problem ?? brokenOutput).toBeUndefined();
  expect(runs).toBeGreaterThan(0);
});

it.each<[title: string, fixture: string, error: string, ...edits: Edit[]]>([
  ["a loan that the plan does not name", ACCEPTOR, "`accept` writes `promised`", borrows('"lastSlot"')],
  [
    "a sum of fractions",
    ACCEPTOR,
    "RVN335",
    [LAST, "let sum = 0; for (const slot of this.votes.keys()) sum += slot; return sum;"],
  ],
  [
    "a collection that is moved and then listed",
    ROWS,
    "RVN335",
    ["readonly rows", "rows"],
    member(
      "private past = new Map<string, string>(); @Ask() archive(): void { this.past = this.rows; this.rows = new Map(); } @Ask() list(): string[] { return [...this.past.keys()]; }",
    ),
  ],
  [
    "an addition that waits",
    TOTALS,
    "`committed` has no key",
    ["this.committed++", "this.committed += (await commit) ? 1 : 0"],
  ],
  [
    "a sum in a record that a client names",
    TOTALS,
    "`stats` does not start empty",
    ...SUMS_IN_A_RECORD,
    [COUNT, 'this.stats[m.id as "aborted"]++;'],
  ],
  [
    "a sum in a record that may copy another",
    TOTALS,
    "`run` writes",
    ...SUMS_IN_A_RECORD,
    [COUNT, 'this.stats[state] = this.stats[m.stamp > 0 ? "committed" : "aborted"] + 1;'],
  ],
  ["a sort with ties", ACCEPTOR, "RVN335", ["a.slot - b.slot", "a.ballot - b.ballot"]],
  ["a sweep that stops at a size", ACCEPTOR, "RVN335", ["slot < m.below", "this.votes.size > m.below"]],
  ["a sweep of other entries", ACCEPTOR, "RVN335", ["delete(slot)", "delete(slot + 1)"]],
  [
    "an error that names an entry",
    ACCEPTOR,
    "RVN335",
    [LAST, "for (const slot of this.votes.keys()) if (slot > 0) throw new Error(String(slot)); return 0;"],
  ],
  [
    "a timer in an escalating handler",
    ACCEPTOR,
    "outlasts",
    [RAISE, "$& setTimeout(() => this.votes.delete(m.slot), 5);"],
  ],
  ["mixed durability", ROWS, "volatile", ["{ Role,", "{ Durable, Role,"], ["private readonly rows", "@Durable() $&"]],
  ["a comparison by identity", ACCEPTOR, "identity", [LAST, "return Number(this.votes.get(1) === this.votes.get(2));"]],
  [
    "a share that a keyed handler reads",
    TOTALS,
    "`run` writes",
    ["return state;", "return state + String(this.committed);"],
  ],
  ["a share of fractions", TOTALS, "small integer", ["this.committed++", "this.committed += m.cents"]],
  [
    "a collection that a continuation may hold",
    TOTALS,
    "while it waits",
    ["readonly transactions", "transactions"],
    member("@On() reset(): void { this.transactions = new Map(); this.aborted = 1; }"),
  ],
  ["a generation in two fields", GOSSIP, "the same object", ["this.young = new Map();", "if (this.old.size > 1) $&"]],
  [
    "an index whose groups are counted",
    LOCKS,
    "needs a loan",
    [INDEX, "$& if (this.bySession.get(m.session)!.size > 1) return false;"],
  ],
  [
    "an index whose groups are tested",
    LOCKS,
    "needs a loan",
    [UNINDEX, "$& if (!this.bySession.has(m.session)) return false;"],
  ],
  [
    "an index whose groups are replaced",
    LOCKS,
    "needs a loan",
    [INDEX, "this.bySession.set(m.session, new Set([m.name]));"],
  ],
  ["the order within a group", LOCKS, "RVN335", ANY_ORDER, [".sort()", ""]],
])("refuses %s", (_, fixture, error, ...edits) => {
  expect(build(fixture, edits).errors).toContain(error);
});

it.each<[title: string, fixture: string, error: string, ...edits: Edit[]]>([
  ["the oldest entry", ROWS, "RVN335", member("@Ask() oldest(): string { return [...this.rows.keys()].join(); }")],
  ["the order of entries that only loans insert", BROKER, "RVN335", [".sort()", ""]],
  [
    "one object under two keys",
    BROKER,
    "the same object",
    member(
      "@Ask() link(m: { a: { topic: string }; b: { topic: string } }): void { this.topics.set(m.b.topic, this.open(m.a.topic)); }",
    ),
  ],
])("refuses %s, which the verifier catches when forced", async (title, fixture, error, ...edits) => {
  const { errors, routing, verify } = build(fixture, edits, { forceUnsafe: true });
  expect(errors).toContain(error);
  expect(routing).toContain("borrows");
  expect((await verify(title, 20_000)).counterexample).toBeDefined();
});

it.each<[title: string, codes: string[], ...edits: Edit[]]>([
  ["both loans", []],
  ["one of two loans", ["RVN302"], borrows('"accept"')],
  ["an unknown handler", ["RVN450"], borrows('"acept"')],
  ["no loan", ["RVN330", "RVN302"], WITHOUT_LOANS],
])("reports for a plan that names %s the codes %j", (_, codes, ...edits) => {
  expect(build(ACCEPTOR, edits).codes).toEqual(codes);
});

it("offers to give up the order, but leaves that choice to the author", () => {
  const [refusal] = build(ACCEPTOR, [["a.slot - b.slot", "0"], borrows('"accept", "lastSlot", "prepare"')], {
    fixes: true,
  }).diagnostics;
  expect(refusal?.fixes[0]).toMatchObject({ edits: [{ newText: ', order: "any"' }], addsAssumption: true });
});

it("names a class that only needs to be exported", () => {
  const { errors } = build(BROKER, [
    [/interface Topic[^}]*\}/, "class Topic { id = 0; bodies: string[] = []; readers = new Set<string>(); }"],
    [/topic = \{ id.*/, "topic = new Topic(); topic.id = ++this.created;"],
  ]);
  expect(errors).toMatch(/^RVN360 .*instance of `Topic`$/);
});

it("finds the key by itself, and describes each loan", () => {
  const { exploration, rewrite } = build(ACCEPTOR, [], { explore: true });
  expect(exploration[0]?.keys.legal).toMatchObject([
    { by: "slot", proof: { rule: "borrowing" }, borrows: ["accept", "lastSlot"] },
  ]);
  expect(describePlan(rewrite)[0]?.components[0]?.loans).toEqual([
    "accept if it escalates (promised, votes[m.slot])",
    "lastSlot (what it uses of votes)",
  ]);
});
