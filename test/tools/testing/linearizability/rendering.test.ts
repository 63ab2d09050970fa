import {
  checkLinearizability,
  explainLinearizability,
  register,
  type Operation,
  type RegisterInput,
} from "../../../../tools/testing/linearizability/index.ts";
import { renderTimeline } from "../../../../tools/testing/linearizability/timeline.ts";

type OnRegister = Operation<RegisterInput<unknown>>;

const model = register<unknown>();
const open = Number.POSITIVE_INFINITY;
const stale: readonly OnRegister[] = [
  { process: 0, input: { f: "write", value: 1 }, invoked: 0, returned: 1 },
  { process: 1, input: { f: "write", value: 2 }, invoked: 2, returned: 3 },
  { process: 10, input: { f: "write", value: 9 }, invoked: 2, returned: open },
  { process: 2, input: { f: "read" }, output: 1, invoked: 4, returned: 5 },
];

test("draws operations so that they overlap if they are concurrent", () => {
  const operations = [
    { process: "a", input: null, invoked: 0, returned: 30 },
    { process: "b", input: null, invoked: 30, returned: 31 },
    { process: "c", input: null, invoked: 90, returned: 90 },
  ];
  expect(renderTimeline(operations, ({ process }) => process)).toBe("[--]     a\n  [--]   b\n      [] c");
});

test("explains a violation with the contradiction, the open operations and the dead end", () => {
  const text = explainLinearizability(checkLinearizability(stale, model), model);
  expect(text).toContain("not linearizable: 4 operations on a register.");
  expect(text).toContain("[--]         write 1 of process 0");
  expect(text).toContain("do not resolve the contradiction (1): write 9 of process 10.");
  expect(text).toContain("then read → 1 of process 2 is impossible in");
});

test("begins with the operation, its output and what the model expected", () => {
  const checked = checkLinearizability(stale, model);
  const [first] = explainLinearizability(checked, model).split("\n");
  expect(first).toMatch(/ read of process 2 returned 1, but the model expected (2 or 9|9 or 2)\.$/);
  const [silent] = explainLinearizability(checked, { ...model, step: () => ({ ok: false }) }).split("\n");
  expect(silent).toMatch(
    / read of process 2 returned 1, which the model does not allow in the state (2 or 9|9 or 2)\.$/,
  );
});

test("explains an exhausted budget", () => {
  const checked = checkLinearizability(stale, model, { budget: { steps: 0 } });
  expect(explainLinearizability(checked, model)).toBe(
    "not decided: 4 operations on a register. The budget was exhausted after 1 step; " +
      "1 of 1 partitions are undecided (4 operations); all others are linearizable.",
  );
});

test("prints operations as JSON if the model has no describe function", () => {
  const text = explainLinearizability(checkLinearizability(stale, model), { name: "register" });
  expect(text).toContain('{"f":"read"} → 1 of process 2');
});
