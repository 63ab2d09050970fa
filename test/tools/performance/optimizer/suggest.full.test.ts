import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fixtureFolder, plannerOfFixture, render } from "./fixedProfile.ts";

it.each(["global-counter", "size-limit", "recent-list"])(
  "names the limit of %s, and promises nothing for removing it",
  async (name) => {
    const { prediction } = await (await plannerOfFixture(name))({ machines: 4 });
    const lines = readFileSync(join(fixtureFolder(name), "protocol.ts"), "utf8").split("\n");
    expect(prediction.best.speedup).toBeLessThan(1.5);
    expect(prediction.suggestions).toEqual([]);
    expect(lines[(prediction.limit?.span.line ?? 0) - 1]).toContain("// planted");
  },
);

it("says that a sequential role has no parallel work", async () => {
  const { prediction } = await (await plannerOfFixture("global-counter"))({ machines: 4 });
  expect(render(prediction)).toMatch(/no parallel work.*most commands change `writes`, which has no key/);
});

it("names the handler whose pauses make a legal partitioning useless", async () => {
  const { prediction } = await (await plannerOfFixture("second-key"))({ machines: 4 });
  expect([prediction.best.speedup < 1.5, prediction.suggestions]).toEqual([true, []]);
  expect(prediction.limit?.message).toContain("`put` would pause all partitions");
});

it("names the field that limits the bottleneck of a decoupled role", async () => {
  const { prediction } = await (await plannerOfFixture("versioned-store"))({ machines: 30 });
  expect(prediction.limit?.message).toContain("`version`");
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

it("keeps the order of one-way messages, and says what declaring the network unordered would gain", async () => {
  const { prediction, file } = await (await plannerOfFixture("unnamed-answers", { add: 20 }))({ machines: 5 });
  expect(file?.text).not.toMatch(/into|network/);
  expect(prediction.limit?.code).toBe("RVN380");
  expect(prediction.suggestions).toMatchObject([
    {
      change: expect.stringContaining('network = "unordered"') as string,
      plan: expect.stringContaining('by: "key"') as string,
    },
  ]);
  expect(prediction.suggestions[0]?.speedup).toBeGreaterThan(2);
});
