/** Starts the processes of a cluster on directories that do not belong together. */
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Program } from "riven/runtime";
import { replaceProcesses } from "../../../../runtime/tcp/process/operator.ts";
import { readProcessRecord } from "../../../../runtime/tcp/process/processDirectory.ts";
import * as counter from "../../../fixtures/counter/protocol.ts";
import rewritten from "../../../fixtures/counter/rewritten/index.ts";
import system from "../../../fixtures/counter/run.ts";
import { compareVersions, describeVersion } from "../../../../tools/cluster/deploy/diff.ts";
import { migrateCluster } from "../../../../tools/cluster/data/dataCommands.ts";
import { gather, scatter } from "../../../../tools/cluster/data/transfer.ts";
import { until } from "../transport/network.ts";
import { LocalCluster } from "./localCluster.ts";

const [FIRST, SECOND] = ["counters-main-0", "counters-main-1"];
const PAIRS = [
  [FIRST, SECOND],
  [SECOND, FIRST],
] as const;
let cluster: LocalCluster;
const at = (...path: readonly string[]): string => join(cluster.root, ...path);

function copy(from: string, to: string): void {
  rmSync(at(to), { recursive: true, force: true });
  cpSync(at(from), at(to), { recursive: true });
}

/** Runs the cluster until its processes have met, increments some counters, and stops it. */
async function runOnce(): Promise<readonly number[]> {
  await cluster.up();
  const recordOf = (name: string) => readProcessRecord(cluster.dataOf(name));
  await until(() => PAIRS.every(([a, b]) => recordOf(a)?.seen?.[b]?.incarnation === recordOf(b)?.incarnation));
  const client = await cluster.connect(counter.Client);
  const counts = await Promise.all(
    "abcdefgh"
      .split("")
      .map((name) => client.ask(counter.Counters, "counters", "increment", { name }, { deadline: 60_000 })),
  );
  await client.close();
  await cluster.stop(FIRST, SECOND);
  return [...new Set(counts)].sort((a, b) => a - b);
}

beforeEach(async () => {
  cluster = await LocalCluster.plan({ system, rewritten }, { partitions: 2 });
  await runOnce();
  copy("data", "backup");
  await runOnce();
});
afterEach(() => cluster.close());

it.each(PAIRS)(
  "refuses an old copy of %s although %s has restarted, and also while that is down",
  async (old, peer) => {
    copy(`data/${old}`, "current");
    copy(`backup/${old}`, `data/${old}`);
    await cluster.start(peer);
    await expect(cluster.start(old)).rejects.toThrow(`is an old copy: ${peer} has seen an incarnation 2`);
    await cluster.stop(peer);
    await cluster.start(old);
    expect(await cluster.status(old)).toMatchObject({ state: "waiting", awaits: [peer], incarnation: 1 });
    await cluster.stop(old);
    copy("current", `data/${old}`);
    expect(await runOnce()).toEqual([3]);
  },
);

it("stops an old copy that has caught up alone when a peer arrives, and accepts the restore of all directories", async () => {
  copy(`backup/${SECOND}`, `data/${SECOND}`);
  await cluster.start(SECOND);
  await cluster.stop(SECOND);
  await cluster.start(SECOND);
  await cluster.start(FIRST);
  await expect(cluster.nodes.get(SECOND)?.stopped).rejects.toThrow("is an old copy");
  await cluster.stop(FIRST, SECOND);
  copy(`backup/${FIRST}`, `data/${FIRST}`);
  expect(await runOnce()).toEqual([2]);
});

it("gathers an old copy only if the loss is accepted", async () => {
  copy(`backup/${SECOND}`, `data/${SECOND}`);
  await expect(gather(cluster.file, at("data"), at("gathered"))).rejects.toThrow("add --accept-data-loss");
  await gather(cluster.file, at("data"), at("gathered"), true);
  rmSync(at("data"), { recursive: true });
  await scatter(cluster.file, at("gathered"), at("data"));
  expect(await runOnce()).toEqual([2, 3]);
});

it("refuses a directory from before a scatter, and lets a replacement join the new ones", async () => {
  await gather(cluster.file, at("data"), at("gathered"));
  await scatter(cluster.file, at("gathered"), at("next"));
  copy(`next/${FIRST}`, `data/${FIRST}`);
  await expect(gather(cluster.file, at("data"), at("mixed"))).rejects.toThrow("a later riven migrate");
  await cluster.start(FIRST);
  await expect(cluster.start(SECOND)).rejects.toThrow("a later riven migrate");
  rmSync(cluster.dataOf(SECOND), { recursive: true });
  await cluster.start(SECOND);
  await replaceProcesses(cluster.operator, [SECOND], true);
  expect(await runOnce()).toEqual([1, 3]);
});

it.each([`data/${SECOND}`, `backup/${FIRST}`])("refuses the layout and the logs of %s", async (other) => {
  for (const name of ["layout.json", "Counters"]) copy(`${other}/${name}`, `data/${FIRST}/${name}`);
  await expect(cluster.start(FIRST)).rejects.toThrow("come from different directories or times");
  await expect(gather(cluster.file, at("data"), at("gathered"))).rejects.toThrow("different directories or times");
  await expect(cluster.start(FIRST, { data: at("data") })).rejects.toThrow("the directories of several processes");
});

it("refuses other key code in every process without a change, until the data is repartitioned", async () => {
  const { Counters: role } = rewritten.routing.roles;
  const components = { main: { ...role?.components["main"], keyCode: "other" } };
  const changed = { ...rewritten, routing: { roles: { Counters: { ...role, components } } } } as typeof rewritten;
  for (const name of [FIRST, SECOND]) {
    const read = (): string => readFileSync(join(cluster.dataOf(name), "layout.json"), "utf8");
    const before = read();
    await expect(cluster.start(name, { rewritten: changed })).rejects.toThrow(/key function .* riven migrate/);
    expect(read()).toBe(before);
  }
  const program = {
    system: { ...system, roles: system.roles.map((one) => ({ ...one, ids: ["unused"] })) },
    rewritten: changed,
  };
  const release = (one: Program) => ({ ...describeVersion(one, cluster.file, ""), file: cluster.file });
  expect(compareVersions(release({ system, rewritten }), release(program))).toEqual({
    verdict: "stop everything",
    reasons: [expect.stringContaining("key functions"), expect.stringContaining("needs migrate")],
  });
  // The nodes come from the cluster file, and not from the system.
  await migrateCluster(program, { cluster: cluster.path, data: at("data") });
  for (const name of [FIRST, SECOND]) await cluster.start(name, { rewritten: changed });
  await expect(cluster.connect(counter.Client)).rejects.toThrow("key functions");
  const client = await cluster.connect(counter.Client, { rewritten: changed });
  expect(await client.ask(counter.Counters, "counters", "increment", { name: "a" }, { deadline: 60_000 })).toBe(3);
  await expect(client.ask(counter.Counters, "counters", "increment", { name: "a" }, { deadline: NaN })).rejects.toThrow(
    "was not sent: its deadline is NaN",
  );
});
