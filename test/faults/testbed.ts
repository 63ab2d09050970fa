/** Runs the processes of a cluster from its bundle, each in a network namespace and on a file system of its own. */
import { execFile, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, mkdirSync, openSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { nodeOfProcess, requireProcess, type ClusterFile } from "../../runtime/tcp/cluster/clusterFile.ts";
import { Machine } from "./machine.ts";

const execute = promisify(execFile);

async function shell(script: string): Promise<void> {
  await execute("sh", ["-ec", script]);
}

/** The address of a process on the bridge. The clients have the bridge's own address. */
export function hostOf(index: number): string {
  return `10.9.0.${String(index + 2)}`;
}

export class Testbed {
  readonly file: ClusterFile;
  readonly #root: string;
  readonly #children = new Map<string, ChildProcess>();
  /** The bundle that each process runs, if it is not the first. */
  readonly #bundles = new Map<string, string>();
  /** The processes that may exit, because a fault has been injected. */
  readonly #doomed = new Set<string>();
  readonly #machines = new Map<string, Machine>();
  readonly unexpectedExits: string[] = [];

  /** @param root Holds `riven.cluster.json`, `certs` and `bundle.mjs`, and receives `logs` and `data`. */
  constructor(root: string, file: ClusterFile) {
    this.#root = root;
    this.file = file;
  }

  get names(): readonly string[] {
    return this.file.processes.map(({ name }) => name);
  }

  dataOf(name: string): string {
    return join(this.#root, "data", name);
  }

  machineOf(name: string): Machine {
    const machine = this.#machines.get(name) ?? new Machine(join(this.#root, `${name}.machine`));
    this.#machines.set(name, machine);
    return machine;
  }

  async create(): Promise<void> {
    mkdirSync(join(this.#root, "logs"));
    await shell("ip link add br0 type bridge; ip address add 10.9.0.1/24 dev br0; ip link set br0 up");
    for (const [index, name] of this.names.entries()) {
      await shell(`ip netns add ${name}
        ip link add v${String(index)} type veth peer name eth0 netns ${name}
        ip link set v${String(index)} master br0 up
        ip -n ${name} address add ${hostOf(index)}/24 dev eth0
        ip -n ${name} link set eth0 up
        ip -n ${name} link set lo up
        mkdir -p ${this.dataOf(name)}
        mount -t tmpfs -o size=48m tmpfs ${this.dataOf(name)}`);
    }
  }

  async destroy(): Promise<void> {
    await Promise.all(this.names.map((name) => this.end(name, "SIGKILL")));
    for (const [index, name] of this.names.entries())
      await shell(`ip link delete v${String(index)}; ip netns delete ${name}; umount ${this.dataOf(name)}`);
    await shell("ip link delete br0");
  }

  /** Starts a process, unless it is alive. */
  start(name: string, bundle = this.#bundles.get(name) ?? "bundle.mjs"): void {
    if (this.#children.has(name)) return;
    this.#bundles.set(name, bundle);
    this.#doomed.delete(name);
    const tls = `certs/${nodeOfProcess(requireProcess(this.file, name))}`;
    const log = openSync(join(this.#root, "logs", name), "a");
    const args = [
      "netns",
      "exec",
      name,
      process.execPath,
      ...this.machineOf(name).nodeOptions,
      bundle,
      "start",
      name,
      "--data",
      this.dataOf(name),
      "--tls",
      tls,
    ];
    const child = spawn("ip", args, { cwd: this.#root, stdio: ["ignore", log, log] });
    this.#children.set(name, child);
    child.once("exit", (code, signal) => {
      this.#children.delete(name);
      this.note(name, `exited with ${String(code ?? signal)}`);
      if (!this.#doomed.has(name)) this.unexpectedExits.push(`${name} exited with ${String(code ?? signal)}`);
    });
  }

  note(name: string, text: string): void {
    appendFileSync(join(this.#root, "logs", name), `${JSON.stringify({ time: new Date(), test: text })}\n`);
  }

  signal(name: string, signal: NodeJS.Signals): void {
    this.#children.get(name)?.kill(signal);
  }

  /** Ends a process, and returns its exit code. It is undefined if the process was dead, and null if it was killed. */
  async end(name: string, signal: NodeJS.Signals): Promise<number | null | undefined> {
    const child = this.#children.get(name);
    this.#doomed.add(name);
    child?.kill(signal);
    if (child !== undefined) await once(child, "exit");
    return child?.exitCode;
  }

  /** Drops packets at a process, to or from the given processes, or all hosts including the clients. */
  block(name: string, directions: readonly ("input" | "output")[], others?: readonly string[]): Promise<void> {
    const hosts = others?.map((other) => hostOf(this.names.indexOf(other))).join(", ") ?? "10.9.0.0/24";
    const chains = directions.map(
      (hook) =>
        `chain ${hook} { type filter hook ${hook} priority 0; ip ${hook === "input" ? "saddr" : "daddr"} { ${hosts} } drop; };`,
    );
    return shell(`ip netns exec ${name} nft 'table ip faults { ${chains.join(" ")} }'`);
  }

  unblock(name: string): Promise<void> {
    return shell(`ip netns exec ${name} nft flush ruleset`);
  }

  /** Destroys every connection of a process, with the data in its buffers. */
  reset(name: string): Promise<void> {
    return shell(`ip netns exec ${name} ss -K -t state established`);
  }

  /** Fills a process's disk, and returns a function that frees it and reports the exit code, if the process has exited. */
  fillDisk(name: string): () => number | null {
    const [child, filler] = [this.#children.get(name), join(this.dataOf(name), "filler")];
    this.#doomed.add(name);
    try {
      writeFileSync(filler, Buffer.alloc(48 * 1024 * 1024));
    } catch {
      // The disk is full.
    }
    return () => (rmSync(filler), child?.exitCode ?? null);
  }

  /** Empties the directory of a dead process, and returns a function that puts the files back. */
  emptyDisk(name: string): () => void {
    const [data, saved] = [this.dataOf(name), join(this.#root, "saved", name)];
    const clear = (): void => readdirSync(data).forEach((entry) => rmSync(join(data, entry), { recursive: true }));
    rmSync(saved, { recursive: true, force: true });
    cpSync(data, saved, { recursive: true, filter: (path) => !path.includes("@lock") });
    clear();
    return () => {
      clear();
      cpSync(saved, data, { recursive: true });
    };
  }
}
