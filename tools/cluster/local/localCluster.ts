/** Performs the steps of a first deployment on this machine: every process runs the bundle, as it does in production. */
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as elapse } from "node:timers/promises";
import {
  type AccessOptions,
  addressOfNode,
  type ClusterFile,
  identityOf,
  initCluster,
  OPERATOR,
  queryCluster,
  requireProcess,
} from "../../../runtime/index.ts";
import { type Authority, createAuthority, writeCertificate } from "../deploy/certificates.ts";
import { SERVER_ENVIRONMENT } from "../deploy/serverEnvironment.ts";
import { isHealthy, renderStatuses } from "../process/processCommands.ts";

export const LOCAL_FILE = "cluster.json";
const BUNDLE = "bundle.mjs";
const START_SECONDS = 120;

/** Ends a child whose parent has been killed, even if that happened while the child was loading. */
const EXIT_WITH_PARENT =
  "--import=data:text/javascript,process.on('disconnect',process.exit);process.connected||process.exit()";

/** Matches the lines in which a process reports its progress, or asks for the admission that this class performs. */
const PROGRESS = /^\{"time":"[^"]*","level":("info","process":|.* Run riven admit )/;

export interface LocalOptions {
  /** An empty directory for the cluster file, the bundle, the certificates and the data. The caller deletes it. */
  readonly directory: string;
  /** Its addresses are replaced with free ports. */
  readonly file: ClusterFile;
  /** The text of the bundle. */
  readonly bundle: string;
  /** Lets the stack traces in the log name the author's files. */
  readonly sourceMap?: string | undefined;
  /** Receives the output of the processes. */
  readonly log: (line: string) => void;
  /** Also passes on the lines that report no problem. */
  readonly verbose?: boolean | undefined;
  /** Uses plain TCP, for a comparison with a system that has no TLS. */
  readonly insecureLoopback?: boolean | undefined;
}

/** The processes of a cluster, as children of this one. The cluster fails when one of them ends by itself, unless it is supervised. */
export class LocalCluster {
  readonly file: ClusterFile;
  /** The parent of the data directories. */
  readonly data: string;
  readonly #options: LocalOptions;
  readonly #authority: Authority;
  /** The live processes, by name. */
  readonly #children = new Map<string, ChildProcess>();
  readonly #failure = Promise.withResolvers<never>();
  /** While the processes end, they would report the loss of each other. */
  #isStopped = false;
  /** Defined while the cluster is supervised. */
  #pauseSeconds: number | undefined;

  private constructor(options: LocalOptions, file: ClusterFile, authority: Authority) {
    this.file = file;
    this.data = join(options.directory, "@data");
    this.#options = options;
    this.#authority = authority;
    this.#failure.promise.catch(() => undefined); // the caller need not be waiting yet
  }

  /** Writes the files of the cluster, and starts nothing. */
  static async prepare(options: LocalOptions): Promise<LocalCluster> {
    const file = await withFreePorts(options.file);
    const cluster = new LocalCluster(options, file, await createAuthority(file.name));
    const nodes = new Set(file.processes.map((process) => identityOf(addressOfNode(process))));
    for (const identity of [...nodes, OPERATOR]) await cluster.certify(identity);
    writeFileSync(join(options.directory, BUNDLE), options.bundle);
    if (options.sourceMap !== undefined) writeFileSync(join(options.directory, `${BUNDLE}.map`), options.sourceMap);
    writeFileSync(join(options.directory, LOCAL_FILE), JSON.stringify(file, null, 2));
    return cluster;
  }

  get operator(): AccessOptions {
    return this.#accessOf(OPERATOR);
  }

  /** Issues a certificate into the subdirectory `name`, and returns the options that connect with it. */
  async certify(name: string, identities: readonly string[] = [name]): Promise<AccessOptions> {
    await writeCertificate(this.#authority, identities, join(this.#options.directory, name));
    return this.#accessOf(name);
  }

  /**
   * Starts the processes that do not run, and resolves when all are serving and connected.
   *
   * @throws Error when a process ends, or they do not connect.
   */
  async start(): Promise<void> {
    for (const { name } of this.file.processes) if (!this.#children.has(name)) this.#fork(name);
    const end = performance.now() + START_SECONDS * 1000;
    for (;;) {
      // This fails until all processes listen, and changes nothing once they are admitted.
      const problem = await this.unlessFailed(initCluster(this.operator).then(() => undefined, String));
      const statuses = await this.unlessFailed(queryCluster(this.operator));
      if (statuses.every(isHealthy)) return;
      // A deployed cluster waits for an operator to correct a process that its peers refuse, but this one has none.
      const [refusal] = statuses.flatMap((status) => (status.state === "unreachable" ? [] : status.refusals));
      if (refusal !== undefined) throw new Error(refusal);
      if (performance.now() > end)
        throw new Error(`The cluster did not start:\n${problem ?? renderStatuses(statuses)}`);
      await elapse(200);
    }
  }

  /** From now on, a process that ends by itself is started again after a pause, with its data. The others keep running. */
  supervise(pauseSeconds: number): void {
    this.#pauseSeconds = pauseSeconds;
  }

  pidOf(name: string): number | undefined {
    return this.#children.get(name)?.pid;
  }

  /** Waits for `work`, or rejects if a process ends by itself first. */
  unlessFailed<T>(work: Promise<T>): Promise<T> {
    return Promise.race([this.#failure.promise, work]);
  }

  /** Ends a process, if it is alive. The cluster continues without it until the next {@link start}. */
  async kill(name: string, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const child = this.#children.get(requireProcess(this.file, name).name);
    if (child === undefined) return;
    this.#children.delete(name);
    child.kill(signal);
    await once(child, "close");
  }

  /** Ends all processes. By default they do not drain, because their data is about to be deleted. */
  async stop(signal?: NodeJS.Signals): Promise<void> {
    this.#isStopped = true;
    this.#failure.reject(new Error("The cluster has been stopped."));
    await Promise.all(this.file.processes.map(({ name }) => this.kill(name, signal)));
  }

  #accessOf(certificate: string): AccessOptions {
    const { directory, insecureLoopback = false } = this.#options;
    const cluster = join(directory, LOCAL_FILE);
    return insecureLoopback ? { cluster, insecureLoopback } : { cluster, tls: join(directory, certificate) };
  }

  #fork(name: string): void {
    const { directory, log, verbose = false } = this.#options;
    const { tls } = this.#accessOf(identityOf(addressOfNode(requireProcess(this.file, name))));
    const security = tls === undefined ? ["--insecure-loopback"] : ["--tls", tls];
    const files = ["--cluster", join(directory, LOCAL_FILE), "--data", join(this.data, name)];
    const child = fork(join(directory, BUNDLE), ["start", name, ...files, ...security], {
      execArgv: [EXIT_WITH_PARENT],
      env: { ...SERVER_ENVIRONMENT, ...process.env },
      silent: true,
      // A detached child does not receive the terminal's Ctrl-C, so its end is always a failure.
      detached: true,
    });
    this.#children.set(name, child);
    const onLine = (line: string): void => {
      const isProblem = !this.#isStopped && !PROGRESS.test(line);
      if (verbose || isProblem) log(line);
    };
    for (const input of [child.stdout, child.stderr]) if (input !== null) createInterface({ input }).on("line", onLine);
    child.on("error", this.#failure.reject);
    child.on("close", (code, signal) => {
      if (this.#children.get(name) !== child) return;
      this.#children.delete(name);
      const how = signal === null ? `with exit code ${String(code)}` : `by ${signal}`;
      const seconds = this.#pauseSeconds;
      if (seconds === undefined)
        return this.#failure.reject(new Error(`${name} has ended ${how}, so the cluster was stopped.`));
      log(`${name} has ended ${how}. It starts again in ${String(seconds)} seconds.`);
      setTimeout(() => this.#restart(name), seconds * 1000).unref();
    });
  }

  #restart(name: string): void {
    if (this.#isStopped || this.#children.has(name)) return;
    this.#fork(name);
    this.#options.log(`${name} has started again, with the pid ${String(this.pidOf(name))}.`);
  }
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
