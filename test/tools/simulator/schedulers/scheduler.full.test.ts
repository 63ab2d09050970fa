/** Tests the properties that all schedulers share. */
import * as fc from "fast-check";
import {
  laggingScheduler,
  randomScheduler,
  recordChoices,
  replayScheduler,
  type Alternative,
  type Scheduler,
  type Concern,
} from "../../../../tools/simulator/index.ts";
import { chain, play, type ToyEvent } from "./toy.ts";

const CONCERNS: readonly Concern[] = ["schedule", "network", "workload", "faults", "batches", "drivers"];
const KINDS = ["arrival", "resend", "operation", "start", "sync", "heal", "timer", "oneShot"] as const;

const EVENTS: fc.Arbitrary<readonly Alternative[]> = fc.array(
  fc.record({ kind: fc.constantFrom(...KINDS), isForward: fc.boolean() }),
  { minLength: 1, maxLength: 12 },
);

/** One call of `choose`. */
type Query = { readonly concern: Concern; readonly n: number } | readonly Alternative[];

const QUERIES: fc.Arbitrary<readonly Query[]> = fc.array(
  fc.oneof(EVENTS, fc.record({ concern: fc.constantFrom(...CONCERNS), n: fc.integer({ min: 1, max: 1000 }) })),
  { maxLength: 60 },
);

const isEvents = (query: Query): query is readonly Alternative[] => Array.isArray(query);

function answers(scheduler: Scheduler, queries: readonly Query[]): readonly number[] {
  return queries.map((query) =>
    isEvents(query) ? scheduler.choose(query.length, "schedule", query) : scheduler.choose(query.n, query.concern),
  );
}

describe.each([
  ["random", randomScheduler],
  ["lagging", laggingScheduler],
])("%s", (_name, create) => {
  it("chooses in range, and deterministically for a seed", async () => {
    await fc.assert(
      fc.property(fc.nat(), QUERIES, (seed, queries) => {
        const chosen = answers(create(seed), queries);
        chosen.forEach((choice, index) => {
          const query = queries[index];
          const n = query === undefined ? 0 : isEvents(query) ? query.length : query.n;
          expect(Number.isInteger(choice) && choice >= 0 && choice < n).toBe(true);
        });
        expect(answers(create(seed), queries)).toEqual(chosen);
      }),
    );
  });

  it("uses a separate stream for each concern", async () => {
    await fc.assert(
      fc.property(fc.nat(), QUERIES, fc.constantFrom(...CONCERNS), (seed, queries, concern) => {
        // Event choices are excluded, because they may draw from the network's stream.
        const isSelected = (query: Query): boolean => !isEvents(query) && query.concern === concern;
        const selected = queries.filter(isSelected);
        const others = queries.filter((query) => isSelected(query) || (!isEvents(query) && query.concern !== concern));
        const interleaved = answers(create(seed), others).filter((_, index) => isSelected(others[index] ?? []));
        expect(interleaved).toEqual(answers(create(seed), selected));
      }),
    );
  });

  it("makes the same workload and fault choices regardless of the events", async () => {
    await fc.assert(
      fc.property(fc.nat(), QUERIES, (seed, queries) => {
        for (const concern of ["workload", "faults", "batches", "drivers"] as const) {
          const isSelected = (query: Query): boolean => !isEvents(query) && query.concern === concern;
          const interleaved = answers(create(seed), queries).filter((_, index) => isSelected(queries[index] ?? []));
          expect(interleaved).toEqual(answers(create(seed), queries.filter(isSelected)));
        }
      }),
    );
  });

  it("can be replayed from a recording", () => {
    const recording = recordChoices(create(5));
    const system = [chain("a", 4), chain("b", 4), chain("c", 4)];
    const played = play(recording.scheduler, system);
    expect(play(replayScheduler(recording.choices), system)).toEqual(played);
  });
});

it("the lagging scheduler lets a longer exchange overtake a forward more often than the random one", () => {
  const system: readonly ToyEvent[] = [{ name: "forward", isForward: true }, chain("message", 6)];
  const seeds = Array.from({ length: 200 }, (_, seed) => seed);
  const countOvertaken = (create: (seed: number) => Scheduler): number =>
    seeds.filter((seed) => play(create(seed), system).at(-1) === "forward").length;
  expect(countOvertaken(laggingScheduler)).toBeGreaterThan(3 * countOvertaken(randomScheduler));
});
