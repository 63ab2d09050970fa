/** Compiles an author's modules into one function, which evaluates them anew for each simulated process. */
import { createRequire, isBuiltin } from "node:module";
import { dirname, relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import { bundleModules } from "../../../plugin/link/link.ts";
import { isProjectModule } from "../../../plugin/loader/bindModule.ts";
import { PROBE, probeBranches } from "../../../plugin/loader/probeBranches.ts";
import { BranchCounter } from "../branches.ts";
import { isolatedFieldsOf } from "../campaign/isolation.ts";
import { compileBundle, evaluatorOf, type Require } from "../../../plugin/link/compileBundle.ts";
import { copyPackages, isModuleApi, type PackageCopies } from "./copyPackages.ts";
import { loadProgram, type Loader, type Program, type Sources } from "./loadProgram.ts";

type ImportFile = (file: string) => Promise<unknown>;

/**
 * @param outfile The path at which the modules are bundled.
 * @param importFile Imports what all copies share: Riven, and the installed packages that are not copied.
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
  const rewrite = (path: string, text: string): string =>
    isProjectModule(path) ? probeBranches(text, relative(folder, path), counter.sites) : text;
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
  const files = await complete.catch(() => bundle(originals, "import"));
  const packages = copiesPackages(job.spec.schema) ? await copyPackages(files, `${outfile}.packages.mjs`) : undefined;
  const evaluate = await compile(outfile, counter, importFile, packages);
  const program = await loadProgram(job, evaluate, counter, packages?.shared);
  const inputs = [...files, ...(packages?.inputs ?? [])];
  return { ...program, loadRewritten: () => complete.then(program.loadRewritten), inputs };
}

/** Tests whether the packages get a copy in each process, which is bound to its host; see packageHost.ts. */
function copiesPackages(schema: ProtocolSchema): boolean {
  return isolatedFieldsOf(schema).length > 0 || Object.values(schema.roles).some(({ foreign }) => foreign === true);
}

/** Returns the function that creates one copy of the program. */
async function compile(
  bundle: string,
  { probe }: BranchCounter,
  importFile: ImportFile,
  packages: PackageCopies | undefined,
): Promise<(seed: string) => Loader> {
  const compiled = await compileBundle(bundle);
  const shared = new Map<string, unknown>();
  for (const path of compiled.imports) {
    if (isBuiltin(path)) shared.set(path, createRequire(bundle)(path));
    else if (packages?.files.has(fileURLToPath(path)) !== true)
      shared.set(path, { ...((await importFile(fileURLToPath(path))) as object), __esModule: true });
  }
  const evaluate = evaluatorOf(compiled, PROBE);
  if (packages === undefined) return () => evaluate(probe, (path) => shared.get(path)) as Loader;
  return (seed) => {
    const copy = packages.create(seed);
    const require: Require = (path) =>
      isModuleApi(path) ? packages.moduleApi(copy) : (shared.get(path) ?? copy(fileURLToPath(path)));
    return evaluate(probe, require) as Loader;
  };
}
