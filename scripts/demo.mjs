/** `npm run demo`: installs missing dependencies, then demonstrates Riven on one sample. */
import { spawn } from "node:child_process";
import { root, tsx } from "./lib/commands.mjs";
import { ensureInstalled } from "./lib/ensureInstalled.mjs";

if (!ensureInstalled(root)) process.exit(1);
const demo = spawn(process.execPath, tsx("scripts/demo/demo.ts", ...process.argv.slice(2)), {
  cwd: root,
  stdio: "inherit",
});
// The demo stops its own children on a signal, so this process must outlive it.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => demo.kill(signal));
demo.on("close", (code) => {
  process.exitCode = code ?? 1;
});
