/**
 * While a worker loads its modules, they get the environment in which the application has loaded its own. A variable that
 * dotenv has set since then is thus absent on both sides, and a module's write is not made again in the shared environment.
 * A worker's program imports this before any module of the author.
 */
import { syncBuiltinESMExports } from "node:module";
import { workerData } from "node:worker_threads";
import type { WorkerSetup } from "./workerProtocol.ts";

const live = process.env;
const replayed = (workerData as { readonly riven: WorkerSetup }).riven.environment;

process.env = replayed;
syncBuiltinESMExports();

/** A module may have kept `process.env` in a constant, so that object follows the live one from here on. */
export function endReplay(): void {
  for (const name of Object.keys(replayed)) Reflect.deleteProperty(replayed, name);
  for (const name of Object.keys(live))
    Object.defineProperty(replayed, name, {
      get: () => live[name],
      set: (text: string) => void (live[name] = text),
      enumerable: true,
    });
  Object.setPrototypeOf(replayed, live);
  process.env = live;
  syncBuiltinESMExports();
}
