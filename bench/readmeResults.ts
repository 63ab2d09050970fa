/** Renders the README's table and the data of its plot from the results of `npm run bench -- speedup`. */
import { printEstimate, renderMarkdownTable } from "../tools/performance/bench/renderSummary.ts";
import type { IdleLatency } from "../tools/performance/bench/result.ts";
import { readResult } from "../tools/performance/bench/resultFiles.ts";
import { summarise, type Estimate, type Row } from "../tools/performance/bench/summary.ts";

interface Protocol {
  readonly name: string;
  readonly title: string;
  readonly folder: string;
  /** The ratio of the peak throughputs in section 5.2 of Chu et al., also with five partitions. */
  readonly published?: number;
}

export const PROTOCOLS: readonly Protocol[] = [
  { name: "voting", title: "Voting", folder: "samples/voting", published: 250_000 / 100_000 },
  { name: "twopc", title: "Two-phase commit", folder: "samples/twopc", published: 160_000 / 30_000 },
  { name: "paper-paxos", title: "The paper's Paxos", folder: "bench/paperPaxos", published: 150_000 / 50_000 },
  { name: "paxos", title: "Complete Multi-Paxos", folder: "samples/paxos" },
];

export const METHODS = {
  published: "Chu et al., on a cluster",
  capacity: "Riven, capacity",
};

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
  const header = ["protocol", "processes", "capacity, commands/s", "speedup", "idle latency, ms"];
  const rows = PROTOCOLS.map((protocol) => {
    const both = rowsOf(protocol);
    const change = (print: (row: Row) => string): string => both.map(print).join(" → ");
    return [
      protocol.title,
      change(({ processes }) => String(processes)),
      change(({ capacity }) => printRate(capacity?.perSecond)),
      printEstimate(both.at(-1)?.capacity?.speedup, 1),
      change(({ latency }) => printMedian(latency)),
    ];
  });
  return renderMarkdownTable([header, ...rows]);
}

function printRate(estimate: Estimate | undefined): string {
  return estimate === undefined ? "-" : Number(estimate.median.toPrecision(3)).toLocaleString("en-US");
}

function printMedian(latency: IdleLatency | undefined): string {
  return latency === undefined ? "-" : (latency.p50Microseconds / 1000).toFixed(1);
}
