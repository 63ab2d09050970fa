import { compileForThreads } from "../../plugin/compileForThreads.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { describeServices, describeThreadsOnly } from "../../plugin/describe/describeServices.ts";
import type { OpenProject } from "../../plugin/frontend/project/project.ts";
import { withClusters } from "../../plugin/withClusters.ts";
import { openInMemory } from "../support/openInMemory.ts";

const counter = (name: string, { options = "", field = "", step = "1", members = "" } = {}): string => `
  @Service(${options}) export class ${name} {
    ${field} private readonly counts = new Map<string, number>();
    @Ask() count(page: string): number {
      this.counts.set(page, (this.counts.get(page) ?? 0) + ${step});
      return this.counts.get(page) ?? 0;
    }
    ${members}
  }`;

const WITH_HANDLE = {
  members: "@Ask() tell(page: string, to: (n: number) => void): void { sink(to)(this.counts.get(page) ?? 0); }",
};
const WITHOUT_KEY = { step: "++this.total", members: "private total = 0;" };

const EVERY = { members: "@Every(1000) reset(): void { this.counts.clear(); }" };

function openClasses(...classes: readonly string[]): OpenProject {
  const imports = 'import { After, Ask, Durable, Every, On, Service, sink, timers } from "riven";';
  return openInMemory({ "services.ts": imports + classes.join("") });
}

function check(...classes: readonly string[]) {
  const open = openClasses(...classes);
  const analysed = new Set<string>();
  const options = { typeCheckOutput: false };
  const result = compileForThreads(open, { ...options, beforeHandler: (name) => analysed.add(name) });
  return { result, analysed: [...analysed], build: () => withClusters(open, result, options) };
}

const codesOf = ({ diagnostics }: CompileResult): readonly string[] => diagnostics.map(({ code }) => code);
const namesOf = ({ files }: CompileResult): readonly string[] => files.map(({ path }) => path.replace(/.*\//, ""));
const serviceModule = ({ files }: CompileResult): string =>
  files.find(({ path }) => path.endsWith("/service.ts"))?.text ?? "";

it("checks a plain service without the interpreter, and builds it for a cluster too", () => {
  const { result, analysed, build } = check(counter("Visits"));
  expect([analysed, codesOf(result)]).toEqual([[], []]);
  expect(describeServices(result)).toEqual(["Visits is partitioned by page. It runs plain."]);
  const built = build();
  expect(namesOf(built)).toEqual(expect.arrayContaining(["index.ts", "routing.ts", "schema.ts", "visits.main.ts"]));
  expect(serviceModule(built)).toMatch(/\n {2}schema,[^]*plain: \{\s*Visits: \{\s*role: Visits,/);
  expect(describeThreadsOnly(built.services)).toEqual([]);
});

it("builds only `service.ts` for a service that no cluster can run", () => {
  const built = check(counter("Visits", WITH_HANDLE)).build();
  expect(namesOf(built)).toEqual(["service.ts"]);
  expect(serviceModule(built)).toContain("routing: { roles: {} }");
  expect(describeThreadsOnly(built.services)).toEqual([
    "Visits runs on threads only. No cluster can run it: `tell` takes a handle.",
  ]);
});

it("leaves the plain services of a module out of the analysis of a durable one", () => {
  const classes = [counter("Visits"), counter("Told", WITH_HANDLE), counter("Stored", { field: "@Durable()" })];
  const { result, analysed, build } = check(...classes);
  expect([analysed, codesOf(result)]).toEqual([["Stored.count"], []]);
  expect(describeServices(result)[2]).toMatch(
    /^Stored is partitioned by page\. It is hosted, because `counts` is durable/,
  );
  const built = build();
  expect(Object.keys(built.schema?.roles ?? {})).toEqual(["Visits", "Stored", "Client"]);
  expect(serviceModule(built)).toContain("roles: [Visits, Stored, Told]");
});

it.each([
  ["RVN100", { step: '"one"' }],
  ["RVN410", { options: '{ restart: "never" as "alone" }' }],
  ["RVN410", { options: "{ hosted: false as true }" }],
  [
    "RVN112",
    {
      options: "{ hosted: true }",
      members: "@Ask() sum(page: string, ...steps: number[]): number { return steps.length; }",
    },
  ],
  ["RVN196", { members: "@On() note(page: string): void { this.counts.delete(page); }" }],
  ["RVN112", { members: "@Ask() private peek(page: string): string { return page; }" }],
])("still reports %s", (code, changes) => {
  const { result } = check(counter("Visits", changes));
  expect(codesOf(result)).toContain(code);
  expect(result.files).toEqual([]);
});

it("shows one refusal of a service that has no key, and none of its neighbours", () => {
  const { result } = check(
    counter("Stored", { field: "@Durable()" }),
    counter("Totals", WITHOUT_KEY),
    counter("Visits"),
  );
  const totals = result.services?.find(({ name }) => name === "Totals")?.span;
  expect(result.diagnostics).toHaveLength(1);
  expect(result.diagnostics[0]?.span.start).toBeGreaterThanOrEqual(totals?.start ?? Infinity);
  expect(result.diagnostics[0]?.span.end).toBeLessThanOrEqual(totals?.end ?? 0);
});

describe("how a class runs", () => {
  it.each([
    ["a timer of roles", EVERY],
    ["named timers", { members: 'private timers = timers<"due">(); @After("due") end(): void {}' }],
  ])("refuses %s without running the interpreter, unless the class says that it is hosted", (_, feature) => {
    const { result, analysed } = check(counter("Visits", feature));
    expect([codesOf(result), analysed]).toEqual([["RVN154"], []]);
    const hosted = check(counter("Visits", { ...feature, options: "{ hosted: true }" })).result;
    expect(codesOf(hosted)).toEqual([]);
    expect(describeServices(hosted)[0]).toMatch(/It is hosted, because it has `hosted`\.$/);
  });

  it.each([
    ["{ hosted: true }", EVERY],
    [
      '{ borrows: ["move"] }',
      { members: "@Ask() move(a: string, b: string): void { this.counts.set(a, 0); this.counts.set(b, 1); }" },
    ],
    [undefined, WITHOUT_KEY],
  ])("offers the option %s only if the class then has no error", (option, changes) => {
    const { diagnostics } = compileForThreads(openClasses(counter("Visits", changes)), { emit: false, fixes: true });
    const offered = diagnostics.map(({ fixes }) => fixes.flatMap(({ edits }) => edits.map(({ newText }) => newText)));
    expect(offered).toEqual([option === undefined ? [] : [option]]);
  });

  it.each(["", "@Every(50) reset(): void { for (const page of this.counts.keys()) this.counts.set(page, 0); }"])(
    "refuses a durable entry that only a timer removes %s",
    (other) => {
      const members = `@Ask() forget(page: string): void { setTimeout(() => void this.counts.delete(page), 1000); } ${other}`;
      const { diagnostics } = check(counter("Codes", { field: "@Durable()", members })).result;
      expect(diagnostics).toMatchObject([{ code: "RVN165", severity: "error" }]);
    },
  );
});

it("keeps a comment that disables a hint about clusters", () => {
  expect(codesOf(check(`\n// riven-disable-file RVN390 -- the clocks agree${counter("Visits")}`).result)).toEqual([]);
});

it.each([
  ["1", []],
  ["Date.now()", ["readsClock"]],
  ["Math.random()", ["readsRandom"]],
])("tells the application what it must not replace beside a hosted service that adds %s", (step, facts) => {
  const { result } = check(counter("Visits", { options: "{ hosted: true }", step }));
  expect(serviceModule(result).match(/reads(Clock|Random)/g) ?? []).toEqual(facts);
});
