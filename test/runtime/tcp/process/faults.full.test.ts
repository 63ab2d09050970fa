/** Pauses, stalls and kills one real process, whose siblings run inside this one. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { nodeOfProcess, requireProcess } from "../../../../runtime/tcp/cluster/clusterFile.ts";
import { initCluster } from "../../../../runtime/tcp/process/operator.ts";
import { createBundle } from "../../../../plugin/link/linkServer.ts";
import { Client, Leases, Seats } from "../../../faults/leases/protocol.ts";
import rewritten from "../../../faults/leases/rewritten/index.ts";
import system from "../../../faults/leases/run.ts";
import { Machine } from "../../../faults/machine.ts";
import { until } from "../transport/network.ts";
import { LocalCluster } from "./localCluster.ts";

const NAMES = Array.from({ length: 30 }, (_, n) => `lease-${String(n)}`);
const [EAST, SIBLING] = ["leases-east-main-0", "leases-east-main-1"];
let bundle: { readonly text: string; readonly build: string };
let cluster: LocalCluster;
let machine: Machine;
let child: ChildProcess;

beforeAll(async () => {
  bundle = await createBundle({
    modulePath: resolve("test/faults/leases/run.ts"),
    rewrittenPath: resolve("test/faults/leases/rewritten/index.ts"),
    schema: rewritten.schema,
    tsconfig: resolve("tsconfig.json"),
  });
});

afterEach(async () => {
  await kill();
  await cluster.close();
});

function kill(): Promise<unknown> {
  child.kill("SIGKILL");
  return once(child, "exit");
}

function launch(name: string): void {
  const tls = join("certs", nodeOfProcess(requireProcess(cluster.file, name)));
  const words = [...machine.nodeOptions, "bundle.mjs", "start", name, "--data", cluster.dataOf(name), "--tls", tls];
  child = spawn(process.execPath, words, { cwd: cluster.root, stdio: "ignore" });
}

function readiness(name: string, expected: RegExp): Promise<void> {
  return until(() =>
    cluster.get(name, "/readyz").then(
      ({ text }) => expected.test(text),
      () => false,
    ),
  );
}

/** Starts the cluster, and returns a function that tries to take every lease of a node. */
async function up(real: string, role: typeof Leases, id: string) {
  cluster = await LocalCluster.plan({ system, rewritten }, { partitions: 3 });
  machine = new Machine(join(cluster.root, "machine"));
  writeFileSync(join(cluster.root, "bundle.mjs"), bundle.text);
  launch(real);
  for (const { name } of cluster.file.processes) if (name !== real) await cluster.start(name, { build: bundle.build });
  await readiness(real, /ready/);
  await initCluster(cluster.operator);
  const leases = (await cluster.connect(Client)).at(role, id, { deadline: 60_000 });
  return (ttl = 600_000) => NAMES.map((name) => leases.take({ name, ttl }));
}

const all = (token: number): readonly number[] => NAMES.map(() => token);

it("keeps every lease through a pause, and then answers the calls that have waited", async () => {
  const take = await up(EAST, Leases, "east");
  expect(await Promise.all(take())).toEqual(all(1));
  child.kill("SIGSTOP");
  await readiness(SIBLING, /suspended, because its sibling leases-east-main-0 is silent/);
  const calls = take();
  child.kill("SIGCONT");
  expect(await Promise.all(calls)).toEqual(all(0));
  expect(await cluster.status(SIBLING)).toMatchObject({ state: "running", incarnation: 1 });
});

it("suspends a node whose disk is stalled, says why, and loses nothing", async () => {
  const take = await up(EAST, Leases, "east");
  await readiness(EAST, /^ready/);
  machine.stallDisk(true);
  const calls = take();
  await readiness(EAST, /^not ready: suspended, because its disk is stalled/);
  await readiness(SIBLING, /the disk of its sibling leases-east-main-0 is stalled/);
  expect(await cluster.status(EAST)).toMatchObject({ state: "suspended" });
  expect((await cluster.get(EAST, "/metrics")).text).toMatch(/^riven_disk_stalled 1$/m);
  expect(cluster.log).toContainEqual(expect.stringContaining(`${SIBLING}: Suspended, because the disk`));
  machine.stallDisk(false);
  expect(await Promise.all(calls)).toEqual(all(1));
  expect(await Promise.all(take())).toEqual(all(0));
});

it("discards the state of a suspended node once its silent process proves to have crashed", async () => {
  const take = await up(EAST, Leases, "east");
  await Promise.all(take());
  await kill();
  await readiness(SIBLING, /suspended/);
  launch(EAST);
  await readiness(EAST, /^ready/);
  expect(await Promise.all(take())).toEqual(all(2));
});

it("loses only the leases of the partitions that restart alone, even while another is down", async () => {
  const take = await up("seats-main-0", Seats, "seats");
  await Promise.all(take());
  await Promise.all([kill(), cluster.stop("seats-main-1")]);
  launch("seats-main-0");
  await readiness("seats-main-0", /^ready/);
  await cluster.start("seats-main-1", { build: bundle.build });
  expect(new Set(await Promise.all(take()))).toEqual(new Set([0, 2]));
  expect(await cluster.status("seats-main-2")).toMatchObject({ state: "running", incarnation: 1 });
});
