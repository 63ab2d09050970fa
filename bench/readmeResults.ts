/** Renders the README's table and the data of its plot from the results of `npm run bench -- speedup`. */
import { printEstimate, renderMarkdownTable } from "../tools/performance/bench/renderSummary.ts";
import type { Comparison, IdleLatency } from "../tools/performance/bench/result.ts";
import { readResult } from "../tools/performance/bench/resultFiles.ts";
import { summarise, summariseCapacity, type Estimate, type Row } from "../tools/performance/bench/summary.ts";
import type { ProtocolName } from "./handWritten/leaders.ts";

export interface Protocol {
  readonly name: string;
  readonly title: string;
  readonly folder: string;
  /** The ratio of the peak throughputs in section 5.2 of Chu et al., also with five partitions. */
  readonly published?: number;
  readonly handWritten?: ProtocolName;
}

export const PROTOCOLS: readonly Protocol[] = [
  { name: "voting", title: "Voting", folder: "samples/voting", published: 250_000 / 100_000 },
  {
    name: "twopc",
    title: "Two-phase commit",
    folder: "samples/twopc",
    published: 160_000 / 30_000,
    handWritten: "twopc",
  },
  {
    name: "paper-paxos",
    title: "The paper's Paxos",
    folder: "bench/paperPaxos",
    published: 150_000 / 50_000,
    handWritten: "paper-paxos",
  },
  { name: "paxos", title: "Complete Multi-Paxos", folder: "samples/paxos" },
];

export const METHODS = {
  published: "Chu et al., on a cluster",
  capacity: "Riven, capacity",
};

/** The names of the hand-written leaders in a result. */
export const HAND_WRITTEN = { json: "hand-written, JSON lines", binary: "hand-written, binary" };

export function resultsOf({ name }: Protocol): string {
  return `bench/results/${name}`;
}

/** Returns the rows of the original and of the rewritten protocol. */
function rowsOf(protocol: Protocol): readonly Row[] {
  return summarise(readResult(resultsOf(protocol)));
}

/** Returns one bar for each protocol and each method that has measured it. */
export function listSpeedups(): readonly object[] {
  return PROTOCOLS.flatMap((protocol) => {
    const { title, published } = protocol;
    const rewritten = rowsOf(protocol).at(-1);
    const bars = [
      { title, method: METHODS.published, median: published, min: published, max: published },
      { title, method: METHODS.capacity, ...rewritten?.capacity?.speedup },
    ];
    return bars.filter(({ median }) => median !== undefined);
  });
}

/** Replaces the table between the README's `results` markers. */
export function withResults(readme: string): string {
  const [before, , after] = readme.split(/<!-- \/?results -->/);
  if (before === undefined || after === undefined) throw new Error("README.md lacks the markers of its results.");
  return `${before}<!-- results -->\n\n${printTable()}\n\n${printOrigins()}\n\n<!-- /results -->${after}`;
}

/** Names every commit and machine, so that a table whose rows come from several runs says so. */
function printOrigins(): string {
  const machines = PROTOCOLS.map((protocol) => readResult(resultsOf(protocol)).machine);
  const origins = machines.map(({ commit, processor, node }) => `commit ${commit} (${processor}, Node ${node})`);
  return `Measured at ${[...new Set(origins)].join(" and ")}.`;
}

export function printTable(): string {
  const header = [
    "protocol",
    "processes",
    "capacity, commands/s",
    "speedup",
    "over hand-written: JSON lines",
    "binary",
    "idle latency, ms",
  ];
  const rows = PROTOCOLS.map((protocol) => {
    const both = rowsOf(protocol);
    const comparison = readResult(resultsOf(protocol));
    const change = (print: (row: Row) => string): string => both.map(print).join(" → ");
    return [
      protocol.title,
      change(({ processes }) => String(processes)),
      change(({ capacity }) => printRate(capacity?.perSecond)),
      printEstimate(both.at(-1)?.capacity?.speedup, 1),
      ...Object.values(HAND_WRITTEN).map((baseline) => printGain(comparison, both.at(-1)?.contender ?? "", baseline)),
      change(({ latency }) => printMedian(latency)),
    ];
  });
  return renderMarkdownTable([header, ...rows]);
}

/** Lists the hand-written leaders of a result, if it has any. */
export function printHandWritten(comparison: Comparison): string {
  const names = comparison.contenders.map(({ name }) => name);
  const header = [
    "leader without Riven",
    "commands/s",
    "µs CPU",
    "msgs/write",
    ...names.map((name) => `${name} ÷ this`),
  ];
  const replays = comparison.capacity?.replays ?? [];
  const rows = Object.values(HAND_WRITTEN).flatMap((baseline) => {
    const capacity = summariseCapacity(replays, baseline, undefined);
    if (capacity === undefined) return [];
    const { microseconds, messagesPerWrite } = capacity.slowest;
    const gains = names.map((name) => printEstimate(summariseCapacity(replays, name, baseline)?.speedup, 2));
    return [
      [baseline, printEstimate(capacity.perSecond, 0), microseconds.toFixed(1), messagesPerWrite.toFixed(0), ...gains],
    ];
  });
  return rows.length === 0 ? "" : `\n${renderMarkdownTable([header, ...rows])}\n`;
}

function printGain({ capacity }: Comparison, contender: string, baseline: string): string {
  return summariseCapacity(capacity?.replays ?? [], contender, baseline)?.speedup?.median.toPrecision(2) ?? "-";
}

function printRate(estimate: Estimate | undefined): string {
  return estimate === undefined ? "-" : Number(estimate.median.toPrecision(3)).toLocaleString("en-US");
}

function printMedian(latency: IdleLatency | undefined): string {
  return latency === undefined ? "-" : (latency.p50Microseconds / 1000).toFixed(1);
}
