/** Prints import specifiers in the style of the author's own imports. */
import { posix } from "node:path";
import type { CompilerOptions, SourceFile } from "ts-morph";
import { emitsCommonJs } from "../../frontend/config/compilerOptions.ts";
import type { Protocol } from "../../model/protocol.ts";

/** The extension of relative imports, which varies between projects. */
export type ImportEnding = ".ts" | ".js" | "";

/** Returns the extension that the author's relative imports use, or `otherwise` if there are none. */
export function importEnding(protocol: Protocol, otherwise: ImportEnding): ImportEnding {
  const specifiers = protocol.modules
    .flatMap(({ declarations }) => declarations)
    .flatMap(({ imported }) => (imported !== undefined && isRelative(imported.module) ? [imported.module] : []));
  return commonEnding(specifiers) ?? otherwise;
}

/**
 * Chooses the ending for a protocol without relative imports: that of its plan, or one that the options accept.
 *
 * @param folder Absolute. Its package may decide the format of its modules.
 */
export function defaultEnding(options: CompilerOptions, plan?: SourceFile, folder?: string): ImportEnding {
  const specifiers = plan?.getImportDeclarations().map((declaration) => declaration.getModuleSpecifierValue()) ?? [];
  const takesTs = options.allowImportingTsExtensions === true || options.rewriteRelativeImportExtensions === true;
  // ts-node and ts-jest do not find a TypeScript file by `.js`.
  const withoutTs = emitsCommonJs(options, folder) ? "" : ".js";
  return commonEnding(specifiers.filter(isRelative)) ?? (takesTs ? ".ts" : withoutTs);
}

function commonEnding(specifiers: readonly string[]): ImportEnding | undefined {
  const endings = specifiers.filter((specifier) => !specifier.endsWith(".json")).map(endingOf);
  return ([".ts", ".js", ""] as const).find((ending) => endings.includes(ending));
}

/** Classifies a specifier: `.mts` counts as `.ts`, and `.mjs` as `.js`. */
export function endingOf(specifier: string): ImportEnding {
  if (/\.[cm]?ts$/.test(specifier)) return ".ts";
  return /\.[cm]?js$/.test(specifier) ? ".js" : "";
}

/** Returns the specifier by which a file in `folder` imports a TypeScript file of the project. */
export function specifierOf(file: string, folder: string, ending: ImportEnding): string {
  if (file.startsWith("node:")) return file;
  // TypeScript finds `.mts` and `.cts` files only by an extension, and declarations only by that of their JavaScript.
  const named = file.replace(/(\.d)?\.([cm]?)ts$/, (whole, declaration: string | undefined, format: string) => {
    if (ending === ".ts" && declaration === undefined) return whole;
    return ending === "" && format === "" ? "" : `.${format}js`;
  });
  return relativePath(folder, named);
}

/** Converts a specifier in `file` to the equivalent for a file in `folder`. Package names do not change. */
export function rebaseSpecifier(specifier: string, file: string, folder: string): string {
  return isRelative(specifier) ? relativePath(folder, posix.join(posix.dirname(file), specifier)) : specifier;
}

/** Returns the path from the folder `from` to `to`, starting with `./` or `../`. */
export function relativePath(from: string, to: string): string {
  const path = posix.relative(from, to);
  return path.startsWith("../") ? path : `./${path}`;
}

export function isRelative(specifier: string): boolean {
  return /^\.\.?(?:\/|$)/.test(specifier);
}
