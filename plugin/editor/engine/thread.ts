/** The analysis thread. It handles requests and edits one at a time, in order. */
import { parentPort, workerData } from "node:worker_threads";
import { Assistant } from "./assistant.ts";
import type { Answer, Asked, ThreadData } from "./analysisThread.ts";
import { Obsolete } from "./obsolete.ts";

const { editsSent } = workerData as ThreadData;
let editsTaken = 0;

const assistant = new Assistant(() => {
  if (Atomics.load(editsSent, 0) !== editsTaken) throw new Obsolete();
});

parentPort?.on("message", (asked: Asked) => {
  if (asked.isEdit) editsTaken += 1;
  parentPort?.postMessage(answer(asked));
});

function answer({ id, ask }: Asked): Answer {
  try {
    return { id, value: perform(ask) };
  } catch (error) {
    if (error instanceof Obsolete) return { id, isObsolete: true };
    assistant.reset();
    return { id, error: error instanceof Error ? (error.stack ?? error.message) : String(error) };
  }
}

function perform([method, ...args]: Asked["ask"]): unknown {
  // The caller type-checks the arguments against the method, but the types are lost between threads.
  return (assistant[method] as (...all: readonly unknown[]) => unknown).apply(assistant, args);
}
