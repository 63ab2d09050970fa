/** Starts the hand-written Multi-Paxos with as many processes as the rewritten one. */
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Ports, ToChild } from "./child.ts";
import type { RoleName } from "./roles.ts";

interface Member {
  readonly name: string;
  readonly role: RoleName | "client";
  /** The index within the role. */
  readonly index: number;
  readonly child: ChildProcess;
  readonly port: number;
}

const NODES = 3;

export class Cluster {
  readonly #members: readonly Member[];
  readonly #data: string;

  private constructor(members: readonly Member[], data: string) {
    this.#members = members;
    this.#data = data;
  }

  /** @param data The parent of the log directory. */
  static async start(partitions: number, data: string): Promise<Cluster> {
    const many = (role: RoleName, count: number): readonly Promise<Member>[] =>
      Array.from({ length: count }, (_, index) => startMember(role, index));
    const members = await Promise.all([
      startMember("leader", 0),
      ...many("broadcaster", partitions),
      ...many("collector", partitions),
      ...many("acceptor", partitions * NODES),
      ...many("replica", NODES),
      startMember("client", 0),
    ]);
    const cluster = new Cluster(members, mkdtempSync(join(data, "riven-paxos-")));
    cluster.#connect(partitions);
    return cluster;
  }

  /** Process ids by name, including the client process. */
  get pids(): ReadonlyMap<string, number> {
    return new Map(this.#members.map(({ name, child }) => [name, child.pid ?? 0]));
  }

  load(inflight: number): void {
    this.#send(this.#client, { kind: "load", inflight });
  }

  /** Returns the number of commands completed since the start. */
  async count(): Promise<number> {
    const answer = once(this.#client.child, "message") as Promise<[number]>;
    this.#send(this.#client, { kind: "count" });
    return (await answer)[0];
  }

  async stop(): Promise<void> {
    await Promise.all(
      this.#members.map(async ({ child }) => {
        const ended = once(child, "exit");
        child.kill("SIGKILL");
        await ended;
      }),
    );
    rmSync(this.#data, { recursive: true });
  }

  get #client(): Member {
    const client = this.#members.find(({ role }) => role === "client");
    if (client === undefined) throw new Error("There are no clients.");
    return client;
  }

  #connect(partitions: number): void {
    const of = (role: Member["role"]): readonly number[] =>
      this.#members.filter((member) => member.role === role).map(({ port }) => port);
    const ports: Ports = {
      leader: of("leader")[0] ?? 0,
      broadcasters: of("broadcaster"),
      collectors: of("collector"),
      acceptors: Array.from({ length: partitions }, (_, partition) =>
        of("acceptor").filter((__, index) => index % partitions === partition),
      ),
      replicas: of("replica"),
      client: this.#client.port,
    };
    for (const member of this.#members) {
      this.#send(member, {
        kind: "become",
        role: member.role,
        index: member.index,
        ports,
        log: join(this.#data, member.name),
      });
    }
  }

  #send({ child }: Member, message: ToChild): void {
    child.send(message);
  }
}

async function startMember(role: Member["role"], index: number): Promise<Member> {
  const child = fork(fileURLToPath(new URL("./child.ts", import.meta.url)), { execArgv: ["--import", "tsx"] });
  const [port] = (await once(child, "message")) as [number];
  return { name: `${role}.${String(index)}`, role, index, child, port };
}
