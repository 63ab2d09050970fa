import { mkdtempSync, readdirSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { findOutdated, listSamples, viewerOf } from "../../scripts/docs/viewers.ts";
import { writeFiles } from "../support/writeFiles.ts";

let root: string;
const outdated = (): readonly string[] => findOutdated(root, listSamples(root));

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "riven-viewers-"));
  writeFiles(root, { "plugin/index.ts": "", "samples/README.md": "", "samples/a/a.ts": "", "samples/b/b.ts": "" });
  writeFiles(root, { "samples/a/rewritten/index.ts": "", "samples/b/rewritten/index.ts": "" });
  for (const path of readdirSync(root, { recursive: true, encoding: "utf8" })) utimesSync(join(root, path), 1, 1);
  for (const sample of ["a", "b"]) {
    writeFiles(root, { [relative(root, viewerOf(root, sample))]: "" });
    utimesSync(viewerOf(root, sample), 2, 2);
  }
});
afterEach(() => rmSync(root, { recursive: true }));

test("keeps the viewers if only a page changes", () => {
  writeFiles(root, { "docs/index.md": "new" });
  expect(outdated()).toEqual([]);
});

test("draws a missing viewer", () => {
  rmSync(viewerOf(root, "b"));
  expect(outdated()).toEqual(["b"]);
});

test("draws no sample without components", () => {
  writeFiles(root, { "samples/in-place/engine.ts": "", "samples/threads-only/rewritten/service.ts": "" });
  expect(outdated()).toEqual([]);
});

test("draws a sample that has lost a file", () => {
  rmSync(join(root, "samples/a/a.ts"));
  expect(outdated()).toEqual(["a"]);
});

test("draws all samples after a change to the compiler", () => {
  writeFiles(root, { "plugin/index.ts": "new" });
  expect(outdated()).toEqual(["a", "b"]);
});
