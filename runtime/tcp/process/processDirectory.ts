/** The data directory of one process of a cluster. It holds `process.json` beside the layout and the logs. */
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  objectOf,
  type ClusterFile,
  type ClusterProcess,
  STRING,
  BOOLEAN,
  listOf,
  recordOf,
} from "../cluster/clusterFile.ts";
import { HISTORY, SIGHTING, type History, type Sighting, type Testimony } from "../cluster/history.ts";
import { takeDataDirectory, type DataDirectory } from "../../parts/durable/durability/dataDirectory.ts";
import { findMismatch } from "../../schema/findMismatch.ts";
import { lockDirectory, type DirectoryLock } from "../../parts/durable/storage/directoryLock.ts";
import { diskFiles, parseJson, replaceFile } from "../../parts/durable/storage/fileOperations.ts";
import { findLogs } from "../../parts/durable/storage/instanceDirectory.ts";
import { LAYOUT_FILE, readLayout, type Layout } from "../../parts/durable/storage/layout.ts";
import type { Deployment } from "../../system/deployment.ts";
import type { DeployedInstance } from "../../wire/address.ts";
import { holdsProcesses, PREPARED_FILE, PROCESS_FILE } from "../../parts/durable/storage/processFile.ts";

/** The number of incarnations whose marks are kept. */
const LINEAGE = 256;

export interface ProcessRecord extends History {
  /** The cluster's id. */
  readonly cluster: string;
  readonly process: string;
  /** The instances whose state is in this directory. */
  readonly instances: readonly string[];
  /** The latest incarnation of each peer that this process has been connected to. */
  readonly seen?: { readonly [process: string]: Sighting } | undefined;
  /**
   * A peer that has found this directory to be an old copy. The process does not serve until that peer withdraws this.
   */
  readonly refusedBy?: string | undefined;
  /**
   * The values of `Layout.stamp` that belong with this file: two while an incarnation begins. The empty text means
   * none.
   */
  readonly stamps?: readonly string[] | undefined;
  /** True from the formatting until the process has first been connected to all of its siblings. */
  readonly isNew?: boolean | undefined;
  /** False until `riven admit` has formatted every process. */
  readonly admitted: boolean;
}

const RECORD = objectOf({
  cluster: STRING,
  process: STRING,
  instances: listOf(STRING),
  ...HISTORY,
  "seen?": recordOf(SIGHTING),
  "refusedBy?": STRING,
  "stamps?": listOf(STRING),
  "isNew?": BOOLEAN,
  admitted: BOOLEAN,
});

/**
 * Returns undefined if the directory has not been formatted.
 *
 * @throws Error when the file is damaged.
 */
export function readProcessRecord(directory: string): ProcessRecord | undefined {
  const file = join(directory, PROCESS_FILE);
  if (!existsSync(file)) return undefined;
  const record = parseJson(readFileSync(file, "utf8"));
  if (findMismatch(RECORD, record) === undefined) return record as ProcessRecord;
  throw new Error(`${file} is damaged. Nothing was changed. Restore the directory from a backup.`);
}

export function writeProcessRecord(directory: string, record: ProcessRecord): void {
  replaceFile(diskFiles, directory, PROCESS_FILE, `${JSON.stringify(record, null, 2)}\n`);
}

/** Returns what the process of a directory tells a peer. */
export function testimonyOf({ incarnation, lineage, generation, seen = {} }: ProcessRecord, peer: string): Testimony {
  return { incarnation, lineage, generation, recalls: Object.hasOwn(seen, peer) ? seen[peer] : undefined };
}

/** Describes a layout, and with it a set of logs, that comes from another directory or another time than the record. */
export function findStampProblem({ stamps, process }: ProcessRecord, { stamp = "" }: Layout): string | undefined {
  if (stamps === undefined || stamps.includes(stamp)) return undefined;
  return (
    `has a ${LAYOUT_FILE} and a ${PROCESS_FILE} that come from different directories or times. Nothing was changed. ` +
    `Restore the whole directory, or empty it and run riven admit ${process}.`
  );
}

export class ProcessDirectory {
  readonly path: string;
  readonly #deployment: Deployment;
  readonly #instances: readonly DeployedInstance[];
  readonly #blank: ProcessRecord;
  #record: ProcessRecord | undefined;
  #lock: DirectoryLock | undefined;
  #data: DataDirectory | undefined;

  constructor(
    path: string,
    deployment: Deployment,
    { id }: ClusterFile,
    process: ClusterProcess,
    instances: readonly DeployedInstance[],
  ) {
    this.path = resolve(path);
    this.#deployment = deployment;
    this.#instances = instances;
    this.#blank = { cluster: id, process: process.name, instances: process.instances, incarnation: 0, admitted: false };
  }

  /** Undefined while the directory is empty. */
  get record(): ProcessRecord | undefined {
    return this.#record;
  }

  /** @throws Error when the directory is in use, belongs to another process, or does not fit the deployment. */
  async open(): Promise<void> {
    diskFiles.makeDirectory(this.path);
    // Reading under the lock keeps out a process that is still stopping, and a data command.
    this.#lock = await lockDirectory(this.path);
    this.#record = readProcessRecord(this.path);
    const problem = this.#findProblem();
    if (problem !== undefined) throw new Error(`The data directory ${this.path} ${problem}`);
    if (this.#record !== undefined) await this.#take();
  }

  /** Prepares an empty directory, whose first incarnation will follow `incarnation`. */
  async format(incarnation: number, generation?: string): Promise<void> {
    if (this.#record === undefined) {
      rmSync(join(this.path, LAYOUT_FILE), { force: true }); // from an interrupted attempt
      await this.#take();
    }
    this.#write({
      ...this.#blank,
      isNew: true,
      generation,
      incarnation: Math.max(incarnation, this.#record?.incarnation ?? 0),
    });
  }

  /** Changes the record of a directory that is formatted and still locked. */
  update(changes: Partial<ProcessRecord>): void {
    if (this.#record !== undefined && this.#lock !== undefined) this.#write({ ...this.#record, ...changes });
  }

  /** Checks the logs before they are opened, and returns the next process incarnation once it is durable. */
  beginIncarnation(): number {
    const record = this.#record ?? this.#blank;
    this.#data?.requireLogs(this.#instances);
    const mark = randomBytes(6).toString("base64url");
    const lineage = [...(record.lineage ?? []), mark].slice(-LINEAGE);
    const stamps = [readLayout(this.path)?.stamp ?? "", mark];
    this.#write({ ...record, incarnation: record.incarnation + 1, lineage, stamps });
    return record.incarnation + 1;
  }

  /** Is called after the logs have been opened, and before anything is handled. */
  recordLogs(): void {
    const stamps = this.#record?.stamps?.slice(-1);
    this.#data?.recordLogs(stamps?.[0]);
    this.update({ stamps });
  }

  /** The logs of a new process do not mean that its node has run. */
  get isNew(): boolean {
    return this.#record?.isNew === true;
  }

  release(): void {
    (this.#data ?? this.#lock)?.release();
    this.#data = this.#lock = undefined;
  }

  async #take(): Promise<void> {
    this.#data = await takeDataDirectory(this.#deployment, this.path, this.#lock, true);
  }

  #write(record: ProcessRecord): void {
    writeProcessRecord(this.path, record);
    this.#record = record;
  }

  #findProblem(): string | undefined {
    const [record, expected] = [this.#record, this.#blank];
    if (existsSync(join(this.path, PREPARED_FILE)))
      return "was being replaced by riven migrate or restore. Run that command again.";
    if (record === undefined) {
      if (holdsProcesses(this.path))
        return `holds the directories of several processes. Nothing was changed. Name that of ${expected.process}.`;
      if (findLogs(this.path).length === 0) return undefined;
      return `has logs, but no ${PROCESS_FILE}. Nothing was changed. riven restore gives a cluster the data of a backup or of riven run.`;
    }
    if (record.cluster !== expected.cluster)
      return `belongs to the cluster with the id ${record.cluster}. Nothing was changed.`;
    if (record.process !== expected.process) return `belongs to the process ${record.process}. Nothing was changed.`;
    if (record.instances.toSorted().join() !== expected.instances.toSorted().join()) {
      return (
        `holds ${record.instances.join(", ") || "no instance"}, but the cluster file places ${expected.instances.join(", ")} here. ` +
        "Nothing was changed. riven migrate makes all data fit the file."
      );
    }
    const layout = existsSync(join(this.path, LAYOUT_FILE)) ? readLayout(this.path) : undefined;
    if (layout !== undefined) return findStampProblem(record, layout);
    return `has lost ${LAYOUT_FILE}. Nothing was changed. Restore the directory, or empty it and run riven admit ${record.process}.`;
  }
}
