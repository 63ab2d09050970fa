import * as fc from "fast-check";
import { SimulatedStorage } from "../../../../tools/simulator/host/simulatedStorage.ts";
import { skipChecksums } from "../../../support/runtimeMutants.ts";

const record = (n: number): Uint8Array => new Uint8Array([n]);
const content = (storage: SimulatedStorage<string>): number[] => storage.recover().map((bytes) => bytes[0] ?? -1);

it("runs callbacks in order, once a sync covers their position", () => {
  const storage = new SimulatedStorage("owner");
  const called: string[] = [];
  storage.append(record(1));
  storage.sync(() => called.push("first"));
  storage.append(record(2));
  storage.sync(() => called.push("second"));
  storage.append(record(3));
  expect(called).toEqual([]);
  expect(storage.syncPoints).toEqual([1, 2, 3]);
  storage.endSync(1);
  expect(called).toEqual(["first"]);
  storage.endSync(3);
  expect(called).toEqual(["first", "second"]);
  expect(storage.syncPoints).toEqual([]);
});

it("completes all pending requests with one sync", () => {
  const storage = new SimulatedStorage("owner");
  const called: number[] = [];
  for (let n = 0; n < 3; n++) {
    storage.append(record(n));
    storage.sync(() => called.push(n));
  }
  storage.endSync(3);
  expect(called).toEqual([0, 1, 2]);
});

it("drops pending callbacks in a crash", () => {
  const storage = new SimulatedStorage("owner");
  let called = false;
  storage.append(record(1));
  storage.sync(() => (called = true));
  storage.crash(1);
  storage.endSync(1);
  expect([called, content(storage)]).toEqual([false, [1]]);
});

it("recovers from the last surviving snapshot", () => {
  const storage = new SimulatedStorage("owner");
  storage.append(record(1));
  storage.snapshot(record(2));
  storage.append(record(3));
  storage.endSync(3);
  storage.snapshot(record(4));
  expect(content(storage)).toEqual([4]);
  storage.crash(3);
  expect(content(storage)).toEqual([2, 3]);
});

it("retains all stable records and a prefix of the others in a crash", async () => {
  await fc.assert(
    fc.property(fc.nat({ max: 8 }), fc.nat({ max: 8 }), fc.nat({ max: 12 }), (length, stable, survivors) => {
      const storage = new SimulatedStorage("owner");
      for (let n = 0; n < length; n++) storage.append(record(n));
      storage.endSync(Math.min(stable, length));
      storage.crash(survivors);
      const recovered = content(storage);
      expect(recovered).toEqual(recovered.map((_, n) => n));
      expect(recovered.length).toBe(Math.max(Math.min(stable, length), Math.min(survivors, length)));
      expect(storage.stable).toBe(recovered.length);
    }),
  );
});

it("records the owner of each record", () => {
  const storage = new SimulatedStorage("a");
  storage.append(record(1));
  storage.owner = "b";
  storage.append(record(2));
  expect(storage.owners).toEqual(["a", "b"]);
  expect(storage.recordsFrom(1)).toEqual([record(2)]);
});

const TAILS = ["nothing", "zeros", "noise", "later records"] as const;

/** A partly stable log of records and snapshots, and a crash that tears the next record. */
const torn = fc.record({
  entries: fc.array(fc.record({ snapshot: fc.boolean(), bytes: fc.uint8Array({ minLength: 1, maxLength: 6 }) }), {
    minLength: 1,
    maxLength: 10,
  }),
  stable: fc.nat({ max: 10 }),
  survivors: fc.nat({ max: 10 }),
  offset: fc.nat({ max: 40 }),
  tail: fc.constantFrom(...TAILS),
});

it("recovers exactly the intact records after a tear at any byte", async () => {
  await fc.assert(
    fc.property(torn, ({ entries, stable, survivors, offset, tail }) => {
      const storage = new SimulatedStorage("owner");
      storage.snapshot(record(0)); // Every process begins with a snapshot.
      storage.endSync(1);
      for (const { snapshot, bytes } of entries) {
        if (snapshot) storage.snapshot(bytes);
        else storage.append(bytes);
      }
      const all = storage.recordsFrom(0);
      storage.endSync(Math.min(1 + stable, all.length));
      const whole = Math.max(storage.stable, Math.min(1 + survivors, all.length));
      const size = storage.bytesAfter(whole);
      storage.crash(whole, size === 0 ? undefined : { bytes: offset % size, tail });
      expect(storage.recordsFrom(0)).toEqual(all.slice(0, whole));
      expect(storage.stable).toBe(whole);
    }),
  );
});

it("exposes a torn record to a reader that skips checksums", () => {
  const storage = new SimulatedStorage("owner");
  storage.snapshot(record(0));
  storage.endSync(1);
  storage.append(new Uint8Array([1, 2, 3, 4]));
  skipChecksums(storage);
  storage.crash(1, { bytes: storage.bytesAfter(1) - 2, tail: "zeros" });
  expect(storage.recordsFrom(1)).toEqual([Buffer.from([1, 2, 0, 0])]);
});

it("completes no sync while it is busy", () => {
  const storage = new SimulatedStorage("owner");
  storage.append(record(1));
  storage.isBusy = true;
  expect(storage.syncPoints).toEqual([]);
  storage.isBusy = false;
  expect(storage.syncPoints).toEqual([1]);
});
