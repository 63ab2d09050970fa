/** Finds or installs Node 24, the newest version that Riven supports. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";

const PREFIX = join(process.cwd(), "node_modules/.cache/node-24");

function isNode24(executable: string): boolean {
  const { status, stdout } = spawnSync(executable, ["--version"], { encoding: "utf8" });
  return status === 0 && stdout.startsWith("v24.");
}

/** Returns the path of the executable: the running one, the one in `RIVEN_NODE_24`, or conda-forge's. */
export function node24(): string {
  if (process.version.startsWith("v24.")) return process.execPath;
  const named = process.env["RIVEN_NODE_24"];
  if (named === undefined) return install();
  if (!isNode24(named)) throw new Error(`RIVEN_NODE_24 must name the executable of Node 24, but names ${named}.`);
  return named;
}

function install(): string {
  const executable = join(PREFIX, "bin/node");
  if (isNode24(executable)) return executable;
  const create = ["create", "-q", "-y", "-p", PREFIX, "--override-channels", "-c", "conda-forge", "nodejs=24"];
  const { error, stderr } = spawnSync("micromamba", create, { encoding: "utf8" });
  if (isNode24(executable)) return executable;
  throw new Error(
    `This test needs Node 24, and micromamba could not install it: ${error?.message ?? stderr}\n` +
      "Run the tests on Node 24, set RIVEN_NODE_24 to its executable, or install micromamba.",
  );
}
