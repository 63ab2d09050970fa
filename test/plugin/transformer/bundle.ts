/**
 * A build script that bundles a folder's `main.ts` with esbuild and Rollup: rewritten, as written, and with an invalid
 * plan. Prints the errors of each build as JSON.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build, transform, type BuildFailure } from "esbuild";
import { rollup, type Plugin, type RollupError } from "rollup";
import riven, { type RivenOptions } from "../../../tools/build/unplugin.ts";

const [folder = ""] = process.argv.slice(2);
const input = join(folder, "main.ts");
const repository = join(import.meta.dirname, "..", "..", "..");

async function compile(code: string, id: string): Promise<{ code: string; map: string }> {
  const compiled = await transform(code, { loader: "ts", sourcefile: id, sourcemap: true, target: "node26" });
  return { code: compiled.code, map: compiled.map };
}

/** Stand in for the usual Rollup plugins that strip types. The second works as `@rollup/plugin-typescript` does. */
const transforming: Plugin = { name: "transforming", transform: compile };
const loading: Plugin = { name: "loading", load: (id) => compile(readFileSync(id, "utf8"), id) };

const packages: Plugin = {
  name: "packages",
  resolveId: (id) => {
    if (id === "riven") return join(repository, "decorators", "index.ts");
    return id === "riven/runtime" ? join(repository, "runtime", "entry", "eager.ts") : undefined;
  },
};

async function withEsbuild(name: string, options?: RivenOptions): Promise<unknown> {
  try {
    await build({
      entryPoints: [input],
      outfile: join(folder, `esbuild-${name}.mjs`),
      bundle: true,
      platform: "node",
      format: "esm",
      target: "node26",
      sourcemap: true,
      logLevel: "silent",
      packages: "external",
      plugins: [riven.esbuild(options)],
    });
    return null;
  } catch (error) {
    return (error as BuildFailure).errors.map(({ text, location }) => ({ text, line: location?.line }));
  }
}

async function withRollup(name: string, typescript = transforming): Promise<unknown> {
  try {
    const bundle = await rollup({
      input,
      external: (id) => !/^[./]/.test(id) && !id.startsWith("riven"),
      plugins: [riven.rollup(), packages, typescript],
      onLog: () => undefined,
    });
    await bundle.write({ file: join(folder, `rollup-${name}.mjs`), sourcemap: true, inlineDynamicImports: true });
    return null;
  } catch (error) {
    const { message, loc } = error as RollupError;
    return [{ text: message, line: loc?.line }];
  }
}

const both = async (name: string): Promise<unknown> => ({
  esbuild: await withEsbuild(name),
  rollup: await withRollup(name),
});

const loaded = await withRollup("loaded-rewritten", loading);
const rewritten = await both("rewritten");
const asWritten = await withEsbuild("as-written", { rewrite: false });
const plan = join(folder, "echo", "riven.plan.ts");
writeFileSync(plan, readFileSync(plan, "utf8").replace('"id"', '"nothing"'));
process.stdout.write(JSON.stringify({ loaded, rewritten, asWritten, wrong: await both("wrong") }));
