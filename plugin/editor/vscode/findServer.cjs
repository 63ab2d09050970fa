/** Which `riven` package serves a folder: one that is set, the one that the workspace has installed, or the one that the extension brings. */
const { existsSync, readFileSync } = require("node:fs");
const { dirname, join, resolve } = require("node:path");

/** The package that is a part of the extension. */
const BUNDLED = join(__dirname, "server");

/**
 * @param {string} folder The folder of the workspace.
 * @param {readonly string[]} documents What is open below it: in a monorepo, packages may have Riven where the workspace has not.
 * @param {{ path: string, source: "workspace" | "bundled", isTrusted: boolean }} choice Code of a workspace that is not trusted is not run.
 * @returns {{ folder: string, kind: "set" | "installed" | "bundled" }}
 */
function findServer(folder, documents, { path, source, isTrusted }) {
  if (isTrusted && path !== "") return { folder: resolve(folder, path), kind: "set" };
  const installed =
    isTrusted && source === "workspace"
      ? [folder, ...documents.map((file) => dirname(file))].map(findInstalled).find((found) => found !== undefined)
      : undefined;
  return installed === undefined ? { folder: BUNDLED, kind: "bundled" } : { folder: installed, kind: "installed" };
}

/** The nearest installation upwards, as Node would find it. */
function findInstalled(folder) {
  for (let place = folder; ; place = dirname(place)) {
    const found = join(place, "node_modules", "riven");
    if (existsSync(join(found, "package.json"))) return found;
    if (dirname(place) === place) return undefined;
  }
}

/** The program of the `riven` command of a package. */
function commandOf(packageFolder) {
  const { bin } = JSON.parse(readFileSync(join(packageFolder, "package.json"), "utf8"));
  return join(packageFolder, typeof bin === "string" ? bin : bin.riven);
}

module.exports = { findServer, commandOf };
