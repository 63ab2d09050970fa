import { examineKeys } from "./examineKeys.ts";

const SEEDS = Array.from({ length: 60 }, (_, seed) => seed);

it("finds no fault in the routes of 60 generated roles, and both accepts and refuses some", () => {
  const results = SEEDS.map((seed) => ({ seed, ...examineKeys(seed) }));
  expect(results.filter(({ kind }) => kind === "failed")).toEqual([]);
  expect(results.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["refused", "routed by a function"]));
}, 120_000);

it("catches a routing table that ignores a function", () => {
  const distort = (routing: string): string => routing.replaceAll(/\.(?:trim|toLowerCase|toUpperCase)\(\)/g, "");
  const seeds = Array.from({ length: 300 }, (_, seed) => seed);
  expect(seeds.some((seed) => examineKeys(seed, distort).kind === "failed")).toBe(true);
}, 240_000);
