/** Node evaluates an ES module asynchronously and never frees it, so a bundle becomes the body of a function. */
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";

/** Supplies the modules that a bundle does not contain. */
export type Require = (path: string) => unknown;

export interface CompiledBundle {
  /** Evaluates to a function of `module` and `require`, which returns the bundle's default export. */
  readonly source: string;
  /** The modules that it imports statically. Those of CommonJS are not listed. */
  readonly imports: readonly string[];
}

/** @param lowersAsync Makes `await` use whatever the variable `Promise` holds. */
export async function compileBundle(bundle: string, lowersAsync = false): Promise<CompiledBundle> {
  const { build } = await import("esbuild");
  const { outputFiles, metafile } = await build({
    stdin: { contents: readFileSync(bundle, "utf8") },
    format: "cjs",
    // The bundle declares its own `require`. Beside a direct `eval`, esbuild renames that only while it is bundling.
    bundle: true,
    external: ["*"],
    treeShaking: false,
    platform: "neutral",
    define: { "import.meta.url": JSON.stringify(pathToFileURL(bundle).href) },
    ...(lowersAsync && { supported: { "async-await": false, "async-generator": false, "for-await": false } }),
    metafile: true,
    write: false,
    logLevel: "silent",
  });
  const imports = Object.values(metafile.outputs).flatMap((output) => output.imports);
  return {
    source: `function (module, require) { "use strict"; ${outputFiles[0]?.text ?? ""}\nreturn module.exports.default; }`,
    imports: imports.filter(({ kind }) => kind !== "dynamic-import").map(({ path }) => path),
  };
}

/**
 * Creates the function that evaluates a bundle once more.
 *
 * @param head The code before the bundle's function, which may use the variable `parameter`.
 */
export function evaluatorOf(
  { source }: CompiledBundle,
  parameter: string,
  head = "",
): (argument: unknown, require: Require) => unknown {
  // oxlint-disable-next-line typescript/no-implied-eval -- the function must belong to the realm of the runtime
  const enclose = new Function(parameter, `${head} return ${source}`) as (argument: unknown) => Body;
  return (argument, require) => enclose(argument)({}, require);
}

type Body = (module: object, require: Require) => unknown;
