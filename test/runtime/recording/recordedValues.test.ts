import { inspect } from "node:util";
import type { Json } from "../../../decorators/schema.ts";
import { decodeValue, encodeValue } from "../../../runtime/recording/index.ts";

const stored = (value: unknown): string => JSON.stringify(encodeValue(value));
const restored = (value: unknown): unknown => decodeValue(JSON.parse(stored(value)) as Json);

it.each([
  [{ id: "a", list: [1, null, undefined], $: "map" }],
  [[NaN, -0, -Infinity, 5n, new Date(7), new Uint8Array([1, 2])]],
  [new Map([["a", new Set([{ b: true }])]])],
])("restores %p", (value) => {
  expect(inspect(restored(value), { depth: null })).toBe(inspect(value, { depth: null }));
});

it("keeps the strings of a collection readable", () => {
  expect(stored(new Map([["user", new Set(["hunter2"])]]))).toContain('"hunter2"');
});

it("omits what a replay could not use", () => {
  const cycle: { self?: object } = {};
  cycle.self = cycle;
  expect([cycle, () => 1, "a".repeat(100_000)].map(restored)).toEqual([undefined, undefined, undefined]);
});
