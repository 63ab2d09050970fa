import type { ChildProcess } from "node:child_process";
import { once } from "node:events";

export const KEYS = 6400;
export const VALUE = "sixteen bytes...";

/** A replicated store whose servers run on this machine. */
export interface Store {
  readonly servers: readonly ChildProcess[];
  /** Resolves when a majority has the put on disk, and it has been applied. */
  readonly put: (key: string) => Promise<void>;
  readonly close: () => Promise<void>;
}

export async function stopAll(servers: readonly ChildProcess[]): Promise<void> {
  const running = servers.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
  await Promise.all(running.map((server) => (server.kill("SIGKILL"), once(server, "exit"))));
}
