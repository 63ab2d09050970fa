/** Notices a test runner in this process. No variable of the environment tells one, because its children would inherit that. */
import { EventEmitter } from "node:events";

/** Jest runs all packages in a realm of their own, but shares Node's modules. */
export const IS_SANDBOXED = !((EventEmitter as object) instanceof Function);

export function isInRunner(): boolean {
  return (
    IS_SANDBOXED || "__vitest_worker__" in globalThis || process.execArgv.includes("--experimental-test-module-mocks")
  );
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
