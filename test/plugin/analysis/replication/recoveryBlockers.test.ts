import { findRecoveryBlocker, type KeyPositions } from "../../../../plugin/analysis/replication/recoveryBlockers.ts";
import { handlerOf, readSource, roleOf, textAt } from "../../../support/protocolInMemory.ts";

/** Partitions each of these fields by its first key. */
const PARTITIONED: KeyPositions = Object.fromEntries(
  ["rows", "seen", "tags", "stored", "counts", "list", "grid", "timers.later"].map((field) => [field, [0]]),
);
const SEND = "this.members.at(id).tell({ id, n: 0 });";

const IN_PIECES: readonly string[] = [
  `for (const id of this.tags) ${SEND}`,
  "for (const [id, row] of this.rows) if (row.n > 1) this.members.at(id).tell({ id, n: row.n });",
  "for (const id of this.rows.keys()) this.timers.later.set(10, id);",
  "for (const id of this.tags) this.rows.delete(id);",
  `this.tags.forEach((id) => ${SEND.slice(0, -1)});`,
  `for (const id of this.tags) ${SEND} for (const id of this.rows.keys()) ${SEND}`,
  // Values that iterations share but cannot change.
  `const one = this.members.at("a"); for (const id of this.tags) one.tell({ id, n: 0 });`,
  `const [few, less, word, big, sure, text] = [12 as const, -3 as const, "ab" as const, 70n as const, true as const, String(1)];
   for (const id of this.tags) this.members.at(id).tell({ id: id + word + text, n: sure && big > 1n ? few : less });`,
  `let n = 0; n += 1; for (const id of this.tags) ${SEND}`,
  // Nested entries live with their outer entry.
  "for (const [id, cells] of this.grid) for (const at of cells.keys()) this.members.at(id).tell({ id: at, n: 0 });",
  "this.seen.merge(this.tags);",
  "for (const id of Object.keys(this.counts)) this.rows.delete(id);",
  // Variables carried outside a loop over state: in a loop without effects, in another loop, or beside the loop.
  `let n = 0; for (const id of this.tags) n += id.length; for (const id of this.tags) ${SEND}`,
  `let n = 0; for (const a of ["x"]) { n += a.length; for (const id of this.tags) ${SEND} }`,
  `const few = ["a"]; void [[...this.tags, ...few].join(), this.tags.forEach((id) => { ${SEND} })];`,
  // Variables that the iterations share, but on which no effect depends.
  `let last = ""; for (const id of this.tags) { ${SEND} last = id; }`,
  `const all: string[] = []; for (const id of this.tags) { ${SEND} all.push(id); }`,
  `const say = (id: string): string => id; for (const id of this.tags) { ${SEND} say(id); }`,
];

const CARRIED: readonly string[] = [
  `let last = ""; for (const id of this.tags) { if (last < id) ${SEND} last = id; }`,
  `let last = ""; for (const id of this.tags) last = id; for (const id of this.rows.keys()) if (id === last) ${SEND}`,
  `let last = ""; for (const a of ["x"]) for (const id of this.tags) { if (last < id) ${SEND} last = id + a; }`,
  `let isFirst = true; this.tags.forEach((id) => { if (isFirst) ${SEND} isFirst = false; });`,
  `const all: string[] = []; for (const id of this.tags) { if (all.length < 2) ${SEND} all.push(id); }`,
  `const turns = [1, 2]; for (const id of this.tags) if (turns.pop()) ${SEND}`,
  `const sizes = new Set<number>(); for (const id of this.tags) { if (!sizes.has(id.length)) ${SEND} sizes.add(id.length); }`,
  `const quota = { left: 2 }; const take = (): boolean => quota.left-- > 0; for (const id of this.tags) if (take()) ${SEND}`,
];

const AS_ONE: readonly (readonly [body: string, reason: string, at: string, positions?: KeyPositions])[] = [
  ['this.members.at("a").tell({ id: "a", n: 0 });', "outside-loop", "this.members"],
  [`for (const id of this.tags) { ${SEND} if (id === "x") throw new Error("x"); }`, "throws", "throw"],
  ["for (const id of this.tags) this.members.at(id).tell({ id, n: this.count });", "not-partitioned", "this.count"],
  ["for (const id of this.tags) this.members.at(id).tell({ id, n: this.tags.size });", "other-entry", "this.tags.size"],
  ['for (const id of this.tags) this.rows.delete(id + "x");', "other-entry", "this.rows"],
  ["for (const n of this.list) this.members.at(String(n)).tell({ id: String(n), n });", "other-entry", "this.list"],
  [`for (const id of this.grid.keys()) ${SEND}`, "other-entry", "this.grid", { grid: [1] }],
  [`for (const id of this.grid.keys()) ${SEND}`, "other-entry", "this.grid", { grid: [0, 1] }],
  ["for (const id of this.tags) this.grid.delete(id);", "other-entry", "this.grid", { tags: [0], grid: [0, 1] }],
  ["for (const id of this.tags) this.stored.delete(id);", "writes", "this.stored"],
  ["for (const id of this.tags) this.journal.append({ id });", "writes", "this.journal"],
  ["for (const id of this.tags) for (const n of this.rows.keys()) this.rows.delete(n);", "pairs", "this.rows"],
  [`const all = [...this.tags]; for (const id of all) for (const _ of all) ${SEND}`, "pairs", "this.members"],
  // Dependencies on other entries.
  [
    "for (const id of this.tags) this.members.at(id).tell({ id: [...this.tags].join(), n: 0 });",
    "cross-iteration",
    "this",
  ],
  ["for (const id of this.tags) this.members.at(id).tell({ id: Symbol(id).toString(), n: 0 });", "opaque", "Symbol"],
  [`const turns = [1, 2].values(); for (const id of this.tags) if (!turns.next().done) ${SEND}`, "opaque", ""],
  [`const turns = /a/g; for (const id of this.tags) if (turns.test("aa")) ${SEND}`, "opaque", ""],
  // Values that one iteration passes to the next.
  [
    `let n = 0; for (const id of this.tags) { n += 1; const cells = this.grid.get(id); if (cells) if (cells.has(String(n))) ${SEND} }`,
    "cross-iteration",
    "this.members",
  ],

  ["let n = 0; for (const id of this.tags) { n += 1; this.members.at(id).tell({ id, n }); }", "cross-iteration", ""],
  [`for (const id of this.tags) { if (id === "x") break; ${SEND} }`, "cross-iteration", ""],
  ...CARRIED.map((body) => [body, "cross-iteration", ""] as const),
];

const bodies = [...IN_PIECES, ...AS_ONE.map(([body]) => body)];
const { protocol } = readSource(`import { GrowSet } from "riven";
@Role() export class Member { @On() tell(m: { id: string; n: number }): void {} }
@Role() export class Node {
  private readonly rows = new Map<string, { n: number }>();
  private readonly tags = new Set<string>();
  @Durable() private readonly stored = new Map<string, number>();
  private readonly counts: Record<string, number> = {};
  private readonly grid = new Map<string, Map<string, number>>();
  private readonly list: number[] = [];
  private readonly seen = new GrowSet<string>();
  private count = 0;
  private readonly journal = journal<{ id: string }>();
  private readonly timers = timers<"later">();
  private readonly members = peers(() => Member);
  @On() put(m: { id: string; n: number }): void {
    this.count += 1; this.rows.set(m.id, { n: m.n }); this.tags.add(m.id); this.stored.set(m.id, m.n); this.counts[m.id] = m.n;
    this.grid.set(m.id, new Map()); this.list.push(m.n); this.timers.later.set(10, m.id);
  }
  ${bodies.map((body, i) => `@OnRecover() again${String(i)}(): void { ${body} }`).join("\n  ")}
}`);
const role = roleOf(protocol, "Node");

/** Returns the kind of the problem and the source text of its span. */
function blockerOf(body: string, positions = PARTITIONED): readonly [string, string] | undefined {
  const handler = handlerOf(role, `again${String(bodies.indexOf(body))}`);
  const found = findRecoveryBlocker(role, handler, positions);
  return found && [found.reason.kind, textAt(protocol, found.span)];
}

describe("findRecoveryBlocker", () => {
  it.each(IN_PIECES)("accepts %s", (body) => {
    expect(blockerOf(body)).toBeUndefined();
  });

  it.each(AS_ONE.map(([body, ...rest]) => [body, rest] as const))("refuses %s", (body, rest) => {
    const [reason, at, positions] = rest;
    expect(blockerOf(body, positions)).toEqual([reason, expect.stringMatching(new RegExp(`^${at}`))]);
  });
});
