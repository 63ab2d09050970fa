/** The directory that holds a deployment's write-ahead logs: one for each instance that stores anything. */
import { resolve, sep } from "node:path";
import type { Deployment } from "../../../system/deployment.ts";
import { findOpaque } from "./findOpaque.ts";
import { lockDirectory, type DirectoryLock } from "../storage/directoryLock.ts";
import { finishExchange } from "../storage/exchange.ts";
import { diskFiles } from "../storage/fileOperations.ts";
import { describeLostLogs, describeProblems, inspectData, inspectOwnLogs, type LogReports } from "./inspectData.ts";
import { inspectedLogs } from "./inspectedLogs.ts";
import { checkLogPaths, logPath } from "../storage/instanceDirectory.ts";
import { hasHadMigration, layoutOf, readLayout, writeLayout, type Layout } from "../storage/layout.ts";
import { identifyLog, markLogs } from "../storage/logMark.ts";
import { DamagedLogError } from "../storage/readLog.ts";
import type { InstanceAddress } from "../../../wire/address.ts";
import { temporaryDirectory } from "../storage/temporaryDirectory.ts";
import { requireWholeSystem } from "../storage/processFile.ts";

export interface DataDirectory {
  readonly path: string;
  /**
   * Checks the data, and records that a run starts. Must be called before any instance opens its log.
   *
   * @param known See `inspectOwnLogs`. The other logs are read now.
   * @throws Error when a log is missing or damaged, or the data does not fit the deployment. The data is then unchanged.
   */
  claim(known?: LogReports): void;
  /**
   * Records which logs exist, so that a later start notices when one is gone or exchanged. Must be called after the
   * instances have opened their logs, and before they handle anything.
   *
   * @param stamp Replaces {@link Layout.stamp}.
   */
  recordLogs(stamp?: string): void;
  /**
   * Must be called before instances open their logs again during a run.
   *
   * @throws Error when one of these instances had a log, and would now start with an empty or a different one.
   */
  requireLogs(instances: readonly InstanceAddress[]): void;
  /** Unlocks the directory, or removes it if it is temporary. */
  release(): void;
}

/**
 * Locks and claims a data directory for a run on this thread. Without a path, it creates a temporary one.
 *
 * @param held The directory's lock, if the caller has it already. The caller then releases it after a failure.
 * @param isHost True if this process opens the logs itself, so that it need not replay them again.
 * @throws Error when another run uses the directory, or from {@link DataDirectory.claim}.
 */
export async function takeDataDirectory(
  deployment: Deployment,
  path: string | undefined,
  held?: DirectoryLock,
  isHost = false,
): Promise<DataDirectory> {
  const data = await holdDataDirectory(deployment, path, held);
  try {
    data.claim(isHost ? inspectOwnLogs(deployment, data.path, deployment.instances) : undefined);
    return data;
  } catch (error) {
    if (held === undefined) data.release();
    else forgetInspection(data.path);
    throw error;
  }
}

/** Locks a data directory like {@link takeDataDirectory}, and leaves the claim to the caller. */
export async function holdDataDirectory(
  deployment: Deployment,
  path: string | undefined,
  held?: DirectoryLock,
): Promise<DataDirectory> {
  if (path === undefined) {
    const isDurable = ({ role }: InstanceAddress): boolean =>
      deployment.roles.get(role)?.components.some(({ durable }) => durable.length > 0) === true;
    checkLogPaths(deployment.instances.filter(isDurable));
    const nothing = (): void => undefined;
    return { ...temporaryDirectory("riven-data-"), claim: nothing, recordLogs: nothing, requireLogs: nothing };
  }
  requireComparableTypes(deployment);
  const directory = resolve(path);
  if (held === undefined) requireWholeSystem(directory);
  diskFiles.makeDirectory(directory);
  const lock = held ?? (await lockDirectory(directory));
  try {
    finishExchange(diskFiles, directory);
  } catch (error) {
    if (held === undefined) lock.release();
    throw error;
  }
  let claimed: Claim | undefined;
  let isHeld = true;
  const requireClaim = (): Claim => {
    if (claimed === undefined) throw new Error(`The data in ${directory} is used before it has been checked.`);
    return claimed;
  };
  return {
    path: directory,
    claim: (known) => void (claimed = claimLayout(deployment, directory, known)),
    recordLogs: (stamp) => requireClaim().recordLogs(stamp),
    requireLogs: (instances) => requireClaim().requireLogs(instances),
    release: () => {
      if (isHeld) claimed?.recordEnds();
      isHeld = false;
      forgetInspection(directory);
      lock.release();
    },
  };
}

function forgetInspection(directory: string): void {
  for (const log of inspectedLogs.keys()) if (log.startsWith(directory + sep)) inspectedLogs.delete(log);
}

/** A later start could not notice a change to a type that the layout omits, or of which it records only the name. */
function requireComparableTypes(deployment: Deployment): void {
  for (const [role, { fields, definitions }] of Object.entries(layoutOf(deployment).types)) {
    const stored = Object.values(deployment.table.roles[role]?.components ?? {}).flatMap(({ durable = [] }) => durable);
    const unlisted = stored.find((field) => !Object.hasOwn(fields, field));
    if (unlisted !== undefined) {
      throw new Error(
        `The schema has no type for the durable field ${role}.${unlisted}. Declare the field in the role's own class, and run riven build.`,
      );
    }
    for (const [field, schema] of Object.entries(fields)) {
      const opaque = findOpaque(schema, definitions);
      if (opaque === undefined) continue;
      throw new Error(
        `The type of the durable field ${role}.${field} contains ${opaque}, which Riven cannot describe, so it could not ` +
          "detect a change to that type. Use an interface of plain data, and make sure that all of its imports resolve.",
      );
    }
  }
}

interface Claim extends Pick<DataDirectory, "recordLogs" | "requireLogs"> {
  /** Records where each log ends, so that a later start refuses a copy that was made during this run. */
  readonly recordEnds: () => void;
}

function claimLayout(deployment: Deployment, directory: string, known: LogReports | undefined): Claim {
  const stored = readLayout(directory);
  const refusal = stored && describeProblems(inspectData(deployment, directory, stored, known), deployment, directory);
  if (refusal !== undefined) throw new Error(refusal);
  let layout = stored ?? layoutOf(deployment);
  // Data that this version is the first to write has the new form already, and must never be converted.
  const { migration } = deployment.system;
  if (migration !== undefined && !hasHadMigration(layout, migration)) {
    layout = { ...layout, migrations: [...layout.migrations, { name: migration.name, digest: migration.digest }] };
  }
  const record = (next: Layout): void => {
    writeLayout(diskFiles, directory, next);
    layout = next;
  };
  // A manifest remembers one earlier id only, so the current ids must be recorded before any log is opened.
  const announceStart = (): void => record({ ...markLogs(directory, layout), starting: true });
  announceStart();
  return {
    recordLogs: (stamp = layout.stamp) =>
      record({ ...layoutOf(deployment, markLogs(directory, layout)), starting: false, stamp }),
    requireLogs: (instances) => {
      const lost = instances.flatMap((instance) => {
        const path = logPath(instance);
        const found = layout.logs.includes(path) ? identifyLog(directory, layout, path) : undefined;
        return found instanceof DamagedLogError ? [{ instance, text: found.message }] : [];
      });
      if (lost.length > 0) throw new Error(describeLostLogs(lost, deployment, directory));
      announceStart();
    },
    recordEnds: () => {
      try {
        record(markLogs(directory, layout));
      } catch {
        // The earlier marks remain valid, as they do after a crash, and the lock must still be released.
      }
    },
  };
}
