/**
 * Measures how much of a code base a port has changed.
 *
 *     node scripts/countChangedLines.mjs <original folder> <ported folder>
 *
 * Lines are compared without comments, blank lines and indentation. Files that only declare types count only if they
 * differ, and plans never count. The count is the least number of lines to insert, delete or replace.
 * The share relates it to the original's lines, and may exceed 100 %.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ts } from "ts-morph";

function readSources(folder) {
  const paths = readdirSync(folder, { recursive: true }).filter(
    (path) => /\.[cm]?ts$/.test(path) && !/(^|\/)(node_modules\/|rewritten\/|riven\.plan\.)/.test(path),
  );
  return new Map(paths.map((path) => [path, readFileSync(join(folder, path), "utf8")]));
}

/** Lists the lines that have tokens, each as its tokens alone. */
function linesOf(text) {
  const file = ts.createSourceFile("file.ts", text, ts.ScriptTarget.Latest, true);
  const lines = new Map();
  const visit = (node) => {
    if (ts.isJSDoc(node) || node.getWidth() === 0) return;
    if (node.getChildCount() > 0) return node.getChildren().forEach(visit);
    const { line } = file.getLineAndCharacterOfPosition(node.getStart());
    lines.set(line, `${lines.get(line) ?? ""} ${node.getText()}`);
  };
  visit(file);
  return [...lines.values()];
}

function declaresOnlyTypes(text) {
  const { statements } = ts.createSourceFile("file.ts", text, ts.ScriptTarget.Latest);
  return statements.every(
    (one) => ts.isImportDeclaration(one) || ts.isInterfaceDeclaration(one) || ts.isTypeAliasDeclaration(one),
  );
}

/** Returns the least number of lines to insert, delete or replace. */
function distance(before, after) {
  let row = Array.from({ length: after.length + 1 }, (_, j) => j);
  for (const [i, line] of before.entries()) {
    const next = [i + 1];
    for (const [j, other] of after.entries())
      next.push(Math.min(row[j] + (line === other ? 0 : 1), row[j + 1] + 1, next[j] + 1));
    row = next;
  }
  return row[after.length];
}

const folders = process.argv.slice(2);
if (folders.length !== 2) {
  console.error("Usage: node scripts/countChangedLines.mjs <original folder> <ported folder>");
  process.exit(2);
}
const [original, ported] = folders.map(readSources);
let [lines, changed] = [0, 0];
for (const path of new Set([...original.keys(), ...ported.keys()])) {
  const [before, after] = [original.get(path) ?? "", ported.get(path) ?? ""];
  if (before === after && declaresOnlyTypes(before)) continue;
  lines += linesOf(before).length;
  changed += distance(linesOf(before), linesOf(after));
}
console.log(`${changed} of ${lines} lines changed: ${Math.round((100 * changed) / lines)} %`);
