import type { Role } from "../../../../plugin/model/index.ts";
import { compileInAnyOrder } from "../../../support/compileInAnyOrder.ts";
import { verifySystem, type Workload } from "../../../../tools/verify/index.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { loadGenerated } from "../../../support/generatedClients.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { planOf, tryNextSteps } from "../../../../plugin/editor/engine/nextSteps.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { printPredictors } from "../../../../plugin/model/predictor.ts";
import { diagnoseReport } from "../../../../tools/build/diagnoseReport.ts";
import { planSteps } from "../../../../plugin/editor/engine/planSteps.ts";
import { applyEdits } from "../../../../plugin/diagnostics/applyEdits.ts";
import { inferRewrites } from "../../../../plugin/planner/inferRewrites.ts";

afterAll(removeScratchFolder);

interface Program {
  /** The body of the handler `vote`. */
  readonly body: string;
  readonly head?: string;
  readonly members?: string;
  readonly top?: string;
  readonly plan?: string;
}

const HEAD = "@On() vote(m: Vote, from: Ref<Client>): void";
const front = (predictor: string): string => `front: { ahead: { vote: ${predictor} }, into: 2 }`;
const FRONT = front("(m) => check(m.id)");
const OTHER = front("(m) => p.other(m.id)");

function compile({ body, head = HEAD, members = "", top = "", plan = FRONT }: Program) {
  const files = {
    "protocol.ts": `import { Ask, Durable, On, pure, Role, type Ref } from "riven";
      export const check = pure((text: string): boolean => text.length % 2 === 1);
      export interface Vote { id: string; view: number; list: { mac: string }[] }
      @Role({ external: true }) export abstract class Client { abstract told(m: { value: unknown }): void }
      ${top}
      @Role() export class Node {
        private view = 0;
        ${members}
        ${head} { ${body} }
        @On() next(): void { this.view = 1 - this.view; }
      }`,
    "riven.plan.ts": `import { plan } from "riven"; import * as p from "./protocol.ts"; import { check, Node } from "./protocol.ts";
      const LOCAL = 1;
      export default plan(Node, { ${plan} });`,
  };
  const result = compileInAnyOrder(openInMemory(files));
  return { files, result, errors: result.diagnostics.filter(({ severity }) => severity === "error") };
}

const EMPTY_REPORT = { workloads: [], runs: 1, steps: 1, unfinishedRuns: 0, caveats: [], skipped: [], inputs: [] };

let programs = 0;

async function verify(program: Program) {
  const { files, result, errors } = compile(program);
  expect(errors.map(({ message, label }) => [message, label])).toEqual([]);
  const fixture = { name: `ahead-${String(programs++)}`, files };
  const { workloads, rewritten } = await loadGenerated(fixture, { ...result, schema: result.schema, errors });
  const { violations, coverage, reach } = verifySystem({
    ...(workloads[0] as Workload),
    rewritten,
    seeds: 10,
    faults: true,
  });
  const warnings = diagnoseReport({ ...EMPTY_REPORT, reach }, result).map(({ code }) => code);
  return { violations: violations.length, warnings, ...coverage.channels };
}

const tell = (value: string): string => `from.told({ value: ${value} });`;

const WRITTEN: { readonly [name: string]: Program } = {
  "in a batch, of which it skips some": {
    body: `for (const { mac } of m.list) { if (this.view > 0 || mac === "") continue; ${tell("check(mac)")} }`,
    plan: front(
      '(m) => { let i = 0; while (i < m.list.length) { const { mac } = m.list[i++]!; if (mac !== "") check(mac); } }',
    ),
  },
  "after an await, with separate parameters": {
    head: '@Ask({ parameters: ["id", "n"] }) async vote(id: string, n: number): Promise<boolean>',
    body: "await new Promise((resolve) => setTimeout(resolve, 1)); return check(id + n);",
    plan: front("function (id, n) { check(id + n); }"),
  },
  "behind a listener, in opaque code": {
    members: "private readonly listeners = new Proxy([(m: Vote, id: string) => check(id + m.id)], {});",
    body: tell("this.listeners.map((listener) => listener(m, from.id))"),
    plan: front("(m: p.Vote, from) => check(from.id + m.id)"),
  },
  "with constants, a helper and the library": {
    top: `export enum Kind { Vote = "v" } export const SALTS = new Map([["a", "x"]]); export const TAG = "t";
      export function textOf({ list }: Vote): string { return list.map(({ mac }) => mac).join(); }`,
    body: tell('check(JSON.stringify(Kind.Vote + SALTS.get("a") + TAG + textOf(m)))'),
    plan: front('(m) => check(JSON.stringify(p.Kind.Vote + p.SALTS.get("a") + p.TAG + p.textOf(m)))'),
  },
  "with an argument of the constructor": {
    members: "constructor(private readonly salt: string) {}",
    body: tell("check(this.salt + m.id)"),
    plan: "front: { ahead: (salt) => ({ vote: (m) => check(salt + m.id) }), into: 2 }",
  },
  "although the predictor changes its message, and then throws": {
    body: tell("[check(m.id), m]"),
    plan: front('(m) => { check(m.id); m.id += "!"; m.list.length = 0; throw new Error("late"); }'),
  },
  "of a function with a cache": {
    top: `function cached(create: (id: string) => number) {
        const known = new Map<string, number>();
        return (id: string) => known.set(id, known.get(id) ?? create(id)).get(id);
      }
      const keyOf = cached((id) => id.length); export const other = pure((id: string): boolean => keyOf(id) === 1);`,
    body: tell("other(m.id)"),
    plan: OTHER,
  },
  "that takes and returns a typed array": {
    top: "export const other = pure((values: Int16Array): Float32Array => Float32Array.from(values, (x) => x / 3));",
    body: tell("other(Int16Array.of(m.id.length)).join()"),
    plan: front("(m) => p.other(Int16Array.of(m.id.length))"),
  },
  "in front of partitions": {
    members: "private readonly seen = new Set<string>();",
    body: `${tell("this.seen.has(m.id)")} if (check(m.id)) this.seen.add(m.id);`,
    plan: `${FRONT}, votes: { moves: ["vote"], by: "id", into: 2 }`,
  },
};

async function expectHits(program: Program): Promise<void> {
  const { violations, predicted, unpredicted, warnings } = await verify(program);
  expect({ violations, unpredicted, warnings }).toEqual({ violations: 0, unpredicted: 0, warnings: [] });
  expect(predicted).toBeGreaterThan(0);
}

it.each(Object.entries(WRITTEN))("a front supplies every call %s", (_, program) => expectHits(program));

function suggestionFor(program: Program): string {
  const role = compile({ ...program, plan: "main: {}" }).result.protocol.roles[1] as Role;
  return printPredictors(role.predictors ?? []);
}

const SUGGESTED: { readonly [name: string]: Program } = {
  "behind a test of the state": { body: `if (this.view > 0) return; ${tell("check(from.id + m.id)")}` },
  "on the rest of a pattern": { body: `const { id, ...rest } = m; ${tell("check(JSON.stringify(rest))")}` },
  "in a loop": {
    body: `for (const { mac } of m.list) { if (mac === "") continue; if (this.view === 0) ${tell("check(mac)")} }`,
  },
  "in a method": {
    members: "#valid({ id }: Vote): boolean { return this.view === 0 && check(id); }",
    body: tell("[this.#valid(m), m.list.every(({ mac }) => check(mac))]"),
  },
  "in one variant": {
    head: '@On() vote(m: { kind: "a"; id: string } | { kind: "b" }, from: Ref<Client>): void',
    body: `switch (m.kind) { case "a": ${tell("check(m.id)")} break; default: this.view = 0; }`,
  },
};

it.each(Object.entries(SUGGESTED))("the compiler writes the predictor of a call %s", (_, program) =>
  expectHits({ ...program, plan: `front: { ahead: ${suggestionFor(program)}, into: 2 }` }),
);

it("keeps the tests of the message in a predictor, and omits the calls that need the state", () => {
  const body = `if (m.view > 9) return; if (this.view > 0) return; ${tell("[check(m.id), check(m.id + this.view)]")}`;
  expect(suggestionFor({ body })).toBe("{ vote: (m) => { if (!(m.view > 9)) { check(m.id); } } }");
});

const MISSED: { readonly [name: string]: Program } = {
  "changes the operand first": { body: `Object.assign(m, { id: m.id + "!" }); ${tell("check(m.id)")}` },
  "gets its own operand back": {
    top: "export const other = pure((m: Vote) => m.list);",
    body: tell("other(m) === m.list"),
    plan: front("(m) => p.other(m)"),
  },
  "catches the function's error": {
    top: "export const other = pure((id: string): number => { throw new RangeError(id); });",
    body: `try { other(m.id); } catch (error) { ${tell("error instanceof RangeError")} }`,
    plan: OTHER,
  },
};

it.each(Object.entries(MISSED))("a handler that %s computes for itself, with a warning", async (_, program) => {
  const { violations, predicted, unpredicted, warnings } = await verify(program);
  expect({ violations, predicted, warnings }).toEqual({ violations: 0, predicted: 0, warnings: ["RVN264"] });
  expect(unpredicted).toBeGreaterThan(0);
});

const SHARED = `export const LIST = [{ n: 1 }]; export let count = 0; export function bump() { return ++count; }
  export function grow() { const list = LIST; list.push({ n: 2 }); } export class Box { open() {} }`;

it.each([
  ["console.log(m)", "console.log"],
  ["p.bump()", "p.bump"],
  ["p.grow()", "p.grow"],
  ["[1].forEach(p.bump)", "p.bump"],
  ["check(String(p.count))", "p.count"],
  ["const list = p.LIST; list.pop()", "p.LIST"],
  ["p.LIST.forEach((item) => item.n++)", "p.LIST"],
  ["for (const item of p.LIST) item.n++", "p.LIST"],
  ["Object.values(p).length", "p"],
  ["new p.Box()", "p.Box"],
  ["from.told({ value: 1 })", "from.told"],
  ["setTimeout(() => 0)", "setTimeout"],
  ["check(String(Math.random()))", "Math.random()"],
  ["check(String(LOCAL))", "LOCAL"],
  ["void (async () => 0)()", "async"],
])("a predictor with `%s` is refused", (statement, place) => {
  const plan = front(`(m, from) => { check(m.id); ${statement}; }`);
  const { errors, files } = compile({ top: SHARED, body: tell("check(m.id)"), plan });
  const refusals = errors.map(({ code, span }) => [code, files["riven.plan.ts"].slice(span.start, span.end)]);
  expect(refusals).toEqual([["RVN260", place]]);
});

it.each([
  ["has no pure call", front("(m) => m.id"), "RVN260"],
  ["is a list", 'front: { ahead: ["check"] }', "RVN410"],
  ["is not inline", front("check"), "RVN410"],
  ["names no message", "front: { ahead: { veto: () => check('') } }", "RVN450"],
  ["reads a column that the message lacks", front("(m) => check(m.name)"), "RVN100"],
])("a predictor that %s is refused", (_, plan, code) => {
  expect(compile({ body: tell("check(m.id)"), plan }).errors.map((error) => error.code)).toEqual([code]);
});

it.each([
  [
    "reads a table that other code fills",
    "const KEYS = new Set<string>(); export function admit(id: string) { KEYS.add(id); } export const other = pure((id: string) => KEYS.has(id));",
  ],
  ["reads the clock", "export const other = pure((id: string) => id.length < Date.now());"],
  [
    "hides a drawn secret in a closure",
    "const create = (salt: number) => (id: string) => id + salt; export const other = pure(create(Math.random()));",
  ],
])("a function that %s is refused", (_, top) => {
  expect(compile({ top, body: tell("other(m.id)"), plan: OTHER }).errors.map(({ code }) => code)).toContain("RVN260");
});

/** Each declares `secret()`, whose result differs between processes in a way that no digest shows. */
const HIDDEN_SECRETS = {
  "a record's method":
    "const make = (n: number) => ({ get: () => n }); const box = make(draw()); const secret = () => box.get();",
  "a table of closures":
    "const make = (n: number) => () => n; const all = [make(draw())]; const secret = () => all[0]!();",
  "a static field":
    "class Keys { static #n = draw(); static get() { return Keys.#n; } } const secret = () => Keys.get();",
  "a namespace": "namespace Keys { export const n = draw(); } const secret = () => Keys.n;",
  "a variable that the module assigns": "let n = 0; n = draw(); const secret = () => n;",
  "a variable that the first call assigns": "let n: number | undefined; const secret = () => (n ??= draw());",
  "a closure that the first call fills":
    "const lazy = () => { let n = 0; return () => (n ||= draw()); }; const secret = lazy();",
  "a cache that the module fills":
    "const keys = new Map<string, number>(); keys.set('a', draw()); const secret = () => keys.set('b', 1).get('a');",
  "a callback of the library":
    "const make = () => { const all = [0].map(() => draw()); return () => all[0]; }; const secret = make();",
  "a weak map": "const id = {}; const keys = new WeakMap([[id, draw()]]); const secret = () => keys.get(id);",
  "the process": "const secret = () => process.pid;",
};

it.each(Object.entries(HIDDEN_SECRETS))("a function with a secret in %s is refused", (_, declarations) => {
  const top = `import { freemem as draw } from "node:os"; ${declarations}
    export const other = pure((id: string): string => id + String(secret()));`;
  const { errors } = compile({ top, body: tell("other(m.id)"), plan: OTHER });
  expect(errors.filter(({ code }) => code === "RVN260").map(({ label }) => label)).toEqual([
    expect.stringContaining("cannot compare"),
  ]);
});

it("compares a drawn constant of plain data, however it was computed", () => {
  const { result, errors } = compile({
    top: `class Vault { readonly #n = Math.random(); read() { return this.#n; } }
      export const KEYS = { all: new Map([["a", [new Vault().read()]]]) };
      export const other = pure((id: string): string => id + String(KEYS.all.size));`,
    body: tell("other(m.id)"),
    plan: OTHER,
  });
  expect(errors).toEqual([]);
  expect(result.files.find(({ path }) => /front\.ts$/i.test(path))?.text).toContain("captured: [KEYS]");
});

it("refuses a front for a component that has a coordinator", () => {
  const { errors } = compile({
    members: "private readonly seen = new Set<string>();",
    body: `${tell("[this.view, this.seen.has(m.id)]")} if (check(m.id)) this.seen.add(m.id);`,
    plan: `${FRONT}, main: { by: { vote: "id" }, into: 2 }`,
  });
  expect(errors.map(({ code }) => code)).toEqual(["RVN261"]);
});

it("offers the front in the editor and in `riven explain`", () => {
  const { protocol } = compile({ body: tell("check(m.id)"), plan: "main: {}" }).result;
  const role = protocol.roles[1] as Role;
  const steps = [
    ...tryNextSteps(protocol, role, { ...planOf([], role), isUnordered: true }, ({ kind }) => kind === "ahead"),
  ];
  expect(steps.map(({ component }) => component?.ahead?.handlers)).toEqual([["vote"]]);
  expect(inferRewrites(protocol)[0]?.ahead.map(({ name }) => name)).toEqual(["check"]);
});

it("writes a plan with the predictor and its imports, as a step in the editor", () => {
  const source = compile({
    head: "@Ask() vote(m: Vote): boolean",
    body: "return check(m.id + m.view) && this.view > 0;",
  }).files["protocol.ts"].replace("@On() next", "@Ask() next");
  const open = openInMemory({ "protocol.ts": source });
  const result = compileProject(open, { emit: false, precise: true });
  const { file, start } = (result.protocol.roles[1] as Role).nameSpan;
  const step = planSteps(open, result, file, start, {}).find(({ title }) => title.includes("in front of"));
  expect(applyEdits("", step?.edits ?? [])).toContain("ahead: { vote: (m) => { check(m.id + m.view); } }");
});
