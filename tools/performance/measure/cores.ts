/** Gives a measured process and its stand-ins a core each. Only Linux can do that. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";

export type Cores =
  | { readonly subject: number; readonly standIns: number; readonly unpinnedBecause?: never }
  | { readonly subject?: never; readonly standIns?: never; readonly unpinnedBecause: string };

export function chooseCores(): Cores {
  if (process.platform !== "linux") return { unpinnedBecause: "only Linux can pin a process to a core" };
  const [standIns, subject] = allowedCores(readFileSync("/proc/self/status", "utf8"));
  if (standIns === undefined || subject === undefined || availableParallelism() < 2)
    return { unpinnedBecause: "this machine has only one core" };
  const { status } = spawnSync("taskset", ["--cpu-list", String(subject), "true"]);
  return status === 0 ? { subject, standIns } : { unpinnedBecause: "the program taskset is missing or failed" };
}

/** Reads a line such as `Cpus_allowed_list: 0-3,8`. */
export function allowedCores(status: string): readonly number[] {
  const ranges = /^Cpus_allowed_list:\s*(\S+)/m.exec(status)?.[1]?.split(",") ?? [];
  return ranges.flatMap((range) => {
    const [first = 0, last = first] = range.split("-").map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}

/** Returns the command and the arguments that run Node on a core, or on any core. */
export function nodeOn(core: number | undefined, args: readonly string[]): readonly [string, readonly string[]] {
  if (core === undefined) return [process.execPath, args];
  return ["taskset", ["--cpu-list", String(core), process.execPath, ...args]];
}
