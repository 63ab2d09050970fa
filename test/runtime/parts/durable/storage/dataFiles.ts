/** Helpers for tests of data directories. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Deployment } from "../../../../../runtime/system/deployment.ts";
import { takeDataDirectory } from "../../../../../runtime/parts/durable/durability/dataDirectory.ts";
import type { FileOperations } from "../../../../../runtime/parts/durable/storage/fileOperations.ts";
import { quickFiles } from "../../../../tools/cluster/repartition/library.ts";

/** Takes a directory as a run would, and releases it. */
export async function start(deployment: Deployment, data: string): Promise<void> {
  (await takeDataDirectory(deployment, data)).release();
}

/** Fails the file operation after `step` and all later ones, as if the process had been killed. */
export function killedAt(step: number): FileOperations & { readonly steps: () => number } {
  let steps = 0;
  const count = (): void => {
    if (++steps > step) throw new Error("killed");
  };
  return {
    makeDirectory: (path) => {
      count();
      quickFiles.makeDirectory(path);
    },
    write: (path, bytes) => {
      const isTorn = steps === step;
      if (isTorn) writeFileSync(path, bytes.subarray(0, bytes.length / 2));
      count();
      quickFiles.write(path, bytes);
    },
    rename: (from, to) => {
      count();
      quickFiles.rename(from, to);
    },
    remove: (path) => {
      count();
      quickFiles.remove(path);
    },
    syncDirectory: (path) => {
      count();
      quickFiles.syncDirectory(path);
    },
    steps: () => steps,
  };
}

/** Reads every file under a directory, keyed by relative path. */
export function contentsOf(directory: string, prefix = ""): Readonly<Record<string, string>> {
  if (!existsSync(directory)) return {};
  return Object.fromEntries(
    readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
      const path = join(directory, entry.name);
      const name = `${prefix}${entry.name}`;
      return entry.isDirectory()
        ? Object.entries(contentsOf(path, `${name}/`))
        : [[name, readFileSync(path).toString("base64")] as const];
    }),
  );
}
