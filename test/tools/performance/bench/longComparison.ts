/**
 * Runs a comparison that outlasts any test, so that tests can interrupt it. Arguments: the result and data directories.
 */
import { fileURLToPath } from "node:url";
import { compare } from "../../../../tools/performance/bench/compare.ts";
import { baseAndRewritten } from "../../../../tools/performance/bench/contenders.ts";
import { writeResult } from "../../../../tools/performance/bench/resultFiles.ts";
import rewritten from "../../cluster/supervisor/banking.rewritten.ts";
import system from "../../cluster/supervisor/banking.run.ts";

const [, , results = "", data] = process.argv;
const pathOf = (file: string): string => fileURLToPath(new URL(`../cluster/supervisor/${file}`, import.meta.url));

await compare({
  name: "banking",
  contenders: baseAndRewritten(
    { system, path: pathOf("banking.run.ts") },
    { system: rewritten, path: pathOf("banking.rewritten.ts") },
    [1],
  ),
  settings: {
    cpuShare: 0.2,
    pairs: 100,
    seconds: 0.05,
    warmUpSeconds: 0.05,
    clients: 2,
    clientProcesses: 1,
    inFlight: 128,
    plainTcp: false,
  },
  only: "whole-system",
  limited: true,
  data,
  command: "test",
  log: () => undefined,
  progress: () => undefined,
  save: (comparison) => writeResult(results, comparison),
  onStopped: (reason) => process.stderr.write(reason),
});
