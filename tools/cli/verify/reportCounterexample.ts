import type { Context } from "../context.ts";
import { sourceFiles } from "../../../plugin/diagnostics/index.ts";
import { explainCounterexample, type Problem } from "../../verify/index.ts";
import { writeOutputs, type OutputOptions, type WrittenFile, type ReportedCounterexample } from "./outputs.ts";
import { renderCounterexample } from "./renderCounterexample.ts";
import { involvedHandlers, type SourceLocation } from "./sourceLocations.ts";

export interface Report {
  /** The problem that the replay found, which may differ from the saved one. */
  readonly problem: Problem;
  readonly text: string;
  /** The data for `--json`. */
  readonly result: object;
}

/**
 * Replays a counterexample, renders it and writes the requested files. Returns undefined, and writes nothing, if the
 * run no longer fails.
 */
export function reportCounterexample(
  reported: ReportedCounterexample,
  options: OutputOptions,
  { io, colours }: Context,
): Report | undefined {
  const { folder, system, rewritten, counterexample, effort } = reported;
  const explained = explainCounterexample({ system, rewritten }, counterexample);
  if (explained === undefined) return undefined;
  const { problem, diagram, involved, run } = explained;
  const handlers = run === undefined ? [] : involvedHandlers(folder, involved, run);
  const sources = sourceFiles(folder, io.cwd);
  const text = renderCounterexample(
    { setup: counterexample.setup, effort, diagram, handlers },
    { colours, width: io.columns ?? DEFAULT_WIDTH, name: sources.name, text: sources.text },
  );
  const written = writeOutputs(options, reported, diagram, io);
  const { setup, choices } = counterexample;
  const place = (location: SourceLocation): SourceLocation => ({ ...location, file: sources.name(location.file) });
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
  return written.length === 0 ? [] : [written.map(({ kind, file }) => `wrote the ${kind} to ${file}`).join("\n")];
}
