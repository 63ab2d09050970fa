/**
 * Tells an inbox when a turn has worked long enough. If `@On() verify(m)` takes 2 ms and 100 messages are queued, the
 * first replies should not wait 200 ms for the last.
 */

/** Starts a budget of CPU milliseconds, and returns a function that tests whether it is spent. */
export type CpuBudget = (milliseconds: number) => () => boolean;

/**
 * Measures the CPU time of this process, so time spent descheduled does not count. Reading CPU time is a system call
 * that costs as much as a message, so the test skips it until enough wall time has passed.
 */
export const cpuBudget: CpuBudget = (milliseconds) => {
  const earliest = Date.now() + milliseconds;
  const before = process.cpuUsage();
  return () => {
    if (Date.now() < earliest) return false;
    const { user, system } = process.cpuUsage(before);
    return user + system >= milliseconds * 1000;
  };
};
