/** A write through one byte array must not change another behind the log's back. */
import { Stage, type Action, type Probe } from "../../../host/probe.ts";

type Holder = Record<string, Uint8Array>;

const durable = (node: Probe): Holder => (node.record["bytes"] ??= {}) as Holder;
const volatile = (node: Probe): Holder => node.settings as object as Holder;
const at = (holder: Holder, name: string): Uint8Array => holder[name] ?? new Uint8Array(0);
const recovered = (stage: Stage): unknown => new Stage(undefined, {}, [...stage.records]).ask(durable);
const REFUSAL = [{ message: expect.stringContaining("share memory") as unknown }];

/** Starts with a durable array of four bytes. An earlier write makes the runtime trust that no arrays overlap. */
function start(hasWritten: boolean): Stage {
  const stage = new Stage();
  stage.ask((node) => (durable(node)["all"] = new Uint8Array(4)));
  if (hasWritten) stage.ask((node) => volatile(node)["bytes"]?.fill(1));
  return stage;
}

describe.each([false, true])("after an earlier write to bytes (%s)", (hasWritten) => {
  const link: Action = (node) => (volatile(node)["part"] = at(durable(node), "all").subarray(1, 2));
  const writePart: Action = (node) => at(volatile(node), "part").fill(7);
  const writeAll: Action = (node) => at(durable(node), "all").fill(7);

  it.each<[string, Action, Action]>([
    ["a volatile part of a durable array", link, writePart],
    ["a durable array of which a volatile field has a part", link, writeAll],
    [
      "a part that the same activation drops",
      link,
      (node) => [writePart(node), (volatile(node)["part"] = new Uint8Array(0))],
    ],
    [
      "an array whose part lies in a frozen record",
      (node) => (node.record["frozen"] = Object.freeze({ part: at(durable(node), "all").subarray() })),
      writeAll,
    ],
    [
      "an array that was stored together with its part",
      (node) => (volatile(node)["part"] = (durable(node)["all"] = new Uint8Array(4)).subarray(2)),
      writePart,
    ],
    [
      "a part of an array that moves behind a removal",
      link,
      (node) => {
        node.map.set(0, { n: 0 }).delete(0);
        node.map.set(0, { n: 0, held: durable(node) } as { n: number });
        delete node.record["bytes"];
        writePart(node);
      },
    ],
  ])("refuses a write to %s", (_, store, write) => {
    const stage = start(hasWritten);
    stage.ask(store);
    expect(stage.failures).toEqual([]);
    stage.ask(write);
    expect(stage.failures).toMatchObject(REFUSAL);
    expect([stage.ask(durable), recovered(stage)]).toEqual([{ all: new Uint8Array(4) }, { all: new Uint8Array(4) }]);
  });

  it("refuses the write if the activation that dropped the part has failed", () => {
    const stage = start(hasWritten);
    stage.ask(link);
    stage.ask((node) => {
      volatile(node)["part"] = new Uint8Array(0);
      writeAll(node);
      node.record["unstorable"] = { error: new Error() };
    });
    expect(stage.failures.splice(0)).toMatchObject([{ message: expect.stringContaining("plain data") as unknown }]);
    stage.ask(writePart);
    expect(stage.failures).toMatchObject(REFUSAL);
  });

  it.each<[string, Action, number[]]>([
    ["through a local part", (node) => at(durable(node), "all").subarray(3).fill(7), [0, 0, 0, 7]],
    [
      "to an array that its rest then replaces",
      (node) => (durable(node)["all"] = at(durable(node), "all").fill(7).subarray(1)),
      [7, 7],
    ],
    [
      "to one of two adjacent parts",
      (node) => {
        const all = at(durable(node), "all");
        if (all.length === 2) all.fill(7);
        else [durable(node)["all"], volatile(node)["part"]] = [all.subarray(0, 2), all.subarray(2)];
      },
      [7, 7],
    ],
  ])("logs a write %s", (_, write, all) => {
    const stage = start(hasWritten);
    stage.ask(write);
    stage.ask(write);
    expect(stage.failures).toEqual([]);
    expect(recovered(stage)).toEqual({ all: Uint8Array.from(all) });
  });
});

it("holds a message that reveals an unsynced write through two volatile arrays", () => {
  const syncs: (() => void)[] = [];
  const ignore = (): void => undefined;
  const storage = { recover: () => [], append: ignore, snapshot: ignore, sync: (done: () => void) => syncs.push(done) };
  const stage = new Stage(undefined, { storage: () => storage });
  const sync = (): void => syncs.splice(0).forEach((done) => done());
  const rack = (node: Probe): Holder => node.rack as object as Holder;
  stage.tick((node) => (rack(node)["part"] = node.settings.bytes.subarray()));
  sync();
  stage.tick((node) => node.settings.bytes.fill(node.map.set(0, { n: 0 }).size));
  expect(stage.ask((node) => at(rack(node), "part")[0])).toBeUndefined();
  sync();
  expect(stage.answers.at(-1)).toBe(1);
});

it.each([false, true])(
  "logs a write through a part of an array that later returns to a durable field (%s)",
  (isRead) => {
    const stage = start(false);
    stage.ask((node) => {
      const all = at(durable(node), "all");
      delete durable(node)["all"];
      Object.assign(volatile(node), { all, part: all.subarray(1, 3) });
    });
    stage.ask((node) => [at(volatile(node), "part").fill(7, 1), isRead && at(volatile(node), "all")]);
    stage.ask((node) => (durable(node)["all"] = at(volatile(node), "all")));
    expect([stage.failures, recovered(stage)]).toEqual([[], { all: Uint8Array.of(0, 0, 7, 0) }]);
  },
);

describe("a durable typed array of another class", () => {
  const vector = (node: Probe): Float64Array => at(durable(node), "vector") as object as Float64Array;
  const store: Action = (node) => Object.assign(durable(node), { vector: new Float64Array([1.5, NaN]) });

  it("is recovered with its changes", () => {
    const stage = new Stage();
    stage.ask(store);
    stage.ask((node) => (vector(node)[0] = 2.5));
    expect(stage.failures).toEqual([]);
    expect(recovered(stage)).toEqual({ vector: new Float64Array([2.5, NaN]) });
  });

  it("must not overlap another", () => {
    const stage = new Stage();
    stage.ask(store);
    stage.ask((node) => (volatile(node)["part"] = new Uint8Array(vector(node).buffer, 0, 8)));
    stage.ask((node) => at(volatile(node), "part").fill(7));
    expect(stage.failures).toMatchObject(REFUSAL);
  });
});
