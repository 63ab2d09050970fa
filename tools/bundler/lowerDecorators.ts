import { dirname } from "node:path";
import { build } from "esbuild";
import { findProtocol } from "../../plugin/editor/index.ts";
import { compilerOptionsIn, hasDecorator, nearestConfig } from "../../plugin/internal.ts";

/**
 * Compiles the standard decorators of a module that uses Riven. Oxc, the compiler of Vite 8 and Rolldown, leaves them in
 * its output, which then does not parse. Legacy decorators are left to Oxc, which also emits their metadata.
 *
 * @returns undefined for a module that needs no change.
 */
export async function lowerDecorators(code: string, file: string): Promise<{ code: string; map: string } | undefined> {
  const usesRiven = /["']riven["'/]/.test(code) || findProtocol(file, new Map()) !== undefined;
  if (!usesRiven || !hasDecorator(code, file)) return undefined;
  return compilerOptionsIn(dirname(file)).experimentalDecorators === true ? undefined : compile(code, file);
}

/** Removes the types of a module, and compiles its decorators. */
export async function compile(code: string, file: string): Promise<{ code: string; map: string }> {
  const tsconfig = nearestConfig(dirname(file));
  const { outputFiles } = await build({
    stdin: { contents: code, sourcefile: file, resolveDir: dirname(file), loader: file.endsWith("x") ? "tsx" : "ts" },
    ...(tsconfig !== undefined && { tsconfig }),
    outfile: `${file}.js`,
    write: false,
    supported: { decorators: false },
    sourcemap: "external",
    logLevel: "silent",
  });
  const textOf = (end: string): string => outputFiles.find(({ path }) => path.endsWith(end))?.text ?? "";
  return { code: textOf(".js"), map: textOf(".map") };
}
