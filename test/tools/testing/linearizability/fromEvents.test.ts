import {
  counter,
  historyOf,
  linearizable,
  type CounterInput,
  type CounterOutput,
  type EventMeaning,
} from "../../../../tools/testing/linearizability/index.ts";
import type { ExternalEvent } from "../../../../runtime/system/system.ts";

function event(client: string, kind: "sent" | "received", message: string, payload: unknown): ExternalEvent {
  return { kind, node: { role: "Client", id: client }, other: { role: "Server", id: "server" }, message, payload };
}

function meaningOf({ kind, message, payload }: ExternalEvent): EventMeaning<CounterInput, CounterOutput> | undefined {
  const { id, value } = payload as { readonly id: string; readonly value?: number };
  if (kind === "sent") return { calls: id, input: message === "read" ? { f: "read" } : { f: "add", value: 1 } };
  return message === "told" ? { answers: id, output: value } : undefined;
}

const events = [
  event("a", "sent", "increment", { id: "1" }),
  event("b", "sent", "read", { id: "1" }),
  event("a", "sent", "increment", { id: "1" }),
  event("b", "received", "hint", { id: "1" }),
  event("a", "received", "told", { id: "1", value: 1 }),
  event("b", "received", "told", { id: "1", value: 1 }),
  event("a", "received", "told", { id: "1", value: 7 }),
  event("b", "sent", "read", { id: "2" }),
];

test("ignores repeated invocations and responses", () => {
  expect(historyOf(events, meaningOf)).toEqual([
    { process: "a", input: { f: "add", value: 1 }, output: 1, invoked: 0, returned: 4 },
    { process: "b", input: { f: "read" }, output: 1, invoked: 1, returned: 5 },
    { process: "b", input: { f: "read" }, invoked: 7, returned: Number.POSITIVE_INFINITY },
  ]);
});

test("rejects a response without an invocation", () => {
  expect(() => historyOf(events.slice(4), meaningOf)).toThrow(
    "a received a response to operation 1, which it did not invoke.",
  );
});

describe("the linearizable invariant", () => {
  const wrong = [...events, event("b", "received", "told", { id: "2", value: 0 })];

  test("holds for a linearizable history", () => {
    const { name, holds } = linearizable(counter(), meaningOf);
    expect(name).toBe("the system is a linearizable counter");
    expect(holds(events)).toBe(true);
  });

  test("throws with a witness for a violation", () => {
    expect(() => linearizable(counter(), meaningOf, { name: "it counts" }).holds(wrong)).toThrow(
      /not linearizable: 3 operations on a counter[^]*read → 0/,
    );
  });

  test("throws when the budget is exhausted", () => {
    expect(() => linearizable(counter(), meaningOf, { budget: { steps: 0 } }).holds(events)).toThrow("not decided");
  });
});
