/**
 * Links the program of a plain service on another core, while this thread proves the service again. The link needs the
 * module that the proof generates. An edit inside a method seldom changes that, so the previous one serves as a guess.
 */
import { once } from "node:events";
import { extname } from "node:path";
import { MessageChannel, Worker } from "node:worker_threads";
import type { LinkedProgram } from "../../plugin/link/link.ts";
import type { linkWorker } from "../../plugin/link/linkWorker.ts";

export interface EarlyLink extends AsyncDisposable {
  /** Resolves to undefined after a failure, which the ordinary link then reports if the proof has not. */
  readonly program: Promise<LinkedProgram | undefined>;
}

export function linkEarly(...operands: Parameters<typeof linkWorker>): EarlyLink {
  // Under `--watch`, Node posts messages of its own to a worker's parent.
  const { port1, port2: port } = new MessageChannel();
  const entry = new URL(`linkThread${extname(import.meta.url)}`, import.meta.url);
  const thread = new Worker(entry, { workerData: { operands, port }, transferList: [port] });
  const linked = once(port1, "message").then(([program]) => program as LinkedProgram);
  return {
    program: Promise.race([linked, once(thread, "error").then(() => undefined)]),
    async [Symbol.asyncDispose]() {
      await thread.terminate();
    },
  };
}
