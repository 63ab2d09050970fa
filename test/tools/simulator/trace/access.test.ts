import { changesOf, type Access } from "../../../../tools/simulator/index.ts";
import { printObserved } from "../../../../tools/simulator/trace/observed.ts";

/** Counts the changes of a step that reads a value from a cell, and then writes another. */
function countChanges(before: unknown, after: unknown): number {
  const cell = {} as Access["cell"];
  const access = (kind: Access["kind"], value: unknown): Access =>
    ({ cell, kind, value: printObserved(value, "value") }) as Access;
  return changesOf([access("read", before), access("write", after)]).length;
}

it.each([
  [{ n: 1 }, { n: 2 }],
  [[1], [2]],
  [new Map(), new Map([[1, 2]])],
  [new Set(), new Set([1])],
  [1, 2],
])("counts the replacement of %p by %p as a change", (before, after) => {
  expect(countChanges(before, after)).toBe(1);
});

it.each([1, "a record", true, undefined])("does not count a write of the value %p that it has read", (value) => {
  expect(countChanges(value, value)).toBe(0);
});
