/**
 * Decides whether a class runs on threads, or on the thread of a test. A worker cannot load what a test runner has
 * loaded: it would miss the mocks, the aliases and the fake clock.
 */
import type { RoleClass } from "../../decorators/binding.ts";
import { attachedBuilds } from "../embedded/attachBuild.ts";
import { asksForRealThreads, isInRunner } from "../wire/runnerProcess.ts";

export { asksForRealThreads };

/** True if Node has not loaded the class by itself. */
export function isLoadedByRunner(role: RoleClass): boolean {
  // Vitest and Vite's server attach a build, but no program.
  const attached = attachedBuilds.get(role);
  return isInRunner() || (attached !== undefined && attached.program === undefined);
}

/** True if the class runs on the calling thread. */
export function staysOnThisThread(role: RoleClass): boolean {
  return !asksForRealThreads() && isLoadedByRunner(role);
}
