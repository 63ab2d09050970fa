import { verifySystem } from "../../../tools/verify/index.ts";
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { loadGenerated } from "../../support/generatedClients.ts";
import { serverFixture } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

it("lets a read overtake the log record of a round that has changed nothing", async () => {
  const fixture = serverFixture(
    `@Durable() private readonly names = new Set<string>();
     @Ask() add(m: { name: string }): void { this.names.add(m.name); }
     @Ask() has(m: { name: string }): boolean { return this.names.has(m.name); }
     @Ask() clear(): void { this.names.clear(); }`,
    '{ main: { by: "name", into: 3 } }',
  );
  const { workloads, rewritten } = await loadGenerated(fixture, checkFixture(fixture));
  const [workload] = workloads;
  const result = workload && verifySystem({ system: workload.system, rewritten, seeds: 150, faults: true });
  expect(result?.violations.map(({ summary }) => summary)).toEqual([]);
});
