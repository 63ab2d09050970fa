import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFiles, type Files } from "../support/writeFiles.ts";

function check(files: Files): { readonly status: number | null; readonly stdout: string } {
  const folder = mkdtempSync(join(tmpdir(), "riven-vocabulary-"));
  writeFiles(folder, files);
  const result = spawnSync(process.execPath, ["scripts/checkVocabulary.mjs", folder], { encoding: "utf8" });
  rmSync(folder, { recursive: true });
  return result;
}

it("reports retired words in identifiers, wrapped comments and file names", () => {
  const { status, stdout } = check({ "chooser.ts": "let allFindings, MAX_FLAWS;\n// It is under\n// way.\n" });
  expect(status).toBe(1);
  expect(stdout).toContain('chooser.ts: in the file name, "chooser" is retired; use "scheduler"');
  expect(stdout).toContain('chooser.ts:1: "findings" is retired; use "diagnostic"');
  expect(stdout).toContain('chooser.ts:1: "flaws" is retired');
  expect(stdout).toContain('chooser.ts:2: "under way" is retired');
});

it("accepts words that only contain a retired word", () => {
  expect(check({ "a.md": "We recommend that restart, and amend the screw." })).toMatchObject({ status: 0, stdout: "" });
});
