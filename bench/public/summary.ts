/** The figures of a subject, and the tables that show them. */
import { renderTable } from "../../plugin/diagnostics/index.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import { KINDS, type Kind, type Window } from "./application/messages.ts";

export type Round = Readonly<Record<Kind, Window>>;

export interface Summary {
  readonly subject: string;
  /** The medians of each contender. */
  readonly microseconds: Round;
  readonly gain: { readonly pool: number; readonly riven: number };
  /** Riven's throughput as a share of the pool's, over the rounds. */
  readonly rivenOverPool: { readonly lower: number; readonly median: number; readonly upper: number };
}

export function summarize(subject: string, rounds: readonly Round[]): Summary {
  const middle = (values: readonly number[]): number => Number(median(values).toPrecision(3));
  const windowOf = (kind: Kind): Window => ({
    wall: middle(rounds.map((round) => round[kind].wall)),
    main: middle(rounds.map((round) => round[kind].main)),
    process: middle(rounds.map((round) => round[kind].process)),
  });
  const gainOf = (kind: Kind): number => middle(rounds.map((round) => round.plain.wall / round[kind].wall));
  const ratios = rounds.map(({ pool, riven }) => pool.wall / riven.wall).sort((a, b) => a - b);
  const half = Math.ceil(ratios.length / 2);
  return {
    subject,
    microseconds: { plain: windowOf("plain"), pool: windowOf("pool"), riven: windowOf("riven") },
    gain: { pool: gainOf("pool"), riven: gainOf("riven") },
    rivenOverPool: { lower: middle(ratios.slice(0, half)), median: middle(ratios), upper: middle(ratios.slice(-half)) },
  };
}

export function renderSummaries(summaries: readonly Summary[]): string {
  const gains = summaries.map(({ subject, microseconds, gain, rivenOverPool: ratio }) => [
    subject,
    String(microseconds.plain.wall),
    gain.pool.toFixed(2),
    gain.riven.toFixed(2),
    `${ratio.median.toFixed(2)} (${ratio.lower.toFixed(2)} to ${ratio.upper.toFixed(2)})`,
  ]);
  const cpu = summaries.map(({ subject, microseconds }) => [
    subject,
    ...KINDS.map((kind) => `${microseconds[kind].main} / ${microseconds[kind].process}`),
  ]);
  return [
    renderTable([["", "plain, µs", "gain of the pool", "of Riven", "Riven ÷ pool"], ...gains]),
    renderTable([["CPU µs, main / process", ...KINDS], ...cpu]),
  ].join("\n\n");
}
