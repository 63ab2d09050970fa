/** Packs the package, and installs it in a project without a registry. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { copyBuild } from "../support/copyBuild.ts";

export const root = join(__dirname, "..", "..");
export const packageJson = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
  readonly files: readonly string[];
  readonly bin: { readonly riven: string };
  readonly dependencies: { readonly [name: string]: string };
};

/** Copies the package into a folder, and packs it there. Returns the path of the tarball. */
function pack(staging: string): string {
  copyBuild(join(staging, "dist"));
  // npm 10 runs the script `prepare` in spite of `--ignore-scripts`.
  for (const file of ["package.json", "scripts", ...packageJson.files].filter(
    (name) => name !== "dist" && existsSync(join(root, name)),
  )) {
    cpSync(join(root, file), join(staging, file), { recursive: true });
  }
  // On Windows npm is a batch file, which needs a shell.
  const packed = execFileSync("npm pack --json --ignore-scripts --loglevel=error", {
    cwd: staging,
    encoding: "utf8",
    shell: true,
  });
  const [{ filename = "" } = {}] = JSON.parse(packed) as readonly { readonly filename?: string }[];
  return join(staging, filename);
}

/** Makes a package that a folder of this repository has installed available to the project. */
export function linkPackage(project: string, name: string, folder = "."): void {
  const link = join(project, "node_modules", name);
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(join(root, folder, "node_modules", name), link);
}

export function installPackage(scratch: string): { readonly project: string; readonly tarball: string } {
  const staging = join(scratch, "staging");
  const project = join(scratch, "project");
  const modules = join(project, "node_modules");
  mkdirSync(staging);
  mkdirSync(modules, { recursive: true });
  const tarball = pack(staging);
  execFileSync("tar", ["-xzf", tarball, "-C", modules]);
  renameSync(join(modules, "package"), join(modules, "riven"));
  for (const name of [...Object.keys(packageJson.dependencies), "@types/node"]) linkPackage(project, name);
  writeFileSync(join(project, "package.json"), JSON.stringify({ name: "project", private: true, type: "module" }));
  return { project, tarball };
}

export const OFFLINE = { ...process.env, npm_config_offline: "true", npm_config_ignore_scripts: "true" };

/** Returns a command that installs the tarball. Links to this repository's packages replace the registry. */
export function offlineInstall(tarball: string, ...others: readonly string[]): string {
  const names = [...Object.keys(packageJson.dependencies), "typescript", "@types/node", ...others];
  const paths = [...names.map((name) => join(root, "node_modules", name)), tarball];
  return `npm install ${paths.map((path) => JSON.stringify(path)).join(" ")}`;
}
