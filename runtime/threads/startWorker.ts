/** Creates a worker thread. After an edit, one can load the application's modules while the service is being proved. */
import { Worker } from "node:worker_threads";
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

/** Without `execArgv`, a worker has all flags of the application: its loaders, its conditions and its permissions. */
function createWorker(workerData: object, transferList: WorkerSetup["reports"][]): Worker {
  return new Worker(loaderOfProgram(), { workerData, transferList, env: environmentOfThread() });
}
