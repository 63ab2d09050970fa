/**
 * Adapts the transform to Jest. It wraps ts-jest rather than joining its `astTransformers`, because Jest's cache must
 * also depend on the plan, which no test imports.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { buildSync } from "esbuild";
import { VERSION } from "../../decorators/version.ts";
import { withBaseConfigs } from "../link/configurations.ts";
import { hashFiles, isGenerated, nearestConfig, OUTPUT_FOLDER, readInputFiles } from "../internal.ts";
import { adaptationOf } from "./adaptationOf.ts";
import { adaptGenerated, type AdaptedModule, type RivenOptions } from "./adaptModule.ts";
import { BoundModules } from "./boundModules.ts";
import type { BuiltProtocols } from "./builtProtocols.ts";
import { bindModule } from "../loader/bindModule.ts";
import { rewriteInPlace } from "../loader/rewriteInPlace.ts";
import { finishCompiled, prepareSource, renderAll, splitInlineMap, textOf } from "./transform.ts";
import { toJavaScript } from "./transpile.ts";

/** The subset of Jest's transform options that the transformer reads. */
export interface JestOptions {
  readonly configString: string;
  readonly collectCoverage?: boolean;
  readonly instrument: boolean;
  readonly supportsStaticESM: boolean;
  readonly config?: { readonly rootDir: string };
  readonly transformerConfig?: RivenOptions & {
    /** The transformer that compiles TypeScript, written as in Jest's `transform`. The default is esbuild. */
    readonly compiler?: string | readonly [name: string, options: object];
  };
}

interface ModuleOptions extends JestOptions {
  readonly isBound: boolean;
}

/** Another transformer, such as ts-jest. */
interface Compiler {
  process(text: string, file: string, options: JestOptions): { readonly code: string };
  getCacheKey(text: string, file: string, options: JestOptions): string;
}

interface CompilerModule {
  readonly default?: CompilerModule;
  createTransformer(options: object): Compiler;
}

/** Each project of a run has its own configuration, and so its own compiler. */
const compilers = new Map<string, Compiler>();

/** The functions that Jest calls on a transformer. */
export interface JestTransformer {
  /** @throws Error if a protocol or its plan has errors. */
  process(text: string, file: string, options: JestOptions): { readonly code: string; readonly map: object | null };
  getCacheKey(text: string, file: string, options: JestOptions): string;
}

export function createJestTransformer(protocols: BuiltProtocols): JestTransformer {
  const bound = new BoundModules(protocols);
  return {
    process: (text, file, options) => transformModule(text, file, { ...options, isBound: bound.has(file) }, protocols),
    getCacheKey: (text, file, options) => getCacheKey(text, file, { ...options, isBound: bound.has(file) }),
  };
}

function transformModule(
  text: string,
  file: string,
  options: ModuleOptions,
  protocols: BuiltProtocols,
): ReturnType<JestTransformer["process"]> {
  const source = prepareSource(text, file, options.transformerConfig ?? {}, protocols) ?? { code: text, built: [] };
  const errors = renderAll(source.built, "error");
  if (errors !== "") throw new Error(errors);
  const compiler = compilerOf(options);
  const { code, map } =
    compiler === undefined ? compileWithEsbuild(source, file, options) : compileWith(compiler, source, file, options);
  const whole = options.isBound ? `${code}\n${PROTECT_AMBIENT}\n` : code;
  return {
    // After instrumenting a module, Jest traces its stack frames only through a map in the code.
    code: options.instrument ? textOf({ code: whole, map }) : whole,
    // Istanbul would ignore a source map that is text.
    map: map === undefined ? null : (JSON.parse(map) as object),
  };
}

function getCacheKey(text: string, file: string, options: ModuleOptions): string {
  const { configString, instrument, supportsStaticESM, transformerConfig = {} } = options;
  const others = dependencies(text, file, transformerConfig);
  const parts = [
    VERSION,
    text,
    file,
    configString,
    instrument,
    options.collectCoverage,
    options.isBound,
    supportsStaticESM,
    compilerOf(options)?.getCacheKey(text, file, options),
    ...others,
  ];
  return createHash("sha256").update(JSON.stringify(parts)).digest("hex");
}

/**
 * Returns the other inputs of the cache key. They include the generated output, so that deleting it triggers a rebuild.
 */
function dependencies(text: string, file: string, options: RivenOptions): readonly (string | undefined)[] {
  const configs = withBaseConfigs(nearestConfig(dirname(file))).map((config) => readFileSync(config, "utf8"));
  const inPlace = options.rewrite === false ? undefined : rewriteInPlace(text, file);
  const rewritten = inPlace?.module?.code ?? inPlace?.application.errors;
  const always = [...configs, adaptGenerated(text, file).map, rewritten];
  const { folders = [], asWritten = [] } = adaptationOf(text, file, options) ?? {};
  return [
    ...always,
    ...folders.flatMap(inputAndOutput),
    ...asWritten.map((folder) => hashFiles(readInputFiles(folder))),
  ];
}

function inputAndOutput(folder: string): readonly string[] {
  const output = join(folder, OUTPUT_FOLDER);
  const built = existsSync(output) ? readdirSync(output).filter((name) => /\.(m?ts|map|json)$/.test(name)) : [];
  const texts = built.sort().map((name) => readFileSync(join(output, name), "utf8"));
  return [hashFiles(readInputFiles(folder)), ...texts];
}

function compilerOf({ config, configString, transformerConfig }: JestOptions): Compiler | undefined {
  const named = transformerConfig?.compiler;
  if (named === undefined) return undefined;
  const key = JSON.stringify(named) + configString;
  if (!compilers.has(key)) {
    const [name, options] = typeof named === "string" ? [named, {}] : named;
    const loaded = createRequire(join(config?.rootDir ?? process.cwd(), "package.json"))(name) as CompilerModule;
    compilers.set(key, (loaded.default ?? loaded).createTransformer(options));
  }
  return compilers.get(key);
}

function compileWith(compiler: Compiler, source: AdaptedModule, file: string, options: ModuleOptions): AdaptedModule {
  // ts-jest would check a generated file against the siblings that it read before the build. The directive replaces a
  // line of the header, so that the source map still holds.
  const text = isGenerated(source.code) ? source.code.replace(/^.*\r?\n/, "// @ts-nocheck\n/*") : source.code;
  const { code } = compiler.process(text, file, { ...options, instrument: false });
  return finishCompiled(
    splitInlineMap(code),
    file,
    source,
    options.isBound ? { isCovered: options.collectCoverage === true } : undefined,
  );
}

function compileWithEsbuild(source: AdaptedModule, file: string, options: ModuleOptions): AdaptedModule {
  const binding = { buildSync, isCovered: options.collectCoverage === true, tsconfig: nearestConfig(dirname(file)) };
  const bound = options.isBound ? bindModule(textOf(source), file, binding) : undefined;
  const { code, map } = toJavaScript(textOf(bound ?? source), file, options.supportsStaticESM);
  // Istanbul would count esbuild's getters of the exports as functions.
  return { code: code.replace(/^__export\(\w+_exports/m, "/* istanbul ignore next */ $&"), map };
}

/**
 * After a test file, Jest empties the objects that it has stored in `globalThis`, although a timer of the file may
 * still run.
 */
const PROTECT_AMBIENT =
  ';globalThis.Object(globalThis[globalThis.Symbol.for("riven.ambient")])[globalThis.Symbol.for("$$jest-protect-from-deletion")] = [];';
