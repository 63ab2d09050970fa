/** Projects on disk, outside the repository, in which `riven` resolves to the repository's sources. */
import { mkdirSync, mkdtempSync, realpathSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

/** Writes the files into a new folder, and returns its path. `options` override those of the repository. The caller removes it. */
export function writeTemporaryProject(files: { readonly [path: string]: string }, options: object = {}): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "riven-project-")));
  const config = {
    extends: join(process.cwd(), "tsconfig.json"),
    compilerOptions: { types: [], ...options },
    include: ["."],
  };
  const all = { "tsconfig.json": JSON.stringify(config), "package.json": '{ "type": "module" }', ...files };
  for (const [path, text] of Object.entries(all)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}
