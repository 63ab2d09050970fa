/**
 * The entry point `riven/jest`.
 *
 * @module riven/jest
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, extname, join } from "node:path";
import { buildSync, type Loader } from "esbuild";
import { renderDiagnostics, sourceFiles } from "../../plugin/diagnostics/index.ts";
import { hashFiles, nearestConfig, OUTPUT_FOLDER, readInputFiles } from "../../plugin/internal.ts";
import { adaptationOf } from "./adaptationOf.ts";
import { adaptGenerated, type AdaptedModule, type RivenOptions } from "./adaptModule.ts";
import { BuiltProtocols } from "./builtProtocols.ts";

/** The subset of Jest's transform options that the transformer reads. */
export interface JestOptions {
  readonly configString: string;
  readonly instrument: boolean;
  readonly supportsStaticESM: boolean;
  readonly transformerConfig?: RivenOptions;
}

const { version } = createRequire(import.meta.url)("riven/package.json") as { readonly version: string };
const protocols = new BuiltProtocols();

/**
 * A Jest transformer that attaches the verified rewrite to systems that tests import or define, and maps failures in
 * generated code to the protocol's source. It compiles TypeScript and JavaScript to CommonJS or ES modules, and throws
 * if a protocol or its plan has errors.
 *
 * @example
 * ```js
 * // jest.config.js
 * export default {
 *   transform: { "\\.[jt]s$": "riven/jest" },
 *   transformIgnorePatterns: ["/node_modules/(?!riven/)"],
 * };
 * ```
 */
const transformer = {
  process(text: string, file: string, options: JestOptions): AdaptedModule {
    const adapted = adapt(text, file, options.transformerConfig ?? {});
    return toJavaScript(adapted ?? { code: text, map: undefined }, file, options.supportsStaticESM);
  },

  getCacheKey(text: string, file: string, options: JestOptions): string {
    const { configString, instrument, supportsStaticESM, transformerConfig = {} } = options;
    const others = dependencies(text, file, transformerConfig);
    const parts = [version, text, file, configString, instrument, supportsStaticESM, ...others];
    return createHash("sha256").update(JSON.stringify(parts)).digest("hex");
  },
};

export default transformer;

/**
 * Returns the other inputs of the cache key. They include the generated output, so that deleting it triggers a rebuild.
 */
function dependencies(text: string, file: string, options: RivenOptions): readonly (string | undefined)[] {
  const config = nearestConfig(dirname(file));
  const always = [config && readFileSync(config, "utf8"), adaptGenerated(text, file)?.map];
  const { folders = [], asWritten = [] } = adaptationOf(text, file, options) ?? {};
  return [
    ...always,
    ...folders.flatMap(inputAndOutput),
    ...asWritten.map((folder) => hashFiles(readInputFiles(folder))),
  ];
}

function inputAndOutput(folder: string): readonly string[] {
  const output = join(folder, OUTPUT_FOLDER);
  const built = existsSync(output) ? readdirSync(output).filter((name) => /\.(m?ts|map)$/.test(name)) : [];
  const texts = built.sort().map((name) => readFileSync(join(output, name), "utf8"));
  return [hashFiles(readInputFiles(folder)), ...texts];
}

function adapt(text: string, file: string, options: RivenOptions): AdaptedModule | undefined {
  const adaptation = adaptationOf(text, file, options);
  if (adaptation === undefined) return adaptGenerated(text, file);
  const built = adaptation.folders.map((folder) => protocols.build(folder));
  for (const { root, diagnostics } of built) {
    const errors = diagnostics.filter(({ severity }) => severity === "error");
    if (errors.length > 0) throw new Error(renderDiagnostics(errors, sourceFiles(root, process.cwd())));
  }
  return adaptation.adapt(built);
}

function toJavaScript(
  { code, map }: { readonly code: string; readonly map: string | undefined },
  file: string,
  isModule: boolean,
): AdaptedModule {
  // esbuild composes an inline source map with its own.
  const inline = map && `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString("base64")}`;
  const tsconfig = nearestConfig(dirname(file));
  const { outputFiles } = buildSync({
    stdin: { contents: code + (inline ?? ""), sourcefile: file, resolveDir: dirname(file), loader: loaderOf(file) },
    ...(tsconfig === undefined ? {} : { tsconfig }),
    outfile: join(dirname(file), `${basename(file)}.js`),
    write: false,
    ...(isModule ? { format: "esm" } : { format: "cjs", ...IMPORT_META_SHIM }),
    platform: "node",
    target: "node20",
    sourcemap: "external",
    logLevel: "silent",
  });
  const textOf = (end: string): string => outputFiles.find(({ path }) => path.endsWith(end))?.text ?? "";
  return { code: textOf(".js"), map: textOf(".map") };
}

/** CommonJS has no `import.meta`. */
const IMPORT_META_SHIM = {
  define: { "import.meta.url": "addressOfModule" },
  banner: { js: 'const addressOfModule = require("node:url").pathToFileURL(__filename).href;' },
};

function loaderOf(file: string): Loader {
  switch (extname(file)) {
    case ".ts":
    case ".mts":
    case ".cts":
      return "ts";
    case ".tsx":
      return "tsx";
    default:
      return "jsx";
  }
}
