import { globSync, readdirSync, readFileSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

const RELATIVE_IMPORT = /\b(?:from|import|require)[\s(]*"(\.[^"]*)"/g;

/**
 * Deletes each of the candidates that no other file of a build imports, directly or through other candidates.
 *
 * @param candidates Paths relative to `dist`.
 */
export function removeUnimported(dist, candidates) {
  const unused = new Set(candidates.map((path) => resolve(dist, path)));
  const files = globSync("**/*.{js,cjs,mjs,d.ts,d.cts}", { cwd: dist }).map((path) => resolve(dist, path));
  const used = files.filter((file) => !unused.has(file));
  for (const file of used) {
    for (const [, path] of readFileSync(file, "utf8").matchAll(RELATIVE_IMPORT)) {
      const imported = join(dirname(file), /\.d\.c?ts$/.test(file) ? path.replace(/\.[jt]s$/, ".d.ts") : path);
      if (unused.delete(imported)) used.push(imported);
    }
  }
  for (const file of unused) {
    rmSync(file, { force: true });
    for (let folder = dirname(file); readdirSync(folder).length === 0; folder = dirname(folder)) rmdirSync(folder);
  }
}
