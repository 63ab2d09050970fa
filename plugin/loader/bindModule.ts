/**
 * The transformation that all of Riven's loaders share. It lowers `async` to generators, and makes a module look up
 * `Promise`, the timers, the clock and the random sources at each use: in the host during an activation, and otherwise
 * in Node. It also makes the module record its constants, which a rewritten system freezes.
 * All other text stays as it is, on its line. The result imports nothing from
 * Riven. See decorators/ambient.ts and runtime/host/scope/hostedGlobals.ts.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import type * as esbuild from "esbuild";
import type { BoundModuleRecord } from "../../decorators/ambient.ts";
import { bindReferences } from "./binding/bindReferences.ts";
import { COMPILED_HELPERS } from "./binding/compiledHelpers.ts";
import { Edits, identityMap } from "./binding/edits.ts";
import { keepClassName, withCheapNames } from "./binding/keepNames.ts";
import { lowerAsync } from "./binding/lowerAsync.ts";
import { recordConstants } from "./binding/recordConstants.ts";
import { writtenNames } from "./binding/renamedVariables.ts";
import { parseModule } from "./binding/syntax.ts";
import { exposePrivateFields } from "./binding/exposePrivateFields.ts";
import { exposeState } from "./binding/exposeState.ts";
import { dependsOnRiven, moduleNameOf, packageOf, readPackage } from "./packageOf.ts";
import { traceToProtocol } from "./sourceMaps.ts";

export interface BoundModule {
  readonly code: string;
  /** A source map, as JSON. */
  readonly map: string;
}

export interface BindOptions {
  /**
   * Absent if the text is JavaScript, whatever the file's extension. The caller supplies esbuild, because most programs
   * that import the runtime never load it.
   */
  readonly buildSync?: typeof esbuild.buildSync;
  /** The configuration with which a TypeScript module is compiled. */
  readonly tsconfig?: string | undefined;
  /** Adds no branch or function that coverage would count. Stack traces then omit the callers that wait. */
  readonly isCovered?: boolean;
  /** For a plain service: leaves the code as it is, and only makes its constants and `#` fields known. */
  readonly onlyRecords?: boolean;
}

/** Follows each bound module. `$riven` is hoisted, because a cyclic import can call a module's functions before it runs. */
const HELPERS = [
  "var $rivenAmbient, $rivenBodies;",
  "function $riven() { return ($rivenAmbient ??= $rivenEnter()); }",
  'function $rivenEnter() { const key = globalThis.Symbol.for("riven.ambient"); if (!globalThis[key]?.isLoaded) $rivenInstall();',
  "globalThis[key].boundModules.push($rivenRecord()); return globalThis[key]; }",
  `function $rivenInstall() { ${COMPILED_HELPERS} }`,
].join(" ");

/** Recognises the helpers, also after a minifier has renamed their variables. */
const IS_BOUND = /\.for\(["'`]riven\.ambient/;
const MAP_COMMENT = /\/\/# sourceMappingURL=([^\s"'`]+)\s*$/;

/** The folders of Riven's own code, which is outside `node_modules` when the package is linked. */
const OWN = ["decorators", "runtime", "plugin", "tools"].map(
  (folder) => join(dirname(fileURLToPath(import.meta.url)), "..", "..", folder) + sep,
);

export function isRivenFile(file: string): boolean {
  return OWN.some((folder) => file.startsWith(folder));
}

const dependents = new Map<string, boolean>();

/**
 * Tests for a file of Riven, or of an installed package that does not depend on Riven. One that does may contain
 * protocol code.
 */
function isLibraryFile(file: string): boolean {
  const folder = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(file)?.[0];
  if (folder === undefined) return isRivenFile(file);
  if (!dependents.has(folder)) dependents.set(folder, dependsOnRiven(readPackage(folder)));
  return dependents.get(folder) !== true;
}

/** Tests whether a file is code of the author's project, as opposed to a library. */
export function isProjectModule(file: string): boolean {
  // tsx appends a query to the name of a CommonJS module that an ES module imports.
  return !isLibraryFile(file) && /\.[cm]?[jt]sx?(?:(?:\?|%3F)tsx-.*)?$/.test(file);
}

/**
 * Binds a module. Types are removed, but the module format and standard decorators are kept.
 *
 * @param text JavaScript or TypeScript, which may end with a source map's comment.
 * @returns undefined for a module that needs no change, and for one with errors, which its own compiler reports better.
 */
export function bindModule(text: string, file: string, options?: BindOptions): BoundModule | undefined {
  if (IS_BOUND.test(text)) return undefined;
  const source = toBindable(text, file, options);
  const edits = new Edits(source.replace(MAP_COMMENT, ""));
  const paths = parseModule(edits.source) ?? [];
  const [program] = paths;
  if (program === undefined) return undefined;
  const url = MAP_COMMENT.exec(source)?.[1];
  const writtenName = writtenNames(edits.source, () => readMap(file, url));
  const constants = recordConstants(program, paths, edits, writtenName);
  const { isCovered, onlyRecords = false } = options ?? {};
  const state = onlyRecords ? undefined : exposeState(paths, edits, writtenName);
  const passes =
    state === undefined
      ? [constants.edit, exposePrivateFields(paths, edits, writtenName)]
      : [constants.edit, state.edit, lowerAsync(paths, edits, isCovered), bindReferences(paths, edits, isCovered)];
  let separators = 0;
  for (const path of paths) {
    const { count } = edits;
    // A later tool parses the result as TypeScript again, in which `a < b, c > (d)` is a call.
    if (source !== text && path.node.type === "BinaryExpression" && /^<<?$/.test(path.node.operator))
      edits.wrap(path, "");
    separators += edits.count - count;
    for (const edit of passes) edit(path);
  }
  if (edits.count === separators && !constants.hasObjects) return undefined;
  for (const path of paths) keepClassName(path, edits);
  const epilogue = constants.finish() + (state?.finish() ?? "") + recordModule(file, constants.names);
  const map = mapOf(edits, file, url);
  return {
    code: `${edits.apply()}\n${HELPERS} ${epilogue}\n`,
    // A bundler passes the text without its map, and joins the maps itself.
    map: MAP_COMMENT.test(text) ? traceToProtocol(map, file) : map,
  };
}

/**
 * Returns the function by which the runtime knows that a module's timers are bound; see `RoleSchema.boundDeclarations`.
 * It is hoisted, because a bundle may start its system before its end.
 */
function recordModule(file: string, names: readonly string[]): string {
  const isCompiled = !/\.[cm]?tsx?$/.test(file);
  const record: BoundModuleRecord = { module: moduleNameOf(file), names, package: packageOf(file).name, isCompiled };
  return `;function $rivenRecord() { return ${JSON.stringify(record)}; }`;
}

/**
 * Removes types, and lowers `await using`, which a generator cannot contain. A changed text has an inline source map, and
 * is empty for a module with errors.
 */
function toBindable(text: string, file: string, options: BindOptions = {}): string {
  const hasTypes = options.buildSync !== undefined && /\.[cm]?tsx?$/.test(file);
  if (!hasTypes && !hasAwaitUsing(text)) return text;
  const { tsconfig, buildSync = (createRequire(import.meta.url)("esbuild") as typeof esbuild).buildSync } = options;
  const typedLoader = file.endsWith("x") ? "tsx" : "ts";
  try {
    const { outputFiles } = buildSync({
      stdin: {
        contents: text,
        sourcefile: basename(file),
        resolveDir: dirname(file),
        loader: hasTypes ? typedLoader : "jsx",
      },
      ...(tsconfig !== undefined && { tsconfig }),
      outfile: `${file}.js`,
      write: false,
      platform: "neutral", // the default would replace `process.env.NODE_ENV` with "development"
      supported: { using: false },
      keepNames: hasTypes, // roles are identified by class name
      charset: "utf8",
      jsx: "preserve",
      sourcemap: "inline",
      legalComments: "inline",
      logLevel: "silent",
    });
    // esbuild leaves `export class Object {}` its name, although that hides the global from its own helpers.
    return withCheapNames(outputFiles[0]?.text ?? "").replaceAll(/^var __\w+ = (?=Object\.)/gm, "$&globalThis.");
  } catch (error) {
    if ((error as Partial<esbuild.BuildFailure>).errors === undefined) throw error;
    return "";
  }
}

function hasAwaitUsing(text: string): boolean {
  const paths = /\bawait\s+using\b/.test(text) ? parseModule(text) : undefined;
  return paths?.some(({ node }) => node.type === "VariableDeclaration" && node.kind === "await using") === true;
}

/** @throws Error when the map is a file that cannot be read. */
function readMap(file: string, url: string | undefined): string | undefined {
  if (url === undefined) return undefined;
  if (url.startsWith("data:")) return Buffer.from(url.slice(url.indexOf(",") + 1), "base64").toString();
  return readFileSync(resolve(dirname(file), decodeURI(url)), "utf8");
}

/** Continues the source map at `url`, if there is one. */
function mapOf(edits: Edits, file: string, url: string | undefined): string {
  try {
    const map = readMap(file, url);
    if (map !== undefined) return edits.shift(map, url?.startsWith("data:") ? undefined : url);
  } catch {
    // Node also runs a module whose source map is missing or damaged.
  }
  return edits.shift(identityMap(edits.source, basename(file)));
}

/** Appends the source map, for a tool that reads it from the code. */
export function withInlineMap({ code, map }: BoundModule): string {
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString("base64")}`;
}
