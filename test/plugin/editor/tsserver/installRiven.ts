/** Sets up a project as `riven init` would, with a build of this checkout installed. */
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { copyBuild } from "../../../support/copyBuild.ts";

const repository = process.cwd();

/** The file that tsserver loads, relative to the package. */
export const PLUGIN = "./dist/plugin/editor/tsserver/plugin.cjs";

/** @param project The project's folder, which may already contain sources. */
export function installRiven(project: string): void {
  const write = (file: string, content: object): void => {
    writeFileSync(join(project, file), JSON.stringify(content));
  };
  const installed = join(project, "node_modules/riven");
  mkdirSync(installed, { recursive: true });
  copyBuild(join(installed, "dist"));
  copyFileSync(join(repository, "package.json"), join(installed, "package.json"));
  for (const name of ["node_modules", "docs"]) symlinkSync(join(repository, name), join(installed, name));
  write("package.json", { type: "module" });
  const compilerOptions = {
    ...{ target: "es2022", lib: ["es2023", "esnext.decorators"], module: "nodenext", types: [], strict: true },
    ...{ allowImportingTsExtensions: true, noEmit: true, skipLibCheck: true, plugins: [{ name: "riven" }] },
  };
  write("tsconfig.json", { compilerOptions });
}
