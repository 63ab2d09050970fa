/**
 * A seed must give the same run when it is repeated, and in a process with a different heap and run order. The hashes
 * are not stored, because every change to a sample changes them.
 */
import { execFileSync } from "node:child_process";
import { hashesOf, type Digest } from "./hashesOf.ts";

it("gives the same trace hash for a seed under every scheduler, in any process and order", async () => {
  const digests = await hashesOf("forwards");
  expect(await hashesOf("forwards")).toEqual(digests);
  const printed = execFileSync(
    process.execPath,
    ["--import", "tsx", "test/tools/simulator/schedulers/printHashes.ts"],
    { encoding: "utf8", maxBuffer: 1 << 24 },
  );
  expect(JSON.parse(printed) as readonly Digest[]).toEqual(digests);
  expect(new Set(digests.map(({ hash }) => hash)).size).toBeGreaterThan(digests.length / 2);
});
