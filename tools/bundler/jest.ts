/**
 * The entry point `riven/jest`.
 *
 * @module riven/jest
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { buildSync } from "esbuild";
import { renderDiagnostics, sourceFiles } from "../../plugin/diagnostics/index.ts";
import { hashFiles, nearestConfig, OUTPUT_FOLDER, readInputFiles } from "../../plugin/internal.ts";
import { adaptationOf } from "./adaptationOf.ts";
import { adaptGenerated, type AdaptedModule, type RivenOptions } from "./adaptModule.ts";
import { BuiltProtocols } from "./builtProtocols.ts";
import { bindModule, isProjectModule, withInlineMap } from "../loader/bindModule.ts";
import { transpile } from "./transpile.ts";

/** The subset of Jest's transform options that the transformer reads. */
export interface JestOptions {
  readonly configString: string;
  readonly collectCoverage?: boolean;
  readonly instrument: boolean;
  readonly supportsStaticESM: boolean;
  readonly transformerConfig?: RivenOptions;
}

const { version } = createRequire(import.meta.url)("riven/package.json") as { readonly version: string };
const protocols = new BuiltProtocols();

/**
 * A Jest transformer that attaches the verified rewrite to systems that tests import or define, and maps failures in
 * generated code to the protocol's source. It binds promises, timers and inputs to the hosts, compiles TypeScript and
 * JavaScript to CommonJS or ES modules, and throws if a protocol or its plan has errors.
 *
 * @example
 * ```js
 * // jest.config.mjs
 * export default {
 *   transform: { "\\.[jt]s$": "riven/jest" },
 *   transformIgnorePatterns: ["/node_modules/(?!riven/)"],
 * };
 * ```
 */
const transformer = {
  process(text: string, file: string, options: JestOptions): { readonly code: string; readonly map: object } {
    const adapted = adapt(text, file, options.transformerConfig ?? {});
    const bound = bind(adapted ?? { code: text, map: undefined }, file, options.collectCoverage);
    const { code, map } = toJavaScript(bound, file, options.supportsStaticESM);
    // Istanbul would count esbuild's getters of the exports as functions, and would ignore a source map that is text.
    return {
      code: code.replace(/^__export\(\w+_exports/m, "/* istanbul ignore next */ $&"),
      map: JSON.parse(map) as object,
    };
  },

  getCacheKey(text: string, file: string, options: JestOptions): string {
    const { configString, instrument, supportsStaticESM, transformerConfig = {} } = options;
    const others = dependencies(text, file, transformerConfig);
    const parts = [
      version,
      text,
      file,
      configString,
      instrument,
      options.collectCoverage,
      supportsStaticESM,
      ...others,
    ];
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

interface Source {
  readonly code: string;
  readonly map: string | undefined;
}

/** esbuild composes an inline source map with its own. */
function textOfSource({ code, map }: Source): string {
  return map === undefined ? code : withInlineMap({ code, map });
}

function bind(source: Source, file: string, isCovered = false): Source {
  if (!isProjectModule(file)) return source;
  const bound = bindModule(textOfSource(source), file, {
    buildSync,
    isCovered,
    tsconfig: nearestConfig(dirname(file)),
  });
  return bound === undefined ? source : { ...bound, code: `${bound.code}\n${PROTECT_AMBIENT}\n` };
}

/**
 * After a test file, Jest empties the objects that it has stored in `globalThis`, although a timer of the file may
 * still run.
 */
const PROTECT_AMBIENT =
  'Object(globalThis[Symbol.for("riven.ambient")])[Symbol.for("$$jest-protect-from-deletion")] = [];';

function toJavaScript(source: Source, file: string, isModule: boolean): AdaptedModule {
  // CommonJS has no `import.meta`, and is not strict by itself.
  const define = { "import.meta.url": JSON.stringify(pathToFileURL(file).href) };
  const banner = { js: /(?:^|; )(?:import|export) /m.test(source.code) ? '"use strict";' : "" };
  return transpile(textOfSource(source), file, {
    ...(isModule ? { format: "esm" } : { format: "cjs", define, banner }),
    platform: "node",
    target: "node20",
  });
}
