/** Keeps `dist` up to date for the demo and the tests, which run the package as its users do. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { root, run } from "./commands.mjs";

const INPUTS = [
  ...["decorators", "runtime", "plugin", "tools", "scripts"],
  ...["package.json", "package-lock.json", "tsconfig.json", "tsconfig.build.json"],
];
const COMMAND_LINE = join(root, "dist/tools/cli/riven.js");
const STAMP = join(root, "node_modules/.cache/riven-build/stamp");

/** Builds `dist` unless it was built from the present sources. Returns false if the build failed. */
export function ensureBuilt() {
  const inputs = hashInputs();
  if (existsSync(STAMP) && readFileSync(STAMP, "utf8") === stampFor(inputs)) return true;
  console.log("Building dist ...");
  rmSync(join(root, "dist"), { recursive: true, force: true });
  if (run([["scripts/build.mjs"]]) !== 0) return false;
  mkdirSync(dirname(STAMP), { recursive: true });
  writeFileSync(STAMP, stampFor(inputs));
  return true;
}

/** Includes the time of the output, so that the stamp expires when something else deletes or rebuilds `dist`. */
function stampFor(inputs) {
  return `${inputs} ${statSync(COMMAND_LINE, { throwIfNoEntry: false })?.mtimeMs}`;
}

function hashInputs() {
  const hash = createHash("sha256");
  for (const path of INPUTS.flatMap(listFiles)) hash.update(`\0${path}\0`).update(readFileSync(join(root, path)));
  return hash.digest("hex");
}

function listFiles(path) {
  if (!statSync(join(root, path)).isDirectory()) return [path];
  const names = readdirSync(join(root, path)).filter((name) => name !== "node_modules");
  return names.sort().flatMap((name) => listFiles(join(path, name)));
}
