import { setFlagsFromString } from "node:v8";

/** The flag that delays the optimising compiler, by the major version of Node. */
const FLAGS: { readonly [major: string]: string } = {
  20: "--interrupt-budget=1000000",
  22: "--invocation-count-for-turbofan=20000",
  24: "--invocation-count-for-turbofan=20000",
};

/**
 * Makes V8 wait longer before it optimises a function. Compiling or verifying a protocol runs much code briefly, so
 * with the default threshold the optimising compiler takes a third of the CPU time. Never call this in a process that
 * is measured or deployed.
 */
export function tuneV8ForShortRuns(): void {
  const [major = ""] = process.versions.node.split(".");
  const flag = FLAGS[major];
  if (flag !== undefined) setFlagsFromString(flag);
}
