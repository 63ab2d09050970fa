import * as fc from "fast-check";
import { partitionOf } from "../../../../runtime/index.ts";
import {
  allocate,
  curveOf,
  evaluate,
  fasterBeyond,
  TOLERANCE,
  type Choice,
  type RoleOption,
} from "../../../../tools/performance/optimizer/allocate.ts";
import { busiestPartition, type ComponentLoad } from "../../../../tools/performance/optimizer/price.ts";
import { CALIBRATION } from "./fixedProfile.ts";

const conditions = { calibration: { ...CALIBRATION, flush: 0 }, inFlight: 1000, hops: 2 };
type Spread = ComponentLoad["tasks"][number]["spread"];

function load(
  role: string,
  name: string,
  microseconds: number,
  isDivisible: boolean,
  spread: Spread = { kind: "hottest", share: 0 },
): ComponentLoad {
  const tasks = [{ handler: "handle", microseconds, messages: 2, spread }];
  return {
    role,
    name,
    isDivisible,
    tasks,
    coordinator: undefined,
    sends: new Map(),
    receives: new Map(),
    upstream: [],
    routedBy: new Map(),
    keyCopies: [],
  };
}

function option(nodes: number, ...loads: readonly ComponentLoad[]): RoleOption {
  return { role: loads[0]?.role ?? "", nodes, loads, trial: { requests: [], components: [], refusals: [] } };
}

function everyChoice(own: readonly RoleOption[], most: number): readonly Choice[] {
  const counts = (one: ComponentLoad): number[] => Array.from({ length: one.isDivisible ? most : 1 }, (_, i) => i + 1);
  return own.flatMap((one) =>
    one.loads
      .reduce<number[][]>((all, next) => all.flatMap((some) => counts(next).map((count) => [...some, count])), [[]])
      .map((partitions) => ({ option: one, partitions })),
  );
}

it("is as fast as an exhaustive search, with the fewest machines of all plans that are", async () => {
  const component = fc.tuple(fc.integer({ min: 1, max: 60 }), fc.boolean(), fc.constantFrom(0, 0, 0.1, 0.4));
  const role = fc.tuple(
    fc.integer({ min: 1, max: 3 }),
    component,
    fc.array(fc.tuple(component, component), { maxLength: 2 }),
  );
  await fc.assert(
    fc.property(role, role, fc.integer({ min: 6, max: 11 }), (a, b, budget) => {
      const options = [a, b].map(([nodes, whole, splits], r) =>
        [[whole], ...splits].map((components) =>
          option(
            nodes,
            ...components.map(([work, divides, share], i) =>
              load(`R${String(r)}`, String(i), work, divides, { kind: "hottest", share }),
            ),
          ),
        ),
      );
      const [first = [], second = []] = options.map((own) => everyChoice(own, budget - 1));
      const feasible = first
        .flatMap((x) => second.map((y) => evaluate([x, y], conditions)))
        .filter(({ machines }) => machines <= budget);
      const optimum = Math.min(...feasible.map(({ peak }) => peak));
      const [best] = allocate(options, budget, conditions);
      expect(best?.machines).toBeLessThanOrEqual(budget);
      expect(best?.peak).toBeLessThanOrEqual(optimum * TOLERANCE * 1.0001);
      const asFast = feasible.filter(({ peak }) => peak <= optimum * TOLERANCE);
      expect(best?.machines).toBe(Math.min(...asFast.map(({ machines }) => machines)));
    }),
    { numRuns: 40 },
  );
});

it.each([
  [10.2, 3],
  [10.5, 6],
])("leaves three roles whole at %d µs, instead of 10 when split, only within the margin", (whole, machines) => {
  const options = ["A", "B", "C"].map((role) => [
    option(1, load(role, "main", 30, false)),
    option(1, load(role, "main", whole, false)),
    option(1, load(role, "main", 10, false), load(role, "broadcaster", 5, false)),
  ]);
  expect(allocate(options, 8, conditions)[0]?.machines).toBe(machines);
});

it("stops adding partitions when the neighbour's flushes outweigh the gain", () => {
  const front = { ...load("Front", "main", 5, false), sends: new Map([["Back.work", 1]]) };
  const back = { ...load("Back", "main", 100, true), receives: new Map([["Back.work", { Front: 1 }]]) };
  const options = [[option(1, front)], [option(1, back)]];
  const machinesWith = (flush: number) =>
    allocate(options, 64, { calibration: { ...CALIBRATION, flush }, inFlight: 100, hops: 2 })[0]?.machines;
  expect(machinesWith(0)).toBe(21);
  expect(machinesWith(25)).toBeLessThan(14);
});

describe("two partitioned components that exchange messages", () => {
  const flushing = { calibration: { ...CALIBRATION, flush: 25 }, inFlight: 100, hops: 2 };
  const optionsWith = (routedBy: string) => [
    option(1, {
      ...load("Front", "main", 90, true),
      sends: new Map([["Back.work", 1]]),
      keyCopies: [["Back.work", ["id"]]],
    }),
    option(1, {
      ...load("Back", "main", 40, true),
      tasks: load("Back", "main", 40, true).tasks.map((task) => ({ ...task, messages: 100 })),
      receives: new Map([["Back.work", { Front: 1 }]]),
      routedBy: new Map([["Back.work", routedBy]]),
    }),
  ];

  it.each([
    [8, 4],
    [6, 4],
    [7, 4],
    [3, 3],
  ])("have the links that the routing hash gives %i and %i partitions with one key", (front, back) => {
    const keys = Array.from({ length: 1000 }, (_, key) => key).filter((key) => partitionOf(key, back) === 0);
    const flushOf = (routedBy: string) =>
      evaluate(
        optionsWith(routedBy).map((one, i) => ({ option: one, partitions: [i === 0 ? front : back] })),
        flushing,
      ).processes[1]?.flush;
    expect(flushOf("id")).toBeCloseTo(new Set(keys.map((key) => partitionOf(key, front))).size / 2);
    expect(flushOf("owner")).toBeCloseTo(front / 2);
  });

  it("get counts that are multiples of each other if they share a key", () => {
    const [best] = allocate(
      optionsWith("id").map((one) => [one]),
      22,
      flushing,
    );
    expect(best?.choices.map(({ partitions }) => partitions[0])).toEqual([14, 7]);
  });
});

it("counts a coordinator for each node, but only with several partitions", () => {
  const replicated = {
    ...load("Store", "main", 90, true),
    coordinator: { name: "coordinator", pauses: [], isAlways: false },
  };
  const curve = curveOf([[option(3, replicated)]], 12, conditions);
  expect(curve.map(({ machines }) => machines)).toEqual([3, 9, 12]);
});

it("places hot keys by the real routing hash", () => {
  const keys = Array.from({ length: 20 }, (_, i) => `key ${String(i)}`);
  const [a = "", b = ""] = keys.filter((key) => partitionOf(key, 4) === 0);
  const other = keys.find((key) => partitionOf(key, 4) === 1) ?? "";
  const busiestWith = (second: string): number =>
    busiestPartition(
      load("Store", "main", 100, true, {
        kind: "keys",
        hot: [
          [a, 0.4],
          [second, 0.2],
        ],
      }),
      4,
      conditions.calibration,
    ).microseconds;
  expect(busiestWith(b)).toBeCloseTo(70);
  expect(busiestWith(other)).toBeCloseTo(50);
});

it("finds a gain that needs many more machines, and none if the bottleneck cannot be divided", () => {
  const beyond = (isDivisible: boolean) =>
    fasterBeyond([[option(70, load("Member", "main", 10, isDivisible))]], 70, 4, conditions)?.machines;
  expect([beyond(true), beyond(false)]).toEqual([280, undefined]);
});
