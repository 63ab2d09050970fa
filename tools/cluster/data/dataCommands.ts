/** `backup`, `restore` and `migrate` on a cluster, for `riven` and every bundle. They convert copies, never the data itself. */
import { existsSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { basename, dirname, join, resolve, sep } from "node:path";
import {
  type ClusterFile,
  type ClusterProcess,
  type Deployment,
  deployAwayFromServers,
  diskFiles,
  placeProcesses,
  type ProcessRecord,
  type Program,
  readClusterFile,
  readProcessRecord,
  temporaryDirectory,
} from "../../../runtime/index.ts";
import { SIGNALS } from "../heldSignals.ts";
import { type Changes, describeChanges, DRY_RUN, fitData, type FitOptions, FITS_ALREADY } from "./fitData.ts";
import { copyWholeSystem, gather, type Gathered, scatter } from "./transfer.ts";
import { type HeldVolume, PREVIOUS } from "./volume.ts";
import { fetchVolumes, replaceVolumes, type VolumeOptions, withVolumes } from "./volumes.ts";
import type { Result } from "../result.ts";
import { BUILD_FILE } from "./buildFile.ts";

export interface DataOptions extends VolumeOptions {
  readonly cluster: string;
}

export interface ConversionOptions extends DataOptions, FitOptions {
  /** Lets `restore` replace existing data with that of another cluster, or of `riven run`. */
  readonly foreignBackup?: boolean | undefined;
  /** The build for which the data is converted. A cluster that is stopped needs none. */
  readonly build?: string | undefined;
  /** Lets `migrate` only report its changes. */
  readonly dryRun?: boolean | undefined;
}

/** Writes the state of the whole system at one instant. The directory appears only when it is complete. */
export function backup(options: DataOptions, directory: string): Promise<Result> {
  return withScratch(async (scratch) => {
    const [file, target] = [readClusterFile(options.cluster), resolve(directory)];
    if (existsSync(target)) throw new Error(`${directory} exists already. Nothing was changed. Choose another name.`);
    diskFiles.makeDirectory(dirname(target));
    // Unlike death by a signal, an exit removes the temporary directories.
    const exit = (signal: NodeJS.Signals): never => process.exit(128 + constants.signals[signal]);
    for (const signal of SIGNALS) process.on(signal, exit);
    const draft = temporaryDirectory(`.${basename(target)}.partial-`, dirname(target));
    try {
      await withVolumes(file, options, (volumes) => fetchVolumes(volumes, scratch.fetched));
      const { logs } = await gather(file, scratch.fetched, draft.path);
      diskFiles.rename(draft.path, target);
      diskFiles.syncDirectory(dirname(target));
      return { text: `Wrote the backup ${directory}.`, result: { backup: directory, logs }, failed: false };
    } finally {
      draft.release();
      for (const signal of SIGNALS) process.off(signal, exit);
    }
  });
}

/** Replaces the state of all processes with a backup, or the data of `riven run`, of any partition count. */
export function restore(program: Program, options: ConversionOptions, directory: string): Promise<Result> {
  return withScratch(async (scratch) => {
    const target = openTarget(program, options, scratch);
    await copyWholeSystem(directory, scratch.whole);
    const isForeign = readProcessRecord(scratch.whole)?.cluster !== target.file.id;
    const changes = await fitData(target.deployment, scratch.whole, options);
    const previous = await withVolumes(target.involved, options, async (volumes, records) => {
      if (isForeign && records.length > 0 && options.foreignBackup !== true)
        throw new Error(
          `${directory} is not a backup of this cluster. Nothing was changed. ` +
            "To replace the cluster's data with it anyway, add --foreign-backup.",
        );
      await requireAllHeld(target, volumes);
      return distribute(target, volumes, records);
    });
    return report(`Restored ${directory}.`, changes, previous);
  });
}

/** A process that a restore omitted would keep serving the replaced data, and acknowledge writes that are lost. */
async function requireAllHeld({ file, old, options }: Target, volumes: readonly HeldVolume[]): Promise<void> {
  const states = await Promise.all(
    volumes.map(async (one) => ({ name: one.process, ...(await one.call("describe")) })),
  );
  const isUnconfirmed = options.data === undefined && options.oldCluster === undefined;
  if (isUnconfirmed && states.every(({ storing }) => storing.length === 0))
    throw new Error(
      "No listed process has data that tells which other processes run. Nothing was changed. " +
        "Name the cluster file in use with --old-cluster, even if it is the same file.",
    );
  const plannedFor = (name: string): readonly string[] =>
    [...old.processes, ...file.processes].find((one) => one.name === name)?.instances ?? [];
  const held = states.flatMap(({ name, record }) => record?.instances ?? plannedFor(name));
  const absent = new Set(states.flatMap(({ storing }) => storing).filter((one) => !held.includes(one)));
  if (absent.size > 0)
    throw new Error(
      `The cluster file omits the processes of ${[...absent].join(", ")}, which would keep serving the old data. ` +
        "Nothing was changed. Name the cluster file in use with --old-cluster.",
    );
}

/** Makes the state of all processes fit the program and the cluster file. */
export function migrateCluster(program: Program, options: ConversionOptions): Promise<Result> {
  return withScratch((scratch) => {
    const target = openTarget(program, options, scratch);
    return withVolumes(target.involved, options, async (volumes, records) => {
      await fetchVolumes(volumes, scratch.fetched);
      const inUse = options.oldCluster === undefined ? undefined : target.old;
      const gathered = await gather(target.file, scratch.fetched, scratch.whole, options.acceptDataLoss, inUse);
      const changes = addLosses(await fitData(target.deployment, scratch.whole, options), gathered);
      const stored = records.map(({ process, instances }) => ({ name: process, instances }));
      const isPlaced = printPlacement(stored) === printPlacement(target.file.processes);
      const result = { ...changes, previous: null };
      const fits = isPlaced && !changes.isChanged && options.acceptDataLoss !== true;
      if (fits) return { text: FITS_ALREADY, result, failed: false };
      if (options.dryRun === true)
        return { text: [...describeChanges(changes), DRY_RUN].join("\n"), result, failed: false };
      return report("Migrated the cluster.", changes, await distribute(target, volumes, records));
    });
  });
}

/** Gathering repairs the copy, so the later steps do not see those losses. */
function addLosses(changes: Changes, { discarded, oldCopies, repaired }: Gathered): Changes {
  return {
    ...changes,
    discarded: [...discarded, ...changes.discarded],
    oldCopies,
    repaired: [...repaired, ...changes.repaired],
    isChanged: changes.isChanged || [discarded, oldCopies, repaired].some((names) => names.length > 0),
  };
}

export function printPlacement(processes: readonly Pick<ClusterProcess, "name" | "instances">[]): string {
  return processes
    .flatMap(({ name, instances }) => instances.map((instance) => `${name} ${instance}`))
    .sort()
    .join();
}

/** Temporary directories for the old data of each process, that of the whole system, and the new data of each process. */
type Scratch = Readonly<Record<"fetched" | "whole" | "divided", string>>;

async function withScratch(work: (scratch: Scratch) => Promise<Result>): Promise<Result> {
  const root = temporaryDirectory("riven-data-");
  const [fetched, whole, divided] = [join(root.path, "fetched"), join(root.path, "whole"), join(root.path, "divided")];
  try {
    return await work({ fetched, whole, divided });
  } catch (error) {
    // The operator knows the processes, and not their temporary copies.
    const failure = error as Error;
    const plain = failure.message.replaceAll(fetched + sep, "").replaceAll(whole + sep, "");
    failure.message = plain.replaceAll(fetched, "the cluster").replaceAll(whole, "the copy");
    throw failure;
  } finally {
    root.release();
  }
}

interface Target {
  readonly options: ConversionOptions;
  readonly scratch: Scratch;
  readonly file: ClusterFile;
  readonly old: ClusterFile;
  /** The file with the removed processes too. */
  readonly involved: ClusterFile;
  readonly deployment: Deployment;
}

function openTarget(program: Program, options: ConversionOptions, scratch: Scratch): Target {
  const file = readClusterFile(options.cluster);
  const deployment = deployAwayFromServers(program, file);
  placeProcesses(deployment, file);
  const old = readClusterFile(options.oldCluster ?? options.cluster);
  const removed = old.processes.filter(({ name }) => !file.processes.some((one) => one.name === name));
  return { options, scratch, file, old, deployment, involved: { ...file, processes: [...file.processes, ...removed] } };
}

/** Returns the subdirectory in which each volume keeps its old data. */
async function distribute(
  { file, options, scratch }: Target,
  volumes: readonly HeldVolume[],
  records: readonly ProcessRecord[],
): Promise<string> {
  const generation = await scatter(file, scratch.whole, scratch.divided, records);
  const { convert, build } = options;
  if (convert !== undefined && build !== undefined)
    for (const { name } of file.processes) writeFileSync(join(scratch.divided, name, BUILD_FILE), build);
  await replaceVolumes(volumes, scratch.divided, generation);
  return `${PREVIOUS}/${generation}`;
}

function report(summary: string, changes: Changes, previous: string): Result {
  const lines = [
    ...describeChanges(changes),
    `${summary} Each data directory keeps its old data in ${previous}; delete that once the system runs correctly.`,
  ];
  return { text: lines.join("\n"), result: { ...changes, previous }, failed: false };
}
