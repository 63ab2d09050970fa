import type { Role } from "../../../plugin/model/protocol.ts";
import { VALUES } from "./cases.ts";
import { examineRestarts } from "./examineRestarts.ts";

/** Lists the seeds of the first revealing uses of a value. */
const seedsOf = (value: string): readonly number[] =>
  Array.from({ length: 20 }, (_, i) => VALUES.indexOf(value) + i * VALUES.length);

it.each([
  ["twice(m.small)", "restarts together"],
  ["twice(m.large)", "equal when writable"],
  ["twice(Object.freeze({ n: 1, list: [1] }))", "opaque if durable"],
])(
  "predicts what a restart changes in %s",
  (value, expected) => {
    const results = seedsOf(value).map((seed) => examineRestarts(seed));
    expect(results.filter(({ kind }) => kind === "failed")).toEqual([]);
    expect(results.map(({ kind }) => kind)).toContain(expected);
  },
  240_000,
);

it("catches an analysis that overlooks a comparison", () => {
  const distort = ({ observesRestart: _, ...role }: Role): Role => role;
  expect(seedsOf("twice(m.small)").some((seed) => examineRestarts(seed, distort).kind === "failed")).toBe(true);
}, 240_000);
