import { describeHosted } from "../../../plugin/describe/describeServices.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

/** Returns the sentence about the key, or the errors. */
function check(top: string, step = "1", members = "", others: { readonly [path: string]: string } = {}): string {
  const source = `import { Ask, On, peer, Role, Service } from "riven";
    ${top}
    @Service() export class Visits {
      private readonly counts = new Map<string, number>();
      @Ask() count(page: string, times: number): void { this.counts.set(page, (this.counts.get(page) ?? 0) + times * ${step}); }
      ${members}
    }`;
  const open = openInMemory({ "visits.ts": source, ...others });
  const { protocol, rewrite, diagnostics } = compileProject(open, { typeCheckOutput: false });
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  const lines = errors.map(({ code, message }) => `${code} ${message}`);
  return (errors.length > 0 ? lines : describeHosted("Visits", protocol, rewrite)).join("\n");
}

const ACCEPTED = "Visits is partitioned by page.";

it("partitions a service without a plan, a client or a list of parameters", () => {
  expect(check("")).toBe(ACCEPTED);
});

it("refuses a service that has no key", () => {
  expect(check("", "++this.total", "private total = 0;")).toMatch(/^RVN301/);
});

it.each([
  ["", "@On() reset(page: string): void { this.counts.delete(page); }", "`reset` of a service must reply"],
  ["", "private readonly other = peer(() => Visits);", "cannot send messages to other nodes"],
  ["@Role({ external: true }) export abstract class App {}", "", "`App` cannot share a folder with a service"],
])("refuses what only a protocol can have: %s%s", (top, members, message) => {
  expect(check(top, "1", members)).toMatch(new RegExp(`^RVN196 .*${message}`, "m"));
});

describe("a constant that the application may influence", () => {
  const constants = [
    ["const STEP = Number(process.env.STEP ?? 1);", "STEP"],
    ["const STEP = { size: Number(process.env.STEP ?? 1) };", "STEP.size"],
    ["const STEP = { size: 1 }; export const step = () => STEP;", "STEP.size"],
  ];

  it.each(constants)("must be exported: %s", (top, step) => {
    expect(check(top, step)).toBe("RVN431 the service cannot check that its threads have the application's `STEP`");
    expect(check(`export ${top}`, step)).toBe(ACCEPTED);
  });

  it("is not one that exported code only reads", () => {
    expect(check("const STEP = { size: 1 }; export const step = () => STEP.size;", "STEP.size")).toBe(ACCEPTED);
  });
});

describe("a service with predictors", () => {
  function checkAhead(options: string, state = "this.total++", top = ""): string {
    const source = `import { Ask, pure, Service } from "riven";
      export const weigh = pure((page: string): number => page.length);
      ${top}
      @Service({ ${options} }) export class Visits {
        private readonly seen = new Set<string>();
        private total = 0;
        @Ask() count(page: string, _links: string[]): number { return weigh(page) + ${state}; }
        reset(): void {}
      }`;
    const open = openInMemory({ "visits.ts": source });
    const { protocol, rewrite, diagnostics } = compileProject(open, { typeCheckOutput: false });
    const problems = diagnostics.map(({ code }) => code);
    return (problems.length > 0 ? problems : describeHosted("Visits", protocol, rewrite)).join(" ");
  }

  const AHEAD = "ahead: { count: (page) => weigh(page) }";
  const WHOLE = "Visits runs whole on one thread, with predictors for weigh.";

  it("needs no key", () => {
    expect(checkAhead(AHEAD)).toBe(WHOLE);
  });

  it("is told that they have no effect if it names a key", () => {
    const top = "// riven-disable-next-line RVN455 -- known";
    const options = `by: "page", ${AHEAD}`;
    expect(checkAhead(options, "Number(this.seen.delete(page))")).toBe("RVN455");
    expect(checkAhead(options, "Number(this.seen.delete(page))", top)).toBe(ACCEPTED);
  });

  it.each([
    ["count: function (page) { weigh(page + String(this.total)); }", WHOLE],
    ["count: (_page, links) => links.sort().forEach((link) => weigh(link))", WHOLE],
    ["count: function (page) { this.seen.add(page); weigh(page); }", "RVN272"],
    ["count: (page) => page.length", "RVN276"],
    ['reset: () => weigh("")', "RVN450"],
    ["count(page) { weigh(page); }", "RVN410"],
  ])("may read its state and change their arguments, and no more: %s", (predictor, expected) => {
    expect(checkAhead(`ahead: { ${predictor} }`)).toBe(expected);
  });

  it.each([
    ["const other = pure((page: string): number => page.length + Date.now());", "RVN274"],
    ["const TABLE = { all: { size: 1 } }; const other = pure((_page: string) => TABLE.all);", "RVN455"],
    ["const other = pure((page: string) => () => page);", "RVN455"],
    ["const other = pure(async (page: string) => page);", "RVN455"],
  ])("is refused for a false `pure`, and warned of one that no other thread can compute: %s", (top, expected) => {
    expect(checkAhead("ahead: { count: (page) => other(page) }", "1", top)).toBe(expected);
  });

  it("freezes its constants, and needs no directory for an object of a package", () => {
    const source = `import { Ask, pure, Service } from "riven";
      export const BANNED = new Set<string>();
      export const weigh = pure((text: string): number => text.length);
      @Service({ ${AHEAD} }) export class Visits {
        private readonly journal = new WeakSet<object>();
        @Ask() count(page: string): number { this.journal.add({}); return BANNED.has(page) ? 0 : weigh(page); }
      }`;
    const { files } = compileProject(openInMemory({ "visits.ts": source }));
    const service = files.find(({ path }) => path.endsWith("/service.ts"))?.text;
    expect(service).toContain("value: BANNED");
    expect(service).not.toContain("journals");
  });

  it.each([
    ["export const STORE = new Store();", "RVN431"],
    ["const STORE = new Store(); export function fill(): void { STORE.fill(); }", "RVN431"],
    ["const OWN = new Store(); export const get = () => OWN; const STORE = { length: get().length };", "RVN431"],
    ["export const STORE = new Uint8Array(4);", "RVN431"],
    ["const STORE = Number(process.env.LIMIT).toFixed();", "RVN431"],
    ["const STORE = new Store();", undefined],
  ])("refuses module state that the application could change unseen: %s", (top, code) => {
    const source = `import { Ask, pure, Service } from "riven";
      class Store { #rows: number[] = []; get length(): number { return this.#rows.length; } fill(): void { this.#rows.push(1); } }
      ${top}
      export const weigh = pure((text: string): number => text.length);
      @Service({ ${AHEAD} }) export class Visits {
        @Ask() count(page: string): number { return weigh(page) + STORE.length; }
      }`;
    const { diagnostics } = compileProject(openInMemory({ "visits.ts": source }));
    expect(diagnostics.find(({ severity }) => severity === "error")?.code).toBe(code);
  });

  it("gives them the types of its methods", () => {
    expect(checkAhead("ahead: { count: (page) => weigh(page.length) }")).toBe("RVN100");
  });
});
