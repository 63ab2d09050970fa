import { readFileSync } from "node:fs";
import { join } from "node:path";
import { openFolder, plannerFor } from "./fixedProfile.ts";

const folderOf = (name: string): string => join(__dirname, "..", "..", "fixtures", "optimizer", name);

it.each([
  ["global-counter", "writes"],
  ["size-limit", "values"],
  ["opaque-call", null],
  ["second-key", "quotas"],
  ["recent-list", "recent"],
])("suggests removing the planted blocker of %s first", async (name, field) => {
  const file = join(folderOf(name), "protocol.ts");
  const plan = plannerFor(openFolder(folderOf(name)), { module: (await import(file)) as object });
  const { prediction } = await plan({ machines: 4 });
  const [first] = prediction.suggestions;
  expect(prediction.workload).toBeNull();
  expect(prediction.best.speedup).toBeLessThan(1.5);
  expect(first).toMatchObject({ enables: "partitioning `Store`", blockers: [{ field }], fix: null });
  expect(readFileSync(file, "utf8").split("\n")[(first?.blockers[0]?.span.line ?? 0) - 1]).toContain("// planted");
  expect(first?.speedup).toBeGreaterThan(3.5);
  expect(first?.speedup).toBeLessThanOrEqual(4);
});

it("names the smallest set of blockers if removing one enables nothing", async () => {
  const module = (await import(join(folderOf("two-blockers"), "protocol.ts"))) as object;
  const { prediction } = await plannerFor(
    openFolder(folderOf("two-blockers")),
    { module },
    { put: 50 },
  )({ machines: 4 });
  expect(prediction.suggestions.map(({ blockers }) => blockers.map(({ field }) => field).sort())).toEqual([
    ["previous", "writes"],
  ]);
});

it("counts a setting as a blocker if its coordinator would cancel the gain", async () => {
  const module = (await import(join(folderOf("frequent-setting"), "protocol.ts"))) as object;
  const { prediction } = await plannerFor(openFolder(folderOf("frequent-setting")), { module })({ machines: 4 });
  expect(prediction.suggestions.map(({ blockers }) => blockers.map(({ field }) => field).sort())).toEqual([
    ["step", "writes"],
  ]);
});

it("applies a quick fix in memory, and plans again", async () => {
  const module = (await import(join(folderOf("missing-column"), "protocol.ts"))) as object;
  const plan = plannerFor(openFolder(folderOf("missing-column")), { module }, { write: 40, saved: 40 });
  const [first] = (await plan({ machines: 7, triesFixes: true })).prediction.suggestions;
  expect(first).toMatchObject({
    fix: expect.stringContaining("Add `key` to `saved`") as string,
    blockers: [{ code: "RVN305" }],
  });
});

it("lists the first blockers, the most used first, if there are too many to list", async () => {
  const module = (await import(join(folderOf("many-blockers"), "protocol.ts"))) as object;
  const plan = plannerFor(openFolder(folderOf("many-blockers")), { module }, { put: 50 });
  const [first] = (await plan({ machines: 4 })).prediction.suggestions;
  expect([first?.blockers.length, first?.hasMore, first?.blockers[0]?.field]).toEqual([6, true, "c"]);
});

it("names the field whose replication makes a legal partitioning useless", async () => {
  const module = (await import(join(folderOf("versioned-store"), "protocol.ts"))) as object;
  const { prediction } = await plannerFor(openFolder(folderOf("versioned-store")), { module })({ machines: 30 });
  expect(prediction.suggestions).toMatchObject([
    { enables: "partitioning `Primary` without a coordinator", blockers: [{ field: "version" }] },
  ]);
});
