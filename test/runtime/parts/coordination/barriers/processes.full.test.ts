import { join } from "node:path";
import { replayFields } from "../../../../../runtime/parts/durable/durability/durableReplay.ts";
import { printRunResult } from "../../../../../tools/cluster/load/printRunResult.ts";
import { runInMemory } from "../../../../../tools/cluster/load/runInMemory.ts";
import { instanceDirectory } from "../../../../../runtime/parts/durable/storage/instanceDirectory.ts";
import { findLog } from "../../../../../runtime/parts/durable/storage/storedLog.ts";
import type { ClusterUnderLoad } from "../../../../../tools/cluster/local/clusterUnderLoad.ts";
import { register, rewrittenRegister } from "./register.ts";
import { itNightly, nightlyOnly } from "../../../../support/tier.ts";
import { measureProgress, progressOf } from "../../../../support/cluster/measureProgress.ts";
import { restart, startUnderLoad, type UnderLoadOptions } from "../../../../support/cluster/underLoad.ts";
import {
  checkFixture,
  loadBoth,
  readFixture,
  removeScratchFolder,
  writeToScratchFolder,
} from "../../../../support/fixtures.ts";

const log: string[] = [];
const options: UnderLoadOptions = {
  modulePath: join(__dirname, "register.run.ts"),
  rewritten: rewrittenRegister({ durable: true, timer: true }),
  rewrittenPath: join(__dirname, "register.rewritten.ts"),
  clients: 2,
  inflight: 8,
  giveUpSeconds: 0.3,
  log: (line) => log.push(line),
};

/** Replays the log of an instance. */
function stored(
  running: ClusterUnderLoad,
  component: string,
  partition: number,
  role = "Register",
): ReadonlyMap<unknown, unknown> {
  const address = { role, id: role.toLowerCase(), component, partition };
  const data = join(running.cluster.data, [address.id, component, partition].join("-"));
  return replayFields(findLog(instanceDirectory(data, address)) ?? []);
}

describe("partitions and their coordinator, as processes", () => {
  let running: ClusterUnderLoad;
  beforeAll(async () => {
    running = await startUnderLoad(register, options);
  });
  afterAll(() => running.stop());

  async function expectProgress(): Promise<void> {
    const result = await progressOf(
      running,
      ({ processes }) => processes.some((one) => one.rounds) && processes.some((one) => one.fragments),
    );
    expect(result.commands).toBeGreaterThan(0);
    expect(result.processes.map(({ failures, deadLetters }) => failures + deadLetters)).toEqual([0, 0, 0, 0, 0]);
    const coordinator = result.processes.find(({ name }) => name === "register-coordinator-0");
    const clients = result.processes.find(({ name }) => name === "clients");
    expect(coordinator?.rounds).toBeGreaterThan(0);
    expect(clients?.fragments).toBeGreaterThan(0);
    expect(clients?.fragmentsDropped).toBeUndefined();
  }

  it.each(["register-coordinator-0", ...nightlyOnly("register-main-1")])(
    "restart as one node and make progress after %s is killed during rounds",
    async (name) => {
      await expectProgress();
      const sibling = running.cluster.pidOf("register-main-0");
      await restart(running, name);
      expect(running.cluster.pidOf("register-main-0")).toBe(sibling);
      await expectProgress();
      expect(log.filter((line) => !/is closed|has restarted|Discarding the volatile state/.test(line))).toEqual([]);
    },
  );

  it("have applied every decision after a clean stop under load", async () => {
    await running.cluster.stop("SIGTERM");
    const rounds = stored(running, "coordinator", 0).get("#round");
    expect(rounds).toBeGreaterThan(0);
    const replicas = [0, 1, 2].map((partition) => stored(running, "main", partition));
    expect(replicas.map((replica) => replica.get("#round"))).toEqual([rounds, rounds, rounds]);
    expect(new Set(replicas.map((replica) => replica.get("epoch"))).size).toBe(1);
  });
});

itNightly("applies a recovery handler once on every partition for each restart of the processes", async () => {
  const fixture = readFixture("recovery-raises-epochs");
  const checked = checkFixture(fixture);
  const folder = writeToScratchFolder(fixture, checked);
  const { system, rewritten } = await loadBoth(fixture, checked);
  const paths = { modulePath: join(folder, "run.ts"), rewrittenPath: join(folder, "rewritten/index.ts") };
  const running = await startUnderLoad(system, { ...options, ...paths, rewritten });
  try {
    await progressOf(running, ({ commands }) => commands > 100);
    await restart(running, "locks-main-1");
    await progressOf(running, ({ commands }) => commands > 100);
    await running.cluster.stop("SIGTERM");
    const epochs = [0, 1, 2].map((n) => stored(running, "main", n, "Locks").get("epochs") as Map<string, number>);
    expect(epochs.flatMap((own) => [...own.values()])).toEqual([1, 1, 1]);
  } finally {
    await running.stop();
    removeScratchFolder();
  }
});

describe("a run", () => {
  it.each([1, 4])("in memory with %i partitions counts rounds and fragments", async (partitions) => {
    const rewritten = rewrittenRegister({ durable: true, timer: true });
    const fragments = partitions === 1 ? 0 : partitions;
    const result = await measureProgress(
      (seconds) => runInMemory(register, { rewritten, partitions, clients: 2, warmUpSeconds: 0, seconds }),
      ({ processes }) => processes.every((one) => (one.rounds ?? 0) > 0 && (one.fragments ?? 0) >= fragments),
    );
    expect(result.commands).toBeGreaterThan(0);
    expect(printRunResult(result)).toMatch(/^barriers {3}[1-9][0-9]* rounds/m);
    expect(result.processes).toMatchObject([{ failures: 0, deadLetters: 0, rounds: expect.any(Number) as number }]);
    expect(result.processes[0]?.fragments ?? 0).toBeGreaterThanOrEqual(fragments);
  });
});
