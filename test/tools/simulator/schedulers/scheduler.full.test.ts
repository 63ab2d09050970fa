/** Tests the properties that all schedulers share, and the guarantee of each. */
import fc from "fast-check";
import { SCHEDULERS, createScheduler } from "../../../../tools/verify/portfolio.ts";
import {
  pctScheduler,
  posScheduler,
  recordChoices,
  replayScheduler,
  swarmScheduler,
  type Alternative,
  type Scheduler,
  type Concern,
} from "../../../../tools/simulator/index.ts";
import { chain, play, type ToyEvent } from "./toy.ts";

const CONCERNS: readonly Concern[] = ["schedule", "network", "workload", "faults"];
const KINDS = ["arrival", "resend", "operation", "start", "sync", "heal", "timer", "oneShot"] as const;

const EVENTS: fc.Arbitrary<readonly Alternative[]> = fc.uniqueArray(
  fc.record({
    id: fc.nat(30),
    kind: fc.constantFrom(...KINDS),
    place: fc.option(fc.nat(3), { nil: undefined }),
    origin: fc.option(fc.nat(3), { nil: undefined }),
    handler: fc.option(fc.constantFrom("ask", "answer"), { nil: undefined }),
  }),
  { selector: ({ id }) => id, minLength: 1, maxLength: 12 },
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

describe.each(SCHEDULERS)("%s", (name) => {
  const create = (seed: number): Scheduler => createScheduler(name, seed);

  it("chooses in range, and deterministically for a seed", () => {
    fc.assert(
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

  it("uses a separate stream for each concern", () => {
    fc.assert(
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

  it("makes the same workload and fault choices regardless of the events", () => {
    fc.assert(
      fc.property(fc.nat(), QUERIES, (seed, queries) => {
        for (const concern of ["workload", "faults"] as const) {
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

/** Returns the fraction of seeds whose event order satisfies a predicate. */
function share(
  seeds: number,
  create: (seed: number) => Scheduler,
  is: (order: readonly string[]) => boolean,
  system: readonly ToyEvent[],
): number {
  let hits = 0;
  for (let seed = 1; seed <= seeds; seed++) if (is(play(create(seed), system))) hits++;
  return hits / seeds;
}

describe("PCT", () => {
  const before = (order: readonly string[], ...names: readonly string[]): boolean =>
    names.every((name, i) => i === 0 || order.indexOf(names[i - 1] ?? "") < order.indexOf(name));
  const [chains, length] = [4, 8];
  const system = ["a", "b", "c", "d"].map((name) => chain(name, length));
  const events = chains * length;

  it.each<[number, readonly string[]]>([
    // One chain completes before another begins.
    [1, ["a8", "b1"]],
    // One chain is preempted at a given point, and resumes after another completes.
    [2, ["a3", "b1", "b8", "a4"]],
    [3, ["a3", "b1", "b3", "a4", "a8", "b4"]],
  ])("finds a bug of depth %s with at least the guaranteed probability", (depth, names) => {
    const guaranteed = 1 / (chains * events ** (depth - 1));
    const seeds = Math.min(8_000, Math.ceil(40 / guaranteed));
    const found = share(
      seeds,
      (seed) => pctScheduler(seed, { depth, events }),
      (order) => before(order, ...names),
      system,
    );
    expect(found).toBeGreaterThanOrEqual(guaranteed);
  });

  it("chains events to their causes, and becomes uniform when a run exceeds its expected length", () => {
    const forked: ToyEvent = { name: "root", causes: [chain("x", 5), chain("y", 5)] };
    for (let seed = 1; seed <= 50; seed++) {
      const order = play(pctScheduler(seed, { depth: 1, events: 11 }), [forked]).join(" ");
      expect(["root x1 x2 x3 x4 x5 y1 y2 y3 y4 y5", "root y1 y2 y3 y4 y5 x1 x2 x3 x4 x5"]).toContain(order);
    }
    const starving = (seed: number): readonly string[] =>
      play(pctScheduler(seed, { depth: 1, events: 5 }), [chain("x", 200), chain("y", 1)]);
    for (let seed = 1; seed <= 20; seed++) expect(starving(seed).indexOf("y1")).toBeLessThan(40);
  });
});

describe("POS", () => {
  it("samples all orders of racing events about equally, despite independent events", () => {
    const racing = ["p", "q", "r", "s"].map((name) => ({ name, place: 1 }));
    const beside = [chain("x", 20), chain("y", 20)].map((event) => ({ ...event, place: 2 }));
    const counts = new Map<string, number>();
    const seeds = 4800;
    for (let seed = 1; seed <= seeds; seed++) {
      const order = play(posScheduler(seed), [...racing, ...beside]).filter((name) => /^[p-s]$/.test(name));
      counts.set(order.join(""), (counts.get(order.join("")) ?? 0) + 1);
    }
    expect(counts.size).toBe(24);
    expect(Math.min(...counts.values())).toBeGreaterThan(seeds / 24 / 2);
  });

  it("schedules one of many racing events last with a fair probability", () => {
    const system: readonly ToyEvent[] = [
      { name: "late", place: 1 },
      ...Array.from({ length: 9 }, (_, i) => ({ name: `${i}`, place: 1 })),
    ];
    const last = share(2000, posScheduler, (order) => order.at(-1) === "late", system);
    expect(last).toBeGreaterThan(0.07);
  });
});

it("swarm scheduling starves some handlers in some runs", () => {
  const system = [...Array.from({ length: 30 }, (_, i) => ({ name: `many${i}` })), { name: "rare" }];
  const last = share(1000, swarmScheduler, (order) => order.at(-1) === "rare", system);
  expect(last).toBeGreaterThan(2 / system.length);
});
