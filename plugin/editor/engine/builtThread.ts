/** The analysis thread's entry point in the published package. It runs `thread.ts` from the compiler's bundle. */
import { setFlagsFromString } from "node:v8";
import { parentPort } from "node:worker_threads";
import type { ThreadRequest } from "./analysisThread.ts";

/** Delays saving the cache until the editor's initial requests are likely to be over. */
const SAVE_AFTER_MILLISECONDS = 2_000;

// Every edit calls the same functions, but V8 would discard their bytecode during the pauses between edits.
setFlagsFromString("--no-flush-bytecode");

// The code cache depends on the flags, so the bundle loads after they are set.
const { loadBundle, saveCodeCache } = await import("../../bundle/loadBundle.ts");
loadBundle("plugin/editor/engine/thread");

// This listener runs after the thread's own, so the first request has already been answered.
const answered = ({ isEdit }: ThreadRequest): void => {
  if (isEdit) return;
  parentPort?.off("message", answered);
  setTimeout(saveCodeCache, SAVE_AFTER_MILLISECONDS);
};
parentPort?.on("message", answered);
