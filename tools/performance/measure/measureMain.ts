/** The measuring process. It receives one job from its parent, and exits when the parent disconnects. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { deploy, type Deployment, type RewrittenSystem, type SystemDefinition } from "../../../runtime/index.ts";
import { defaultOf, type ImportModule } from "../../cluster/importedModule.ts";
import { errorText } from "../../errorText.ts";
import { generateSystem } from "../../simulator/workload/generateSystem.ts";
import { calibrate } from "./calibrate.ts";
import { callDirectly, callOnThreads, recordCalls, timeMethods } from "./calls.ts";
import { nodeOn } from "./cores.ts";
import type { Configuration, Job, Report, Results, Workload } from "./measurements.ts";
import { record } from "./record.ts";
import { readTraffic } from "./recording.ts";
import { replay, type Partners } from "./replay.ts";
import { StandIns } from "./standIns.ts";
import { Stalled } from "./steadyRun.ts";
import { takeProfile } from "./takeProfile.ts";

type ReplayJob = Extract<Job, { readonly kind: "replay" }>;
/** The job that a replay gives to its own child. */
type StandInJob = Omit<ReplayJob, "kind"> & { readonly kind: "standIn" };

const AS_WRITTEN: Configuration = { rewrittenModule: undefined };

function report(message: Report): void {
  process.send?.(message);
}

function reportError(error: unknown): void {
  report({ error: errorText(error), isStalled: error instanceof Stalled });
}

export async function runMeasurement(importModule: ImportModule): Promise<void> {
  // A handler that logs would do so thousands of times.
  for (const method of ["log", "info", "debug", "warn", "error", "trace"] as const) console[method] = () => undefined;
  // The author's modules may leave timers or sockets open.
  process.on("disconnect", () => process.exit(0));
  const [job] = (await once(process, "message")) as [Job | StandInJob];
  try {
    const system = await loadSystem(job.workload, importModule);
    const { rewrittenModule: path, partitions } = "rewrittenModule" in job ? job : AS_WRITTEN;
    const rewritten = path === undefined ? undefined : (defaultOf(await importModule(path)) as RewrittenSystem);
    const { clients } = job.workload;
    switch (job.kind) {
      // These run classes that the loader has not bound, which the runtime would not deploy.
      case "direct":
        report({ result: await callDirectly(system, job, takeTurn) });
        break;
      case "methods":
        report({ result: await timeMethods(system, job.file) });
        break;
      case "threads":
        report({ result: await callOnThreads({ system, rewritten }, job, takeTurn) });
        break;
      case "standIn":
        standIn(deploy(system, { rewritten, partitions, clients }), job);
        break;
      default:
        report({ result: await perform(job, deploy(system, { rewritten, partitions, clients })) });
    }
  } catch (error) {
    reportError(error);
  }
}

async function perform(
  job: Exclude<Job, { readonly kind: "direct" | "methods" | "threads" }>,
  deployment: Deployment,
): Promise<Results[Job["kind"]]> {
  switch (job.kind) {
    case "profile":
      return {
        ...takeProfile(deployment, job.workload),
        calibration: await calibrate(),
        hasGeneratedClients: deployment.system.generated !== undefined,
      };
    case "record":
      return record(deployment, job, (progress) => report({ progress }));
    case "calls":
      return recordCalls(deployment, job);
    case "replay":
      return replay(deployment, job, { connect: await startStandIns(job), takeTurn });
  }
}

async function takeTurn(): Promise<void> {
  report({ wantsTurn: true });
  await once(process, "message");
}

/** Starts this program again, on the other core. */
async function startStandIns(job: ReplayJob): Promise<Partners["connect"]> {
  const child = spawn(...nodeOn(job.standInCore, process.argv.slice(1)), {
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
  child.on("exit", () => report({ error: "The process that stands in for its peers has ended.", isStalled: false }));
  const ask = async (message: StandInJob | number): Promise<void> => {
    child.send(message);
    const [answer] = (await once(child, "message")) as [Report];
    if ("error" in answer) throw new Error(answer.error);
  };
  await ask({ ...job, kind: "standIn" });
  return ask;
}

/** Plays the traffic once for each port that the parent sends. */
function standIn(deployment: Deployment, { file, tls }: StandInJob): void {
  const traffic = readTraffic(file);
  let standIns: StandIns | undefined;
  process.on("message", (port: number) => {
    standIns?.close();
    standIns = new StandIns(deployment, traffic, port, tls);
    standIns.connected().then(() => report({ progress: "connected" }), reportError);
  });
  report({ progress: "loaded" });
}

/** Loads the declared system. Clients are generated if there is none, or if it has no driver. */
async function loadSystem(
  { schema, generated, systemModule }: Workload,
  importModule: ImportModule,
): Promise<SystemDefinition> {
  const declared = systemModule === undefined ? undefined : defaultOf(await importModule(systemModule));
  if (systemModule !== undefined && !isSystem(declared)) throw new Error("Its default export is not a system.");
  if (isSystem(declared) && declared.clients !== undefined) return { ...declared, schema };
  if (generated === undefined) throw new Error("The system has no clients.");
  const modules: object[] = [];
  for (const path of generated.modules) modules.push(await importModule(path));
  return generateSystem(generated.spec, modules, "load", isSystem(declared) ? declared : undefined);
}

function isSystem(value: unknown): value is SystemDefinition {
  return typeof value === "object" && value !== null && "roles" in value && "name" in value;
}
