/** The samples' viewers. Each takes seconds to draw, so it is kept until its sample or Riven changes. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";

const RIVEN_SOURCES = ["decorators", "plugin", "runtime", "tools", "package-lock.json", "tsconfig.json"];

export function listSamples(root: string): readonly string[] {
  const entries = readdirSync(join(root, "samples"), { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
}

/** A viewer draws components. Code in place and a service that runs on threads only have none. */
export function hasViewer(root: string, sample: string): boolean {
  return existsSync(join(root, "samples", sample, "rewritten/index.ts"));
}

export function viewerOf(root: string, sample: string): string {
  return join(root, "docs/.vitepress/public/viz", `${sample}.html`);
}

/** Returns the samples whose viewer is missing, or older than its sources. */
export function findOutdated(root: string, samples: readonly string[]): readonly string[] {
  const rivenChanged = Math.max(...RIVEN_SOURCES.map((path) => lastChangeOf(join(root, path))));
  return samples.filter((sample) => {
    if (!hasViewer(root, sample)) return false;
    const changed = Math.max(rivenChanged, lastChangeOf(join(root, "samples", sample)));
    return lastChangeOf(viewerOf(root, sample)) <= changed;
  });
}

/** Draws the outdated viewers of these samples. A child process does that, so the compiler's memory is freed after it. */
export async function updateViewers(root: string, samples: readonly string[]): Promise<void> {
  const outdated = findOutdated(root, samples);
  if (outdated.length === 0) return;
  const args = ["--import", "tsx", "scripts/docs/drawSamples.ts", ...outdated];
  const child = spawn(process.execPath, args, { cwd: root, stdio: ["ignore", "inherit", "inherit"] });
  await once(child, "exit");
  if (child.exitCode !== 0) throw new Error("The samples could not be drawn.");
}

/** Returns 0 for a missing file. A folder's own time counts too, because only that records a deletion. */
function lastChangeOf(path: string): number {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return 0;
  const names = stats.isDirectory() ? readdirSync(path).filter((name) => name !== "node_modules") : [];
  return Math.max(stats.mtimeMs, ...names.map((name) => lastChangeOf(join(path, name))));
}
