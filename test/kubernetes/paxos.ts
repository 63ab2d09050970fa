/** Deletes pods of Multi-Paxos and rolls an upgrade under load, checks the history, and scrapes the metrics. */
import { appendFileSync, cpSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { setTimeout as elapse } from "node:timers/promises";
import type { ExternalEvent } from "riven/runtime";
import { readClusterFile } from "../../runtime/tcp/cluster/clusterFile.ts";
import type { ProcessStatus } from "../../runtime/tcp/process/operator.ts";
import { historyInvariants } from "../../runtime/system/invariants.ts";
import type { Upgrade } from "../../tools/cluster/deploy/diff.ts";
import { WORKLOADS } from "../faults/workloads.ts";
import {
  background,
  buildImage,
  bundleClients,
  clusterSh,
  deployFirst,
  kubectl,
  namespace,
  report,
  requireNoExits,
  riven,
  root,
  shell,
  startClients,
  startPod,
} from "./harness.ts";

const FOLDER = "paxos";
const load: { completed: number; hasEnded?: true; history?: readonly ExternalEvent[] } = { completed: 0 };

async function eventually(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  const end = performance.now() + 300_000;
  while (!(await holds())) {
    if (load.hasEnded) throw new Error("The clients have exited.");
    if (performance.now() > end) throw new Error(`It did not happen within five minutes that ${what}.`);
    await elapse(2000);
  }
}

async function progress(when: string): Promise<void> {
  const goal = load.completed + 30;
  await eventually(`operations complete ${when}`, () => load.completed >= goal);
  report(`${String(load.completed)} operations ${when}`);
}

/** Asks from a pod that holds the operator's certificate. */
async function statuses(): Promise<readonly ProcessStatus[]> {
  const access = "--cluster /etc/riven/cluster/riven.cluster.json --tls /etc/riven/tls";
  const json = await kubectl(`exec operator -- sh -c 'node /app/bundle.mjs status ${access} --json || true'`);
  return (JSON.parse(json) as { result: { processes: readonly ProcessStatus[] } }).result.processes;
}

function healthy(
  what: string,
  holds: (one: Exclude<ProcessStatus, { state: "unreachable" }>) => boolean = () => true,
): Promise<void> {
  return eventually(what, async () =>
    (await statuses()).every((one) => one.state === "running" && one.disconnected.length === 0 && holds(one)),
  );
}

async function deploy(): Promise<void> {
  cpSync(resolve("samples/paxos"), join(root, FOLDER), { recursive: true });
  await riven("build", FOLDER, "--no-verify");
  await deployFirst(FOLDER, "--partitions", "1");
  await bundleClients(`import ${JSON.stringify(resolve("test/kubernetes/clients.ts"))};`);
  const image = await buildImage();
  await clusterSh("apply");
  await startPod("paxos", "operator", image);
  await startPod("paxos", "client-test", image);
  await healthy("the cluster is initialized");
  report(`${String((await statuses()).length)} pods are ready`);
}

async function deletePods(): Promise<void> {
  for (const [processes, how] of [
    [["proposer-1-main-0"], ""],
    [["proposer-2-collector-0", "acceptor-2-main-0"], "--grace-period 0 --force"],
    [["replica-1-executor-0"], ""],
  ] as const) {
    const before = await statuses();
    await kubectl(`delete pod ${processes.map((name) => `paxos-${name}-0`).join(" ")} ${how}`);
    const incarnationOf = (name: string): number =>
      Math.max(...before.map((one) => (one.name === name && "incarnation" in one ? one.incarnation : 0)));
    await healthy(
      "the pods return",
      ({ name, incarnation }) => !processes.some((one) => one === name) || incarnation > incarnationOf(name),
    );
    await progress(`after deleting ${processes.join(" and ")}`);
  }
}

async function upgrade(): Promise<void> {
  // This statement changes the build, and nothing else.
  appendFileSync(join(root, FOLDER, "run.ts"), "Object.assign(globalThis, { version: 2 });\n");
  await riven("build", FOLDER, "--no-verify");
  const deployed = await riven("deploy", FOLDER, "--json");
  const { result } = JSON.parse(deployed) as { result: { build: string; upgrade: Upgrade } };
  if (result.upgrade.verdict !== "node by node") throw new Error(`The upgrade is not a rolling one: ${deployed}`);
  await buildImage();
  await clusterSh("apply");
  await progress("after the upgrade");
  await healthy("every process has the new build", ({ build }) => build === result.build);
}

async function scrape(): Promise<void> {
  const acceptors = readClusterFile(join(root, "riven.cluster.json")).processes.filter(({ name }) =>
    /^acceptor-\d-main/.test(name),
  );
  const targets = acceptors.map(({ name, monitor }, index) => {
    background(
      "kubectl",
      "--namespace",
      namespace,
      "port-forward",
      `paxos-${name}-0`,
      `${String(19_100 + index)}:${String(monitor)}`,
    ).stdout?.resume();
    return `127.0.0.1:${String(19_100 + index)}`;
  });
  const configuration = {
    global: { scrape_interval: "2s" },
    scrape_configs: [{ job_name: "riven", static_configs: [{ targets }] }],
  };
  writeFileSync(join(root, "prometheus.yml"), JSON.stringify(configuration));
  background(
    "prometheus",
    "--config.file=prometheus.yml",
    "--storage.tsdb.path=tsdb",
    "--web.listen-address=127.0.0.1:19099",
  );
  const query =
    'count(rate(riven_activations_total{handler="p2a"}[30s]) > 0 and on (instance) riven_process_incarnation > 1)';
  await eventually("Prometheus sees every acceptor working", () =>
    shell(`promtool query instant http://127.0.0.1:19099 '${query}'`).then(
      (answer) => answer.includes("=> 3 @"),
      () => false,
    ),
  );
  report("Prometheus sees three upgraded acceptors accepting");
}

export async function testPaxos(): Promise<void> {
  // Otherwise a missing program would show only after ten minutes, as a query without an answer.
  await shell("prometheus --version && promtool --version");
  await deploy();
  const clients = startClients();
  createInterface(clients.stdout as Readable).on("line", (line) => Object.assign(load, JSON.parse(line) as object));
  clients.once("close", () => (load.hasEnded = true));
  await progress("at the start");
  await deletePods();
  await upgrade();
  await scrape();
  clients.stdin?.write("stop\n");
  await eventually("the clients finish", () => load.history !== undefined);
  const { history } = load;
  if (history === undefined) throw new Error("The clients ended without printing their history.");
  const broken = historyInvariants(WORKLOADS.paxos.program.system).find(({ holds }) => !holds(history));
  if (broken !== undefined) throw new Error(`This did not hold: ${broken.name}.`);
  await requireNoExits();
  report(
    `PASS: the history of ${String(load.completed)} operations is linearizable, and no container exited by itself`,
  );
}
