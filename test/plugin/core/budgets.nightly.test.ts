/** Code that is too long for an exact analysis must still be summarised, and must hide no access. */
import { choose, refine } from "../../../plugin/core/domain/choices.ts";
import { ALWAYS, narrowed, type Guard } from "../../../plugin/core/domain/guard.ts";
import { Heap } from "../../../plugin/core/domain/heap.ts";
import { Terms } from "../../../plugin/core/domain/terms.ts";
import { NULL, NULLISH, pointerTo } from "../../../plugin/core/domain/types.ts";
import type { Value } from "../../../plugin/core/domain/values.ts";
import type { Term } from "../../../plugin/model/term.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { checkFixture } from "../../support/fixtures.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { codesOf, serverFixture } from "../../support/serverFixture.ts";
import { isStopped } from "../../support/startedProtocol.ts";

const BY_KEY = '{ main: { by: "key", into: 3 } }';
/** Calls the export `set` under a binding, with which it can construct the role. */
const CALL_SET = `const BINDING = Symbol.for("riven.binding");
  globalThis[BINDING] = { peers: () => [] }; try { protocol.set?.(); } finally { globalThis[BINDING] = undefined; }`;
const repeat = (count: number, text: (i: number) => string): string =>
  Array.from({ length: count }, (_, i) => text(i)).join("\n");

it.each([
  ["m.key", []],
  ["sum > 0 ? m.key : m.other", [expect.stringMatching(/^RVN30/)]],
])("summarises a handler with too many dependences that writes under `%s`", (key, codes) => {
  const members = `private lists = new Map<string, number[]>();
    @On() put(m: { key: string; other: string }): void {
      const list = this.lists.get(m.key); let sum = 0;
      if (list !== undefined) { ${repeat(300, () => "for (const x of list) sum += x + list.length * list[0]! * list[1]!;")} }
      this.lists.set(${key}, [sum]);
    }`;
  const { protocol, errors } = checkFixture(serverFixture(members, BY_KEY));
  expect(protocol.roles.at(-1)?.handlers[0]?.body?.inexact).toMatchObject([
    { why: expect.stringContaining("more loops") as string },
  ]);
  expect(errors.map(({ code }) => code)).toEqual(codes);
});

describe("a condition that V8 can make true", () => {
  const long = `function long(n: number): number { ${repeat(1500, () => "n += 1;")} return n; }`;

  it.each([
    [
      "a static that unanalysed code sets",
      "export function set() { Reflect.apply(() => { Server.on = true; }, null, []); }",
      "",
      "Server.on",
    ],
    [
      "a constant that unanalysed code changes through an instance of the role",
      "export function set() { Reflect.apply(() => { new Server().settings.on = true; }, null, []); }",
      "",
      "SETTINGS.on",
    ],
    [
      "such a constant, if a factory creates the instance",
      `const make = <T>(type: new () => T) => new type();
      export function set() { Reflect.apply(() => { make(Server).settings.on = true; }, null, []); }`,
      "",
      "SETTINGS.on",
    ],
    [
      "a prototype that a long function extends",
      `${long} class H { declare on?: boolean } export const set = () => { long(0); H.prototype.on = true; };`,
      "",
      "new H().on",
    ],
    [
      "two draws of a function that is called often",
      `${long} function coin() { return Math.random() > 0.5; }`,
      `long(0); ${repeat(18, () => "coin();")} const x = coin(), y = coin();`,
      "x ? !y : false",
    ],
    [
      "a constant that such a function reads after a change",
      `${long} const C = { on: false }; function get() { return C.on; }
      function load() { long(0); ${repeat(18, () => "get();")} C.on = true; return get(); } const ON = load();`,
      "",
      "ON",
    ],
  ])("is not dead if it tests %s", (_, top, statements, condition) => {
    const members = `static on = false; readonly settings = SETTINGS; private seen = new Set<string>();
      @On() put(m: { key: string; other: string }): void { ${statements} this.seen.add((${condition}) ? m.other : m.key); }`;
    const fixture = serverFixture(members, BY_KEY, `const SETTINGS = { on: false }; ${top}`);
    expect(isStopped(fixture, CALL_SET)).toBe(true);
  });
});

it("refines a choice whose alternatives share their parts without visiting each path", () => {
  const terms = new Terms({ file: "", start: 0, end: 0, line: 1, column: 1, endLine: 1, endColumn: 1 });
  const type = pointerTo(new Heap().object("entry", "record", "module"));
  const unknown = (): Term => terms.opaque("a value", []);
  const object = (): Value => ({ kind: "data", term: unknown(), ...type });
  let value = object();
  for (let level = 0; level < 50; level += 1)
    value = choose(terms, unknown(), choose(terms, unknown(), object(), value), value);
  expect(refine(terms, ALWAYS, value) === value).toBe(true);
});

it("keeps the facts of a long guard apart from those of its extensions", () => {
  const subjects = Array.from({ length: 40 }, () => ({}));
  const guards = [ALWAYS];
  for (const subject of subjects) guards.push(narrowed(guards.at(-1) ?? ALWAYS, subject, NULLISH));
  guards.forEach((guard, length) => {
    const extended = subjects.reduce<Guard>((one, subject) => narrowed(one, subject, NULL), guard);
    expect(subjects.map((one) => extended.facts.get(one))).toEqual(subjects.map(() => NULL));
    expect(subjects.map((one) => guard.facts.get(one))).toEqual(
      subjects.map((_, i) => (i < length ? NULLISH : undefined)),
    );
  });
});

describe("nested loops", () => {
  const codesFor = (statements: string): readonly string[] =>
    codesOf(
      `private seen = new Map<string, number>(); @On() put(m: { key: string; other: string; n: number }): void { ${statements} }`,
      BY_KEY,
    );

  it("do not double the work at each level", () => {
    const loops = repeat(16, (i) => `for (let i${String(i)} = 0; i${String(i)} < m.n; i${String(i)}++)`);
    expect(codesFor(`let sum = 0; ${loops} sum += 2; this.seen.set(m.key, sum);`)).toEqual([]);
  });

  it.each([
    ["starts as a string", 'let x: any = i > 0 ? "a" : 0; for (let j = 0; j < m.n; j++) x = x + 1;'],
    ["becomes a string", 'let x: any = 0; for (let j = 0; j < m.n; j++) x = i > 0 && x > 3 ? "a" : x + 1;'],
  ])("notice a counter that %s in a later iteration of the outer loop", (_, inner) => {
    const write = 'this.seen.set(typeof x === "string" ? m.other : m.key, 1);';
    expect(codesFor(`for (let i = 0; i < m.n; i++) { ${inner} ${write} }`)).toEqual([expect.stringMatching(/^RVN30/)]);
  });
});

it("stops following a long recursion that is opaque, and reports only its cause", () => {
  const top = `function walk(n: number): number { ${repeat(1500, () => "n += 1;")} Reflect.ownKeys({}); return n > 9 ? n : walk(n); }`;
  const members =
    "private seen = new Map<string, number>(); @On() put(m: { key: string }): void { this.seen.set(m.key, walk(0)); }";
  expect(codesOf(members, BY_KEY, top)).toEqual(["RVN315"]);
});

// No store may multiply the alternatives for the object's place by the number of its conditions.
it("follows an object that many nested conditions store", () => {
  const stores = Array.from(
    { length: 14 },
    (_, i) =>
      `if (m.a > ${String(i)}) if (m.b > ${String(i)}) if (m.c > ${String(i)}) this.rows.set("${String(i)}", row);`,
  );
  const members = `private readonly rows = new Map<string, { n: number }>();
    @Ask() put(m: { a: number; b: number; c: number }): number { const row = { n: 0 }; ${stores.join(" ")} return ++row.n; }`;
  const { "protocol.ts": source = "" } = serverFixture(members, "{}").files;
  const { protocol } = compileProject(openInMemory({ "protocol.ts": source }), { emit: false, precise: true });
  expect(protocol.roles.find(({ external }) => !external)?.handlers[0]?.body?.opaque).toEqual([]);
});
