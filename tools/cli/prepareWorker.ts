/**
 * The process that `service` and `start` run when their workers have no current program; see
 * runtime/threads/workerProgram.ts. Its argument is a `ProgramJob`. It writes progress to standard error, and the reason
 * for a failure to standard output.
 */
import { dirname, relative } from "node:path";
import { findUp, withAncestors } from "../../decorators/manifest.ts";
import { cacheWorker, isBuilt } from "../../plugin/link/cacheWorker.ts";
import { findSources } from "../../plugin/loader/findSources.ts";
import { describeMissingBuild, findGenerated, isTypeScript, type ProgramJob } from "../../runtime/threads/index.ts";
import { tuneV8ForShortRuns } from "../tuneV8.ts";

try {
  await prepare(JSON.parse(process.argv[2] ?? "") as ProgramJob);
} catch (error) {
  process.stdout.write(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
}

async function prepare(job: ProgramJob): Promise<void> {
  const { modules, content, build, sources, outfile } = job;
  const [first = ""] = modules;
  let hasChecked = false;
  const link = (mustBeAnalysed: boolean): Promise<boolean> => {
    const rewritten = findIndex(first, content);
    if (content !== "roles" && rewritten === undefined) throw new Error(describeMissingBuild(first));
    const folder = isTypeScript(first) ? dirname(rewritten === undefined ? first : dirname(rewritten)) : sources;
    const checkApplication = async (): Promise<readonly string[]> => {
      if (folder === undefined) return [];
      if (!hasChecked) (await import("./buildService.ts")).requireSharedSettings(folder);
      return findSources(dirname(findUp("package.json", folder) ?? first));
    };
    return cacheWorker({ roles: modules, rewritten, build, sources }, job, mustBeAnalysed, checkApplication);
  };
  if (content === "service" && isTypeScript(first)) {
    const index = findIndex(first, content);
    if (index !== undefined && isBuilt(first, dirname(index), dirname(outfile)) && (await link(true))) return;
    process.stderr.write(`Building and verifying ${relative("", first)}. That is needed once after each edit.\n`);
    tuneV8ForShortRuns();
    const { buildService } = await import("./buildService.ts");
    buildService(first);
    hasChecked = true;
  }
  await link(false);
}

function findIndex(module: string, content: ProgramJob["content"]): string | undefined {
  if (content === "roles") return undefined;
  const folders = content === "service" ? [dirname(module)] : withAncestors(dirname(module));
  return folders.flatMap((folder) => findGenerated(folder, "index", module) ?? [])[0];
}
