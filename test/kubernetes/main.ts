/**
 * `npm run test:kubernetes`: deploys rewritten Multi-Paxos with the generated files to the cluster that KUBECONFIG names,
 * deletes pods and rolls an upgrade under load, checks the history, and scrapes the metrics with Prometheus. It works in
 * a namespace of its own, and deletes that afterwards.
 */
import { execFile, spawn, type ChildProcess } from "node:child_process";
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { setTimeout as elapse } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { parseArgs, promisify } from "node:util";
import type { ExternalEvent } from "riven/runtime";
import { readClusterFile } from "../../runtime/network/cluster/clusterFile.ts";
import type { ProcessStatus } from "../../runtime/network/process/operator.ts";
import { historyInvariants } from "../../runtime/kernel/system/invariants.ts";
import { main } from "../../tools/cli/main.ts";
import { bundleModules } from "../../tools/cluster/supervisor/bundleModules.ts";
import { WORKLOADS } from "../faults/workloads.ts";

const USAGE = `Usage: npm run test:kubernetes -- --load <command> [--base <image>]

  --load   a command that gives the cluster an image archive, whose path is appended, such as "kind load image-archive"
  --base   the image to build on, which must have node and sh (default: that of the Containerfile)

It needs kubectl, buildah, prometheus and promtool.`;

const { values } = parseArgs({
  options: { load: { type: "string" }, base: { type: "string" }, help: { type: "boolean" } },
});
if (values.load === undefined) {
  console.log(USAGE);
  process.exit(values.help === true ? 0 : 2);
}

const root = mkdtempSync(join(tmpdir(), "riven-kubernetes-"));
const namespace = `riven-test-${String(Date.now())}`;
const sample = resolve("samples/paxos");
const children: ChildProcess[] = [];
const begun = performance.now();
const load: { completed: number; hasEnded?: true; history?: readonly ExternalEvent[] } = { completed: 0 };

function report(text: string): void {
  console.log(`${((performance.now() - begun) / 1000).toFixed(0).padStart(4)} s  ${text}`);
}

async function shell(script: string): Promise<string> {
  return (await promisify(execFile)("sh", ["-ec", script], { cwd: root, maxBuffer: Infinity })).stdout;
}

const kubectl = (args: string): Promise<string> => shell(`kubectl --namespace ${namespace} ${args}`);

function background(command: string, ...args: readonly string[]): ChildProcess {
  const child = spawn(command, args, {
    cwd: root,
    stdio: ["pipe", "pipe", command === "kubectl" ? "inherit" : "ignore"],
  });
  children.push(child);
  return child;
}

async function riven(...argv: readonly string[]): Promise<string> {
  let output = "";
  const print = (text: string): void => void (output += text);
  const exitCode = await main(argv, {
    ...{ out: print, err: print, cwd: root, colour: false, interactive: false, version: "" },
    importModule: (file) => import(pathToFileURL(file).href),
    interrupted: () => new Promise(() => undefined),
  });
  if (exitCode !== 0) throw new Error(`riven ${argv.join(" ")} failed:\n${output}`);
  return output;
}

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
  const json = await kubectl(`exec operator -- sh -c 'node /app/bundle.mjs cluster status ${access} --json || true'`);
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

async function buildImage(tag: number): Promise<string> {
  const image = `localhost/${namespace}:${String(tag)}`;
  const buildah = `buildah --root ${root}/images --runroot ${root}/run --storage-driver vfs`;
  const base = values.base === undefined ? "" : `--build-arg BASE='${values.base}'`;
  await shell(`${buildah} bud --isolation chroot ${base} --tag ${image} deploy
    ${buildah} push ${image} docker-archive:${root}/image.tar:${image}
    ${String(values.load)} ${root}/image.tar
    rm image.tar`);
  return image;
}

/** Starts an idle pod with the cluster file and one certificate. */
async function startPod(name: string, image: string, secret: string): Promise<void> {
  const volumeMounts = ["cluster", "tls"].map((volume) => ({ name: volume, mountPath: `/etc/riven/${volume}` }));
  const spec = {
    terminationGracePeriodSeconds: 1,
    containers: [{ name, image, command: ["sleep", "86400"], volumeMounts }],
    volumes: [
      { name: "cluster", configMap: { name: "paxos" } },
      { name: "tls", secret: { secretName: secret } },
    ],
  };
  writeFileSync(join(root, "pod.json"), JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec }));
  await kubectl(
    `apply --filename pod.json; kubectl --namespace ${namespace} wait --for condition=Ready pod/${name} --timeout 300s`,
  );
}

async function deploy(): Promise<void> {
  await riven("cluster", "plan", sample, "--for", "kubernetes", "--partitions", "1");
  await riven("cluster", "certs", "--client", "Client/test");
  report((await riven("bundle", sample)).trim());
  await riven("deploy", "kubernetes", "--image", `localhost/${namespace}:1`);
  await addClients();
  const image = await buildImage(1);
  await shell(`kubectl create namespace ${namespace}; sh deploy/secrets.sh certs --namespace ${namespace}`);
  await kubectl("create secret generic client --from-file certs/Client/test");
  await kubectl("apply --filename deploy/cluster.yaml --filename deploy/nodes");
  await startPod("operator", image, "paxos-operator-tls");
  await startPod("clients", image, "client");
  await eventually("every process waits with an empty directory", async () =>
    (await statuses()).every(({ state }) => state === "empty"),
  );
  await kubectl("apply --filename deploy/init.yaml");
  await kubectl("wait --for condition=Ready pod --selector riven/cluster=paxos --timeout 300s");
  await healthy("the cluster is initialized");
  report(`${String((await statuses()).length)} pods are ready`);
}

/** Adds the clients' program to the image. Copying it through kubectl exec can truncate it. */
async function addClients(): Promise<void> {
  const entry = `import ${JSON.stringify(resolve("test/kubernetes/clients.ts"))};`;
  const outfile = join(root, "deploy/clients.mjs");
  await bundleModules({ entry, outfile, tsconfig: resolve("tsconfig.json"), standaloneRoot: resolve() });
  appendFileSync(join(root, "deploy/Containerfile"), "COPY clients.mjs /app/clients.mjs\n");
}

function startLoad(): ChildProcess {
  const command = ["exec", "--stdin", "clients", "--", "node", "/app/clients.mjs"];
  const clients = background("kubectl", "--namespace", namespace, ...command);
  createInterface(clients.stdout as Readable).on("line", (line) => Object.assign(load, JSON.parse(line) as object));
  clients.once("close", () => (load.hasEnded = true));
  return clients;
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
  const path = join(root, "deploy/bundle.mjs");
  const text = readFileSync(path, "utf8");
  writeFileSync(join(root, "old.mjs"), text);
  writeFileSync(path, text.replace(/build: "\w{16}"/, 'build: "upgraded"'));
  const diff = await riven("cluster", "diff", "old.mjs", "deploy/bundle.mjs");
  if (!diff.startsWith("node by node")) throw new Error(`The upgrade is not a rolling one: ${diff}`);
  await riven("deploy", "kubernetes", "--image", await buildImage(2));
  for (const node of readdirSync(join(root, "deploy/nodes"))) {
    await kubectl(`apply --filename deploy/nodes/${node}`);
    await kubectl(`rollout status --filename deploy/nodes/${node} --timeout 300s`);
    await progress(`after upgrading ${node}`);
  }
  await healthy("every process has the new build", ({ build }) => build === "upgraded");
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

try {
  await deploy();
  const clients = startLoad();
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
  const restarts = await kubectl("get pods --selector riven/cluster=paxos --output 'jsonpath={..restartCount}'");
  if (/[1-9]/.test(restarts)) throw new Error(`A container has exited by itself. Restart counts: ${restarts}`);
  report(
    `PASS: the history of ${String(load.completed)} operations is linearizable, and no container exited by itself`,
  );
} catch (error) {
  console.log(`FAIL: ${(error as Error).message}\n${await kubectl("get pods").catch(String)}`);
  process.exitCode = 1;
} finally {
  for (const child of children) child.kill("SIGKILL");
  await shell(`kubectl delete namespace ${namespace} --ignore-not-found --wait=false`).catch(() => undefined);
  rmSync(root, { recursive: true, force: true });
}
