/** Projects on disk, outside the repository, in which `riven` resolves to this checkout. */
import { mkdtempSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFiles } from "./writeFiles.ts";

/** Writes the files into a new folder, and returns its path. `options` override those of the repository. The caller removes it. */
export function writeTemporaryProject(files: { readonly [path: string]: string }, options: object = {}): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "riven-project-")));
  const config = {
    extends: join(process.cwd(), "tsconfig.json"),
    compilerOptions: { types: [], ...options },
    include: ["."],
  };
  writeFiles(root, { "tsconfig.json": config, "package.json": { type: "module" }, ...files });
  return root;
}
