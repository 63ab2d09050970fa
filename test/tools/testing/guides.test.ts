/** Compiles and runs the code of the guides to testing and debugging, without Riven's loader. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { testRole } from "riven/testing";
import { Locks, Webhook } from "./locks/protocol.ts";

test("grants a lock once", () => {
  const locks = new Locks(1000);
  expect(locks.acquire({ key: "a" })).toBe(true);
  expect(locks.acquire({ key: "a" })).toBe(false);
});

test("frees an expired lock when the webhook has answered", async () => {
  const node = testRole(Locks, [1000], { peers: { Webhook: ["hook"] } });
  node.role.acquire({ key: "a" });
  await node.advance(1000);

  const requests = node.sent(Webhook, "expired");
  expect(requests).toEqual([{ to: "hook", payload: { key: "a" } }]);
  await requests[0]?.reply(true);
  expect(node.role.acquire({ key: "a" })).toBe(true);
});

test.each(["test", "debug"])("%s.md shows only code that runs", (guide) => {
  const files = ["guides.test.ts", "locks/protocol.ts", "sessions.isolated.full.test.ts", "debugging.nightly.test.ts"];
  const tested = files.map((file) => readFileSync(join(__dirname, file), "utf8")).join("\n");
  const blocks = readFileSync(`docs/guides/${guide}.md`, "utf8").match(/(?<=```ts\n)[^]*?(?=```)/g) ?? [];
  expect(blocks).not.toEqual([]);
  for (const block of blocks) expect(tested).toContain(block);
});
