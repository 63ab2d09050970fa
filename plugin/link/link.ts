/**
 * Compiles an author's modules into one ES module. The result behaves the same whether the project is CommonJS or ESM,
 * and on every version of Node, because Node's own loader sees no TypeScript.
 */
import { existsSync, symlinkSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { basename, dirname, extname, isAbsolute, join, relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { BuildFailure, Loader, OnLoadResult, Metafile, Plugin } from "esbuild";
import { folderWith } from "../../decorators/manifest.ts";
import { bindModule, isProjectModule, isRivenFile, withInlineMap } from "../loader/bindModule.ts";
import { withCheapNames } from "../loader/binding/keepNames.ts";
import { installedFolder } from "../loader/installedFolder.ts";
import { dependsOnRiven, readPackage } from "../loader/packageOf.ts";
import { withLinesOnly } from "../loader/sourceMaps.ts";
import { lookupsOfImport } from "./lookups.ts";
import { withoutComments } from "./withoutComments.ts";

export interface BundleOptions {
  /** The source of the entry module, which imports by absolute paths. */
  readonly entry: string;
  /** Present if the entry is the output of the application's bundler: the folder from which it imports Riven. */
  readonly bundledIn?: string;
  /** The absolute path of the `.mjs` file to write. */
  readonly outfile: string;
  /** The configuration for all modules. If undefined, each module uses its nearest `tsconfig.json`. */
  readonly tsconfig: string | undefined;
  /** Changes the text of a module before it is compiled. */
  readonly rewrite?: (path: string, text: string) => string | Promise<string>;
  /** TypeScript sources by absolute path. They override the files on disk, which need not exist. */
  readonly overlay?: { readonly [path: string]: string };
  /** Unless they are bound to the host, the modules keep the engine's own promises, timers and clock. @defaultValue "host" */
  readonly binding?: "host" | "records" | "none";
  /** Also bundles installed packages other than Riven. */
  readonly withPackages?: boolean;
  /** Further conditions for the exports of packages. */
  readonly conditions?: readonly string[];
  /** Also bundles Riven and its dependencies, which then load as one file. */
  readonly withRiven?: boolean;
  /** Keeps Riven external even where it is TypeScript, as in its own repository. */
  readonly sharesRiven?: boolean;
  /**
   * Bundles every package, including Riven, for use on another machine. The result has none of the author's
   * comments, does not refer to its source map, and names modules only relative to this directory.
   */
  readonly standaloneRoot?: string;
  /** The packages that a standalone bundle omits. It loads them from a `node_modules` folder beside or above itself. */
  readonly external?: readonly string[] | undefined;
}

export interface LinkedProgram {
  readonly code: string;
  /** The source map, as JSON. */
  readonly map: string;
  /** The absolute paths of the files that the program contains or loads, and of the installed packages' manifests. */
  readonly inputs: readonly string[];
  /** The other files whose change or appearance may redirect one of its imports. */
  readonly lookups: readonly string[];
  /** Says how much code each module contributes. */
  readonly metafile: Metafile;
}

/** Links a program and writes it, with its source map. Returns its inputs. */
export async function bundleModules(options: BundleOptions): Promise<readonly string[]> {
  const program = await link(options);
  writeProgram(program, options);
  return program.inputs;
}

export function writeProgram(
  { code, map, inputs }: LinkedProgram,
  { outfile, standaloneRoot }: Pick<BundleOptions, "outfile" | "standaloneRoot">,
): void {
  writeFileSync(`${outfile}.map`, map);
  writeFileSync(outfile, code);
  if (standaloneRoot === undefined) linkPackages(inputs, dirname(outfile));
}

/**
 * Links a program in memory. Installed JavaScript remains external and is loaded from its own location.
 *
 * @throws Error with the source location when a module cannot be compiled.
 */
export async function link(options: BundleOptions): Promise<LinkedProgram> {
  const { entry, bundledIn, outfile, tsconfig, overlay = {}, standaloneRoot } = options;
  const inputs = new Set<string>();
  const lookups: string[] = [];
  const holdsRiven = options.withRiven === true || standaloneRoot !== undefined;
  const { build } = await import(/* webpackIgnore: true */ "esbuild"); // loaded lazily, because most applications never bundle
  try {
    const { outputFiles, metafile } = await build({
      stdin: {
        contents: entry,
        resolveDir: bundledIn ?? fileURLToPath(new URL("../..", import.meta.url)),
        sourcefile: "program",
      },
      outfile,
      bundle: true,
      format: "esm",
      platform: "node",
      conditions: ["module-sync", ...(options.conditions ?? [])], // Node's conditions, without the bundler-only `module`
      target: "node26",
      keepNames: true, // roles are identified by class name
      sourcemap: standaloneRoot === undefined ? "linked" : "external",
      sourcesContent: false,
      logLevel: "silent",
      write: false,
      metafile: true,
      define: {
        "import.meta": IMPORT_META,
        __dirname: `${IMPORT_META}.dirname`,
        __filename: `${IMPORT_META}.filename`,
      },
      banner: { js: bundledIn === undefined ? REQUIRE : `${REQUIRE} const ${IMPORT_META} = import.meta;` },
      plugins: [
        observed(lookups),
        ...(bundledIn === undefined ? [] : [externalsOfBundler(bundledIn)]),
        ...(holdsRiven ? [withoutSideEffects] : []),
        overlaid(overlay),
        installedPackages(inputs, options),
        sources(options, inputs),
      ],
      absWorkingDir: standaloneRoot ?? process.cwd(),
      ...(tsconfig !== undefined && { tsconfig }),
    });
    const textOf = (file: string): string => outputFiles.find(({ path }) => path === file)?.text ?? "";
    const map = textOf(`${outfile}.map`);
    const code = withCheapNames(textOf(outfile));
    return {
      // Each worker holds the text, and one character beyond Latin-1 in a comment would double its size.
      code: holdsRiven ? withoutComments(code) : code,
      // Each worker parses the map when it starts.
      map: options.withRiven === true ? withLinesOnly(map, outfile, (file) => !isProjectModule(file)) : map,
      inputs: [...inputs].sort(),
      lookups,
      metafile,
    };
  } catch (error) {
    throw describe(error);
  }
}

/**
 * Makes the project's packages visible from the bundle's temporary folder. A library may resolve its plugins from the
 * file of its caller, as pino does for a transport.
 */
function linkPackages(inputs: readonly string[], folder: string): void {
  const [project] = inputs
    .filter((file) => !isInstalledJavaScript(file))
    .flatMap((file) => folderWith("node_modules/riven", dirname(file)) ?? []);
  try {
    if (project !== undefined) symlinkSync(join(project, "node_modules"), join(folder, "node_modules"), "junction");
  } catch {
    // The link exists, or the file system has none. Few programs need it.
  }
}

/** The variable in which a bundle has its own URL. */
export const BUNDLE_URL = "rivenBundleUrl";

const REQUIRE =
  'import { createRequire as rivenCreateRequire } from "node:module"; ' +
  `const ${BUNDLE_URL} = import.meta.url, require = rivenCreateRequire(${BUNDLE_URL});`;

/** Replaces `import.meta`, so that a bundled module still sees its original location. */
const IMPORT_META = "importMeta";

function observed(lookups: string[]): Plugin {
  return {
    name: "observed",
    setup(builder) {
      builder.onResolve({ filter: /./ }, ({ path, importer, resolveDir }) => {
        if (isAbsolute(importer) && !isRivenFile(importer) && resolveDir !== "")
          lookups.push(...lookupsOfImport(path, resolveDir));
        return undefined;
      });
    },
  };
}

/** Keeps what a bundler has left external, except Riven and the packages that must be bound to this copy of it. */
function externalsOfBundler(folder: string): Plugin {
  return {
    name: "externals-of-bundler",
    setup(builder) {
      builder.onResolve({ filter: /./ }, ({ path, importer }) => {
        if (basename(importer) !== "program" || isRivenFile(path)) return undefined;
        const name = /^(?:@[^/]+\/)?[^/]*/.exec(path)?.[0] ?? path;
        const isJoined =
          name === "riven" || (/^[@\w]/.test(name) && dependsOnRiven(readPackage(installedFolder(name, folder))));
        return isJoined ? undefined : { path, external: true };
      });
    },
  };
}

/** Drops a module of Riven whose exports are unused. Only the decorators prepare the process when they load. */
const withoutSideEffects: Plugin = {
  name: "without-side-effects",
  setup(builder) {
    builder.onResolve({ filter: /^\.\.?\/.*\.[jt]s$/ }, ({ path, importer, resolveDir }) => {
      const file = resolve(resolveDir, path);
      const isInert = isRivenFile(importer) && basename(dirname(file)) !== "decorators";
      return isInert ? { path: file, sideEffects: false } : undefined;
    });
  },
};

function overlaid(overlay: NonNullable<BundleOptions["overlay"]>): Plugin {
  return {
    name: "overlay",
    setup(builder) {
      if (Object.keys(overlay).length === 0) return;
      builder.onResolve({ filter: /./ }, ({ path, kind, importer, resolveDir }) => {
        const isFromOverlay = Object.hasOwn(overlay, importer);
        if (isFromOverlay && path.startsWith("file:"))
          return builder.resolve(fileURLToPath(path), { kind, resolveDir });
        if (!path.startsWith(".") && !isAbsolute(path)) return undefined;
        const absolute = resolve(isFromOverlay ? dirname(importer) : resolveDir, path);
        const stem = absolute.replace(/\.m?[jt]s$/, "");
        const found = [`${stem}.ts`, `${stem}.mts`, join(stem, "index.ts")].find((file) =>
          Object.hasOwn(overlay, file),
        );
        if (found !== undefined) return { path: found };
        return isFromOverlay && !isAbsolute(path) ? builder.resolve(absolute, { kind, resolveDir }) : undefined;
      });
    },
  };
}

function sources(options: BundleOptions, inputs: Set<string>): Plugin {
  const { rewrite, overlay, standaloneRoot, tsconfig, withRiven, binding = "host" } = options;
  return {
    name: "sources",
    setup(builder) {
      builder.onLoad({ filter: /./, namespace: "file" }, async ({ path }) => {
        if (overlay?.[path] === undefined) inputs.add(path);
        if (!/\.[cm]?[jt]sx?$/.test(path)) return undefined;
        if (withRiven === true && isRivenFile(path)) return withoutSourceMap(path);
        const written = (overlay?.[path] ?? (await readFile(path, "utf8"))).replace(/^\uFEFF?#!/, "//");
        const text = (await rewrite?.(path, written)) ?? written;
        const filename = standaloneRoot === undefined ? path : relative(standaloneRoot, path);
        const url = standaloneRoot === undefined ? pathToFileURL(path).href : `bundle:${filename}`;
        const place = { url, dirname: dirname(filename), filename };
        const prelude = /import\.meta|__dirname|__filename/.test(text)
          ? `const ${IMPORT_META} = ${JSON.stringify(place)}; `
          : "";
        // The folder of an overlaid module may not exist yet, and esbuild resolves no packages from such a folder.
        const resolveDir = existsSync(dirname(path)) ? dirname(path) : dirname(dirname(path));
        const { buildSync } = builder.esbuild;
        const project = folderWith("tsconfig.json", dirname(path));
        const configuration = tsconfig ?? (project && join(project, "tsconfig.json"));
        const settings = { buildSync, tsconfig: configuration, onlyRecords: binding === "records" };
        const isBound = isProjectModule(path) && binding !== "none";
        const bound = isBound ? bindModule(prelude + text, path, settings) : undefined;
        const contents = bound === undefined ? prelude + text : withInlineMap(bound);
        return { contents, loader: extname(path).replace(/^\.[cm]?/, "") as Loader, resolveDir };
      });
    },
  };
}

/** Reading and joining the maps of Riven's modules would take most of the time, and each worker would hold them. */
async function withoutSourceMap(path: string): Promise<OnLoadResult> {
  const contents = (await readFile(path, "utf8")).replace(/^\/\/# sourceMappingURL=.*$/m, "");
  return { contents, loader: extname(path) === ".ts" ? "ts" : "js" };
}

/**
 * Keeps installed packages external. They may load adjacent files, and Riven must be the same copy that the system
 * imports. A package that depends on Riven is bundled, because it must be bound.
 */
const installedPackages = (
  inputs: Set<string>,
  {
    withPackages = false,
    withRiven = false,
    sharesRiven = false,
    standaloneRoot,
    external = [],
    tsconfig,
  }: BundleOptions,
): Plugin => ({
  name: "installed-packages",
  setup(builder) {
    builder.onResolve(
      { filter: sharesRiven ? /./ : /^[^.]|\.[cm]?js$/ },
      async ({ path, kind, resolveDir, importer, namespace, pluginData }) => {
        if (pluginData === RESOLVING || kind === "entry-point") return undefined;
        if (namespace === COMMONJS) return { path, external: true };
        // Loading the many files of OpenTelemetry would take a quarter of a worker's start.
        if (withRiven && isRivenFile(importer)) return undefined;
        const found = await builder.resolve(path, { kind, resolveDir, importer, pluginData: RESOLVING });
        // A package may load an optional peer when it needs one. That fails only then, as it would without a bundle.
        if (found.errors.length > 0 && kind !== "import-statement" && isInstalledJavaScript(importer))
          return { path, external: true };
        if (!isInstalledJavaScript(found.path)) {
          if (sharesRiven && isRivenFile(found.path)) return { path: pathToFileURL(found.path).href, external: true };
          // Without an `outDir`, tsc leaves JavaScript beside the sources. It may be stale, and esbuild would prefer
          // it.
          const source = found.path.replace(/\.([cm]?)js$/, ".$1ts");
          // esbuild finds the nearest configuration only for a path that it has resolved itself.
          if (tsconfig === undefined && source === found.path) return undefined;
          return existsSync(source) ? { ...found, path: source } : found;
        }
        // A library that is bundled takes its own files along.
        if (path.startsWith(".") && isInstalledJavaScript(importer) && !isProjectModule(importer)) return undefined;
        if (external.some((name) => `${path}/`.startsWith(`${name}/`)))
          return kind === "require-call" || isEsModule(found.path)
            ? { path, external: true }
            : { path, namespace: COMMONJS };
        // Only for a path that it has resolved itself does esbuild know the package's `type`, which decides what a
        // default import means.
        if (standaloneRoot !== undefined || isProjectModule(found.path)) return undefined;
        if (withRiven && isRivenFile(found.path)) return undefined;
        const isRiven = isRivenFile(found.path) || path === "riven" || path.startsWith("riven/");
        if (withPackages && !isRiven) return undefined;
        const owner = folderWith("package.json", dirname(found.path));
        inputs.add(found.path);
        if (owner !== undefined) inputs.add(join(owner, "package.json"));
        if (kind === "require-call") return { path: found.path, external: true };
        // Node would find only some of the named exports of a CommonJS module, and would ignore `__esModule`.
        if (!isEsModule(found.path)) return { path: found.path, namespace: COMMONJS };
        return { path: pathToFileURL(found.path).href, external: true };
      },
    );
    builder.onLoad({ filter: /./, namespace: COMMONJS }, ({ path }) => ({
      contents: `module.exports = (${WITH_DEFAULT})(require(${JSON.stringify(path)}));`,
    }));
  },
});
const RESOLVING = "resolving";
const COMMONJS = "commonjs";
/**
 * Lets `import sim from "sim"` find the exports of a compiled package without a default export, as it does in Node.
 * esbuild would honour `__esModule` in each module whose path a plugin has resolved, and give `undefined`.
 */
const WITH_DEFAULT =
  '(all) => all?.__esModule && !("default" in all) ? Object.create(all, { __esModule: { value: false } }) : all';

function isInstalledJavaScript(path: string): boolean {
  const isInstalled = /[\\/]node_modules[\\/]/.test(path) || isRivenFile(path);
  return isInstalled && !/\.[cm]?tsx?$/.test(path);
}

export function isEsModule(path: string): boolean {
  if (extname(path) !== ".js") return extname(path) === ".mjs";
  return readPackage(folderWith("package.json", dirname(path))).type === "module";
}

function describe(failure: unknown): Error {
  const [first] = (failure as Partial<BuildFailure>).errors ?? [];
  if (first === undefined) return failure as Error;
  const { location, text } = first;
  const place = location === null ? "" : `${location.file}:${String(location.line)}:${String(location.column + 1)}: `;
  return new Error(`${place}${text}`);
}
