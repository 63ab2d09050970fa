/** The compiler options with which Riven reads a project, given those that the project declares. */
import { ts, type CompilerOptions } from "ts-morph";
import { folderWith } from "../../../decorators/manifest.ts";
import { cached } from "../../model/lookUp.ts";
import { installedFolder } from "../../loader/installedFolder.ts";
import { readPackage } from "../../loader/packageOf.ts";
import { programLike } from "./programLike.ts";

/** The options of a project without a `tsconfig.json`. Its built-ins are those that `riven init` would enable. */
export const WITHOUT_CONFIG: CompilerOptions = {
  target: ts.ScriptTarget.ES2024,
  lib: ["lib.esnext.d.ts", "lib.dom.d.ts"],
  module: ts.ModuleKind.NodeNext,
  strict: true,
  allowImportingTsExtensions: true,
  types: ["*"],
};

/**
 * Adapts the options of a project to the TypeScript that Riven carries, so that it accepts what the project's own
 * TypeScript accepts.
 *
 * @param root Absolute path of the folder from which the project's TypeScript is resolved.
 */
export function optionsForAnalysis(declared: CompilerOptions, root: string): CompilerOptions {
  const major = installedTypeScript(root);
  const defaults = major !== undefined && major < 6 ? defaultsOfTypeScript5(declared) : {};
  // Riven reads other packages of a workspace from their sources, which lie outside `rootDir`.
  const { rootDir, ...options } = { ...defaults, ...declared, ...withoutModuleFormats(declared) };
  return withStrictTypes({
    ...options,
    ...(rootDir !== undefined && { [ROOT_DIR]: rootDir }),
    ignoreDeprecations: "6.0",
  });
}

const ROOT_DIR = "rivenDeclaredRootDir";

/** Returns the project's `rootDir`, given the options of the analysis. */
export function declaredRootDir(options: ts.CompilerOptions): string | undefined {
  const rootDir = options[ROOT_DIR];
  return typeof rootDir === "string" ? rootDir : undefined;
}

/** Reads the major version of the TypeScript that is installed for a folder. */
export function installedTypeScript(folder: string): number | undefined {
  const major = Number.parseInt(readPackage(installedFolder("typescript", folder)).version ?? "", 10);
  return Number.isNaN(major) ? undefined : major;
}

/** Records that `esModuleInterop` is off unless it is set. That changes the output, but must not make the analysis stricter. */
const WITHOUT_INTEROP = "rivenWithoutInterop";

/** Lists the defaults that TypeScript 6 changed in a way that rejects code which TypeScript 5 accepts. */
function defaultsOfTypeScript5({ module, target }: CompilerOptions): CompilerOptions {
  const isCommonJs = module === undefined ? (target ?? 0) < ts.ScriptTarget.ES2015 : module === ts.ModuleKind.CommonJS;
  return {
    strict: false,
    types: ["*"],
    noUncheckedSideEffectImports: false,
    ...(isCommonJs && { module: ts.ModuleKind.CommonJS, [WITHOUT_INTEROP]: true }),
  };
}

/**
 * Replaces Node's module modes by the mode that accepts ESM and CommonJS alike. Riven does not tell TypeScript the
 * format of a file, so every file would count as CommonJS, and could not import a package that is ESM only.
 */
function withoutModuleFormats({ module, customConditions = [] }: CompilerOptions): CompilerOptions {
  if (module === undefined || module < ts.ModuleKind.Node16 || module > ts.ModuleKind.NodeNext) return {};
  return {
    module: ts.ModuleKind.Preserve,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    customConditions: [...customConditions, "node", "require"],
    [HAS_FORMATS]: true,
  };
}

/**
 * Records that the project has one of Node's module modes, in which `package.json` decides the format of a `.ts` file.
 */
const HAS_FORMATS = "rivenHasModuleFormats";

/** Tests whether `tsc` rejects `import` and `export` in the `.ts` files of a CommonJS package with these options. */
export function needsMtsInCommonJs(options: CompilerOptions): boolean {
  return options[HAS_FORMATS] === true && options.verbatimModuleSyntax === true;
}

/** Tests whether `tsc` leaves decorators in its output, which Node cannot run. */
export function keepsDecorators({ target, experimentalDecorators }: CompilerOptions): boolean {
  return target === ts.ScriptTarget.ESNext && experimentalDecorators !== true;
}

/** Tests whether the `.ts` files of a folder become CommonJS. Without the folder, only the options decide. */
export function emitsCommonJs(options: CompilerOptions, folder: string | undefined): boolean {
  if (options[HAS_FORMATS] !== true || folder === undefined) return options.module === ts.ModuleKind.CommonJS;
  const owner = folderWith("package.json", folder);
  return owner !== undefined && readPackage(owner).type !== "module";
}

/** The key under which the analysis options record the project's own strictness, if that is lower. */
const DECLARED = "rivenDeclaredStrictness";

/**
 * Turns on the checks that change which types are inferred, and removes the options that concern output. Without those
 * checks `string | null` reads as `string`, and the analysis would rely on a type that values do not have.
 */
export function withStrictTypes(declared: CompilerOptions): CompilerOptions {
  const { composite: _composite, incremental: _incremental, tsBuildInfoFile: _info, ...options } = declared;
  const off = uncheckedBy(declared);
  const strictness = off.length === 0 ? {} : { ...setAll(off, true), [DECLARED]: off };
  return { ...options, ...strictness, noEmit: true, skipLibCheck: true };
}

/** Lists the checks that the analysis needs and that these options leave off. */
export function uncheckedBy(options: CompilerOptions): string[] {
  const strict = options.strict ?? Number.parseInt(ts.version, 10) >= 6;
  return (["strictNullChecks", "noImplicitAny"] as const).filter((name) => !(options[name] ?? strict));
}

/** Tests whether the project lacks `strictNullChecks`, given the options of the analysis. */
export function omitsNull(options: ts.CompilerOptions): boolean {
  const off = options[DECLARED];
  return Array.isArray(off) && off.some((name) => name === "strictNullChecks");
}

const lenientPrograms = new WeakMap<ts.Program, ts.Program>();

/** Returns the program with the project's own strictness: only its errors are the author's to fix. */
export function asDeclared(program: ts.Program): ts.Program {
  const options = program.getCompilerOptions();
  if (!Array.isArray(options[DECLARED])) return program;
  return cached(lenientPrograms, program, () => programLike(program, program.getRootFileNames(), asLenient(options)));
}

/** Returns options under which TypeScript emits the project's JavaScript and nothing else, given those of the analysis. */
export function optionsForEmit(options: CompilerOptions): CompilerOptions {
  const formats = { module: ts.ModuleKind.NodeNext, moduleResolution: ts.ModuleResolutionKind.NodeNext };
  return {
    ...(options[WITHOUT_INTEROP] === true && { esModuleInterop: false }),
    ...asLenient(options),
    ...(options[HAS_FORMATS] === true && formats),
    ...setAll(["noEmit", "noEmitOnError", "declaration", "emitDeclarationOnly", "sourceMap", "inlineSourceMap"], false),
    ...setAll(["noCheck", "suppressOutputPathCheck"], true),
  };
}

function asLenient(options: CompilerOptions): CompilerOptions {
  const off = options[DECLARED];
  return { ...options, ...setAll(Array.isArray(off) ? off.map(String) : [], false) };
}

function setAll(names: readonly string[], value: boolean): CompilerOptions {
  return Object.fromEntries(names.map((name) => [name, value]));
}
