/** Performs the steps of a first deployment on this machine, and undoes them afterwards. */
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as elapse } from "node:timers/promises";
import {
  type AccessOptions,
  type ClusterFile,
  type ClusterProcess,
  identityOf,
  nodeOfProcess,
  OPERATOR,
  queryCluster,
} from "../../../runtime/index.ts";
import { issueCertificates } from "../deploy/issueCertificates.ts";
import { init, status } from "../process/processCommands.ts";

export const LOCAL_DIRECTORY = ".riven-local";
export const LOCAL_FILE = `${LOCAL_DIRECTORY}/cluster.json`;
const BUNDLE = `${LOCAL_DIRECTORY}/bundle.mjs`;
const START_SECONDS = 120;

/** Ends a child whose parent has been killed. */
const EXIT_WITH_PARENT = "--import=data:text/javascript,process.on('disconnect',()=>process.exit())";

export interface LocalOptions {
  readonly cwd: string;
  readonly file: ClusterFile;
  /** The text of the bundle. */
  readonly bundle: string;
  /** Receives the output of the processes. */
  readonly log: (line: string) => void;
  /** Receives the processes once they serve, and the TLS directory of each client. */
  readonly onReady: (processes: readonly LocalProcess[], clients: readonly string[]) => void;
}

type LocalProcess = ClusterProcess & { readonly child: ChildProcess };

/**
 * Runs a cluster with new certificates and empty data until `interrupted` resolves.
 *
 * @throws Error when a cluster is running in the directory already, or a process ends.
 */
export async function runLocalCluster(options: LocalOptions, interrupted: Promise<void>): Promise<void> {
  const { cwd } = options;
  const directory = join(cwd, LOCAL_DIRECTORY);
  const operator = { cluster: join(cwd, LOCAL_FILE), tls: join(directory, OPERATOR) };
  if (existsSync(operator.cluster) && (await queryCluster(operator)).some(({ state }) => state !== "unreachable"))
    throw new Error(`The cluster in ${LOCAL_DIRECTORY} is still running. Stop it with Ctrl-C first.`);
  const file = await withFreePorts(options.file);
  const clients = Object.entries(file.clients).flatMap(([role, ids]) =>
    (ids === "any" ? ["local"] : ids).map((id) => `${role}/${id}`),
  );
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { mode: 0o700 });
  await issueCertificates(file, { directory, clients });
  writeFileSync(join(cwd, BUNDLE), options.bundle);
  writeFileSync(operator.cluster, JSON.stringify(file, null, 2));

  const processes = file.processes.map((process) => ({ ...process, child: startProcess(process, options) }));
  const exits = processes.map(({ name, child }) => once(child, "close").then(() => name));
  const serve = async (): Promise<void> => {
    await initialize(operator);
    options.onReady(processes, clients.map(tlsOf));
    await interrupted;
  };
  try {
    const ended = await Promise.race([interrupted, serve(), ...exits]);
    if (ended !== undefined) throw new Error(`${ended} has ended, so the cluster was stopped.`);
  } finally {
    // The data is about to be deleted, so there is nothing to drain.
    for (const { child } of processes) child.kill("SIGKILL");
    await Promise.allSettled(exits);
    rmSync(directory, { recursive: true, force: true });
  }
}

/** @param node Has the form `Role/id`. */
function tlsOf(node: string): string {
  const [role = "", ...id] = node.split("/");
  return `${LOCAL_DIRECTORY}/${identityOf({ role, id: id.join("/") })}`;
}

async function withFreePorts(file: ClusterFile): Promise<ClusterFile> {
  const held = file.processes.map((process) => ({ ...process, server: createServer().listen(0, "127.0.0.1") }));
  await Promise.all(held.map(({ server }) => once(server, "listening")));
  const processes = held.map(({ name, instances, server }) => {
    const { address, port } = server.address() as AddressInfo;
    return { name, instances, address: `${address}:${String(port)}` };
  });
  await Promise.all(held.map(({ server }) => once(server.close(), "close")));
  return { ...file, processes };
}

function startProcess(process: ClusterProcess, { cwd, log }: LocalOptions): ChildProcess {
  const data = `${LOCAL_DIRECTORY}/@data/${process.name}`;
  const args = ["start", process.name, "--cluster", LOCAL_FILE, "--tls", tlsOf(nodeOfProcess(process)), "--data", data];
  // A detached child does not receive the terminal's Ctrl-C, so its end is always a failure.
  const child = fork(BUNDLE, args, { cwd, execArgv: [EXIT_WITH_PARENT], silent: true, detached: true });
  for (const input of [child.stdout, child.stderr]) if (input !== null) createInterface({ input }).on("line", log);
  return child;
}

async function initialize(operator: AccessOptions): Promise<void> {
  const end = performance.now() + START_SECONDS * 1000;
  await init(operator, START_SECONDS);
  for (let report = await status(operator); report.failed; report = await status(operator)) {
    if (performance.now() > end) throw new Error(`The cluster did not start:\n${report.text}`);
    await elapse(100);
  }
}
