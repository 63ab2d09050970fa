/**
 * The data directory of one process, while a data command holds it. The command replaces the content of all directories
 * in two phases: it stages and prepares each, and then installs each. The first step of any installation is the commit
 * point. No process starts on a prepared directory, and the next command installs or discards it.
 */
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { appendFile, open } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import {
  diskFiles,
  findLogs,
  lockDirectory,
  PREPARED_FILE,
  printInstance,
  type ProcessRecord,
  readLayout,
  readProcessRecord,
  replaceFile,
} from "../../../runtime/index.ts";
import { listStoringInstances } from "./transfer.ts";

const NEXT = dirname(PREPARED_FILE);
const [INCOMING, OUTGOING] = [`${NEXT}/incoming`, `${NEXT}/outgoing`];
/** Holds the replaced content, under the name of the generation that replaced it. */
export const PREVIOUS = "@previous";
const PIECE_BYTES = 1024 * 1024;

export interface Intent {
  readonly generation: string;
  /** The processes whose directories are replaced together. */
  readonly processes: readonly string[];
}

export interface VolumeState {
  /** Undefined if the directory is empty, or its record is damaged. */
  readonly record: ProcessRecord | undefined;
  /** The instances of the whole cluster that have durable state, according to this directory. */
  readonly storing: readonly string[];
  readonly prepared: Intent | undefined;
  /** The generations whose installation has at least begun. */
  readonly committed: readonly string[];
}

export interface StoredFile {
  readonly path: string;
  readonly bytes: number;
}

/** All arguments and results are JSON, so that another machine can call the methods. Pieces of files are base64. */
export interface Volume {
  describe(): VolumeState;
  list(): readonly StoredFile[];
  read(path: string, offset: number): Promise<string>;
  /** Appends to a file of the new content. */
  stage(path: string, piece: string): Promise<void>;
  prepare(intent: Intent): void;
  install(generation: string): void;
  discard(): void;
}

/** A volume on this machine or on another. */
export interface HeldVolume {
  readonly process: string;
  call<M extends keyof Volume>(method: M, ...args: Parameters<Volume[M]>): Promise<Awaited<ReturnType<Volume[M]>>>;
  release(): void;
}

/** @throws Error when the directory is in use. */
export async function holdDirectory(process: string, directory: string): Promise<HeldVolume> {
  diskFiles.makeDirectory(directory);
  const lock = await lockDirectory(directory);
  const volume = openVolume(directory);
  return {
    process,
    call: async (method, ...args) => (await Reflect.apply(volume[method], volume, args)) as never,
    release: () => {
      // The staged data may have filled the disk on which the process is about to resume.
      if (!existsSync(join(directory, PREPARED_FILE))) rmSync(join(directory, NEXT), { recursive: true, force: true });
      lock.release();
    },
  };
}

export function openVolume(directory: string): Volume {
  const at = (...path: readonly string[]): string => inside(directory, path.join("/"));
  const discard = (): void => {
    if (!existsSync(at(NEXT))) return;
    diskFiles.remove(at(PREPARED_FILE));
    diskFiles.syncDirectory(at(NEXT));
    diskFiles.remove(at(NEXT));
    diskFiles.syncDirectory(directory);
  };
  return {
    discard,
    describe: () => {
      const record = unlessDamaged(() => readProcessRecord(directory));
      const layout = unlessDamaged(() => readLayout(directory));
      const storing = layout === undefined ? [] : listStoringInstances(layout).map(printInstance);
      const isPrepared = existsSync(at(PREPARED_FILE));
      const prepared = isPrepared ? (JSON.parse(readFileSync(at(PREPARED_FILE), "utf8")) as Intent) : undefined;
      const begun = existsSync(at(OUTGOING)) ? prepared?.generation : undefined;
      const committed = [begun, record?.generation, ...namesIn(at(PREVIOUS))].filter((one) => one !== undefined);
      return { record, storing, prepared, committed };
    },
    list: () =>
      [".", ...findLogs(directory)]
        .flatMap((folder) => contentOf(at(folder)).map((name) => `${folder}/${name}`))
        .filter((path) => statSync(at(path)).isFile())
        .map((path) => ({ path, bytes: statSync(at(path)).size })),
    read: async (path, position) => {
      const file = await open(at(path));
      const reading = file.read({ buffer: Buffer.allocUnsafe(PIECE_BYTES), position });
      const { buffer, bytesRead } = await reading.finally(() => file.close());
      return buffer.toString("base64", 0, bytesRead);
    },
    stage: async (path, piece) => {
      const target = at(INCOMING, path);
      diskFiles.makeDirectory(dirname(target));
      await appendFile(target, piece, { encoding: "base64", flush: true });
      diskFiles.syncDirectory(dirname(target));
    },
    prepare: (intent) => {
      diskFiles.makeDirectory(at(INCOMING));
      replaceFile(diskFiles, at(NEXT), basename(PREPARED_FILE), JSON.stringify(intent));
    },
    install: (generation) => {
      if (!existsSync(at(PREVIOUS, generation))) {
        diskFiles.makeDirectory(at(OUTGOING));
        moveContent(directory, at(OUTGOING));
        diskFiles.makeDirectory(at(PREVIOUS));
        diskFiles.rename(at(OUTGOING), at(PREVIOUS, generation));
      }
      diskFiles.syncDirectory(at(PREVIOUS));
      moveContent(at(INCOMING), directory);
      discard();
    },
  };
}

/** @throws Error when a path, which may come from another machine, leaves the directory. */
export function inside(directory: string, path: string): string {
  if (path.split(/[/\\]/).includes("..")) throw new Error(`The path ${path} leaves the data directory.`);
  return join(directory, path);
}

/** A restore must be able to replace a directory whose files are damaged. */
function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

function namesIn(directory: string): readonly string[] {
  return existsSync(directory) ? readdirSync(directory) : [];
}

/** Omits the lock, the staging area, and the entries of the file system itself, such as `.snapshot`. */
function contentOf(directory: string): readonly string[] {
  return namesIn(directory).filter((name) => !/^[@.]/.test(name) && name !== "lost+found");
}

function moveContent(from: string, to: string): void {
  for (const name of contentOf(from)) diskFiles.rename(join(from, name), join(to, name));
  diskFiles.syncDirectory(to);
  diskFiles.syncDirectory(from);
}
