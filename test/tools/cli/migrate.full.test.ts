/** `riven migrate`, with types that come from the source. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readPartitionState } from "../../../tools/cluster/repartition/partitionState.ts";
import { riven, type CommandResult } from "./riven.ts";

const FIXTURES = "test/fixtures/migration";
const data = mkdtempSync(join(tmpdir(), "riven-migrate-"));
const log = join(data, "Store", "store-1", "main.0");
afterAll(() => rmSync(data, { recursive: true }));

const run = (version: string): Promise<CommandResult> =>
  riven(["run", `${FIXTURES}/${version}`, "--base", "--data", data, "--seconds", "0.05", "--warm-up", "0.05"]);
const storedCount = (): unknown => (readPartitionState(log)?.fields.get("counts") as Map<string, unknown>).get("k0");

test("a changed type is refused, and migrated by the command that the refusal names", async () => {
  expect((await run("before")).exitCode).toBe(0);
  const n = storedCount();
  expect(n).toBeGreaterThan(0);
  const refused = await run("after");
  expect(refused.exitCode).toBe(2);
  expect(refused.err).toContain("the type of the durable field Store.counts has changed");
  expect(refused.err).toContain(`riven migrate <folder of the protocol> --data ${data} --base --migration <file>`);
  const unconverted = await riven(["migrate", `${FIXTURES}/after`, "--data", data, "--base"]);
  expect([unconverted.exitCode, unconverted.err]).toEqual([
    2,
    expect.stringContaining(`--data ${data} --base --migration`),
  ]);
  const argv = ["migrate", `${FIXTURES}/after`, "--data", data, "--base", "--migration", `${FIXTURES}/wrapCounts.ts`];
  const { out } = await riven([...argv, "--json"]);
  expect(JSON.parse(out)).toMatchObject({
    ok: true,
    result: { converted: [{ node: "Store/store-1", fields: ["counts"] }] },
  });
  expect(storedCount()).toEqual({ n });
});

test("a lost log is replaced only with --accept-data-loss", async () => {
  rmSync(log, { recursive: true });
  const argv = ["migrate", `${FIXTURES}/after`, "--data", data, "--base", "--json"];
  expect((await riven(argv)).exitCode).toBe(1);
  expect(JSON.parse((await riven([...argv, "--accept-data-loss"])).out)).toMatchObject({
    command: "migrate",
    ok: true,
    result: { discarded: ["Store/store-1#main.0"], repaired: [] },
  });
});
