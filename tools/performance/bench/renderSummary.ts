/** Renders the tables of a comparison as terminal text or Markdown. */
import { renderTable } from "../../../plugin/diagnostics/index.ts";
import type { Capacity, Comparison } from "./result.ts";
import { summarise, type Latency, type Row, type Estimate } from "./summary.ts";

type Table = readonly (readonly string[])[];

/** The result of one method. It has no table if the method failed. */
interface Section {
  readonly title: string;
  readonly table: Table | undefined;
  readonly remarks: readonly string[];
}

/** A replayed process that runs for less than this share of the time waits for something. */
const SATURATED = 0.85;

export function renderSummary(comparison: Comparison): string {
  const sections = sectionsOf(comparison).map(({ title, table, remarks }) =>
    [title, ...(table === undefined ? [] : [renderTable(table)]), ...remarks].join("\n"),
  );
  return [...sections, generalRemarks(comparison).join("\n")].join("\n\n");
}

export function renderMarkdown(comparison: Comparison): string {
  const sections = sectionsOf(comparison).flatMap(({ title, table, remarks }) => [
    `## ${title}`,
    ...(table === undefined ? [] : [renderMarkdownTable(table)]),
    remarks.join("\n"),
  ]);
  return [generalRemarks(comparison).join("\n"), ...sections].join("\n\n");
}

/** The first row is the header. All columns but the first are aligned to the right. */
export function renderMarkdownTable([header = [], ...rows]: Table): string {
  const alignment = header.map((_, column) => (column === 0 ? "---" : "---:"));
  return [header, alignment, ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

function sectionsOf(comparison: Comparison): readonly Section[] {
  const rows = summarise(comparison);
  return [
    ...(comparison.capacity === null ? [] : [capacitySection(comparison.capacity, rows)]),
    ...(comparison.trials.length === 0 ? [] : [wholeSystemSection(comparison, rows)]),
  ];
}

function capacitySection({ failedBecause, unpinnedBecause, recordings }: Capacity, rows: readonly Row[]): Section {
  const title = "Capacity with a core for each process";
  if (failedBecause !== null) return { title, table: undefined, remarks: [`Not measured. ${failedBecause}`] };
  const header = ["", "processes", "commands/s", "speedup", "slowest process", "µs CPU", "msgs/write"];
  const cells = rows.map(({ contender, processes, capacity }) => [
    contender,
    String(processes),
    printEstimate(capacity?.perSecond, 0),
    printEstimate(capacity?.speedup, 2),
    capacity?.slowest.process ?? "",
    capacity?.slowest.microseconds.toFixed(1) ?? "",
    capacity?.slowest.messagesPerWrite.toFixed(0) ?? "",
  ]);
  const remarks = [
    "Each process ran alone, saturated with its recorded traffic. The slowest one limits the system.",
    ...(unpinnedBecause === null ? [] : [`It had no core of its own, because ${unpinnedBecause}.`]),
    ...rows.flatMap(reportWaiting),
    ...rows.slice(0, 1).flatMap(compareWithRealPeers),
    ...recordings.flatMap(({ contender, problem }) => (problem === null ? [] : `${contender}: ${problem}`)),
  ];
  return { title, table: [header, ...cells], remarks };
}

function reportWaiting({ contender, capacity }: Row): readonly string[] {
  if (capacity === undefined || capacity.slowest.utilisation >= SATURATED) return [];
  const { process, utilisation } = capacity.slowest;
  return [
    `${contender}: ${process} ran only ${percent(utilisation)} of the time. It waited for its disk, or the machine was busy.`,
  ];
}

/** The original has few processes, so it also runs nearly saturated as a whole. */
function compareWithRealPeers({ contender, capacity, busiest }: Row): readonly string[] {
  if (capacity === undefined || busiest === undefined) return [];
  const { name, microsecondsPerCommand, share } = busiest;
  return [
    `${contender}: with real peers, ${name} took ${microsecondsPerCommand.toFixed(1)} µs, and used ${percent(share)} of a core.`,
  ];
}

function wholeSystemSection(comparison: Comparison, rows: readonly Row[]): Section {
  const { settings, unlimitedBecause } = comparison;
  const header = ["", "commands/s", "speedup", "busiest process", "half load ms", "unloaded ms"];
  const cells = rows.map((row) => [
    row.contender,
    printEstimate(row.peak, 0),
    printEstimate(row.peakSpeedup, 2),
    (row.busiestAtPeak ?? row.busiest)?.name ?? "",
    printLatency(row.half),
    printLatency(row.unloaded),
  ]);
  const discarded = rows.reduce((sum, row) => sum + row.discarded, 0);
  const windows = rows.reduce((sum, row) => sum + row.windows, 0);
  const remarks = [
    unlimitedBecause === null
      ? `Each process got ${percent(settings.cpuShare)} of a core.`
      : `Throughput was not measured, because ${unlimitedBecause}.`,
    "Latencies are p50, p99. Unloaded is one command at a time, without limits.",
    `${String(discarded)} of ${String(windows)} windows were discarded${discarded === 0 ? "" : `: ${reasons(comparison)}`}.`,
  ];
  return { title: "The whole system under equal CPU limits", table: [header, ...cells], remarks };
}

function generalRemarks({ settings, stoppedBecause }: Comparison): readonly string[] {
  return [
    `The transport was ${settings.plainTcp ? "plain TCP" : "TLS"} on loopback. These are estimates from one machine, not a measured cluster.`,
    ...(stoppedBecause === null ? [] : [`Stopped early: ${stoppedBecause}`]),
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
