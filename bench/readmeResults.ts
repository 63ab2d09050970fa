/** Renders the README's table and the data of its plot from the results of `npm run bench -- speedup`. */
import { printEstimate, renderMarkdownTable } from "../tools/performance/bench/renderSummary.ts";
import type { Comparison, IdleLatency } from "../tools/performance/bench/result.ts";
import { readResult } from "../tools/performance/bench/resultFiles.ts";
import { summarise, summariseCapacity, type Estimate, type Row } from "../tools/performance/bench/summary.ts";
import { printMicroseconds } from "../tools/performance/printMicroseconds.ts";
import { HAND_WRITTEN, PROTOCOLS, resultsOf, type Protocol } from "./speedup/protocols.ts";

export interface Result {
  readonly protocol: Protocol;
  readonly comparison: Comparison;
}

export interface Bar extends Omit<Estimate, "rounds"> {
  /** A `|` begins another line. */
  readonly title: string;
  readonly kind: string;
}

interface PlanRow extends Row {
  /** The capacity divided by that of the hand-written leader with a binary format, if the protocol has one. */
  readonly overHandWritten: Estimate | undefined;
  /** The same for the capacity of each process. The hand-written system has the processes of the original. */
  readonly perProcess: Estimate | undefined;
}

function readResults(): readonly Result[] {
  return PROTOCOLS.map((protocol) => ({ protocol, comparison: readResult(resultsOf(protocol)) }));
}

/** Returns a row for each plan. The protocol as written comes first, and the plan of its folder last. */
function rowsOf(comparison: Comparison): readonly PlanRow[] {
  const rows = summarise(comparison);
  return rows.map((row) => {
    const gain = summariseCapacity(comparison.capacity?.replays ?? [], row.contender, HAND_WRITTEN.binary)?.speedup;
    const share = (rows[0]?.processes ?? NaN) / row.processes;
    const perProcess = gain && { ...gain, median: gain.median * share, min: gain.min * share, max: gain.max * share };
    return { ...row, overHandWritten: gain, perProcess };
  });
}

/** Returns two bars for each plan of the protocols that have a hand-written leader. */
export function listGainsOverHandWritten(): readonly Bar[] {
  return readResults().flatMap(({ protocol, comparison }) =>
    rowsOf(comparison).flatMap(({ contender, processes, overHandWritten, perProcess }) => {
      if (overHandWritten === undefined || perProcess === undefined) return [];
      const title = `${protocol.title}, ${String(processes)} processes|${contender}`;
      return [
        { title, kind: "the whole system", ...overHandWritten },
        { title, kind: "for each process", ...perProcess },
      ];
    }),
  );
}

/** Returns the speedup of each protocol, and the one that the paper reports. */
export function listSpeedups(): readonly Bar[] {
  return readResults().flatMap(({ protocol: { title, published }, comparison }) => {
    const speedup = summarise(comparison).at(-1)?.capacity?.speedup;
    const bars: Bar[] = speedup === undefined ? [] : [{ title, kind: "Riven, capacity", ...speedup }];
    if (published !== undefined)
      bars.push({ title, kind: "Chu et al., on a cluster", median: published, min: published, max: published });
    return bars;
  });
}

/** Replaces the table between the README's `results` markers. */
export function withResults(readme: string): string {
  const [before, , after] = readme.split(/<!-- \/?results -->/);
  if (before === undefined || after === undefined) throw new Error("README.md lacks the markers of its results.");
  const results = readResults();
  return `${before}<!-- results -->\n\n${printTable(results)}\n\n${printOrigins(results)}\n\n<!-- /results -->${after}`;
}

/** Names every commit, machine and number of rounds, so that a table whose rows come from several runs says so. */
function printOrigins(results: readonly Result[]): string {
  const runs = Map.groupBy(results, ({ comparison: { machine, settings } }) => {
    const rounds = settings.pairs === 1 ? "one round" : `${String(settings.pairs)} rounds`;
    return `in ${rounds} on ${machine.processor} with Node ${machine.node}`;
  });
  const origins = [...runs].map(([conditions, group]) => {
    const commits = new Set(group.map(({ comparison }) => comparison.machine.commit));
    return `${conditions}, at ${commits.size === 1 ? "commit" : "commits"} ${[...commits].join(", ")}`;
  });
  return `Measured ${origins.join(", and ")}.`;
}

const HEADER = [
  "protocol and plan",
  "processes",
  "÷ hand-written",
  "for each process",
  "÷ as written",
  "in the paper",
  "commands/s",
  "for each process",
  "idle latency, ms",
];

export function printTable(results: readonly Result[]): string {
  const rows = results.flatMap(({ protocol: { title, published }, comparison }) =>
    rowsOf(comparison).map(({ contender, processes, overHandWritten, perProcess, capacity, latency }, i, all) => [
      i === 0 ? `**${title}**, ${contender}` : contender,
      String(processes),
      overHandWritten === undefined ? "-" : `**${printRatio(overHandWritten.median)}**`,
      printRatio(perProcess?.median),
      i === 0 ? "1" : printRatio(capacity?.speedup?.median),
      printRatio(i === all.length - 1 ? published : undefined),
      printRate(capacity?.perSecond.median),
      printRate(capacity && capacity.perSecond.median / processes),
      printMedian(latency),
    ]),
  );
  return renderMarkdownTable([HEADER, ...rows]);
}

/** Lists the hand-written leaders and the systems of other commits that took turns with the contenders, if any did. */
export function printBaselines({ contenders, capacity }: Comparison): string {
  const names = contenders.map(({ name }) => name);
  const header = ["baseline", "commands/s", "µs CPU", "msgs/write", ...names.map((name) => `${name} ÷ this`)];
  const replays = capacity?.replays ?? [];
  const baselines = new Set(replays.map(({ contender }) => contender).filter((name) => !names.includes(name)));
  const rows = [...baselines].flatMap((baseline) => {
    const own = summariseCapacity(replays, baseline, undefined);
    if (own === undefined) return [];
    const { microseconds, messagesPerWrite } = own.slowest;
    const gains = names.map((name) => printEstimate(summariseCapacity(replays, name, baseline)?.speedup, 2));
    return [
      [
        baseline,
        printEstimate(own.perSecond, 0),
        printMicroseconds(microseconds),
        messagesPerWrite.toFixed(0),
        ...gains,
      ],
    ];
  });
  return rows.length === 0 ? "" : `\n${renderMarkdownTable([header, ...rows])}\n`;
}

function printRatio(ratio: number | undefined): string {
  return ratio?.toFixed(ratio < 1 ? 2 : 1) ?? "-";
}

function printRate(perSecond: number | undefined): string {
  return perSecond === undefined ? "-" : Number(perSecond.toPrecision(3)).toLocaleString("en-US");
}

function printMedian(latency: IdleLatency | undefined): string {
  return latency === undefined ? "-" : (latency.p50Microseconds / 1000).toFixed(1);
}
