/** The table of a comparison, for a terminal or for a page. */
import { renderTable } from "../../plugin/diagnostics/index.ts";
import type { Comparison, Settings } from "./result.ts";
import { summarise, type Latency, type Row, type Spread } from "./summary.ts";

const HEADER = [
  "",
  "processes",
  "peak/s",
  "factor",
  "µs CPU",
  "factor",
  "busiest process",
  "a write",
  "p50, p99 ms",
  "at half load",
];

export function renderSummary(comparison: Comparison): string {
  const rows = summarise(comparison);
  return [renderTable([HEADER, ...rows.map(cellsOf)]), ...remarks(comparison, rows)].join("\n");
}

/** The same as Markdown. */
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
    printSpread(row.peak, 0),
    printSpread(row.peakFactor, 2),
    printSpread(row.cost, 1),
    printSpread(row.costFactor, 2),
    row.busiest?.name ?? "",
    row.busiest?.messagesPerWrite.toFixed(0) ?? "",
    printLatency(row.unloaded),
    printLatency(row.half),
  ];
}

/** The median, and the range where there are several rounds. */
export function printSpread(spread: Spread | undefined, digits: number): string {
  if (spread === undefined) return "-";
  const { median, least, most, rounds } = spread;
  const middle = median.toFixed(digits);
  return rounds === 1 ? middle : `${middle} (${least.toFixed(digits)} to ${most.toFixed(digits)})`;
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
      ? `Peak: each process gets ${percent(settings.cpuShare)} of a core. µs CPU: of the busiest process for a command, without limits.`
      : `There is no peak of equal machines, as ${unlimitedBecause}. µs CPU: of the busiest process for a command.`,
    ...(settings.together === true ? ["In each round all of them ran at once."] : []),
    ...rows.filter(({ disagrees }) => disagrees).map((row) => explainDisagreement(row, rows[0] ?? row, settings)),
    `${String(discarded)} of ${String(windows)} windows were thrown out${discarded === 0 ? "" : `: ${reasons(comparison)}`}.`,
    ...(stoppedBecause === null ? [] : [`It was stopped early: ${stoppedBecause}`]),
  ];
}

/** The peak is what the busiest process uses of its limit, over what a command costs it there: one of these two is the reason. */
function explainDisagreement(row: Row, base: Row, { cpuShare }: Settings): string {
  const dearer = ({ busiestAtPeak, cost }: Row): string =>
    ((busiestAtPeak?.microsecondsPerCommand ?? 0) / (cost?.median ?? 1)).toFixed(2);
  const used = ({ busiestAtPeak }: Row): string => percent((busiestAtPeak?.share ?? 0) / cpuShare);
  return (
    `${row.contender}: the two factors differ by more than 20 %. At the peak its busiest process used ${used(row)} of its limit, ` +
    `and a command cost ${dearer(row)} times as much as without limits; ${base.contender}, ${used(base)} and ${dearer(base)} times.`
  );
}

/** How many places of a profile are named. */
const PLACES = 8;

/** Where the busiest processes spend their time, as a list in Markdown; no line when none was profiled. */
export function renderProfiles({ trials }: Comparison): readonly string[] {
  return trials.flatMap(({ contender, profile }) => {
    if (profile === undefined) return [];
    const all = profile.entries.reduce((sum, { samples }) => sum + samples, 0);
    const places = profile.entries.slice(0, PLACES).map(({ place, samples }) => `${place} ${percent(samples / all)}`);
    return `- **${contender}**, \`${profile.process}\`, ${String(all)} samples: ${places.join(", ")}`;
  });
}

function percent(part: number): string {
  return `${(part * 100).toFixed(0)} %`;
}

function reasons({ trials }: Comparison): string {
  const counts = new Map<string, number>();
  for (const { discarded } of trials.flatMap(({ windows }) => windows)) {
    if (discarded !== null) counts.set(discarded, (counts.get(discarded) ?? 0) + 1);
  }
  return [...counts].map(([reason, count]) => `${reason} (${String(count)})`).join(", ");
}
