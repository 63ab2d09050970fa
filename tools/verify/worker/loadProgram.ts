/** Loads the workloads and the rewritten system from an author's compiled modules. */
import { type RewrittenSystem, type SystemDefinition, withRoutesOf } from "../../../runtime/index.ts";
import { defaultOf, systemIn } from "../../cluster/importedModule.ts";
import type { LoadedCode } from "../../simulator/index.ts";
import { isolatedFieldsOf } from "../campaign/isolation.ts";
import { reloadWorkload, workloadsOf, type Workload } from "../campaign/workloads.ts";
import type { VerificationJob } from "./job.ts";
import type { BranchCounter } from "../branches.ts";

type Module = { readonly default?: unknown };
/** Loads a module of one copy of the program. Only `import` completes a module that awaits at its top level. */
export type Loader = (path: string) => { import(): Promise<Module>; require?(): Module };
export type Sources = Omit<VerificationJob, "budget" | "shrink">;

export interface Program {
  readonly workloads: readonly Workload[];
  /** Rejects if the output does not compile or load. */
  readonly loadRewritten: () => Promise<RewrittenSystem>;
  readonly counter: BranchCounter;
}

/**
 * @param evaluate Creates a copy of the program, with module variables of its own.
 * @param sharedPackages See `LoadedCode`.
 * @throws Error if the original does not load.
 */
export async function loadProgram(
  job: Sources,
  evaluate: (seed: string) => Loader,
  counter: BranchCounter,
  sharedPackages?: LoadedCode["sharedPackages"],
): Promise<Program> {
  const { spec, roleModules, runModule, rewrittenModule } = job;
  const first = evaluate("clients");
  const load = (path: string): Promise<Module> => first(path).import();
  const declared = runModule === undefined ? undefined : systemIn(await load(runModule));
  const modules = await Array.fromAsync(roleModules, load);
  // A build verifies the other services of a folder without the plain ones.
  const select = (value: unknown): RewrittenSystem =>
    job.isPartial === true
      ? withRoutesOf(value as RewrittenSystem, Object.keys(spec.schema.roles))
      : (value as RewrittenSystem);
  const reloaderOf =
    (workload: Workload): LoadedCode["reload"] =>
    (isRewritten, seed) => {
      const copy = evaluate(seed);
      const require = (path: string): Module => copy(path).require?.() ?? {};
      const requireDefault = (path: string): unknown => {
        const value = defaultOf(require(path));
        if (value === undefined) throw new Error("A module awaits at its top level.");
        return value;
      };
      const rewritten = isRewritten ? select(requireDefault(rewrittenModule)) : undefined;
      const own = runModule === undefined ? undefined : (requireDefault(runModule) as SystemDefinition);
      return { system: reloadWorkload(workload, spec, roleModules.map(require), own), rewritten };
    };
  const hasEntries = isolatedFieldsOf(spec.schema).length > 0;
  const workloads = workloadsOf(spec, modules, declared).map((workload) => {
    // Loading takes longer than a short run does. But only separate copies can refute that entries are isolated.
    const reload = hasEntries || workload.name === "long" ? reloaderOf(workload) : undefined;
    const code: LoadedCode = { cover: counter.cover, reload, sharedPackages };
    return { name: workload.name, system: { ...workload.system, code } };
  });
  const loadRewritten = async (): Promise<RewrittenSystem> => select(defaultOf(await load(rewrittenModule)));
  return { workloads, loadRewritten, counter };
}
