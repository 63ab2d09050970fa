/** The entry of a worker that hosts roles from the application's own modules. */
import { runWorker } from "../../runtime/threads/runWorker.ts";
import type { RewrittenSystem } from "../../runtime/entry/index.ts";
import { WORKER_PARTS } from "../../runtime/threads/workerParts.ts";
import { importApplication } from "./importApplication.ts";

const { modules, built } = await importApplication();
await runWorker({ modules, rewritten: built as RewrittenSystem | undefined, parts: WORKER_PARTS });
