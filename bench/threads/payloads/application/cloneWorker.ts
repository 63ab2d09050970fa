/** Answers each batch of calls with one `postMessage`. For a large call, that is structured clone and nothing else. */
import { parentPort } from "node:worker_threads";
import { Echo } from "./echo.ts";

export type Task = readonly [method: keyof Echo, key: string, value: unknown];

const echo = new Echo();

parentPort?.on("message", (tasks: readonly Task[]) =>
  parentPort?.postMessage(tasks.map(([method, key, value]) => echo[method](key, value as never))),
);
