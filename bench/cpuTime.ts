/** Reads CPU time from /proc. A busy process would answer a query late, and for the wrong interval. */
import { existsSync, readdirSync, readFileSync } from "node:fs";

/**
 * Starts measuring the named processes.
 *
 * @returns a function that reports the share of a core that each has used since. It omits processes without scheduler
 *   statistics, such as those that have exited.
 */
export function measureCpu(pids: ReadonlyMap<string, number>): () => ReadonlyMap<string, number> {
  const begun = performance.now();
  const before = readAll(pids);
  return () => {
    const milliseconds = performance.now() - begun;
    return new Map(
      [...readAll(pids)].map(([name, used]) => [name, (used - (before.get(name) ?? used)) / 1e6 / milliseconds]),
    );
  };
}

/** Returns the CPU time of each process in nanoseconds. */
function readAll(pids: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  return new Map(
    [...pids].flatMap(([name, pid]) => {
      const threads = `/proc/${String(pid)}/task`;
      if (!existsSync(`${threads}/${String(pid)}/schedstat`)) return [];
      const used = readdirSync(threads).map((thread) => readNanoseconds(`${threads}/${thread}/schedstat`));
      return [[name, used.reduce((sum, one) => sum + one, 0)]];
    }),
  );
}

function readNanoseconds(file: string): number {
  try {
    return Number(readFileSync(file, "utf8").split(" ")[0]);
  } catch {
    return 0; // the thread has just exited
  }
}
