import { checkReplicated } from "../../../../plugin/analysis/replication/replicatedHandler.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";

/** Builds a store that partitions `rows` and timers with the same keys, and replicates `epoch`. */
const store = (body: string): string => `
@Role({ external: true })
export abstract class Client {
  abstract told(m: { value: number }): void;
  abstract row(m: { key: string; value: number }): void;
  abstract listed(m: { rows: readonly { key: string; value: number }[]; n?: number }): void;
}

@Role()
export class Store {
  private readonly clients = peers(() => Client);
  private readonly timers = timers<"due">();
  private epoch = 0;
  private rows = new Map<string, { key: string; value: number; next: readonly string[] }>();

  @On() put(m: { key: string; value: number }): void {
    this.rows.set(m.key, { key: m.key, value: m.value, next: [] });
  }

  @After("due") due(key: string): void {
    this.rows.delete(key);
  }

  @On() all(m: { n: number; rows: [string, { key: string; value: number }][] }, from: Ref<Client>): void {
    ${body}
  }
}
`;

function check(body: string): ReturnType<typeof checkReplicated> {
  const role = roleOf(readSource(store(body)).protocol, "Store");
  return checkReplicated(handlerOf(role, "all"), { role, fields: new Set(["rows", "timers.due"]) });
}

function problemsOf(body: string): readonly string[] {
  return [...new Set(check(body).blockers.map(({ reason }) => reason.kind))];
}

describe("handlers that every partition can run on its own entries", () => {
  it.each([
    ["changes a replica", "this.epoch += 1;"],
    ["changes a replica depending on the message", "if (m.n > this.epoch) this.epoch = m.n;"],
    ["deletes entries one by one", "for (const [key, row] of this.rows) if (row.value < m.n) this.rows.delete(key);"],
    ["changes each entry in place", "for (const row of this.rows.values()) row.value = this.epoch;"],
    ["clears all entries", "this.rows.clear();"],
    ["assigns an empty collection", "this.rows = new Map();"],
    ["arms a timer for each", "for (const key of this.rows.keys()) this.timers.due.set(this.epoch, key);"],
    ["sends the same message twice", "from.told({ value: this.epoch }); from.told({ value: m.n });"],
    ["throws for a reason that all partitions share", 'if (m.n < 0) throw new Error("no");'],
  ])("%s", (_what, body) => {
    expect(problemsOf(body)).toEqual([]);
  });
});

describe("the sender of a message", () => {
  it("is the first partition if the send depends on no entry", () => {
    expect(check("from.told({ value: this.epoch });").sends).toEqual({});
  });

  it("is each partition in a loop over entries", () => {
    expect(check("for (const row of this.rows.values()) from.row(row);").sends).toEqual({
      "Client.row": { kind: "each" },
    });
  });

  it.each([
    ["without using the entry", "for (const _ of this.rows) from.row({ key: '', value: 1 });"],
    ["in a list", "const all = [...this.rows.values()]; for (const row of all) from.row(row);"],
  ])("is each partition in a loop over entries, %s", (_what, body) => {
    expect(check(body)).toMatchObject({ sends: { "Client.row": { kind: "each" } }, blockers: [] });
  });

  it("is all partitions together if the message lists entries", () => {
    expect(check("from.listed({ rows: [...this.rows.values()] });").sends).toEqual({
      "Client.listed": { kind: "sealed", columns: [{ path: ["rows"] }] },
    });
  });
});

describe("handlers that cannot be replicated", () => {
  it.each([
    ["keyed", "touch one entry", "this.epoch += 1; this.rows.delete(String(m.n));"],
    [
      "replica-from-entries",
      "compute a replica from entries",
      "this.epoch = Math.max(0, ...[...this.rows.values()].map((row) => row.value));",
    ],
    [
      "replica-from-entries",
      "change a replica for each entry",
      "for (const row of this.rows.values()) if (row.value > 0) this.epoch += 1;",
    ],
    ["replica-from-entries", "change a copy if there are none", "for (const _ of this.rows) return; this.epoch += 1;"],
    [
      "replica-from-entries",
      "change a replica if a helper finds an entry",
      "const isAny = (): boolean => { for (const _ of this.rows) return true; return false; }; if (isAny()) this.epoch += 1;",
    ],
    ["opaque", "change entries by their first letters", "for (const [key] of this.rows) this.rows.delete(key[0]!);"],
    [
      "opaque",
      "change the entry of another iteration",
      'for (const key of this.rows.keys()) this.rows.delete(key + "!");',
    ],
    [
      "opaque",
      "change entries that others name",
      "for (const row of this.rows.values()) for (const key of row.next) this.rows.delete(key);",
    ],
    [
      "other-entry",
      "change listed entries until an early exit",
      'for (const key of [...this.rows.keys()]) { if (key === "end") break; this.rows.delete(key); }',
    ],
    [
      "other-entry",
      "change entries for each pair of a list",
      "const all = [...this.rows.keys()]; for (const one of all) for (const two of all) if (one < two) this.rows.delete(two);",
    ],
    [
      "other-entry",
      "change entries for each pair of a filtered list",
      'const some = [...this.rows.keys()].filter((key) => key > "a"); for (const one of some) for (const two of some) if (one < two) this.rows.delete(two);',
    ],
    ["other-entry", "begin anew with what a message lists", "this.rows = new Map(m.rows);"],
    [
      "timer",
      "arm timers by how many there are",
      "for (const key of this.rows.keys()) this.timers.due.set(this.rows.size, key);",
    ],
    ["not-a-union", "send how many there are", "from.told({ value: this.rows.size });"],
    ["not-a-union", "send the first two", "from.listed({ rows: [...this.rows.values()].slice(0, 2) });"],
    [
      "not-a-union",
      "send entries by their positions",
      "from.listed({ rows: [...this.rows.values()].filter((_, i) => i < 2) });",
    ],
    [
      "not-a-union",
      "compare entries with the whole",
      "from.listed({ rows: [...this.rows.values()].filter((row, _, all) => row === all[0]) });",
    ],
    [
      "not-a-union",
      "send them and how many there are",
      "from.listed({ rows: [...this.rows.values()], n: this.rows.size });",
    ],
    [
      "sent-by-entries",
      "send them to a destination chosen by their count",
      "this.clients.at(String(this.rows.size)).listed({ rows: [...this.rows.values()] });",
    ],
    ["sent-by-entries", "send if there are many", "if (this.rows.size > 2) from.told({ value: 1 });"],
    [
      "sent-by-entries",
      "send until one is large",
      "for (const row of this.rows.values()) { if (row.value > 3) break; from.row(row); }",
    ],
    [
      "sent-by-entries",
      "send the first one",
      "const [first] = this.rows.values(); if (first !== undefined) from.row(first);",
    ],
    [
      "throws",
      "throw for one entry",
      'for (const row of this.rows.values()) if (row.value > 3) throw new Error("no");',
    ],
    ["throws", "be unable to do with their number", 'const text = "-".repeat(this.rows.size);'],
    [
      "two-ways",
      "send one message once and for each entry",
      'for (const row of this.rows.values()) from.row(row); from.row({ key: "", value: 0 });',
    ],
    [
      "opaque",
      "catch an exception",
      "for (const row of this.rows.values()) try { row.value = 'x'.repeat(row.value).length; } catch {}",
    ],
  ])("%s: %s", (reason, _what, body) => {
    expect(problemsOf(body)).toContain(reason);
  });

  it("include `@Fifo` handlers", () => {
    const role = roleOf(
      readSource(store("this.epoch += 1;").replace("@On() all", "@Fifo() @On() all")).protocol,
      "Store",
    );
    const { blockers } = checkReplicated(handlerOf(role, "all"), { role, fields: new Set(["rows"]) });
    expect(blockers.map(({ reason }) => reason.kind)).toEqual(["fifo"]);
  });
});

/** Each case has the stored entry and the replicated statement that changes it. */
const keeper = (entry: string, change: string): string => `
interface Row { value: number; inner: { n: number }; tags: Set<string>; more: Map<string, { n: number }> }

@Role()
export class Keeper {
  private readonly rows = new Map<string, Row>();
  private readonly log = new Map<string, Row>();

  @On() put(m: Row & { key: string }): void {
    this.log.set(m.key, m);
    this.rows.set(m.key, ${entry});
  }

  @On() all(): void {
    for (const row of this.rows.values()) ${change}
  }
}
`;

describe("in-place changes to entries that may share a payload with another field", () => {
  const fresh = "{ value: 0, inner: { n: 0 }, tags: new Set(m.tags), more: new Map(m.more) }";

  it.each([
    [fresh, "row.value += 1;", false],
    [fresh, "row.inner.n += 1;", false],
    [fresh, 'row.tags.add("new");', false],
    [fresh, '{ const one = row.more.get("a"); if (one !== undefined) one.n = 3; }', true],
    ["m", "row.value += 1;", true],
    ["m.value > 0 ? m : { ...m }", "row.value += 1;", true],
    ["{ ...m, value: 0 }", "row.value += 1;", false],
    ["{ ...m, value: 0 }", "row.inner.n += 1;", true],
    ["{ ...m, inner: { n: 0 } }", "row.inner.n += 1;", false],
    ["{ ...m, inner: m.inner }", "row.inner.n += 1;", true],
  ])("stored as %s, with %s", (entry, change, isShared) => {
    const role = roleOf(readSource(keeper(entry, change)).protocol, "Keeper");
    const { blockers } = checkReplicated(handlerOf(role, "all"), { role, fields: new Set(["rows"]) });
    expect([...new Set(blockers.map(({ reason }) => reason.kind))]).toEqual(isShared ? ["opaque"] : []);
  });
});
