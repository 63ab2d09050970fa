import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findDeadLinks } from "../../scripts/docs/links.ts";
import { writeFiles } from "../support/writeFiles.ts";

test("reports links to missing files and headings, and ignores URLs and code blocks", () => {
  const root = mkdtempSync(join(tmpdir(), "riven-links-"));
  try {
    writeFiles(root, {
      "a.md":
        "[ok](b/c.md#the-by-option) [url](https://example.org) [x](gone.md) [y](b/c.md#gone)\n```\nf[0](x)\n```\n",
      "b/c.md": "## The `by` option\n[ok](../a.md)\n",
    });
    expect(findDeadLinks(root)).toEqual(["a.md: gone.md", "a.md: b/c.md#gone"]);
  } finally {
    rmSync(root, { recursive: true });
  }
});

test("finds no dead link in this repository", () => {
  expect(findDeadLinks(process.cwd())).toEqual([]);
});
