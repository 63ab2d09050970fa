import {
  checkLinearizability,
  counter,
  impossible,
  register,
  type Model,
  type Operation,
} from "../../../../tools/testing/linearizability/index.ts";

/** Concurrent writes and a read of a value that none of them wrote, which forces an exhaustive search. */
function hard(writes: number): readonly Operation<{ f: "add"; value: number } | { f: "read" }, number>[] {
  return [
    ...Array.from({ length: writes }, (_, i) => ({
      process: i,
      input: { f: "add" as const, value: 2 ** i },
      invoked: 0,
      returned: 100,
    })),
    { process: "reader", input: { f: "read" as const }, output: -1, invoked: 0, returned: 100 },
  ];
}

test.each([{ steps: 1000 }, { bytes: 50_000 }])("stops a search at the budget %j", (budget) => {
  const checked = checkLinearizability(hard(20), counter(), { budget });
  expect(checked).toMatchObject({ verdict: "budget exhausted", undecided: [{ operations: { length: 21 } }] });
  if (budget.steps !== undefined) expect(checked.effort.steps).toBeLessThan(2 * budget.steps);
  if (budget.bytes !== undefined) expect(checked.effort.bytes).toBeLessThan(2 * budget.bytes);
});

test("decides the same history with enough budget", () => {
  expect(checkLinearizability(hard(8), counter()).verdict).toBe("violated");
});

test("reports a violation even if another partition exhausts its budget", () => {
  type Input = { readonly part: string } & ({ readonly f: "add"; readonly value: number } | { readonly f: "read" });
  const single = counter();
  const model: Model<number, Input, number> = {
    ...single,
    step: (state, input, output) => (input.part === "" ? impossible : single.step(state, input, output)),
    partition: ({ part }) => part,
  };
  const history = [
    ...hard(20).map((one) => ({ ...one, input: { ...one.input, part: "hard" } })),
    { process: 0, input: { part: "wrong", f: "read" as const }, output: 7, invoked: 0, returned: 1 },
  ];
  const checked = checkLinearizability(history, model, { budget: { steps: 1000 } });
  expect(checked).toMatchObject({ verdict: "violated", violation: { key: "wrong" } });
});

test("handles a long history with one long operation in bounded stack and memory", () => {
  const history: Operation<{ f: "read" } | { f: "write"; value: number }, number | boolean | null>[] = [
    { process: "slow", input: { f: "write", value: -1 }, invoked: 0, returned: 1e9 },
  ];
  for (let i = 0; i < 60_000; i++) {
    history.push({ process: i % 2, input: { f: "write", value: i }, invoked: 2 * i + 1, returned: 2 * i + 3.5 });
  }
  history.push({ process: "reader", input: { f: "read" }, output: -1, invoked: 1e9 + 1, returned: 1e9 + 2 });
  const checked = checkLinearizability(history, register<number>());
  expect(checked.verdict).toBe("linearizable");
  expect(checked.effort.bytes).toBeLessThan(100_000_000);
});

test("does not try every subset of equal open operations", () => {
  const additions = Array.from({ length: 20 }, (_, i) => ({
    process: i,
    input: { f: "add", value: 1 } as const,
    invoked: 0,
    returned: Infinity,
  }));
  const read = { process: "reader", input: { f: "read" }, output: -1, invoked: 1, returned: 2 } as const;
  const budget = { steps: 1000 };
  expect(checkLinearizability([...additions, read], counter(), { budget }).verdict).toBe("violated");
});
