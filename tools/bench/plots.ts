/** The pictures of a comparison, as SVG. */
import type { TopLevelSpec } from "vega-lite";
import type { Comparison } from "./result.ts";
import { middle, summarise } from "./summary.ts";

const WIDTH = 480;
const HEIGHT = 280;

/** By the name of the file, without its ending. Those for which nothing was measured are left out. */
export async function renderPlots(comparison: Comparison): Promise<ReadonlyMap<string, string>> {
  const specs: readonly (readonly [string, TopLevelSpec, readonly object[]])[] = [
    ["peak", ...peakPlot(comparison)],
    ["latency", ...latencyPlot(comparison)],
    ["cpu", ...cpuPlot(comparison)],
  ];
  const pictures = new Map<string, string>();
  for (const [name, spec, values] of specs) {
    if (values.length > 0) pictures.set(name, await renderSvg({ ...spec, data: { values: [...values] } }));
  }
  return pictures;
}

/** Both libraries are large, and only those who want pictures load them. */
async function renderSvg(spec: TopLevelSpec): Promise<string> {
  const [vega, vegaLite] = await Promise.all([import("vega"), import("vega-lite")]);
  const view = new vega.View(vega.parse(vegaLite.compile(spec).spec), { renderer: "none" });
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
    title: `${comparison.name}: peak, every process with the same small machine`,
    layer: [
      { mark: "bar", encoding: { x, y: { field: "median", type: "quantitative", title: "commands per second" } } },
      {
        mark: { type: "rule", strokeWidth: 2 },
        encoding: { x, y: { field: "least", type: "quantitative" }, y2: { field: "most" } },
      },
    ],
  };
  return [spec, values];
}

/** First the open loops, with next to no load and half the peak; then the closed ones of the search. */
function latencyPlot({ name, trials, contenders }: Comparison): Plot {
  const values = trials.flatMap(({ contender, windows }) =>
    windows
      .filter(({ limited, discarded, purpose }) => limited && discarded === null && purpose !== "peak")
      .map(({ commandsPerSecond, latency, load }) => ({
        contender,
        commandsPerSecond,
        milliseconds: latency.p50Microseconds / 1000,
        rank: load.kind === "closed" ? load.inflight : -1 / load.perSecond,
      })),
  );
  const spec: TopLevelSpec = {
    ...COMMON,
    title: `${name}: latency as load rises`,
    mark: { type: "line", point: true },
    encoding: {
      x: { field: "commandsPerSecond", type: "quantitative", title: "commands per second", scale: { zero: true } },
      y: { field: "milliseconds", type: "quantitative", title: "median latency, ms", scale: { type: "log" } },
      color: { field: "contender", type: "nominal", sort: contenders.map((one) => one.name), title: null },
      order: { field: "rank", type: "quantitative" },
    },
  };
  return [spec, values];
}

/** The processes from the busiest down, so that one sees which of them bounds the throughput, and how far the next one is. */
function cpuPlot({ name, trials, contenders }: Comparison): Plot {
  const values = contenders.flatMap(({ name: contender }) => {
    const own = trials.filter((trial) => trial.contender === contender);
    const window = middle(own, "cost");
    return [...(window?.processes ?? [])]
      .sort((a, b) => b.microsecondsPerCommand - a.microsecondsPerCommand)
      .map((process, rank) => ({
        contender,
        component: componentOf(process.name),
        microseconds: process.microsecondsPerCommand,
        rank,
      }));
  });
  const spec: TopLevelSpec = {
    ...COMMON,
    title: `${name}: CPU for each command, a piece for each process, the busiest first`,
    mark: { type: "bar", stroke: "white", strokeWidth: 0.5 },
    encoding: {
      y: { field: "contender", type: "nominal", sort: contenders.map((one) => one.name), title: null },
      x: { field: "microseconds", type: "quantitative", title: "µs of CPU" },
      color: { field: "component", type: "nominal", title: null, legend: { labelLimit: 0 } },
      order: { field: "rank", type: "quantitative" },
    },
  };
  return [spec, values];
}

/** `Leader/leader#collector.2` is one of `Leader.collector`. */
function componentOf(process: string): string {
  return process.replace(/\/[^#]*#/, ".").replace(/\.\d+$/, "");
}
