import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { writeFiles, type Files } from "../support/writeFiles.ts";

const CONFIGURATION = {
  categories: { correctness: "off" },
  jsPlugins: [resolve("scripts/lib/lintRules.mjs")],
  rules: { "riven/named-conditions": "error", "riven/unique-type-names": ["error", ["source"]] },
};

/** Returns each problem as `file:line: message`, sorted. */
function lint(files: Files): readonly string[] {
  const cwd = mkdtempSync(join(tmpdir(), "riven-lint-"));
  writeFiles(cwd, { ...files, ".oxlintrc.json": JSON.stringify(CONFIGURATION) });
  const command = [resolve("node_modules/oxlint/bin/oxlint"), "--format", "unix", "source"];
  const { stdout } = spawnSync(process.execPath, command, { cwd, encoding: "utf8" });
  rmSync(cwd, { recursive: true });
  const problems = [...stdout.matchAll(/^source\/(.+:\d+):\d+(: .*) \[Error/gm)];
  return problems.map(([, line = "", message = ""]) => line + message).sort();
}

it("counts the operands of a condition through parentheses and negations, but not through ??", () => {
  const conditions = ["a && !(b || c)", "a && !(b || (c && d))", "(a ?? b ?? c) && d", "f(a && b) || c || d"];
  expect(lint({ "source/a.ts": conditions.map((condition) => `use(${condition});`).join("\n") })).toEqual([
    "a.ts:2: This condition has 4 operands. Name its parts by what they say.",
  ]);
});

it("reports both exported types of one name, and no private one", () => {
  const files = {
    "source/a.ts": "export interface Place {}\nexport type Step = 1;",
    "source/inner/b.ts": "export class Place {}\ntype Step = 2;",
  };
  expect(lint(files)).toEqual([
    "a.ts:1: `Place` also names a type in source/inner/b.ts.",
    "inner/b.ts:1: `Place` also names a type in source/a.ts.",
  ]);
});
