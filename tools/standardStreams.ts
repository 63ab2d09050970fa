/** Keeps the readers of standard output and standard error from ending a command, or from holding up a server. */
import { setTimeout as elapse } from "node:timers/promises";

/** How long a stopped server waits for the reader of its log. */
const FLUSH_MILLISECONDS = 1000;

export function rethrowUnlessClosed(error: NodeJS.ErrnoException): void {
  if (error.code !== "EPIPE") throw error;
}

/** A reader such as `head` may close its pipe early. The command still finishes, so that it leaves no partial output. */
export function ignoreClosedPipes(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on("error", rethrowUnlessClosed);
}

/** Waits until all output has been written, which for a server is only worth a second. */
export async function flushOutput(isServer: boolean): Promise<void> {
  const streams = [process.stdout, process.stderr];
  const flushed = Promise.all(streams.map((stream) => new Promise((done) => stream.write("", done))));
  await (isServer ? Promise.race([flushed, elapse(FLUSH_MILLISECONDS)]) : flushed);
}
