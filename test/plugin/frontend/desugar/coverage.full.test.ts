import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { ts } from "ts-morph";
import { printReason } from "../../../../plugin/model/reason.ts";
import { LIBRARY_FILE, type Instruction, type IrProgram } from "../../../../plugin/core/ir/ir.ts";
import { verify } from "../../../support/verifyIr.ts";
import { ROWS } from "../../../../plugin/core/library/table.ts";
import { desugarBodies, instructionsOf, openFiles } from "../../../support/core/programs.ts";
import { BODIES } from "./bodies.ts";

/** Each source, with the reason of its first opaque instruction and the variables that this mentions. */
const OPAQUE: readonly (readonly [string, RegExp, string])[] = [
  ["async function* f(p) { await a; }", /generator function/, "a arguments p this"],
  ["async function* f() { yield () => a; }", /generator function/, "a arguments this"],
  ["function f(p) { return () => arguments[a]; }", /`arguments`/, "a arguments p this"],
  ["eval('a');", /`eval`/, "a b"],
  ["{ using x = a; }", /using/, "a x"],
  ["with (a) { let x; b = { x, a: 1 }.a; }", /with statement/, "a b"],
  ["a`${b}`;", /tagged template/, "a b"],
  ["import(a);", /dynamic import/, "a"],
  ["import.meta;", /meta property/, ""],
  ["function f() { new.target; }", /meta property/, ""],
  ["[a, , b as typeof a];", /hole/, "a b"],
  ["({ a, __proto__: b });", /__proto__/, "a b"],
  ["({ get [a]() { return b; } });", /accessor/, "a b"],
  ["({ m() { super.m(); } });", /`super`/, "this"],
  ["class C extends a { constructor() { if (b) super(); } }", /`super`/, "arguments b new.target super this"],
  ["class C { accessor x = a; }", /`accessor`/, "C a"],
  ["(a?.m)(b);", /parentheses/, "a b"],
  ["const c = 1; c = a;", /assignment/, "c"],
  ["namespace N { export let x; } a = N;", /as a value/, "x"],
  ["namespace N { export function f() { return this.x; } export let x; } N.f();", /as `this`/, "f x"],
  ["function f() {} namespace f { a; }", /merges/, "a f"],
  ["function f(p = 1) { var p; }", /redeclares/, "argument arguments this"],
  ["import c = require('c');", /import equals/, ""],
  ["export = a;", /export assignment/, "a"],
  ["missing;", /not declared/, ""],
  ["if (a) const c = 1; c;", /not in scope/, ""],
  ["/(/;", /malformed/, ""],
  ["break;", /without a target/, ""],
];

const opaquesOf = (program: IrProgram): readonly Extract<Instruction, { op: "opaque" }>[] =>
  program.modules.flatMap(instructionsOf).filter((step) => step.op === "opaque");

test("a construct without a translation is opaque, and mentions its variables", () => {
  const files = Object.fromEntries(
    OPAQUE.map(([source], index) => [`${String(index)}.ts`, `let a, b; ${source} export {};`]),
  );
  const { desugar } = openFiles(files);
  OPAQUE.forEach(([source, why, mentions], index) => {
    const program = desugar(`${String(index)}.ts`);
    const [first] = opaquesOf(program);
    const names = [...new Set(first?.mentions)].map(({ name }) => name).sort();
    expect([source, first && printReason(first.why), names.join(" ")]).toEqual([
      source,
      expect.stringMatching(why),
      mentions,
    ]);
    expect(program.modules.flatMap(verify)).toEqual([]);
  });
});

test("every kind of expression and statement is compared with V8 or known to be opaque", () => {
  const Kind = ts.SyntaxKind;
  const KINDS = [...new Set(Object.values(Kind))].filter(
    (kind): kind is ts.SyntaxKind =>
      typeof kind !== "string" && kind >= Kind.ArrayLiteralExpression && kind <= Kind.ModuleDeclaration,
  );
  const seen = new Set<ts.SyntaxKind>();
  const visit = (node: ts.Node): void => {
    seen.add(node.kind);
    ts.forEachChild(node, visit);
  };
  for (const source of [...Object.values(BODIES).flat(), ...OPAQUE.map(([text]) => text)]) {
    visit(ts.createSourceFile("a.ts", `${source}\nexport {};`, ts.ScriptTarget.ESNext));
  }
  // The parser never produces the synthetic kind.
  seen.add(Kind.SyntheticExpression);
  const missing: string[] = [];
  for (const kind of KINDS) {
    if (!seen.has(kind)) missing.push(Kind[kind]);
  }
  expect(missing).toEqual([]);
});

test("every model passes the verifier, and has no opaque instruction", () => {
  const [{ model }] = desugarBodies([""]) as [IrProgram];
  for (const [name, row] of ROWS) {
    if (row.class !== "model") continue;
    const code = model(name);
    const opaque = instructionsOf(code).filter(({ op }) => op === "opaque");
    expect([name, code.span.file, code.mentions, verify(code), opaque]).toEqual([name, LIBRARY_FILE, [], [], []]);
  }
});

test("every module of the samples passes the verifier, and no protocol has an opaque instruction", () => {
  const folder = join(__dirname, "../../../../samples");
  const paths = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".ts"));
  const files = Object.fromEntries(paths.map((path) => [path, readFileSync(join(folder, path), "utf8")]));
  const { desugar } = openFiles({ ...files, "node.d.ts": "declare var Buffer: unknown;" });
  const protocols = paths.filter((path) => /^[^/\\]+[/\\]protocol\.ts$/.test(path));
  expect(protocols.length).toBeGreaterThan(5);
  expect(paths.flatMap((path) => desugar(path).modules.flatMap(verify))).toEqual([]);
  expect(protocols.flatMap((path) => opaquesOf(desugar(path)))).toEqual([]);
});

test("half-typed code is desugared without an exception", async () => {
  const sources = [...Object.values(BODIES).flat(), ...OPAQUE.map(([text]) => text)];
  const damaged = fc
    .tuple(fc.constantFrom(...sources), fc.nat(), fc.nat(12), fc.constantFrom(...sources), fc.nat(), fc.nat(12))
    .map(([text, at, removed, other, from, inserted]) => {
      const [cut, start] = [at % text.length, from % other.length];
      return text.slice(0, cut) + other.slice(start, start + inserted) + text.slice(cut + removed);
    });
  const bodies = await fc.sample(damaged, { numRuns: 500, seed: 1 });
  const failures = desugarBodies(bodies, {}).flatMap((program, index) => {
    const problems = program.modules.flatMap(verify);
    return problems.length === 0 ? [] : [[bodies[index], problems[0]]];
  });
  expect(failures).toEqual([]);
});
