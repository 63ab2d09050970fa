import { partitionOf } from "../../../../../runtime/wire/routing/partitionOf.ts";
import { Cluster } from "./cluster.ts";

const PARTITIONS = 3;
const COORDINATOR = 3;
/** One key for each partition. */
const keys = Array.from({ length: PARTITIONS }, (_, partition) => {
  const found = ["a", "b", "c", "d", "e", "f", "g", "h"].find((key) => partitionOf(key, PARTITIONS) === partition);
  if (found === undefined) throw new Error("No candidate key maps to this partition.");
  return found;
});

/** Crashes a cluster after only the first partition has stored the commit of round 1. */
function afterPartialCommit(): Cluster {
  const cluster = new Cluster({ partitions: PARTITIONS, durable: true });
  cluster.settle();
  cluster.open("o", 1);
  cluster.deliverAll([0, COORDINATOR]);
  cluster.crash(0);
  return cluster;
}

describe("a durable partition", () => {
  it("votes only once its writes are stable, so that a repeated round finds the same entries", () => {
    const cluster = new Cluster({ partitions: PARTITIONS, durable: true });
    cluster.settle();
    cluster.write("w", keys[0] ?? "", 0);
    cluster.open("o", 1);
    cluster.deliverAll([1, 2, COORDINATOR]);
    expect(cluster.coordinator.coordination?.decided).toBe(0);
    cluster.settle();
    expect(cluster.state.epochs).toEqual([1, 1, 1]);
  });
});

describe("a restarted node", () => {
  it("retransmits a lost commit, and no partition applies it twice", () => {
    const cluster = afterPartialCommit();
    expect(cluster.state.epochs).toEqual([1, 0, 0]);
    expect(cluster.coordinator.coordination).toMatchObject({ repeats: [1], decided: 1 });
    cluster.settle();
    expect(cluster.state.epochs).toEqual([1, 1, 1]);
    expect(cluster.log).toEqual([]);
    // The first partition sent its fragment in an earlier incarnation, so the message never completes.
    expect(cluster.answers).toEqual([]);
    expect(cluster.client.channels?.fragments.map(({ fragment }) => [fragment?.epoch, fragment?.partition])).toEqual([
      [0, 0],
      [1, 1],
      [1, 2],
    ]);
  });

  it("handles no message before the commit is retransmitted", () => {
    const cluster = afterPartialCommit();
    const inFlight = [...cluster.network];
    cluster.network = [];
    for (const key of keys) cluster.write(`w${key}`, key, 0);
    cluster.deliverAll([0, 1, 2, COORDINATOR]);
    expect(cluster.answers).toEqual([]);
    expect(cluster.partitions.map(({ coordination }) => coordination?.isStopped)).toEqual([true, true, true]);
    cluster.network = inFlight;
    cluster.settle();
    expect(cluster.answers.map(({ kind, epoch }) => [kind, epoch])).toEqual(keys.map(() => ["rejected", 1]));
  });

  it("drops a decision that every partition has stored", () => {
    const cluster = new Cluster({ partitions: PARTITIONS, durable: true });
    for (const epoch of [1, 2, 3]) {
      cluster.open(`o${String(epoch)}`, epoch);
      cluster.settle();
    }
    cluster.crash(0);
    // The removal of round 3 would have been logged with the next decision.
    expect(cluster.coordinator.coordination).toMatchObject({ repeats: [3], decided: 3 });
    cluster.settle();
    expect(cluster.answers.map(({ kind }) => kind)).toEqual(["opened", "opened", "opened"]);
    expect(cluster.state.epochs).toEqual([3, 3, 3]);
  });

  it("does not rerun a round that failed on every partition", () => {
    const cluster = new Cluster({ partitions: PARTITIONS, durable: true });
    cluster.settle();
    cluster.open("o", -1);
    cluster.settle();
    const failures = new Array(PARTITIONS).fill("open: Error: negative");
    expect(cluster.log).toEqual(failures);
    cluster.crash(0);
    expect(cluster.coordinator.coordination).toMatchObject({ repeats: [1], decided: 1 });
    cluster.settle();
    expect(cluster.log).toEqual(failures);
  });

  it("applies a decision that was logged but never sent", () => {
    const cluster = new Cluster({ partitions: PARTITIONS, durable: true });
    cluster.settle();
    cluster.open("o", 1);
    cluster.deliverAll([]);
    expect(cluster.state.epochs).toEqual([0, 0, 0]);
    cluster.sync(COORDINATOR);
    cluster.network = [];
    cluster.crash(0);
    cluster.settle();
    expect(cluster.state.epochs).toEqual([1, 1, 1]);
    expect(cluster.answers).toEqual([{ kind: "opened", id: "o", epoch: 1, entries: [] }]);
  });

  it("forgets an input that was not decided", () => {
    const cluster = new Cluster({ partitions: PARTITIONS, durable: true });
    cluster.settle();
    cluster.open("o", 1);
    cluster.deliverAll([]);
    cluster.crash(0);
    cluster.settle();
    expect(cluster.state.epochs).toEqual([0, 0, 0]);
    cluster.open("p", 5);
    cluster.settle();
    expect(cluster.answers).toEqual([{ kind: "opened", id: "p", epoch: 5, entries: [] }]);
  });

  it("without durable state does not mix fragments of two incarnations", () => {
    const cluster = new Cluster({ partitions: PARTITIONS });
    cluster.open("o", 1);
    for (let i = 0; i < 40 && cluster.network.length > 0; i++) {
      if (cluster.network.some((one) => one.fragment !== undefined)) break;
      cluster.deliver(0);
    }
    cluster.crash(0);
    cluster.open("p", 1);
    cluster.settle();
    expect(cluster.answers.filter(({ kind }) => kind === "opened")).toEqual([
      { kind: "opened", id: "p", epoch: 1, entries: [] },
    ]);
  });
});

describe("a stopping coordinator", () => {
  it("accepts no further input, and settles once every partition has stored its decisions", () => {
    const cluster = new Cluster({ partitions: PARTITIONS, durable: true });
    cluster.settle();
    cluster.open("o", 1);
    cluster.deliverAll([COORDINATOR]);
    const settled = jest.fn();
    const { coordination } = cluster.coordinator;
    if (coordination === undefined) throw new Error("There is no coordination.");
    coordination.settle(settled);
    cluster.open("p", 2);
    cluster.deliverAll([COORDINATOR, 0, 1]);
    expect(settled).not.toHaveBeenCalled();
    cluster.settle();
    expect(settled).toHaveBeenCalledTimes(1);
    expect(coordination.decided).toBe(1);
    expect(cluster.answers).toMatchObject([{ id: "o" }]);
  });

  it.each([true, false])("settles immediately when it is idle or stores nothing (durable: %s)", (durable) => {
    const cluster = new Cluster({ durable });
    cluster.settle();
    if (!durable) cluster.open("o", 1);
    const settled = jest.fn();
    cluster.coordinator.coordination?.settle(settled);
    for (const { coordination } of cluster.partitions) coordination?.settle(settled);
    expect(settled).toHaveBeenCalledTimes(4);
  });
});

describe("a replicated timer", () => {
  it("fires at the coordinator", () => {
    const cluster = new Cluster({ partitions: 2, timer: true });
    expect(cluster.coordinator.timers).toEqual([{ handler: "advance", milliseconds: 200 }]);
    expect(cluster.partitions.flatMap(({ timers }) => timers)).toEqual([]);
    cluster.coordinator.fire("advance");
    cluster.coordinator.fire("advance");
    cluster.settle();
    expect(cluster.state.epochs).toEqual([2, 2]);
  });
});

describe("a partition", () => {
  it("accepts replicated messages only from its coordinator", () => {
    const cluster = new Cluster();
    const [first] = cluster.partitions;
    cluster.open("o", 1);
    const [message] = cluster.network.splice(0);
    if (message === undefined || first === undefined) throw new Error("Nothing was sent.");
    cluster.receive(first.instance.number, message);
    expect(cluster.log).toEqual(["Register/register#main.0 accepts it only from its coordinator"]);
    expect(cluster.state.epochs).toEqual([0, 0, 0]);
  });
});
