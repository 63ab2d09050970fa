/** A refusal blames a handler that prevents the plan, and not one that could run on every partition. */
import { refusalsOf } from "../../../../support/serverFixture.ts";

const PLAN = "{ main: { into: 3 } }";
const STORE = `private readonly jobs = new Map<string, number>();
  @Ask() clear(): void { this.jobs.clear(); }
  @Ask() count(): number { return this.jobs.size; }
  @Ask() get(m: { id: string }): number { return this.jobs.get(m.id) ?? 0; }`;

it("blames a shared counter beside a limit on the size", () => {
  const members = `${STORE} private seq = 0;
    @Ask() put(m: { id: string }): number { this.jobs.set(m.id, 1); return this.seq++; }
    @Ask() add(m: { id: string }): void { if (this.jobs.size < 5) this.jobs.set(m.id, 1); }`;
  expect(refusalsOf(members, PLAN)).toEqual(['RVN301 at "this.seq++"', 'RVN302 at "this.jobs.size"']);
});

it("asks to sort a list whose handler also deletes entries, which then suffices", () => {
  const members = `${STORE}
    @Ask() put(m: { id: string; at: number }): void { this.jobs.set(m.id, m.at); }
    @Ask() prune(m: { before: number }): string[] {
      const removed: string[] = [];
      for (const [id, at] of this.jobs) if (at < m.before) { this.jobs.delete(id); removed.push(id); }
      return removed;
    }`;
  expect(refusalsOf(members, PLAN)).toEqual(['RVN335 at "this.jobs"']);
  expect(refusalsOf(members.replace("return removed", "return removed.sort()"), PLAN)).toEqual([]);
});

it("reports keys that disagree before a sorted listing with ties, also beside a replicated field", () => {
  const members = `private readonly users = new Map<string, { name: string }>(); private greeting = "";
    @Ask() configure(m: { greeting: string }): void { this.greeting = m.greeting; }
    @Ask() add(m: { id: string; name: string }): string { this.users.set(m.id, { name: m.name }); return this.greeting; }
    @Ask() both(m: { id: string; other: string }): boolean { return this.users.has(m.id) && this.users.has(m.other); }
    @Ask() all(): { name: string }[] { return [...this.users.values()].sort((a, b) => (a.name < b.name ? -1 : 1)); }`;
  expect(refusalsOf(members, PLAN)).toEqual([
    expect.stringContaining("this.users.has(m.other)"),
    expect.stringContaining("RVN335"),
  ]);
});
