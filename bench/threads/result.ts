/** The format of bench/results/threads.json, and the tables that are rendered from it. */
import type { Machine } from "../../tools/performance/bench/machine.ts";
import { renderMarkdownTable } from "../../tools/performance/bench/renderSummary.ts";

export interface ThreadsResult extends Machine {
  readonly rounds: number;
  readonly sizes: readonly Size[];
  /** Empty after a run of selected sizes. */
  readonly starts: readonly StartRow[];
  /** The microseconds of one call at a time, with an empty input. */
  readonly loneCall: Rivals<number>;
}

export interface Rivals<T> {
  readonly piscina: T;
  readonly riven: T;
}

export interface Size extends Rivals<Throughput> {
  /** The time that was aimed at, and the time that a direct call took. */
  readonly target: number;
  readonly microseconds: number;
  /** Riven's throughput as a share of Piscina's. */
  readonly share: number;
}

export interface Throughput {
  /** Relative to the plain class. */
  readonly gain: number;
  /** The CPU time of a call on the main thread, and on the others beyond that of a direct call, in microseconds. */
  readonly main: number;
  readonly worker: number;
}

export interface StartRow {
  readonly name: string;
  readonly milliseconds: number;
  readonly megabytesPerWorker: number;
}

export const RIVEN_START = "Riven";

const GOALS = { gain: 1.7, share: 0.95, aheadBelow: 100, caller: 0.15, lone: 0.9, milliseconds: 1000, megabytes: 40 };

type Table = readonly (readonly string[])[];

export function tablesOf({ sizes, starts, loneCall }: ThreadsResult): Table[] {
  const throughput = sizes.map(({ microseconds, piscina, riven, share }) => [
    printTime(microseconds),
    piscina.gain.toFixed(2),
    riven.gain.toFixed(2),
    printShare(share),
    piscina.main.toFixed(1),
    riven.main.toFixed(1),
  ]);
  const started = starts.map(({ name, milliseconds, megabytesPerWorker }) => [
    name,
    `${(milliseconds / 1000).toFixed(2)} s`,
    `${megabytesPerWorker.toFixed(0)} MB`,
  ]);
  const tables = [
    [["a direct call", "Piscina", "Riven", "Riven ÷ Piscina", "main thread, µs: Piscina", "Riven"], ...throughput],
    [["start of two workers", "time", "memory for each"], ...started],
    [
      ["", "Piscina", "Riven"],
      ["A lone call", printTime(loneCall.piscina), printTime(loneCall.riven)],
    ],
  ];
  return tables.filter((table) => table.length > 1);
}

/** Lists the goals that the result has a figure for. */
export function goalsOf({ sizes, starts, loneCall }: ThreadsResult): Table {
  const rows = [["goal", "measured", ""]];
  const add = (goal: string, measured: string, isMet: boolean): void => {
    rows.push([goal, measured, isMet ? "met" : "missed"]);
  };
  const millisecond = sizes.find(({ target }) => target === 1000)?.riven.gain;
  if (millisecond !== undefined)
    add(`${String(GOALS.gain)} times the plain class at 1 ms`, millisecond.toFixed(2), millisecond >= GOALS.gain);
  const least = Math.min(...sizes.map(({ share }) => share));
  add(`${printShare(GOALS.share)} of Piscina at every size`, `at least ${printShare(least)}`, least >= GOALS.share);
  const small = sizes.filter(({ target }) => target < GOALS.aheadBelow).map(({ share }) => share);
  if (small.length > 0) {
    const lead = Math.min(...small);
    add(`Ahead of Piscina below ${printTime(GOALS.aheadBelow)}`, `at least ${printShare(lead)}`, lead > 1);
  }
  const addShare = (figure: string, share: number, goal: number): void =>
    add(`${figure} at most ${printShare(goal)} of Piscina's`, printShare(share), share <= goal);
  const [smallest] = sizes;
  if (smallest !== undefined)
    addShare("The caller's CPU time for the smallest call", smallest.riven.main / smallest.piscina.main, GOALS.caller);
  addShare("The time of a lone call", loneCall.riven / loneCall.piscina, GOALS.lone);
  const start = starts.find(({ name }) => name === RIVEN_START);
  if (start !== undefined) {
    const { milliseconds, megabytesPerWorker: megabytes } = start;
    add(
      "Two workers start within a second",
      `${(milliseconds / 1000).toFixed(2)} s`,
      milliseconds <= GOALS.milliseconds,
    );
    add(
      `At most ${String(GOALS.megabytes)} MB for each at the start`,
      `${megabytes.toFixed(0)} MB`,
      megabytes <= GOALS.megabytes,
    );
  }
  return rows;
}

/** Replaces the text between the `threads` markers of a page. */
export function withThreadResults(page: string, result: ThreadsResult): string {
  const [before, , after] = page.split(/<!-- \/?threads -->/);
  if (before === undefined || after === undefined) throw new Error("The page lacks the markers of its results.");
  const { commit, processor, node, rounds } = result;
  const origin = `Measured in ${String(rounds)} rounds at commit ${commit} (${processor}, Node ${node}).`;
  const tables = tablesOf(result).map(renderMarkdownTable);
  return [`${before}<!-- threads -->`, ...tables, origin, `<!-- /threads -->${after}`].join("\n\n");
}

/** Replaces the sentences between the README's `gain` markers, which say where the gain begins. */
export function withBreakEven(readme: string, { sizes }: ThreadsResult): string {
  const [before, , after] = readme.split(/<!-- \/?gain -->/);
  if (before === undefined || after === undefined) throw new Error("README.md lacks the markers of its gain.");
  const lastLoss = sizes.findLastIndex(({ riven }) => riven.gain < 1);
  const [losing, ...gaining] = sizes.slice(lastLoss);
  if (lastLoss < 0 || losing === undefined) throw new Error("The sizes must include one that is too cheap to gain.");
  const gains = gaining.map(({ microseconds, riven }) => `${riven.gain.toFixed(1)} at ${printTime(microseconds)}`);
  const limit = `**There is no gain if a call takes ${printTime(losing.microseconds)} or less**, because sending it to another thread costs as much.`;
  const text = `${limit} On two cores, the gain over the plain class is ${new Intl.ListFormat("en-GB").format(gains)}.`;
  return [`${before}<!-- gain -->`, text, `<!-- /gain -->${after}`].join("\n\n");
}

function printTime(microseconds: number): string {
  return microseconds < 1000 ? `${microseconds.toFixed(0)} µs` : `${(microseconds / 1000).toFixed(1)} ms`;
}

function printShare(share: number): string {
  return `${(share * 100).toFixed(0)}%`;
}
