import { PartitionGate, type ArrivalKind } from "../../../../../runtime/parts/coordination/barriers/partitionGate.ts";

interface Message {
  readonly kind: ArrivalKind;
  readonly n: number;
}

const [prepare, order, message] = (["prepare", "order", "message"] as const).map((kind) => (n: number): Message => ({
  kind,
  n,
})) as [(n: number) => Message, (n: number) => Message, (n: number) => Message];

function gate(stopped = false): PartitionGate<Message> {
  return new PartitionGate<Message>({ kindOf: ({ kind }) => kind, stopped, bytesOf: ({ n }) => n });
}

describe("a partition", () => {
  it("is frozen from the prepare until the commit is applied", () => {
    const one = gate();
    expect(one.admit(message(1))).toEqual({ now: true });
    expect(one.admit(prepare(1))).toEqual({ now: true });
    expect(one.isStopped).toBe(true);
    expect([message(2), message(3)].map((arrived) => one.admit(arrived).now)).toEqual([false, false]);
    expect(one.takeReady()).toEqual([]);
    expect(one.admit(order(1))).toEqual({ now: true });
    one.applied();
    expect(one.takeReady()).toEqual([message(2), message(3)]);
    expect(one.isStopped).toBe(false);
  });

  it("votes again immediately while its queue is empty, and in arrival order otherwise", () => {
    const one = gate();
    expect(
      [prepare(1), prepare(2), message(1), prepare(3), message(2)].map((arrived) => one.admit(arrived).now),
    ).toEqual([true, true, false, false, false]);
    one.applied();
    expect(one.takeReady()).toEqual([]);
    one.applied();
    expect(one.takeReady()).toEqual([message(1), prepare(3)]);
    expect(one.isStopped).toBe(true);
    expect(one.takeReady()).toEqual([]);
    one.applied();
    expect(one.takeReady()).toEqual([message(2)]);
  });

  it("stays frozen after a start until it is released", () => {
    const one = gate(true);
    expect([message(1), prepare(1), order(1)].map((arrived) => one.admit(arrived).now)).toEqual([false, false, true]);
    one.applied();
    expect(one.takeReady()).toEqual([]);
    one.release();
    expect(one.takeReady()).toEqual([message(1), prepare(1)]);
    expect(one.isStopped).toBe(true);
  });

  it("counts a large message as several for back-pressure", () => {
    const one = gate(true);
    for (const bytes of [1, 10 * 4096]) one.admit(message(bytes));
    expect(one.weight).toBe(12 * 4096 + 1);
    one.release();
    expect([one.takeReady().length, one.weight]).toEqual([2, 0]);
  });
});
