/** Logs, assertions and failure reports print the author's objects, which must neither run their code nor throw unnoticed. */
import { execFileSync } from "node:child_process";
import { CONVERSIONS, PRINTED_MEMBERS } from "../../../../plugin/core/operations/conversions.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectCaught, expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 3 } }';
const TOP = `import { sink } from "riven"; import module from "node:assert"; const assert: any = module;
  import { setTimeout as timer } from "node:timers/promises"; const sleep: any = timer, terminal: any = console;
  class Label { constructor(readonly of: Map<string, number>) {} get text() { return this.of.clear(); } }
  class Link extends Label { get href() { return this.text; } }
  export class Named { static readonly name = "A"; } export class Nameless { static readonly name = Object.create(null); }
  export const log: any = sink({ info(_: unknown) {} });`;
const running = (body: string): string => `readonly rooms = new Map<string, number>(); private hits = 0;
  @On() run(m: { id: string; level: "then" | "info" }, from: Ref<Client>): void {
    const { rooms } = this; rooms.set(m.id, 1); from.got({ text: m.id }); ${body} }`;

it.each([
  ["log[m.level](rooms.size);", "log[rooms.size > 1 ? m.level : 'info'](1);"],
  ["assert.strictEqual(setTimeout(() => {}, 1), undefined);", "assert.strictEqual(new Error(), undefined);"],
  [
    'console.log(Object.assign(new Error(), { name: "A" }).stack);',
    "console.log(Object.assign(new Error(), { name: { toString: () => rooms.size } }).stack);",
  ],
  [
    "console.log(Object.assign(new Error(), { constructor: 1 }).stack);",
    "console.log(Object.assign(new Error(), { constructor: { get name() { return rooms.size; } } }).stack);",
  ],
  ["console.log(new Label(new Map()));", "console.log(new Link(new Map()));"],
  ["terminal.dir(new Label(new Map()));", "terminal.dir(new Label(new Map()), { getters: true, showHidden: true });"],
  ["terminal.dir({ a: 1 }, { sorted: true });", "terminal.dir({ a: 1 }, { sorted: () => rooms.clear() });"],
  ["void sleep(1, 1, { ref: false });", "void sleep(1, 1, { get signal() { return rooms.clear(); } });"],
  ["console.log(new Named());", "console.log(new Nameless());"],
  [
    "assert.strictEqual({ size: 1 }, undefined);",
    "assert.strictEqual({ get size() { return rooms.size; } }, undefined);",
  ],
  ['if (this.hits++ > 0) log[m.id ? "warn" : "info"]("a");', 'if (this.hits++ > 0) log[m.level]("a");'],
  [
    'if (this.hits++ > 0) console.log(Object.assign(new Error(), { name: "A" }));',
    "if (this.hits++ > 0) console.log(Object.assign(new Error(), { name: Object.create(null) }));",
  ],
])("accepts `%s`, but not `%s`", (safe, unsafe) => {
  expect(codesOf(running(safe), BY_ID, TOP)).toEqual([]);
  expect(codesOf(running(unsafe), BY_ID, TOP).join()).toMatch(/^RVN3/);
});

it("catches a counter that decides whether the missing `then` of a sink is called", async () => {
  await expectCaught(running('if (this.hits++ > 0) log[m.level]("a");'), BY_ID, TOP);
});

it("refuses to print an instance whose class computes its name", () => {
  const printing = (name: string): readonly string[] =>
    codesOf(
      running(`class Own { static get ${name}() { return String(rooms.size); } } log.info(new Own());`),
      BY_ID,
      TOP,
    );
  expect(printing("label")).toEqual([]);
  expect(printing("name").join()).toMatch(/^RVN3/);
});

it.each([
  ["override toString()", "throw new Full(this);"],
  ["get code()", "throw new Full(this);"],
  ["override toString()", "setTimeout(() => { throw new Full(this); }, 1);"],
  ["get then()", "return new Full(this) as never;"],
])("does not run `%s` after `%s`", async (member, statement) => {
  const top = `export class Full extends Error { constructor(readonly of: Server) { super("full"); } ${member} { return String(this.of.rooms.size); } }`;
  await expectVerified(running(statement), BY_ID, top);
});

it.each([
  ['"Full"', /^$/],
  ["this.constructor.name", /^$/],
  ["Full.name", /^$/],
  ["NAME", /^$/],
  ["String(this.of.rooms.size)", /^RVN3/],
])("decides whether an error may have a getter that names it `%s`", (name, codes) => {
  const top = `${TOP} const NAME = "Full"; export class Full extends Error { constructor(readonly of: { rooms: Map<string, number> }) { super(); } override get name() { return ${name}; } }`;
  expect(codesOf(running("console.log(new Full({ rooms }).stack);"), BY_ID, top).join()).toMatch(codes);
});

it("lists every inherited member that Node reads to print an instance", () => {
  const script = `const names = new Set(); class Own {}
    Object.setPrototypeOf(Own.prototype, new Proxy({}, { get: (base, name) => (names.add(name), base[name]) }));
    const silent = new console.Console(new stream.PassThrough().resume());
    for (const one of [new Own(), Object.assign(new Own(), { href: "a" }), Object.assign(new Own(), { href: "a", protocol: "b" })]) {
      for (const method of ["log", "dir", "table", "trace", "group"]) silent[method](one), silent[method]([one]);
      silent.log("%s %o %d %j", one, one, one, one);
      try { assert.strictEqual(one, 1); } catch {}
    }
    [...names].filter((name) => typeof name === "string").join()`;
  const read = execFileSync(process.execPath, ["-p", script], { encoding: "utf8" }).trim().split(",");
  expect(read).toContain("toJSON");
  expect([...CONVERSIONS, ...PRINTED_MEMBERS]).toEqual(expect.arrayContaining(read));
});
