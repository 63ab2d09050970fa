/**
 * The value oracle: compares the result of every instruction with the analysis's description of it. The footprint oracle sees a
 * wrong description only if it happens to decide an access; this check sees it where it arises.
 */
import { ARRAY, bitsOfConstant, FUNCTION, OBJECT } from "../../../../plugin/core/domain/types.ts";
import { bitsOf, type Value } from "../../../../plugin/core/domain/values.ts";
import { observeResults } from "../../../../plugin/core/interpreter/execute.ts";
import { LIBRARY_FILE, type Constant, type Instruction } from "../../../../plugin/core/ir/ir.ts";
import { findHandler, type Role } from "../../../../plugin/model/protocol.ts";
import { loopOf } from "../../../../plugin/model/comprehension.ts";
import { termsWithin, type Term } from "../../../../plugin/model/term.ts";
import { termSignature } from "../../../../plugin/model/printTerm.ts";
import type { RunOptions } from "../../../support/core/interpreter.ts";
import { printGraph } from "../../../support/printGraph.ts";
import { evaluateTerm, UNKNOWN, type Activation } from "../evaluateTerm.ts";
import { Instance, type Engine, type Observed } from "../instance.ts";
import { printMessage, type FuzzedProgram } from "../printProgram.ts";
import type { Count, Fault } from "../report.ts";

/** The descriptions of each instruction's result in all its contexts. A result that nothing uses has no description. */
export type Descriptions = ReadonlyMap<string, readonly (Value | undefined)[]>;

/** Identifies an instruction in any desugaring of one program. */
function keyOf(instruction: Instruction): string | undefined {
  const { span, op } = instruction;
  return span.file === LIBRARY_FILE || !("to" in instruction)
    ? undefined
    : [span.start, span.end, op, instruction.to].join();
}

/** Runs an analysis, and collects the descriptions from the last execution of each handler. */
export function describing<T>(analyse: () => T): { readonly result: T; readonly descriptions: Descriptions } {
  type Results = [string, Value | undefined][];
  const [byRun, latest] = [new Map<object, Results>(), new Map<string, Results>()];
  observeResults((run, instruction, value) => {
    const key = keyOf(instruction);
    // The factory of a lattice is analysed with the constructor, and runs in handlers.
    if (key === undefined || run.phase === "module") return;
    const results = byRun.get(run) ?? [];
    if (results.length === 0) latest.set(run.context.callString, results);
    byRun.set(run, results);
    results.push([key, value]);
  });
  try {
    const [result, descriptions] = [analyse(), new Map<string, (Value | undefined)[]>()];
    for (const [key, value] of [...latest.values()].flat())
      descriptions.set(key, [...(descriptions.get(key) ?? []), value]);
    return { result, descriptions };
  } finally {
    observeResults(undefined);
  }
}

/** @param interpret Returns an engine that runs the program in the reference interpreter. */
export function checkValues(
  role: Role,
  descriptions: Descriptions,
  program: FuzzedProgram,
  interpret: (options: RunOptions) => Engine,
  run: readonly Observed[],
  count: Count,
): Fault | undefined {
  if (role.opaque.length > 0) return undefined;
  let results: [Instruction, unknown][] = [];
  const instance = new Instance(interpret({ observe: (...result) => results.push(result) }), program);
  for (const { message } of run) {
    const { opaque = [], inexact = [], effects = [] } = findHandler(role, message.handler)?.body ?? {};
    // Opaque code may store any value, and call any function with any arguments.
    if (opaque.length > 0) continue;
    results = [];
    instance.deliver(message);
    const written = effects.flatMap((effect) => (effect.kind === "write" ? effect.cell.field.split(".", 1) : []));
    const isSteady = (field: string): boolean => inexact.length === 0 && !written.includes(field);
    const valueOf = evaluator({ instance, message, isSteady });
    /** The value of each term that has been the only description of a result. */
    const named = new Map<Term, unknown>();
    const ofIteration: Term[] = [];
    const executed = results
      .splice(0)
      .map(([instruction, actual]) => ({ key: keyOf(instruction), instruction, actual }));
    const executions = new Map<string | undefined, number>();
    for (const { key } of executed) executions.set(key, (executions.get(key) ?? 0) + 1);
    for (const { key, instruction, actual } of executed) {
      if (key === undefined) continue;
      // A repeated instruction may begin another iteration, in which the loop's variable has another value.
      if (executions.get(key) !== 1) for (const term of ofIteration.splice(0)) named.delete(term);
      const listed = descriptions.get(key) ?? [];
      const fault = (kind: string): Fault => ({
        kind,
        details:
          `${printMessage(message)}: the ${instruction.op} in ${program.source.slice(instruction.span.start, instruction.span.end)}` +
          ` gives ${printGraph(actual).slice(0, 80)}, and not ${listed.map(printValue).join(" or ") || "nothing"}`,
      });
      count("results checked");
      if (listed.length === 0) return fault("unreached instruction");
      if (!listed.some((value) => value === undefined || describes(value, actual, valueOf)))
        return fault("wrong value");
      const [only] = listed.length === 1 && executions.get(key) === 1 ? listed : [];
      if (only?.kind !== "data" || only.objects.length > 0) continue;
      if (named.has(only.term) && !Object.is(named.get(only.term), actual))
        return fault("equal terms with different values");
      named.set(only.term, actual);
      if (hasLoopVariable(only.term)) ofIteration.push(only.term);
    }
  }
  return undefined;
}

/** Tests whether a term uses the variable of a loop that is not a comprehension inside the term. */
function hasLoopVariable(term: Term): boolean {
  const parts = termsWithin(term);
  const bound = parts.flatMap((part) => loopOf(part) ?? []);
  return parts.some((part) => part.kind === "element" && !bound.includes(part));
}

function evaluator(activation: Activation): (term: Term) => unknown {
  const known = new Map<Term, unknown>();
  return (term) => {
    if (!known.has(term)) known.set(term, evaluateTerm(term, activation));
    return known.get(term);
  };
}

function describes(value: Value, actual: unknown, valueOf: (term: Term) => unknown): boolean {
  if (value.kind === "choice") {
    const test = valueOf(value.on);
    const sides = test === UNKNOWN ? [value.yes, value.no] : [test ? value.yes : value.no];
    return sides.some((side) => describes(side, actual, valueOf));
  }
  if (Object(actual) === actual) {
    // The heap represents every value of the library as a function.
    const isLibrary = value.kind === "data" && value.objects.some(({ callee }) => callee?.kind === "library");
    const kind = Array.isArray(actual) ? ARRAY : typeof actual === "function" ? FUNCTION : OBJECT;
    return isLibrary || (bitsOf(value) & kind) !== 0;
  }
  if (value.kind === "local" || (bitsOf(value) & bitsOfConstant(actual as Constant)) === 0) return false;
  const expected = value.objects.length === 0 ? valueOf(value.term) : UNKNOWN;
  return expected === UNKNOWN || Object.is(expected, actual);
}

function printValue(value: Value | undefined): string {
  if (value?.kind === "choice")
    return `(${termSignature(value.on)} ? ${printValue(value.yes)} : ${printValue(value.no)})`;
  return value?.kind === "data"
    ? `${termSignature(value.term)} of bits ${bitsOf(value)}`
    : (value?.object.kind ?? "anything");
}
