/**
 * Compiles an author's modules into one ES module. The result behaves the same whether the project is CommonJS or ESM,
 * and on every version of Node, because Node's own loader sees no TypeScript.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { basename, dirname, extname, join, sep } from "node:path";
import { pathToFileURL } from "node:url";
import type { BuildFailure, Loader, Plugin } from "esbuild";
import { childMainPath } from "./childMainPath.ts";

export interface BundleOptions {
  /** The source of the entry module, which imports by absolute paths. */
  readonly entry: string;
  /** The absolute path of the `.mjs` file to write. */
  readonly outfile: string;
  /** The configuration that applies to all modules; when undefined, each module has its nearest `tsconfig.json`. */
  readonly tsconfig: string | undefined;
  /** Changes the text of a module before it is compiled. */
  readonly rewrite?: (path: string, text: string) => Promise<string>;
}

/**
 * Writes the bundle. Installed JavaScript stays where it is, and is loaded from there.
 *
 * @throws Error when a module cannot be compiled, naming the place.
 */
export async function bundleModules({ entry, outfile, tsconfig, rewrite }: BundleOptions): Promise<void> {
  const { build } = await import(/* webpackIgnore: true */ "esbuild"); // applications import this module, and most never get here
  try {
    const { outputFiles } = await build({
      stdin: { contents: entry, resolveDir: dirname(childMainPath), sourcefile: "program" },
      outfile,
      bundle: true,
      format: "esm",
      platform: "node",
      conditions: [], // Node's own, without the `module` condition of bundlers
      target: `node${process.versions.node}`,
      keepNames: true, // roles go by the names of their classes
      sourcemap: true,
      sourcesContent: false,
      logLevel: "silent",
      write: false,
      define: { "import.meta": PLACE, __dirname: `${PLACE}.dirname`, __filename: `${PLACE}.filename` },
      banner: { js: REQUIRE },
      plugins: [installedPackages, sources(rewrite)],
      ...(tsconfig !== undefined && { tsconfig }),
    });
    for (const { path, text } of outputFiles) writeFileSync(path, text.replace(NAMES_ALL, NAMES_CLASSES));
  } catch (error) {
    throw describe(error);
  }
}

const REQUIRE =
  'import { createRequire as rivenCreateRequire } from "node:module"; const require = rivenCreateRequire(import.meta.url);';

/**
 * How esbuild keeps names, of functions too: a handler that makes a small function would spend more on its name than on the function.
 * Arrow functions have no prototype.
 */
const NAMES_ALL = "var __name = (target, value) => ";
const NAMES_CLASSES = `${NAMES_ALL}target.prototype === undefined ? target : `;

/** What `import.meta` becomes: a module knows where it was before it was put into one file with others. */
const PLACE = "importMeta";

function sources(rewrite: BundleOptions["rewrite"]): Plugin {
  return {
    name: "sources",
    setup(builder) {
      builder.onLoad({ filter: /\.[cm]?[jt]sx?$/, namespace: "file" }, async ({ path }) => {
        const written = (await readFile(path, "utf8")).replace(/^\uFEFF?#!/, "//");
        const text = (await rewrite?.(path, written)) ?? written;
        const place = { url: pathToFileURL(path).href, dirname: dirname(path), filename: path };
        const prelude = /import\.meta|__dirname|__filename/.test(text)
          ? `const ${PLACE} = ${JSON.stringify(place)}; `
          : "";
        return { contents: prelude + text, loader: extname(path).replace(/^\.[cm]?/, "") as Loader };
      });
    },
  };
}

/** Packages may load files that lie beside them, and those of Riven must be the ones that the system imports. */
const installedPackages: Plugin = {
  name: "installed-packages",
  setup(builder) {
    builder.onResolve({ filter: /^[^.]/ }, async ({ path, kind, resolveDir, importer, namespace, pluginData }) => {
      if (pluginData === RESOLVING || kind === "entry-point") return undefined;
      if (namespace === COMMONJS) return { path, external: true };
      const found = await builder.resolve(path, { kind, resolveDir, importer, pluginData: RESOLVING });
      if (!isInstalledJavaScript(found.path)) return found;
      if (kind === "require-call") return { path: found.path, external: true };
      // Node would find only some of the named exports of a CommonJS module, and would ignore `__esModule`.
      if (!isEsModule(found.path)) return { path: found.path, namespace: COMMONJS };
      return { path: pathToFileURL(found.path).href, external: true };
    });
    builder.onLoad({ filter: /./, namespace: COMMONJS }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)});`,
    }));
  },
};
const RESOLVING = "resolving";
const COMMONJS = "commonjs";

/** Riven's own code is outside `node_modules` when the package is linked. */
const RIVEN = join(dirname(childMainPath), "..", "..") + sep;

function isInstalledJavaScript(path: string): boolean {
  const isInstalled = /[\\/]node_modules[\\/]/.test(path) || path.startsWith(RIVEN);
  return isInstalled && !/\.[cm]?tsx?$/.test(path);
}

function isEsModule(path: string): boolean {
  return extname(path) === ".mjs" || (extname(path) === ".js" && packageType(dirname(path)) === "module");
}

function packageType(folder: string): unknown {
  const manifest = join(folder, "package.json");
  if (existsSync(manifest)) return (JSON.parse(readFileSync(manifest, "utf8")) as { readonly type?: unknown }).type;
  return basename(folder) === "" ? undefined : packageType(dirname(folder));
}

function describe(failure: unknown): Error {
  const [first] = (failure as Partial<BuildFailure>).errors ?? [];
  if (first === undefined) return failure as Error;
  const { location, text } = first;
  const place = location === null ? "" : `${location.file}:${String(location.line)}:${String(location.column + 1)}: `;
  return new Error(`${place}${text}`);
}
