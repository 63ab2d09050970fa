/**
 * `npm run bench -- speedup` measures each protocol as `riven bench` does, with the hand-written leaders in the same turns. It writes the results to
 * bench/results, and updates the README's table and plot. It accepts the names of protocols, and `--render`, which measures nothing.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { outputIndex } from "../plugin/internal.ts";
import type { Io } from "../tools/cli/io.ts";
import { benchFile, loadSystem } from "../tools/cli/loadModules.ts";
import type { Subject } from "../tools/performance/bench/capacity.ts";
import { compare } from "../tools/performance/bench/compare.ts";
import { baseAndRewritten } from "../tools/performance/bench/contenders.ts";
import { renderSummary } from "../tools/performance/bench/renderSummary.ts";
import { writeResult } from "../tools/performance/bench/resultFiles.ts";
import { isIncomplete } from "../tools/performance/bench/summary.ts";
import { FORMATS } from "./handWritten/formats.ts";
import { measureHandWritten } from "./handWritten/measure.ts";
import { renderSpeedups, renderWithPlot } from "./plots.ts";
import { HAND_WRITTEN, printTable, PROTOCOLS, resultsOf, withResults, type Protocol } from "./readmeResults.ts";

const PARTITIONS = 5;
const SETTINGS = { pairs: 3, inFlight: 2048, plainTcp: true, seconds: 2, clients: 64 };
/** The logs are in memory, because processes that would each have a disk would contend for one. */
const DATA = "/dev/shm";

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
  return FORMATS.map((format) => ({
    contender: HAND_WRITTEN[format],
    process: {
      name: "leader",
      replay: (turns) => measureHandWritten({ protocol, format, load: SETTINGS, data: DATA }, turns),
    },
  }));
}

async function measure(protocol: Protocol): Promise<void> {
  const folder = resolve(protocol.folder);
  const { system, rewritten } = await loadSystem(folder, IO, false, benchFile(folder));
  const original = { system, path: benchFile(folder) };
  const comparison = await compare({
    name: system.name,
    contenders: baseAndRewritten(original, { system: rewritten, path: outputIndex(folder) }, [PARTITIONS]),
    baselines: handWrittenLeaders(protocol),
    onThreads: undefined,
    roleModules: [],
    settings: SETTINGS,
    data: DATA,
    command: `npm run bench -- speedup ${protocol.name}`,
    log: printLine,
    progress: (text) => printLine(`${protocol.name}: ${text}`),
    save: () => undefined,
    onStopped: printLine,
  });
  printLine(renderSummary(comparison));
  // A failure neither replaces the earlier result nor stops the other protocols.
  if (isIncomplete(comparison)) process.exitCode = 1;
  else writeResult(resultsOf(protocol), comparison);
}

const { positionals: names, values } = parseArgs({
  allowPositionals: true,
  options: { render: { type: "boolean", default: false } },
});
const unknown = names.find((name) => !PROTOCOLS.some((protocol) => protocol.name === name));
if (unknown !== undefined)
  throw new Error(`There is no protocol ${unknown}. There are: ${PROTOCOLS.map(({ name }) => name).join(", ")}.`);
for (const protocol of PROTOCOLS.filter(({ name }) => names.length === 0 || names.includes(name))) {
  if (!values.render) await measure(protocol);
  if (existsSync(resultsOf(protocol))) await renderWithPlot(resultsOf(protocol));
}
writeFileSync("README.md", withResults(readFileSync("README.md", "utf8")));
writeFileSync("docs/speedup.svg", await renderSpeedups());
console.log(`\n${printTable()}`);
