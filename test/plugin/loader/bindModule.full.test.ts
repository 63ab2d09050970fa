import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { runInNewContext } from "node:vm";
import { originalPositionFor, TraceMap } from "@jridgewell/trace-mapping";
import { buildSync, transformSync } from "esbuild";
import { transpile } from "../../../plugin/transformer/transpile.ts";
import { withCheapNames } from "../../../plugin/loader/binding/keepNames.ts";
import { bindModule } from "../../../plugin/loader/bindModule.ts";

const [TEXT, FILE] = ["Date.now(); report(process.env.NODE_ENV);", resolve("application.ts")];

it.each([
  ["binding", () => bindModule(TEXT, FILE, { buildSync })],
  ["transpiling", () => transpile(TEXT, FILE)],
])("leaves NODE_ENV to the running process when %s a module", (_, compile) => {
  const seen: unknown[] = [];
  const context = { process: { env: { NODE_ENV: "staging" } }, report: (value: unknown) => seen.push(value) };
  runInNewContext(compile()?.code ?? "", context);
  expect(seen).toEqual(["staging"]);
});

it("lowers a function with `await using` in JavaScript too", () => {
  const text = "export async function rest(open) { await using file = open(); }";
  expect(bindModule(text, resolve("rest.js"))?.code).toMatch(/export +function rest\(.*\$riven\(\)\.__async/);
});

const folder = mkdtempSync(join(tmpdir(), "riven-bind-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs `main.mjs` in Node, and returns what it has logged. */
function run(main: string, other: string, prepare: (text: string) => string): string {
  writeFileSync(join(folder, "main.mjs"), prepare(`const { log } = console; void Date;\n${main}`));
  writeFileSync(join(folder, "other.mjs"), prepare(other));
  return execFileSync(process.execPath, [join(folder, "main.mjs")], { encoding: "utf8" });
}

const PROGRAMS: Record<string, string | readonly [main: string, other: string]> = {
  "an asynchronous generator's finally block": `async function* rows() { try { yield 1; } finally { await 0; log("released"); } }
    (async () => { for await (const x of rows()) break; log("after"); })();`,
  "two consumers of one generator": `const g = (async function* () { for (let i = 0; i < 4; i++) yield await i; })();
    const work = async () => { for await (const x of g) log(x); }; work(); work();`,
  "labelled loops": `(async () => { a: b: for await (const x of [1, 2, 3]) for await (const y of [x, 0]) { log(y); if (x < 2) continue a; break b; } })();`,
  "names, lengths and kinds of functions": `const a = async (x, { y }, z = 1, w) => 0, b = () => 0; async function c(x, ...r) {}
    class K { async d(x) {} static async e() {} f = async x => 0; } const o = { async g() {}, h: async function () {}, async i() {}, ...{ i() {} } };
    for (const f of [a, b, c, new K().d.bind(o), K.e, new K().f, o.g, o.h, o.i, async () => 0]) log(f.name, f.length, f[Symbol.toStringTag]);`,
  parameters: `async function f(o) { var o = o || 2; return o; } const _0 = 5, g = async ({ x }, y = _0) => x + y;
    function h() { return (async () => (async () => ({ arguments }))())(); }
    log(await f(1), await g({ x: 1 }), await g().catch((e) => e.name), await h(7));`,
  super: `class A { m() { return this.n; } } class B extends A { async m() { super.n = 3; return (async () => [super.m?.(), super.x?.()])(); } }
    log(await new B().m());`,
  "classes and functions that are created several times": `const all = [], make = (n) => class { async m() { return n; } f = async () => n; };
    for (const n of [1, 2]) { class K { async m() { return n; } } async function f() { return n; } all.push(new K(), { m: f }); }
    let i = 0; class Outer { Inner = class K { static n = ++i; async m() { return K.n; } }; n = ++i; m = async () => this.n; }
    all.push(new (make(3))(), new (make(4))(), { m: new (make(5))().f }, new (new Outer().Inner)(), new (new Outer().Inner)(), new Outer(), new Outer());
    for (const one of all) log(await one.m());`,
  "code without semicolons": `const f = async () => {}
    [1].forEach((x) => log(x))
    class K { x = async () => {}
      *g() {} y = 1
      async ["z"]() { let n = 1
        await
          n
        console.log(n)
        if (n) for await (n of [2]) await n
        else n = 3
        return n } }
    log(await new K().z())`,
  "strings that contain code": 'log(\'require("crypto")\', `\nimport x from "node:crypto";\n`);',
  "variables with the names of globals": `class Proxy {} class Symbol {} const f = (Date, { setTimeout = 2 }) => { { var Promise = 3; } return { Date, setTimeout, Promise }; };
    try { throw 4; } catch (crypto) { log(f(1, {}), crypto, { setTimeout }.setTimeout.name, new Date().constructor === Date); }`,
  "a replaced export of Node": `import crypto, { randomUUID, createHash } from "node:crypto"; import { syncBuiltinESMExports } from "node:module";
    crypto.randomUUID = crypto.createHash = () => "stub"; syncBuiltinESMExports(); log(randomUUID(), createHash());`,
  "a stub that is read back": `import crypto from "node:crypto"; const stub = () => 1; crypto.randomUUID = stub; log(crypto.randomUUID === stub);`,
  "replaced globals": `for (let i = 0; i < 20000; i++) { const real = Date.now; Date.now = real; }
    const clone = structuredClone; globalThis.structuredClone = (x) => clone([x]); log(Date.now() > 0, structuredClone(1));`,
  "a cyclic import": [
    'import { x } from "./other.mjs"; export async function make() { class K {} return [K.name, Date.now() > 0]; } log(await x);',
    'import { make } from "./main.mjs"; export const x = make();',
  ],
  "re-exports": [
    'import * as all from "./other.mjs"; log(all.randomInt, all.id().length, all.randomUUID().length, all.util.format(1), all.inspect(2), all.text(3));',
    `import { inspect, format } from "util"; export { inspect, format as text }; export * as util from "util";
    export { randomUUID as id, createHash } from "crypto"; export * from "crypto"; export const randomInt = 1;`,
  ],
};

it.each(Object.entries(PROGRAMS))("keeps the behaviour of %s outside a host", (_, program) => {
  const [main, other] = typeof program === "string" ? [program, ""] : program;
  const expected = run(main, other, (text) => text);
  expect(expected).not.toBe("");
  for (const file of ["/module.js", "/module.ts"])
    expect(run(main, other, (text) => bindModule(text, file, { buildSync })?.code ?? text)).toBe(expected);
});

it("keeps the lines of a stack trace, and the callers that wait", () => {
  const main = `// a comment

    async function inner() { await 0; throw new Error(); }

    async function outer() { await inner(); }
    outer().catch(({ stack }) => log(stack));`;
  expect(run(main, "", (text) => bindModule(text, "/module.js")?.code ?? text)).toMatch(
    /at inner.*main\.mjs:4:[^]*at async .*main\.mjs:6:/,
  );
});

it("continues the source map of an earlier compiler", () => {
  const text = "const a: number = Date.now();\nexport const f = async () => [await a, marker];";
  const compiled = transformSync(text, {
    loader: "ts",
    minifyWhitespace: true,
    sourcemap: "inline",
    sourcefile: "a.ts",
  });
  const { code = "", map = "" } = bindModule(compiled.code, "/a.js") ?? {};
  const position = originalPositionFor(new TraceMap(map), { line: 1, column: code.indexOf("marker") });
  expect(position).toMatchObject({ source: "a.ts", line: 2, column: 39 });
});

it("does not bind a module again after it has been minified", () => {
  const { code } = transformSync(bindModule("export const f = async () => 0;", "/a.js")?.code ?? "", { minify: true });
  expect([code.includes("async"), bindModule(code, "/a.js")]).toEqual([true, undefined]);
});

it("gives the same result if a later tool takes it for TypeScript", () => {
  const main = "const [a, b] = [1, 2]; log([a < b, b > Date.now()], await (async () => [a < b, b > await a])());";
  const twice = (text: string): string =>
    transformSync(bindModule(text, "/a.ts", { buildSync })?.code ?? "", { loader: "ts" }).code;
  expect(run(main, "", twice)).toBe("[ true, false ] [ true, true ]\n");
});

it.each([
  ["async ({ db }, use) => 0", true],
  ["({ db }) => async () => 0", false],
])("lets Vitest find the fixtures of `%s`", (text, isInner) => {
  const ofVitest = /__async\((?:this|null), (?:null|arguments|\[[_0-9, ]*\]), function\*/;
  expect(ofVitest.test(bindModule(`test(${text});`, "/a.js")?.code ?? "")).toBe(isInner);
});

it.each([
  ['export * from "node:timers";', "all.setTimeout"],
  ['export * as t from "node:timers";', "all.t.setTimeout"],
  ['import t from "node:timers"; export const deps = { t };', "all.deps.t.setTimeout"],
  ["", "global.setTimeout"],
])("after `%s`, lets `%s` reach the host", (other, callee) => {
  const main = `import * as all from "./other.mjs"; const timers = { setTimeout: () => "host" };
    $riven().scope = { ...timers, rivenModules: { timers } }; log(${callee}(() => {}));`;
  expect(run(main, other, (text) => bindModule(text, "/a.js")?.code ?? text)).toBe("host\n");
});

it("creates the generator function of a method once", () => {
  const text = "class K { async m() { return Date; } } new K().m(); new K().m();";
  const bodies = new Set<unknown>();
  const record = (_self: unknown, _args: unknown, body: unknown): unknown => bodies.add(body);
  const unused = { isLoaded: true, name: Object, markMethods: Object, begin: Object, define: Object, end: Object };
  const ambient = { ...unused, scope: {}, boundModules: [], __async: record };
  const install = 'globalThis[Symbol.for("riven.ambient")] = ambient;';
  runInNewContext(`${install} ${bindModule(text, "/module.js")?.code ?? ""}`, { ambient });
  expect(bodies.size).toBe(1);
});

it.each(["() => 0", "(() => 0)"])("names `%s` without a call if a bundler has renamed its variable", (closure) => {
  const kept = transformSync(`const resolve = ${closure}; report(resolve.name);`, { keepNames: true }).code;
  const renamed = kept.replace("const resolve", "const resolve2").replace("resolve.name", "resolve2.name");
  const cheap = withCheapNames(renamed);
  const names: unknown[] = [];
  runInNewContext(cheap, { report: (name: unknown) => names.push(name) });
  expect(names).toEqual(["resolve"]);
  expect(cheap).not.toContain("__name(()");
  expect(cheap.split("\n").at(-3)?.indexOf("() => 0")).toBe(renamed.split("\n").at(-3)?.indexOf("() => 0"));
});

it("names a declared function again only if a bundler has renamed it", () => {
  const source = "function outer() { function kept() {} function moved() {} report(kept.name, moved.name); } outer();";
  const renamed = transformSync(source, { keepNames: true }).code.replaceAll(/(?<!")moved/g, "moved2");
  const cheap = withCheapNames(renamed);
  const report = jest.fn();
  runInNewContext(cheap, { report });
  expect(report.mock.calls).toEqual([["kept", "moved"]]);
  expect(cheap.match(/(?<=^\s*__name\()\w+/gm)).toEqual(["moved2"]);
});
