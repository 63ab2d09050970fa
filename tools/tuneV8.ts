import { setFlagsFromString } from "node:v8";

/**
 * Makes V8 wait longer before it optimises a function. Compiling or verifying a protocol runs much code briefly, so
 * with the default threshold the optimising compiler takes a third of the CPU time. Never call this in a process that
 * is measured or deployed.
 */
export function tuneV8ForShortRuns(): void {
  setFlagsFromString("--invocation-count-for-turbofan=20000");
}
