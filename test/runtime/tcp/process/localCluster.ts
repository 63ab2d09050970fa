/** Runs the processes of a cluster inside this one, over TLS on loopback. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  connect,
  type Client,
  type ClusterFile,
  type ConnectOptions,
  type Program,
  type RunningNode,
  type StartNodeOptions,
} from "riven/runtime";
import type { RoleClass } from "../../../../decorators/binding.ts";
import { nodeOfProcess, readClusterFile, requireProcess } from "../../../../runtime/tcp/cluster/clusterFile.ts";
import { initCluster, queryCluster, type ProcessStatus } from "../../../../runtime/tcp/process/operator.ts";
// The public `startNode` requires a schema, which hand-written systems lack.
import { startNode } from "../../../../runtime/entry/server.ts";
import type { Authority } from "../../../../tools/cluster/deploy/certificates.ts";
import { issueCertificates } from "../../../../tools/cluster/deploy/issueCertificates.ts";
import { planCluster, type PlanOptions } from "../../../../tools/cluster/deploy/planCluster.ts";
import { until } from "../transport/network.ts";

let nextPort = 10_000 + (process.pid % 100) * 200;

/** Returns a free port below the range from which outgoing connections take theirs. */
export async function freePort(): Promise<number> {
  for (;;) {
    const server = createServer().listen(nextPort++, "127.0.0.1");
    if (!(await once(server, "listening").then(Boolean, () => false))) continue;
    const { port } = server.address() as AddressInfo;
    await once(server.close(), "close");
    return port;
  }
}

export async function withFreePorts(file: ClusterFile): Promise<ClusterFile> {
  const processes = [];
  for (const one of file.processes)
    processes.push({ ...one, address: `127.0.0.1:${String(await freePort())}`, monitor: await freePort() });
  return { ...file, processes };
}

export class LocalCluster {
  readonly root = mkdtempSync(join(tmpdir(), "riven-cluster-"));
  readonly path = join(this.root, "riven.cluster.json");
  readonly operator = { cluster: this.path, tls: join(this.root, "certs/operator") };
  readonly nodes = new Map<string, RunningNode>();
  readonly log: string[] = [];
  readonly #program: Program;
  readonly #clients: Client<object>[] = [];

  private constructor(program: Program) {
    this.#program = program;
  }

  static async plan(program: Program, options: Partial<PlanOptions> = {}): Promise<LocalCluster> {
    const cluster = new LocalCluster(program);
    cluster.file = await withFreePorts(planCluster(program, options));
    const clients = Object.entries(cluster.file.clients).flatMap(([role, ids]) => (ids === "any" ? `${role}/web` : []));
    await issueCertificates(cluster.file, { directory: join(cluster.root, "certs"), clients });
    return cluster;
  }

  get file(): ClusterFile {
    return readClusterFile(this.path);
  }

  set file(file: ClusterFile) {
    writeFileSync(this.path, JSON.stringify(file));
  }

  get authority(): Authority {
    const read = (name: string): string => readFileSync(join(this.root, "certs", name), "utf8");
    return { cluster: this.file.name, certificate: read("ca.crt"), key: read("ca.key") };
  }

  dataOf(name: string): string {
    return join(this.root, "data", name);
  }

  async start(name: string, changes: Partial<StartNodeOptions> = {}): Promise<void> {
    const tls = join(this.root, "certs", nodeOfProcess(requireProcess(this.file, name)));
    const log = (line: string): void => void this.log.push(`${name}: ${line}`);
    this.nodes.set(
      name,
      await startNode({
        ...this.#program,
        process: name,
        cluster: this.path,
        data: this.dataOf(name),
        tls,
        log,
        ...changes,
      }),
    );
  }

  /** Starts the processes that are not running, and waits until all are ready. */
  async up(): Promise<void> {
    for (const { name } of this.file.processes) if (!this.nodes.has(name)) await this.start(name);
    // All processes share this thread, so their handshakes with each other can outlast the operator's time limit.
    await until(async () => (await queryCluster(this.operator)).every(({ state }) => state !== "unreachable"));
    await initCluster(this.operator);
    await until(() => [...this.nodes.values()].every(({ isReady }) => isReady));
  }

  async stop(...names: readonly string[]): Promise<void> {
    await Promise.all(names.map(async (name) => this.nodes.get(name)?.stop()));
    for (const name of names) this.nodes.delete(name);
  }

  async status(name: string): Promise<ProcessStatus | undefined> {
    return (await queryCluster(this.operator)).find((one) => one.name === name);
  }

  async get(name: string, path: string): Promise<{ status: number; text: string }> {
    const response = await fetch(`http://127.0.0.1:${String(requireProcess(this.file, name).monitor)}${path}`);
    return { status: response.status, text: await response.text() };
  }

  async connect<C extends object>(role: RoleClass<C>, changes: Partial<ConnectOptions> = {}): Promise<Client<C>> {
    const client = await connect(role, {
      ...this.#program,
      cluster: this.path,
      tls: join(this.root, "certs/Client/web"),
      ...changes,
    });
    this.#clients.push(client);
    return client;
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
    await this.stop(...this.nodes.keys());
    rmSync(this.root, { recursive: true });
  }
}
