/** The files that `riven verify` can write for a counterexample. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, resolve, sep } from "node:path";
import { endingOf, type ImportEnding, specifierOf, outputIndex } from "../../../plugin/internal.ts";
import type { SystemUnderTest } from "../../verify/counterexample/recordedRun.ts";
import { renderDiagramAsSvg } from "../../verify/counterexample/render/renderSvg.ts";
import { printCounterexampleFile } from "../../verify/counterexample/counterexampleFile.ts";
import { printJestTest } from "../../verify/counterexample/jestTest.ts";
import type { Counterexample, Diagram, WorkloadName, ShrinkEffort } from "../../verify/index.ts";
import { displayPath, checkTarget, writeOutput } from "../folder.ts";
import type { Io } from "../io.ts";
import { systemFile } from "../loadModules.ts";
import { UsageError } from "../../usageError.ts";

/** Paths as given on the command line. */
export interface OutputOptions {
  readonly save?: string;
  readonly saveTest?: string;
  readonly svg?: string;
}

export interface WrittenFile {
  readonly kind: "counterexample" | "test" | "diagram";
  /** Relative to the working directory. */
  readonly file: string;
}

const SYNTAX = { counterexample: "json", test: "script", diagram: "markup" } as const;

/** Rejects invalid output paths before the verification starts. */
export function checkOutputs({ save, saveTest, svg }: OutputOptions, cwd: string): void {
  for (const file of [save, saveTest, svg]) if (file !== undefined) checkTarget(file, cwd);
  if (saveTest !== undefined && !/\.[mc]?ts$/.test(saveTest))
    throw new UsageError(
      `${saveTest} is not a TypeScript file name.`,
      "Name it like voting.test.ts, so that Jest finds it.",
    );
}

export interface ReportedCounterexample extends SystemUnderTest {
  /** The absolute path of the protocol's folder. */
  readonly folder: string;
  readonly workload: WorkloadName;
  readonly counterexample: Counterexample;
  /** Absent when the counterexample was read from a file. */
  readonly effort?: ShrinkEffort;
}

/** Writes all requested files, or none of them. */
export function writeOutputs(
  options: OutputOptions,
  { folder, workload, counterexample, system }: ReportedCounterexample,
  diagram: Diagram | undefined,
  { cwd }: Io,
): readonly WrittenFile[] {
  const { save, saveTest, svg } = options;
  if (svg !== undefined && diagram === undefined)
    throw new UsageError("A run that was aborted by a host call has no diagram.", "Omit --svg.");
  const files: { readonly kind: WrittenFile["kind"]; readonly file: string; readonly text: string }[] = [];
  if (save !== undefined) {
    const protocol = displayPath(folder, dirname(resolve(cwd, save)));
    files.push({
      kind: "counterexample",
      file: save,
      text: printCounterexampleFile({ ...counterexample, protocol, workload }),
    });
  }
  if (saveTest !== undefined) {
    const from = dirname(resolve(cwd, saveTest));
    const moduleOf = (file: string): string =>
      specifierOf(file.replaceAll(sep, "/"), from.replaceAll(sep, "/"), importEnding(folder));
    const modules = {
      systemModule: existsSync(systemFile(folder)) ? moduleOf(systemFile(folder)) : undefined,
      rewrittenModule: moduleOf(outputIndex(folder)),
      roleModules: system.generated?.modules?.map(moduleOf) ?? [],
    };
    files.push({ kind: "test", file: saveTest, text: printJestTest({ counterexample, system, ...modules }) });
  }
  if (svg !== undefined && diagram !== undefined)
    files.push({ kind: "diagram", file: svg, text: renderDiagramAsSvg(diagram) });
  writeOutput(
    files.map(({ kind, file, text }) => ({ path: resolve(cwd, file), text, syntax: SYNTAX[kind] })),
    cwd,
  );
  return files.map(({ kind, file }) => ({ kind, file: displayPath(resolve(cwd, file), cwd) }));
}

/** Returns the extension of relative imports in this project. The emitted files follow the author's convention. */
function importEnding(folder: string): ImportEnding {
  const text = readFileSync(outputIndex(folder), "utf8");
  return endingOf(/from "(\.\/[^"]*)";/.exec(text)?.[1] ?? "");
}
