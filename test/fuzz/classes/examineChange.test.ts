import { errorsOf, examineChange, RESULTS } from "./examineChange.ts";

it.each(RESULTS)("accepts `%s` while nothing changes a class", (result) => {
  expect(errorsOf(result, "")).toEqual([]);
});

it("refuses 60 generated changes of classes and functions", () => {
  const results = Array.from({ length: 60 }, (_, seed) => ({ seed, ...examineChange(seed) }));
  expect(results.filter(({ kind }) => kind === "failed")).toEqual([]);
  expect(results.filter(({ kind }) => kind === "refused").length).toBeGreaterThan(50);
}, 120_000);

it("catches a compiler that overlooks the change", () => {
  expect(examineChange(0, () => "").kind).toBe("failed");
});
