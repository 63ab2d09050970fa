import type { Role } from "../../../../plugin/model/index.ts";
import { compileInAnyOrder } from "../../../support/compileInAnyOrder.ts";
import { verifySystem, type Workload } from "../../../../tools/verify/index.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { loadGenerated } from "../../../support/generatedClients.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { planOf, tryNextSteps } from "../../../../plugin/editor/engine/nextSteps.ts";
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
const FRONT = 'front: { ahead: ["check"], into: 2 }';
const OTHER = 'front: { ahead: ["other"], into: 2 }';

function compile({ body, head = HEAD, members = "", top = "", plan = FRONT }: Program) {
  const files = {
    "protocol.ts": `import { Ask, Durable, On, pure, Role, type Ref } from "riven";
      export const check = pure((text: string): boolean => text.length % 2 === 1);
      interface Vote { id: string; view: number; list: { mac: string }[] }
      @Role({ external: true }) export abstract class Client { abstract told(m: { value: unknown }): void }
      ${top}
      @Role() export class Node {
        private view = 0;
        ${members}
        ${head} { ${body} }
        @On() next(): void { this.view = 1 - this.view; }
      }`,
    "riven.plan.ts": `import { plan } from "riven"; import { Node } from "./protocol.ts"; export default plan(Node, { ${plan} });`,
  };
  const result = compileInAnyOrder(openInMemory(files));
  return { files, result, errors: result.diagnostics.filter(({ severity }) => severity === "error") };
}

let programs = 0;

async function verify(program: Program) {
  const { files, result, errors } = compile(program);
  expect(errors.map(({ message, label }) => [message, label])).toEqual([]);
  const fixture = { name: `ahead-${String(programs++)}`, files };
  const { workloads, rewritten } = await loadGenerated(fixture, { ...result, schema: result.schema, errors });
  const { violations, coverage } = verifySystem({ ...(workloads[0] as Workload), rewritten, seeds: 10, faults: true });
  return { violations: violations.length, ...coverage.channels };
}

const tell = (value: string): string => `from.told({ value: ${value} });`;

const PREDICTED: { readonly [name: string]: Program } = {
  "behind a test of the state": { body: `if (this.view > 0) return; ${tell("check(from.id + m.id)")}` },
  "on a field that equals a column": { body: `if (m.view !== this.view) return; ${tell("check(`${this.view}`)")}` },
  "after an await, in a request": {
    head: "@Ask() async vote({ id }: Vote): Promise<boolean>",
    body: "await new Promise((resolve) => setTimeout(resolve, 1)); return check(id);",
  },
  "with separate parameters": {
    head: '@Ask({ parameters: ["id", "n"] }) vote(id: string, n: number): boolean',
    body: "return check(id + n);",
  },
  "on the rest of a pattern": { body: `const { id, ...rest } = m; ${tell("check(JSON.stringify(rest))")}` },
  "in a loop": {
    body: `for (const { mac } of m.list) { if (this.view > 0 || mac === "") continue; ${tell("check(mac)")} }`,
  },
  "in a counted loop": { body: `for (let i = 0; i < m.list.length; i++) ${tell("check(m.list[i]!.mac + i)")}` },
  "in a callback": { body: tell("m.list.filter(() => this.view === 0).every(({ mac }, i) => check(mac + i))") },
  "on a mapped list": { body: tell('check(m.list.map((one) => one.mac).sort().join("/"))') },
  "on a parsed text": {
    body: `let text: string; try { text = JSON.parse('"' + m.id + '"'); } catch { return; } ${tell("check(text)")}`,
  },
  "on the configuration of a durable role with timers": {
    members: `private readonly keys = new Map([["a", "x"]]); @Durable() private ticks = 0;
      constructor() { setInterval(() => this.ticks++, 50); }`,
    body: tell('[this.ticks, check(this.keys.get(m.id) ?? "")]'),
  },
  "in a # method": {
    members: "#valid({ id }: Vote): boolean { return this.view === 0 && check(id); }",
    body: tell("this.#valid(m)"),
  },
  "on a # field": { members: 'readonly #salt = "s";', body: tell("check(this.#salt + m.id)") },
  "through unexported helpers": {
    top: `const SALT = ["s"]; const other = pure((text: string) => ({ text: text + SALT[0] }));
      function textOf({ list }: Vote): string { let text = ""; for (const one of list) text += one.mac; return text; }`,
    body: tell("other(textOf(m))"),
    plan: OTHER,
  },
  "in an object that wraps the message": {
    top: "class Ballot { constructor(private readonly vote: Vote) {} get text() { return this.vote.id; } isValid() { return check(this.text); } }",
    body: tell("(m.list && new Ballot(m)).isValid()"),
  },
  "behind a listener and an interface, in opaque code": {
    top: `interface Keys { verify(text: string): boolean }
      class Salted implements Keys { private readonly salt = "s"; verify(text: string) { return check(this.salt + text); } }
      class Round { constructor(private readonly keys: Keys) {} take(m: Vote) { return this.keys.verify(m.id); } }`,
    members: `private readonly keys: Keys = new Salted(); private round = new Round(this.keys);
      private listener: ((m: Vote) => boolean) | undefined;
      constructor() { this.listen((m) => this.round.take(m)); }
      private listen(listener: (m: Vote) => boolean) { this.listener = listener; }`,
    body: `this.round = new Proxy(new Round(this.keys), {}); ${tell("this.listener?.(m)")}`,
  },
  "in the listener of a helper": {
    top: `class Filter {
        private readonly salt = "s";
        constructor(listen: (listener: (m: Vote) => boolean) => void) { listen((m) => this.take(m)); }
        take(m: Vote) { return check(this.salt + m.id); }
      }`,
    members: `private listener: ((m: Vote) => boolean) | undefined;
      readonly filter = new Filter((listener) => { this.listener = listener; });`,
    body: tell("this.listener?.(m)"),
  },
  "of a function with a cache": {
    top: `function cached(create: (id: string) => number) {
        const known = new Map<string, number>();
        return (id: string) => known.set(id, known.get(id) ?? create(id)).get(id);
      }
      const keyOf = cached((id) => id.length); const other = pure((id: string): boolean => keyOf(id) === 1);`,
    body: tell("other(m.id)"),
    plan: OTHER,
  },
  "in one variant": {
    head: '@On() vote(m: { kind: "a"; id: string } | { kind: "b" }, from: Ref<Client>): void',
    body: `switch (m.kind) { case "a": ${tell("check(m.id)")} break; default: this.view = 0; }`,
  },
  "in front of partitions": {
    members: "private readonly seen = new Set<string>();",
    body: `${tell("this.seen.has(m.id)")} if (check(m.id)) this.seen.add(m.id);`,
    plan: `${FRONT}, votes: { moves: ["vote"], by: "id", into: 2 }`,
  },
};

it.each(Object.entries(PREDICTED))("a front supplies every call %s", async (_, program) => {
  const { violations, predicted, unpredicted } = await verify(program);
  expect({ violations, unpredicted }).toEqual({ violations: 0, unpredicted: 0 });
  expect(predicted).toBeGreaterThan(0);
});

const MISSED: { readonly [name: string]: Program } = {
  "changes the operand first": { body: `Object.assign(m, { id: m.id + "!" }); ${tell("check(m.id)")}` },
  "gets its own operand back": {
    top: "const other = pure((m: Vote) => m.list);",
    body: tell("other(m) === m.list"),
    plan: OTHER,
  },
  "catches the function's error": {
    top: "const other = pure((id: string): number => { throw new RangeError(id); });",
    body: `try { other(m.id); } catch (error) { ${tell("error instanceof RangeError")} }`,
    plan: OTHER,
  },
};

it.each(Object.entries(MISSED))("a handler that %s computes for itself", async (_, program) => {
  const { violations, predicted, unpredicted } = await verify(program);
  expect({ violations, predicted }).toEqual({ violations: 0, predicted: 0 });
  expect(unpredicted).toBeGreaterThan(0);
});

const REFUSED: { readonly [name: string]: Program } = {
  "needs the state": { body: tell("check(m.id + this.view)") },
  "needs a draw": { body: tell("check(m.id + Math.random())") },
  "needs a loop that may not end": {
    top: "export function pad(n: number): string { let text = ''; while (text.length !== n) text += ' '; return text; }",
    body: `if (m.view === this.view) ${tell("check(pad(m.view))")}`,
  },
  "reads a table that other code fills": {
    top: "const KEYS = new Set<string>(); export function admit(id: string) { KEYS.add(id); } const other = pure((id: string) => KEYS.has(id));",
    body: tell("other(m.id)"),
    plan: OTHER,
  },
  "reads the clock": {
    top: "const other = pure((n: number) => n < Date.now());",
    body: tell("other(m.view)"),
    plan: OTHER,
  },
  "hides a drawn secret in a closure": {
    top: "const create = (salt: number) => (id: string) => id + salt; const other = pure(create(Math.random()));",
    body: tell("other(m.id)"),
    plan: OTHER,
  },
};

it.each(Object.entries(REFUSED))("a call that %s is refused", (_, program) => {
  expect(compile(program).errors.map(({ code }) => code)).toContain("RVN260");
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
    const other = pure((id: string): string => id + String(secret()));`;
  const { errors } = compile({ top, body: tell("other(m.id)"), plan: OTHER });
  expect(errors.filter(({ code }) => code === "RVN260").map(({ label }) => label)).toEqual([
    expect.stringContaining("cannot compare"),
  ]);
});

it("compares a drawn constant of plain data, however it was computed", () => {
  const { result, errors } = compile({
    top: `class Vault { readonly #n = Math.random(); read() { return this.#n; } }
      export const KEYS = { all: new Map([["a", [new Vault().read()]]]) };
      const other = pure((id: string): string => id + String(KEYS.all.size));`,
    body: tell("other(m.id)"),
    plan: OTHER,
  });
  expect(errors).toEqual([]);
  expect(result.files.find(({ path }) => /front\.ts$/i.test(path))?.text).toContain("captured: [KEYS]");
});

it("keeps the tests of the message, and runs no helper that has an effect", () => {
  const { result } = compile({
    top: "export function textOf(m: Vote): string { console.log(m); return m.id; }",
    body: `if (m.view > 9 || this.view > 0) return; ${tell("check(textOf(m))")}`,
  });
  const front = result.files.find(({ path }) => /front\.ts$/i.test(path));
  expect(front?.text.replaceAll(/\s+/g, " ")).toContain("vote(m, from) { if (!(m.view > 9)) { check(m.id); } }");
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
  const { protocol } = compile({ body: tell("check(m.id)") }).result;
  const role = protocol.roles[1] as Role;
  const steps = [
    ...tryNextSteps(protocol, role, { ...planOf([], role), isUnordered: true }, ({ kind }) => kind === "ahead"),
  ];
  expect(steps.map(({ component }) => component?.ahead)).toEqual([{ functions: ["check"], handlers: ["vote"] }]);
  expect(inferRewrites(protocol)[0]?.ahead.map(({ name }) => name)).toEqual(["check"]);
});
