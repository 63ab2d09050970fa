/** Installs the dependencies when needed. This module runs before anything is installed, so it imports only Node's modules. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Returns the first difference between `node_modules` and the lock file in `folder`, if there is one.
 *
 * @param dev False to accept an installation without the development dependencies.
 */
export function findInstallReason(folder, { dev = true } = {}) {
  const installedLockFile = join(folder, "node_modules", ".package-lock.json");
  if (!existsSync(installedLockFile)) return "there is no node_modules";
  const installed = readPackages(installedLockFile);
  for (const [path, locked] of readPackages(join(folder, "package-lock.json"))) {
    const found = installed.get(path);
    const mayBeMissing = locked.optional || (locked.dev && !dev);
    if (found === undefined && !mayBeMissing) return `${path} is missing`;
    if (found !== undefined && differs(found, locked)) return `${path} differs from package-lock.json`;
  }
  return undefined;
}

/** Runs `npm ci` in `folder` if its `node_modules` is out of date. Returns false if the installation failed. */
export function ensureInstalled(folder, { dev = true } = {}) {
  const reason = findInstallReason(folder, { dev });
  if (reason === undefined) return true;
  const command = `npm ci ${dev ? "--include" : "--omit"}=dev`;
  console.log(`Installing dependencies with ${command} (${reason}) ...`);
  // On Windows npm is a batch file, which needs a shell.
  const { status } = spawnSync(`${command} --no-fund --no-audit --loglevel=error`, {
    cwd: folder,
    stdio: "inherit",
    shell: true,
  });
  if (status !== 0) console.error("npm ci failed, so nothing else was run. Its output is above.");
  return status === 0;
}

function differs(found, { version, integrity }) {
  const haveHashes = integrity !== undefined && found.integrity !== undefined;
  return found.version !== version || (haveHashes && found.integrity !== integrity);
}

/** Omits the project itself and its workspaces, which npm links and does not download. */
function readPackages(lockFile) {
  const { packages } = JSON.parse(readFileSync(lockFile, "utf8"));
  return new Map(Object.entries(packages).filter(([path, { link }]) => path.includes("node_modules/") && !link));
}
