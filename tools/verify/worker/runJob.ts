/** Loads a protocol and its unwritten output, and verifies one against the other within a budget of steps. */
import { pathToFileURL } from "node:url";
import type { RewrittenSystem, RoutingTable } from "../../../runtime/index.ts";
import { bundleModules } from "../../../plugin/link/link.ts";
import { defaultOf } from "../../cluster/importedModule.ts";
import type { VerificationJob, VerificationReport } from "./job.ts";
import type { Program } from "./loadProgram.ts";
import { openProgram } from "./openProgram.ts";
import { loadInOtherEnvironments } from "./routingStability.ts";
import { verifyProgram } from "./verifyProgram.ts";

/** @param outfile The path at which the modules are bundled. */
export async function runJob(job: VerificationJob, outfile: string): Promise<VerificationReport> {
  const { rewrittenModule, tsconfig, overlay } = job;
  const inputs: string[] = [];

  const open = async (run: string | undefined): Promise<Program> => {
    const program = await openProgram({ ...job, runModule: run }, outfile, (file) => import(pathToFileURL(file).href));
    inputs.push(...program.inputs);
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

  const report = await verifyProgram(job, {
    open,
    // Node evaluates an installed package only once, so bundle packages too, unless that makes them fail to load.
    reloadRouting: () => reloadRouting(true).catch(() => reloadRouting(false)),
  });
  return { ...report, inputs: [...new Set(inputs)] };
}
