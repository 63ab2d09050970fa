/** Installs the dependencies when needed. This module runs before anything is installed, so it imports only Node's modules. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns the first difference between `node_modules` and the lock file of the project at `root`, if there is one. */
export function findInstallReason(root) {
  const installedLockFile = join(root, "node_modules", ".package-lock.json");
  if (!existsSync(installedLockFile)) return "there is no node_modules";
  const installed = readPackages(installedLockFile);
  for (const [path, { version, integrity, optional }] of readPackages(join(root, "package-lock.json"))) {
    const found = installed.get(path);
    if (found === undefined && !optional) return `${path} is missing`;
    if (found === undefined) continue;
    const differs = integrity !== undefined && found.integrity !== undefined && integrity !== found.integrity;
    if (found.version !== version || differs) return `${path} differs from package-lock.json`;
  }
  return undefined;
}

/** Runs `npm ci` if `node_modules` is out of date. Returns false if the installation failed. */
export function ensureInstalled(root) {
  const reason = findInstallReason(root);
  if (reason === undefined) return true;
  console.log(`Installing dependencies with npm ci (${reason}) ...`);
  const started = Date.now();
  // On Windows npm is a batch file, which needs a shell.
  const { status } = spawnSync("npm ci --no-fund --no-audit --loglevel=error", {
    cwd: root,
    stdio: "inherit",
    shell: true,
  });
  if (status === 0) {
    console.log(`Installed in ${((Date.now() - started) / 1000).toFixed(1)} s.\n`);
    return true;
  }
  console.error("npm ci failed, so nothing else was run. Its output is above.");
  return false;
}

function readPackages(lockFile) {
  const { packages } = JSON.parse(readFileSync(lockFile, "utf8"));
  return new Map(Object.entries(packages).filter(([path]) => path !== ""));
}
