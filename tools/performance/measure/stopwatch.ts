/** Returns the CPU time of this process, in microseconds. */
export function cpuTime(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

/** A longer lap may include time in which another process had the core. */
const SUSPICIOUS_MICROSECONDS = 200;

/**
 * Measures the CPU time of consecutive short laps on a shared machine. Reading the CPU time costs as much as an
 * activation, so the stopwatch reads the wall clock, and consults the CPU time only after a long lap.
 */
export class Stopwatch {
  #wall = performance.now();
  #cpu = cpuTime();
  /** The total of the laps since the CPU time was read. */
  #since = 0;

  /** Returns the microseconds since the previous call. */
  lap(): number {
    const now = performance.now();
    const elapsed = (now - this.#wall) * 1000;
    this.#wall = now;
    if (elapsed < SUSPICIOUS_MICROSECONDS) {
      this.#since += elapsed;
      return elapsed;
    }
    const cpu = cpuTime();
    const used = Math.max(0, Math.min(elapsed, cpu - this.#cpu - this.#since));
    this.#cpu = cpu;
    this.#since = 0;
    return used;
  }
}
