/** The measuring process. It receives one job from its parent, and exits when the parent disconnects. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  deploy,
  type Deployment,
  type Program,
  type RewrittenSystem,
  type SystemDefinition,
} from "../../../runtime/index.ts";
import { defaultOf, systemIn, type ImportModule } from "../../cluster/importedModule.ts";
import { errorText } from "../../errorText.ts";
import { generateSystem } from "../../simulator/workload/generateSystem.ts";
import { calibrate } from "./calibrate.ts";
import { callDirectly, callOnThreads, recordCalls, timeMethods } from "./calls.ts";
import { nodeOn } from "./cores.ts";
import type { Configuration, Job, Report, Results, Workload } from "./measurements.ts";
import { findBusiest, record } from "./record.ts";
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
    const deployed = (): Deployment => deploy(system, { rewritten, partitions, clients: job.workload.clients });
    if (job.kind === "standIn") standIn(deployed(), job);
    else report({ result: await perform(job, { system, rewritten }, deployed) });
  } catch (error) {
    reportError(error);
  }
}

async function perform(job: Job, program: Program, deployed: () => Deployment): Promise<Results[Job["kind"]]> {
  switch (job.kind) {
    // These run classes that the loader has not bound, which the runtime would not deploy.
    case "direct":
      return callDirectly(program.system, job, takeTurn);
    case "methods":
      return timeMethods(program.system, job.file);
    case "threads":
      return callOnThreads(program, job, takeTurn);
    case "profile":
      return {
        ...takeProfile(deployed(), job.workload),
        calibration: await calibrate(),
        hasGeneratedClients: program.system.generated !== undefined,
      };
    case "trial":
      return findBusiest(deployed());
    case "record":
      return record(deployed(), job, (progress) => report({ progress }));
    case "calls":
      return recordCalls(deployed(), job);
    case "replay":
      return replay(deployed(), job, { connect: await startStandIns(job), takeTurn });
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
  const declared = systemModule === undefined ? undefined : systemIn(await importModule(systemModule));
  if (declared?.clients !== undefined) return { ...declared, schema };
  if (generated === undefined) throw new Error("The system has no clients.");
  const modules = await Array.fromAsync(generated.modules, (path) => importModule(path));
  return generateSystem(generated.spec, modules, "load", declared);
}
