/** The runtime cannot see the variables of a function that a handler stores. */
import { codesOf, refusalsOf } from "../../../support/serverFixture.ts";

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

describe("a function beside the code of a package", () => {
  const PACKAGE = `interface Job { n: number; inner: { n: number }; tags: string[] }
    declare function parse(): Job;
    declare function newId(): string;
    declare function first<T>(items: Iterable<T>): T;
    declare function once(task: () => unknown): () => unknown;
    declare class Task { constructor(body: () => unknown); run(): number }
    class Step { run(): void {} }
    declare function wrap<T>(task: () => unknown): T;
    declare function maxBy<T>(items: T[], weight: (item: T) => number): T | undefined;
    declare function sumBy<T>(items: T[], weight: (item: T) => number): number;`;
  const PARSED = "const job = parse(); this.jobs.set(id, job);";
  const OWN = "const job: Job = { n: 0, inner: { n: 0 }, tags: [] }; this.jobs.set(id, job);";

  function isReported(body: string): boolean {
    const members = `@Durable() private jobs = new Map<string, Job>();
      private tasks = new Map<string, () => unknown>();
      private total = 0;
      @On() plan({ id }: { id: string }): void { ${body} }
      @On() run({ id }: { id: string }): void { this.tasks.get(id)?.(); }`;
    const codes = codesOf(members, "{}", PACKAGE);
    expect(codes).not.toContain("RVN100");
    return codes.includes("RVN188");
  }

  it.each([
    `${PARSED} this.tasks.set(id, () => job.n++);`,
    `${PARSED} this.tasks.set(id, () => job.inner.n++);`,
    `${PARSED} this.tasks.set(id, () => job.tags.push(id));`,
    `${PARSED} this.tasks.set(id, () => Object.assign(job, { n: 1 }));`,
    `${PARSED} const { inner } = job; this.tasks.set(id, () => inner.n++);`,
    `${PARSED} const context = { job }; this.tasks.set(id, () => context.job.n++);`,
    "const job = { ...parse() }; this.jobs.set(id, job); this.tasks.set(id, () => job.n++);",
    `${OWN} const same = first([job]); this.tasks.set(id, () => same.n++);`,
    `${OWN} this.tasks.set(id, once(() => job.n++));`,
    `${OWN} const task = maxBy([{ run: () => job.n++ }], () => 1); this.tasks.set(id, task as never);`,
    `${OWN} const bag = maxBy<Record<string, unknown>>([{} as Record<string, unknown>], () => job.n++); this.tasks.set(id, bag as never);`,
    `${OWN} const step = maxBy([new Step()], () => job.n++); this.tasks.set(id, step as never);`,
    `${OWN} const step = new Proxy(new Step(), { set: () => job.n++ > 0 }); this.tasks.set(id, step as never);`,
    `${OWN} const steps: Step[] = [{ run: () => job.n++ }]; this.tasks.set(id, maxBy(steps, () => 1) as never);`,
    `${OWN} this.tasks.set(id, once(once(() => job.n++)));`,
    `${OWN} const task = once(() => job.n++); this.tasks.set(id, () => task());`,
    `${PARSED} this.tasks.set(id, once(() => job.n++));`,
    `${OWN} const task = new Task(() => job.n++); this.tasks.set(id, () => task.run());`,
    ...["Step", "Function", "any", "unknown", "object", "[() => void]", "Map<string, { run?: () => void }>"].map(
      (type) => `${OWN} const task = wrap<${type}>(() => job.n++); this.tasks.set(id, task as never);`,
    ),
  ])("may bypass the log in `%s`", (body) => expect(isReported(body)).toBe(true));

  it.each([
    `${PARSED} this.tasks.set(id, () => this.jobs.get(id)!.n++);`,
    `${OWN} this.tasks.set(id, once(() => this.jobs.get(id)!.n++));`,
    `${OWN} job.n = sumBy([1], (n) => n * job.n); this.tasks.set(id, () => id);`,
    "const key = newId(); this.jobs.set(key, parse()); this.tasks.set(key, () => this.jobs.delete(key.trim()));",
    `${PARSED} const { n } = job; job.n++; this.tasks.set(id, () => n);`,
    `${OWN} const data = wrap<Map<string, [Date, Job[]]>>(() => job.n); this.tasks.set(id, () => data.size);`,
    `${OWN} this.total = new Task(() => job.n).run();`,
  ])("cannot bypass it in `%s`", (body) => expect(isReported(body)).toBe(false));
});

it("reports a bound function where it is bound", () => {
  const members = `@Durable() private jobs = new Map<string, { n: number }>();
    private tasks = new Map<string, () => void>();
    @On() plan({ id }: { id: string }): void { const job = { n: 0 }; this.jobs.set(id, job); this.tasks.set(id, bump.bind(null, job)); }
    @On() run({ id }: { id: string }): void { this.tasks.get(id)?.(); }`;
  expect(refusalsOf(members, "{}", "function bump(job: { n: number }): void { job.n++; }")).toContain(
    'RVN188 at "bump.bind(null, job)"',
  );
});
