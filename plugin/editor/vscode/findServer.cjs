/** Selects the `riven` package that serves a folder: the configured one, the installed one, or the bundled one. */
const { existsSync, readFileSync } = require("node:fs");
const { dirname, join, resolve } = require("node:path");

/** The package that ships with the extension. */
const BUNDLED = join(__dirname, "server");

/**
 * @param {string} folder The workspace folder.
 * @param {readonly string[]} documents Its open files. In a monorepo, Riven may be installed only in a nested package.
 * @param {{ path: string, source: "workspace" | "bundled", isTrusted: boolean }} choice An untrusted workspace always
 *   gets the bundled server.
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

/** Finds the nearest installation, following Node's lookup order. */
function findInstalled(folder) {
  for (let place = folder; ; place = dirname(place)) {
    const found = join(place, "node_modules", "riven");
    if (existsSync(join(found, "package.json"))) return found;
    if (dirname(place) === place) return undefined;
  }
}

/** Returns the path of a package's `riven` executable. */
function commandOf(packageFolder) {
  const { bin } = JSON.parse(readFileSync(join(packageFolder, "package.json"), "utf8"));
  return join(packageFolder, typeof bin === "string" ? bin : bin.riven);
}

module.exports = { findServer, commandOf };
