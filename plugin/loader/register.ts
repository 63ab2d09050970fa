/**
 * The entry point `riven/register`. It binds the modules of a program to Riven's hosts, which roles need in order to
 * use `async`, promises and timers. It compiles no TypeScript, so it follows the loader that does.
 *
 * @example
 * ```sh
 * node --import riven/register dist/service.js
 * node --import tsx --import riven/register service.ts
 * ```
 *
 * @module riven/register
 */
import { Module, register } from "node:module";
import { extname } from "node:path";
import { buildSync } from "esbuild";
import { bindModule, isProjectModule, withInlineMap } from "./bindModule.ts";
import { loadSynchronously } from "./hooks.ts";

/** The releases from which `module.registerHooks` works together with asynchronous hooks and with CommonJS. */
const SYNCHRONOUS_SINCE = ["22.22.3", "24.11.1", "25.1.0"];

function hasSynchronousHooks(version: string): boolean {
  const isSameMajor = (release: string): boolean => parseInt(release) === parseInt(version);
  const first = SYNCHRONOUS_SINCE.find(isSameMajor) ?? "26.0.0";
  return version.localeCompare(first, "en", { numeric: true }) >= 0;
}

// An asynchronous hook would receive the source before a synchronous loader, such as tsx, had compiled it.
if (hasSynchronousHooks(process.versions.node)) {
  const registerHooks = Reflect.get(Module, "registerHooks") as (hooks: { load: typeof loadSynchronously }) => void;
  registerHooks({ load: loadSynchronously });
} else {
  register(`./hooks${extname(import.meta.url)}`, import.meta.url);
}

// Node 20 has no public hook for CommonJS. Every CommonJS loader ends by calling this method.
type Compile = (this: unknown, text: string, file: string, ...rest: unknown[]) => unknown;
const compile = Reflect.get(Module.prototype, "_compile") as Compile;
const bindAndCompile: Compile = function (text, file, ...rest) {
  // A version of Node that removes types itself does so in this method, and names the format.
  const options = String(rest[0]).endsWith("typescript") ? { buildSync } : undefined;
  const bound = isProjectModule(file) ? bindModule(text, file, options) : undefined;
  return compile.call(this, bound === undefined ? text : withInlineMap(bound), file, ...rest);
};
Reflect.set(Module.prototype, "_compile", bindAndCompile);
