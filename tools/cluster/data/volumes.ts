/** Holds, reads and replaces the directories of all processes together. volume.ts describes the two phases. */
import { appendFileSync, existsSync, mkdirSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  type AccessOptions,
  type ClusterFile,
  holdsOneProcess,
  openOperator,
  PREPARED_FILE,
  type ProcessRecord,
  requireReachable,
} from "../../../runtime/index.ts";
import { holdProcess } from "./remoteVolume.ts";
import { type HeldVolume, holdDirectory, inside, openVolume, type StoredFile } from "./volume.ts";

export interface VolumeOptions extends AccessOptions {
  /** The parent of the directories of a stopped cluster. Without it, the running processes are asked. */
  readonly data?: string | undefined;
  /** The cluster file in use, which has the addresses of the processes that the new one omits. */
  readonly oldCluster?: string | undefined;
  /** The seconds to wait for processes that do not answer yet. */
  readonly wait?: number | undefined;
}

/**
 * Holds the directories of a file's processes during `work`, after it has resolved any interrupted replacement.
 *
 * @throws Error when a process is unreachable, or a directory is in use or belongs to another process.
 */
export async function withVolumes<T>(
  file: ClusterFile,
  options: VolumeOptions,
  work: (volumes: readonly HeldVolume[], records: readonly ProcessRecord[]) => Promise<T>,
): Promise<T> {
  const holding = options.data === undefined ? await holdProcesses(file, options) : holdDirectories(file, options.data);
  try {
    const volumes = await all(holding);
    await resolveInterrupted(volumes);
    const records = await all(volumes.map((volume) => readOwnRecord(file, volume)));
    return await work(
      volumes,
      records.filter((record) => record !== undefined),
    );
  } finally {
    for (const held of await Promise.allSettled(holding)) if (held.status === "fulfilled") held.value.release();
  }
}

/** Unlike `Promise.all`, waits for the others after a failure, so that nothing writes to a released directory. */
async function all<T>(promises: readonly Promise<T>[]): Promise<readonly T[]> {
  await Promise.allSettled(promises);
  return Promise.all(promises);
}

async function holdProcesses(file: ClusterFile, options: VolumeOptions): Promise<readonly Promise<HeldVolume>[]> {
  const access = openOperator(options);
  // A process that an earlier command has just released is still opening its port.
  await requireReachable(access, file.processes, Math.max(options.wait ?? 0, 2)).catch((error: unknown) => {
    if (options.oldCluster === undefined) throw error;
    const help = "If an earlier run has removed that process, omit --old-cluster instead.";
    throw new Error(`${(error as Error).message} ${help}`, { cause: error });
  });
  return file.processes.map((process) => holdProcess(access, process));
}

function holdDirectories({ processes }: ClusterFile, data: string): readonly Promise<HeldVolume>[] {
  if (!existsSync(data) || holdsOneProcess(data))
    throw new Error(`${data} must be the parent of the data directories, each of which is named like its process.`);
  const entries = readdirSync(data).filter((name) => !name.startsWith(".") && name !== "lost+found");
  // The file no longer lists the processes that a smaller partition count removes.
  const found = entries.filter(
    (name) => holdsOneProcess(join(data, name)) || existsSync(join(data, name, PREPARED_FILE)),
  );
  const names = new Set([...processes.map(({ name }) => name), ...found]);
  if (entries.length > 0 && !entries.some((name) => names.has(name)))
    throw new Error(
      `${data} holds the data directory of no process. Nothing was changed. ` +
        "Name their parent with --data or, to restore after the loss of all disks, an empty directory.",
    );
  return [...names].map((name) => holdDirectory(name, join(data, name)));
}

async function readOwnRecord({ id }: ClusterFile, volume: HeldVolume): Promise<ProcessRecord | undefined> {
  const { record } = await volume.call("describe");
  if (record === undefined || (record.cluster === id && record.process === volume.process)) return record;
  const owner = record.cluster === id ? record.process : `the cluster with the id ${record.cluster}`;
  throw new Error(`The directory of ${volume.process} belongs to ${owner}. Nothing was changed.`);
}

async function resolveInterrupted(volumes: readonly HeldVolume[]): Promise<void> {
  const states = await all(volumes.map(async (volume) => ({ volume, ...(await volume.call("describe")) })));
  const committed = new Set(states.flatMap((state) => state.committed));
  const involved = states.flatMap(({ prepared }) =>
    prepared === undefined || committed.has(prepared.generation) ? [] : prepared.processes,
  );
  // The absent directory may be the only one that shows the commit.
  const absent = involved.find((name) => !volumes.some(({ process }) => process === name));
  if (absent !== undefined)
    throw new Error(`A data command that involved ${absent} was interrupted. Run that command again first.`);
  for (const { volume, prepared } of states) {
    if (prepared !== undefined && committed.has(prepared.generation)) await volume.call("install", prepared.generation);
    else await volume.call("discard");
  }
}

/** Copies each volume to `<parent>/<process>`. */
export async function fetchVolumes(volumes: readonly HeldVolume[], parent: string): Promise<void> {
  const fetch = async (volume: HeldVolume): Promise<void> => {
    const directory = join(parent, volume.process);
    mkdirSync(directory, { recursive: true });
    const read = (path: string, offset: number): Promise<string> => volume.call("read", path, offset);
    for await (const { path, piece } of readPieces(await volume.call("list"), read)) {
      mkdirSync(dirname(inside(directory, path)), { recursive: true });
      appendFileSync(inside(directory, path), piece, "base64");
    }
  };
  await all(volumes.map(fetch));
}

/** Replaces the content of each volume with `<parent>/<process>`, or with nothing if that does not exist. */
export async function replaceVolumes(
  volumes: readonly HeldVolume[],
  parent: string,
  generation: string,
): Promise<void> {
  const stage = async (volume: HeldVolume): Promise<void> => {
    const source = openVolume(join(parent, volume.process));
    for await (const { path, piece } of readPieces(source.list(), (...args) => source.read(...args)))
      await volume.call("stage", path, piece);
  };
  await all(volumes.map(stage));
  const intent = { generation, processes: volumes.map(({ process }) => process) };
  try {
    await all(volumes.map((volume) => volume.call("prepare", intent)));
    // The processes that remain come first, so that the commit stays visible if a removed one is shut down.
    for (const volume of volumes) await volume.call("install", generation);
  } catch (error) {
    throw new Error(`${(error as Error).message}\nNo data is lost. Run this command again.`, { cause: error });
  }
}

async function* readPieces(
  files: readonly StoredFile[],
  read: (path: string, offset: number) => Promise<string>,
): AsyncGenerator<{ readonly path: string; readonly piece: string }> {
  for (const { path, bytes } of files) {
    let offset = 0;
    do {
      const piece = await read(path, offset);
      if (piece === "" && bytes > 0) throw new Error(`${path} became shorter while it was copied.`);
      offset += Buffer.byteLength(piece, "base64");
      yield { path, piece };
    } while (offset < bytes);
  }
}
