import { saturate } from "../../../../tools/performance/bench/saturate.ts";

interface Point {
  readonly rate: number;
  readonly discarded: string | null;
  readonly latency: { readonly p50Microseconds: number };
}

/** Models a system that completes at most `capacity` commands per second, with an unloaded latency of 1 ms. */
function systemOf(capacity: number, changes: (inflight: number) => Partial<Point> = () => ({})) {
  const loads: number[] = [];
  const measure = (inflight: number): Promise<Point> => {
    loads.push(inflight);
    const rate = Math.min(inflight * 1000, capacity);
    const latency = { p50Microseconds: (inflight / rate) * 1e6 };
    return Promise.resolve({ rate, latency, discarded: null, ...changes(inflight) });
  };
  const find = (from = 1, hasRoom?: (point: Point) => boolean) =>
    saturate(measure, ({ rate }) => rate, { from, max: 1024 }, hasRoom);
  return { loads, find };
}

it("returns the lowest load that reaches the peak throughput", async () => {
  const { loads, find } = systemOf(8000);
  expect(await find()).toMatchObject({ inflight: 8, point: { rate: 8000 } });
  expect(loads).toEqual([1, 2, 4, 8, 16, 32, 64]);
});

it("continues after two slow steps", async () => {
  const { find } = systemOf(64_000, (inflight) => (inflight === 8 || inflight === 16 ? { rate: 100 } : {}));
  expect(await find()).toMatchObject({ inflight: 64 });
});

it("skips discarded steps, including the first ones", async () => {
  const busy = (max: number) => (inflight: number) => (inflight <= max ? { discarded: "saturated machine" } : {});
  expect(await systemOf(64_000, busy(4)).find()).toMatchObject({ inflight: 64 });
});

it("stops when every step is discarded, or at the maximum load", async () => {
  const { loads, find } = systemOf(1e9, () => ({ discarded: "nothing works" }));
  expect(await find()).toBeUndefined();
  expect(loads).toEqual([1, 2, 4, 8]);
  expect(await systemOf(1e9).find()).toMatchObject({ inflight: 1024 });
});

it("stops at a latency that would trigger the protocol's timeouts", async () => {
  const { find } = systemOf(1e9, (inflight) => (inflight > 16 ? { latency: { p50Microseconds: 2e6 } } : {}));
  expect(await find()).toMatchObject({ inflight: 16 });
});

it("does not try a load that the previous step predicts to be too high", async () => {
  const { loads, find } = systemOf(3);
  await find();
  expect(loads).toEqual([1, 2]);
});

it.each([1, 8])("continues after an isolated slow window with %d in flight", async (slow) => {
  const { find } = systemOf(64_000, (inflight) => (inflight === slow ? { latency: { p50Microseconds: 7e5 } } : {}));
  expect(await find()).toMatchObject({ inflight: 64 });
});

it("restarts with a lower load when the first load is too high", async () => {
  expect(await systemOf(100).find(256)).toMatchObject({ inflight: 64 });
  const { loads, find } = systemOf(0.5);
  expect(await find(4)).toBeUndefined();
  expect(loads).toEqual([4, 2, 1]);
});

it("accepts a small gain only over an unsaturated step", async () => {
  const { find } = systemOf(8200);
  expect(await find()).toMatchObject({ inflight: 8 });
  expect(await find(1, ({ rate }) => rate < 8200)).toMatchObject({ inflight: 16 });
});
