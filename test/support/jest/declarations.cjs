"use strict";
/** Emits the declarations of the runtime, into a folder that is named by the digest of their sources. */
const { execFileSync } = require("node:child_process");
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const { join, relative, sep } = require("node:path");

const root = join(__dirname, "../../..");
const FOLDERS = ["decorators", "runtime"];
const CONFIG = "test/support/jest/tsconfig.declarations.json";
const SETTINGS = [relative(root, __filename), CONFIG, "tsconfig.build.json", "tsconfig.json", "package-lock.json"];
/** Lies outside `node_modules`, where the compiler would take the files for another package. */
const CACHE = join(root, "test/.tmp/declarations");
const DAY = 24 * 60 * 60 * 1000;

/** Returns a function that maps a source of the runtime to its declarations, and keeps other paths. */
function emitDeclarations() {
  const folder = ensureEmitted();
  return (path) => {
    const source = relative(root, path);
    const isDeclared = source.startsWith(`runtime${sep}`) && source.endsWith(".ts");
    return isDeclared ? join(folder, source.replace(/\.ts$/, ".d.ts")) : path;
  };
}

function ensureEmitted() {
  const folder = join(CACHE, digestOfSources());
  if (fs.existsSync(folder)) return folder;
  fs.mkdirSync(CACHE, { recursive: true });
  removeOld();
  // Two workers may emit at once, and neither may see half a folder.
  using staged = fs.mkdtempDisposableSync(`${folder}-`);
  const tsc = ["node_modules/typescript-7/bin/tsc", "-p", CONFIG, "--outDir", staged.path];
  execFileSync(process.execPath, tsc, { cwd: root, stdio: "inherit" });
  leadToSources(join(staged.path, "decorators"));
  try {
    fs.renameSync(staged.path, folder);
  } catch (error) {
    if (!fs.existsSync(folder)) throw error;
  }
  return folder;
}

/**
 * The decorators remain sources, because the digests of keys in the committed output depend on that. The runtime's
 * declarations must share their types.
 */
function leadToSources(decorators) {
  for (const name of fs.readdirSync(decorators)) {
    const source = relative(decorators, join(root, "decorators", name.replace(/\.d\.ts$/, ".ts")));
    fs.writeFileSync(join(decorators, name), `export * from "${source.replaceAll(sep, "/")}";\n`);
  }
}

function digestOfSources() {
  const patterns = FOLDERS.map((folder) => `${folder}/**/*.ts`);
  const hash = createHash("sha256");
  for (const path of [...SETTINGS, ...fs.globSync(patterns, { cwd: root }).sort()])
    hash.update(`\0${path}\0`).update(fs.readFileSync(join(root, path)));
  return hash.digest("hex").slice(0, 16);
}

/** Keeps the recent folders, which a run that began before an edit may still read. */
function removeOld() {
  for (const folder of fs.readdirSync(CACHE).map((name) => join(CACHE, name))) {
    const written = fs.statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (Date.now() - written > DAY) fs.rmSync(folder, { recursive: true, force: true });
  }
}

module.exports = { emitDeclarations };
