/** Finds the share of escalated messages at which three partitions have no more capacity than the original. */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { compileProject, openProject } from "../../plugin/internal.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import type { ReplayableProcess } from "../../tools/performance/measure/recordedSystem.ts";
import { programOf } from "../../tools/performance/optimizer/profile.ts";
import { builtFiles, costsOf, withRecording } from "../prices/observe.ts";

/** A prime, so that the escalated messages reach all slots. */
const SLOTS = 1009;
/** One in this many messages escalates. */
const PERIODS = [0, 250];
const SCAN_PERIOD = 200;
const MIXES = [...PERIODS.map((period) => [period, 0]), [0, SCAN_PERIOD]];
const SETTINGS = { recordingSeconds: 3, warmUpSeconds: 1.5, replaySeconds: 0.5 };

const opened = openProject(resolve("bench/escalation/acceptor"));
if (opened.diagnostics !== undefined) throw new Error("The protocol cannot be opened.");
const compiled = compileProject(opened.project, { precise: true });
const program = programOf(opened.project, compiled.protocol, 64);

/** Microseconds of CPU time per command. */
interface Costs {
  readonly original: number;
  readonly partition: number;
  readonly coordinator: number;
}

/** Records the original and then each mix. All processes take turns in one replay, so the machine's speed cancels. */
async function measure(recorded: readonly (readonly ReplayableProcess[])[]): Promise<readonly Costs[]> {
  const mix = MIXES[Math.max(0, recorded.length - 1)];
  console.error(
    mix === undefined ? "replaying" : `recording ${String(recorded.length + 1)} of ${String(MIXES.length + 1)}`,
  );
  if (mix !== undefined) {
    process.env["ESCALATION_MIX"] = [...mix, SLOTS].join(" ");
    const options = recorded.length === 0 ? program : { ...program, rewritten: builtFiles(compiled) };
    return withRecording(options, ({ processes }) => measure([...recorded, processes]), SETTINGS);
  }
  const all = recorded.flat();
  const costs = await costsOf(all);
  return recorded.slice(1).map((processes) => {
    // An idle coordinator is not recorded.
    const costOf = (name: string): number =>
      costs[all.findIndex((instance) => processes.includes(instance) && instance.component === name)] ?? 0;
    return { original: costs[0] ?? NaN, partition: costOf("main"), coordinator: costOf("coordinator") };
  });
}

const measured = await measure([]);
const round = (value: number): number => Number(value.toPrecision(3));
const [plain, busiest, scanning] = [measured[0], ...measured.slice(-2)] as [Costs, Costs, Costs];
const PROCESSES = ["partition", "coordinator"] as const;

/** Returns the added cost of an event in each process, in messages of the original. */
function priceOf(costs: Costs, eventsPerCommand: number): Omit<Costs, "original"> {
  const [partition = NaN, coordinator = NaN] = PROCESSES.map((name) =>
    round((costs[name] / costs.original - plain[name] / plain.original) / eventsPerCommand),
  );
  return { partition, coordinator };
}

const rows = measured.slice(0, -1).map(({ original, partition, coordinator }, i) => ({
  escalatedPercent: i === 0 ? 0 : round(100 / (PERIODS[i] ?? NaN)),
  original: round(original),
  partition: round(partition),
  coordinator: round(coordinator),
  speedup: round(original / Math.max(partition, coordinator)),
}));
// The cost of the slowest process is interpolated between the two shares around a speedup of 1.
const crossing = rows.findIndex(({ speedup }) => speedup < 1);
const [below, above] = [rows[crossing - 1], rows[crossing]];
const fraction = below && above && (1 - 1 / below.speedup) / (1 / above.speedup - 1 / below.speedup);
const results = {
  breakEvenPercent:
    below &&
    above &&
    round(below.escalatedPercent + (fraction ?? NaN) * (above.escalatedPercent - below.escalatedPercent)),
  messagesPerEscalation: priceOf(busiest, 1 / (PERIODS.at(-1) ?? NaN)),
  messagesPerLentEntry: priceOf(scanning, SLOTS / SCAN_PERIOD),
};
console.table(rows);
console.log(results);
const stored = { ...describeMachine("npm run bench -- escalation capacity"), microsecondsPerCommand: rows, ...results };
writeFileSync("bench/results/escalation.json", `${JSON.stringify(stored, undefined, 2)}\n`);
