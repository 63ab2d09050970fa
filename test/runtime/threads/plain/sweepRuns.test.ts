import type { SweepRoute } from "../../../../decorators/plainService.ts";
import { SweepRuns } from "../../../../runtime/threads/plain/sweepRuns.ts";

const ROUTE: SweepRoute = { kind: "each", split: { list: ["ids"], key: { path: ["ids"] } } };

/** Runs the share of a thread that owns only "a". */
function runShare(ids: unknown, method: () => unknown): unknown {
  const call = { values: { ids }, method, ownsElement: (id: unknown) => id === "a", mark: () => undefined };
  return new SweepRuns(new Map()).run(ROUTE, call).map(({ result }) => result);
}

it("shows a loop only its thread's keys, and leaves the list whole for a method that has stored it", () => {
  const ids = ["a", "b", "c"];
  expect(runShare(ids, () => [...ids])).toEqual([["a"]]);
  expect([[...ids], ids.filter((id) => id !== "a")]).toEqual([
    ["a", "b", "c"],
    ["b", "c"],
  ]);
});

it("rejects a string in place of the list, whose characters belong to other threads", () => {
  const method = jest.fn();
  expect(() => runShare("abc", method)).toThrow("must be an array");
  expect(method).not.toHaveBeenCalled();
});

it("shows the whole list to the code in the loop", () => {
  const ids = ["a", "b"];
  expect(runShare(ids, () => ids.map(() => [...ids]))).toEqual([[["a", "b"]]]);
});
