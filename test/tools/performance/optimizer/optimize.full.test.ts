import { readFileSync } from "node:fs";
import { ModulesInMemory } from "../../../fuzz/inMemory.ts";
import { compileProject, isUneditedPlan } from "../../../../plugin/internal.ts";
import type { SystemDefinition } from "../../../../runtime/index.ts";
import paxos from "../../../../samples/paxos/bench.ts";
import textbook from "../../../../samples/paxos-textbook/bench.ts";
import twopc from "../../../../samples/twopc/bench.ts";
import voting from "../../../../samples/voting/run.ts";
import { describeNightly } from "../../../support/tier.ts";
import { componentsOf, openFolder, plannerFor, render } from "./fixedProfile.ts";

describe("voting", () => {
  const open = openFolder("samples/voting");
  const plan = plannerFor(open, voting);

  it("partitions the roles whole if clients can route", async () => {
    const optimized = await plan({ machines: 16 });
    expect(componentsOf(optimized)).toEqual(["Leader.main by id × 10", "Participant.main by id × 2"]);
  });

  it("reports the throughput for each process, beside that of the protocol as written", async () => {
    const { prediction } = await plan({ machines: 16 });
    const { best, original } = prediction;
    expect(original.throughput.total).toBeCloseTo(1e6 / (original.components[0]?.microseconds ?? NaN));
    expect(best.throughput.perProcess * 16).toBeCloseTo(original.throughput.total * best.speedup);
    expect(render(prediction)).toMatch(
      /Throughput: \d+0,000 commands\/s, or \d+,000 for each process \(as written: .* within 3 % of the fastest/,
    );
  });

  it("keeps the handler that clients call at one address", async () => {
    const optimized = await plan({ machines: 13, oneAddress: true });
    expect(componentsOf(optimized)).toMatchInlineSnapshot(`
     [
       "Leader.main",
       "Leader.collector: voted by id × 4",
       "Leader.broadcaster: propose -> Participant.vote by id × 2",
       "Participant.main",
     ]
    `);
    expect(optimized.prediction.withMoreMachines).toBeNull();
  });

  it("writes a commented plan that the compiler accepts, and recognizes it until someone edits it", async () => {
    const { file } = await plan({ machines: 13, oneAddress: true });
    if (file === undefined) throw new Error("There is no plan.");
    expect(file.text).toMatchInlineSnapshot(`
     "// Written by \`riven plan\` (32524d26). You may edit this file; replacing it then takes --force.
     // Predicted speedup: 4.9 (4.1 to 6.0) on 10 machines, of a budget of 13. Bottleneck:
     // Leader.broadcaster.
     // Workload: run.ts, 2048 commands in flight, one address for clients.
     import { plan } from "riven";
     import { Leader } from "./protocol.ts";

     export default [
       plan(Leader, {
         // Load: 83 % of the bottleneck's. Rules: mutually independent decoupling, co-hashing.
         collector: { moves: ["voted"], by: "id", into: 4 },
         // Load: 100 % of the bottleneck's. Rules: functional decoupling, co-hashing.
         broadcaster: { moves: ["propose -> Participant.vote"], by: "id", into: 2 },
       }),
     ];
     "
    `);
    expect(compileProject(open.withTexts(new Map([[file.path, file.text]]))).diagnostics).toEqual([]);
    expect(isUneditedPlan(file.text)).toBe(true);
    expect(isUneditedPlan(file.text.replaceAll('"', "'").replaceAll("\n", "\r\n"))).toBe(true);
    expect(isUneditedPlan(file.text.replace(/into: \d/, "into: 9"))).toBe(false);
  });

  it("marks figures beyond the systems to which the prices were fitted", async () => {
    const caveatsFor = async (machines: number) => (await plan({ machines, existing: undefined })).prediction.caveats;
    expect(await caveatsFor(8)).not.toContainEqual(expect.stringContaining("extrapolated"));
    expect(await caveatsFor(30)).toContainEqual(expect.stringContaining("extrapolated"));
  });

  it("says that the keys which it has chosen limit the order of a client's messages", async () => {
    const { caveats } = (await plan({ machines: 8, existing: undefined })).prediction;
    expect(caveats).toEqual(["Check that clients need the messages through Leader in order only within each key."]);
  });

  it("warns if clients must route for the new plan, but not for the existing one", async () => {
    expect((await plan({ machines: 8 })).prediction.caveats).toContainEqual(expect.stringContaining("--one-address"));
  });

  it("predicts less with few commands in flight, because batches are smaller", async () => {
    const [many, few] = [await plan({ inFlight: 4096 }), await plan({ inFlight: 32 })];
    expect(few.prediction.best.speedup).toBeLessThan(many.prediction.best.speedup * 0.7);
  });

  it("prices the existing plan beside the best one", async () => {
    const { best, existing, budget } = (await plan({ machines: "existing" })).prediction;
    expect([budget, existing?.machines]).toEqual([16, 16]);
    expect(existing?.speedup).toBeGreaterThan(2);
    expect(existing?.speedup).toBeLessThan(best.speedup * 0.85);
  });

  it("keeps an existing plan that is as good as the best, unless it exceeds the budget", async () => {
    const request = { machines: 13, oneAddress: true };
    const { file } = await plan(request);
    if (file === undefined) throw new Error("There is no plan.");
    const renamed = new Map([[file.path, file.text.replace("collector:", "tally:")]]);
    const existing = compileProject(open.withTexts(renamed));
    const kept = await plan({ ...request, existing });
    expect(kept).toMatchObject({ keepsExisting: true, file: undefined, violation: undefined });
    expect(componentsOf(kept)).toContain("Leader.tally: voted by id × 4");
    expect(await plan({ ...request, existing, machines: 9 })).toMatchObject({
      keepsExisting: false,
      violation: "The existing plan needs 10 machines, and the budget is 9.",
    });
  });

  it("does not keep a faster plan that violates --one-address", async () => {
    const { file } = await plan({ machines: 16 });
    if (file === undefined) throw new Error("There is no plan.");
    const existing = compileProject(open.withTexts(new Map([[file.path, file.text]])));
    const { prediction, keepsExisting, violation } = await plan({ machines: 16, oneAddress: true, existing });
    expect(prediction.existing?.speedup).toBeGreaterThan(prediction.best.speedup);
    expect([keepsExisting, violation]).toEqual([false, expect.stringContaining("route their calls to Leader.propose")]);
  });

  it("has nothing to write without a spare machine, and refuses a smaller budget", async () => {
    const { file, prediction } = await plan({ machines: 4 });
    expect([file, prediction.best.speedup]).toEqual([undefined, 1]);
    expect(prediction.withMoreMachines?.speedup).toBeGreaterThan(4);
    await expect(plan({ machines: 3 })).rejects.toThrow("the system has 4 nodes (1 of Leader, 3 of Participant)");
  });
});

it("moves a handler that clients may call, but only roles do, away from the one address", async () => {
  const optimized = await plannerFor(openFolder("samples/twopc"), twopc)({ machines: 28, oneAddress: true });
  expect(componentsOf(optimized)).toContainEqual(expect.stringMatching(/^Coordinator\.\w+: voted, .*ended by id/));
  expect(componentsOf(optimized)).toContainEqual(expect.stringMatching(/^Coordinator\.\w+: acked/));
});

describeNightly("Multi-Paxos", () => {
  it("finds the collector, and leaves machines unused when the replica is the bottleneck", async () => {
    const plan = plannerFor(openFolder("samples/paxos"), paxos, { commit: 4 });
    const optimized = await plan({ machines: 40, oneAddress: true });
    const { best, withMoreMachines, caveats } = optimized.prediction;
    expect(componentsOf(optimized)).toContainEqual(
      expect.stringMatching(/^Proposer.collector: p2b, votesOverdue by slot/),
    );
    expect(best.components[best.bottleneck]?.role).toBe("Replica");
    expect(best.machines).toBeLessThan(29);
    expect(withMoreMachines).toBeNull();
    expect(caveats).toEqual([
      "These handlers never ran, and count as free: Proposer.flush, Proposer.votesOverdue, Proposer.preempted, Replica.install.",
    ]);
  });
});

it("profiles and plans the variants of a handler separately", async () => {
  const folder = "test/fixtures/optimizer/union";
  const module = (await import(`../../../../${folder}/protocol.ts`)) as object;
  const optimized = await plannerFor(openFolder(folder), { module }, { "receive:count": 50 })({ machines: 4 });
  expect(componentsOf(optimized)).toMatchInlineSnapshot(`
   [
     "Server.main",
     "Server.receiveCountHandler: receive:count by key × 3",
   ]
  `);
});

it("spreads a handler that draws its key over all partitions", async () => {
  const folder = "test/fixtures/optimizer/drawn-key";
  const module = (await import(`../../../../${folder}/protocol.ts`)) as object;
  const optimized = await plannerFor(openFolder(folder), { module }, { create: 50 })({ machines: 4 });
  expect(componentsOf(optimized)).toEqual(["Notes.main by id × 4"]);
  expect(optimized.prediction.best.speedup).toBeGreaterThan(3.5);
});

it("bounds the search for a role whose handlers can be divided in thousands of ways", async () => {
  const folder = "test/fixtures/optimizer/independent-handlers";
  const module = (await import(`../../../../${folder}/protocol.ts`)) as object;
  let trials = 0;
  const { prediction } = await plannerFor(openFolder(folder), { module })({
    machines: 4,
    progress: (text) => (trials += Number(text.startsWith("searching"))),
  });
  expect(trials).toBeLessThan(2000);
  expect(prediction.best.machines).toBe(4);
  expect(prediction.caveats).toContainEqual(expect.stringContaining("too many legal plans"));
});

it("reports a key that is too hot for any partitioning to help", async () => {
  const folder = "test/fixtures/optimizer/constant-key";
  const { default: system } = (await import(`../../../../${folder}/run.ts`)) as { default: SystemDefinition };
  const { best } = (await plannerFor(openFolder(folder), system)({ machines: 4 })).prediction;
  expect(best.components).toMatchObject([{ partitions: 1, hotKey: { value: "only", share: 1 } }]);
});

describe("a sequential role with a pure function", () => {
  const open = openFolder("test/fixtures/protocols/computing-ahead/accepted/ordered-entries-pass-one-front");
  const planFor = async (microseconds: number, oneAddress = false, project = open) => {
    const files = ["protocol.ts", "run.ts"].map(
      (name) => [name, readFileSync(`${open.folder}/${name}`, "utf8")] as const,
    );
    const ledger = new ModulesInMemory(files).loadDefault("run.ts") as SystemDefinition;
    const plan = plannerFor(project, ledger, { append: 100, checksum: microseconds });
    return componentsOf(await plan({ machines: 4, existing: undefined, oneAddress }));
  };

  it("routes the front by sender for one-way messages without `@Fifo` too", async () => {
    const path = `${open.folder}/protocol.ts`;
    const edited = open.withTexts(new Map([[path, readFileSync(path, "utf8").replaceAll("@Fifo()", "")]]));
    expect(await planFor(95, false, edited)).toEqual(["Ledger.main", "Ledger.front: checksum by from.id × 3"]);
  });

  it("gets a front only if that function takes the time, and clients can route", async () => {
    expect(await planFor(95)).toEqual(["Ledger.main", "Ledger.front: checksum by from.id × 3"]);
    expect([...(await planFor(1)), ...(await planFor(95, true))].join()).not.toContain("front");
  });
});

it("gives the textbook proposer proxies for its commands, and none for the election that makes the same requests", async () => {
  const optimized = await plannerFor(openFolder("samples/paxos-textbook"), textbook)({ machines: 15 });
  expect(componentsOf(optimized).filter((one) => one.startsWith("Proposer"))).toEqual([
    "Proposer.main",
    expect.stringContaining("Proposer.proxy: propose -> Acceptor.accept by no key (partitions in turn)"),
  ]);
});
