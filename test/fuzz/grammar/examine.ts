/** Applies the five checks to programs, and shrinks those that fail. */
import * as fc from "fast-check";
import type { SourceFile } from "ts-morph";
import { dropSinks } from "../../../plugin/analysis/footprints/dropSinks.ts";
import { desugarProgram } from "../../../plugin/frontend/desugar/desugarProgram.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import type { OpenProject } from "../../../plugin/frontend/project/project.ts";
import { readProtocol } from "../../../plugin/frontend/read/readProtocol.ts";
import { printReason } from "../../../plugin/model/reason.ts";
import type { Role } from "../../../plugin/model/protocol.ts";
import type { RunOptions } from "../../support/core/interpreter.ts";
import { checkFootprints } from "./checks/checkFootprints.ts";
import { checkPartitions } from "./checks/checkPartitions.ts";
import { checkRestarts } from "./checks/checkRestarts.ts";
import { checkValues, describing } from "./checks/checkValues.ts";
import { continues } from "./continuations.ts";
import { sketches } from "./derivation.ts";
import { inInterpreter, Instance, inV8, observe, printOutcome, type Engine, type Observed } from "./instance.ts";
import { fileOf, printMessage, printProgram, type FuzzedProgram } from "./printProgram.ts";
import type { Count, Fault } from "./report.ts";

export const CHECKS = ["desugaring", "values", "footprints", "partitions", "restarts", "summaries"] as const;

export interface Options {
  readonly checks: readonly (typeof CHECKS)[number][];
  /** Seeds a fault in the IR. */
  readonly intercept?: NonNullable<RunOptions["intercept"]>;
  /** Seeds a fault in the result of the analysis. */
  readonly distort?: (role: Role) => Role;
}

interface Batch {
  readonly examine: (program: FuzzedProgram, options: Options, count?: Count) => Fault | undefined;
}

/** Programs that are opened together share one checker, whose creation costs as much as several programs. */
export function openPrograms(programs: readonly FuzzedProgram[]): Batch {
  const open = openInMemory(Object.fromEntries(programs.map((program) => [fileOf(program), program.source])));
  const examine: Batch["examine"] = (
    program,
    { checks, intercept, distort = (role) => role },
    count = () => undefined,
  ) => {
    try {
      const file = open.fileAt(`${open.root}/${fileOf(program)}`) as SourceFile;
      const compiled = open.program;
      if (compiled.getSyntacticDiagnostics(file.compilerNode).length > 0) {
        // TypeScript takes the operator in `a << (new Set<T>()).size` for the start of type arguments.
        count("programs that TypeScript misparses");
        return undefined;
      }
      const engine = inV8(program);
      const run = observe(engine, program);
      count("programs");
      count("activations", run.length);
      if (checks.length === 1 && checks.includes("restarts"))
        return checkRestarts(program, engine, run, distort, count);
      const ir = desugarProgram(compiled, [file.compilerNode], open.root);
      const interpret = (options: RunOptions): Engine =>
        inInterpreter(program, ir, { ...options, ...(intercept && { intercept }) });
      const isSynchronous = !continues(program.source);
      if (checks.includes("desugaring") && isSynchronous) {
        const fault = checkDesugaring(program, interpret({}), run);
        if (fault !== undefined || checks.length === 1) return fault;
      }
      if (!isSynchronous) count("programs with continuations");
      const { result: read, descriptions } = describing(() => readProtocol({ ...open, sources: [file] }));
      const protocol = { ...read, roles: read.roles.map((role) => (role.external ? role : distort(role))) };
      const role = protocol.roles.find(({ external }) => !external) as Role;
      countPrecision(role, count);
      return (
        (checks.includes("values") && isSynchronous
          ? checkValues(role, descriptions, program, interpret, run, count)
          : undefined) ??
        (checks.includes("footprints") ? checkFootprints(role, program, engine, run, count) : undefined) ??
        (checks.includes("partitions")
          ? checkPartitions(dropSinks(protocol, []), program, engine, run, count)
          : undefined) ??
        (checks.includes("restarts") ? checkRestarts(program, engine, run, distort, count) : undefined) ??
        (checks.includes("summaries") ? checkSummary({ ...open, sources: [file] }, program, engine, run) : undefined)
      );
    } catch (error) {
      return {
        kind: "exception",
        details: String((error as Error).stack)
          .split("\n")
          .slice(0, 6)
          .join("\n"),
      };
    }
  };
  return { examine };
}

/** Repeats the checks of footprints and partitions on the summary that a large role would get. */
function checkSummary(
  open: OpenProject,
  program: FuzzedProgram,
  engine: Engine,
  run: readonly Observed[],
): Fault | undefined {
  const protocol = readProtocol(open, { precision: "summary" });
  const role = protocol.roles.find(({ external }) => !external) as Role;
  const uncounted: Count = () => undefined;
  const fault =
    checkFootprints(role, program, engine, run, uncounted) ??
    checkPartitions(dropSinks(protocol, []), program, engine, run, uncounted);
  return fault && { ...fault, details: `in the summary: ${fault.details}` };
}

function checkDesugaring(program: FuzzedProgram, engine: Engine, run: readonly Observed[]): Fault | undefined {
  const instance = new Instance(engine, program);
  for (const { message, text } of run) {
    const actual = printOutcome(instance, instance.deliver(message));
    if (actual !== text)
      return { kind: "wrong desugaring", details: `${printMessage(message)}\nV8: ${text}\nIR: ${actual}` };
  }
  return undefined;
}

function countPrecision({ opaque, handlers }: Role, count: Count): void {
  for (const { body } of handlers.filter(({ name }) => name.startsWith("on"))) {
    const [why] = [...opaque, ...(body?.opaque ?? [])];
    count(`handlers ${why !== undefined ? "opaque" : body?.inexact.length === 0 ? "exact" : "inexact"}`);
    if (why !== undefined) count(`opaque: ${printReason(why.why).replace(/`[^`]*`/g, "…")}`);
  }
}

interface Shrunk {
  readonly program: FuzzedProgram;
  readonly fault: Fault;
}

/** Returns the smallest program, derived from that of a seed, that has a fault of the same kind. */
export async function shrink(
  seed: number,
  kind: string,
  options: Options,
  milliseconds: number,
  favoured?: RegExp,
): Promise<Shrunk | undefined> {
  let smallest: Shrunk | undefined;
  const deadline = performance.now() + milliseconds;
  const passed = new Set<string>();
  const hasNoFault = fc.property(sketches(favoured), (sketch) => {
    if (performance.now() > deadline) return true;
    const program = printProgram(sketch);
    const text = JSON.stringify(program);
    if (passed.has(text)) return true;
    const { examine } = openPrograms([program]);
    const fault = examine(program, options);
    if (fault?.kind === kind) smallest = { program, fault };
    else passed.add(text);
    return fault?.kind !== kind;
  });
  // Without its default reporter, fast-check shrinks a failure but does not throw.
  await fc.assert(hasNoFault, { seed, numRuns: 1, noDefaultPlugins: true });
  return smallest;
}
