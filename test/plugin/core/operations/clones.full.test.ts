/** A key passes through `structuredClone`, as long as the clone certainly holds it. */
import { codesOfAccounts } from "../accounts.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const PLAN = "{ main: { into: 3 } }";
const JOB = "interface Job { id: string; next: string; at: number; tags: string[]; data?: unknown }";
const repository = (change: string): string => `
  private readonly jobs = new Map<string, Job>();
  private save(job: Job): void { this.jobs.set(job.id, structuredClone(job)); }
  @Ask() put(m: { job: Job }): void { this.save(m.job); }
  @Ask() touch(m: { id: string }): number {
    const stored = this.jobs.get(m.id);
    if (stored === undefined) return 0;
    const job = structuredClone(stored);
    ${change}
    this.save(job);
    return job.tags.length;
  }`;

it("accepts a repository that clones what it saves and loads", () =>
  expectVerified(repository('job.tags.push("seen"); job.at = 1;'), PLAN, JOB));

it.each(["job.id = job.next;", 'if (job.at > 0) job.id += "x";', "Object.assign(job, { id: job.next });"])(
  "refuses to save a clone after `%s`",
  (change) => {
    expect(codesOf(repository(change), PLAN, JOB)).toEqual(["RVN305"]);
  },
);

it("sorts a list by the key inside stored clones", () =>
  expectVerified(
    `private readonly jobs = new Map<string, Job>();
    @Ask() put(m: { job: Job }): void { this.jobs.set(m.job.id, structuredClone(m.job)); }
    @Ask() list(): Job[] {
      return [...this.jobs.values()].map((job) => structuredClone(job)).sort((a, b) => a.at - b.at || (a.id < b.id ? -1 : 1));
    }`,
    PLAN,
    JOB,
  ));

it("sees a write through the cycle of a clone", () => {
  const members = `private readonly hits = new Map<string, number>();
    @Ask() get(m: { id: string }): number { return this.hits.get(m.id) ?? 0; }
    @Ask() hit(m: { id: string }): void {
      const ring: Ring = { id: m.id };
      ring.self = ring;
      const copy = structuredClone(ring);
      copy.self!.id = "other";
      this.hits.set(copy.id, 1);
    }`;
  expect(codesOf(members, PLAN, "interface Ring { id: string; self?: Ring }")).not.toEqual([]);
});

describe("a listing of stored clones", () => {
  const documents = (body: string): string => `
    private readonly documents = new Map<string, { id: string; data: unknown }>();
    @Ask() save(m: { id: string; numbers: number[]; data: unknown }): void {
      const old = this.documents.get(m.id)?.data;
      ${body}
      this.documents.set(m.id, { id: m.id, data });
    }
    @Ask() list() { return [...this.documents.values()].sort((a, b) => (a.id < b.id ? -1 : 1)); }`;

  it.each([
    "const data = { previous: structuredClone(old) };",
    "const data = [structuredClone(old ?? m.data)];",
    "const data: unknown[] = structuredClone(m.numbers); data.push(structuredClone(old));",
  ])("may be too deep to encode after `%s`", (body) => {
    expect(codesOf(documents(body), PLAN)).toEqual(["RVN337"]);
  });

  it.each(["structuredClone(revive(m.id))", "{ ...revive(m.id) }"])(
    "may be too deep to encode if `%s` copies undeclared properties",
    (copy) => {
      const revive = `const revive = pure((text: string): { n: number } => JSON.parse(text, (_, value: unknown) => value) as { n: number });`;
      expect(codesOf(documents(`const data = ${copy};`), PLAN, revive)).toEqual(["RVN337"]);
    },
  );

  it.each(["const data = structuredClone(old ?? m.data);", "const data = structuredClone({ inner: [m.data] });"])(
    "has a limited depth after `%s`",
    (body) => {
      expect(codesOf(documents(body), PLAN)).toEqual([]);
    },
  );
});

it.each<[idiom: string, accepted: string, twin: string, code: string]>([
  [
    "an assignment to a clone",
    'const c = structuredClone(a.prefs); c["z"] = 1; c[m.k] = 2; return c;',
    'const c: any = structuredClone(m.n > 0 ? a.prefs : a.tags); c["z"] = 1; return 0;',
    "RVN185",
  ],
])("accepts %s, and reports its twin", (_, accepted, twin, code) => {
  expect([codesOfAccounts(accepted), codesOfAccounts(twin)]).toEqual([[], [code]]);
});
