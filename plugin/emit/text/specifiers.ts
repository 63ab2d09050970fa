/** How generated files name other files: as the author's own imports do. */
import { posix } from "node:path";
import { ts, type CompilerOptions, type SourceFile } from "ts-morph";
import type { Protocol } from "../../model/protocol.ts";

/** What stands at the end of a relative import: some projects write `.ts`, some `.js`, some nothing. */
export type ImportEnding = ".ts" | ".js" | "";

/** How the author ends relative imports; `otherwise` where there are none to learn from. */
export function importEnding(protocol: Protocol, otherwise: ImportEnding): ImportEnding {
  const specifiers = protocol.modules
    .flatMap(({ declarations }) => declarations)
    .flatMap(({ imported }) => (imported !== undefined && isRelative(imported.module) ? [imported.module] : []));
  return commonEnding(specifiers) ?? otherwise;
}

/** Chooses the ending for a protocol without relative imports: that of its plan, or one that the options accept. */
export function defaultEnding(options: CompilerOptions, plan?: SourceFile): ImportEnding {
  const specifiers = plan?.getImportDeclarations().map((one) => one.getModuleSpecifierValue()) ?? [];
  const takesTs = options.allowImportingTsExtensions === true || options.rewriteRelativeImportExtensions === true;
  // ts-node and ts-jest do not find a TypeScript file by `.js`.
  const accepted = takesTs ? ".ts" : options.module === ts.ModuleKind.CommonJS ? "" : ".js";
  return commonEnding(specifiers.filter(isRelative)) ?? accepted;
}

function commonEnding(specifiers: readonly string[]): ImportEnding | undefined {
  return ([".ts", ".js", ""] as const).find((ending) => specifiers.map(endingOf).includes(ending));
}

/** Classifies a specifier: `.mts` counts as `.ts`, and `.mjs` as `.js`. */
export function endingOf(specifier: string): ImportEnding {
  if (/\.[cm]?ts$/.test(specifier)) return ".ts";
  return /\.[cm]?js$/.test(specifier) ? ".js" : "";
}

/** How a file in `folder` names another TypeScript file of the project. */
export function specifierOf(file: string, folder: string, ending: ImportEnding): string {
  // TypeScript finds `.mts` and `.cts` files only by an extension, and declarations only by that of their JavaScript.
  const named = file.replace(/(\.d)?\.([cm]?)ts$/, (whole, declaration: string | undefined, format: string) => {
    if (ending === ".ts" && declaration === undefined) return whole;
    return ending === "" && format === "" ? "" : `.${format}js`;
  });
  return relativePath(folder, named);
}

/** A specifier that `file` uses, as a file in `folder` has to write it; packages keep their names. */
export function rebaseSpecifier(specifier: string, file: string, folder: string): string {
  return isRelative(specifier) ? relativePath(folder, posix.join(posix.dirname(file), specifier)) : specifier;
}

/** `to` as seen from the folder `from`, with `./` where it is below. */
export function relativePath(from: string, to: string): string {
  const path = posix.relative(from, to);
  return path.startsWith("../") ? path : `./${path}`;
}

export function isRelative(specifier: string): boolean {
  return /^\.\.?(?:\/|$)/.test(specifier);
}
