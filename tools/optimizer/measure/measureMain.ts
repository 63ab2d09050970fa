/** The measuring process. It reads a job from standard input, and writes the answer to file descriptor 3. */
import { writeFileSync } from "node:fs";
import { json } from "node:stream/consumers";
import { deploy, type RewrittenSystem, type SystemDefinition } from "../../../runtime/index.ts";
import { defaultOf, type ImportModule } from "../../cluster/supervisor/childProgram.ts";
import { generateSystem } from "../../workload/generateSystem.ts";
import { calibrate } from "./calibrate.ts";
import type { Answer, Job, Results, Workload } from "./measurements.ts";
import { record, replay } from "./recordAndReplay.ts";
import { Stalled } from "./steadyRun.ts";
import { takeProfile } from "./takeProfile.ts";

export async function runMeasurement(importModule: ImportModule): Promise<void> {
  // A handler that logs would do so thousands of times.
  for (const method of ["log", "info", "debug", "warn", "error", "trace"] as const) console[method] = () => undefined;
  const answer: Answer = await perform((await json(process.stdin)) as Job, importModule).then(
    (result) => ({ result }),
    (error: unknown) => ({
      error: error instanceof Error ? error.message : String(error),
      isStalled: error instanceof Stalled,
    }),
  );
  writeFileSync(3, JSON.stringify(answer));
  // The author's modules may have left timers or sockets open.
  process.exit(0);
}

async function perform(job: Job, importModule: ImportModule): Promise<Results[Job["kind"]]> {
  const system = await loadSystem(job.workload, importModule);
  const path = job.kind === "profile" ? undefined : job.rewrittenModule;
  const rewritten = path === undefined ? undefined : (defaultOf(await importModule(path)) as RewrittenSystem);
  const deployment = deploy(system, { rewritten, clients: job.workload.clients });
  switch (job.kind) {
    case "profile":
      return {
        ...takeProfile(deployment, job.workload.variants),
        calibration: await calibrate(),
        hasGeneratedClients: system.generated !== undefined,
      };
    case "record":
      record(deployment, job.load, job.components);
      return null;
    case "replay":
      return replay(deployment, job.file);
  }
}

/** Loads the declared system. Clients are generated if there is none, or if it has no driver. */
async function loadSystem(
  { spec, roleModules, systemModule }: Workload,
  importModule: ImportModule,
): Promise<SystemDefinition> {
  const declared = systemModule === undefined ? undefined : defaultOf(await importModule(systemModule));
  if (systemModule !== undefined && !isSystem(declared)) throw new Error("Its default export is not a system.");
  if (isSystem(declared) && declared.clients !== undefined) return { ...declared, schema: spec.schema };
  const modules: object[] = [];
  for (const path of roleModules) modules.push(await importModule(path));
  return generateSystem(spec, modules, "load", isSystem(declared) ? declared : undefined);
}

function isSystem(value: unknown): value is SystemDefinition {
  return typeof value === "object" && value !== null && "roles" in value && "name" in value;
}
