import {
  checkLinearizability,
  describer,
  explainLinearizability,
  register,
  renderHistory,
  type Operation,
  type RegisterInput,
} from "../../../tools/linearizability/index.ts";

type OnRegister = Operation<RegisterInput<unknown>>;

const model = register<unknown>();
const described = describer(model);
const open = Number.POSITIVE_INFINITY;
const stale: readonly OnRegister[] = [
  { process: 0, input: { f: "write", value: 1 }, invoked: 0, returned: 1 },
  { process: 1, input: { f: "write", value: 2 }, invoked: 2, returned: 3 },
  { process: 10, input: { f: "write", value: 9 }, invoked: 2, returned: open },
  { process: 2, input: { f: "read" }, output: 1, invoked: 4, returned: 5 },
];

test("renders a line per process, and leaves an open operation unclosed", () => {
  expect(renderHistory(stale, described)).toBe(
    [
      " 0  [write 1  ]",
      " 1             [write 2  ]",
      " 2                        [read → 1  ]",
      "10              [write 9················",
    ].join("\n"),
  );
});

test("gives a process with two concurrent operations two lines", () => {
  const both: readonly OnRegister[] = [
    { process: "a", input: { f: "read" }, output: 1, invoked: 0, returned: 3 },
    { process: "a", input: { f: "read" }, output: 2, invoked: 1, returned: 2 },
  ];
  expect(renderHistory(both, described).split("\n")).toHaveLength(2);
});

test("explains a violation with the contradiction, the open operations and the dead end", () => {
  const text = explainLinearizability(checkLinearizability(stale, model), model);
  expect(text).toContain("not linearizable: 4 operations on a register.");
  expect(text).toContain("[write 1  ]");
  expect(text).toContain("do not resolve the contradiction (1): write 9 of process 10.");
  expect(text).toContain("then read → 1 of process 2 is impossible in");
});

test("explains an exhausted budget", () => {
  const checked = checkLinearizability(stale, model, { budget: { steps: 0 } });
  expect(explainLinearizability(checked, model)).toBe(
    "not decided: 4 operations on a register. The budget was exhausted after 1 step; " +
      "1 of 1 partitions are undecided (4 operations); all others are linearizable.",
  );
});

test("prints operations as JSON if the model has no describe function", () => {
  expect(describer<unknown, unknown>({})({ f: "get", key: "k" }, "v")).toBe('{"f":"get","key":"k"} → "v"');
});
