import { dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import { buildSync, type BuildOptions, type Loader } from "esbuild";
import { nearestConfig } from "../internal.ts";

const LOADERS: Readonly<Record<string, Loader>> = { ".ts": "ts", ".mts": "ts", ".cts": "ts", ".tsx": "tsx" };

/** Removes the types of a module and compiles its decorators, with the settings of the nearest `tsconfig.json`. */
export function transpile(code: string, file: string, options: BuildOptions = {}): { code: string; map: string } {
  const tsconfig = nearestConfig(dirname(file));
  const { outputFiles } = buildSync({
    platform: "neutral", // the default would replace `process.env.NODE_ENV` with "development"
    ...options,
    stdin: { contents: code, sourcefile: file, resolveDir: dirname(file), loader: LOADERS[extname(file)] ?? "jsx" },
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

/** Compiles a module for Node, in the given format. */
export function toJavaScript(code: string, file: string, isModule: boolean): { code: string; map: string } {
  // CommonJS has no `import.meta`, and is not strict by itself.
  const meta = { url: pathToFileURL(file).href, dirname: dirname(file), filename: file };
  const define = Object.fromEntries(
    Object.entries(meta).map(([name, value]) => [`import.meta.${name}`, JSON.stringify(value)]),
  );
  const banner = { js: /(?:^|; )(?:import|export) /m.test(code) ? '"use strict";' : "" };
  return transpile(code, file, {
    ...(isModule ? { format: "esm" } : { format: "cjs", define, banner }),
    platform: "node",
    target: "node26",
  });
}
