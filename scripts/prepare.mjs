/**
 * Builds `dist` when another project installs Riven from a git URL or a folder. npm runs no other script for that, but
 * also runs this one after each `npm install` and `npm ci` in a clone, which must stay fast.
 */
import { join } from "node:path";
import { root } from "./lib/commands.mjs";
import { ensureBuilt } from "./lib/ensureBuilt.mjs";
import { ensureInstalled } from "./lib/ensureInstalled.mjs";

// npm sets INIT_CWD to the folder in which its user has typed the command.
const isInClone = join(process.env.INIT_CWD ?? root, "/").startsWith(root);
if (!isInClone) process.exitCode = ensureInstalled(root, { dev: false }) && ensureBuilt() ? 0 : 1;
