/** Desugars programs that are given as strings, and runs them both in the reference interpreter and in V8. */
import { inspect } from "node:util";
import { Project, ts } from "ts-morph";
import type { IrFunction, Instruction, IrProgram } from "../../../plugin/core/ir/ir.ts";
import { desugarProgram, type Desugared } from "../../../plugin/frontend/desugar/desugarProgram.ts";
import { openInMemory } from "../openInMemory.ts";
import { Halt, run, type RunOptions } from "./interpreter.ts";

type Files = Readonly<Record<string, string>>;

export interface Opened {
  readonly program: ts.Program;
  readonly file: (path: string) => ts.SourceFile;
  readonly desugar: (entry: string) => Desugared;
}

/** Opens files by path. Without `options`, they can import `riven` and use Node's common globals. */
export function openFiles(files: Files, options?: ts.CompilerOptions): Opened {
  const { program, root } = options === undefined ? openInMemory(files) : openWith(files, options);
  const file = (path: string): ts.SourceFile => program.getSourceFile(`${root}/${path}`) as ts.SourceFile;
  return { program, file, desugar: (entry) => desugarProgram(program, [file(entry)], root) };
}

function openWith(files: Files, options: ts.CompilerOptions): { readonly program: ts.Program; readonly root: string } {
  const compilerOptions = { target: ts.ScriptTarget.ES2022, lib: ["lib.es2023.d.ts"], types: [], ...options };
  const project = new Project({ useInMemoryFileSystem: true, compilerOptions });
  for (const [path, text] of Object.entries(files)) project.createSourceFile(`/project/${path}`, text);
  return { program: project.getProgram().compilerObject, root: "/project" };
}

/**
 * Desugars function bodies, in which `log(value)` records and returns its argument. They share one checker, whose creation
 * dominates the cost, so pass many at once.
 */
export function desugarBodies(bodies: readonly string[], options?: ts.CompilerOptions): readonly IrProgram[] {
  const source = (body: string): string => `declare function log<T>(value: T): T;\nexport ${wrap(body)}`;
  const files = Object.fromEntries(bodies.map((body, index) => [`body${String(index)}.ts`, source(body)]));
  const { desugar } = openFiles(files, options);
  return Object.keys(files).map((path) => desugar(path));
}

function wrap(body: string): string {
  return `function main() {\n${body}\n}`;
}

/** What a body logs, followed by its result or the class of its exception. */
export type Trace = readonly string[];

/** Runs one of the programs of {@link desugarBodies}. Throws `Halt` if it meets an opaque instruction. */
export function traceOfIr(program: IrProgram, options: RunOptions = {}): Trace {
  return trace((log) => {
    const machine = run(program, { ...options, library: { "ambient#log": log, ...options.library } });
    return (machine.global(`${program.modules[0]?.span.file ?? ""}#main`) as () => unknown)();
  });
}

export function traceOfV8(body: string, options: ts.CompilerOptions = {}): Trace {
  const compilerOptions = { target: ts.ScriptTarget.ES2022, ...options };
  const { outputText } = ts.transpileModule(wrap(body), { compilerOptions });
  // oxlint-disable-next-line no-implied-eval -- V8 is the oracle
  const main = new Function("log", `"use strict";\n${outputText}\nreturn main();`) as (log: unknown) => unknown;
  return trace(main);
}

function trace(main: (log: (value: unknown) => unknown) => unknown): Trace {
  const events: string[] = [];
  const log = (value: unknown): unknown => {
    events.push(show(value, []));
    return value;
  };
  try {
    const result = main(log);
    events.push(`returns ${show(result, [])}`);
  } catch (error) {
    if (error instanceof Halt) throw error;
    events.push(`throws ${show(error, [])}`);
  }
  return events;
}

/** Prints a value without running getters, and without the names of functions and classes or the messages of errors. */
function show(value: unknown, ancestors: readonly unknown[]): string {
  if (typeof value === "function") return "function";
  if (typeof value !== "object" || value === null || value instanceof RegExp) return inspect(value);
  if (ancestors.includes(value)) return `cycle ${String(ancestors.indexOf(value))}`;
  if (value instanceof Error) return value.name;
  const inner = (part: unknown): string => show(part, [...ancestors, value]);
  if (value instanceof Map || value instanceof Set) return `${value.constructor.name} ${inner([...value])}`;
  const properties = Object.entries(Object.getOwnPropertyDescriptors(value))
    .filter(([key, { enumerable }]) => enumerable === true || (key === "length" && Array.isArray(value)))
    .map(([key, property]) => `${key}: ${"value" in property ? inner(property.value) : "accessor"}`);
  return `${Object.prototype.toString.call(value).slice(8, -1)} { ${properties.join(", ")} }`;
}

/** Lists the instructions of a function in source order, including those of the functions that it creates. */
export function instructionsOf(code: IrFunction): readonly Instruction[] {
  return code.region.body.flatMap(withNested);
}

function withNested(step: Instruction): readonly Instruction[] {
  if (step.op === "closure") return [step, ...instructionsOf(step.code())];
  const bodies = [
    ...(step.op === "statement" ? step.body : []),
    ...("region" in step ? step.region.body : []),
    ...(step.op === "if" ? [...step.then.body, ...step.otherwise.body] : []),
    ...(step.op === "try" ? step.handler.body : []),
  ];
  return [step, ...bodies.flatMap(withNested)];
}
