/** `riven verify --replay FILE`: replays a saved counterexample. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { wrap } from "../../../plugin/diagnostics/index.ts";
import { errorText } from "../../errorText.ts";
import { parseCounterexampleFile, type CounterexampleFile } from "../../verify/counterexample/counterexampleFile.ts";
import { replay } from "../../verify/index.ts";
import type { Context } from "../context.ts";
import { existingFolder, displayPath } from "../folder.ts";
import { loadProbedWorkloads } from "../loadModules.ts";
import { UsageError, withUsageErrors } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";
import { checkOutputs, type OutputOptions } from "./outputs.ts";
import { renderProblem } from "./renderVerification.ts";
import { reportCounterexample } from "./reportCounterexample.ts";

/** @param folder Overrides the protocol folder that the file names. */
export async function replayFile(
  file: string,
  folder: string | undefined,
  options: OutputOptions,
  context: Context,
): Promise<Outcome> {
  const { io, colours, progress } = context;
  checkOutputs(options, io.cwd);
  const saved = readCounterexample(file, io.cwd);
  const path = existingFolder(folder ?? resolve(io.cwd, dirname(file), saved.protocol), io.cwd);
  const { workload } = saved;
  const { workloads, rewritten } = await loadProbedWorkloads(path, io, workload);
  const [{ system }] = workloads;
  progress(`replaying ${file} ...`);
  const { setup, choices, problem } = saved;
  const counterexample = { setup, choices, problem };
  const report = await withUsageErrors(() =>
    reportCounterexample({ folder: path, workload, system, rewritten, counterexample }, options, context),
  );
  if (report === undefined) {
    const { verdict } = replay({ system, rewritten, choices, ...setup });
    if (verdict !== "refines") {
      const text = [
        `${colours.red("not verified")} ${colours.bold(`${problem.kind} in ${system.name}`)}`,
        wrap("The run no longer reaches quiescence, so it cannot be compared with the original."),
      ].join("\n\n");
      return { text, result: { verdict, counterexample: null }, failed: true };
    }
    const text = [
      `${colours.green("not reproduced")} ${colours.bold(`${problem.kind} in ${system.name}`)}`,
      wrap(
        "The run now refines the original, so the protocol, its rewrite or Riven has changed. The saved violation was:",
      ),
      wrap(problem.summary, "  "),
      `riven verify ${displayPath(path, io.cwd)} searches for other violations.`,
    ].join("\n\n");
    return { text, result: { verdict, counterexample: null } };
  }
  return {
    text: [renderProblem(report.problem, `saved in ${file}`, colours), report.text].join("\n\n"),
    result: { verdict: "counterexample", counterexample: report.result },
    failed: true,
  };
}

/** @throws UsageError if the file does not exist or is not a counterexample. */
export function readCounterexample(file: string, cwd: string): CounterexampleFile {
  const path = resolve(cwd, file);
  const help = "riven verify --save FILE writes such files.";
  if (!existsSync(path)) throw new UsageError(`There is no file ${file}.`, help);
  try {
    return parseCounterexampleFile(new TextDecoder("utf-8", { fatal: true }).decode(readFileSync(path)));
  } catch (error) {
    throw new UsageError(`${file} cannot be replayed: ${errorText(error)}`, help);
  }
}
