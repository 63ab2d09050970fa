/** Keeps `dist` up to date for the demo and the tests, which run the package as its users do. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root, run } from "./commands.mjs";

const INPUTS = [
  ...["decorators", "runtime", "plugin", "tools", "scripts"],
  ...["package.json", "package-lock.json", "tsconfig.json", "tsconfig.build.json"],
];
const COMMAND_LINE = join(root, "dist/tools/cli/riven.js");
const CACHE = join(root, "node_modules/.cache/riven-build");
const STAMP = join(CACHE, "stamp");
const LOCK = join(CACHE, "lock");

/** Builds `dist` unless it was built from the present sources. Returns false if the build failed. */
export function ensureBuilt() {
  mkdirSync(CACHE, { recursive: true });
  // Two test files may ask at once, and the second must not delete what the first is building.
  while (!tryLock()) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  try {
    return buildIfStale();
  } finally {
    rmSync(LOCK, { force: true });
  }
}

function tryLock() {
  try {
    writeFileSync(LOCK, String(process.pid), { flag: "wx" });
    return true;
  } catch (error) {
    if (error.code !== "EEXIST") throw error;
    if (isAbandoned()) rmSync(LOCK, { force: true });
    return false;
  }
}

function isAbandoned() {
  try {
    process.kill(Number(readFileSync(LOCK, "utf8")), 0);
    return false;
  } catch (error) {
    return error.code !== "ENOENT";
  }
}

function buildIfStale() {
  const inputs = hashInputs();
  if (existsSync(STAMP) && readFileSync(STAMP, "utf8") === stampFor(inputs)) return true;
  console.log("Building dist ...");
  if (run([["scripts/build.mjs"]]) !== 0) return false;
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
