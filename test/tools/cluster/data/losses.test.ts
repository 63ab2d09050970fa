/** Tests the logs that `migrate` discards from a cluster, and its report of them. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Client, Counters } from "../../../fixtures/counter/protocol.ts";
import rewritten from "../../../fixtures/counter/rewritten/index.ts";
import system from "../../../fixtures/counter/run.ts";
import { migrateCluster } from "../../../../tools/cluster/data/dataCommands.ts";
import { planCluster } from "../../../../tools/cluster/deploy/planCluster.ts";
import { LocalCluster } from "../../../runtime/tcp/process/localCluster.ts";

const program = { system, rewritten };
let cluster: LocalCluster;
const stopped = () => ({ cluster: cluster.path, data: join(cluster.root, "data") });

beforeEach(async () => {
  cluster = await LocalCluster.plan(program, { partitions: 3 });
  await cluster.up();
  const client = await cluster.connect(Client);
  await Promise.all(
    Array.from("abcdefgh", (name) => client.ask(Counters, "counters", "increment", { name }, { deadline: 60_000 })),
  );
  await client.close();
  await cluster.stop(...cluster.file.processes.map(({ name }) => name));
});
afterEach(() => cluster.close());

it("does not discard an omitted process along with an emptied one", async () => {
  const oldCluster = join(cluster.root, "old.json");
  writeFileSync(oldCluster, JSON.stringify(cluster.file));
  cluster.file = planCluster(program, { before: cluster.file, partitions: 2 });
  rmSync(cluster.dataOf("counters-main-1"), { recursive: true });
  mkdirSync(cluster.dataOf("counters-main-1"));
  // The command cannot see this directory, as if it were on another machine.
  rmSync(cluster.dataOf("counters-main-2"), { recursive: true });
  const options = { ...stopped(), acceptDataLoss: true };
  await expect(migrateCluster(program, stopped())).rejects.toThrow("--old-cluster");
  await expect(migrateCluster(program, options)).rejects.toThrow("--old-cluster");
  await expect(migrateCluster(program, { ...options, oldCluster: cluster.path })).rejects.toThrow("--old-cluster");
  const { result } = await migrateCluster(program, { ...options, oldCluster });
  expect(result).toMatchObject({ discarded: ["Counters/counters#main.1", "Counters/counters#main.2"] });
});

it("names every lost log in the refusal, in a dry run and in the report", async () => {
  for (const index of ["1", "2"])
    rmSync(join(cluster.dataOf(`counters-main-${index}`), `Counters/counters/main.${index}`), { recursive: true });
  await expect(migrateCluster(program, stopped())).rejects.toThrow(/main\.1[^]*main\.2[^]*--accept-data-loss/);
  for (const dryRun of [true, false]) {
    const { text, result } = await migrateCluster(program, { ...stopped(), acceptDataLoss: true, dryRun });
    expect(text).toContain("Counters/counters#main.1: discarded\nCounters/counters#main.2: discarded\n");
    expect(result).toMatchObject({ repaired: [], isChanged: true });
  }
});
