/**
 * `riven/runtime` for `require` and for bundlers, with everything imported at once. There, `import()` fails in Jest,
 * gives tsx a second copy of the runtime, and makes Rollup split the bundle.
 */
import "../embedded/allParts.ts";
import * as client from "../tcp/process/connect.ts";
import * as server from "./server.ts";
import * as service from "../threads/service.ts";
import * as threads from "../threads/startThreads.ts";
import { DEFERRED } from "./deferred.ts";

DEFERRED.client.module = client;
DEFERRED.server.module = server;
DEFERRED.service.module = service;
DEFERRED.threads.module = threads;

export * from "./index.ts";
