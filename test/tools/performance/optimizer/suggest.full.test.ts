import { isUneditedPlan } from "../../../../plugin/describe/printPlan.ts";
import { plannerOfFixture } from "./fixedProfile.ts";

it("names the handler whose pauses make a legal partitioning useless", async () => {
  const { prediction } = await (await plannerOfFixture("second-key"))({ machines: 4 });
  expect([prediction.best.speedup < 1.5, prediction.suggestions]).toEqual([true, []]);
  expect(prediction.limit?.message).toContain("`put` would pause all partitions");
});

it("applies a quick fix in memory, and plans again", async () => {
  const plan = await plannerOfFixture("missing-column", { write: 40, saved: 40 });
  const [first] = (await plan({ machines: 7, triesFixes: true })).prediction.suggestions;
  expect(first?.change).toContain("Add `key` to `saved`");
});

it("suggests giving up the order of a listing, but does not choose that", async () => {
  const { prediction, file } = await (await plannerOfFixture("unsorted-listing", { put: 20 }))({ machines: 5 });
  expect(file).toBeUndefined();
  expect(prediction.suggestions.map(({ plan }) => plan)).toEqual([expect.stringContaining('order: "any"')]);
  expect(prediction.suggestions[0]?.speedup).toBeGreaterThan(2);
});

it("writes the messages that the best plan reorders as a claim, unless it must keep their order", async () => {
  const plan = await plannerOfFixture("unnamed-answers", { add: 20 });
  const claiming = await plan({ machines: 5 });
  expect(claiming.file?.text).toMatch(/by: "key".*check it.*export const network = \[\{ unordered: "Client\./s);
  expect(isUneditedPlan(claiming.file?.text ?? "")).toBe(true);
  expect(claiming.prediction.best.speedup).toBeGreaterThan(2);
  expect(claiming.prediction.claim?.otherwise.speedup).toBeLessThan(2);

  const { prediction, file } = await plan({ machines: 5, mayReorder: false });
  expect(file?.text).not.toMatch(/into|network/);
  expect(prediction.limit?.refusal?.code).toBe("RVN380");
  expect(prediction.suggestions).toMatchObject([
    {
      change: expect.stringContaining("need no order") as string,
      plan: expect.stringContaining('by: "key"') as string,
    },
  ]);
  expect(prediction.suggestions[0]?.speedup).toBeGreaterThan(2);
});
