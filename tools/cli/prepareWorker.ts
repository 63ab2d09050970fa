/**
 * The process that `service` and `start` run when they have nothing current for their workers; see
 * runtime/threads/workerProgram.ts. Its argument is a `ProgramJob`. It writes progress to standard error, and the reason
 * for a failure to standard output.
 */
import { existsSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { readManifest } from "../../decorators/manifest.ts";
import { cacheWorker, isBuilt, keepWorker } from "../../plugin/link/cacheWorker.ts";
import { applicationAround, isAmongTests, isChecked } from "../../plugin/link/checkedApplication.ts";
import { OUTPUT_FOLDER } from "../../plugin/loader/findSources.ts";
import {
  describeMissingBuild,
  findGenerated,
  findRewrite,
  isTypeScript,
  PROVED_MODULES,
  type ProgramJob,
} from "../../runtime/threads/index.ts";

try {
  await prepare(JSON.parse(process.argv[2] ?? "") as ProgramJob);
  // The application is waiting, and an orderly end would first free the compiler's heap.
  process.stderr.write("", () => process.exit());
} catch (error) {
  process.stdout.write(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
}

async function prepare(job: ProgramJob): Promise<void> {
  const [first = ""] = job.modules;
  if (job.content !== "service" || !isTypeScript(first)) {
    await prepareBuild(job, "any");
    return;
  }
  const [folder, cache] = [dirname(first), dirname(job.outfile)];
  const proved = existsSync(join(cache, PROVED_MODULES.module)) ? job.name : undefined;
  if (await keepWorker(cache, folder, () => requireFittingApplication(folder, proved), job.handlers)) return;
  const built = findGenerated(folder, "service", first);
  if (built !== undefined && isBuilt(first, dirname(built), cache) && (await prepareBuild(job, "same"))) return;
  if (await prepareProof(job)) return;
  process.stderr.write(`Building and verifying ${relative("", first)}. That is needed once after each edit.\n`);
  (await import("./buildService.ts")).buildService(first);
  await prepareBuild(job, "new");
}

/**
 * Prepares the workers of a build, and returns whether it has.
 *
 * @param build With `same`, it must have seen each source of the program. A `new` one has also checked the application.
 */
function prepareBuild(job: ProgramJob, build: "any" | "same" | "new"): Promise<boolean> {
  const { modules: roles, content, name, sources } = job;
  const [first = ""] = roles;
  const isPlain = isTypeScript(first) ? listsAsPlain(first, name) : job.isPlain;
  const wanted = content === "service" && isPlain ? "service" : "index";
  const ofSystem = content === "rewrite" ? findRewrite(first) : undefined;
  const generated = content === "service" ? findGenerated(dirname(first), wanted, first) : ofSystem;
  if (content !== "roles" && generated === undefined) throw new Error(describeMissingBuild(first));
  const folder = isTypeScript(first) ? dirname(generated === undefined ? first : dirname(generated)) : sources;
  const checkApplication = async (): Promise<readonly string[]> => {
    if (folder === undefined) return [];
    if (build !== "new") await requireFittingApplication(folder);
    return applicationAround(folder);
  };
  const plain = wanted === "service" && generated !== undefined ? { module: generated, name } : undefined;
  const modules = { roles, rewritten: plain === undefined ? generated : undefined, plain, build: job.build, sources };
  const companions = { [PROVED_MODULES.module]: undefined, [PROVED_MODULES.commonjs]: undefined };
  const options = { ...job, mustBeAnalysed: build === "same", hasCallers: hasCallers(job), checkApplication };
  return cacheWorker(modules, { ...options, companions });
}

/**
 * Proves a service and prepares its workers, and returns whether it runs plain. This writes only to the cache. A watcher
 * would take a change of `rewritten/` for another edit, and restart again.
 */
async function prepareProof(job: ProgramJob): Promise<boolean> {
  const begun = Date.now();
  const { modules: roles, name } = job;
  const [first = ""] = roles;
  const plain = { module: join(dirname(first), "riven-service.mts"), name };
  const modules = { roles, rewritten: undefined, plain };
  const proved = (await import("./proveService.ts")).proveService(first, name);
  if (proved === undefined) return false;
  const { module, commonjs, inputs } = proved;
  return await cacheWorker(modules, {
    ...job,
    mustBeAnalysed: false,
    hasCallers: hasCallers(job),
    checkApplication: () => Promise.resolve(applicationAround(dirname(first))),
    proof: { begun, inputs, text: module },
    companions: { [PROVED_MODULES.module]: module, [PROVED_MODULES.commonjs]: commonjs },
  });
}

/** Loads the compiler only if no build has checked the application as it is now. */
async function requireFittingApplication(folder: string, service?: string): Promise<void> {
  if (!isChecked(folder)) (await import("./proveService.ts")).requireFittingApplication(folder, service);
}

/** Only tests call a service that lies among the tests. */
function hasCallers({ content, modules: [first = ""] }: ProgramJob): boolean {
  return content === "service" && !isAmongTests(first);
}

function listsAsPlain(module: string, service: string): boolean {
  return readManifest(join(dirname(module), OUTPUT_FOLDER))?.plain?.includes(service) === true;
}
