/**
 * `npm run bench -- speedup` measures each protocol as `riven bench` does, with a smaller plan and the hand-written leaders in the same
 * turns. It writes the results to bench/results, and updates the README's table and plot.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { outputIndex } from "../plugin/internal.ts";
import type { Io } from "../tools/cli/io.ts";
import { benchFile, loadSystem } from "../tools/cli/loadModules.ts";
import type { Subject } from "../tools/performance/bench/capacity.ts";
import { compare } from "../tools/performance/bench/compare.ts";
import { baseAndRewritten, type Contender } from "../tools/performance/bench/contenders.ts";
import { renderSummary } from "../tools/performance/bench/renderSummary.ts";
import type { Comparison } from "../tools/performance/bench/result.ts";
import { writeResult } from "../tools/performance/bench/resultFiles.ts";
import { isIncomplete } from "../tools/performance/bench/summary.ts";
import { FORMATS } from "./handWritten/formats.ts";
import { measureHandWritten } from "./handWritten/measure.ts";
import { renderSpeedups, renderWithPlot } from "./plots.ts";
import { printBaselines, printTable, withResults, type Result } from "./readmeResults.ts";
import { parseOptions } from "./speedup/options.ts";
import { inOtherCheckout } from "./speedup/otherCheckout.ts";
import { HAND_WRITTEN, resultsOf, type Protocol } from "./speedup/protocols.ts";
import { buildSmallerPlan } from "./speedup/smallerPlan.ts";

/** The logs are in memory, because processes that would each have a disk would contend for one. */
const DATA = "/dev/shm";

const options = parseOptions(process.argv.slice(2));
const { settings, partitions, against, isQuick } = options;

const print = (text: string): void => void process.stderr.write(text);
const printLine = (line: string): void => print(`${line}\n`);
const IO: Io = {
  out: print,
  err: print,
  cwd: process.cwd(),
  colour: false,
  interactive: false,
  interrupted: () => new Promise(() => undefined),
  version: "",
  importModule: (file) => import(pathToFileURL(file).href),
};

function handWrittenLeaders({ handWritten: protocol }: Protocol): readonly Subject[] {
  if (protocol === undefined) return [];
  const common = { protocol, load: settings, usesTls: !settings.plainTcp, data: DATA };
  return FORMATS.filter((format) => format === "binary" || !isQuick).map((format) => ({
    contender: HAND_WRITTEN[format],
    process: { name: "leader", replay: (turns) => measureHandWritten({ ...common, format }, turns) },
  }));
}

async function contendersOf({ folder: relative, smallerPlan }: Protocol): Promise<readonly Contender[]> {
  const folder = resolve(relative);
  const { system, rewritten } = await loadSystem(folder, IO, false, benchFile(folder));
  const [original, planned] = baseAndRewritten(
    { system, path: benchFile(folder) },
    { system: rewritten, path: outputIndex(folder) },
    [partitions],
  );
  if (original === undefined || planned === undefined) throw new Error(`${relative} has no plan.`);
  const smaller = smallerPlan === undefined ? [] : [await buildSmallerPlan(folder, smallerPlan, original)];
  return [original, ...smaller, planned];
}

async function measure(protocol: Protocol): Promise<Comparison> {
  const { name, folder } = protocol;
  const rewrite = { folder, partitions, clients: settings.clients };
  return compare({
    name,
    contenders: await contendersOf(protocol),
    baselines: handWrittenLeaders(protocol),
    otherSystems: against === undefined ? [] : [await inOtherCheckout(against, rewrite)],

    skipsLatency: isQuick,
    onThreads: undefined,
    roleModules: [],
    settings,
    data: DATA,
    command: ["npm run bench -- speedup", name, ...options.recorded].join(" "),
    log: printLine,
    progress: (text) => printLine(`${process.uptime().toFixed(0)} s, ${name}: ${text}`),
    save: () => undefined,
    onStopped: printLine,
  });
}

const measured: Result[] = [];
for (const protocol of options.protocols) {
  const directory = resultsOf(protocol) + options.suffix;
  if (options.measures) {
    const comparison = await measure(protocol);
    printLine(`\n${renderSummary(comparison)}\n${printBaselines(comparison)}`);
    // A failure neither replaces the earlier result nor stops the other protocols.
    if (isIncomplete(comparison)) {
      process.exitCode = 1;
      continue;
    }
    measured.push({ protocol, comparison });
    if (options.saves) writeResult(directory, comparison);
  }
  if (options.saves && existsSync(directory)) await renderWithPlot(directory);
}
if (options.saves && options.suffix === "") {
  writeFileSync("README.md", withResults(readFileSync("README.md", "utf8")));
  writeFileSync("docs/speedup.svg", await renderSpeedups());
}
if (measured.length > 0) console.log(`\n${printTable(measured)}`);
