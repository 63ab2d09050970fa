/** Gives a figure within seconds, because the measurement of a capacity takes minutes. */
import { renderTable } from "../../../plugin/diagnostics/index.ts";
import { UsageError } from "../../usageError.ts";
import type { BusiestInstance } from "../measure/measurements.ts";
import { withMeasuringProgram } from "../measure/measuringProgram.ts";
import { printMicroseconds } from "../printMicroseconds.ts";
import { workloadOf, type CapacityOptions } from "./capacity.ts";
import type { Contender } from "./contenders.ts";

type EstimateOptions = Pick<CapacityOptions, "contenders" | "settings" | "signal" | "progress">;

/** Compares the original with the last contender. Returns undefined if one cannot run, which the measurement then reports. */
export async function estimateSpeedup(options: EstimateOptions): Promise<string | undefined> {
  const { contenders, settings, signal, progress } = options;
  const { system, launch } = contenders.at(-1) as Contender;
  const workload = workloadOf(system, launch, settings.clients);
  const compared = contenders.filter((_, index) => index === 0 || index === contenders.length - 1);
  progress("a first estimate");
  try {
    const rewritten = { module: launch.rewrittenPath };
    const trials = await withMeasuringProgram({ workload, tsconfig: launch.tsconfig, rewritten, signal }, (program) =>
      Array.fromAsync(compared, ({ launch: { rewrittenPath: rewrittenModule, partitions } }) =>
        program.run({ kind: "trial", workload, rewrittenModule, partitions }),
      ),
    );
    return render(compared, trials);
  } catch (error) {
    if (!(error instanceof UsageError) || signal.aborted) throw error;
    return undefined;
  }
}

function render(contenders: readonly Contender[], trials: readonly BusiestInstance[]): string {
  const rows = trials.map(({ name, microseconds }, index) => [
    contenders[index]?.name ?? "",
    ((trials[0]?.microseconds ?? 0) / microseconds).toFixed(1),
    name,
    printMicroseconds(microseconds),
  ]);
  return [
    "A first estimate, from a short run of the handlers without sockets or disks:",
    renderTable([["", "speedup", "busiest instance", "µs CPU"], ...rows]),
    "The measurement of real processes follows, and takes some minutes. Ctrl-C keeps its results so far.",
  ].join("\n\n");
}
