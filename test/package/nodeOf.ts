/** Finds or installs the versions of Node that Riven supports. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";

export const NODE_VERSIONS = ["20", "22", "24"] as const;

function hasVersion(executable: string, major: string): boolean {
  const { status, stdout } = spawnSync(executable, ["--version"], { encoding: "utf8" });
  return status === 0 && stdout.startsWith(`v${major}.`);
}

/** Returns the executable: the running one, that of a variable such as `RIVEN_NODE_24`, or conda-forge's. */
export function nodeOf(major: (typeof NODE_VERSIONS)[number]): string {
  if (process.version.startsWith(`v${major}.`)) return process.execPath;
  const named = process.env[`RIVEN_NODE_${major}`];
  if (named === undefined) return install(major);
  if (hasVersion(named, major)) return named;
  throw new Error(`RIVEN_NODE_${major} must name the executable of Node ${major}, but names ${named}.`);
}

function install(major: string): string {
  const prefix = join(process.cwd(), `node_modules/.cache/node-${major}`);
  const executable = join(prefix, "bin/node");
  if (hasVersion(executable, major)) return executable;
  const create = ["create", "-q", "-y", "-p", prefix, "--override-channels", "-c", "conda-forge", `nodejs=${major}`];
  const { error, stderr } = spawnSync("micromamba", create, { encoding: "utf8" });
  if (hasVersion(executable, major)) return executable;
  throw new Error(
    `This test needs Node ${major}, and micromamba could not install it: ${error?.message ?? stderr}\n` +
      `Set RIVEN_NODE_${major} to its executable, or install micromamba.`,
  );
}
