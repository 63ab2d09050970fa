/** The files that `riven verify` can write for a counterexample. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import type { SystemDefinition } from "../../../runtime/index.ts";
import { endingOf, type ImportEnding, replaceFiles, specifierOf } from "../../../plugin/internal.ts";
import { renderDiagramAsSvg } from "../../verify/counterexample/render/renderSvg.ts";
import { printCounterexampleFile } from "../../verify/counterexample/counterexampleFile.ts";
import { printJestTest } from "../../verify/counterexample/jestTest.ts";
import type { Counterexample, Diagram, WorkloadName } from "../../verify/index.ts";
import { displayPath } from "../folder.ts";
import type { Io } from "../io.ts";
import { rewrittenFile, systemFile } from "../loadModules.ts";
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

/** Rejects invalid output paths before the verification starts. */
export function checkOutputs({ save, saveTest, svg }: OutputOptions, cwd: string): void {
  for (const file of [save, saveTest, svg]) if (file !== undefined) checkTarget(file, cwd);
  if (saveTest !== undefined && !/\.[mc]?ts$/.test(saveTest))
    throw new UsageError(
      `${saveTest} is not a TypeScript file name.`,
      "Name it like voting.test.ts, so that Jest finds it.",
    );
}

/** @throws UsageError if `file` is a folder, or its parent folder does not exist. */
export function checkTarget(file: string, cwd: string): void {
  const path = resolve(cwd, file);
  if (statSync(dirname(path), { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new UsageError(`There is no folder ${displayPath(dirname(path), cwd)} to write ${file} to.`);
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) throw new UsageError(`${file} is a folder.`);
}

export interface ReportedCounterexample {
  /** The absolute path of the protocol's folder. */
  readonly folder: string;
  readonly workload: WorkloadName;
  readonly system: SystemDefinition;
  readonly counterexample: Counterexample;
  readonly diagram: Diagram | undefined;
}

/** Writes all requested files, or none of them. */
export function writeOutputs(
  options: OutputOptions,
  reported: ReportedCounterexample,
  { cwd }: Io,
): readonly WrittenFile[] {
  const { save, saveTest, svg } = options;
  const { folder, workload, counterexample, diagram, system } = reported;
  if (svg !== undefined && diagram === undefined)
    throw new UsageError("A run that was aborted by a host call has no diagram.", "Omit --svg.");
  const files: { readonly kind: WrittenFile["kind"]; readonly file: string; readonly text: string }[] = [];
  if (save !== undefined) {
    const protocol = withSlashes(relative(dirname(resolve(cwd, save)), folder)) || ".";
    files.push({
      kind: "counterexample",
      file: save,
      text: printCounterexampleFile({ ...counterexample, protocol, workload }),
    });
  }
  if (saveTest !== undefined) {
    const from = dirname(resolve(cwd, saveTest));
    const moduleOf = (file: string): string => specifierOf(withSlashes(file), withSlashes(from), importEnding(folder));
    const modules = {
      systemModule: existsSync(systemFile(folder)) ? moduleOf(systemFile(folder)) : undefined,
      rewrittenModule: moduleOf(rewrittenFile(folder)),
      roleModules: system.generated?.modules?.map(moduleOf) ?? [],
    };
    files.push({ kind: "test", file: saveTest, text: printJestTest({ counterexample, system, ...modules }) });
  }
  if (svg !== undefined && diagram !== undefined)
    files.push({ kind: "diagram", file: svg, text: renderDiagramAsSvg(diagram) });
  writeFiles(files.map(({ file, text }) => ({ path: resolve(cwd, file), text })));
  return files.map(({ kind, file }) => ({ kind, file: displayPath(resolve(cwd, file), cwd) }));
}

/** Writes all files or none. Paths are absolute. */
export function writeFiles(files: readonly { readonly path: string; readonly text: string }[]): void {
  try {
    replaceFiles("", files);
  } catch (error) {
    throw new UsageError(`Nothing was written: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** Returns the extension of relative imports in this project. The emitted files follow the author's convention. */
function importEnding(folder: string): ImportEnding {
  const text = readFileSync(rewrittenFile(folder), "utf8");
  return endingOf(/from "(\.\/[^"]*)";/.exec(text)?.[1] ?? "");
}

function withSlashes(path: string): string {
  return path.split(sep).join("/");
}

/** @throws UsageError if `file` does not exist or is not a regular file. */
export function readTextFile(file: string, cwd: string): string {
  const path = resolve(cwd, file);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new UsageError(`There is no file ${file}.`, "riven verify --save FILE writes one.");
  if (!stats.isFile()) throw new UsageError(`${file} is not a file.`);
  return readFileSync(join(path), "utf8");
}
