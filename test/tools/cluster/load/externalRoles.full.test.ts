import { verifySystem } from "../../../../tools/verify/index.ts";
import { RunReplayer } from "../../../../tools/verify/counterexample/recordedRun.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { instances, system } from "riven/runtime";
import { runInMemory } from "../../../../tools/cluster/load/runInMemory.ts";
import { printLogical } from "../../../../runtime/wire/address.ts";
import { randomScheduler } from "../../../../tools/simulator/schedulers/randomScheduler.ts";
import { simulate } from "../../../../tools/simulator/index.ts";
import { Market } from "../../../fixtures/input/market/protocol.ts";
import market, { Auditing, Buying } from "../../../fixtures/input/market/run.ts";
import { rewritten } from "../../../fixtures/input/market/byItem.ts";
import { ForeignClient } from "../../../runtime/tcp/relay/foreignClient.ts";
import { startRelayed } from "../../../runtime/tcp/relay/relayedCluster.ts";

describe("a system with several external roles", () => {
  it("has the requested number of nodes of each role whose entry has no nodes", () => {
    expect(deploy(market, { clients: 2 }).nodes.map(printLogical)).toEqual([
      "Market/market",
      "Auditor/head-office",
      "Seller/head-office",
      "Buyer/buyer-1",
      "Buyer/buyer-2",
    ]);
  });

  it("simulates operations of every role that has request", () => {
    const run = simulate({ deployment: deploy(market, { clients: 2 }), operations: 4, scheduler: randomScheduler(1) });
    expect(run.problems).toEqual([]);
    expect(run.operations).toEqual({ issued: 12, completed: 12 });
    expect(run.external.some(({ event }) => event.node.role === "Auditor")).toBe(true);
  });

  it("reruns a seed with the same number of clients", () => {
    const options = { system: market, clients: 2 };
    expect(new RunReplayer(options).setupOf(options, 1).clients).toBe(2);
  });

  it("is verified", () => {
    expect(verifySystem({ system: market, rewritten, clients: 1, operations: 2, seeds: 16 }).verdict).toBe("refines");
  });

  it("runs in memory", async () => {
    const result = await runInMemory(market, { clients: 2, warmUpSeconds: 0, seconds: 0.1 });
    expect(result.load.clients).toBe(3);
    expect(result.processes).toMatchObject([{ failures: 0, deadLetters: 0 }]);
  });

  it("is relayed by role and id", async () => {
    const running = await startRelayed({ system: market }, { clients: ["Buyer/buyer-1"] });
    const connect = async (role: string, id: string): Promise<ForeignClient> => {
      const client = await ForeignClient.connect(running.port);
      await client.hello(id, role);
      return client;
    };
    try {
      const to = { role: "Market", id: "market" };
      const auditor = await connect("Auditor", "head-office");
      const seller = await connect("Seller", "head-office");
      const buyer = await connect("Buyer", "buyer-1");
      seller.write({ to, handler: "offer", payload: { id: "1", item: "tea" } });
      expect(await seller.read()).toMatchObject({ handler: "stocked" });
      buyer.write({ to, handler: "buy", payload: { id: "2", item: "tea" } });
      expect(await buyer.read()).toMatchObject({ payload: { id: "2", sold: true } });
      expect(await auditor.read()).toMatchObject({ handler: "sold", payload: { item: "tea" } });
    } finally {
      await running.stop();
    }
  });
});

describe("a missing or misplaced external role", () => {
  const entry = "clients: [{ driver: … }, { driver: AuditorDriver, nodes: 1 }]";

  it("is reported with the entry to add to clients", async () => {
    await expect(runInMemory({ ...market, clients: { driver: Buying } })).rejects.toThrow(entry);
  });

  it("is reported when it is listed among the roles", () => {
    expect(() => system({ ...market, roles: [instances(Market, 1), instances(Auditing, 1)] })).toThrow(entry);
  });

  it("needs one node when peer() names it", async () => {
    const clients = [{ driver: Buying }, { driver: Auditing }];
    await expect(runInMemory({ ...market, clients })).rejects.toThrow("{ driver: …, nodes: 1 }");
  });
});
