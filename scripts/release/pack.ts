/** `npm run generate -- release`: writes the package, the extension and the notes of a release. It publishes nothing. */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { readReleaseNotes } from "./releaseNotes.ts";

const EXTENSION = "plugin/editor/vscode";
const MANIFESTS = ["package.json", `${EXTENSION}/package.json`];

function readVersion(manifest: string): string {
  return (JSON.parse(readFileSync(manifest, "utf8")) as { version: string }).version;
}

const { tag, out } = parseArgs({ options: { tag: { type: "string" }, out: { type: "string" } } }).values;
if (tag === undefined || out === undefined) {
  console.error("Usage: npm run generate -- release --tag v0.1.0 --out <folder>");
  process.exit(2);
}
const release = readReleaseNotes(tag, {
  versions: Object.fromEntries(MANIFESTS.map((manifest) => [manifest, readVersion(manifest)])),
  changelog: readFileSync("CHANGELOG.md", "utf8"),
});
if ("problem" in release) {
  console.error(release.problem);
  process.exit(1);
}

mkdirSync(out, { recursive: true });
execFileSync("npm", ["pack", "--loglevel=warn", "--pack-destination", out], { stdio: "inherit" });
execFileSync(process.execPath, ["scripts/generate.mjs", "vscode"], { stdio: "inherit" });
const extension = `riven-vscode-${tag.slice(1)}.vsix`;
copyFileSync(join(EXTENSION, "dist", extension), join(out, extension));
writeFileSync(join(out, "notes.md"), release.notes);
