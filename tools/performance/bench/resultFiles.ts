/** Reads and writes `result.json`, and renders the page beside it. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { renderMarkdown, renderProfiles } from "./renderSummary.ts";
import type { Comparison } from "./result.ts";

const RESULT = "result.json";
const PAGE = "README.md";
/** Further significant digits would be noise. */
const DIGITS = 5;

/** Replaces the file atomically, so that an interrupt leaves a complete result. */
export function writeResult(directory: string, comparison: Comparison): void {
  mkdirSync(directory, { recursive: true });
  const unfinished = join(directory, `${RESULT}.new`);
  writeFileSync(unfinished, printResult(comparison));
  renameSync(unfinished, join(directory, RESULT));
}

/** Prints one line per window, which keeps the file and its diffs readable. */
function printResult({ trials, ...rest }: Comparison): string {
  const print = (value: unknown, indent?: number): string => JSON.stringify(value, shorten, indent);
  const lines = trials.map(({ windows, ...trial }) => {
    const head = print(trial).slice(0, -1);
    return `    ${head}, "windows": [\n${windows.map((window) => `      ${print(window)}`).join(",\n")}\n    ]}`;
  });
  return `${print(rest, 2).slice(0, -2)},\n  "trials": [\n${lines.join(",\n")}\n  ]\n}\n`;
}

function shorten(_: string, value: unknown): unknown {
  return typeof value === "number" && !Number.isInteger(value) ? Number(value.toPrecision(DIGITS)) : value;
}

/** @throws Error if the file is missing or has an unknown format. */
export function readResult(directory: string): Comparison {
  const read = JSON.parse(readFileSync(join(directory, RESULT), "utf8")) as { readonly format: unknown };
  if (read.format !== 2) throw new Error(`${join(directory, RESULT)} has an unknown format.`);
  return read as Comparison;
}

/** Renders the page of the result in `directory`, and returns the paths of the result and the page. */
export function renderResult(directory: string): readonly string[] {
  const comparison = readResult(directory);
  const { machine, name } = comparison;
  const profiles = renderProfiles(comparison);
  const page = [
    `# ${name}`,
    "",
    renderMarkdown(comparison),
    "",
    ...(profiles.length === 0 ? [] : ["## CPU profile of the busiest process", "", ...profiles, ""]),
    `${machine.date.slice(0, 10)}, ${machine.processor}, ${String(machine.cores)} cores, ${machine.kernel}, Node ${machine.node}, ` +
      `commit ${machine.commit}. Rendered from [${RESULT}](${RESULT}) by \`riven bench --render\`. Measured with \`${machine.command}\`.`,
    "",
  ].join("\n");
  writeFileSync(join(directory, PAGE), page);
  return [RESULT, PAGE].map((file) => join(directory, file));
}
