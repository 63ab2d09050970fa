/** `riven verify -- COMMAND`. */
import { count } from "../../../plugin/diagnostics/index.ts";
import { findAheadModules } from "../../../plugin/loader/findAheadModules.ts";
import { printStatistics } from "../../../runtime/ahead/index.ts";
import { UsageError } from "../../usageError.ts";
import { total } from "../../collections.ts";
import type { Context } from "../context.ts";
import { existingFolder } from "../folder.ts";
import type { Outcome } from "../outcome.ts";
import { linkApplications, storeVerdict } from "./buildApplications.ts";
import { recordCommand, type RecordedRun } from "./recordCommand.ts";
import { checkModules } from "./withApplications.ts";

const NOTHING_RECORDED =
  "Jest needs the transformer riven/transformer, Vitest and bundlers the plugin riven/unplugin, and tsc must be\n" +
  "replaced by ts-patch. Otherwise, use a command that calls a handler or one of its pure functions.";

export async function verifyCommand(folder: string, command: readonly string[], context: Context): Promise<Outcome> {
  const { io, advise } = context;
  const modules = findAheadModules(existingFolder(folder, io.cwd));
  if (modules.length === 0)
    throw new UsageError(
      `No module in ${folder} imports Ahead, and no role or service there is rewritten.`,
      "Name the folder of a protocol with a plan, or of a service.",
    );
  const applications = await checkModules(modules, context);
  const { outcome, built } = await linkApplications(applications);
  if (built === undefined) return outcome;
  const line = command.join(" ");
  if (command.length > 0) advise(`Recording ${line}`);
  const run = await recordCommand(command, { cwd: io.cwd, variables: {}, write: io.err });
  const names = applications.flatMap(({ handlers }) => handlers.flatMap(({ name, functions }) => [name, ...functions]));
  const isEmpty = Object.keys(run.calls).length + run.functions.length === 0;
  const failed = run.failure !== undefined || run.violations.length > 0 || isEmpty;
  const verdict = describeVerdict(run, line, names, isEmpty);
  // A command that has failed, or has called nothing, says nothing about the claims.
  if (!failed || run.violations.length > 0) for (const each of built) storeVerdict(each, { text: verdict, failed });
  const calls = Object.entries(run.calls).map(([name, number]) => `${name}: ${count(number, "call")}`);
  const text = [[...calls, ...run.functions.map(printStatistics)].join("\n"), verdict].filter((part) => part !== "");
  return { ...outcome, text: text.join("\n\n"), result: { ...run, failure: run.failure ?? null }, failed };
}

function describeVerdict(run: RecordedRun, line: string, names: readonly string[], isEmpty: boolean): string {
  const { failure, violations, calls, replayed } = run;
  if (violations.length > 0)
    return [
      `refuted by the calls of ${line}:`,
      ...violations.map(({ subject, problem }) => `  ${subject}: ${problem}`),
    ].join("\n");
  if (failure !== undefined)
    return `not verified: ${line} ${failure}.\nIf it passes without Riven's plugin, it may expect a handler to have run when its call returns.`;
  if (isEmpty) return `not verified: ${line} has made no call with Ahead active.\n${NOTHING_RECORDED}`;
  const called = [...Object.keys(calls), ...run.functions.map(({ name }) => name)];
  const idle = [...new Set(names)].filter((name) => !called.includes(name));
  const counts = `${count(total(Object.values(calls), Number), "call")} of handlers and ${count(replayed, "pure call")}`;
  const summary = `${idle.length === 0 ? "" : "partly "}verified: the claims hold for the ${counts} of ${line}.`;
  return idle.length === 0 ? summary : `${summary}\nIt has never called ${idle.join(", ")}.`;
}
