/** The analysis distrusts its own conclusion that no activation reaches a use of the state. */
import { printReason } from "../../../../plugin/model/reason.ts";
import { bodyOf } from "../analysed.ts";
import { codesOf } from "../../../support/serverFixture.ts";

const members = (statements: string): string => `
  private n = 0;
  private readonly limit = 3;
  private readonly jobs: number[] = [];
  private count(twice?: boolean): void { if (twice) this.n += 2; }
  @On() h(m: { id: string; yes: boolean; all: string[] }): void { ${statements} }`;

const reasons = (statements: string, top?: string): string =>
  bodyOf(members(statements), top)
    .opaque.map(({ why }) => printReason(why))
    .join();

describe("a use of the state that no activation reaches", () => {
  it.each([
    "if (m.id.trim() === undefined) this.n++;",
    "const t = m.id.trim(); if (t !== undefined) return; this.count();",
    'm.id.split("").forEach((c) => { if (c === undefined) this.jobs.push(1); });',
    "for (const k of Object.keys({})) this.n++;",
    "(m.id.length as unknown as bigint) + 1n; this.n++;",
  ])("is not believed to be dead in %s", (statements) => {
    expect(reasons(statements)).toContain("seems unreachable");
  });

  it.each([
    "if (DEBUG) this.n++;",
    "if (!DEBUG) return; this.n++;",
    "this.count();",
    "if (!create()) this.n++;",
    "if (this.limit === undefined) this.n++;",
    'if (typeof m.id !== "string" || !Array.isArray(m.all)) this.n++;',
    'm.all.forEach((x) => { if (typeof x !== "string") this.n++; });',
    "if (m.id.trim() === undefined) this.only.take({ id: m.id, n: this.limit });",
    "try { return; } finally { this.n++; }",
  ])("is harmless in %s", (statements) => {
    expect(reasons(statements, "const DEBUG: boolean = false; function create() { return { n: 0 }; }")).toBe("");
  });

  const refusalsOf = (test: string): readonly string[] =>
    codesOf(
      `private readonly hooks = new Map<string, () => void>(); private readonly list: (() => void)[] = [];
       private readonly record: Record<string, () => void> = {}; private readonly store = new Store();
       private readonly levels = new Map([["low", 1]]);
       @On() run(m: { key: string; type: string }): void { this.store.add(m.key); ${test} this.store.add(m.key); }`,
      '{ main: { by: "key", into: 3 } }',
      `export class Store { private counts = new Map<string, number>(); private step = 1;
         add(key: string): void { this.counts.set(key, (this.counts.get(key) ?? 0) + this.step); } }`,
    );

  it.each([
    "if (this.hooks.get(m.type))",
    "for (const hook of this.hooks.values())",
    "for (const hook of Object.values(this.record))",
    "for (const hook of this.list.slice().filter(() => m.type !== ''))",
  ])("is dead behind an empty collection of the role in %s", (test) => {
    expect(refusalsOf(test)).toEqual([]);
  });

  it("remains the reported cause after the role has lost its helpers", () => {
    expect(refusalsOf("if (this.levels.get(m.type) === null)")).toEqual(["RVN315"]);
  });
});
