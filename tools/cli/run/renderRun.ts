/** Renders the measurements of a run as text. */
import { type Colours, count, renderTable } from "../../../plugin/diagnostics/index.ts";
import { printRunResult } from "../../cluster/load/printRunResult.ts";
import type { ProcessResult, RunResult } from "../../cluster/load/runResult.ts";

export function renderRun(run: RunResult, colours: Colours): string {
  return [
    printRunResult(run),
    renderTable([COLUMNS, ...run.processes.map(processRow)]),
    ...listProblems(run.processes).map((line) => colours.red(line)),
  ].join("\n");
}

const COLUMNS = ["process", "CPU µs per command", "activations", "messages per write"];

function processRow(process: ProcessResult): readonly string[] {
  return [
    process.name,
    process.cpuMicrosecondsPerCommand.toFixed(1),
    String(process.activations),
    process.messagesPerWrite.toFixed(1),
  ];
}

/** Lists the failures and undelivered messages of each process. The list is empty for a healthy run. */
function listProblems(processes: readonly ProcessResult[]): readonly string[] {
  return processes.flatMap(({ name, failures, deadLetters, dropped, rejected = 0 }) => [
    ...(failures > 0 ? [`${name}: ${count(failures, "activation")} failed`] : []),
    ...(rejected > 0 ? [`${name}: ${count(rejected, "message")} rejected`] : []),
    ...(deadLetters > 0 ? [`${name}: ${count(deadLetters, "message")} had no recipient`] : []),
    ...(dropped > 0 ? [`${name}: ${count(dropped, "message")} dropped`] : []),
  ]);
}
