/** The analysis thread's entry point in the published package. It runs the bundle of `thread.ts` from a code cache. */
import { fileURLToPath } from "node:url";
import { setFlagsFromString } from "node:v8";
import { parentPort } from "node:worker_threads";
import type { ThreadRequest } from "./analysisThread.ts";
import { CodeCache } from "./codeCache.ts";

/** Delays saving the cache until the editor's initial requests are likely to be over. */
const SAVE_AFTER_MILLISECONDS = 2_000;

// Every edit calls the same functions, but V8 would discard their bytecode during the pauses between edits.
setFlagsFromString("--no-flush-bytecode");

const cache = new CodeCache(fileURLToPath(new URL("./code.v8cache", import.meta.url)));
cache.load(fileURLToPath(new URL("./thread.cjs", import.meta.url)));

// This listener runs after the thread's own, so the first request has already been answered.
const answered = ({ isEdit }: ThreadRequest): void => {
  if (isEdit) return;
  parentPort?.off("message", answered);
  setTimeout(() => {
    cache.save();
  }, SAVE_AFTER_MILLISECONDS);
};
parentPort?.on("message", answered);
