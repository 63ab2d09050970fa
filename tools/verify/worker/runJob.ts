/** Loads a protocol and its unwritten output, and verifies one against the other within a budget of steps. */
import { pathToFileURL } from "node:url";
import type { RewrittenSystem, RoutingTable } from "../../../runtime/index.ts";
import { bundleModules } from "../../cluster/supervisor/bundleModules.ts";
import { defaultOf } from "../../cluster/supervisor/childProgram.ts";
import { findStartFailure, messageOf } from "../campaign/workloads.ts";
import type { VerificationJob, VerificationReport } from "./job.ts";
import { openProgram, type Program } from "./openProgram.ts";
import { withKeyComparison, loadInOtherEnvironments, type UnstableRoute } from "./routingStability.ts";
import { verifyWithinBudget } from "./verifyWithinBudget.ts";

/** @param outfile The path at which the modules are bundled. */
export async function runJob(job: VerificationJob, outfile: string): Promise<VerificationReport> {
  const { runModule, rewrittenModule, tsconfig, overlay } = job;
  const skipped: string[] = [];
  const inputs: string[] = [];
  const nothing = { workloads: [], runs: 0, steps: 0, unfinishedRuns: 0, caveats: [], skipped, inputs };

  const loadOriginal = async (run: string | undefined): Promise<Program> => {
    const program = await openProgram({ ...job, runModule: run }, outfile, (file) => import(pathToFileURL(file).href));
    inputs.push(...program.inputs);
    const failure = program.workloads[0] && findStartFailure(program.workloads[0].system, undefined);
    if (failure !== undefined) throw new Error(failure);
    return program;
  };
  const reloadRouting = async (withPackages: boolean): Promise<readonly RoutingTable[]> => {
    const entry = `export { default } from ${JSON.stringify(rewrittenModule)};`;
    inputs.push(...(await bundleModules({ entry, outfile, tsconfig, overlay, withPackages })));
    return loadInOtherEnvironments(async (copy) => {
      const url = `${pathToFileURL(outfile).href}?${String(withPackages)}${String(copy)}`;
      return (defaultOf((await import(url)) as object) as RewrittenSystem).routing;
    });
  };

  // A broken run.ts must not remove the check, so the defaults take its place.
  let original: Program | undefined;
  for (const run of new Set([runModule, undefined])) {
    original ??= await loadOriginal(run).catch((error: unknown) => {
      const subject = run === undefined ? "The protocol could not be started" : "run.ts could not be used";
      skipped.push(`${subject}: ${messageOf(error)}`);
      return undefined;
    });
  }
  if (original === undefined) return nothing;
  const { workloads, loadRewritten, counter } = original;

  let rewritten: RewrittenSystem;
  const unstable: UnstableRoute[] = [];
  try {
    const first = await loadRewritten();
    // Node evaluates an installed package only once, so bundle packages too, unless that makes them fail to load.
    const others = await reloadRouting(true).catch(() => reloadRouting(false));
    rewritten = { ...first, routing: withKeyComparison(first.routing, others, (route) => unstable.push(route)) };
  } catch (error) {
    return { ...nothing, brokenOutput: messageOf(error) };
  }
  const verified = verifyWithinBudget(workloads, rewritten, job);
  const [unstableRoute] = unstable;
  return {
    ...verified,
    ...(verified.reach && { reach: { ...verified.reach, branches: counter.branches } }),
    skipped: [...skipped, ...verified.skipped],
    inputs: [...new Set(inputs)],
    ...(unstableRoute && { unstableRoute }),
  };
}
