/**
 * `npm run bench -- speedup` runs `riven bench` on each protocol, writes the results to bench/results, and updates the README's
 * table and plot. It accepts the names of protocols, and `--render`, which measures nothing.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { renderSpeedups, renderWithPlot } from "./plots.ts";
import { printTable, PROTOCOLS, resultsOf, withResults } from "./readmeResults.ts";

/** The logs are in memory, because processes that would each have a disk would contend for one. */
const SETTINGS = ["--partitions", "5", "--plain-tcp", "--data", "/dev/shm"];
const RIVEN = ["--import", "tsx", "--import", "./plugin/loader/register.ts", "tools/cli/riven.ts"];

const { positionals: names, values } = parseArgs({
  allowPositionals: true,
  options: { render: { type: "boolean", default: false } },
});
const unknown = names.find((name) => !PROTOCOLS.some((protocol) => protocol.name === name));
if (unknown !== undefined)
  throw new Error(`There is no protocol ${unknown}. There are: ${PROTOCOLS.map(({ name }) => name).join(", ")}.`);
for (const protocol of PROTOCOLS.filter(({ name }) => names.length === 0 || names.includes(name))) {
  const results = resultsOf(protocol);
  const argv = [...RIVEN, "bench", protocol.folder, ...SETTINGS, "--out", results];
  // A failure does not stop the other protocols.
  if (!values.render && spawnSync(process.execPath, argv, { stdio: "inherit" }).status !== 0) process.exitCode = 1;
  if (existsSync(results)) await renderWithPlot(results);
}
writeFileSync("README.md", withResults(readFileSync("README.md", "utf8")));
writeFileSync("docs/speedup.svg", await renderSpeedups());
console.log(`\n${printTable()}`);
