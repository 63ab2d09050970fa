import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface TemporaryDirectory {
  readonly path: string;
  /** Removes the directory. */
  release(): void;
}

/** Creates a directory that is removed on release, or when this process exits. */
export function temporaryDirectory(prefix: string, parent = tmpdir()): TemporaryDirectory {
  const path = mkdtempSync(join(parent, prefix));
  const remove = (): void => {
    rmSync(path, { recursive: true, force: true });
  };
  process.once("exit", remove);
  return {
    path,
    release: () => {
      process.off("exit", remove);
      remove();
    },
  };
}
