import { LoadMeter } from "../../../../tools/cluster/load/loadMeter.ts";
import { printRunResult } from "../../../../tools/cluster/load/printRunResult.ts";
import { runInMemory } from "../../../../tools/cluster/load/runInMemory.ts";
import { banking, rewrittenBanking } from "../../../runtime/host/banking.ts";
import { measureProgress } from "../../../support/cluster/measureProgress.ts";

const quick = { clients: 3, inflight: 5, warmUpSeconds: 0.05, seconds: 0.2 };

describe("runInMemory", () => {
  it("runs a system as written, and measures it", async () => {
    const lines: string[] = [];
    const result = await measureProgress((seconds) =>
      runInMemory(banking, { ...quick, seconds, log: (line) => lines.push(line) }),
    );
    expect(lines).toEqual([]);
    expect(result).toMatchObject({
      system: "banking",
      transport: "memory",
      rewritten: false,
      load: { clients: 3, inflight: 5 },
      topology: [
        { component: "Bank.main", instances: 1 },
        { component: "Auditor.main", instances: 2 },
      ],
      processes: [{ name: "everything", failures: 0, deadLetters: 0, dropped: 0 }],
    });
    expect(result.commands).toBeGreaterThan(0);
    // A command is two activations: the deposit and its confirmation.
    expect(result.processes[0]?.activations).toBeGreaterThanOrEqual(2 * result.commands - 2 * 15);
    expect(result.latency.p50Microseconds).toBeLessThanOrEqual(result.latency.p99Microseconds);
    expect(printRunResult(result)).toMatch(/banking, as written, memory: Bank\.main x 1, Auditor\.main x 2\n/);
  });

  it("runs a rewritten system", async () => {
    const result = await measureProgress((seconds) =>
      runInMemory(banking, { ...quick, seconds, rewritten: rewrittenBanking, partitions: 2 }),
    );
    expect(result).toMatchObject({ rewritten: true, processes: [{ failures: 0, deadLetters: 0 }] });
    expect(result.topology).toContainEqual({ component: "Bank.clerk", instances: 2 });
    expect(result.commands).toBeGreaterThan(0);
  });

  it("logs failures and continues", async () => {
    const failing = {
      ...rewrittenBanking,
      components: {
        Bank: {
          ...rewrittenBanking.components["Bank"],
          clerk: class {
            confirm(): never {
              throw new Error("no paper");
            }
            opening(): void {
              // Sends no confirmation.
            }
          },
        },
      },
    };
    const lines: string[] = [];
    const result = await runInMemory(banking, { ...quick, rewritten: failing, log: (line) => lines.push(line) });
    expect(result.commands).toBe(0);
    expect(result.processes[0]?.failures).toBe(15);
    expect(lines[0]).toMatch(/^Bank\/bank#clerk\.\d: confirm failed, and its earlier effects stand\. Error: no paper/);
  });
});

describe("load measurements", () => {
  function measured(...milliseconds: number[]) {
    const meter = new LoadMeter();
    meter.record(1); // warm-up
    meter.begin();
    for (const latency of milliseconds) meter.record(latency);
    return meter.end();
  }

  it("count the commands and latencies of the window", () => {
    const window = measured(1, 2, 3, 100);
    expect(window.commands).toBe(4);
    expect(window.latency.p50Microseconds).toBe(2000);
    expect(window.latency.maxMicroseconds / 100_000).toBeCloseTo(1, 2);
  });

  it("are zero when no command completed", () => {
    expect(measured()).toMatchObject({ commands: 0, commandsPerSecond: 0 });
  });

  it("clamp latencies to the maximum", () => {
    expect(measured(1e9).latency.maxMicroseconds / 60e6).toBeCloseTo(1, 2);
  });
});
