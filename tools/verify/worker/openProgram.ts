/** Compiles an author's modules into one function, which evaluates them anew for each simulated process. */
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/index.ts";
import { bundleModules } from "../../cluster/supervisor/bundleModules.ts";
import { defaultOf } from "../../cluster/supervisor/childProgram.ts";
import { isProjectModule } from "../../loader/bindModule.ts";
import { PROBE, probeBranches } from "../../loader/probeBranches.ts";
import type { LoadedCode } from "../../simulator/index.ts";
import { BranchCounter } from "../branches.ts";
import { generateWorkload, workloadsOf, type Workload } from "../campaign/workloads.ts";
import type { VerificationJob } from "./job.ts";

type Module = { readonly default?: unknown };
/** Loads a module of one copy of the program. Only `import` completes a module that awaits at its top level. */
type Loader = (path: string) => { import(): Promise<Module>; require?(): Module };
type Sources = Omit<VerificationJob, "budget" | "shrink">;
type ImportFile = (file: string) => Promise<unknown>;

export interface Program {
  readonly workloads: readonly Workload[];
  /** Rejects if the output does not compile or load. */
  readonly loadRewritten: () => Promise<RewrittenSystem>;
  readonly counter: BranchCounter;
  readonly inputs: readonly string[];
}

/**
 * @param outfile The path at which the modules are bundled.
 * @param importFile Imports Riven and the installed packages, which all copies share.
 * @throws Error if the original does not compile or load.
 */
export async function openProgram(job: Sources, outfile: string, importFile: ImportFile): Promise<Program> {
  const { spec, roleModules, runModule, rewrittenModule, tsconfig, overlay } = job;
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
  const evaluate = await compile(outfile, counter, importFile);

  const first = evaluate();
  const load = (path: string): Promise<Module> => first(path).import();
  const declared = runModule === undefined ? undefined : systemIn(await load(runModule));
  const modules: object[] = [];
  for (const path of roleModules) modules.push(await load(path));
  const reload: LoadedCode["reload"] = (isRewritten) => {
    const copy = evaluate();
    const require = (path: string): Module => copy(path).require?.() ?? {};
    const requireDefault = (path: string): unknown => {
      const value = defaultOf(require(path));
      if (value === undefined) throw new Error("A module awaits at its top level.");
      return value;
    };
    const rewritten = isRewritten ? (requireDefault(rewrittenModule) as RewrittenSystem) : undefined;
    const own = runModule === undefined ? undefined : (requireDefault(runModule) as SystemDefinition);
    return { system: generateWorkload(spec, roleModules.map(require), "long", own), rewritten };
  };
  // Loading takes longer than a short run does.
  const workloads = workloadsOf(spec, modules, declared).map(({ name, system }) => ({
    name,
    system: { ...system, code: { cover: counter.cover, ...(name === "long" && { reload }) } },
  }));
  const loadRewritten = (): Promise<RewrittenSystem> =>
    complete.then(async () => defaultOf(await load(rewrittenModule)) as RewrittenSystem);
  return { workloads, loadRewritten, counter, inputs };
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

function systemIn(module: Module): SystemDefinition {
  const value = defaultOf(module);
  if (typeof value === "object" && value !== null && "roles" in value && "name" in value)
    return value as SystemDefinition;
  throw new Error("Its default export is not a system.");
}
