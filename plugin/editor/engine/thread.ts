/** The analysis thread. It handles requests and edits one at a time, in order. */
import { parentPort, workerData } from "node:worker_threads";
import { Assistant } from "./assistant.ts";
import type { ThreadResponse, ThreadRequest, ThreadData } from "./analysisThread.ts";

/** Thrown to cancel an analysis whose sources have changed since it started. */
class Obsolete extends Error {}

const { editsSent } = workerData as ThreadData;
let editsReceived = 0;

const assistant = new Assistant(() => {
  if (Atomics.load(editsSent, 0) !== editsReceived) throw new Obsolete();
});

parentPort?.on("message", (request: ThreadRequest) => {
  if (request.isEdit) editsReceived += 1;
  parentPort?.postMessage(answer(request));
});

function answer({ id, call }: ThreadRequest): ThreadResponse {
  try {
    return { id, value: perform(call) };
  } catch (error) {
    if (error instanceof Obsolete) return { id, value: undefined };
    assistant.reset();
    return { id, error: error instanceof Error ? (error.stack ?? error.message) : String(error) };
  }
}

function perform([method, ...args]: ThreadRequest["call"]): unknown {
  // The caller type-checks the arguments against the method, but the types are lost between threads.
  return (assistant[method] as (...all: readonly unknown[]) => unknown)(...args);
}
