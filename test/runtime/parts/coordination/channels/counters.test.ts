import { printRunResult } from "../../../../../tools/cluster/load/printRunResult.ts";
import { runInMemory } from "../../../../../tools/cluster/load/runInMemory.ts";
import { hub, rewrittenHub } from "./hub.ts";
import { measureProgress } from "../../../../support/cluster/measureProgress.ts";

describe("a run", () => {
  const short = { clients: 2, inflight: 4, warmUpSeconds: 0, seconds: 0.1 };

  it("reports the number of held and parked messages", async () => {
    const result = await measureProgress((seconds) =>
      runInMemory(hub, { ...short, seconds, rewritten: rewrittenHub("acknowledged") }),
    );
    expect(result.processes[0]?.held).toBeGreaterThanOrEqual(result.commands);
    expect(printRunResult(result)).toMatch(/waited +\d+ messages held for acknowledgements, \d+ parked for an entry/);
  });

  it("omits that line when no message waited", async () => {
    const result = await runInMemory(hub, short);
    expect(result.processes[0]).not.toHaveProperty("held");
    expect(printRunResult(result)).not.toMatch(/waited/);
  });
});
