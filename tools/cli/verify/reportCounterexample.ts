/** What the command line says about one counterexample, and what it writes. */
import type { Context } from "../context.ts";
import { sourceFiles } from "../../../plugin/diagnostics/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/index.ts";
import {
  explainCounterexample,
  type Counterexample,
  type Problem,
  type ShrinkEffort,
  type WorkloadName,
} from "../../verify/index.ts";
import { writeOutputs, type OutputOptions, type WrittenFile } from "./outputs.ts";
import { renderCounterexample } from "./renderCounterexample.ts";
import { involvedHandlers, type SourceLocation } from "./sourceLocations.ts";

export interface ReportOptions extends OutputOptions {
  /** Of the protocol. Absolute. */
  readonly folder: string;
  readonly workload: WorkloadName;
  readonly system: SystemDefinition;
  readonly rewritten: RewrittenSystem;
  readonly counterexample: Counterexample;
  readonly effort: ShrinkEffort | undefined;
}

export interface Report {
  /** As it was when it was shown. */
  readonly problem: Problem;
  readonly text: string;
  /** For programs. Plain data. */
  readonly result: object;
}

/** Undefined when nothing is wrong with that run any more. Nothing is written then. */
export function reportCounterexample(options: ReportOptions, { io, colours }: Context): Report | undefined {
  const { folder, system, rewritten, counterexample, effort } = options;
  const again = explainCounterexample({ system, rewritten }, counterexample);
  if (again === undefined) return undefined;
  const { problem, diagram, involved, run } = again;
  const handlers = run === undefined ? [] : involvedHandlers(folder, involved, run);
  const sources = sourceFiles(folder, io.cwd);
  const text = renderCounterexample(
    { setup: counterexample.setup, effort, diagram, handlers },
    { colours, width: io.columns ?? DEFAULT_WIDTH, name: sources.name, text: sources.text },
  );
  const written = writeOutputs(options, { folder, workload: options.workload, system, counterexample, diagram }, io);
  const { setup, choices } = counterexample;
  const place = ({ name, file, line, endLine }: SourceLocation): object => ({
    name,
    file: sources.name(file),
    line,
    endLine,
  });
  return {
    problem,
    text: [text, ...printWritten(written)].join("\n\n"),
    result: {
      setup: { ...setup, partitions: setup.partitions ?? null },
      choices,
      problem,
      effort: effort ?? null,
      diagram: diagram ?? null,
      handlers: handlers.map(({ numbers, original, fragments }) => ({
        numbers,
        original: original === undefined ? null : place(original),
        fragments: fragments.map(({ place: at, from }) => ({ ...place(at), from: from ?? null })),
      })),
      written,
    },
  };
}

const DEFAULT_WIDTH = 100;

function printWritten(written: readonly WrittenFile[]): readonly string[] {
  return written.length === 0 ? [] : [written.map(({ what, file }) => `wrote the ${what} to ${file}`).join("\n")];
}
