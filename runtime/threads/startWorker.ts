/** Creates a worker thread. After an edit, one can load the application's modules while the service is being proved. */
import { Worker, type WorkerOptions } from "node:worker_threads";
import { splitPreloads } from "../../decorators/nodeOptions.ts";
import { environmentOfThread } from "./environment.ts";
import { loaderOfProgram, type ApplicationModules, type ThreadProgram } from "./threadProgram.ts";
import type { WorkerSetup } from "./workerProtocol.ts";

/** The threads of a program that have begun to load, and that wait for their setup. */
export const earlyWorkers = new WeakMap<ApplicationModules, Set<Worker>>();

export function startWorker(program: ThreadProgram, setup: WorkerSetup): Worker {
  const workerData = { riven: setup, program };
  const transferList = [setup.reports, ...setup.ports.filter((port) => port !== undefined)];
  const waiting = earlyWorkers.get(program as ApplicationModules);
  const [early] = waiting ?? [];
  if (early === undefined) return createWorker(workerData, transferList);
  waiting?.delete(early);
  early.postMessage(workerData, transferList);
  return early;
}

/** A thread that fails leaves the set. Its successor then fails in the same way, where the failure is reported. */
export function startEarly(program: ApplicationModules, environment: NodeJS.ProcessEnv, count: number): Set<Worker> {
  const waiting = new Set<Worker>();
  while (waiting.size < count) {
    const worker = createWorker({ riven: { environment }, program, isEarly: true }, []);
    for (const event of ["error", "exit"]) worker.once(event, () => waiting.delete(worker));
    worker.unref();
    waiting.add(worker);
  }
  return waiting;
}

/**
 * A worker has the arguments and the flags of the application: its loaders, its conditions and its permissions. It runs the
 * preloads by itself, because they must not write to the environment that it shares with the application.
 */
function createWorker(data: object, transferList: WorkerSetup["reports"][]): Worker {
  const preloads = splitPreloads(process.execArgv);
  // With the path of the main script, a module could take itself for that script.
  const [workerData, argv] = [{ ...data, preloads }, ["[worker]", ...process.argv.slice(2)]];
  const options: WorkerOptions = { workerData, argv, transferList, env: environmentOfThread() };
  const create = (flags?: readonly string[]): Worker =>
    new Worker(loaderOfProgram(), { ...options, ...(flags && { execArgv: [...flags] }) });
  try {
    return create(preloads?.others);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== "ERR_WORKER_INVALID_EXEC_ARGV") throw error;
    // Flags of the whole process apply to a worker anyway. Node names them only here.
    return create(preloads?.others.filter((flag) => !`${message},`.includes(` ${flag},`)));
  }
}
