/** Renders the table of a comparison as terminal text or Markdown. */
import { count, renderTable } from "../../../plugin/diagnostics/index.ts";
import { printMicroseconds } from "../printMicroseconds.ts";
import type { Comparison, IdleLatency, MeasuredThreads } from "./result.ts";
import { summarise, summariseThreads, type Estimate, type Row } from "./summary.ts";

type Table = readonly (readonly string[])[];

/** A replayed process that runs for less than this share of the time waits for something. */
const SATURATED = 0.85;

export function renderSummary(comparison: Comparison): string {
  return render(comparison, renderTable);
}

export function renderMarkdown(comparison: Comparison): string {
  return render(comparison, renderMarkdownTable);
}

function render(comparison: Comparison, printTable: (table: Table) => string): string {
  const { threads, contenders, stoppedBecause } = comparison;
  const sections: string[] = [];
  if (threads?.kind === "measured") sections.push(printTable(tableOfThreads(threads)), remarksOnThreads(threads));
  if (contenders.length > 0) sections.push(printTable(tableOf(comparison)), remarksOn(comparison).join("\n"));
  else sections.push("With --partitions, the service is also measured as a cluster.");
  if (threads?.kind === "noDirectCall")
    sections.push(
      `Threads were not measured: there is no direct call to compare them with, because ${threads.reason}.`,
    );
  if (threads?.kind === "failed") sections.unshift(`Threads were not measured. ${threads.reason}`);
  if (stoppedBecause !== null) sections.push(`Stopped early: ${stoppedBecause}`);
  return sections.join("\n\n");
}

function tableOfThreads(threads: MeasuredThreads): Table {
  const { direct, threaded, gain } = summariseThreads(threads);
  return [
    ["", "calls/s", "gain"],
    ["the plain class", printEstimate(direct, 0), "1.00"],
    [count(threads.threads, "thread"), printEstimate(threaded, 0), printEstimate(gain, 2)],
  ];
}

function remarksOnThreads(threads: MeasuredThreads): string {
  const { callsPerRound, isDurable, direct, threaded } = threads;
  const remarks = [
    `Both made the same ${count(callsPerRound, "call")} in each round, timed by this machine's wall clock.`,
  ];
  if ((summariseThreads(threads).gain?.median ?? 1) < 1)
    remarks.push("The threads are slower than the plain class. riven plan says why.");
  if (isDurable) remarks.push("Only the threads store the durable fields, and wait for the disk.");
  const firstFailure = direct.firstFailure ?? threaded.firstFailure;
  if (firstFailure !== null) {
    const [plain, onThreads] = [direct, threaded].map(({ failedShare }) => `${(failedShare * 100).toFixed(1)} %`);
    remarks.push(
      `${String(plain)} of the direct calls threw, and ${String(onThreads)} of those on threads. The first: ${firstFailure}`,
    );
  }
  return remarks.join("\n");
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
    capacity === undefined ? "" : printMicroseconds(capacity.slowest.microseconds),
    capacity?.slowest.messagesPerWrite.toFixed(0) ?? "",
    printLatency(latency),
  ]);
  return [header, ...cells];
}

function remarksOn(comparison: Comparison): readonly string[] {
  const { settings } = comparison;
  return [
    ...remarksOnCapacity(comparison),
    "The idle latency is the p50 and p99 of one command at a time, with all processes running.",
    `The transport was ${settings.plainTcp ? "plain TCP" : "TLS"} on loopback. These are estimates from one machine, not a measured cluster.`,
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
    ...recordings
      .filter(({ inFlight }) => inFlight < comparison.settings.inFlight)
      .map(
        ({ contender, inFlight }) =>
          `${contender}: the recording was too short for more than ${count(inFlight, "command")} in flight.`,
      ),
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
