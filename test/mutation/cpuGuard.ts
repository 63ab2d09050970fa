/**
 * Interrupts computations that do not terminate. It measures CPU time rather than elapsed time, so a busy or suspended
 * machine does not cause false timeouts.
 */
import { Script } from "node:vm";
import { Worker } from "node:worker_threads";

/** The computation blocks this thread, so a worker watches it and interrupts the script with a signal. */
const WATCH = `
const { started, limit } = require("node:worker_threads").workerData;
setInterval(() => {
  const { user, system } = process.cpuUsage();
  if (started[0] === 0 || (user + system) / 1000 - started[0] < limit) return;
  started[0] = 0;
  process.kill(process.pid, "SIGINT");
}, 100);
`;

const guarded = globalThis as { rivenGuarded?: () => void };
const call = new Script("rivenGuarded()");

/** @param limit In milliseconds. */
export function cpuGuard(limit: number): (compute: () => void) => void {
  /** The process's CPU time when the computation began, or 0 when idle. */
  const started = new Float64Array(new SharedArrayBuffer(8));
  new Worker(WATCH, { eval: true, workerData: { started, limit } }).unref();
  return (compute) => {
    const { user, system } = process.cpuUsage();
    guarded.rivenGuarded = compute;
    started[0] = (user + system) / 1000;
    try {
      call.runInThisContext({ breakOnSigint: true });
    } finally {
      started[0] = 0;
    }
  };
}
