/** `npm run bench -- report` regenerates the result pages and plots from the result files. */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { renderResult } from "../tools/bench/resultFiles.ts";
import { writeReport } from "./scaleOut/report.ts";
import { SUITE } from "./scaleOut/suite.ts";

for (const { name } of SUITE) {
  const directory = fileURLToPath(new URL(`./results/${name}`, import.meta.url));
  if (existsSync(`${directory}/result.json`)) await renderResult(directory);
}
writeReport();
