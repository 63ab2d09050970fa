import { After, Durable, On, Role, timers } from "../../../../../decorators/index.ts";
import { ComponentHost } from "../../../../../runtime/host/componentHost.ts";
import { ALL_PARTS } from "../../../../../runtime/parts/allParts.ts";
import { partitionOf } from "../../../../../runtime/wire/routing/partitionOf.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import { instances, system } from "../../../../../runtime/system/declareSystem.ts";
import { coordinationHandler } from "../../../../../runtime/wire/reservedHandlers.ts";
import { SimulatedStorage } from "../../../../../tools/simulator/host/simulatedStorage.ts";
import { Cluster } from "./cluster.ts";
import { messageTo } from "../../../../support/messages.ts";
import { inspectHost } from "../../../../../tools/simulator/observe/inspectState.ts";

describe("a partition that has voted", () => {
  it("handles no message before the commit, which other partitions may already have applied", () => {
    const cluster = new Cluster({ partitions: 2 });
    cluster.open("o", 1);
    for (;;) {
      const next = cluster.network.findIndex((one) => one.round === undefined || !isCommitToSecond(one));
      if (next < 0) break;
      cluster.deliver(next);
    }
    expect(cluster.state.epochs).toEqual([1, 0]);
    const key = ["a", "b", "c", "d"].find((one) => partitionOf(one, 2) === 1) ?? "";
    cluster.write("w", key, 0);
    cluster.deliver(cluster.network.length - 1);
    expect(cluster.answers).toEqual([]);
    expect(cluster.partitions[1]?.channels?.stopped.map(({ handler }) => handler)).toEqual(["write"]);
    cluster.settle();
    expect(cluster.answers.map(({ id, kind, epoch }) => [id, kind, epoch]).sort()).toEqual([
      ["o", "opened", 1],
      ["w", "rejected", 1],
    ]);
    expect(cluster.partitions[1]?.counters.stopped).toBe(1);
  });
});

@Role()
class Alarm {
  @Durable() last = "";
  private readonly timers = timers<"ring">();

  @On() arm({ key }: { key: string }): void {
    this.last = key;
    this.timers.ring.set(10, key);
  }

  @After("ring") rung(): void {
    return undefined;
  }
}

describe("a round that is repeated after a crash", () => {
  it("arms no timer, because the crash has lost the timers of the original", () => {
    const routes = {
      components: {
        main: { partitions: 2, partitioned: true, coordinator: "coordinator", replicates: ["last"], durable: ["last"] },
        coordinator: { partitions: 1, partitioned: false, coordinates: "main" },
      },
      handlers: { arm: { component: "main", replicated: {} } },
      timers: { rung: { component: "main" } },
    };
    const deployment = deploy(system({ name: "alarm", roles: [instances(Alarm, ["alarm"])] }), {
      rewritten: { components: { Alarm: { main: Alarm } }, routing: { roles: { Alarm: routes } } },
    });
    const instance = deployment.instances.find(({ component }) => component === "main");
    if (instance === undefined) throw new Error("There is no partition.");
    const armed: (string | undefined)[] = [];
    const host = new ComponentHost({
      parts: ALL_PARTS,
      deployment,
      instance,
      storage: () => new SimulatedStorage<undefined>(undefined),
      clock: { set: (_, key) => void armed.push(key), clear: () => undefined },
      emit: () => undefined,
      onFailure: ({ error }) => {
        throw error;
      },
      onDeadLetter: () => undefined,
    });
    const deliver = (handler: string, payload: object, round?: number): unknown =>
      host.deliver(messageTo(instance, handler, instance.node, payload, { round }));
    deliver("arm", { key: "repeated" }, 1);
    expect(inspectHost(deployment, host)).toMatchObject({ last: "repeated" });
    deliver(coordinationHandler("release", "main"), { round: 1 });
    deliver("arm", { key: "new" }, 2);
    expect(armed).toEqual(["new"]);
  });
});

function isCommitToSecond({ handler, destination }: { handler: string; destination: { partition: number } }): boolean {
  return handler === "open" && destination.partition === 1;
}
