/** Draws the plots of the README and of the pages in bench/results. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, View } from "vega";
import { compile, type TopLevelSpec } from "vega-lite";
import type { Comparison } from "../tools/performance/bench/result.ts";
import { readResult, renderResult } from "../tools/performance/bench/resultFiles.ts";
import { listGainsOverHandWritten, listSpeedups, printBaselines, type Bar } from "./readmeResults.ts";
import type { ThreadsResult } from "./threads/result.ts";

const COMMON = { width: 480, height: 280, background: "white" } as const;

const README_STYLE = {
  view: { stroke: null },
  axis: { labelLimit: 0, labelFontSize: 13, titleFontSize: 13, titleFontWeight: "normal", gridColor: "#eee" },
  legend: { orient: "top", labelFontSize: 13, labelLimit: 0 },
} as const;

/** Renders the page of the result in `directory`, and adds the plot of its components. */
export async function renderWithPlot(directory: string): Promise<void> {
  renderResult(directory, `${printBaselines(readResult(directory))}\n![cpu](cpu.svg)\n`);
  writeFileSync(join(directory, "cpu.svg"), await renderSvg(cpuPlot(readResult(directory))));
}

/** Draws the stored capacities relative to the hand-written leaders, and below them the speedups beside those of the paper. */
export function renderSpeedups(): Promise<string> {
  return renderSvg({
    background: "white",
    padding: 16,
    config: { ...README_STYLE, axis: { ...README_STYLE.axis, tickMinStep: 1 } },
    resolve: { scale: { color: "independent", yOffset: "independent" } },
    vconcat: [
      ratioPlot(listGainsOverHandWritten(), "capacity ÷ that of a hand-written leader with a binary format", "#d9822b"),
      ratioPlot(listSpeedups(), "capacity ÷ that of the protocol as written", "#b4b9c2"),
    ],
  });
}

/** Draws two bars for each title, and a line at 1. */
function ratioPlot(bars: readonly Bar[], title: string, secondColour: string) {
  const kinds = [...new Set(bars.map(({ kind }) => kind))];
  const ratio = (field: string) => ({ field, type: "quantitative", title }) as const;
  const row = {
    y: {
      field: "title",
      type: "nominal",
      sort: null,
      title: null,
      axis: { labelExpr: "split(datum.label, '|')", labelOffset: -4 },
    },
    yOffset: { field: "kind", sort: kinds },
  } as const;
  const color = { field: "kind", title: null, scale: { domain: kinds, range: ["#3451b2", secondColour] } };
  const label = { type: "text", align: "left", dx: 5, fontSize: 12 } as const;
  return {
    width: 480,
    height: 22 * bars.length,
    data: { values: [...bars] },
    layer: [
      { mark: "bar" as const, encoding: { ...row, x: ratio("median"), color } },
      { mark: "rule" as const, encoding: { ...row, x: ratio("min"), x2: { field: "max" } } },
      { mark: label, encoding: { ...row, x: ratio("max"), text: { field: "median", format: "#.2r" } } },
      {
        data: { values: [{ equal: 1 }] },
        mark: { type: "rule" as const, strokeDash: [4, 3] },
        encoding: { x: ratio("equal") },
      },
    ],
  };
}

/** Draws the throughput of each contender on threads, relative to the plain class. */
export function renderThreadGains({ sizes }: ThreadsResult): Promise<string> {
  const titles = { riven: "Riven", piscina: "Piscina, sharded by hand", plain: "the plain class" };
  const values = sizes.flatMap(({ microseconds, riven, piscina }) => [
    { microseconds, contender: titles.plain, gain: 1 },
    { microseconds, contender: titles.piscina, gain: piscina.gain },
    { microseconds, contender: titles.riven, gain: riven.gain },
  ]);
  const scale = { domain: Object.values(titles), range: ["#3451b2", "#d9822b", "#b4b9c2"] };
  return renderSvg({
    ...COMMON,
    width: 560,
    padding: 16,
    data: { values },
    config: README_STYLE,
    mark: { type: "line", point: { size: 50 }, strokeWidth: 2.5 },
    encoding: {
      x: {
        field: "microseconds",
        type: "quantitative",
        title: "CPU time of one call",
        scale: { type: "log", domain: [5, 10_000] },
        axis: {
          values: [10, 30, 100, 300, 1000, 3000, 10_000],
          labelExpr: "datum.value < 1000 ? datum.value + ' µs' : datum.value / 1000 + ' ms'",
        },
      },
      y: {
        field: "gain",
        type: "quantitative",
        title: "throughput with two workers, relative",
        axis: { tickMinStep: 0.5 },
      },
      color: { field: "contender", title: null, scale },
    },
  });
}

async function renderSvg(spec: TopLevelSpec): Promise<string> {
  const view = new View(parse(compile(spec).spec), { renderer: "none" });
  return `${await view.toSVG()}\n`;
}

/** Stacks the components from the slowest down, which shows the bottleneck and its margin over the next one. */
function cpuPlot({ name, capacity, contenders }: Comparison): TopLevelSpec {
  const values = (capacity?.replays ?? [])
    .filter(({ round }) => round === 0)
    .map(({ contender, process, microseconds }) => ({ contender, component: componentOf(process), microseconds }));
  return {
    ...COMMON,
    data: { values },
    title: `${name}: CPU time per command, of one saturated process of each component`,
    mark: { type: "bar", stroke: "white", strokeWidth: 0.5 },
    encoding: {
      y: { field: "contender", type: "nominal", sort: contenders.map((contender) => contender.name), title: null },
      x: { field: "microseconds", type: "quantitative", title: "µs of CPU" },
      color: { field: "component", type: "nominal", title: null, legend: { labelLimit: 0 } },
      order: { field: "microseconds", type: "quantitative", sort: "descending" },
    },
  };
}

/** Maps a process such as `Leader/leader#collector.2` to its component, `Leader.collector`. */
function componentOf(process: string): string {
  return process.replace(/\/[^#]*#/, ".").replace(/\.\d+$/, "");
}
