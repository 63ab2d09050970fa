/**
 * Decides whether a class runs on threads, or on the thread of a test. A worker cannot load what a test runner has
 * loaded: it would miss the mocks, the aliases and the fake clock.
 *
 * No variable of the environment tells a runner, because the processes that a test starts would inherit it.
 */
import { EventEmitter } from "node:events";
import type { RoleClass } from "../../decorators/binding.ts";
import { attachedBuilds } from "../embedded/attachBuild.ts";

/** True if Node has not loaded the class by itself. Without a class, only the signs of the whole process count. */
export function isLoadedByRunner(role?: RoleClass): boolean {
  // Jest and the vm pools of Vitest run all packages in a realm of their own, but share Node's modules.
  const isSandboxed = !((EventEmitter as object) instanceof Function);
  // Vitest and Vite's server attach a build, but no program.
  const attached = role && attachedBuilds.get(role);
  const isServed = attached !== undefined && attached.program === undefined;
  return isSandboxed || isServed || process.execArgv.includes("--experimental-test-module-mocks");
}

/** @throws Error when `RIVEN_THREADS` has an unknown value. */
export function asksForRealThreads(): boolean {
  const value = process.env["RIVEN_THREADS"] ?? "";
  if (value === "" || value === "real") return value === "real";
  throw new Error(
    `RIVEN_THREADS is ${JSON.stringify(value)}. Set it to "real" for worker threads under a test runner, or unset it. ` +
      "The option threads sets their number.",
  );
}

/** True if the class runs on the calling thread. */
export function staysOnThisThread(role?: RoleClass): boolean {
  return !asksForRealThreads() && isLoadedByRunner(role);
}
