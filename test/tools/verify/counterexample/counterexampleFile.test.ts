import * as fc from "fast-check";
import {
  parseCounterexampleFile,
  printCounterexampleFile,
  type CounterexampleFile,
} from "../../../../tools/verify/counterexample/counterexampleFile.ts";

const numbers = fc.array(fc.nat(300), { maxLength: 30 });
const someFile: fc.Arbitrary<CounterexampleFile> = fc.record({
  protocol: fc.string(),
  workload: fc.constantFrom("declared", "generated", "boundary"),
  setup: fc.record({
    seed: fc.nat(),
    clients: fc.integer({ min: 1, max: 9 }),
    operations: fc.integer({ min: 1, max: 9 }),
    partitions: fc.option(fc.integer({ min: 1, max: 9 }), { nil: undefined }),
    faults: fc.oneof(fc.boolean(), fc.constant({ losses: true, crashes: false })),
  }),
  choices: fc.record({
    schedule: numbers,
    network: numbers,
    workload: numbers,
    faults: numbers,
    batches: numbers,
    drivers: numbers,
  }),
  problem: fc.record({
    kind: fc.constantFrom("cycle" as const, "replay mismatch" as const, "crash" as const),
    summary: fc.string({ unit: "binary" }),
    trace: fc.array(fc.string({ unit: "binary" }), { maxLength: 3 }),
  }),
});

test("parses every file that it prints", async () => {
  await fc.assert(
    fc.property(someFile, (file) => {
      expect(parseCounterexampleFile(printCounterexampleFile(file))).toEqual(file);
    }),
  );
});

const good = printCounterexampleFile({
  protocol: "..",
  workload: "declared",
  setup: { seed: 1, clients: 1, operations: 1, partitions: undefined, faults: false },
  choices: { schedule: [1, 2], network: [], workload: [], faults: [], batches: [], drivers: [] },
  problem: { kind: "cycle", summary: "A comes before itself.", trace: [] },
});

test("reads a file without the choices for the timers of drivers", () => {
  const stored = good.replace(/,\s*"drivers": \[\]/, "");
  expect(stored).not.toContain("drivers");
  expect(parseCounterexampleFile(stored)).toEqual(parseCounterexampleFile(good));
});

test.each([
  ["invalid JSON", "{", "it is not JSON"],
  ["a list", "[]", "it is not an object."],
  ["another format", '{"format":"x"}', 'it has no "format": "riven counterexample".'],
  [
    "another version",
    good.replace('"version": 1', '"version": 7'),
    "it has version 7, and this Riven reads version 1.",
  ],
  ["zero clients", good.replace('"clients": 1', '"clients": 0'), "setup.clients is not a whole number from 1 to 64."],
  [
    "too many clients",
    good.replace('"clients": 1', '"clients": 1e9'),
    "setup.clients is not a whole number from 1 to 64.",
  ],
  [
    "too many partitions",
    good.replace('"partitions": null', '"partitions": 100000'),
    "setup.partitions is not a whole number from 1 to 256.",
  ],
  ["a fractional choice", good.replace("[1, 2]", "[1, 2.5]"), "choices.schedule[1] is not a whole number, 0 or more."],
  ["choices that are not a list", good.replace("[1, 2]", "7"), "choices.schedule is not a list."],
  ["an unknown kind", good.replace('"cycle"', '"bad luck"'), "verdict.kind is not one of cycle, "],
  [
    "a fault that is not a boolean",
    good.replace('"faults": false', '"faults": {"floods": 1}'),
    "setup.faults.floods is not true or false.",
  ],
])("rejects %s", (_, text, message) => {
  expect(() => parseCounterexampleFile(text)).toThrow(message);
});
