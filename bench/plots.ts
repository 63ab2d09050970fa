/** Draws the plots of the README and of the pages in bench/results. */
import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, View } from "vega";
import { compile, type TopLevelSpec } from "vega-lite";
import type { Comparison } from "../tools/performance/bench/result.ts";
import { readResult, renderResult } from "../tools/performance/bench/resultFiles.ts";
import { summarise } from "../tools/performance/bench/summary.ts";
import { listSpeedups, METHODS } from "./readmeResults.ts";

const WIDTH = 480;
const HEIGHT = 280;
const PANEL_HEIGHT = 180;

/** Renders the page of the result in `directory`, and adds each plot that has data. */
export async function renderWithPlots(directory: string): Promise<void> {
  renderResult(directory);
  const comparison = readResult(directory);
  const plots = { peak: peakPlot(comparison), latency: latencyPlot(comparison), cpu: cpuPlot(comparison) };
  for (const [name, [spec, values]] of Object.entries(plots)) {
    if (values.length === 0) continue;
    writeFileSync(join(directory, `${name}.svg`), await renderSvg({ ...spec, data: { values: [...values] } }));
    appendFileSync(join(directory, "README.md"), `\n![${name}](${name}.svg)\n`);
  }
}

/** Draws the stored speedups beside those of the paper. */
export function renderSpeedups(): Promise<string> {
  const methods = Object.values(METHODS);
  const speedup = (field: string) =>
    ({ field, type: "quantitative", title: "speedup over the protocol as written" }) as const;
  const scale = { domain: methods, range: ["#b4b9c2", "#3451b2", "#8fb0f0"] };
  return renderSvg({
    ...COMMON,
    width: 560,
    padding: 16,
    data: { values: [...listSpeedups()] },
    config: {
      view: { stroke: null },
      axis: {
        labelLimit: 0,
        labelFontSize: 13,
        titleFontSize: 13,
        titleFontWeight: "normal",
        tickMinStep: 1,
        gridColor: "#eee",
      },
      legend: { orient: "bottom-right", labelFontSize: 13, labelLimit: 0 },
    },
    encoding: {
      y: { field: "title", type: "nominal", sort: null, title: null },
      yOffset: { field: "method", sort: methods },
    },
    layer: [
      { mark: "bar", encoding: { x: speedup("median"), color: { field: "method", title: null, scale } } },
      { mark: "rule", encoding: { x: speedup("min"), x2: { field: "max" } } },
      {
        mark: { type: "text", align: "left", dx: 5, fontSize: 12 },
        encoding: { x: speedup("max"), text: { field: "median", format: ".1f" } },
      },
    ],
  });
}

async function renderSvg(spec: TopLevelSpec): Promise<string> {
  const view = new View(parse(compile(spec).spec), { renderer: "none" });
  return `${await view.toSVG()}\n`;
}

type Plot = readonly [TopLevelSpec, readonly object[]];

const COMMON = { width: WIDTH, height: HEIGHT, background: "white", data: { values: [] } } as const;

function peakPlot(comparison: Comparison): Plot {
  const values = summarise(comparison).flatMap(({ contender, peak }) =>
    peak === undefined ? [] : [{ contender, ...peak }],
  );
  const order = comparison.contenders.map(({ name }) => name);
  const x = { field: "contender", type: "nominal", sort: order, title: null, axis: { labelAngle: 0 } } as const;
  const spec: TopLevelSpec = {
    ...COMMON,
    title: `${comparison.name}: peak throughput under equal CPU limits`,
    layer: [
      { mark: "bar", encoding: { x, y: { field: "median", type: "quantitative", title: "commands per second" } } },
      {
        mark: { type: "rule", strokeWidth: 2 },
        encoding: { x, y: { field: "min", type: "quantitative" }, y2: { field: "max" } },
      },
    ],
  };
  return [spec, values];
}

/**
 * Plots throughput and latency against the number of commands in flight, from the search for the peak. Throughput
 * cannot serve as the x axis, because it falls again under overload.
 */
function latencyPlot({ name, trials, contenders }: Comparison): Plot {
  const points = trials.flatMap(({ contender, windows }) =>
    windows.flatMap(({ purpose, limited, discarded, load, commandsPerSecond, latency }) =>
      purpose === "ramp" && limited && discarded === null && load.kind === "closed"
        ? { contender, inflight: load.inflight, commandsPerSecond, milliseconds: latency.p50Microseconds / 1000 }
        : [],
    ),
  );
  const loads = [...new Set(points.map(({ inflight }) => inflight))];
  // A search that restarts measures some loads twice, hence the aggregate.
  const panel = (field: string, title: string, type: "linear" | "log") =>
    ({
      width: WIDTH,
      height: PANEL_HEIGHT,
      mark: { type: "line", point: true },
      encoding: {
        x: {
          field: "inflight",
          type: "quantitative",
          title: "commands in flight",
          scale: { type: "log", base: 2, nice: false, padding: 12 },
          axis: { values: loads, format: "," },
        },
        y: { field, aggregate: "mean", type: "quantitative", title, scale: { type } },
        color: {
          field: "contender",
          type: "nominal",
          sort: contenders.map((contender) => contender.name),
          title: null,
        },
      },
    }) as const;
  const spec: TopLevelSpec = {
    background: COMMON.background,
    data: COMMON.data,
    title: {
      text: `${name}: latency and throughput by load`,
      subtitle: "Single windows from the search for the peak: closed loop, equal CPU limits",
      anchor: "middle",
    },
    vconcat: [
      panel("milliseconds", "median latency, ms", "log"),
      panel("commandsPerSecond", "commands per second", "linear"),
    ],
  };
  return [spec, points];
}

/** Stacks the components from the slowest down, which shows the bottleneck and its margin over the next one. */
function cpuPlot({ name, capacity, contenders }: Comparison): Plot {
  const values = (capacity?.replays ?? [])
    .filter(({ round }) => round === 0)
    .map(({ contender, process, microseconds }) => ({ contender, component: componentOf(process), microseconds }));
  const spec: TopLevelSpec = {
    ...COMMON,
    title: `${name}: CPU time per command, of one saturated process of each component`,
    mark: { type: "bar", stroke: "white", strokeWidth: 0.5 },
    encoding: {
      y: { field: "contender", type: "nominal", sort: contenders.map((contender) => contender.name), title: null },
      x: { field: "microseconds", type: "quantitative", title: "µs of CPU" },
      color: { field: "component", type: "nominal", title: null, legend: { labelLimit: 0 } },
      order: { field: "microseconds", type: "quantitative", sort: "descending" },
    },
  };
  return [spec, values];
}

/** Maps a process such as `Leader/leader#collector.2` to its component, `Leader.collector`. */
function componentOf(process: string): string {
  return process.replace(/\/[^#]*#/, ".").replace(/\.\d+$/, "");
}
