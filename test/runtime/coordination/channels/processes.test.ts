import { join } from "node:path";
import { printRunResult } from "../../../../tools/cluster/load/printRunResult.ts";
import { runInMemory } from "../../../../tools/cluster/load/runInMemory.ts";
import { RunningSystem, type LaunchOptions } from "../../../../tools/cluster/supervisor/runningSystem.ts";
import { hub, rewrittenHub } from "./hub.ts";
import { nightlyOnly } from "../../../support/tier.ts";
import { measureProgress, progressOf } from "../../../support/cluster/measureProgress.ts";

const log: string[] = [];
const quick: LaunchOptions = {
  modulePath: join(__dirname, "hub.run.ts"),
  rewritten: rewrittenHub("acknowledged"),
  rewrittenPath: join(__dirname, "hub.rewritten.ts"),
  clients: 2,
  inflight: 8,
  giveUpSeconds: 0.3,
  log: (line) => log.push(line),
};

describe("processes with channels between them", () => {
  let running: RunningSystem;
  beforeAll(async () => {
    running = await RunningSystem.start(hub, quick);
  });
  afterAll(() => running.stop());

  async function expectProgress(): Promise<void> {
    const result = await progressOf(running, ({ processes }) => processes.some((one) => one.held));
    expect(result.commands).toBeGreaterThan(0);
    expect(result.processes.map(({ failures, deadLetters }) => failures + deadLetters)).toEqual([0, 0, 0]);
    expect(result.processes.find(({ name }) => name === "Hub/hub#main.0")?.held).toBeGreaterThan(0);
  }

  it.each([...nightlyOnly("Hub/hub#main.0"), "Hub/hub#shelf.0"])(
    "restarts the whole node when %s crashes, and continues",
    async (name) => {
      await expectProgress();
      expect(await running.restart(name)).toEqual(["Hub/hub#main.0", "Hub/hub#shelf.0"]);
      await expectProgress();
      expect(log.filter((line) => !/is closed|has restarted|Discarding the volatile state/.test(line))).toEqual([]);
    },
  );
});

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
