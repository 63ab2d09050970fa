/** The file system operations of atomic updates. Tests inject failures through this interface. */
import { closeSync, fsyncSync, mkdirSync, openSync, renameSync, rmSync, statSync, writeSync } from "node:fs";
import { dirname, join } from "node:path";
import { hasCode } from "./errorCodes.ts";
import { withSpareDescriptor } from "./spareDescriptors.ts";

const IS_WINDOWS = process.platform === "win32";
const [RETRIES, RETRY_MILLISECONDS] = [500, 10];

export interface FileOperations {
  /** Creates a directory and its missing ancestors, and syncs their parents. */
  makeDirectory(path: string): void;
  /** Creates and syncs a file, which must not exist. */
  write(path: string, bytes: Uint8Array): void;
  /** Renames a file or a directory, replacing an existing file. */
  rename(from: string, to: string): void;
  /** Removes a file or a directory tree, if it exists. */
  remove(path: string): void;
  /** Makes the creations, renames and removals in a directory durable. */
  syncDirectory(path: string): void;
}

export const diskFiles: FileOperations = {
  makeDirectory: (path) => {
    requireSync();
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === false)
      throw new Error(`${path} is a file, but must be a directory.`);
    const first = mkdirSync(path, { recursive: true });
    if (first === undefined) return;
    for (let made = path; ; made = dirname(made)) {
      diskFiles.syncDirectory(dirname(made));
      if (made === first || made === dirname(made)) return;
    }
  },
  write: (path, bytes) => {
    withFile(path, "wx", (file) => {
      for (let written = 0; written < bytes.length;) written += writeSync(file, bytes, written);
      fsyncSync(file);
    });
  },
  rename: (from, to) => {
    whenUnused(() => renameSync(from, to));
  },
  remove: (path) => {
    whenUnused(() => rmSync(path, { recursive: true, force: true }));
  },
  syncDirectory: (path) => {
    if (IS_WINDOWS) syncWindowsDirectory(path);
    else withFile(path, "r", fsyncSync);
  },
};

/** Fails before anything is stored. The error comes before Node looks at the descriptor, which no file has. */
function requireSync(): void {
  try {
    fsyncSync(2 ** 31 - 1);
  } catch (error) {
    if (!hasCode(error, ["ERR_ACCESS_DENIED"])) return;
    throw new Error("Node forbids fsync under --permission, so durable state needs a process without that flag.");
  }
}

/** Retries on Windows, which refuses to replace or move a file that a reader, such as a virus scanner, has open. */
function whenUnused(operation: () => void): void {
  for (let left = IS_WINDOWS ? RETRIES : 0; ; left--) {
    try {
      return operation();
    } catch (error) {
      if (left === 0 || !hasCode(error, ["EPERM", "EACCES", "EBUSY"])) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MILLISECONDS);
    }
  }
}

/** Windows flushes only a handle that is open for writing, and some of its file systems flush no directory. */
function syncWindowsDirectory(path: string): void {
  try {
    withFile(path, "r+", fsyncSync);
  } catch (error) {
    if (!hasCode(error, ["EPERM", "EBUSY", "EISDIR", "EINVAL", "ENOTSUP"])) throw error;
  }
}

function withFile(path: string, flags: string, use: (file: number) => void): void {
  withSpareDescriptor(() => {
    const file = openSync(path, flags);
    try {
      use(file);
    } finally {
      closeSync(file);
    }
  });
}

/** Writes a file atomically and durably. */
export function replaceFile(files: FileOperations, directory: string, name: string, text: string): void {
  const draft = join(directory, `${name}.draft`);
  files.remove(draft);
  files.write(draft, Buffer.from(text));
  files.rename(draft, join(directory, name));
  files.syncDirectory(directory);
}

/** Returns undefined for text that is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
