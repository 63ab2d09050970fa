/**
 * The analysis thread's entry point in the published package. It runs `thread.ts` from the editor bundle, with the
 * TypeScript that ts-morph includes.
 */
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { setFlagsFromString } from "node:v8";
import { parentPort } from "node:worker_threads";
import type { ThreadRequest } from "./analysisThread.ts";
import { CodeCache } from "./codeCache.ts";

interface Bundle {
  readonly answerInThread: (given: { readonly typescript: unknown }) => void;
}

/** Delays saving the cache until the editor's initial requests are likely to be over. */
const SAVE_AFTER_MILLISECONDS = 2_000;

// Every edit calls the same functions, but V8 would discard their bytecode during the pauses between edits.
setFlagsFromString("--no-flush-bytecode");

const cache = new CodeCache(fileURLToPath(new URL("./code.v8cache", import.meta.url)));
const typescript = cache.load(createRequire(import.meta.url).resolve("@ts-morph/common/dist/typescript.js"));
const bundle = cache.load(fileURLToPath(new URL("../tsserver/bundle.cjs", import.meta.url))) as Bundle;
bundle.answerInThread({ typescript });

// This listener runs after the thread's own, so the first request has already been answered.
const answered = ({ isEdit }: ThreadRequest): void => {
  if (isEdit) return;
  parentPort?.off("message", answered);
  setTimeout(() => {
    cache.save();
  }, SAVE_AFTER_MILLISECONDS);
};
parentPort?.on("message", answered);
