/** `node scripts/install.mjs [folder...]`: installs the development dependencies, and the tools of the given folders. */
import { join } from "node:path";
import { root } from "./lib/commands.mjs";
import { ensureInstalled } from "./lib/ensureInstalled.mjs";

const folders = [".", ...process.argv.slice(2)];
process.exitCode = folders.every((folder) => ensureInstalled(join(root, folder))) ? 0 : 1;
