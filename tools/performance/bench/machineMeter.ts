/** Measures the idle and steal time of the whole machine. */
import { existsSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { sum } from "../../collections.ts";

/** Fractions of the time of all cores, from 0 to 1. */
export interface MachineUse {
  readonly idle: number;
  /** Time taken by the hypervisor. */
  readonly steal: number;
}

interface Times {
  readonly idle: number;
  readonly steal: number;
  readonly total: number;
}

/** Starts measuring, and returns a function that reports the use since then. */
export function measureMachine(): () => MachineUse {
  const before = readTimes();
  return () => {
    const after = readTimes();
    const total = Math.max(after.total - before.total, 1);
    return { idle: (after.idle - before.idle) / total, steal: (after.steal - before.steal) / total };
  };
}

function readTimes(): Times {
  if (!existsSync("/proc/stat")) {
    const times = cpus().map((cpu) => cpu.times);
    const idle = sum(times.map((time) => time.idle));
    return { idle, steal: 0, total: sum(times.flatMap((time) => Object.values<number>(time))) };
  }
  const [line = ""] = readFileSync("/proc/stat", "utf8").split("\n");
  // user, nice, system, idle, iowait, irq, softirq, steal. The remaining columns are included in the first two.
  const figures = line.trim().split(/\s+/).slice(1, 9).map(Number);
  const [, , , idle = 0, waiting = 0, , , steal = 0] = figures;
  return { idle: idle + waiting, steal, total: sum(figures) };
}
