import * as fc from "fast-check";
import { shrinkChoices, type Trial } from "../../../../tools/verify/counterexample/shrinkChoices.ts";
import type { Choices, Concern } from "../../../../tools/simulator/index.ts";

const CONCERNS: readonly Concern[] = ["schedule", "network", "workload", "faults", "batches", "drivers"];

const numbers = fc.array(fc.nat(9), { maxLength: 24 });
const someChoices: fc.Arbitrary<Choices> = fc.record({
  schedule: numbers,
  network: numbers,
  workload: numbers,
  faults: numbers,
  batches: numbers,
  drivers: numbers,
});

/** A synthetic run fails if its choices for `concern` contain `subsequence`. */
interface Bug {
  readonly concern: Concern;
  readonly subsequence: readonly number[];
}
const someBug: fc.Arbitrary<Bug> = fc.record({
  concern: fc.constantFrom(...CONCERNS),
  subsequence: fc.array(fc.integer({ min: 1, max: 9 }), { maxLength: 4 }),
});

function has({ concern, subsequence }: Bug, choices: Choices): boolean {
  let found = 0;
  for (const choice of choices[concern]) if (choice === subsequence[found]) found++;
  return found === subsequence.length;
}

function trialOf(choices: Choices): Trial {
  return { choices, size: [choices.faults.filter((choice) => choice > 0).length] };
}

function total(choices: Choices): number {
  return CONCERNS.reduce((sum, concern) => sum + choices[concern].length, 0);
}

const failing = fc
  .tuple(someChoices, fc.array(someBug, { minLength: 1, maxLength: 3 }))
  .filter(([choices, bugs]) => bugs.every((bug) => has(bug, choices)));

test("returns a failing run that is no longer, and never tries a negative choice", async () => {
  await fc.assert(
    fc.property(failing, ([choices, bugs]) => {
      const tried: string[] = [JSON.stringify(choices)];
      const { smallest, tried: count } = shrinkChoices(trialOf(choices), {
        budget: 100_000,
        runCandidate: (candidate) => {
          tried.push(JSON.stringify(candidate));
          expect(Math.min(0, ...CONCERNS.flatMap((concern) => candidate[concern]))).toBe(0);
          return bugs.every((bug) => has(bug, candidate)) ? trialOf(candidate) : undefined;
        },
      });
      expect(bugs.every((bug) => has(bug, smallest.choices))).toBe(true);
      expect(total(smallest.choices)).toBeLessThanOrEqual(total(choices));
      expect(count).toBe(tried.length - 1);
      expect(new Set(tried).size).toBeGreaterThanOrEqual(count);
    }),
  );
});

test("is idempotent", async () => {
  await fc.assert(
    fc.property(failing, ([choices, bugs]) => {
      const options = {
        budget: 100_000,
        runCandidate: (candidate: Choices) =>
          bugs.every((bug) => has(bug, candidate)) ? trialOf(candidate) : undefined,
      };
      const once = shrinkChoices(trialOf(choices), options).smallest;
      expect(shrinkChoices(once, options).smallest).toEqual(once);
    }),
  );
});

test("reduces a single bug to exactly its choices", () => {
  const schedule = [4, 0, 7, 1, 1, 3, 0, 9, 2, 5];
  const { smallest } = shrinkChoices(
    trialOf({ schedule, network: [1, 2, 3], workload: [1], faults: [0, 4, 0], batches: [], drivers: [] }),
    {
      budget: 10_000,
      runCandidate: (candidate) =>
        has({ concern: "schedule", subsequence: [7, 9] }, candidate) ? trialOf(candidate) : undefined,
    },
  );
  expect(smallest.choices).toEqual({
    schedule: [7, 9],
    network: [],
    workload: [],
    faults: [],
    batches: [],
    drivers: [],
  });
});

test("stops at the budget and returns the smallest run so far", () => {
  const schedule = Array.from({ length: 64 }, () => 1);
  let tried = 0;
  const { smallest } = shrinkChoices(
    trialOf({ schedule, network: [], workload: [], faults: [], batches: [], drivers: [] }),
    {
      budget: 5,
      runCandidate: (candidate) => {
        tried++;
        return candidate.schedule.length >= 20 ? trialOf(candidate) : undefined;
      },
    },
  );
  expect(tried).toBe(5);
  expect(smallest.choices.schedule.length).toBeGreaterThanOrEqual(20);
  expect(smallest.choices.schedule.length).toBeLessThan(64);
});
