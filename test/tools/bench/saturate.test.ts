import { saturate } from "../../../tools/bench/saturate.ts";

interface Point {
  readonly rate: number;
  readonly discarded: string | null;
  readonly latency: { readonly p50Microseconds: number };
}

/** A system that takes `capacity` commands per second, each of which needs a millisecond when there is nobody else. */
function systemOf(capacity: number, changes: (inflight: number) => Partial<Point> = () => ({})) {
  const asked: number[] = [];
  const measure = (inflight: number): Promise<Point> => {
    asked.push(inflight);
    const rate = Math.min(inflight * 1000, capacity);
    const latency = { p50Microseconds: (inflight / rate) * 1e6 };
    return Promise.resolve({ rate, latency, discarded: null, ...changes(inflight) });
  };
  const find = (from = 1, hasRoom?: (point: Point) => boolean) =>
    saturate(measure, ({ rate }) => rate, { from, most: 1024 }, hasRoom);
  return { asked, find };
}

it("goes on until throughput stops rising, and gives the fewest commands in flight that achieve it", async () => {
  const { asked, find } = systemOf(8000);
  expect(await find()).toMatchObject({ inflight: 8, point: { rate: 8000 } });
  expect(asked).toEqual([1, 2, 4, 8, 16, 32, 64]);
});

it("does not take two steps that happen to be bad for the end", async () => {
  const { find } = systemOf(64_000, (inflight) => (inflight === 8 || inflight === 16 ? { rate: 100 } : {}));
  expect(await find()).toMatchObject({ inflight: 64 });
});

it("passes over steps that say nothing, also the first ones", async () => {
  const busy = (most: number) => (inflight: number) =>
    inflight <= most ? { discarded: "the machine had no time left" } : {};
  expect(await systemOf(64_000, busy(4)).find()).toMatchObject({ inflight: 64 });
});

it("ends when nothing says anything, and with the most there may be", async () => {
  const { asked, find } = systemOf(1e9, () => ({ discarded: "nothing works" }));
  expect(await find()).toBeUndefined();
  expect(asked).toEqual([1, 2, 4, 8]);
  expect(await systemOf(1e9).find()).toMatchObject({ inflight: 1024 });
});

it("does not drive a system until its own timeouts make work", async () => {
  const { find } = systemOf(1e9, (inflight) => (inflight > 16 ? { latency: { p50Microseconds: 2e6 } } : {}));
  expect(await find()).toMatchObject({ inflight: 16 });
});

it("does not try a load of which the one before says that it is too much", async () => {
  const { asked, find } = systemOf(3);
  await find();
  expect(asked).toEqual([1, 2]);
});

it.each([1, 8])("goes on after one window that is slow out of the blue, with %d in flight", async (slow) => {
  const { find } = systemOf(64_000, (inflight) => (inflight === slow ? { latency: { p50Microseconds: 7e5 } } : {}));
  expect(await find()).toMatchObject({ inflight: 64 });
});

it("begins again with fewer in flight when the first load is too much, as long as there can be fewer", async () => {
  expect(await systemOf(100).find(256)).toMatchObject({ inflight: 64 });
  const { asked, find } = systemOf(0.5);
  expect(await find(4)).toBeUndefined();
  expect(asked).toEqual([4, 2, 1]);
});

it("takes a small gain only over a load that left the system time", async () => {
  const { find } = systemOf(8200);
  expect(await find()).toMatchObject({ inflight: 8 });
  expect(await find(1, ({ rate }) => rate < 8200)).toMatchObject({ inflight: 16 });
});
