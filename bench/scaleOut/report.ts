/** Puts the results that are kept into pages: bench/results/README.md, and the table in the README of the repository. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { printSpread, renderMarkdown } from "../../tools/bench/renderSummary.ts";
import type { Comparison } from "../../tools/bench/result.ts";
import { readResult } from "../../tools/bench/resultFiles.ts";
import { summarise, type Row } from "../../tools/bench/summary.ts";
import { SUITE } from "./suite.ts";

const results = fileURLToPath(new URL("../results/", import.meta.url));
const readme = fileURLToPath(new URL("../../README.md", import.meta.url));
const BEGIN = "<!-- benchmarks: made by npm run bench -- report -->";
const END = "<!-- end of benchmarks -->";

interface Kept {
  readonly name: string;
  readonly goal: number | undefined;
  readonly comparison: Comparison;
}

export function writeReport(): void {
  const kept = SUITE.filter(({ name }) => existsSync(join(results, name, "result.json"))).map(
    ({ name, goal }): Kept => ({
      name,
      goal,
      comparison: readResult(join(results, name)),
    }),
  );
  writeFileSync(join(results, "README.md"), printPage(kept));
  const text = readFileSync(readme, "utf8");
  const [begin, end] = [text.indexOf(BEGIN), text.indexOf(END)];
  if (begin < 0 || end < begin) throw new Error(`README.md has no place for results: ${BEGIN} and ${END}.`);
  writeFileSync(readme, `${text.slice(0, begin + BEGIN.length)}\n\n${printTable(kept)}\n\n${text.slice(end)}`);
}

function printPage(kept: readonly Kept[]): string {
  return [
    "# Results",
    "",
    "Made by `npm run bench -- report` from the result files beside it. [How they are measured](../../docs/internals/benchmarks.md).",
    "",
    ...kept.flatMap(({ name, comparison }) => [
      `## ${comparison.name}`,
      "",
      renderMarkdown(comparison),
      "",
      `[Plots, and what machine it was](${name}/README.md)`,
      "",
    ]),
  ].join("\n");
}

/** Each protocol with the most partitions that it was measured with. */
function printTable(kept: readonly Kept[]): string {
  const rows = kept.flatMap(({ name, goal, comparison }) => {
    const row = summarise(comparison).at(-1);
    if (row === undefined) return [];
    const cells = [
      `[${comparison.name}](bench/results/${name}/README.md)`,
      row.contender,
      row.processes,
      printSpread(row.peakFactor, 2),
      printSpread(row.costFactor, 2),
      goal === undefined ? "" : `${String(goal)}: ${judge(row, goal)}`,
      `${String(comparison.settings.pairs)}, ${comparison.machine.date.slice(0, 10)}`,
    ];
    return [`| ${cells.join(" | ")} |`];
  });
  return [
    "| | | processes | factor by the peak of equal small machines | by CPU of the busiest process | goal | rounds, date |",
    "| --- | --- | ---: | ---: | ---: | --- | --- |",
    ...rows,
  ].join("\n");
}

function judge({ peakFactor, costFactor }: Row, goal: number): string {
  const [byPeak, byCost] = [(peakFactor?.median ?? 0) >= goal, (costFactor?.median ?? 0) >= goal];
  if (byPeak) return byCost ? "met" : "by the peak only";
  return byCost ? "by CPU only" : "missed";
}
