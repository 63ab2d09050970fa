/** Renders the table of a comparison as terminal text or Markdown. */
import { renderTable } from "../../plugin/diagnostics/index.ts";
import type { Comparison, Settings } from "./result.ts";
import { summarise, type Latency, type Row, type Estimate } from "./summary.ts";

const HEADER = [
  "",
  "processes",
  "peak/s",
  "speedup",
  "µs CPU",
  "speedup",
  "busiest process",
  "msgs/write",
  "unloaded ms",
  "half load ms",
];

export function renderSummary(comparison: Comparison): string {
  const rows = summarise(comparison);
  return [renderTable([HEADER, ...rows.map(cellsOf)]), ...remarks(comparison, rows)].join("\n");
}

export function renderMarkdown(comparison: Comparison): string {
  const rows = summarise(comparison);
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  const table = [HEADER, HEADER.map((_, column) => (column === 0 ? "---" : "---:")), ...rows.map(cellsOf)].map(line);
  return [...table, "", ...remarks(comparison, rows)].join("\n");
}

function cellsOf(row: Row): readonly string[] {
  return [
    row.contender,
    String(row.processes),
    printEstimate(row.peak, 0),
    printEstimate(row.peakSpeedup, 2),
    printEstimate(row.cost, 1),
    printEstimate(row.costSpeedup, 2),
    row.busiest?.name ?? "",
    row.busiest?.messagesPerWrite.toFixed(0) ?? "",
    printLatency(row.unloaded),
    printLatency(row.half),
  ];
}

/** Formats the median, followed by the range if there were several rounds. */
export function printEstimate(estimate: Estimate | undefined, digits: number): string {
  if (estimate === undefined) return "-";
  const { median, min, max, rounds } = estimate;
  const text = median.toFixed(digits);
  return rounds === 1 ? text : `${text} (${min.toFixed(digits)} to ${max.toFixed(digits)})`;
}

function printLatency(latency: Latency | undefined): string {
  if (latency === undefined) return "-";
  return [latency.p50Microseconds, latency.p99Microseconds].map((value) => (value / 1000).toFixed(1)).join(", ");
}

function remarks(comparison: Comparison, rows: readonly Row[]): readonly string[] {
  const { settings, unlimitedBecause, stoppedBecause } = comparison;
  const discarded = rows.reduce((sum, row) => sum + row.discarded, 0);
  const windows = rows.reduce((sum, row) => sum + row.windows, 0);
  return [
    unlimitedBecause === null
      ? `Peak: each process gets ${percent(settings.cpuShare)} of a core.`
      : `Peak throughput was not measured, because ${unlimitedBecause}.`,
    "µs CPU: per command in the busiest process, without limits. Latencies: p50, p99.",
    ...(settings.plainTcp === true ? ["The processes talked over plain TCP."] : []),
    ...(settings.together === true ? ["All configurations ran concurrently in each round."] : []),
    ...rows.filter(({ disagrees }) => disagrees).map((row) => explainDisagreement(row, rows[0] ?? row, settings)),
    `${String(discarded)} of ${String(windows)} windows were discarded${discarded === 0 ? "" : `: ${reasons(comparison)}`}.`,
    ...(stoppedBecause === null ? [] : [`Stopped early: ${stoppedBecause}`]),
  ];
}

/**
 * Reports the two possible causes of a disagreement. Peak throughput is the CPU that the busiest process uses under its
 * limit, divided by its cost per command under that limit.
 */
function explainDisagreement(row: Row, base: Row, { cpuShare }: Settings): string {
  const costRatio = ({ busiestAtPeak, cost }: Row): string =>
    ((busiestAtPeak?.microsecondsPerCommand ?? 0) / (cost?.median ?? 1)).toFixed(2);
  const used = ({ busiestAtPeak }: Row): string => percent((busiestAtPeak?.share ?? 0) / cpuShare);
  return (
    `${row.contender}: the two speedups differ by more than 20 %. At the peak its busiest process used ${used(row)} of its limit, ` +
    `and a command cost ${costRatio(row)} times as much as without limits (${base.contender}: ${used(base)} and ${costRatio(base)} times).`
  );
}

/** The number of profile entries to show. */
const PLACES = 8;

/** Renders one Markdown list item per profile. */
export function renderProfiles({ trials }: Comparison): readonly string[] {
  return trials.flatMap(({ contender, profile }) => {
    if (profile === undefined) return [];
    const all = profile.entries.reduce((sum, { samples }) => sum + samples, 0);
    const places = profile.entries.slice(0, PLACES).map(({ place, samples }) => `${place} ${percent(samples / all)}`);
    return `- **${contender}**, \`${profile.process}\`, ${String(all)} samples: ${places.join(", ")}`;
  });
}

function percent(fraction: number): string {
  return `${(fraction * 100).toFixed(0)} %`;
}

function reasons({ trials }: Comparison): string {
  const counts = new Map<string, number>();
  for (const { discarded } of trials.flatMap(({ windows }) => windows)) {
    if (discarded !== null) counts.set(discarded, (counts.get(discarded) ?? 0) + 1);
  }
  return [...counts].map(([reason, count]) => `${reason} (${String(count)})`).join(", ");
}
