/** Rewrites the table of the trusted base in ARCHITECTURE.md with the current line counts. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const GROUPS = [
  ["Desugaring and the library table", ["plugin/frontend/desugar", "plugin/core/ir", "plugin/core/library"]],
  [
    "The abstract interpreter",
    [
      "plugin/core/domain",
      "plugin/core/memory",
      "plugin/core/operations",
      "plugin/core/interpreter",
      "plugin/core/initialisation",
    ],
  ],
  ["Declarations, types and regions", ["plugin/frontend/read", "plugin/frontend/types", "plugin/frontend/regions"]],
  ["Analyses and rules, with their refusals", ["plugin/model", "plugin/analysis", "plugin/rules"]],
  ["The emitter", ["plugin/emit"]],
  ["The runtime", ["runtime"]],
];

function linesIn(folder) {
  const files = readdirSync(folder, { recursive: true }).filter((path) => path.endsWith(".ts"));
  return files.reduce((sum, path) => sum + readFileSync(join(folder, path), "utf8").split("\n").length - 1, 0);
}

function printLines(folders) {
  const lines = folders.reduce((sum, folder) => sum + linesIn(folder), 0);
  return (Math.round(lines / 100) * 100).toLocaleString("en-US");
}

const rows = GROUPS.map(([name, folders]) => {
  return `| ${name} | ${folders.map((folder) => `\`${folder}\``).join(", ")} | ${printLines(folders)} |`;
});
const table = ["| code | folders | lines |", "| --- | --- | --: |", ...rows].join("\n");
const text = readFileSync("ARCHITECTURE.md", "utf8");
writeFileSync(
  "ARCHITECTURE.md",
  text.replace(/(<!-- trusted-base -->\n)[^]*?(<!-- \/trusted-base -->)/, `$1\n${table}\n\n$2`),
);
