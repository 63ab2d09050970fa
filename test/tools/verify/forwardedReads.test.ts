/** A forward may read a record that is not stable, if its instance then releases nothing until it is. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Durability } from "../../../runtime/durability/durability.ts";
import { verifySystem } from "../../../tools/verify/index.ts";
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { loadGenerated } from "../../support/generatedClients.ts";

afterAll(removeScratchFolder);
afterEach(() => jest.restoreAllMocks());

async function violationsOf(name: string): Promise<readonly string[]> {
  const read = (file: string) => [file, readFileSync(join("test/fixtures/soundness", name, file), "utf8")] as const;
  const files = Object.fromEntries(["protocol.ts", "riven.plan.ts"].map(read));
  const { workloads, rewritten } = await loadGenerated({ name, files }, checkFixture({ files }));
  return workloads.flatMap(({ system }) =>
    verifySystem({ system, rewritten, clients: 3, seeds: 300, faults: true }).violations.map(({ summary }) => summary),
  );
}

it.each([
  ["skipped-write-reveals-an-unlogged-record", /the instance that read locked for it released a message/],
  ["first-iteration-precedes-the-start-record", /released a message before epoch, which it read/],
])("refutes %s if the receiver does not hold its later output", async (name, report) => {
  jest.spyOn(Durability.prototype, "fence").mockReturnValue(undefined);
  expect((await violationsOf(name)).join("\n")).toMatch(report);
});
