/** Loads a protocol and its unwritten output, and verifies one against the other within a budget of steps. */
import { pathToFileURL } from "node:url";
import type { RewrittenSystem, RoutingTable, SystemDefinition } from "../../../runtime/index.ts";
import { bundleModules } from "../../cluster/supervisor/bundleModules.ts";
import { defaultOf } from "../../cluster/supervisor/childProgram.ts";
import { findStartFailure, messageOf, workloadsOf, type Workload } from "../campaign/workloads.ts";
import type { VerificationJob, VerificationReport } from "./job.ts";
import { withKeyComparison, loadInOtherEnvironments, type UnstableRoute } from "./routingStability.ts";
import { verifyWithinBudget } from "./verifyWithinBudget.ts";

/** Imports a module by path. Each loader evaluates the author's modules again. */
type Loader = (path: string) => Promise<{ readonly default?: unknown }>;

/** @param outfile The path at which the modules are bundled. */
export async function runJob(job: VerificationJob, outfile: string): Promise<VerificationReport> {
  const { spec, roleModules, runModule, rewrittenModule, tsconfig, overlay } = job;
  const skipped: string[] = [];
  const inputs: string[] = [];
  const outputErrors: string[] = [];
  const nothing = { workloads: [], runs: 0, steps: 0, unfinishedRuns: 0, caveats: [], skipped, inputs };

  const bundle = async (paths: readonly string[], withPackages = false): Promise<void> => {
    const imports = paths.map((path) => `${JSON.stringify(path)}: () => import(${JSON.stringify(path)})`);
    const entry = `const modules = { ${imports.join(", ")} };\nexport default (path) => modules[path]();`;
    inputs.push(...(await bundleModules({ entry, outfile, tsconfig, overlay, withPackages })));
  };
  let copies = 0;
  const open = async (): Promise<Loader> =>
    ((await import(`${pathToFileURL(outfile).href}?${String(copies++)}`)) as { readonly default: Loader }).default;

  const loadOriginal = async (run: string | undefined): Promise<readonly [Loader, readonly Workload[]]> => {
    const originals = [...roleModules, ...(run === undefined ? [] : [run])];
    await bundle([...originals, rewrittenModule]).catch(async (error: unknown) => {
      await bundle(originals); // throws if the original is at fault
      outputErrors.push(messageOf(error));
    });
    const load = await open();
    const declared = run === undefined ? undefined : defaultOf(await load(run));
    if (run !== undefined && !isSystem(declared)) throw new Error("Its default export is not a system.");
    const modules: object[] = [];
    for (const path of roleModules) modules.push(await load(path));
    const workloads = workloadsOf(spec, modules, declared as SystemDefinition | undefined);
    const failure = workloads[0] && findStartFailure(workloads[0].system, undefined);
    if (failure !== undefined) throw new Error(failure);
    return [load, workloads];
  };

  // A broken run.ts must not remove the check, so the defaults take its place.
  let original: readonly [Loader, readonly Workload[]] | undefined;
  for (const run of new Set([runModule, undefined])) {
    original ??= await loadOriginal(run).catch((error: unknown) => {
      const subject = run === undefined ? "The protocol could not be started" : "run.ts could not be used";
      skipped.push(`${subject}: ${messageOf(error)}`);
      return undefined;
    });
  }
  if (original === undefined) return nothing;
  if (outputErrors[0] !== undefined) return { ...nothing, brokenOutput: outputErrors[0] };
  const [load, workloads] = original;

  const loadRewritten = async (loader: Loader): Promise<RewrittenSystem> =>
    defaultOf(await loader(rewrittenModule)) as RewrittenSystem;
  let rewritten: RewrittenSystem;
  const unstable: UnstableRoute[] = [];
  try {
    const first = await loadRewritten(load);
    const reload = (): Promise<readonly RoutingTable[]> =>
      loadInOtherEnvironments(async () => (await loadRewritten(await open())).routing);
    // Node evaluates an installed package only once, so bundle packages too, unless that makes them fail to load.
    const others = await bundle([rewrittenModule], true)
      .then(reload)
      .catch(() => bundle([rewrittenModule]).then(reload));
    rewritten = { ...first, routing: withKeyComparison(first.routing, others, (route) => unstable.push(route)) };
  } catch (error) {
    return { ...nothing, brokenOutput: messageOf(error) };
  }
  const verified = verifyWithinBudget(workloads, rewritten, job);
  const [unstableRoute] = unstable;
  return {
    ...verified,
    skipped: [...skipped, ...verified.skipped],
    inputs: [...new Set(inputs)],
    ...(unstableRoute && { unstableRoute }),
  };
}

function isSystem(value: unknown): boolean {
  return typeof value === "object" && value !== null && "roles" in value && "name" in value;
}
