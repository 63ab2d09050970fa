import { ts } from "ts-morph";
import type { IrProgram } from "../../../../plugin/core/ir/ir.ts";
import { verify } from "../../../support/verifyIr.ts";
import { run } from "../../../support/core/interpreter.ts";
import { instructionsOf, openFiles } from "../../../support/core/programs.ts";

function desugar(files: Record<string, string>, options?: ts.CompilerOptions): IrProgram {
  const program = openFiles(files, options).desugar("main.ts");
  expect(program.modules.flatMap(verify)).toEqual([]);
  return program;
}

const filesOf = (program: IrProgram): string[] => program.modules.map(({ span }) => span.file);

const libraryNames = (program: IrProgram): string[] =>
  program.modules.flatMap(instructionsOf).flatMap((step) => (step.op === "library" ? step.name : []));

describe("modules", () => {
  test("every form of import reaches the exporter's live binding", () => {
    const program = desugar({
      "main.ts": `
        import anonymous, { n as renamed, bump } from "./a.ts";
        import * as all from "./b.ts";
        import snapshot, { inner, again, K } from "./b.ts";
        bump();
        all.inner.bump();
        export const result = [anonymous(), renamed, all.n, inner.n, again, snapshot, new K().k];`,
      "a.ts": `export let n = 1; export function bump() { n++; } export default function () { return "f"; }`,
      "b.ts": `
        import { n } from "./a.ts";
        export * from "./a.ts";
        export * as inner from "./a.ts";
        export { default as K } from "./c.ts";
        export { n as again };
        export default n;`,
      "c.ts": `export default class { k = "k"; }`,
    });
    expect(filesOf(program)).toEqual(["a.ts", "c.ts", "b.ts", "main.ts"]);
    expect(run(program).global("main.ts#result")).toEqual(["f", 3, 3, 3, 3, 1, "k"]);
  });

  test("in a cycle, a module can call a function of one that has not run, but cannot read its constants", () => {
    const main = `import { early } from "./a.ts"; export function f() { return 1; } export const c = early;`;
    const using = (value: string): IrProgram =>
      desugar({ "main.ts": main, "a.ts": `import { f, c } from "./main.ts"; export const early = ${value};` });
    expect(run(using("f()")).global("main.ts#c")).toBe(1);
    expect(() => run(using("c"))).toThrow(ReferenceError);
  });

  test.each([
    [true, ["b.ts", "c.ts", "d.ts", "e.ts", "main.ts"]],
    [false, ["c.ts", "d.ts", "e.ts", "main.ts"]],
  ])("with verbatimModuleSyntax %s, an import that is only used as a type loads %j", (verbatimModuleSyntax, files) => {
    const main = `
      import type { T as A } from "./a"; import { T as B } from "./b"; import { T as C } from "./c";
      import { T as D } from "./d"; import "./e";
      let x: A | B = () => ({ C }); export { D };`;
    const others = Object.fromEntries(["a", "b", "c", "d", "e"].map((name) => [`${name}.ts`, "export class T {}"]));
    expect(filesOf(desugar({ "main.ts": main, ...others }, { verbatimModuleSyntax }))).toEqual(files);
  });

  test("the members of a namespace are global slots", () => {
    const program = desugar({
      "main.ts": `
        namespace A.B { const hidden = 1; export let n = hidden; export function next() { return ++n; } }
        namespace A.B { const hidden = 10; export const m = n + hidden; }
        namespace Types { export type T = 1; }
        A.B.n += 5;
        export const result = [A.B.next(), A.B.m];`,
    });
    expect(run(program).global("main.ts#result")).toEqual([7, 11]);
    expect(run(program).global("main.ts#(A.B.n)")).toBe(7);
  });

  test("a global's name says whether the module exports it under its own name", () => {
    const modules = desugar({
      "main.ts": `
        export const a = 1; const b = 1, c = 1; export { b, c as d };
        export default function e() {} { var f = 1; let local = 1; } export enum G {}`,
    }).modules;
    const names = modules
      .flatMap(instructionsOf)
      .flatMap((step) => (step.op === "set" ? (step.slot.global ?? []) : []));
    expect([...new Set(names)].sort()).toEqual(["(c)", "(e)", "(f)", "G", "a", "b"].map((name) => `main.ts#${name}`));
  });

  test("symbols, classes and expressions of a file that is not a module resolve to the same slots", () => {
    const opened = openFiles({
      "main.ts": `export const n = 2; export default class {}`,
      "plan.ts": `import { n as m } from "./main.ts"; const k = 3; (x: number) => x * m * k;`,
    });
    const program = opened.desugar("main.ts");
    const plan = opened.file("plan.ts");
    const machine = run({ ...program, modules: [...program.modules, program.module(plan)] });
    const key = program.expression((plan.statements[2] as ts.ExpressionStatement).expression);
    expect((machine.closure(key) as () => (x: number) => number)()(5)).toBe(30);
    const alias = opened.program.getTypeChecker().resolveName("m", plan, ts.SymbolFlags.Value, false);
    expect(machine.global(program.slotOf(alias as ts.Symbol))).toBe(2);
    const slot = program.classSlot(opened.file("main.ts").statements[1] as ts.ClassDeclaration);
    expect([slot.global, typeof machine.global(slot)]).toEqual(["main.ts#default", "function"]);
  });
});

describe("library names", () => {
  test("exports of riven and of packages are named by their specifier, also through re-exports", () => {
    const program = desugar({
      "main.ts": `
        import * as riven from "riven"; import * as crypto from "node:crypto";
        import { p, GrowSet, Role as R } from "./facade.ts"; import { hostname as h } from "node:os";
        [riven.self, p, GrowSet, crypto.createHash, crypto, h];
        @R() class A { @riven.On() m() {} }`,
      "facade.ts": `export { peers as p } from "riven"; export * from "riven";`,
    });
    expect(filesOf(program)).toEqual(["facade.ts", "main.ts"]);
    expect(libraryNames(program)).toEqual([
      ...["riven#self", "riven#peers", "riven#GrowSet"],
      ...["node:crypto#createHash", "node:crypto#", "node:os#hostname"],
    ]);
    expect(program.modules.flatMap(instructionsOf).filter(({ op }) => op === "opaque")).toEqual([]);
  });

  test("the top of a file without imports and exports is not global", () => {
    const program = desugar({ "main.ts": `import "./a"; shared;`, "a.ts": "var shared = 1;" }, {});
    expect(() => run(program)).toThrow("the name `shared`, which is not in scope");
  });

  test("only a true global gets the name of a row", () => {
    const program = desugar(
      {
        "main.ts": `
          declare const JSON: unknown; const Map = 1;
          [Math, NaN, undefined, console, bump, $list, JSON, Map, (console: number) => console];
          export {};`,
        "lib.x.d.ts": "declare function bump(): void; declare const $list: 1; declare var console: unknown;",
      },
      {},
    );
    expect(libraryNames(program)).toEqual(["Math", "NaN", "console", "ambient#bump", "ambient#$list", "ambient#JSON"]);
  });
});
