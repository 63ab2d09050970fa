/**
 * While a worker loads its modules, they get the environment in which the application has loaded its own. A variable that
 * dotenv has set since then is thus absent on both sides, and a module's write is not made again in the shared environment.
 * A worker's program imports this before any module of the author.
 */
import { syncBuiltinESMExports } from "node:module";
import { workerData } from "node:worker_threads";
import type { WorkerSetup } from "./workerProtocol.ts";

const live = process.env;
let seen = (workerData as { readonly riven: WorkerSetup }).riven.environment;

// A module may keep `process.env` in a constant, so the object stays the same afterwards.
process.env = new Proxy<NodeJS.ProcessEnv>(
  {},
  {
    get: (_, name): unknown => Reflect.get(seen, name),
    set: (_, name, value) => Reflect.set(seen, name, String(value)),
    has: (_, name) => Reflect.has(seen, name),
    deleteProperty: (_, name) => Reflect.deleteProperty(seen, name),
    ownKeys: () => Object.keys(seen),
    getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(seen, name),
  },
);
syncBuiltinESMExports();

export function endReplay(): void {
  seen = live;
}
