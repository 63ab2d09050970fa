/** The runtime cannot see the variables of a function that a handler stores. */
import { codesOf } from "../../../support/serverFixture.ts";

function codesAfter(decorator: string, statement: string): readonly string[] {
  const members = `${decorator} private jobs = new Map<string, { n: number; tags: string[] }>();
    private tasks = new Map<string, () => unknown>();
    @On() create({ id }: { id: string }): void { this.jobs.set(id, { n: 0, tags: [] }); }
    @On() plan({ id }: { id: string }): void { const job = this.jobs.get(id); if (job) ${statement} }
    @Ask() run({ id }: { id: string }): unknown { return this.tasks.get(id)?.(); }`;
  return codesOf(members, '{ main: { by: "id", into: 2 } }');
}

it.each([
  "this.tasks.set(id, () => job.n++);",
  "this.tasks.set(id, async () => job.tags.push(id));",
  "this.tasks.set(id, function () { job.n++; });",
  "for (const step of job.tags.concat(id)) this.tasks.set(id, () => (job.n += step.length));",
  "{ const context = { job }; this.tasks.set(id, () => context.job.n++); }",
])("reports that `%s` would bypass the log, if there is one", (statement) => {
  expect(codesAfter("@Durable()", statement)).toContain("RVN188");
  expect(codesAfter("", statement)).toEqual(["RVN315"]);
});

it.each(["this.tasks.set(id, () => job.n);", "this.tasks.set(id, () => this.jobs.get(id)!.n++);"])(
  "accepts `%s` with a durable entry",
  (statement) => expect(codesAfter("@Durable()", statement)).toEqual([]),
);

it("refuses a function that compares a captured entry, whose view has changed since", () => {
  expect(codesAfter("", "this.tasks.set(id, () => this.jobs.get(id) === job);")).toEqual(["RVN315"]);
});

it.each([
  [
    "a listener that collects its arguments",
    `private listener?: (job: { n: number }) => void;
    @On() emit({ id }: { id: string }): void { this.listener?.(this.jobs.get(id)!); }
    @On() async collect(_: { id: string }): Promise<void> {
      const seen: { n: number }[] = [];
      this.listener = (job) => void seen.push(job);
      await new Promise((resolve) => setTimeout(resolve, 9));
      for (const job of seen) job.n++;
    }`,
  ],
  [
    "a getter in a cached promise",
    `private opened?: Promise<{ job: { n: number } }>;
    private async open(id: string) { const job = this.jobs.get(id)!; return { get job() { return job; } }; }
    @On() async use({ id }: { id: string }): Promise<void> { (await (this.opened ??= this.open(id))).job.n++; }`,
  ],
])("reports that %s would bypass the log", (_, members) => {
  const jobs = `@Durable() private jobs = new Map<string, { n: number }>();
    @On() create({ id }: { id: string }): void { this.jobs.set(id, { n: 0 }); }`;
  expect(codesOf(jobs + members, '{ main: { by: "id", into: 2 } }')).toContain("RVN188");
});

it("does not slice a handler that a stored function also calls", () => {
  const members = `private n = 0; private readonly later = new Map<string, () => void>();
    @On() count(m: { id: string }, from: Ref<Client>): void { this.n++; from.got({ text: m.id + String(this.n) }); }
    @On() defer(m: { id: string }, from: Ref<Client>): void { this.later.set(m.id, () => this.count(m, from)); }
    @On() run(m: { id: string }): void { this.later.get(m.id)?.(); }`;
  expect(codesOf(members, '{ sender: { moves: ["count -> Client.got"] } }')).toEqual(["RVN209"]);
});
