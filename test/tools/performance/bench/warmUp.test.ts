import { warmUp } from "../../../../tools/performance/bench/warmUp.ts";

/** Counts the warm-up steps for a sequence of costs whose last element repeats. */
async function stepsFor(costs: readonly (number | undefined)[], maxSteps = 20): Promise<number> {
  let steps = 0;
  await warmUp(() => Promise.resolve(costs[Math.min(steps++, costs.length - 1)]), maxSteps);
  return steps;
}

it("stops four steps after the cost stops falling", async () => {
  expect(await stepsFor([100, 50, 40, 30, 29.9])).toBe(8);
  expect(await stepsFor([10])).toBe(5);
});

it("continues after one expensive step", async () => {
  expect(await stepsFor([100, 50, 80, 40, 39.9])).toBe(8);
});

it("waits for the first completed commands, up to the step limit", async () => {
  expect(await stepsFor([undefined, undefined, undefined, 10])).toBe(8);
  expect(await stepsFor([undefined])).toBe(20);
});
