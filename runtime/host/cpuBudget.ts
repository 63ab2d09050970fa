/** Begins to count. What it gives says whether so many milliseconds of CPU have been used since. */
export type CpuBudget = (milliseconds: number) => () => boolean;

/**
 * That of this process. Time in which it does not run is no work done. But to ask for its CPU is a system call that costs as much
 * as a message, so that waits until as much time has passed.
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
