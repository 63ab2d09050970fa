/**
 * `npm run bench -- volatile` times scans of volatile entries in a service and in its plain class, and counts the source
 * lines of Riven that the service loads. All threads share one core, because two cores can differ in speed for seconds.
 * Writes bench/results/volatile.json.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { chooseCores } from "../../tools/performance/measure/cores.ts";
import { Application } from "../threads/application.ts";
import type { Measurement } from "./application/measure.ts";

/** Sums the lines by folder, such as `runtime/kernel`. */
function countLines(urls: readonly string[]): { readonly [folder: string]: number } {
  const lines: { [folder: string]: number } = {};
  let total = 0;
  for (const url of [...new Set(urls)].sort()) {
    const [, module, folder] = /\/riven\/dist\/((decorators|runtime\/\w+)\/.*)\.js$/.exec(url) ?? [];
    if (module === undefined || folder === undefined) continue;
    const count = readFileSync(`${module}.ts`, "utf8").split("\n").length - 1;
    lines[folder] = (lines[folder] ?? 0) + count;
    total += count;
  }
  return { ...lines, total };
}

const application = new Application("bench/volatile/application");
application.compile();
const output = application.runOn(chooseCores().subject, "dist/bench/volatile/application/measure.js");
const { entries, scans, modules } = JSON.parse(output) as Measurement;
const lines = countLines(modules);
console.table(scans);
console.table(lines);
const result = { ...describeMachine("npm run bench -- volatile"), entries, scans, lines };
writeFileSync("bench/results/volatile.json", `${JSON.stringify(result, undefined, 2)}\n`);
