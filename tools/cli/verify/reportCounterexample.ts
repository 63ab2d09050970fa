import type { Context } from "../context.ts";
import { sourceFiles } from "../../../plugin/diagnostics/index.ts";
import { abbreviate, LONGEST_SENTENCE } from "../../verify/abbreviate.ts";
import { explainCounterexample, type Problem } from "../../verify/index.ts";
import { isDifference, printHeadline } from "../../verify/verdict.ts";
import { writeOutputs, type OutputOptions, type WrittenFile, type ReportedCounterexample } from "./outputs.ts";
import { renderCounterexample } from "./renderCounterexample.ts";
import type { Explained } from "./renderVerification.ts";
import { involvedHandlers, type SourceLocation } from "./sourceLocations.ts";

export interface Report {
  /** The problem that the replay found, which may differ from the saved one. */
  readonly problem: Explained<Problem>;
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
  { io, colours, verbose }: Context,
): Report | undefined {
  const { folder, system, rewritten, counterexample, effort } = reported;
  const explained = explainCounterexample({ system, rewritten }, counterexample);
  if (explained === undefined) return undefined;
  const { headline, problem, diagram, involved, run } = explained;
  const handlers = run === undefined ? [] : involvedHandlers(folder, involved, run);
  const sources = sourceFiles(folder, io.cwd);
  const text = renderCounterexample(
    { setup: counterexample.setup, effort, diagram, handlers },
    { colours, verbose, width: io.columns ?? DEFAULT_WIDTH, name: sources.name, text: sources.text },
  );
  const written = writeOutputs(options, reported, diagram, io);
  const { setup, choices } = counterexample;
  const place = (location: SourceLocation): SourceLocation => ({ ...location, file: sources.name(location.file) });
  return {
    problem: { ...(verbose ? problem : inBrief(problem)), headline },
    text: [text, ...printWritten(written)].join("\n\n"),
    result: {
      headline: printHeadline(headline),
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
const LONGEST_TRACE = 3;

/** Omits the events that the summary or the diagram already shows, such as the edges of a cycle and what each system sent. */
function inBrief({ summary, trace, ...problem }: Problem): Problem {
  const others = problem.kind === "cycle" ? [] : trace.filter((line) => !summary.includes(line) && !isDifference(line));
  const shorten = (text: string): string => abbreviate(text, LONGEST_SENTENCE);
  return { ...problem, summary: shorten(summary), trace: others.slice(-LONGEST_TRACE).map(shorten) };
}

function printWritten(written: readonly WrittenFile[]): readonly string[] {
  return written.length === 0 ? [] : [written.map(({ kind, file }) => `wrote the ${kind} to ${file}`).join("\n")];
}
