import { temporaryDirectory } from "../../runtime/parts/durable/storage/temporaryDirectory.ts";
import type { EmbeddedSystem, StartOptions } from "../../runtime/embedded/embeddedSystem.ts";
import { start as startOnThisThread } from "../../runtime/embedded/start.ts";

/** Starts a system that need not have a build. Without `data`, it stores in a directory that `stop` removes. */
export async function start(options: Omit<StartOptions, "threads">): Promise<EmbeddedSystem> {
  if (options.data !== undefined) return startOnThisThread(options);
  const directory = temporaryDirectory("riven-data-");
  const running = await startOnThisThread({ ...options, data: directory.path });
  return { ...running, stop: (how) => running.stop(how).finally(() => directory.release()) };
}
