import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Prediction } from "../../../../plugin/internal.ts";
import type { SystemDefinition } from "../../../../runtime/index.ts";
import { itNightly, nightlyOnly } from "../../../support/tier.ts";
import { fixtureFolder, openFolder, plannerFor, plannerOfFixture, render } from "./fixedProfile.ts";

/** Returns the line that the first refusal of each step marks. */
function markedLines(name: string, { blocked }: Prediction): readonly (string | undefined)[] {
  const lines = readFileSync(join(fixtureFolder(name), "protocol.ts"), "utf8").split("\n");
  return (blocked?.steps ?? []).map(({ refusals }) => lines[(refusals[0]?.span.line ?? 0) - 1]);
}

const PLANTED = expect.stringContaining("// planted") as string;

it.each(["global-counter", ...nightlyOnly("size-limit", "recent-list")])(
  "names the key of %s, and what prevents it",
  async (name) => {
    const { prediction, file } = await (await plannerOfFixture(name))({ machines: 4 });
    expect(file?.text ?? "").not.toContain("main: {");
    expect(prediction.blocked?.steps).toMatchObject([{ edit: "partitions", component: "main", by: "key" }]);
    expect(markedLines(name, prediction)).toEqual([PLANTED]);
    expect(render(prediction)).toMatch(/would be [23]\.\d on 4 machines.*scale-a-leader.md#partitions.*RVN3/);
  },
);

it("names the key of the lasting state, and not that of the pending commands", async () => {
  const { prediction } = await (await plannerOfFixture("pending-bids", { bid: 20, held: 20 }))({ machines: 8 });
  expect(prediction.blocked?.steps[0]).toMatchObject({ role: "House", edit: "partitions", by: "lot" });
});

it("names the field that limits the bottleneck of a decoupled role", async () => {
  const { prediction } = await (await plannerOfFixture("versioned-store"))({ machines: 30 });
  expect(render(prediction)).toContain("`version`");
});

it("names a step for each of two roles that gain only together", async () => {
  const { prediction } = await (await plannerOfFixture("chain"))({ machines: 6 });
  expect(prediction.blocked?.steps.map(({ role }) => role).sort()).toEqual(["Head", "Tail"]);
  expect(markedLines("chain", prediction)).toEqual([PLANTED, PLANTED]);
});

it("names a broadcast whose loop would stay behind", async () => {
  const { prediction } = await (await plannerOfFixture("mixed-loop"))({ machines: 8 });
  expect(prediction.blocked?.steps).toMatchObject([{ edit: "broadcaster", moves: ["append -> Follower.copy"] }]);
  expect(markedLines("mixed-loop", prediction)).toEqual([PLANTED]);
});

it("names no step if a quick fix removes its refusal", async () => {
  const plan = await plannerOfFixture("missing-column", { write: 40, saved: 40 });
  expect((await plan({ machines: 7 })).prediction.blocked).not.toBeNull();
  expect((await plan({ machines: 7, triesFixes: true })).prediction.blocked).toBeNull();
});

itNightly("names the collector of a primary, and does not blame its log", async () => {
  const folder = fixtureFolder("viewstamped");
  const { default: system } = (await import(join(folder, "run.ts"))) as { default: SystemDefinition };
  const { prediction } = await plannerFor(openFolder(folder), system)({ machines: 12 });
  expect(prediction.limit).toBeNull();
  expect(prediction.blocked).toMatchObject({
    steps: [{ edit: "collector", moves: ["prepareOk"], by: "opNumber" }],
    needsUnordered: true,
  });
  expect(render(prediction)).toMatch(/only count.*#collector.*ties the handler to main.*`acks`, which is also used by/);
  expect(prediction.blocked?.atMost.speedup).toBeGreaterThan(1.5);
});
