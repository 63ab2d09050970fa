/** Sets the optimizer's prediction beside runs of the original and the rewritten protocol. */
import { renderTable } from "../../plugin/diagnostics/renderTable.ts";
import type { PredictedPlan, Prediction } from "../../plugin/internal.ts";
import type { RunResult } from "../../tools/cluster/runResult.ts";

export function renderComparison({ original, best }: Prediction, base: RunResult, rewritten: RunResult): string {
  const predicted = ({ components, bottleneck }: PredictedPlan): string => {
    const { role = "", name = "", microseconds = 0 } = components[bottleneck] ?? {};
    return `${role}.${name}, ${microseconds.toFixed(1)} µs`;
  };
  const measured = ({ busiest: { name, cpuMicrosecondsPerCommand } }: RunResult): string =>
    `${name.replace(/\/.*#/, ".").replace(/\.\d+$/, "")}, ${cpuMicrosecondsPerCommand.toFixed(1)} µs`;
  const speedup = base.busiest.cpuMicrosecondsPerCommand / rewritten.busiest.cpuMicrosecondsPerCommand;
  return renderTable([
    ["busiest process, per command", "predicted", "measured"],
    [`as written, ${String(base.protocolProcesses)} processes`, predicted(original), measured(base)],
    [`rewritten, ${String(rewritten.protocolProcesses)} processes`, predicted(best), measured(rewritten)],
    [
      "speedup",
      `${best.speedup.toFixed(1)} (${best.range.map((one) => one.toFixed(1)).join(" to ")})`,
      speedup.toFixed(1),
    ],
  ]);
}
