/** The directory in which a deployment keeps what has to survive: a log for each instance that stores anything. */
import type { Server } from "node:net";
import { join, resolve } from "node:path";
import type { Deployment } from "../deployment.ts";
import { lockDirectory } from "./directoryLock.ts";
import { finishExchange } from "./exchange.ts";
import { diskFiles } from "./fileOperations.ts";
import { describeLostLogs, describeProblems, inspectData } from "./inspectData.ts";
import { addressOfLog, findLogs, logPath } from "./instanceDirectory.ts";
import { layoutOf, readLayout, writeLayout } from "./layout.ts";
import { hasManifest } from "./logManifest.ts";
import type { InstanceAddress } from "../routing/address.ts";
import { temporaryDirectory } from "./temporaryDirectory.ts";

export interface DataDirectory {
  readonly path: string;
  /** What other processes that write here must hold. A temporary directory has no lock. */
  readonly lock: Server | undefined;
  /**
   * Records which logs exist, so that a later start notices when one is gone. Must be called after the instances have opened
   * their logs, and before they handle anything.
   */
  recordLogs(): void;
  /** @throws Error when one of these instances had a log, and would now start with an empty one. */
  requireLogs(instances: readonly InstanceAddress[]): void;
  /** Lets the next run have the directory; a temporary one is removed. */
  release(): void;
}

/**
 * Takes a directory for a run. Without a path it is a temporary one.
 *
 * @throws Error when another run uses it, a log is missing or damaged, or the data does not fit. Nothing is changed then.
 */
export async function takeDataDirectory(deployment: Deployment, path: string | undefined): Promise<DataDirectory> {
  if (path === undefined) {
    const nothing = (): void => undefined;
    return { ...temporaryDirectory("riven-data-"), lock: undefined, recordLogs: nothing, requireLogs: nothing };
  }
  const directory = resolve(path);
  diskFiles.makeDirectory(directory);
  const lock = await lockDirectory(directory);
  try {
    finishExchange(diskFiles, directory);
    return { path: directory, lock: lock.server, ...claimLayout(deployment, directory), release: () => lock.release() };
  } catch (error) {
    lock.release();
    throw error;
  }
}

function claimLayout(deployment: Deployment, directory: string): Pick<DataDirectory, "recordLogs" | "requireLogs"> {
  const stored = readLayout(directory);
  const refusal = stored && describeProblems(inspectData(deployment, directory, stored), deployment, directory);
  if (refusal !== undefined) throw new Error(refusal);
  let layout = layoutOf(deployment, stored);
  if (stored === undefined) writeLayout(diskFiles, directory, layout);
  return {
    recordLogs: () => {
      layout = { ...layout, logs: [...new Set([...layout.logs, ...findLogs(directory)])].sort() };
      writeLayout(diskFiles, directory, layout);
    },
    requireLogs: (instances) => {
      const lost = instances
        .map(logPath)
        .filter((log) => layout.logs.includes(log) && !hasManifest(join(directory, log)))
        .map((log) => ({ instance: addressOfLog(log), text: `${join(directory, log)} is missing or incomplete.` }));
      if (lost.length > 0) throw new Error(describeLostLogs(lost, directory));
    },
  };
}
