import { openInMemory } from "../../../support/openInMemory.ts";
import { readProtocol } from "../../../../plugin/frontend/read/readProtocol.ts";
import { analysed } from "../analysed.ts";

const opaqueIn = (lines: readonly string[]): readonly string[] => lines.filter((line) => line.startsWith("opaque"));

test("an identity function yields its argument", () => {
  const lines = analysed(
    `private readonly seen = new Set<string>();
     @On() h(m: { id: string }): void { this.seen.add(idOf(m.id)); }`,
    "const idOf = (text: string): string => text;",
  );
  expect(lines).toEqual(["add seen[m.id]"]);
});

test("an overloaded function is analysed by its implementation", () => {
  const lines = analysed(
    `@On() h(m: { id: string }): void { if (half(2) > 0) this.only.take({ id: m.id, n: half("x") }); }`,
    `function half(x: number): number;
     function half(x: string): number;
     function half(x: number | string): number { return typeof x === "number" ? x / 2 : x.length / 2; }`,
  );
  expect(opaqueIn(lines)).toEqual([]);
  expect(lines[0]).toMatch(/^send Other\.take to only /);
});

test("a namespace import resolves to the exports of its module", () => {
  const protocol = readProtocol(
    openInMemory({
      "quorum.ts": "export const EXTRA = 1; export function of(n: number): number { return n / 2 + EXTRA; }",
      "index.ts": 'export * as quorum from "./quorum.ts";',
      "protocol.ts": `import { On, Role } from "riven";
        import { quorum } from "./index.ts";
        import * as q from "./quorum.ts";
        @Role() export class Node {
          private n = 0;
          @On() h(m: { id: string }): void { this.n = quorum.of(q.EXTRA); }
        }`,
    }),
  );
  expect(protocol.roles[0]?.handlers[0]?.body?.opaque).toEqual([]);
});

const RULES = `const RULES = { low: { max: 1, of: [1] }, high: { max: 2, of: [2] } };
const TABLE = new Map([["low", { max: 1 }]]);
const ZERO = { a: 0, b: 0 };`;

test.each([
  ["const rule = RULES.low; this.n = rule.max;"],
  ["this.n = (m.id === 'x' ? RULES.low : RULES.high).max;"],
  ["this.n = TABLE.get(m.id)?.max ?? 0;"],
  ["const { max } = TABLE.get(m.id) ?? RULES.low; this.n = max;"],
  ["for (const [name, { max }] of Object.entries(RULES)) if (name === m.id) this.n = max;"],
  ["this.kept.set(m.id, { ...(this.kept.get(m.id) ?? ZERO), a: 1 });"],
  ["this.n = Object.values(RULES).reduce((sum, rule) => sum + rule.max, 0);"],
  ["this.n = maxOf(RULES.low);"],
  ["this.kept.set(m.id, ZERO);"],
  ["for (const rule of Object.values(RULES)) this.rules.set(m.id, rule);"],
  ["const rule = TABLE.get(m.id); if (rule) this.rules.set(m.id, rule);"],
  ["this.rules.set(m.id, { ...RULES.low });"],
  ["this.kept.set(m.id, this.kept.get(m.id) ?? ZERO);"],
])("an object of a module may be read or stored: %s", (statement) => {
  expect(opaqueIn(analysed(BODY(statement), `${RULES} ${HELPERS}`))).toEqual([]);
});

test.each([
  ["this.kept.set(m.id, ZERO); const kept = this.kept.get(m.id); if (kept) kept.a += 1;"],
  ["this.kept.set(m.id, ZERO); const kept = this.kept.get(m.id); if (kept) kept[m.id === 'x' ? 'a' : 'b'] = 1;"],
  ["this.kept.set(m.id, ZERO); Object.assign(this.kept.get(m.id) ?? {}, { a: 1 });"],
  ["this.kept.set(m.id, ZERO); const kept = this.kept.get(m.id); if (kept) delete (kept as { b?: number }).b;"],
  ["const zero = ZERO; zero.a += 1;"],
  ["RULES.low.max = 3;"],
  ["[RULES.low.max] = [3];"],
  ["for (const rule of Object.values(RULES)) rule.max++;"],
  ["this.rules.set(m.id, { ...RULES.low }); this.rules.get('x')?.of?.push(1);"],
  ["TABLE.forEach((rule) => this.rules.set(m.id, rule)); for (const rule of this.rules.values()) rule.max++;"],
  ["raise(RULES.low);"],
])("an object of a module may not be modified: %s", (statement) => {
  expect(opaqueIn(analysed(BODY(statement), `${RULES} ${HELPERS}`))).not.toEqual([]);
});

const HELPERS = `const maxOf = (rule: { max: number }): number => rule.max;
function raise(rule: { max: number }): void { rule.max += 1; }`;

function BODY(statement: string): string {
  return `private n = 0;
    private readonly kept = new Map<string, { a: number; b: number }>();
    private readonly rules = new Map<string, { max: number; of?: number[] }>();
    @On() h(m: { id: string }): void { ${statement} }`;
}

const QUEUES = `private readonly waiting = new Map<string, { op: string; n: number }[]>();
  private readonly busy = new Map<string, { op: string; n: number }>();`;

test("an immutable object may be stored in two places", () => {
  const lines = analysed(`${QUEUES}
    @On() h(m: { id: string }): void {
      const job = this.waiting.get(m.id)?.shift();
      if (job !== undefined) this.busy.set(m.id, job);
      const made = { op: m.id, n: 1 };
      this.waiting.get(m.id)?.push(made);
      this.busy.set(m.id, made);
    }`);
  expect(opaqueIn(lines)).toEqual([]);
});

const inexactIn = (lines: readonly string[]): readonly string[] => lines.filter((line) => line.startsWith("inexact"));

test.each([
  ["here", "const job = this.busy.get(m.id); if (job) job.n++;", "h"],
  ["in another handler", "", "g"],
])("an object in two places that is modified %s makes a handler inexact", (_, statement, handler) => {
  const lines = analysed(
    `${QUEUES}
    @On() h(m: { id: string }): void {
      const job = this.waiting.get(m.id)?.shift();
      if (job !== undefined) this.busy.set(m.id, job);
      ${statement}
    }
    @On() ${handler === "g" ? "g" : "other"}(m: { id: string }): void {
      for (const jobs of this.waiting.values()) for (const job of jobs) ${handler === "g" ? "job.n = 0" : "job.op.at(0)"};
    }`,
    "",
    handler,
  );
  expect(inexactIn(lines)).not.toEqual([]);
});

test("an element may be removed from a list of objects", () => {
  const lines = analysed(`private readonly lists = new Map<string, { n: number }[]>();
    @On() h(m: { id: string; n: number }): void {
      const list = this.lists.get(m.id) ?? [];
      list.push({ n: m.n });
      if (list.length > 3) list.shift();
      this.lists.set(m.id, list);
    }`);
  expect(opaqueIn(lines)).toEqual([]);
});

const RECURSIVE = `interface Tree { readonly weight: number; readonly children?: readonly Tree[] }
const weigh = (tree: Tree): number => tree.weight + (tree.children ?? []).reduce((sum, child) => sum + weigh(child), 0);
function isEven(n: number): boolean { return n === 0 || isOdd(n - 1); }
function isOdd(n: number): boolean { return n !== 0 && isEven(n - 1); }
function collect(tree: Tree, into: number[]): void { into.push(tree.weight); tree.children?.forEach((child) => collect(child, into)); }
function add(set: Set<string>, tree: Tree): void { set.add(String(tree.weight)); tree.children?.forEach((child) => add(set, child)); }`;

test.each([["this.n = weigh(m.tree);"], ["if (isEven(m.tree.weight)) this.n = 1;"]])(
  "pure recursion is exact: %s",
  (statement) => {
    const lines = analysed(`private n = 0; @On() h(m: { id: string; tree: Tree }): void { ${statement} }`, RECURSIVE);
    expect(opaqueIn(lines)).toEqual([]);
  },
);

test.each([
  ["const all: number[] = []; collect(m.tree, all); this.n = all.length;"],
  ["add(this.set, m.tree);"],
  ["this.again(m.tree);"],
])("recursion with effects is inexact: %s", (statement) => {
  const lines = analysed(
    `private n = 0; private readonly set = new Set<string>();
     private again(tree: Tree): void { this.n += 1; for (const child of tree.children ?? []) this.again(child); }
     @On() h(m: { id: string; tree: Tree }): void { ${statement} }`,
    RECURSIVE,
  );
  expect(opaqueIn(lines)).toEqual([]);
  expect(inexactIn(lines)).not.toEqual([]);
});

test("`splice` on state returns a list of its elements", () => {
  const lines = analysed(
    `private readonly log: { readonly id: string; readonly n: number }[] = [];
     @On() h(m: { id: string }): void {
       if (this.log.length > 2) this.only.take({ id: m.id, all: this.log.splice(0, 3).map(({ id }) => id) });
     }`,
  );
  expect(opaqueIn(lines)).toEqual([]);
  expect(lines.find((line) => line.startsWith("clear log"))).toBeDefined();
});

test.each([
  ["(this.waiting.get(m.id) ?? []).forEach((one) => this.others.at(one.op).take({ id: m.id }));"],
  ["const all = this.waiting.get(m.id) ?? []; all.forEach((one) => this.others.at(one.op).take({ id: m.id }));"],
  ["this.waiting.get(m.id)?.forEach((one) => this.others.at(one.op).take({ id: m.id }));"],
  ["for (const one of this.waiting.get(m.id) ?? []) this.others.at(one.op).take({ id: m.id });"],
])("a loop over an optional list has one effect: %s", (statement) => {
  const lines = analysed(`${QUEUES} @On() h(m: { id: string }): void { ${statement} }`);
  expect(lines.filter((line) => line.startsWith("send "))).toHaveLength(1);
  expect(opaqueIn(lines)).toEqual([]);
});

test("an object of a module is module state if a helper in another folder modifies it", () => {
  const protocol = readProtocol(
    openInMemory({
      "../lib/raise.ts": "export function raise(kept: { a: number }): void { kept.a += 1; }",
      "protocol.ts": `import { On, Role } from "riven";
        import { raise } from "../lib/raise.ts";
        const ZERO = { a: 0 };
        @Role() export class Node {
          private readonly kept = new Map<string, { a: number }>();
          @On() h(m: { id: string }): void { this.kept.set(m.id, ZERO); }
          @On() g(m: { id: string }): void { const kept = this.kept.get(m.id); if (kept) raise(kept); }
        }`,
    }),
  );
  expect(protocol.roles[0]?.handlers[1]?.body?.opaque).not.toEqual([]);
});
