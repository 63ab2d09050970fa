/** Compiles an author's modules into one function, which evaluates them anew for each simulated process. */
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { bundleModules } from "../../cluster/bundleModules.ts";
import { isProjectModule } from "../../../plugin/loader/bindModule.ts";
import { PROBE, probeBranches } from "../../../plugin/loader/probeBranches.ts";
import { BranchCounter } from "../branches.ts";
import { loadProgram, type Loader, type Program, type Sources } from "./loadProgram.ts";

type ImportFile = (file: string) => Promise<unknown>;

/**
 * @param outfile The path at which the modules are bundled.
 * @param importFile Imports Riven and the installed packages, which all copies share.
 * @throws Error if the original does not compile or load.
 */
export async function openProgram(
  job: Sources,
  outfile: string,
  importFile: ImportFile,
): Promise<Program & { readonly inputs: readonly string[] }> {
  const { roleModules, runModule, rewrittenModule, tsconfig, overlay } = job;
  const counter = new BranchCounter();
  const folder = dirname(dirname(rewrittenModule));
  // The output is probed too, because V8 quotes code in messages such as `(a || b).f is not a function`.
  const rewrite = (path: string, text: string): Promise<string> =>
    Promise.resolve(isProjectModule(path) ? probeBranches(text, relative(folder, path), counter.sites) : text);
  const bundle = (
    paths: readonly string[],
    ...calls: readonly ("require" | "import")[]
  ): Promise<readonly string[]> => {
    const loads = paths
      .map((path) => JSON.stringify(path))
      .map((path) => `${path}: { ${calls.map((call) => `${call}: () => ${call}(${path})`).join()} }`);
    const entry = `export default (path) => ({ ${loads.join(", ")} })[path];`;
    return bundleModules({ entry, outfile, tsconfig, overlay, rewrite, sharesRiven: true });
  };
  const originals = [...roleModules, ...(runModule === undefined ? [] : [runModule])];
  const all = [...originals, rewrittenModule];
  const complete = bundle(all, "import", "require").catch(() => bundle(all, "import"));
  const inputs = await complete.catch(() => bundle(originals, "import"));
  const program = await loadProgram(job, await compile(outfile, counter, importFile), counter);
  return { ...program, loadRewritten: () => complete.then(program.loadRewritten), inputs };
}

/** Node evaluates an ES module asynchronously and never frees it, so the bundle becomes the body of a function. */
async function compile(bundle: string, { probe }: BranchCounter, importFile: ImportFile): Promise<() => Loader> {
  const { build } = await import("esbuild");
  const { outputFiles, metafile } = await build({
    stdin: { contents: readFileSync(bundle, "utf8") },
    format: "cjs",
    platform: "neutral",
    define: { "import.meta.url": JSON.stringify(pathToFileURL(bundle).href) },
    metafile: true,
    write: false,
    logLevel: "silent",
  });
  const shared = new Map<string, unknown>();
  for (const { path, kind } of Object.values(metafile.outputs).flatMap(({ imports }) => imports)) {
    if (isBuiltin(path)) shared.set(path, createRequire(bundle)(path));
    else if (kind !== "dynamic-import")
      shared.set(path, { ...((await importFile(fileURLToPath(path))) as object), __esModule: true });
  }
  // oxlint-disable-next-line typescript/no-implied-eval -- the function must belong to the realm of the runtime
  const body = new Function(
    "module",
    "require",
    PROBE,
    `"use strict"; ${outputFiles[0]?.text ?? ""}\nreturn module.exports.default;`,
  );
  return () => Reflect.apply(body, undefined, [{}, (path: string) => shared.get(path), probe]) as Loader;
}
