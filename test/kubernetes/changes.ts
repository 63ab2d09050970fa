/** Keeps one client running through every documented change, and audits all acknowledged writes after each. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import {
  buildImage,
  bundleClients,
  clusterSh,
  deployFirst,
  editCluster,
  kubectl,
  report,
  requireNoExits,
  riven,
  root,
  startClients,
  startPod,
} from "./harness.ts";
import type { Audit } from "./store/client.ts";

const HANDLER = "@Ask() contains(m: { key: string }): boolean { return this.values.has(m.key); }\n";

async function buildStore(folder: string, added: string): Promise<void> {
  cpSync(resolve("test/kubernetes/store"), join(root, folder), { recursive: true });
  const protocol = join(root, folder, "protocol.ts");
  writeFileSync(protocol, readFileSync(protocol, "utf8").replace("@Ask()", `${added}@Ask()`));
  await riven("build", folder, "--no-verify");
}

async function storePassword(password: string): Promise<string> {
  writeFileSync(join(root, "secrets.env"), `PASSWORD=${password}\n`);
  return clusterSh("secret secrets.env");
}

async function deploy(): Promise<void> {
  await buildStore("v1", "");
  await deployFirst("v1");
  await bundleClients(`import { runClient } from "${root}/v1/client.ts";
    import system from "${root}/v1/run.ts";
    import rewritten from "${root}/v1/rewritten/index.ts";
    await runClient({ system, rewritten });`);
  const image = await buildImage();
  await storePassword("old");
  await clusterSh("apply");
  await startPod("store", "client-test", image);
}

async function builds(): Promise<readonly string[]> {
  const { result } = JSON.parse(await clusterSh("status --json")) as { result: { processes: { build: string }[] } };
  return result.processes.map(({ build }) => build);
}

export async function testChanges(): Promise<void> {
  await deploy();
  const client = startClients();
  const lines = createInterface(client.stdout as Readable);
  const expected = { mottos: ["first"], admits: true, missing: [] as readonly number[] };
  let password = "old";
  const audit = async (change: string): Promise<Audit> => {
    client.stdin?.write(`${password}\n`);
    const found = JSON.parse(String(await once(lines, "line", { signal: AbortSignal.timeout(120_000) }))) as Audit;
    report(`${change}: ${found.gapSeconds.toFixed(1)} s without service, ${String(found.acknowledged)} writes so far`);
    return found;
  };
  const check = async (change: string): Promise<number> => {
    const { mottos, admits, missing, acknowledged } = await audit(change);
    assert.deepEqual({ mottos, admits, missing }, expected);
    await requireNoExits();
    return acknowledged;
  };

  const [oldBuild] = await builds();
  await buildStore("v2", HANDLER);
  assert.match(await riven("deploy", "v2"), /: node by node\n/);
  await buildImage();
  await check("no change");
  await clusterSh("apply");
  await check("added handler");
  assert((await builds()).every((build) => build !== oldBuild));

  const roles = { Store: { nodes: ["store"], configuration: ["second"] } };
  editCluster((file) => ({ ...file, roles }));
  await riven("deploy", "v2");
  await clusterSh("apply");
  expected.mottos = ["second"];
  await check("changed configuration");
  assert.match(await riven("deploy", "v2"), /: no change\n/);

  password = "new";
  await storePassword(password);
  await check("rotated secret");

  await riven("deploy", "v2", "--partitions", "4");
  await assert.rejects(clusterSh("apply"), /migrate/);
  assert.match(await clusterSh("migrate"), /entries per partition:( [1-9]\d*){4}\n/);
  const beforeBackup = await check("resharding from 2 to 4");

  await clusterSh("backup first");
  const afterBackup = await check("backup");
  await assert.rejects(clusterSh("restore absent"), /There is no backup/);
  await clusterSh("restore first");
  const { missing } = await audit("restore");
  const [firstLost = 0] = missing;
  assert(firstLost >= beforeBackup && firstLost < afterBackup, "The restore did not return to the time of the backup.");
  assert(
    missing.every((key, index) => key === firstLost + index),
    "The partitions returned to different instants.",
  );
  expected.missing = missing;

  await riven("deploy", "v2", "--partitions", "3");
  // The script dies after the data has moved, and before it has updated any pod.
  writeFileSync(join(root, "dying.sh"), 'case "$*" in *nodes/store.yaml) exit 1 ;; esac; exec kubectl "$@"');
  await assert.rejects(clusterSh("migrate", "sh dying.sh"), /Migrated the cluster/);
  assert.match(await clusterSh("migrate"), /fits already/);
  await check("interrupted and repeated resharding from 4 to 3");
  assert.equal((await kubectl("get statefulsets --output name")).trim().split("\n").length, 3);
  report("PASS: one client ran throughout, and only the writes between the backup and its restore are gone");
}
