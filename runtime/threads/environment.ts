/** Chooses the `process.env` of a worker. */
import { SHARE_ENV } from "node:worker_threads";

/** @param isShared Only where calls read it, because a module that sets a variable would do so again in each thread. */
export function environmentOfThread(isShared: boolean): typeof SHARE_ENV | NodeJS.ProcessEnv {
  // A test runner replaces `process.env`, and Node would share or copy the original.
  return isShared && isNative(process.env) ? SHARE_ENV : { ...process.env };
}

const PROBE = "riven probe";

/** Node's own object refuses a property without a value. */
function isNative(environment: object): boolean {
  try {
    Object.defineProperty(environment, PROBE, { configurable: true });
  } catch {
    return true;
  }
  Reflect.deleteProperty(environment, PROBE);
  return false;
}
