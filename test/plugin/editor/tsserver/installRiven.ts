/** Sets up a project as `riven init` would, with this checkout installed and its plugin built. */
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const repository = process.cwd();

/** The file that tsserver loads, relative to the package. */
export const PLUGIN = "./plugin/editor/tsserver/plugin.cjs";

/** @param project The project's folder, which may already contain sources. */
export function installRiven(project: string): void {
  const write = (file: string, content: object): void => {
    writeFileSync(join(project, file), JSON.stringify(content));
  };
  const installed = join(project, "node_modules/riven");
  mkdirSync(installed, { recursive: true });
  const build = join(repository, "plugin/editor/bundle.mjs");
  execFileSync(process.execPath, [build, installed]);
  for (const name of ["decorators", "runtime", "tools"]) symlinkSync(join(repository, name), join(installed, name));
  const exports = { ".": "./decorators/index.ts", "./runtime": "./tools/cluster/index.ts" };
  write("node_modules/riven/package.json", { name: "riven", type: "module", main: PLUGIN, exports });
  write("package.json", { type: "module" });
  const compilerOptions = {
    ...{ target: "es2022", lib: ["es2023", "esnext.decorators"], module: "nodenext", types: [], strict: true },
    ...{ allowImportingTsExtensions: true, noEmit: true, skipLibCheck: true, plugins: [{ name: "riven" }] },
  };
  write("tsconfig.json", { compilerOptions });
}
