/** A payload that some code changes is an object like any other, and its columns describe it only until then. */
import { codesOf, expectCaught, expectVerified } from "../../support/serverFixture.ts";

const PARTITIONED = `{ main: { by: "id", into: 2 } }`;
const COUNTS = `private readonly counts = new Map<string, number>();
  private count(id: string): number { this.counts.set(id, (this.counts.get(id) ?? 0) + 1); return 0; }
  @On() read(m: { id: string }, from: Ref<Client>): void { from.got({ text: String(this.counts.get(m.id)) }); }`;
const counting = (body: string): string =>
  `${COUNTS} private readonly kept = new Map<string, { id: string }>();
  @On() async put(m: { id: string; other: string; n: number; list: number[]; pair: [number] }): Promise<void> { ${body} }`;

it.each([
  `m.id = m.other; this.count(m.id);`,
  `Object.assign(m, { id: "all" }); this.count(m.id);`,
  `(m as any)[m.other] = "all"; this.count(m.id);`,
  `m.id = "all"; this.count({ ...m }.id);`,
  `m.id = "all"; this.count(structuredClone(m).id);`,
  `for (const _ of m.list) { this.count(m.id); m.id = "all"; }`,
  `for (let i = 0; this.count(m.id) + i < m.n; i++) m.id = "all";`,
  `[...m.list].sort(() => { this.count(m.id); m.id = "all"; return 0; });`,
  `m.other.replace(/a/g, () => { this.count(m.id); return (m.id = "all"); });`,
  `const go = (n: number): void => { this.count(m.id); m.id = "all"; if (n > 0) go(n - 1); }; go(m.n);`,
  `const go = (n: number): void => { if (n > 0) go(n - 1); this.count(m.id); m.id = "all"; }; go(m.n);`,
  `queueMicrotask(() => this.count(m.id)); m.id = "all";`,
  `void Promise.resolve().then(() => this.count(m.id)); m.id = "all";`,
  `setTimeout(() => this.count(m.id), 1); m.id = "all";`,
  `this.kept.set(m.id, m); this.kept.get(m.id)!.id = "all"; this.count(m.id);`,
  `const { id } = m; m.id = "all"; this.kept.set(id, m); this.count(this.kept.get(id)!.id);`,
  `m.pair.push(1); const [, second] = [...m.pair] as number[]; this.count(second === undefined ? m.id : "all");`,
  `(m as any).n = "text"; this.count(typeof m.n === "number" ? m.id : "all");`,
])("refuses a key that may have changed: %s", (body) => {
  expect(codesOf(counting(body), PARTITIONED)).toContainEqual(expect.stringMatching(/^RVN3/));
});

it.each([
  `m.n++; m.list.sort(); this.count(m.id);`,
  `this.count(m.id); m.id = "all";`,
  `await Promise.resolve(); m.list.push(1); this.count(m.id);`,
])("keeps a key that has not changed: %s", (body) => {
  expect(codesOf(counting(body), PARTITIONED)).toEqual([]);
});

it("does not specialise a handler for a discriminant that it changes", () => {
  const put = `@On() put(m: { kind: "own"; id: string } | { kind: "none"; id: string }): void {
    if (m.kind === "none") return;
    Object.assign(m, { kind: "none" });
    this.count(m.kind === "own" ? m.id : "all"); }`;
  expect(codesOf(COUNTS + put, PARTITIONED)).toContainEqual(expect.stringMatching(/^RVN3/));
});

const BUMP = `private readonly rows = new Map<string, { quota: { n: number } }>();
  @On() bump(m: { id: string }, from: Ref<Client>): void { const row = this.rows.get(m.id); if (row) from.got({ text: String(++row.quota.n) }); }`;

it.each([
  `@On() add(m: { id: string }): void { this.rows.set(m.id, { quota: { n: 0 } }); }
   @On() share(m: { n: number }): void { for (const row of this.rows.values()) row.quota = m; }`,
  `private quota: { n: number } | undefined;
   @On() add(m: { id: string }): void { if (this.quota) this.rows.set(m.id, { quota: this.quota }); }
   @On() share(m: { n: number }): void { this.quota = m; }`,
])("refuses to give each partition its own copy of a payload that entries share: %#", (members) => {
  expect(codesOf(BUMP + members, PARTITIONED)).toContainEqual(expect.stringMatching(/^RVN3/));
});

it("refuses to forward a payload that the receiving component changes later", () => {
  const add = `private added = 0; @Ask() total(): number { return this.added; }
    @On() add(m: { id: string; quota: { n: number } }): void { this.added++; this.rows.set(m.id, m); }`;
  expect(codesOf(BUMP + add, `{ store: { moves: ["rows", "bump"], hold: true } }`)).toContainEqual(
    expect.stringMatching(/^RVN2/),
  );
});

it("verifies durable payloads that change before and after they are stored", () =>
  expectVerified(
    `@Durable() ${BUMP}
    @Ask() add(m: { id: string; quota: { n: number }; note?: string }): object {
      m.quota.n = NaN; this.rows.set(m.id, m); Object.assign(m, { note: undefined }); return m; }`,
    PARTITIONED,
  ));

describe("an error", () => {
  it("reveals the state that it holds", () =>
    expectCaught(
      `${COUNTS} @Ask() add(m: { id: string }): void { this.count(m.id); throw new Full(this.counts); }`,
      PARTITIONED,
      "export class Full extends Error { constructor(readonly counts: Map<string, number>) { super(); } }",
    ));

  const BUSY = "export class Busy extends Error { isBrief(): boolean { return true; } }";
  const asking = (key: string): string => `${COUNTS} private readonly servers = peers(() => Server);
    @Ask() fail(m: { id: string }): void { this.count(m.id); throw new Busy(); }
    @On() async put(m: { id: string }): Promise<void> { this.count(m.id);
      for (const server of this.servers)
        try { await server.fail(m); } catch (error) { if (error instanceof Busy && error.isBrief()) this.count(${key}); } }`;

  it("has the methods of its class in a role that catches it", async () => {
    expect(codesOf(asking(`"all"`), PARTITIONED, BUSY)).toContainEqual(expect.stringMatching(/^RVN3/));
    await expectVerified(asking("m.id"), PARTITIONED, BUSY);
  });
});
