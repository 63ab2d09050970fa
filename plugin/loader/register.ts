/**
 * The entry point `riven/register`. It binds the modules that the builds list to Riven's hosts, which roles need in order to
 * use `async`, promises and timers, and it activates `Ahead`. It follows the loader that compiles TypeScript.
 *
 * @example
 * ```sh
 * node --import riven/register dist/service.js
 * node --import tsx --import riven/register service.ts
 * ```
 *
 * @module riven/register
 */
import { transformModule } from "./hooks.ts";
import { installOutsideWorkers } from "./installHooks.ts";

installOutsideWorkers(transformModule);
