/** Renders the table of a comparison as terminal text or Markdown. */
import { renderTable } from "../../../plugin/diagnostics/index.ts";
import type { Comparison, IdleLatency } from "./result.ts";
import { summarise, type Estimate, type Row } from "./summary.ts";

type Table = readonly (readonly string[])[];

/** A replayed process that runs for less than this share of the time waits for something. */
const SATURATED = 0.85;

export function renderSummary(comparison: Comparison): string {
  return [renderTable(tableOf(comparison)), "", ...remarksOn(comparison)].join("\n");
}

export function renderMarkdown(comparison: Comparison): string {
  return [renderMarkdownTable(tableOf(comparison)), "", ...remarksOn(comparison)].join("\n");
}

/** The first row is the header. All columns but the first are aligned to the right. */
export function renderMarkdownTable([header = [], ...rows]: Table): string {
  const alignment = header.map((_, column) => (column === 0 ? "---" : "---:"));
  return [header, alignment, ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

function tableOf(comparison: Comparison): Table {
  const header = ["", "processes", "commands/s", "speedup", "slowest process", "µs CPU", "msgs/write", "idle ms"];
  const cells = summarise(comparison).map(({ contender, processes, capacity, latency }) => [
    contender,
    String(processes),
    printEstimate(capacity?.perSecond, 0),
    printEstimate(capacity?.speedup, 2),
    capacity?.slowest.process ?? "",
    capacity?.slowest.microseconds.toFixed(1) ?? "",
    capacity?.slowest.messagesPerWrite.toFixed(0) ?? "",
    printLatency(latency),
  ]);
  return [header, ...cells];
}

function remarksOn(comparison: Comparison): readonly string[] {
  const { settings, stoppedBecause } = comparison;
  return [
    ...remarksOnCapacity(comparison),
    "The idle latency is the p50 and p99 of one command at a time, with all processes running.",
    `The transport was ${settings.plainTcp ? "plain TCP" : "TLS"} on loopback. These are estimates from one machine, not a measured cluster.`,
    ...(stoppedBecause === null ? [] : [`Stopped early: ${stoppedBecause}`]),
  ];
}

function remarksOnCapacity(comparison: Comparison): readonly string[] {
  if (comparison.capacity === null) return [];
  const { failedBecause, unpinnedBecause, recordings } = comparison.capacity;
  if (failedBecause !== null) return [`The capacity was not measured. ${failedBecause}`];
  return [
    "For the capacity, each process ran alone, saturated with its recorded traffic. The slowest one limits the system.",
    ...(unpinnedBecause === null ? [] : [`It had no core of its own, because ${unpinnedBecause}.`]),
    ...summarise(comparison).flatMap(reportWaiting),
    ...recordings.flatMap(({ contender, problem }) => (problem === null ? [] : `${contender}: ${problem}`)),
  ];
}

function reportWaiting({ contender, capacity }: Row): readonly string[] {
  if (capacity === undefined || capacity.slowest.utilisation >= SATURATED) return [];
  const { process, utilisation } = capacity.slowest;
  const percent = (utilisation * 100).toFixed(0);
  return [
    `${contender}: ${process} ran only ${percent} % of the time. It waited for its disk, or the machine was busy.`,
  ];
}

/** Formats the median, followed by the range if there were several rounds. */
export function printEstimate(estimate: Estimate | undefined, digits: number): string {
  if (estimate === undefined) return "-";
  const { median, min, max, rounds } = estimate;
  const text = median.toFixed(digits);
  return rounds === 1 ? text : `${text} (${min.toFixed(digits)} to ${max.toFixed(digits)})`;
}

function printLatency(latency: IdleLatency | undefined): string {
  if (latency === undefined) return "-";
  return [latency.p50Microseconds, latency.p99Microseconds].map((value) => (value / 1000).toFixed(1)).join(", ");
}
