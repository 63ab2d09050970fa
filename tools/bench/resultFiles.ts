/** Where a comparison is kept: `result.json`, and what is made from it. */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { renderPlots } from "./plots.ts";
import { renderMarkdown, renderProfiles } from "./renderSummary.ts";
import type { Comparison } from "./result.ts";

const RESULT = "result.json";
/** Figures of more digits than that say nothing more, and files get long. */
const DIGITS = 5;

/** Replaces the file as a whole: whoever stops this process finds the last one or this one. */
export function writeResult(directory: string, comparison: Comparison): void {
  mkdirSync(directory, { recursive: true });
  const unfinished = join(directory, `${RESULT}.new`);
  writeFileSync(unfinished, printResult(comparison));
  renameSync(unfinished, join(directory, RESULT));
}

/** A line for each window: readable, and what changes shows. */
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

/** @throws Error when there is none, or it is of another format. */
export function readResult(directory: string): Comparison {
  const read = JSON.parse(readFileSync(join(directory, RESULT), "utf8")) as { readonly format: unknown };
  if (read.format !== 1) throw new Error(`${join(directory, RESULT)} is of a format that is not known.`);
  return read as Comparison;
}

/** Makes the table and the pictures of what is in the directory. @returns the files. */
export async function renderResult(directory: string): Promise<readonly string[]> {
  const comparison = readResult(directory);
  const pictures = await renderPlots(comparison);
  const files = new Map([...pictures].map(([name, svg]) => [`${name}.svg`, svg]));
  const { machine, name } = comparison;
  const profiles = renderProfiles(comparison);
  const page = [
    `# ${name}`,
    "",
    renderMarkdown(comparison),
    "",
    ...(profiles.length === 0 ? [] : ["Where the busiest process spends its time:", "", ...profiles, ""]),
    ...[...files.keys()].map((file) => `![${file.replace(".svg", "")}](${file})`),
    "",
    `${machine.date.slice(0, 10)}, ${machine.processor}, ${String(machine.cores)} cores, ${machine.kernel}, Node ${machine.node}, ` +
      `commit ${machine.commit}. Made from [${RESULT}](${RESULT}) by \`riven bench --render\`; the command was \`${machine.command}\`.`,
    "",
  ].join("\n");
  files.set("README.md", page);
  for (const [file, text] of files) writeFileSync(join(directory, file), text);
  return [RESULT, ...files.keys()].map((file) => join(directory, file));
}
