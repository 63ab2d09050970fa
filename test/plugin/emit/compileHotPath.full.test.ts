import { originalPositionFor, TraceMap } from "@jridgewell/trace-mapping";
import { compileHotPath, type HotPath } from "../../../plugin/emit/compiled/compileHotPath.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { readProtocol } from "../../../plugin/frontend/read/readProtocol.ts";
import { compileProject, hotPathOf } from "../../../plugin/pipeline.ts";

function sourceOf(body: string, declarations = "", members = ""): string {
  return `import { Forget, GrowSet, On, peer, pure, Role, sink, type Ref } from "riven";
${declarations}
@Role({ external: true }) export abstract class Client { abstract told(m: { what: unknown }): void; }
@Role() export class Server {
  private readonly counts = new Map<string, number>();
  private readonly list: number[] = [];
  ${members}
  @On() step(m: { key: string; part: { n: number } }, from: Ref<Client>): void {
    ${body}
  }
}`;
}

/** Compiles without the verdict of the analysis, which refuses much of the same code and would hide a gap in the allow-list. */
function compileAlone(source: string, others: Readonly<Record<string, string>> = {}): HotPath {
  const open = openInMemory({ "protocol.ts": source, ...others });
  const read = readProtocol(open);
  const roles = read.roles.map((role) => ({ ...role, opaque: [], handlers: [], foreignDecorators: [] }));
  return compileHotPath(open, { protocol: { ...read, roles }, rewrite: { roles: [] }, files: [], folder: "" });
}

it.each([
  ["limits", false],
  ["pick(Object.assign(this.list, [1]))", true],
])("refuses a static member only if its receiver runs code: %s", (receiver, isRefused) => {
  const top =
    'import * as limits from "./limits.ts"; const pick = (_: unknown): Pick<typeof limits, "Limits"> => limits;';
  const source = sourceOf(`from.told({ what: ${receiver}.Limits.MOST });`, top);
  const { classes } = compileAlone(source, { "limits.ts": "export class Limits { static readonly MOST = 1; }" });
  expect(classes.map(({ blocker }) => blocker !== undefined)).toEqual([isRefused]);
});

it.each<readonly [what: string, body: string, declarations?: string, members?: string]>([
  ["`Object.assign`", "Object.assign(this.list, [1]);"],
  ["the member `assign`", "const { assign } = Object; assign(this.list, [1]);"],
  ["`Object.freeze`", "Object.freeze(this.list);"],
  ["`Reflect`", "Reflect.set(this.list, 0, 1);"],
  ["the member `call`", "Array.prototype.push.call(this.list, 1);"],
  ["the member `push`", "[1].forEach(this.list.push, this.list);"],
  ["the member `push`", "const { push } = this.list; [1].forEach(push, this.list);"],
  ["the member `push`", "[1].forEach((this.list as any).push, this.list);"],
  ["the member `constructor`", "(m as any).constructor.assign(this.list, [1]);"],
  ["the member `writeUInt8`", "(m.part as any).writeUInt8(1);"],
  ["the member `write`", "(m.part as unknown as Writer).write();", "class Writer { write() {} }"],
  [
    "the member `writeUInt8`",
    "const it = m.part as unknown as { writeUInt8: (n: number) => void }; [1].forEach(it.writeUInt8, it);",
  ],
  [
    "the member `swap16`",
    "[1].forEach(new Words().turn, Buffer.alloc(2));",
    "class Words { swap16() {} turn() { this.swap16(); } }",
  ],
  [
    "the member `swap16`",
    "const it: { length: number } = Buffer.alloc(2); const hidden: { length: number; swap16?: { n: 1 } } = it; void hidden.swap16;",
  ],
  ["the member `compile`", 'const it: Source = /a/; it.compile("b");', "class Source { compile(_: string) {} }"],
  ["the member `push`", '[1].forEach((this.list["push"] ??= () => 0), this.list);'],
  [
    "the member `captureStackTrace`",
    "const it: { captureStackTrace(of: object): void } = Error; it.captureStackTrace(this.list);",
  ],
  ["`Array.of`", "const { list } = this; [1].forEach(Array.of, function () { return list; });"],
  ["`Array` as a value", "const it: { of: (n: number) => unknown } = Array; [1].forEach(it.of);"],
  ["`Uint8Array` as a value", "const it: { of: (n: number) => unknown } = Uint8Array; [1].forEach(it.of);"],
  ["a call of a computed member", 'this.list["push"](1);'],
  ["a write to a typed array", "this.bytes[0] = 1;", "", "private bytes = new Uint8Array(1);"],
  ["a private name", "this.#n++;", "", "#n = 0;"],
  ["the module's variable `total`", "total++;", "let total = 0;"],
  ["a regular expression with a position", "A.test(m.key);", "const A = /a/g;"],
  ["`GrowSet`", "this.seen.add(m.key);", "", "private readonly seen = new GrowSet<string>();"],
  ["the decorator `@Forget`", "", "", "@Forget(() => true) private readonly done = new Map<string, number>();"],
  ["asynchronous code", "void (async () => this.list.push(1))();"],
  [
    "`Object.assign`",
    "fill(this.list);",
    "function fill(list: number[]) { inner(list); } const inner = (list: object) => Object.assign(list, [1]);",
  ],
  [
    "the constant `TABLE`, which may hold code",
    "TABLE.get(m.key)?.(this.list);",
    'const TABLE = new Map<string, (list: object) => void>(); TABLE.set("a", (list) => Object.assign(list, [1]));',
  ],
  [
    "the constant `policy`, which may hold code",
    "policy.evict(this.list);",
    "export const policy = { evict(list: number[]) { list.shift(); } };",
  ],
  [
    "the constant `Machines.all`, which may hold code",
    "for (const one of Machines.all) one.run(this.list);",
    "export class Machines { static readonly all: { run(list: number[]): void }[] = []; }",
  ],
  [
    "the constant `SETUP`, which may hold code",
    "SETUP.steps[0]?.[1].run(this.list);",
    "class Step { run(_: number[]) {} } export const SETUP = { steps: [[1, new Step()] as const] };",
  ],
  [
    "the constant `run`, which may hold code",
    "run.hook(this.list);",
    "export function run() {} run.hook = (list: number[]) => list.pop();",
  ],
  [
    "a computed member that may be a method",
    '[1].forEach(get(this.list, "push"), this.list);',
    "function get<T, K extends keyof T>(it: T, key: K) { return it[key]; }",
  ],
  [
    "a computed member that may be a method",
    '[1].forEach(get(this.list, "push"), this.list);',
    "function get<T, K extends keyof T>(it: T, key: K) { const { [key]: found } = it; return found; }",
  ],
  ["a computed name in an assigned pattern", "let n: unknown; ({ [m.key]: n } = m as Record<string, unknown>);"],
  ["a function in a field of a helper", "new Count();", "class Count { n = 0; add = () => this.n++; size() {} }"],
  [
    "a function in a field of a helper",
    "new Later(() => this.list.pop());",
    "class Later { constructor(readonly run?: () => void) {} size() {} }",
  ],
  ["the base class `Map`", "new Mine();", "class Mine extends Map {}"],
  ["a role that is used as a value", "new Server();"],
  ["the member `push`", '[1].forEach(this.list["push"], this.list);'],
  ["a method of a role that is used as a value", "[1].forEach(this.bump, m.part);", "", "n = 0; bump() { this.n++; }"],
  [
    "a `pure` function whose result may hold code",
    "create(m.key)[0]?.add();",
    "class Count { n = 0; add() { this.n++; } } const create = pure((key: string) => [...btoa(key)].map(() => new Count()));",
  ],
  [
    "a `pure` function whose result may hold code",
    "rowOf(1);",
    "function cached() { let row: number[] | undefined; return (n: number) => (row ??= [n]); } const rowOf = pure(cached());",
  ],
  [
    "a `pure` function whose result may hold code",
    "create().set(m.key, 1);",
    "class Mine extends Map<string, number> {} const create = pure((): Map<string, number> => new Mine());",
  ],
  [
    "a method of a role that is used as a value",
    "const it: { bump(): void } = this; [1].forEach(it.bump, m.part);",
    "",
    "n = 0; bump() { this.n++; }",
  ],
  [
    "`Object.freeze`",
    "each([this.list], Object.freeze);",
    "function each(all: object[], use: (one: object) => void) { all.forEach(use); }",
  ],
  [
    "a constructor that returns a value",
    "new Same(this.list);",
    "class Same { constructor(it: object) { return it; } }",
  ],
  [
    "an instance without methods that escapes from its constructor",
    "from.told({ what: new Note(from) });",
    "class Base { constructor(to: Ref<Client>) { to.told({ what: this }); } } class Note extends Base { n = 1; }",
  ],
])("keeps the membrane because of %s in: %s", (...[what, body = "", declarations, members]) => {
  const { classes, modules } = compileAlone(sourceOf(body, declarations, members));
  expect(classes.map(({ blocker }) => blocker?.what)).toEqual([what]);
  expect(modules).toEqual([]);
});

it.each([
  "class Other extends install() {}",
  "class Other { [install().name]() {} }",
  "const log = sink(install());",
  "const lazy = { get ready() { return install(); } }; const READY = lazy.ready;",
  "const name = { toString: () => install().name }; const KEY = `${name}`;",
  "const alias = { all: OPS }; alias.all.push(Object.assign({}, { n: 1 }));",
])("checks the code that a module installs in: %s", (statement) => {
  const declarations = `const OPS: { n: number }[] = []; class Base {}
    function install() { OPS.push(Object.assign({}, { n: 1 })); return Base; } ${statement}`;
  const { classes } = compileAlone(sourceOf("for (const op of OPS) this.list.push(op.n);", declarations));
  expect(classes[0]?.blocker?.what).toMatch(/`Object.assign`|the constant `(lazy|name)`/);
});

it("compiles a class whose module sets up a sink with other code", () => {
  const declarations = `const OPTIONS = { name: btoa("a") }; const open = (options: object) => ({ write: () => Reflect.ownKeys(options) });
    const log = sink(open(OPTIONS));`;
  expect(compileAlone(sourceOf("log.write();", declarations)).classes).toEqual([{ role: "Server" }]);
});

it("compiles constants that are plain data, and lookups in them", () => {
  const declarations = `enum Kind { A } const WORD = /a/;
    const LIMITS: Readonly<Record<string, { sizes: readonly [number, Kind]; tags: ReadonlySet<string> }>> = {};`;
  const body = "if (WORD.test(m.key)) this.list.push(LIMITS[m.key]?.sizes[m.part.n] ?? 0);";
  expect(compileAlone(sourceOf(body, declarations)).classes).toEqual([{ role: "Server" }]);
});

it("compiles a read of data that has the name of a method", () => {
  expect(compileAlone(sourceOf("this.list.push(m.part.n);", "", "part() {}")).classes).toEqual([{ role: "Server" }]);
});

it.each(["this.out", "from", "[from][0]!"])("checks the receiver %s of an encoded part at run time", (receiver) => {
  const source = sourceOf(`${receiver}.told({ what: m.part });`, "", "readonly out = peer(() => Client);");
  const text = compileAlone(source).modules[0]?.text;
  expect(text).toContain('markComponent(Server, {"step":[]});');
  expect(text).toContain(`$compiled.reference(${receiver}).told(`);
});

it.each([
  ["{}", "[0].forEach(() => this.out.told({ what: m.part }));"],
  ["{}", "[0].forEach(function (this: Server) { this.out.told({ what: m.part }); }, {});"],
  ["{}", "({ out: from, go(this: Pick<Server, 'out'>) { this.out.told({ what: m.part }); } }).go();"],
])("lists %s as read for a send in an inner function: %s", (reads, body) => {
  const source = sourceOf(body, "", "readonly out = peer(() => Client);");
  expect(compileAlone(source).modules[0]?.text).toContain(`markComponent(Server, ${reads});`);
});

it("keeps the membrane for code that the analysis cannot follow, such as a change to a module's object", () => {
  const open = openInMemory({ "protocol.ts": sourceOf("SEEN.add(m.key);", "const SEEN = new Set<string>();") });
  const { classes } = compileHotPath(open, {
    protocol: readProtocol(open),
    rewrite: { roles: [] },
    files: [],
    folder: "",
  });
  expect(classes[0]?.blocker).toBeDefined();
});

it("keeps the membrane for a comparison of the state with a constant, even if its warning is suppressed", () => {
  const body = `// riven-disable-next-line RVN184 -- intended
    from.told({ what: this.waiting === NONE });
    this.waiting = [m.key];`;
  const source = sourceOf(body, "const NONE: readonly string[] = [];", "private waiting = NONE;");
  const open = openInMemory({ "protocol.ts": source });
  const { classes } = hotPathOf(open, compileProject(open));
  expect(classes[0]?.blocker?.what).toContain("with a constant by identity");
});

it("lets neither a `catch` nor a `finally` block run after compiled code has left", () => {
  const { modules } = compileAlone(sourceOf("try { this.list.push(1); } catch {} finally {}"));
  expect(modules[0]?.text).toContain("catch { $compiled.rethrow();} finally { $compiled.rethrow();}");
});

it("compiles calls of pure functions and of sinks, and methods of the author's that share a name with a built-in", () => {
  const declarations = "const hash = pure((key: string) => btoa(key)); const log = sink({ write(_: string) {} });";
  const { classes } = compileAlone(
    sourceOf("log.write(hash(m.key)); this.apply();", declarations, "private apply() {}"),
  );
  expect(classes).toEqual([{ role: "Server" }]);
});

it.each([
  ['{"step":["key"]}', "from.told({ what: { key: m.key.length, part: m.part } });"],
  ['{"step":[]}', "from.told({ what: { ...m } });"],
  ['{"step":[]}', "const to = from; to.told({ what: m.part });"],
  ["{}", "from.told({ what: m.part.n });"],
  ["{}", "from?.told({ what: m.part });"],
  ['{"step":[]}', 'var from: Ref<Client> = { id: "", told() {} }; from.told({ what: m.part });'],
  ["{}", "from.told({ what: { ...m.part } });"],
  ["{}", "const what = m.part; from.told({ what });"],
  ["{}", "from.told({ what: Object.keys(m) });"],
])("lists %s as read for: %s", (reads, body) => {
  expect(compileAlone(sourceOf(body)).modules[0]?.text).toContain(`markComponent(Server, ${reads});`);
});

it("maps a compiled component back to the author's source", () => {
  const source = sourceOf("this.counts.set(m.key, m.part.n);");
  const plan = `import { plan } from "riven"; import { Server } from "./protocol.ts";
    export default plan(Server, { main: { by: "key", into: 2 } });`;
  const open = openInMemory({ "protocol.ts": source, "riven.plan.ts": plan });
  const { text = "" } = hotPathOf(open, compileProject(open)).modules.find(({ isGenerated }) => isGenerated) ?? {};
  const map = new TraceMap(Buffer.from(text.slice(text.lastIndexOf(",") + 1), "base64").toString());
  const positionIn = (code: string): { line: number; column: number } => {
    const lines = code.slice(0, code.indexOf("m.part.n")).split("\n");
    return { line: lines.length, column: lines.at(-1)?.length ?? 0 };
  };
  expect(text).toContain("collection(this.counts).set(");
  expect(originalPositionFor(map, positionIn(text))).toMatchObject({ source: "../protocol.ts", ...positionIn(source) });
});

it("replaces a module that only a barrel of another kind leads to", () => {
  const source = sourceOf("raise(this.counts, m.key);", 'import { raise } from "./barrel.cts";');
  const { modules } = compileAlone(source, {
    "barrel.cts": 'export * from "./raise.ts";',
    "raise.ts": "export function raise(counts: Map<string, number>, key: string): void { counts.set(key, 1); }",
  });
  expect(modules.find(({ path }) => path.endsWith("/raise.ts"))?.text).toBeDefined();
  expect(modules.flatMap(({ needs = [] }) => needs)).toEqual([expect.stringContaining("/raise.ts")]);
  expect(modules.some(({ path }) => path.endsWith("/barrel.cts"))).toBe(true);
});
