import rewritten from "../../../fixtures/counter/rewritten/index.ts";
import system from "../../../fixtures/counter/run.ts";
import { LocalCluster } from "./localCluster.ts";

it("refuses a cluster of the original whose schema comes from an outdated rewrite", async () => {
  const cluster = await LocalCluster.plan({ system: { ...system, schema: rewritten.schema } });
  const sources = { stack: undefined, digests: { "test/fixtures/counter/protocol.ts": "earlier" } };
  try {
    const { rewritten: isRewritten, processes } = cluster.file;
    expect(isRewritten).toBe(false);
    const starting = cluster.start(processes[0]?.name ?? "", { system, rewritten: { ...rewritten, sources } });
    await expect(starting).rejects.toThrow("The build is out of date");
  } finally {
    await cluster.close();
  }
});
