/** Logs constrain no plan, unless something flows back from them. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import {
  codesOf,
  COUNT,
  expectTwins,
  expectServiceVerified,
  type Service,
  type Twins,
} from "../../../support/keyedService.ts";

afterAll(removeScratchFolder);

const child = (logger: string): Service => ({
  top: `import { pino } from "pino"; export const log = ${logger};`,
  fields: "private readonly log = log.child({ role: 1 });",
  body: `${COUNT} this.log.info(this.counts.size); return 0;`,
});

const logged = (callback: string): Service => ({
  fields: "private readonly stats = { hits: 0 };",
  body: `${COUNT} this.stats.hits++; return await Promise.reject(new Error("lost")).catch(${callback});`,
});

const labelled = (text: string, use: string): Service => ({
  top: `class Label { n = 0; constructor(readonly own: Map<string, number>) {} toString(): string { return ${text}; } toJSON(): string { return ${text}; } }`,
  body: `${COUNT} const label = new Label(${text.includes("own") ? "this.counts" : "new Map()"}); ${use}`,
});

it.each<Twins>([
  ["a field with the result of a sink", child("sink(pino())"), child("pino()"), "RVN122"],
  [
    "a callback that only logs",
    logged('(e) => console.error("failed", e, this.stats)'),
    logged("(e) => (console.error(e), String(this.stats.hits))"),
    "RVN301",
  ],
  [
    "a log of an instance",
    labelled("String(this.n)", "console.log(m.k, label, () => 0); return 0;"),
    labelled("String(this.n)", "console.log(m.k, { toString: () => String(this.counts.clear()) }); return 0;"),
    "RVN315",
  ],
])("accepts %s, and reports its twin", expectTwins);

it.each([
  [
    "injected-console",
    {
      fields: "constructor(private readonly log: { info(text: string): void } = console) {}",
      body: `${COUNT} if (m.k === String(m.n).repeat(99)) this.log.info(m.k); return 0;`,
    },
  ],
])("verifies the rewrite of %s", expectServiceVerified);

it.each([
  ["nothing else", "", "0", []],
  ["a handler", "", "SEEN.length", ["RVN315"]],
  ["the constructor", "private readonly seen = SEEN.length;", "this.seen", ["RVN315"]],
])("checks a sink in a field whose code changes a table that %s reads", (_, field, result, codes) => {
  const top = `const SEEN: string[] = [];
    class Audit { note(text: string): void { SEEN.push(text); } }`;
  const fields = `${field} private readonly audit = sink(new Audit());`;
  expect(codesOf({ top, fields, body: `${COUNT} this.audit.note(m.k); return ${result};` })).toEqual(codes);
});

it("accepts `console.time` as a sink", () => {
  const top = "const terminal: any = console;";
  expect(codesOf({ top, body: `terminal.time(m.k); ${COUNT} terminal.timeEnd(m.k); return 0;` })).toEqual([]);
});
