/**
 * What the processes of a run execute, as one file. A system that is written in TypeScript would otherwise be compiled and linked
 * by each of its processes, and forty of them take half a minute for that.
 */
import { writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { dirname, extname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { BuildFailure, Loader, Plugin } from "esbuild";
import { temporaryDirectory, type TemporaryDirectory } from "../storage/temporaryDirectory.ts";
import { childMainPath } from "./childMainPath.ts";

/** An ended run removes what it executed. */
export interface Program extends TemporaryDirectory {
  /** The absolute path of the file to fork. */
  readonly file: string;
}

/**
 * Writes the program that runs the instances of a system.
 *
 * What is installed in `node_modules` stays where it is, and is loaded from there.
 *
 * @param modules the absolute paths of the modules that the processes will ask for
 * @param tsconfig the tsconfig.json whose import aliases and options they rely on
 * @throws Error when a module cannot be compiled, naming the place.
 */
export async function writeProgram(modules: readonly string[], tsconfig: string | undefined): Promise<Program> {
  const directory = temporaryDirectory("riven-program-");
  const file = join(directory.path, "child.mjs");
  const imports = modules.map((path) => `${JSON.stringify(path)}: () => import(${JSON.stringify(path)})`);
  const contents = `import { runChild } from ${JSON.stringify(childMainPath)};
    const modules = { ${imports.join(", ")} };
    runChild((path) => modules[path]());`;
  const { build } = await import(/* webpackIgnore: true */ "esbuild"); // applications import this module, and most never get here
  try {
    const { outputFiles } = await build({
      stdin: { contents, resolveDir: dirname(childMainPath), sourcefile: "program" },
      outfile: file,
      bundle: true,
      format: "esm",
      platform: "node",
      target: `node${process.versions.node}`,
      keepNames: true, // roles go by the names of their classes
      sourcemap: true,
      sourcesContent: false,
      logLevel: "silent",
      write: false,
      define: { "import.meta": PLACE },
      plugins: [ownPlaces, installedPackages],
      ...(tsconfig !== undefined && { tsconfig }),
    });
    for (const { path, text } of outputFiles) writeFileSync(path, text.replace(NAMES_ALL, NAMES_CLASSES));
  } catch (error) {
    directory.release();
    throw describe(error);
  }
  return { ...directory, file };
}

/**
 * How esbuild keeps names, of functions too: a handler that makes a small function would spend more on its name than on the function.
 * Arrow functions have no prototype.
 */
const NAMES_ALL = "var __name = (target, value) => ";
const NAMES_CLASSES = `${NAMES_ALL}target.prototype === undefined ? target : `;

/** What `import.meta` becomes: a module knows where it was before it was put into one file with others. */
const PLACE = "importMeta";

const ownPlaces: Plugin = {
  name: "own-places",
  setup(builder) {
    builder.onLoad({ filter: /\.[cm]?[jt]sx?$/ }, async ({ path }) => {
      const text = await readFile(path, "utf8");
      if (!text.includes("import.meta")) return undefined;
      const place = { url: pathToFileURL(path).href, dirname: dirname(path), filename: path };
      const loader = extname(path).replace(/^\.[cm]?/, "") as Loader;
      return { contents: `const ${PLACE} = ${JSON.stringify(place)}; ${text}`, loader };
    });
  },
};

/** Packages may load files that lie beside them, and those of Riven must be the ones that the system imports. */
const installedPackages: Plugin = {
  name: "installed-packages",
  setup(builder) {
    builder.onResolve({ filter: /^[^.]/ }, async ({ path, kind, resolveDir, importer, pluginData }) => {
      if (pluginData === RESOLVING || kind === "entry-point") return undefined;
      const found = await builder.resolve(path, { kind, resolveDir, importer, pluginData: RESOLVING });
      const isInstalled = /[\\/]node_modules[\\/]/.test(found.path);
      return isInstalled ? { path: pathToFileURL(found.path).href, external: true } : found;
    });
  },
};
const RESOLVING = "resolving";

function describe(failure: unknown): Error {
  const [first] = (failure as Partial<BuildFailure>).errors ?? [];
  if (first === undefined) return failure as Error;
  const { location, text } = first;
  const place = location === null ? "" : `${location.file}:${String(location.line)}:${String(location.column + 1)}: `;
  return new Error(`${place}${text}`);
}
