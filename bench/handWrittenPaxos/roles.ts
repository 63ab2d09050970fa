/**
 * Hand-written Multi-Paxos with the components, partitions and durability of the rewritten samples/paxos. It assumes a
 * fixed leader, no crashes and no message loss. It omits elections and recovery, but maintains the state that they
 * would need.
 */
import { AT, KIND, readTexts, type OutBuffer } from "./wire.ts";

/** The output buffers for all destinations. */
export interface Network {
  readonly leader: OutBuffer;
  readonly broadcasters: readonly OutBuffer[];
  readonly collectors: readonly OutBuffer[];
  /** Indexed by partition, then by acceptor. */
  readonly acceptors: readonly (readonly OutBuffer[])[];
  readonly replicas: readonly OutBuffer[];
  readonly client: OutBuffer;
}

export interface Process {
  receive(message: Buffer): void;
  /** Runs once per second. */
  tick?(): void;
}

/** Appends a record that must be durable before the buffered messages are sent. */
export type Log = (record: Buffer) => void;

export type RoleName = "leader" | "broadcaster" | "collector" | "acceptor" | "replica";

const MAJORITY = 2;
const BALLOT = 1;
/** The number of executed commands that a replica retains, as in the sample. */
const RETAINED = 1000;

/** @param index The index of the process within its role. */
export function createRole(role: RoleName, index: number, network: Network, log: Log): Process {
  switch (role) {
    case "leader":
      return new Leader(network);
    case "broadcaster":
      return new Broadcaster(network);
    case "collector":
      return new Collector(network);
    case "acceptor":
      return new Acceptor(network, log);
    case "replica":
      return new Replica(index, network, log);
  }
}

function partitionOf<T>(partitions: readonly T[], slot: number): T {
  const partition = partitions[slot % partitions.length];
  if (partition === undefined) throw new Error("There are no partitions.");
  return partition;
}

class Leader implements Process {
  readonly #network: Network;
  readonly #proposals = new Map<number, Buffer>();
  #next = 0;
  #settled = 0;

  constructor(network: Network) {
    this.#network = network;
  }

  receive(message: Buffer): void {
    if (message[AT.kind] === KIND.executed) {
      const executed = message.readUInt32LE(AT.slot);
      for (; this.#settled < executed; this.#settled++) this.#proposals.delete(this.#settled);
      return;
    }
    const slot = this.#next++;
    message.writeUInt32LE(BALLOT, AT.ballot);
    partitionOf(this.#network.broadcasters, slot).copy(message, KIND.propose, slot);
    this.#proposals.set(slot, Buffer.from(message));
  }

  tick(): void {
    for (const acceptor of this.#network.acceptors.flat()) acceptor.write(KIND.truncate, { slot: this.#settled });
  }
}

class Broadcaster implements Process {
  readonly #network: Network;

  constructor(network: Network) {
    this.#network = network;
  }

  receive(message: Buffer): void {
    const slot = message.readUInt32LE(AT.slot);
    for (const acceptor of partitionOf(this.#network.acceptors, slot)) acceptor.copy(message, KIND.accept, slot);
  }
}

class Acceptor implements Process {
  readonly #network: Network;
  readonly #log: Log;
  readonly #accepted = new Map<number, Buffer>();
  readonly #promised = BALLOT;

  constructor(network: Network, log: Log) {
    this.#network = network;
    this.#log = log;
  }

  receive(message: Buffer): void {
    const slot = message.readUInt32LE(AT.slot);
    if (message[AT.kind] === KIND.truncate) {
      for (const one of this.#accepted.keys()) if (one < slot) this.#accepted.delete(one);
      return;
    }
    if (message.readUInt32LE(AT.ballot) !== this.#promised) return;
    this.#accepted.set(slot, Buffer.from(message));
    this.#log(message);
    partitionOf(this.#network.collectors, slot).copy(message, KIND.accepted, slot);
  }
}

class Collector implements Process {
  readonly #network: Network;
  /** Vote counts by slot. An entry is deleted once all acceptors have voted. */
  readonly #votes = new Map<number, number>();

  constructor(network: Network) {
    this.#network = network;
  }

  receive(message: Buffer): void {
    const slot = message.readUInt32LE(AT.slot);
    const votes = (this.#votes.get(slot) ?? 0) + 1;
    if (votes === partitionOf(this.#network.acceptors, slot).length) this.#votes.delete(slot);
    else this.#votes.set(slot, votes);
    if (votes !== MAJORITY) return;
    for (const replica of this.#network.replicas) replica.copy(message, KIND.commit, slot);
  }
}

interface Session {
  answered: number;
  readonly replies: Map<number, string>;
}

class Replica implements Process {
  readonly #index: number;
  readonly #network: Network;
  readonly #log: Log;
  readonly #chosen = new Map<number, Buffer>();
  readonly #store = new Map<string, string>();
  readonly #written = new Map<string, string>();
  readonly #sessions = new Map<number, Session>();
  #next = 0;

  constructor(index: number, network: Network, log: Log) {
    this.#index = index;
    this.#network = network;
    this.#log = log;
  }

  receive(message: Buffer): void {
    const slot = message.readUInt32LE(AT.slot);
    if (slot < this.#next) return;
    this.#chosen.set(slot, Buffer.from(message));
    for (let next = this.#chosen.get(this.#next); next !== undefined; next = this.#chosen.get(this.#next)) {
      this.#execute(next);
      this.#chosen.delete(this.#next - RETAINED);
      this.#next++;
    }
  }

  /** Logs the changes since the previous tick. */
  tick(): void {
    for (const [key, value] of this.#written) this.#log(Buffer.from(`${key}=${value}`));
    this.#written.clear();
    this.#network.leader.write(KIND.executed, { slot: this.#next });
  }

  #execute(command: Buffer): void {
    const client = command.readUInt32LE(AT.client);
    const sequence = command.readUInt32LE(AT.sequence);
    const answered = command.readUInt32LE(AT.answered);
    let session = this.#sessions.get(client);
    if (session === undefined) this.#sessions.set(client, (session = { answered: 0, replies: new Map() }));
    if (sequence < session.answered) return;
    const before = session.replies.get(sequence);
    let reply = before;
    if (reply === undefined) {
      const [key, value] = readTexts(command);
      this.#store.set(key, value);
      this.#written.set(key, value);
      session.replies.set(sequence, value);
      reply = value;
    }
    for (; session.answered < answered; session.answered++) session.replies.delete(session.answered);
    const isMine = this.#next % this.#network.replicas.length === this.#index;
    if (isMine || before !== undefined) this.#network.client.write(KIND.reply, { client, sequence }, "", reply);
  }
}
