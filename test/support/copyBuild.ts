import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";

const ENSURE_BUILT = `import { ensureBuilt } from "./scripts/lib/ensureBuilt.mjs";
  process.exitCode = ensureBuilt() ? 0 : 1;`;

/** Copies a build of this checkout into `folder`. All tests and the demo share one build. */
export function copyBuild(folder: string): void {
  execFileSync(process.execPath, ["--input-type=module", "--eval", ENSURE_BUILT], {
    stdio: ["ignore", "inherit", "inherit"],
  });
  cpSync("dist", folder, { recursive: true, filter: (path) => !path.endsWith(".v8cache") });
}
