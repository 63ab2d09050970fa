/** How much CPU processes have used, asked from outside: a process that is held back answers late, and then for another time. */
import { existsSync, readdirSync, readFileSync } from "node:fs";

/**
 * Begins to measure processes, by name.
 *
 * @returns what gives the part of a core that each has used since then; of those that have ended, and where Linux does not tell, nothing.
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

/** Nanoseconds. */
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
    return 0; // the thread has just ended
  }
}
