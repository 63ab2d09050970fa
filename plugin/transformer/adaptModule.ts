/**
 * The module transformations that bundlers and test runners share: `run.ts` exports its system with the rewrite
 * attached, and generated files get source maps to the original protocol.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import MagicString from "magic-string";
import { OUTPUT_FOLDER, outputIndex } from "../internal.ts";
import type { InPlaceOptions } from "../loader/rewriteInPlace.ts";

/** Options of `riven/unplugin` and `riven/transformer`. */
export interface RivenOptions {
  /**
   * Set to `false` to run systems and `Ahead` handlers as written, without building `rewritten/`.
   *
   * @defaultValue true
   */
  readonly rewrite?: boolean;
}

/** Options of `riven/unplugin`. */
export interface BundlerOptions extends RivenOptions {
  /**
   * The packages that worker threads load from `node_modules`, in addition to the bundler's own externals.
   */
  readonly external?: readonly string[];
}

export interface AdaptOptions extends RivenOptions, InPlaceOptions {
  /** True if Node will resolve the imports among compiled files. Bundlers and Jest resolve them among the sources. */
  readonly importsJavaScript?: boolean;
  /** True for a bundler, and for Vitest. The runtime cannot load a module that they have compiled. */
  readonly isBundled?: boolean;
}

export interface AdaptedModule {
  readonly code: string;
  /** A source map, as JSON. */
  readonly map?: string | undefined;
}

/**
 * Attaches the rewrite to the default export of `run.ts`.
 *
 * @throws Error unless exactly one line begins with `export default`.
 */
export function adaptSystem(text: string, file: string, options: AdaptOptions): AdaptedModule {
  const code = new MagicString(text);
  if (options.rewrite !== false) {
    const [found, another] = text.matchAll(/^export default /gm);
    if (found === undefined || another !== undefined) {
      throw new Error(`${file} needs one line that begins with "export default", followed by the system.`);
    }
    code.update(found.index, found.index + found[0].length, "const systemAsWritten = ");
    code.append(
      `\n${printImport("rewrittenSystem", `./${OUTPUT_FOLDER}/${basename(outputIndex(dirname(file)))}`, options)}\n` +
        "export default { ...systemAsWritten, rewritten: rewrittenSystem } as typeof systemAsWritten;\n",
    );
  }
  return withMap(code, file);
}

export function printImport(clause: string, path: string, { importsJavaScript = false }: AdaptOptions): string {
  if (importsJavaScript) return `import ${clause} from ${JSON.stringify(path.replace(/tsx?$/, "js"))};`;
  // Every bundler resolves a path that ends with `.ts`, but a loader that checks types may not allow one (TS5097).
  return `\n// @ts-ignore\nimport ${clause} from ${JSON.stringify(path)};`;
}

export function withMap(code: MagicString, file: string): AdaptedModule {
  return {
    code: code.toString(),
    map: code.generateMap({ source: basename(file), includeContent: true, hires: "boundary" }).toString(),
  };
}

/** Pairs a generated file with its source map, if it has one. */
export function adaptGenerated(text: string, file: string): AdaptedModule {
  if (!existsSync(`${file}.map`)) return { code: text };
  return { code: text.replace(/^\/\/# sourceMappingURL=.*$/m, ""), map: readFileSync(`${file}.map`, "utf8") };
}
