/** Tests the properties that all schedulers share, and the guarantee of each. */
import fc from "fast-check";
import { SCHEDULERS, createScheduler } from "../../../../tools/verify/portfolio.ts";
import {
  bytesScheduler,
  exhaust,
  fuzz,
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

describe("bytesScheduler", () => {
  it("accepts any bytes, and chooses the first alternative after the last one", () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
        expect(play(bytesScheduler(bytes), [chain("a", 10), chain("b", 10)])).toHaveLength(20);
      }),
    );
    expect(play(bytesScheduler(new Uint8Array()), [chain("a", 3), chain("b", 1)])).toEqual(["a1", "b1", "a2", "a3"]);
  });

  it("chooses among more than 256 alternatives", () => {
    const bytes = Uint8Array.from({ length: 16 }, (_, i) => (i === 0 || i === 2 ? 3 : 0));
    expect(bytesScheduler(bytes).choose(1000, "schedule")).toBe(3 * 256 + 3);
  });
});

describe("fuzzing", () => {
  /** Fails if the first eight schedule choices count up, which a random input does with probability 16^-8. */
  const countUp = (bytes: Uint8Array): { readonly coverage: readonly string[]; readonly isFailure: boolean } => {
    const scheduler = bytesScheduler(bytes);
    let right = 0;
    while (right < 8 && scheduler.choose(16, "schedule") === right + 1) right++;
    return { coverage: [`${right}`], isFailure: right === 8 };
  };

  it("follows new coverage, and is deterministic for a seed", () => {
    const options = { seed: 1, runs: 100_000, length: 32, run: countUp };
    const { failing, runs, corpus } = fuzz(options);
    if (failing === undefined) throw new Error("Nothing was found.");
    expect(countUp(failing).isFailure).toBe(true);
    expect(corpus.length).toBeLessThanOrEqual(9);
    expect(fuzz(options).runs).toBe(runs);
    expect(fuzz({ ...options, run: (bytes) => ({ ...countUp(bytes), coverage: [] }) }).failing).toBeUndefined();
  });
});

describe("exhaust", () => {
  const factorial = (n: number): number => (n <= 1 ? 1 : n * factorial(n - 1));

  it.each([1, 2, 3, 4, 5, 6])("enumerates each order of %s events once", (n) => {
    const orders = new Set<string>();
    const names = Array.from({ length: n }, (_, i) => ({ name: `${i}` }));
    const seen = exhaust((scheduler) => orders.add(play(scheduler, names).join(" ")));
    expect(seen).toEqual({ runs: factorial(n), pruned: 0, isComplete: true });
    expect(orders.size).toBe(factorial(n));
  });

  it("counts the interleavings of chains", () => {
    const runs = exhaust((scheduler) => play(scheduler, [chain("a", 4), chain("b", 4)])).runs;
    expect(runs).toBe(70);
  });

  it("prunes revisited states and still reaches every state", () => {
    const states = new Set<string>();
    const met = new Set<string>();
    let state: string[] = [];
    let isNew = true;
    const { runs, pruned, isComplete } = exhaust(
      (scheduler) => {
        state = [];
        isNew = true;
        const tracked: Scheduler = {
          choose(n, concern, interleaved) {
            const chosen = scheduler.choose(n, concern, interleaved);
            state.push(interleaved?.[chosen]?.handler ?? "");
            states.add([...state].sort().join(" "));
            isNew = false;
            return chosen;
          },
        };
        play(tracked, [chain("a", 4), chain("b", 4)]);
      },
      {
        wasSeen: () => {
          const digest = [...state].sort().join(" ");
          const known = !isNew && met.has(digest);
          met.add(digest);
          return known;
        },
      },
    );
    // A state is the progress of each chain. No choice leads to the initial state, so it is not counted.
    expect(states.size).toBe(24);
    expect(isComplete).toBe(true);
    expect(pruned).toBeGreaterThan(0);
    expect(runs).toBeLessThan(70);
  });

  it("respects its bounds, and enumerates only the requested concerns", () => {
    const query = (concern: Concern) => (scheduler: Scheduler) => void scheduler.choose(3, concern);
    expect(exhaust(query("faults"))).toEqual({ runs: 1, pruned: 0, isComplete: true });
    expect(exhaust(query("faults"), { concerns: ["faults"] }).runs).toBe(3);
    const many = Array.from({ length: 8 }, (_, i) => ({ name: `${i}` }));
    expect(exhaust((scheduler) => play(scheduler, many), { runs: 100 })).toEqual({
      runs: 100,
      pruned: 0,
      isComplete: false,
    });
    expect(exhaust((scheduler) => play(scheduler, many), { choices: 2 }).runs).toBe(56);
  });

  it("reports an incomplete search if it pruned under a bound on choices", () => {
    const met = new Set<string>();
    const outcomes = new Set<number>();
    let state = "";
    const { isComplete, pruned } = exhaust(
      (scheduler) => {
        state = "fork";
        const isShort = scheduler.choose(2, "schedule") === 1;
        state = "detour";
        if (!isShort) scheduler.choose(2, "schedule");
        state = "end"; // One choice remains, or none.
        outcomes.add(scheduler.choose(2, "schedule"));
      },
      { choices: 2, wasSeen: () => met.size === met.add(state).size },
    );
    expect(pruned).toBeGreaterThan(0);
    expect([...outcomes, isComplete]).toEqual([0, false]);
  });

  it("rejects a nondeterministic run", () => {
    let n = 3;
    expect(() => exhaust((scheduler) => [scheduler.choose(2, "schedule"), scheduler.choose(n++, "schedule")])).toThrow(
      "The run is not deterministic",
    );
  });
});
