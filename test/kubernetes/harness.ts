/** Runs Riven, buildah and kubectl in a temporary directory and a namespace of their own. */
import { execFile, spawn, type ChildProcess } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs, promisify } from "node:util";
import { type ClusterFile, readClusterFile } from "../../runtime/tcp/cluster/clusterFile.ts";
import { main } from "../../tools/cli/main.ts";
import { bundleModules } from "../../plugin/link/link.ts";

export const { values } = parseArgs({
  options: { load: { type: "string" }, base: { type: "string" }, only: { type: "string" }, help: { type: "boolean" } },
});
export const namespace = `riven-test-${String(Date.now())}`;
export const root = join(tmpdir(), namespace);
const children: ChildProcess[] = [];
const begun = performance.now();

export function report(text: string): void {
  console.log(`${((performance.now() - begun) / 1000).toFixed(0).padStart(4)} s  ${text}`);
}

export async function shell(script: string): Promise<string> {
  try {
    return (await promisify(execFile)("sh", ["-ec", script], { cwd: root, maxBuffer: Infinity })).stdout;
  } catch (error) {
    const { message, stdout } = error as Error & { stdout: string };
    throw new Error(message + stdout, { cause: error });
  }
}

export const kubectl = (args: string): Promise<string> => shell(`kubectl --namespace ${namespace} ${args}`);

export function background(command: string, ...args: readonly string[]): ChildProcess {
  const child = spawn(command, args, {
    cwd: root,
    stdio: ["pipe", "pipe", command === "kubectl" ? "inherit" : "ignore"],
  });
  children.push(child);
  return child;
}

export async function riven(...argv: readonly string[]): Promise<string> {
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

/** Builds the image that the last `riven deploy` has named, and returns that name. */
export async function buildImage(): Promise<string> {
  const image = /image: "?([^"\n]+)/.exec(readFileSync(join(root, "deploy/jobs/status.yaml"), "utf8"))?.[1] ?? "";
  const buildah = `buildah --root ${root}/images --runroot ${root}/run --storage-driver vfs`;
  const base = values.base === undefined ? "" : `--build-arg BASE='${values.base}'`;
  await shell(`${buildah} bud --isolation chroot ${base} --tag ${image} deploy
    ${buildah} push ${image} docker-archive:${root}/image.tar:${image}
    ${String(values.load)} ${root}/image.tar
    rm image.tar`);
  return image;
}

/** Starts an idle pod with the cluster file and one certificate. */
export async function startPod(cluster: string, name: string, image: string): Promise<void> {
  const volumeMounts = ["cluster", "tls"].map((volume) => ({ name: volume, mountPath: `/etc/riven/${volume}` }));
  const spec = {
    terminationGracePeriodSeconds: 1,
    containers: [{ name, image, command: ["sleep", "86400"], volumeMounts }],
    volumes: [
      { name: "cluster", configMap: { name: cluster } },
      { name: "tls", secret: { secretName: `${cluster}-${name}-tls` } },
    ],
  };
  writeFileSync(join(root, "pod.json"), JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec }));
  await kubectl(
    `apply --filename pod.json; kubectl --namespace ${namespace} wait --for condition=Ready pod/${name} --timeout 300s`,
  );
}

export function clusterSh(args: string, program = "kubectl"): Promise<string> {
  return shell(`KUBECTL='${program} --namespace ${namespace}' sh deploy/cluster.sh ${args}`);
}

export function editCluster(edit: (file: ClusterFile) => object): void {
  const path = join(root, "riven.cluster.json");
  writeFileSync(path, JSON.stringify(edit(readClusterFile(path))));
}

/** Writes the files of a new cluster. Its pods request little, so that one machine suffices. */
export async function deployFirst(folder: string, ...options: readonly string[]): Promise<void> {
  await riven("deploy", folder, "--image", `localhost/${namespace}`, "--client", "Client/test", ...options);
  editCluster((file) => ({ ...file, kubernetes: { ...file.kubernetes, cpu: "50m" } }));
  await riven("deploy", folder);
}

/** Adds the clients' program to the image. Copying it through kubectl exec can truncate it. */
export async function bundleClients(entry: string): Promise<void> {
  const outfile = join(root, "deploy/clients.mjs");
  await bundleModules({ entry, outfile, tsconfig: resolve("tsconfig.json"), standaloneRoot: resolve() });
  appendFileSync(join(root, "deploy/Containerfile"), "COPY clients.mjs /app/clients.mjs\n");
}

export function startClients(): ChildProcess {
  return background(
    "kubectl",
    "--namespace",
    namespace,
    "exec",
    "--stdin",
    "client-test",
    "--",
    "node",
    "/app/clients.mjs",
  );
}

export async function requireNoExits(): Promise<void> {
  const restarts = await kubectl("get pods --selector riven/cluster --output 'jsonpath={..restartCount}'");
  if (/[1-9]/.test(restarts)) throw new Error(`A container has exited by itself. Restart counts: ${restarts}`);
}

export async function runScenario(scenario: () => Promise<void>): Promise<void> {
  mkdirSync(root);
  writeFileSync(join(root, "package.json"), JSON.stringify({ type: "module" }));
  writeFileSync(
    join(root, "tsconfig.json"),
    JSON.stringify({ extends: resolve("tsconfig.json"), include: ["v*", "paxos"] }),
  );
  symlinkSync(resolve("node_modules"), join(root, "node_modules"));
  try {
    await shell(`kubectl create namespace ${namespace}`);
    await scenario();
  } catch (error) {
    console.log(`FAIL: ${(error as Error).message}\n${await kubectl("get pods").catch(String)}`);
    console.log(await kubectl("logs --selector riven/cluster").catch(String));
    process.exitCode = 1;
  } finally {
    for (const child of children.splice(0)) child.kill("SIGKILL");
    await shell(`kubectl delete namespace ${namespace} --ignore-not-found`).catch(() => undefined);
    rmSync(root, { recursive: true, force: true });
  }
}
