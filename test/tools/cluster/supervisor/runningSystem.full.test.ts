import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readJournal } from "../../../../runtime/durable/durability/readJournal.ts";
import type { RunResult } from "../../../../tools/cluster/load/runResult.ts";
import { launch } from "../../../../tools/cluster/supervisor/launch.ts";
import { RunningSystem, type LaunchOptions } from "../../../../tools/cluster/supervisor/runningSystem.ts";
import { banking, rewrittenBanking } from "../../../runtime/kernel/host/banking.ts";
import { until } from "../../../runtime/network/transport/network.ts";
import { partitionedSaving, saving } from "../../../runtime/durable/durability/vault.ts";
import { measureProgress, progressOf } from "../../../support/cluster/measureProgress.ts";

const folders: string[] = [];
afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

function folder(): string {
  const created = mkdtempSync(join(tmpdir(), "riven-data-test-"));
  folders.push(created);
  return created;
}

const quick: LaunchOptions = {
  modulePath: join(__dirname, "saving.run.ts"),
  clients: 2,
  inflight: 4,
  warmUpSeconds: 0.1,
  seconds: 0.3,
  giveUpSeconds: 0.3,
  log: () => undefined,
};
const vault = { role: "Vault", id: "vault", component: "main", partition: 0 };
const bankRun: LaunchOptions = {
  ...quick,
  modulePath: join(__dirname, "banking.run.ts"),
  rewritten: rewrittenBanking,
  rewrittenPath: join(__dirname, "banking.rewritten.ts"),
  partitions: 2,
};

const save = (options: Partial<LaunchOptions>): Promise<RunResult> =>
  measureProgress((seconds) => launch(saving, { ...quick, ...options, seconds }));

/** The driver throws when an acknowledged write has been lost. */
function expectNothingForgotten({ processes, commands }: RunResult): void {
  expect(processes.map(({ failures }) => failures)).toEqual(processes.map(() => 0));
  expect(commands).toBeGreaterThan(0);
}

describe("a system with durable state", () => {
  it("loses no acknowledged write across repeated kills", async () => {
    const data = folder();
    const result = await save({
      data,
      injectFaults: async (running) => {
        for (let restarts = 0; restarts < 5; restarts++) {
          await running.elapse(0.05 + 0.03 * restarts);
          await running.restart("Vault/vault#main.0");
        }
        await running.elapse(0.4);
      },
    });
    expectNothingForgotten(result);
    const saved = readJournal(data, vault, "ledger").length;
    expect(saved).toBeGreaterThanOrEqual(result.commands);

    // The next run recovers all of the state.
    const next = await save({ data });
    expect(next.commands).toBeGreaterThan(0);
    expect(readJournal(data, vault, "ledger").length).toBeGreaterThan(saved);
  });

  it("stores its data in a temporary directory by default", async () => {
    let data = "";
    const result = await save({
      injectFaults: (running) => {
        data = running.data;
        expect(existsSync(data)).toBe(true);
        return Promise.resolve();
      },
    });
    expectNothingForgotten(result);
    expect(existsSync(data)).toBe(false);
  });

  it("refuses data from another partition count or another system", async () => {
    const data = folder();
    const rewritten = {
      rewritten: partitionedSaving,
      rewrittenPath: join(__dirname, "saving.rewritten.ts"),
      data,
    };
    expectNothingForgotten(await save(rewritten));
    await expect(launch(saving, { ...quick, ...rewritten, partitions: 3 })).rejects.toThrow(
      `The data in ${data} does not fit this run: Vault/vault#main stored its state in 2 partitions, and now has 3 partitions. ` +
        "Nothing was changed. Run the version that wrote it, or move the state: " +
        `riven repartition <folder of the protocol> --data ${data} --partitions 3`,
    );
    await expect(launch(saving, { ...quick, data })).rejects.toThrow(/in 2 partitions, and now has one partition/);
    await expect(launch(banking, { ...bankRun, data })).rejects.toThrow(/belongs to the system saving/);
    expectNothingForgotten(await save(rewritten));
  });
});

describe("a running system", () => {
  let running: RunningSystem;

  beforeAll(async () => {
    running = await RunningSystem.start(banking, bankRun);
  });
  afterAll(() => running.stop());

  it("restarts a stateless instance alone, and continues", async () => {
    expect(await running.restart("Bank/bank#clerk.1")).toEqual(["Bank/bank#clerk.1"]);
    expect((await progressOf(running)).commands).toBeGreaterThan(0);
  });

  it("restarts the whole node when an instance had volatile state, and continues", async () => {
    expect(await running.restart("Bank/bank#main.0")).toEqual([
      "Bank/bank#main.0",
      "Bank/bank#clerk.0",
      "Bank/bank#clerk.1",
    ]);
    const { commands, processes } = await progressOf(running);
    expect(commands).toBeGreaterThan(0);
    expect(processes).toHaveLength(6);
  });

  it("leaves a killed process dead until it is restarted", async () => {
    await running.kill("Auditor/auditor-1#main.0");
    await running.kill("Auditor/auditor-1#main.0");
    expect(running.alive).toEqual(running.processes.filter((name) => name !== "Auditor/auditor-1#main.0"));
    expect((await progressOf(running)).commands).toBeGreaterThan(0);
    await running.restart("Auditor/auditor-1#main.0");
    expect(running.alive).toEqual(running.processes);
  });

  it("restarts a process that crashes, without stopping its siblings' processes", async () => {
    const [name, before] = ["Bank/bank#main.0", running.pids];
    process.kill(before.get(name) ?? NaN, "SIGKILL");
    await until(() => ![undefined, before.get(name)].includes(running.pids.get(name)));
    await until(async () => (await progressOf(running)).commands > 0);
    expect(running.pids.get("Bank/bank#clerk.0")).toBe(before.get("Bank/bank#clerk.0"));
  });

  it("lists its processes", () => {
    expect(() => running.kill("Bank/bank#vault.0")).toThrow(
      /There is no process Bank\/bank#vault\.0 in this run\. There are: Bank\/bank#main\.0, /,
    );
  });
});
