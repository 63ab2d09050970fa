import { join } from "node:path";
import type { SystemDefinition } from "../../../../runtime/index.ts";
import { loadOf } from "../../../fixtures/optimizer/ledger/load.ts";
import { componentsOf, fixtureFolder, openFolder, plannerFor, plannerOfFixture, render } from "./fixedProfile.ts";

const ledger = openFolder(fixtureFolder("ledger"));

async function planLedger(load: Parameters<typeof loadOf>[0], microseconds = 500) {
  const { prediction, file } = await plannerFor(ledger, loadOf({ scans: 0.001, ...load }), { pay: microseconds })({
    machines: 5,
  });
  const pauses = new Map(prediction.best.components[0]?.pauses.map((pause) => [pause.handler, pause]));
  return { speedup: prediction.best.speedup, limit: prediction.limit, pauses, file };
}

it("partitions an acceptor whose ballot seldom rises, without a driver", async () => {
  const optimized = await (await plannerOfFixture("rising-ballot", { accept: 5 }))({ machines: 4 });
  expect(componentsOf(optimized)).toEqual(["Acceptor.main by slot × 3", "Acceptor.coordinator"]);
  expect(optimized.file?.text).toMatch(/borrows: \[.*"accept"/);
  expect(render(optimized.prediction)).toMatch(
    /pause all partitions of Acceptor.main:.* accept: .*1 in 5000 calls: Acceptor.prepare/,
  );
});

it("names only the listing as the reason for a coordinator, and not the recovery handler", async () => {
  const { prediction } = await (await plannerOfFixture("lock-service"))({ machines: 5 });
  expect(prediction.best.components[0]?.pauses.map(({ handler }) => handler)).toEqual(["list"]);
  expect(render(prediction)).not.toContain("resume");
});

it("takes the share of escalated messages from the profile", async () => {
  const [none, some] = [await planLedger({}), await planLedger({ transfers: 0.04 })];
  expect(none.pauses.get("pay")?.rounds).toBe(0);
  expect(some.pauses.get("pay")?.rounds).toBeCloseTo(0.04, 1);
  expect(some.pauses.get("pay")?.entries).toBe(2);
  expect(some.speedup).toBeLessThan(0.8 * none.speedup);
});

it("names no handler that the load has not called", async () => {
  const { file, limit } = await planLedger({ scans: 0 });
  expect(file).toBeUndefined();
  expect(limit?.message).toBe("`richest` would borrow, and the load must call it to show how often");
});

it("takes a handler that only servers call, and never did, to be rare, and names the loop that borrows", async () => {
  const folder = fixtureFolder("truncated-log");
  const { default: system } = (await import(join(folder, "run.ts"))) as { default: SystemDefinition };
  const { prediction, file } = await plannerFor(openFolder(folder), system)({ machines: 8 });
  expect(file).toBeUndefined();
  expect(prediction.blocked?.steps[0]?.refusals.map(({ span }) => span.line)).toEqual([23]);
  expect(prediction.closest?.speedup).toBeLessThan(1.06);
  expect(render(prediction, folder)).toMatch(
    /no plan that gains enough.*best legal plan that Riven found gives .*plan\(.*Limit: `truncate` would pause.*protocol.ts:23:.*Loop over the entries/,
  );
});

it("prices a loan by the size of its field", async () => {
  const [small, large] = [await planLedger({ scans: 0.004 }), await planLedger({ scans: 0.004, accounts: 1000 })];
  expect(small.pauses.get("richest")?.entries).toBe(200);
  expect(large.pauses.get("richest")?.share).toBeGreaterThan(1.5 * (small.pauses.get("richest")?.share ?? 1));
});

it("proposes no plan that mostly borrows, however expensive the handler is", async () => {
  const { file, limit } = await planLedger({ transfers: 0.6 }, 100_000);
  expect(file).toBeUndefined();
  expect(limit?.message).toContain("`pay` would pause all partitions");
});
