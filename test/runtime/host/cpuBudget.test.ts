import { cpuBudget } from "../../../runtime/host/cpuBudget.ts";

afterEach(() => jest.restoreAllMocks());

it.each([
  ["is not spent, and makes no further system call, before the wall time has passed", 4, 4000, false, 1],
  ["is not spent by time in which the process did not run", 100, 4000, false, 2],
  ["is spent by user and system CPU time together", 5, 5000, true, 2],
])("a budget %s", (_, milliseconds, microseconds, expected, calls) => {
  let each = 1e6;
  const now = jest.spyOn(Date, "now").mockReturnValue(1000);
  const usage = jest
    .spyOn(process, "cpuUsage")
    .mockImplementation((before) => ({ user: each - (before?.user ?? 0), system: each - (before?.system ?? 0) }));
  const isSpent = cpuBudget(5);
  now.mockReturnValue(1000 + milliseconds);
  each += microseconds / 2;
  expect(isSpent()).toBe(expected);
  expect(usage).toHaveBeenCalledTimes(calls);
});
