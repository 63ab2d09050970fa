/** The proposer of bench/paperPaxos without Riven. Like that one, it has neither a log nor timers. */
import type { Messages, Reader, Writer } from "./formats.ts";
import type { Send } from "./network.ts";

interface Command {
  readonly client: string;
  readonly sequence: number;
  readonly data: string;
}

/** Null is a no-op. */
interface Proposal {
  readonly slot: number;
  readonly ballot: number;
  readonly value: Command | null;
}

export type PaxosMessage =
  | ({ readonly kind: "request" } & Command)
  | { readonly kind: "p1a"; readonly ballot: number }
  | { readonly kind: "p1b"; readonly ballot: number; readonly log: readonly Proposal[] }
  | ({ readonly kind: "p2a" } & Proposal)
  | ({ readonly kind: "p2b"; readonly promised: number } & Proposal)
  | { readonly kind: "commit"; readonly slot: number; readonly value: Command | null };

const KINDS = ["request", "p1a", "p1b", "p2a", "p2b", "commit"] as const;

export interface ProposerPeers {
  readonly acceptorCount: number;
  readonly toAcceptors: Send<PaxosMessage>;
  readonly toReplicas: Send<PaxosMessage>;
}

export class Proposer {
  readonly #peers: ProposerPeers;
  readonly #ballot: number;
  readonly #majority: number;
  readonly #promisers = new Set<number>();
  readonly #recovered = new Map<number, Proposal>();
  /** For each slot, a bit for each acceptor that has accepted it. */
  readonly #votes = new Map<number, number>();
  #highest = 0;
  #isElected = false;
  #next = 0;

  constructor(peers: ProposerPeers, ballot: number) {
    this.#peers = peers;
    this.#ballot = ballot;
    this.#majority = Math.floor(peers.acceptorCount / 2) + 1;
    peers.toAcceptors({ kind: "p1a", ballot });
  }

  request(message: PaxosMessage): void {
    if (message.kind !== "request" || !this.#isElected || this.#highest > this.#ballot) return;
    const { client, sequence, data } = message;
    this.#propose(this.#next++, { client, sequence, data });
  }

  receive(message: PaxosMessage, acceptor: number): void {
    if (message.kind === "p2b") this.#vote(message, acceptor);
    else if (message.kind === "p1b" && message.ballot === this.#ballot) this.#promise(message.log, acceptor);
  }

  #propose(slot: number, value: Command | null): void {
    this.#peers.toAcceptors({ kind: "p2a", slot, ballot: this.#ballot, value });
  }

  #promise(log: readonly Proposal[], acceptor: number): void {
    if (this.#isElected) return;
    for (const entry of log) {
      if (entry.ballot > (this.#recovered.get(entry.slot)?.ballot ?? 0)) this.#recovered.set(entry.slot, entry);
      this.#next = Math.max(this.#next, entry.slot + 1);
    }
    if (this.#promisers.add(acceptor).size < this.#majority) return;
    this.#isElected = true;
    for (let slot = 0; slot < this.#next; slot++) this.#propose(slot, this.#recovered.get(slot)?.value ?? null);
  }

  #vote({ slot, ballot, value, promised }: Proposal & { readonly promised: number }, acceptor: number): void {
    this.#highest = Math.max(this.#highest, promised);
    if (promised !== ballot) return;
    const voters = (this.#votes.get(slot) ?? 0) | (1 << acceptor);
    const count = countBits(voters);
    if (count === this.#peers.acceptorCount) this.#votes.delete(slot);
    else this.#votes.set(slot, voters);
    if (count === this.#majority) this.#peers.toReplicas({ kind: "commit", slot, value });
  }
}

function countBits(bits: number): number {
  let count = 0;
  for (let rest = bits; rest !== 0; rest &= rest - 1) count++;
  return count;
}

export const PAXOS_MESSAGES: Messages<PaxosMessage> = { write, read, isRequest };

function write(message: PaxosMessage, writer: Writer): void {
  writer.byte(KINDS.indexOf(message.kind));
  switch (message.kind) {
    case "request":
      return writeCommand(message, writer);
    case "p1a":
      return writer.number(message.ballot);
    case "p1b":
      writer.number(message.ballot);
      writer.count(message.log.length);
      return message.log.forEach((entry) => writeProposal(entry, writer));
    case "p2a":
      return writeProposal(message, writer);
    case "p2b":
      writer.number(message.promised);
      return writeProposal(message, writer);
    case "commit":
      writer.number(message.slot);
      return writeValue(message.value, writer);
  }
}

function writeProposal({ slot, ballot, value }: Proposal, writer: Writer): void {
  writer.number(slot);
  writer.number(ballot);
  writeValue(value, writer);
}

function writeValue(value: Command | null, writer: Writer): void {
  writer.byte(value === null ? 0 : 1);
  if (value !== null) writeCommand(value, writer);
}

function writeCommand({ client, sequence, data }: Command, writer: Writer): void {
  writer.string(client);
  writer.number(sequence);
  writer.string(data);
}

function read(reader: Reader): PaxosMessage {
  const kind = KINDS[reader.byte()];
  if (kind === undefined) throw new RangeError("A message has an unknown kind.");
  switch (kind) {
    case "request":
      return { kind, client: reader.string(), sequence: reader.number(), data: reader.string() };
    case "p1a":
      return { kind, ballot: reader.number() };
    case "p1b":
      return { kind, ballot: reader.number(), log: readLog(reader) };
    case "p2a":
      return { kind, slot: reader.number(), ballot: reader.number(), value: readValue(reader) };
    case "p2b":
      return {
        kind,
        promised: reader.number(),
        slot: reader.number(),
        ballot: reader.number(),
        value: readValue(reader),
      };
    case "commit":
      return { kind, slot: reader.number(), value: readValue(reader) };
  }
}

function readLog(reader: Reader): readonly Proposal[] {
  const log: Proposal[] = [];
  for (let left = reader.count(); left > 0; left--) {
    log.push({ slot: reader.number(), ballot: reader.number(), value: readValue(reader) });
  }
  return log;
}

function readValue(reader: Reader): Command | null {
  return reader.byte() === 0 ? null : { client: reader.string(), sequence: reader.number(), data: reader.string() };
}

function isRequest(value: unknown): boolean {
  const { kind, client, sequence, data } = (value ?? {}) as Record<string, unknown>;
  const isCommand = typeof client === "string" && typeof sequence === "number" && typeof data === "string";
  return kind === "request" && isCommand;
}
