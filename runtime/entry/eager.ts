/**
 * `riven/runtime` for `require` and for bundlers, with everything imported at once. There, `import()` fails in Jest,
 * gives tsx a second copy of the runtime, and makes Rollup split the bundle.
 */
import * as spans from "../batches/spans.ts";
import { CALLER_PARTS } from "../embedded/callerParts.ts";
import * as thisThread from "../embedded/start.ts";
import * as storage from "../embedded/storage.ts";
import * as ports from "../parts/async/ports.ts";
import * as barriers from "../parts/coordination/barriers/clientBarriers.ts";
import * as client from "../tcp/process/connect.ts";
import * as server from "./server.ts";
import * as causes from "../threads/causeTable.ts";
import * as clusterService from "../threads/clusterService.ts";
import * as testThread from "../threads/embedOnThisThread.ts";
import * as hostedService from "../threads/hostedService.ts";
import * as directLink from "../threads/plain/directLink.ts";
import * as directory from "../threads/plain/holdDirectory.ts";
import * as plainService from "../threads/plain/startPlain.ts";
import * as service from "../threads/service.ts";
import * as threads from "../threads/startThreads.ts";
import { DEFERRED } from "./deferred.ts";

DEFERRED.client.module = client;
DEFERRED.clusterService.module = clusterService;
DEFERRED.server.module = server;
DEFERRED.service.module = service;
DEFERRED.thisThread.module = thisThread;
DEFERRED.threads.module = threads;
CALLER_PARTS.barriers.module = barriers;
CALLER_PARTS.ports.module = ports;
CALLER_PARTS.spans.module = spans;
CALLER_PARTS.storage.module = storage;
service.SERVICE_KINDS.hosted.module = hostedService;
service.SERVICE_KINDS.plain.module = plainService;
plainService.DIRECTORY.module = directory;
plainService.DIRECT_LINK.module = directLink;
threads.CAUSES.module = causes;
threads.THIS_THREAD.module = testThread;

export * from "./index.ts";
