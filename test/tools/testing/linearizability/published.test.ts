/** Histories with known verdicts, reduced from quizzes, papers and the behaviour of real systems. */
import {
  checkLinearizability,
  keyValueMap,
  logAtMostOnce,
  queue,
  register,
  type Operation,
  type RegisterInput,
  type RegisterOutput,
} from "../../../../tools/testing/linearizability/index.ts";

function op<Input, Output>(
  process: number,
  input: Input,
  output: Output,
  invoked: number,
  returned = Number.POSITIVE_INFINITY,
): Operation<Input, NonNullable<Output> | Extract<Output, null>> {
  return { process, input, output, invoked, returned } as Operation<Input, NonNullable<Output> | Extract<Output, null>>;
}

const read = { f: "read" } as const;
const write = (value: number) => ({ f: "write", value }) as const;

describe("a register", () => {
  test("lets two reads during a write disagree only in linearization order", () => {
    const history = [op(0, write(1), undefined, 0, 100), op(1, read, 1, 25, 75), op(2, read, null, 30, 60)];
    expect(checkLinearizability(history, register<number>()).verdict).toBe("linearizable");
  });

  test("requires a read to see a write that an earlier read saw", () => {
    const history = [op(0, write(1), undefined, 0, 100), op(1, read, 1, 10, 30), op(2, read, null, 40, 90)];
    const checked = checkLinearizability(history, register<number>());
    expect(checked).toMatchObject({ verdict: "violated", violation: { next: { output: null } } });
    if (checked.verdict !== "violated") return;
    expect(checked.violation.witness.contradiction.map(({ process }) => process)).toEqual([1, 2]);
    expect(checked.violation.witness.open.map(({ process }) => process)).toEqual([0]);
  });

  test("treats an invocation at the time of a response as concurrent", () => {
    const history = [op(0, write(1), undefined, 0, 10), op(1, read, null, 10, 10), op(1, read, 1, 10, 10)];
    expect(checkLinearizability(history, register<number>()).verdict).toBe("linearizable");
  });

  test("lets an open write take effect late, once, or never", () => {
    const open = op(0, write(1), undefined, 0);
    const one = register<number>(0);
    const verdict = (...values: readonly number[]): string =>
      checkLinearizability([open, ...values.map((value, i) => op(1, read, value, 2 * i + 1, 2 * i + 2))], one).verdict;
    expect(verdict(0, 0, 0)).toBe("linearizable");
    expect(verdict(0, 0, 1)).toBe("linearizable");
    expect(verdict(0, 1, 0)).toBe("violated");
  });

  test("still applies a write that repeats the current value", () => {
    const history = [
      op(0, write(1), undefined, 0, 1),
      op(0, write(1), undefined, 2, 9),
      op(1, write(2), undefined, 3, 8),
      op(2, read, 2, 4, 5),
      op(2, read, 1, 6, 7),
    ];
    expect(checkLinearizability(history, register<number>()).verdict).toBe("linearizable");
  });
});

describe("a store without quorum reads", () => {
  const writes = [op(0, write(1), undefined, 1, 2), op(1, write(2), undefined, 3, 4)];
  const staleRead = op(2, read, 1, 5, 6);
  const verdictWith = (...others: readonly Operation<RegisterInput<number>, RegisterOutput<number>>[]): string =>
    checkLinearizability([...writes, ...others], register<number>()).verdict;

  test("detects a stale read", () => {
    expect(verdictWith(staleRead)).toBe("violated");
  });

  test("accepts the read if an open write has the same value", () => {
    expect(verdictWith(op(9, write(1), undefined, 0), staleRead)).toBe("linearizable");
  });

  test("treats a failed compare-and-set as observing another value", () => {
    const cas = { f: "cas", from: 2, to: 4 } as const;
    expect(verdictWith(op(3, cas, false, 5, 6))).toBe("violated");
    expect(verdictWith(op(3, cas, undefined, 5))).toBe("linearizable");
  });
});

test("names the key that has the violation", () => {
  const history = ["a", "b", "c"].flatMap((key, i) => [
    op(i, { f: "put", key, value: "1" } as const, undefined, 0, 10),
    op(i, { f: "append", key, value: "2" } as const, undefined, 11, 20),
    op(3, { f: "get", key } as const, key === "b" ? "21" : "12", 30 + i, 30.5 + i),
  ]);
  const checked = checkLinearizability(history, keyValueMap());
  expect(checked).toMatchObject({ verdict: "violated", violation: { key: "b" }, effort: { partitions: 3 } });
});

test("requires FIFO order of a queue", () => {
  const enqueue = (value: number) => ({ f: "enqueue", value }) as const;
  const dequeue = { f: "dequeue" } as const;
  const overlapping = [op(0, enqueue(1), undefined, 0, 5), op(1, enqueue(2), undefined, 1, 4), op(2, dequeue, 2, 6, 7)];
  expect(checkLinearizability(overlapping, queue()).verdict).toBe("linearizable");
  const apart = [op(0, enqueue(1), undefined, 0, 1), op(1, enqueue(2), undefined, 2, 3), op(2, dequeue, 2, 6, 7)];
  expect(checkLinearizability(apart, queue()).verdict).toBe("violated");
});

test("requires a retransmitted command to appear once in the log", () => {
  const append = { f: "append", value: "x" } as const;
  const history = (list: readonly string[]) => [
    op(0, append, undefined, 0),
    op(0, append, 0, 1, 2),
    op(1, { f: "read" } as const, list, 3, 4),
  ];
  expect(checkLinearizability(history(["x"]), logAtMostOnce()).verdict).toBe("linearizable");
  expect(checkLinearizability(history(["x", "x"]), logAtMostOnce()).verdict).toBe("violated");
});
