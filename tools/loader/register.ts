/**
 * The entry point `riven/register`. It binds the modules of a program to Riven's hosts, which roles need in order to use
 * `async`, promises and timers. It compiles no TypeScript, so it follows the loader that does.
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

register(`./hooks${extname(import.meta.url)}`, import.meta.url);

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
