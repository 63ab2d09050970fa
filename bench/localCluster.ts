/** Deploys a protocol on this machine as a user would: a bundle, a cluster file, certificates and one process for each instance. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import {
  initCluster,
  nodeOfProcess,
  type AccessOptions,
  type ClusterFile,
  type Program,
  type RewrittenSystem,
} from "../runtime/index.ts";
import { createBundle } from "../plugin/link/linkServer.ts";
import { issueCertificates } from "../tools/cluster/deploy/issueCertificates.ts";
import { planCluster } from "../tools/cluster/deploy/planCluster.ts";
import { nodeOn } from "../tools/performance/measure/cores.ts";

export interface LocalClusterOptions {
  /** The protocol's folder, and the path from there to the module that exports the system. */
  readonly folder: string;
  readonly module: string;
  /** Without `rewritten`, the protocol runs as written. */
  readonly program: Program;
  readonly schema: RewrittenSystem["schema"];
  /** An empty directory for the files and the data. */
  readonly cwd: string;
  readonly firstPort: number;
  /** The identity of the client's certificate, or undefined for plain TCP. */
  readonly client: string | undefined;
  /** Pins all servers. */
  readonly core?: number | undefined;
}

export interface LocalCluster {
  readonly access: AccessOptions & { readonly cluster: ClusterFile };
  /** In the order of the cluster file. */
  readonly servers: readonly ChildProcess[];
  readonly bundleBytes: number;
}

const ATTEMPTS = 150;

/** The caller must pass the servers to {@link stopAll}. */
export async function startLocalCluster(options: LocalClusterOptions): Promise<LocalCluster> {
  const { folder, module, program, schema, cwd, client, core } = options;
  const planned = planCluster(program, {});
  const processes = planned.processes.map((process, index) => {
    const port = options.firstPort + 2 * index;
    return { ...process, address: `127.0.0.1:${String(port)}`, monitor: port + 1 };
  });
  const cluster = { ...planned, processes };
  const rewrittenPath = resolve(folder, "rewritten/index.ts");
  const { text } = await createBundle({
    modulePath: resolve(folder, module),
    rewrittenPath: existsSync(rewrittenPath) ? rewrittenPath : undefined,
    schema,
    tsconfig: resolve("tsconfig.json"),
  });
  writeFileSync(join(cwd, "bundle.mjs"), text);
  writeFileSync(join(cwd, "riven.cluster.json"), JSON.stringify(cluster));
  if (client !== undefined) await issueCertificates(cluster, { directory: cwd, clients: [client] });
  const accessOf = (identity = ""): LocalCluster["access"] =>
    client === undefined ? { cluster, insecureLoopback: true } : { cluster, tls: join(cwd, identity) };
  const servers = cluster.processes.map((one) => {
    const security = client === undefined ? ["--insecure-loopback"] : ["--tls", nodeOfProcess(one)];
    const argv = ["bundle.mjs", "start", one.name, "--data", `data/${one.name}`, ...security];
    return spawn(...nodeOn(core, argv), { cwd, stdio: "ignore" });
  });
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const isReady = await initCluster(accessOf("operator")).then(Boolean, () => false);
    if (isReady) return { access: accessOf(client), servers, bundleBytes: Buffer.byteLength(text) };
    await elapse(200);
  }
  await stopAll(servers);
  throw new Error(`The cluster of ${folder} did not start. Are the ports from ${String(options.firstPort)} free?`);
}

export async function stopAll(processes: readonly ChildProcess[]): Promise<void> {
  const running = processes.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
  await Promise.all(running.map((one) => (one.kill("SIGKILL"), once(one, "exit"))));
}
