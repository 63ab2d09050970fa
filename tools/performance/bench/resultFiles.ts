/** Reads and writes `result.json`, and renders the page beside it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { withoutChecksum, writeOwnFiles } from "../../../plugin/internal.ts";
import { renderMarkdown } from "./renderSummary.ts";
import type { Comparison } from "./result.ts";

const RESULT = "result.json";
const PAGE = "README.md";
/** Further significant digits would be noise. */
const DIGITS = 5;

/** Lists the paths of the result and the page. */
export function resultFiles(directory: string): readonly string[] {
  return [RESULT, PAGE].map((file) => join(directory, file));
}

/** Replaces the file atomically, so that an interrupt leaves a complete result. */
export function writeResult(directory: string, comparison: Comparison): void {
  writeOwnFiles(directory, [{ path: RESULT, text: `${JSON.stringify(comparison, shorten, 2)}\n`, syntax: "json" }]);
}

function shorten(_: string, value: unknown): unknown {
  return typeof value === "number" && !Number.isInteger(value) ? Number(value.toPrecision(DIGITS)) : value;
}

/** @throws Error if the file is missing or has an unknown format. */
export function readResult(directory: string): Comparison {
  const read = JSON.parse(withoutChecksum(readFileSync(join(directory, RESULT), "utf8"))) as {
    readonly format: unknown;
  };
  if (read.format !== 3) throw new Error(`${join(directory, RESULT)} has an unknown format.`);
  return read as Comparison;
}

/** Renders the page of the result in `directory`, and returns the paths of the result and the page. */
export function renderResult(directory: string, appendix = ""): readonly string[] {
  const comparison = readResult(directory);
  const { machine, name } = comparison;
  const page = [
    `# ${name}`,
    "",
    renderMarkdown(comparison),
    "",
    `${machine.date.slice(0, 10)}, ${machine.processor}, ${String(machine.cores)} cores, ${machine.kernel}, Node ${machine.node}, ` +
      `commit ${machine.commit}. Rendered from [${RESULT}](${RESULT}) by \`riven bench --render\`. Measured with \`${machine.command}\`.`,
    "",
  ].join("\n");
  writeOwnFiles(directory, [{ path: PAGE, text: page + appendix, syntax: "markup" }]);
  return resultFiles(directory);
}
