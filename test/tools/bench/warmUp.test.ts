import { warmUp } from "../../../tools/bench/warmUp.ts";

/** How many steps it takes when commands cost this, one step after the other. */
async function stepsFor(costs: readonly (number | undefined)[], mostSteps = 20): Promise<number> {
  let steps = 0;
  await warmUp(() => Promise.resolve(costs[Math.min(steps++, costs.length - 1)]), mostSteps);
  return steps;
}

it("goes on while commands get cheaper, and four steps longer", async () => {
  expect(await stepsFor([100, 50, 40, 30, 29.9])).toBe(8);
  expect(await stepsFor([10])).toBe(5);
});

it("does not take one expensive step for the end", async () => {
  expect(await stepsFor([100, 50, 80, 40, 39.9])).toBe(8);
});

it("waits for the first commands, and not forever", async () => {
  expect(await stepsFor([undefined, undefined, undefined, 10])).toBe(8);
  expect(await stepsFor([undefined])).toBe(20);
});
