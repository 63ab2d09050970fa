/**
 * The lock of a data directory: a listening Unix socket in its subdirectory `@lock`. The kernel closes the socket when
 * the holder dies, so the lock depends on no process id and works across PID namespaces.
 *
 * A contender listens in a private directory and renames that to `@lock`, which succeeds only while `@lock` is
 * absent or empty. Every socket has a unique name, so removing a dead one can never remove the socket of a faster
 * contender.
 *
 * On Windows, Node has no such sockets. The lock is there a file that is open without sharing.
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import {
  closeSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  renameSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  unlinkSync,
} from "node:fs";
import { connect, createServer } from "node:net";
import { join, resolve } from "node:path";
import { hasCode } from "./errorCodes.ts";

/** Role names are percent-encoded in paths, so no directory of logs begins with `@`. */
const LOCK = "@lock";
/** A portable socket address has at most 103 bytes. Node truncates longer ones silently. */
const LONGEST_DIRECTORY_BYTES = 60;
const OPEN_FILES = "/proc/self/fd";
/** Node passes these flags of libuv on to Windows, but does not export them. */
const [UV_FS_O_EXLOCK, UV_FS_O_TEMPORARY] = [0x1000_0000, 0x40];

export interface DirectoryLock {
  release(): void;
}

/**
 * Locks an existing directory.
 *
 * @throws Error when a live process, this one included, holds the lock.
 */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  return process.platform === "win32" ? lockByFile(directory) : lockBySocket(directory);
}

/** Windows deletes the file when it is closed, also by the death of the holder. */
function lockByFile(directory: string): DirectoryLock {
  const flags = constants.O_CREAT | constants.O_RDWR | UV_FS_O_EXLOCK | UV_FS_O_TEMPORARY;
  let file: number | undefined;
  if (!succeeds(() => (file = openSync(join(directory, `${LOCK}.held`), flags)), "EBUSY")) throw inUse(directory);
  return {
    release: () => {
      if (file !== undefined) closeSync(file);
      file = undefined;
    },
  };
}

async function lockBySocket(directory: string): Promise<DirectoryLock> {
  const name = randomBytes(8).toString("hex");
  const [lock, draft] = [join(directory, LOCK), `${LOCK}.${name}`];
  // It answers the probes of contenders, without keeping the process alive.
  const server = createServer((socket) => socket.destroy()).unref();
  mkdirSync(join(directory, draft));
  try {
    await withShortPath(directory, async (short) => {
      // Exclusive: a worker of node:cluster would otherwise have its primary listen.
      await once(server.listen({ path: join(short, draft, name), exclusive: true, writableAll: true }), "listening");
      while (!succeeds(() => renameSync(join(directory, draft), lock), "ENOTEMPTY", "EEXIST", "ENOTDIR")) {
        if (!(await removeStaleLock(join(short, LOCK), directory))) throw inUse(directory);
      }
    });
  } catch (error) {
    server.close();
    rmSync(join(directory, draft), { recursive: true, force: true });
    throw error;
  }
  return {
    release: () => {
      rmSync(join(lock, name), { force: true });
      succeeds(() => rmdirSync(lock), "ENOENT", "ENOTEMPTY", "EEXIST");
      server.close();
    },
  };
}

/** Removes the socket of a dead holder, and never any other file. Returns false if the holder is alive. */
async function removeStaleLock(lock: string, directory: string): Promise<boolean> {
  if (lstatSync(lock, { throwIfNoEntry: false })?.isDirectory() === false) throw notALock(directory);
  const names: string[] = [];
  succeeds(() => names.push(...readdirSync(lock)), "ENOENT");
  for (const name of names) {
    const path = join(lock, name);
    if (lstatSync(path, { throwIfNoEntry: false })?.isSocket() === false) throw notALock(directory);
    if (await isListening(path)) return false;
    succeeds(() => unlinkSync(path), "ENOENT");
  }
  return true;
}

function inUse(directory: string): Error {
  return new Error(`Another run uses the data in ${directory}. Stop it first, or give another data directory.`);
}

function notALock(directory: string): Error {
  return new Error(`${join(directory, LOCK)} is reserved for the lock, but is or contains another file. Move it away.`);
}

/** Treats any unexpected error as a live holder: a stopped process whose backlog is full answers EAGAIN. */
async function isListening(path: string): Promise<boolean> {
  const socket = connect(path);
  try {
    await once(socket, "connect");
    return true;
  } catch (error) {
    return !hasCode(error, ["ECONNREFUSED", "ENOENT", "ENOTSOCK"]);
  } finally {
    socket.destroy();
  }
}

/** Calls `work` with a path to the directory that is short enough for socket addresses. */
async function withShortPath(directory: string, work: (path: string) => Promise<void>): Promise<void> {
  if (Buffer.byteLength(directory) <= LONGEST_DIRECTORY_BYTES) return work(directory);
  // This needs no other writable directory.
  if (existsSync(OPEN_FILES)) {
    const descriptor = openSync(directory, "r");
    return work(join(OPEN_FILES, String(descriptor))).finally(() => closeSync(descriptor));
  }
  const links = mkdtempSync("/tmp/riven-lock-"); // TMPDIR may be too long as well
  try {
    symlinkSync(resolve(directory), join(links, "data"));
    await work(join(links, "data"));
  } finally {
    rmSync(links, { recursive: true });
  }
}

function succeeds(operation: () => unknown, ...expectedCodes: readonly string[]): boolean {
  try {
    operation();
    return true;
  } catch (error) {
    if (hasCode(error, expectedCodes)) return false;
    throw error;
  }
}
