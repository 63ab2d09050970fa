/** Backs up, restores and reshards clusters, and interrupts those commands at every step. */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type ClusterFile,
  diskFiles,
  findLogs,
  nodeOfProcess,
  openOperator,
  PREPARED_FILE,
  type Program,
  queryCluster,
  readProcessRecord,
  requireProcess,
  ALL_PARTS,
} from "../../../../runtime/index.ts";
import { Connection } from "../../../../runtime/tcp/transport/connection.ts";
import { openAccess } from "../../../../runtime/tcp/transport/clusterAccess.ts";
import { Client, Counters } from "../../../fixtures/counter/protocol.ts";
import rewritten from "../../../fixtures/counter/rewritten/index.ts";
import system from "../../../fixtures/counter/run.ts";
import { backup, migrateCluster, restore } from "../../../../tools/cluster/data/dataCommands.ts";
import { planCluster } from "../../../../tools/cluster/deploy/planCluster.ts";
import { admit, status } from "../../../../tools/cluster/process/processCommands.ts";
import { serve } from "../../../../tools/cluster/process/serve.ts";
import { holdProcess } from "../../../../tools/cluster/data/remoteVolume.ts";
import { openVolume } from "../../../../tools/cluster/data/volume.ts";
import { readPartitionState } from "../../../../tools/cluster/repartition/partitionState.ts";
import {
  Editor,
  Register,
  register,
  rewrittenRegister,
} from "../../../runtime/parts/coordination/barriers/register.ts";
import { LocalCluster, withFreePorts } from "../../../runtime/tcp/process/localCluster.ts";
import { until } from "../../../runtime/tcp/transport/network.ts";
import { byTier } from "../../../support/tier.ts";

const KEYS = Array.from("abcdefgh");
/** The distance between two steps at which a command is interrupted. */
const STRIDE = byTier({ standard: 7, nightly: 1 });
const FIRST = "counters-main-0";
let program: Program;
let cluster: LocalCluster;
const servers = new Map<string, () => Promise<unknown>>();
const at = (...path: readonly string[]): string => join(cluster.root, ...path);
const running = () => ({ ...cluster.operator, wait: 60 });
const healthy = (): Promise<void> => until(async () => !(await status(cluster.operator)).failed);

/** Starts the processes that do not run yet. */
function serveAll(build = "first"): void {
  for (const one of cluster.file.processes.filter(({ name }) => !servers.has(name))) {
    let interrupt: () => void;
    const own = { process: one.name, data: cluster.dataOf(one.name), tls: at("certs", nodeOfProcess(one)) };
    const options = {
      ...program,
      ...own,
      parts: ALL_PARTS,
      cluster: cluster.path,
      build,
      retry: true,
      log: () => undefined,
    };
    const ended = serve(options, new Promise((resolve) => (interrupt = resolve))).catch(() => servers.delete(one.name));
    servers.set(one.name, () => (interrupt(), ended));
  }
}

async function stopAll(): Promise<void> {
  await Promise.all([...servers.values()].map((stop) => stop()));
  servers.clear();
}

async function begin(chosen: Program): Promise<void> {
  program = chosen;
  cluster = await LocalCluster.plan(program, { partitions: 2 });
  serveAll();
  await admit({ ...cluster.operator, wait: 60 }, []);
  await healthy();
}

async function plan(partitions: number): Promise<ClusterFile> {
  const before = cluster.file;
  cpSync(cluster.path, at("old.json"));
  const next = await withFreePorts(planCluster(program, { id: before.id, partitions }));
  const processes = next.processes.map((one) => before.processes.find(({ name }) => name === one.name) ?? one);
  return (cluster.file = { ...next, processes });
}

async function increment(keys = KEYS): Promise<readonly number[]> {
  await healthy();
  const client = await cluster.connect(Client);
  const counts = await Promise.all(
    keys.map((name) => client.ask(Counters, "counters", "increment", { name }, { deadline: 60_000 })),
  );
  await client.close();
  return [...new Set(counts)];
}

function copy(from: string, to: string): void {
  rmSync(at(to), { recursive: true, force: true });
  cpSync(at(from), at(to), { recursive: true });
}

afterEach(async () => {
  jest.restoreAllMocks();
  await stopAll();
  await cluster.close();
});

describe("a running cluster", () => {
  beforeEach(async () => {
    await begin({ system, rewritten });
    await increment();
  });

  it("grows, returns to a backup with another partition count, and shrinks", async () => {
    const large = ["x".repeat(3_000_000)];
    await increment(large);
    await backup(running(), at("backup"));
    await expect(backup(running(), at("backup"))).rejects.toThrow("exists already");
    await plan(4);
    await expect(migrateCluster(program, cluster.operator)).rejects.toThrow("counters-main-2 does not answer");
    serveAll();
    await migrateCluster(program, running());
    expect(await increment()).toEqual([2]);
    const before = readProcessRecord(cluster.dataOf(FIRST))?.incarnation ?? NaN;
    await restore(program, running(), at("backup"));
    expect(await increment([...KEYS, ...large])).toEqual([2]);
    expect(readProcessRecord(cluster.dataOf(FIRST))?.incarnation).toBeGreaterThan(before);

    await plan(3);
    await expect(migrateCluster(program, { ...running(), acceptDataLoss: true })).rejects.toThrow("--old-cluster");
    await until(async () => !(await status({ ...cluster.operator, cluster: at("old.json") })).failed);
    await migrateCluster(program, { ...running(), oldCluster: at("old.json") });
    expect(await increment()).toEqual([3]);
    expect((await migrateCluster(program, running())).text).toBe("The data fits already.");
  });

  it("leaves no process out of a restore, and keeps the removed ones reachable", async () => {
    await backup(running(), at("backup"));
    await plan(3);
    serveAll();
    await migrateCluster(program, running());
    await increment();
    await plan(2);
    await expect(restore(program, running(), at("backup"))).rejects.toThrow(/main\.2, .*--old-cluster/);
    const old = { ...cluster.operator, cluster: at("old.json") };
    await until(async () => !(await status(old)).failed);
    const options = { ...running(), oldCluster: old.cluster };
    await restore(program, options, at("backup"));
    expect(await increment()).toEqual([2]);
    await until(async () => (await status(old)).text.includes("no longer lists this process"));
    expect((await migrateCluster(program, options)).text).toBe("The data fits already.");
    await servers.get("counters-main-2")?.();
    await expect(migrateCluster(program, { ...options, wait: 0 })).rejects.toThrow("omit --old-cluster");
  });

  it("restores neither into a wrong parent nor, unless told to, another cluster's backup over data", async () => {
    await backup(running(), at("backups/1"));
    await stopAll();
    const into = (data: string, foreignBackup = false) =>
      restore(program, { cluster: cluster.path, data: at(data), foreignBackup }, at("backups/1"));
    await expect(into("backups")).rejects.toThrow("the data directory of no process");
    expect(readdirSync(at("backups"))).toEqual(["1"]);
    cluster.file = { ...cluster.file, id: "another" };
    mkdirSync(at("empty"));
    await into("empty");
    await expect(into("empty")).rejects.toThrow("--foreign-backup");
    await into("empty", true);
  });

  it("logs that another budget needs a restart", async () => {
    await stopAll();
    const lines: string[] = [];
    await cluster.start(FIRST, { log: (line) => void lines.push(line) });
    cluster.file = { ...cluster.file, processes: cluster.file.processes.map((one) => ({ ...one, budgetMiB: 8 })) };
    await until(() => /needs a restart|Adopted/.test(lines.join()));
    expect(lines.join()).not.toContain("Adopted");
  });

  it("restores damaged and lost directories, but not from a damaged backup", async () => {
    await backup(running(), at("backup"));
    await stopAll();
    writeFileSync(at("data", FIRST, "process.json"), "{");
    rmSync(at("data/counters-main-1"), { recursive: true });
    serveAll();
    await until(async () => (await status(cluster.operator)).text.includes("process.json is damaged"));
    copy("backup", "damaged");
    rmSync(at("damaged/Counters/counters/main.1"), { recursive: true });
    await expect(restore(program, running(), at("damaged"))).rejects.toThrow("main.1 is missing");
    await restore(program, running(), at("backup"));
    expect(await increment()).toEqual([2]);
  });

  it("asks for the cluster file in use when all disks are lost", async () => {
    await backup(running(), at("backup"));
    await stopAll();
    rmSync(at("data"), { recursive: true });
    serveAll();
    await expect(restore(program, running(), at("backup"))).rejects.toThrow("even if it is the same file");
    await restore(program, { ...running(), oldCluster: cluster.path }, at("backup"));
    expect(await increment()).toEqual([2]);
  });

  const tenfold = ({ counts }: Record<string, unknown>) => ({
    counts: new Map([...(counts as Map<string, number>)].map(([key, count]) => [key, count * 10])),
  });
  const migration = { name: "tenfold", digest: "1", roles: new Map([["Counters", tenfold]]) };
  const convert = { migration };

  async function restartWithMigration(): Promise<void> {
    await stopAll();
    program = { ...program, system: { ...program.system, migration } };
    serveAll();
  }

  it("keeps a bundle off data that has not had its migration, and never applies an edited one again", async () => {
    await restartWithMigration();
    await until(
      async () => (await status(cluster.operator)).text.match(/not had the migration tenfold/g)?.length === 2,
    );
    await expect(migrateCluster(program, running())).rejects.toThrow("with --convert");
    await migrateCluster(program, { ...running(), convert });
    for (const edit of [{ digest: "formatted" }, { name: "moved" }]) {
      const again = migrateCluster(program, { ...running(), convert: { migration: { ...migration, ...edit } } });
      await expect(again).rejects.toThrow("The data has had the migration tenfold");
    }
    expect(await increment()).toEqual([11]);
  });

  it("does not convert data that the bundle with the migration was the first to write", async () => {
    await stopAll();
    rmSync(at("data"), { recursive: true });
    await restartWithMigration();
    await admit({ ...cluster.operator, wait: 60 }, []);
    expect(await increment()).toEqual([1]);
    await restartWithMigration();
    await migrateCluster(program, { ...running(), convert });
    expect(await increment()).toEqual([2]);
  });

  it("backs up after a disk was replaced since a migration, and does not apply that again", async () => {
    await migrateCluster(program, { ...running(), convert });
    await healthy();
    await stopAll();
    rmSync(at("data", FIRST), { recursive: true });
    serveAll();
    await until(async () => !(await status(cluster.operator)).text.includes("unreachable"));
    await admit({ ...running(), acceptDataLoss: true }, [FIRST]);
    await healthy();
    await backup(running(), at("backup"));
    await expect(migrateCluster(program, { ...running(), convert })).rejects.toThrow("Only some of the processes");
  });

  it("migrates once, and keeps the old build off the migrated data", async () => {
    for (let run = 0; run < 2; run++) {
      await migrateCluster(program, { ...running(), convert, build: "second" });
      await until(
        async () => (await status(cluster.operator)).text.match(/migrated for the build second/g)?.length === 2,
      );
    }
    await stopAll();
    serveAll("second");
    expect(await increment()).toEqual([11]);
  });

  it("lends a directory to one operator at a time, and nothing outside it", async () => {
    const process = requireProcess(cluster.file, FIRST);
    const asClient = openAccess({ cluster: cluster.path, tls: at("certs/Client/web") });
    await expect(holdProcess(asClient, process)).rejects.toThrow("only an operator");
    const volume = await holdProcess(openOperator(cluster.operator), process);
    await expect(backup(running(), at("backup"))).rejects.toThrow("another data command holds it");
    expect([(await cluster.get(FIRST, "/livez")).status, (await cluster.get(FIRST, "/readyz")).status]).toEqual([
      200, 503,
    ]);
    await expect(volume.call("read", "../../certs/ca.key", 0)).rejects.toThrow("leaves the data directory");
    expect(await increment()).toEqual([2]);
  });

  it("loses nothing if resharding loses its connections at any request", async () => {
    await stopAll();
    copy("data", "saved");
    const [old, next] = [cluster.file, await plan(3)];
    const write = Reflect.get(Connection.prototype, "writeJson");
    let remaining = Infinity;
    jest.spyOn(Connection.prototype, "writeJson").mockImplementation(function (
      this: Connection,
      ...values: readonly object[]
    ) {
      if (values.some((value) => "method" in value) && remaining-- <= 0) this.close("interrupted");
      else write.call(this, ...values);
    });
    for (let step = 0, isComplete = false; !isComplete; step += STRIDE) {
      copy("saved", "data");
      cluster.file = old;
      serveAll();
      await healthy();
      cluster.file = next;
      serveAll();
      remaining = step;
      isComplete = await migrateCluster(program, running()).then(Boolean, () => false);
      expect([isComplete, isComplete && step < 30]).toEqual([remaining >= 0, false]);
      remaining = Infinity;
      await until(async () => !JSON.stringify(await queryCluster(cluster.operator)).includes("holds this process"));
      await migrateCluster(program, running());
      expect([step, await increment()]).toEqual([step, [2]]);
      await stopAll();
    }
  }, 240_000);
});

it("reshards partitions with a coordinator while rounds are in flight", async () => {
  await begin({ system: register, rewritten: rewrittenRegister({ durable: true, partitions: 2 }) });
  const connect = async () => {
    const client = await cluster.connect(Editor, { tls: at("certs/Editor/web") });
    const caller = client as unknown as { call(...args: unknown[]): Promise<{ payload: { epoch: number } }> };
    return async (message: string, payload: object, answer: string, deadline: number) =>
      (await caller.call(Register, "register", message, payload, { answers: [answer], by: "id", deadline })).payload
        .epoch;
  };
  const call = await connect();
  const load = { acknowledged: 0, isOver: false };
  const opening = (async () => {
    for (let epoch = 1; !load.isOver; epoch++)
      load.acknowledged = await call("open", { id: String(epoch), epoch }, "opened", 500).catch(
        () => load.acknowledged,
      );
  })();
  await until(() => load.acknowledged > 5);
  await plan(4);
  serveAll();
  await migrateCluster(program, running()).finally(() => (load.isOver = true));
  await opening;
  await healthy();
  const later = await connect();
  const epochs = await Promise.all(KEYS.map((key) => later("write", { id: key, key, epoch: -1 }, "rejected", 60_000)));
  expect(Math.min(...epochs)).toBeGreaterThanOrEqual(load.acknowledged);
});

describe("a stopped cluster", () => {
  const stopped = () => ({ cluster: cluster.path, data: at("data") });
  const processes = (): readonly string[] => readdirSync(at("data")).map((name) => at("data", name));
  const countsIn = (directory: string) =>
    findLogs(directory).flatMap((log) => [
      ...(readPartitionState(join(directory, log))?.fields.get("counts") as Map<string, number>),
    ]);

  function expectOldDataIntact(): void {
    for (const name of readdirSync(at("saved"))) {
      const previous = existsSync(at("data", name, "@previous")) ? readdirSync(at("data", name, "@previous")) : [];
      const places = [".", "@next/outgoing", ...previous.map((generation) => `@previous/${generation}`)];
      for (const { path } of openVolume(at("saved", name)).list()) {
        const copies = places.map((place) => at("data", name, place, path)).filter(existsSync);
        expect(copies.map((one) => readFileSync(one, "hex"))).toContain(readFileSync(at("saved", name, path), "hex"));
      }
    }
  }

  it.each([
    ["growing", 4, 2, () => migrateCluster(program, stopped())],
    ["shrinking", 1, 2, () => migrateCluster(program, stopped())],
    ["a restore", 2, 1, () => restore(program, stopped(), at("backup"))],
    ["a backup", 2, 2, async () => existsSync(at("second")) || backup(stopped(), at("second"))],
  ])(
    "keeps its old data if %s dies at any file operation, and a second run completes it",
    async (name, partitions, count, command) => {
      await begin({ system, rewritten });
      await increment();
      await backup(running(), at("backup"));
      await increment();
      await expect(command()).rejects.toThrow("Another run uses the data");
      await stopAll();
      copy("data", "saved");
      await plan(partitions);
      let remaining = Infinity;
      for (const operation of ["makeDirectory", "write", "rename", "remove", "syncDirectory"] as const) {
        const perform = diskFiles[operation];
        jest.spyOn(diskFiles, operation).mockImplementation((path: string, ...rest: unknown[]) => {
          if (path.startsWith(cluster.root) && remaining-- <= 0) throw new Error("interrupted");
          if (operation !== "syncDirectory") Reflect.apply(perform, diskFiles, [path, ...rest]);
        });
      }
      for (let step = 0, isComplete = false; !isComplete; step += STRIDE) {
        copy("saved", "data");
        rmSync(at("second"), { recursive: true, force: true });
        remaining = step;
        isComplete = await command().then(Boolean, () => false);
        expect([isComplete, isComplete && step < 20]).toEqual([remaining >= 0, false]);
        remaining = Infinity;
        expectOldDataIntact();
        const startable = processes().filter((directory) => !existsSync(join(directory, PREPARED_FILE)));
        expect(startable.filter((directory) => existsSync(join(directory, "@next")))).toEqual([]);
        const records = startable.flatMap((directory) => readProcessRecord(directory) ?? []);
        expect(new Set(records.map(({ generation }) => generation)).size).toBeLessThan(2);
        await command();
        expectOldDataIntact();
        const written = name === "a backup" ? [at("second")] : processes();
        expect([step, written.flatMap(findLogs).length]).toEqual([step, partitions]);
        expect(written.flatMap(countsIn).map(String).sort()).toEqual(KEYS.map((key) => String([key, count])));
      }
      serveAll();
      expect(await increment()).toEqual([count + 1]);
    },
    240_000,
  );
});

it("reports one admitted process in the singular", async () => {
  program = { system, rewritten };
  cluster = await LocalCluster.plan(program, { partitions: 1 });
  serveAll();
  expect((await admit({ ...cluster.operator, wait: 60 }, [])).text).toBe("Admitted 1 process.");
});
