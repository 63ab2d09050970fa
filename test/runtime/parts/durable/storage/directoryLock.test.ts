import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { lockDirectory } from "../../../../../runtime/parts/durable/storage/directoryLock.ts";
import { typescriptLoaderUrl } from "../../../../support/loader/typescriptLoader.ts";

const folder = mkdtempSync(join(tmpdir(), "riven-lock-test-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function directory(name: string): string {
  mkdirSync(join(folder, name));
  return join(folder, name);
}

const UNSHARE = ["--user", "--map-root-user", "--pid", "--fork", "--kill-child"];
const hasNamespaces = spawnSync("unshare", [...UNSHARE, "true"]).status === 0;

/** Starts a process that locks the directory. It runs as pid 1 of a new namespace if the system allows that. */
async function holder(path: string): Promise<ChildProcess> {
  const args = ["--import", typescriptLoaderUrl(), join(__dirname, "lockHolder.ts"), path];
  const child = hasNamespaces
    ? spawn("unshare", [...UNSHARE, process.execPath, ...args])
    : spawn(process.execPath, args);
  await once(child.stdout, "data");
  return child;
}

async function kill(child: ChildProcess): Promise<void> {
  child.kill("SIGKILL");
  await once(child, "close");
}

it("is held while its holder lives, and goes to exactly one contender after a kill", async () => {
  const path = directory("a path that is longer than a socket address ".repeat(3).trim());
  await kill(await holder(path));
  const second = await holder(path);
  await expect(lockDirectory(path)).rejects.toThrow(`Another run uses the data in ${path}.`);
  await kill(second);
  const contenders = await Promise.allSettled(Array.from({ length: 8 }, () => lockDirectory(path)));
  const winners = contenders.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  expect(winners).toHaveLength(1);
  winners[0]?.release();
  expect(readdirSync(path)).toEqual([]);
});

it("leaves the logs of a role named lock alone", async () => {
  const path = directory("role");
  mkdirSync(join(path, "lock/lock-1/main.0"), { recursive: true });
  (await lockDirectory(path)).release();
  expect(readdirSync(join(path, "lock/lock-1"))).toEqual(["main.0"]);
});

it("stays with its next holder when it is released twice", async () => {
  const path = directory("twice");
  const first = await lockDirectory(path);
  first.release();
  const second = await lockDirectory(path);
  first.release();
  await expect(lockDirectory(path)).rejects.toThrow("Another run uses the data");
  second.release();
});

const itWithSockets = process.platform === "win32" ? it.skip : it;

itWithSockets("removes nothing but sockets from the place of the lock", async () => {
  const [withFile, withContent] = [directory("file"), directory("content")];
  writeFileSync(join(withFile, "@lock"), "");
  mkdirSync(join(withContent, "@lock/notes"), { recursive: true });
  for (const path of [withFile, withContent]) {
    await expect(lockDirectory(path)).rejects.toThrow(/@lock is reserved for the lock/);
    expect(readdirSync(path)).toEqual(["@lock"]);
  }
  expect(readdirSync(join(withContent, "@lock"))).toEqual(["notes"]);
});
