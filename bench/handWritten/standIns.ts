/** Stands in for all peers of a hand-written leader. As in Riven's measurement, all clients share one connection. */
import type { Socket } from "node:net";
import { formatOf, type FormatName } from "./formats.ts";
import { GROUP_SIZE, type Ports, type ProtocolName } from "./leaders.ts";
import { Network, type Send } from "./network.ts";
import { PAXOS_MESSAGES, type PaxosMessage } from "./paxos.ts";
import { dial, type Tls } from "./sockets.ts";
import { COMMIT_MESSAGES, type CommitMessage } from "./twoPhaseCommit.ts";

export interface Load {
  readonly clients: number;
  readonly inFlight: number;
}

export interface StandIns {
  /** Resolves when that many more commands have committed. */
  readonly run: (commands: number) => Promise<void>;
  readonly close: () => void;
}

const DATA = "sixteen bytes...";
const WORK = { "participant-1": DATA, "participant-2": DATA, "participant-3": DATA };

export async function connectStandIns(
  protocol: ProtocolName,
  format: FormatName,
  ports: Ports,
  load: Load,
  tls: Tls,
): Promise<StandIns> {
  const loop = new ClosedLoop(load);
  const [client, voters] = await Promise.all([dial(tls, ports.clients), openGroup(tls, ports.voters)]);
  const replicas = ports.replicas === undefined ? [] : await openGroup(tls, ports.replicas);
  const request =
    protocol === "twopc"
      ? playTwoPhaseCommit(format, client, voters, loop)
      : await playPaxos(format, { client, voters, replicas }, loop);
  return {
    run: (commands) => loop.run(commands, request),
    close: () => [client, ...voters, ...replicas].forEach((socket) => socket.destroy()),
  };
}

type Request = (client: string, sequence: number) => void;

function playTwoPhaseCommit(
  format: FormatName,
  client: Socket,
  participants: readonly Socket[],
  loop: ClosedLoop,
): Request {
  const network = new Network<CommitMessage>(formatOf(format, COMMIT_MESSAGES));
  for (const socket of participants) {
    const reply = network.sender([socket]);
    network.read(socket, ({ kind, id, client: owner }) => {
      if (kind !== "abort") reply({ kind: kind === "prepare" ? "yes" : "acked", id, client: owner });
    });
  }
  network.read(client, ({ kind, id }) => (kind === "commit" ? loop.complete() : loop.fail(`${id} has aborted.`)));
  const send = network.sender([client]);
  return (name, sequence) => send({ kind: "begin", id: `${name}:${sequence}`, client: name, work: WORK });
}

/** Resolves when the proposer has been elected, since it drops earlier requests. */
async function playPaxos(
  format: FormatName,
  { client, voters, replicas }: { client: Socket; voters: readonly Socket[]; replicas: readonly Socket[] },
  loop: ClosedLoop,
): Promise<Request> {
  const network = new Network<PaxosMessage>(formatOf(format, PAXOS_MESSAGES));
  for (const socket of voters) network.read(socket, acceptor(network.sender([socket])));
  const [first, ...others] = replicas;
  for (const socket of others) socket.resume();
  await new Promise<void>((resolve) => {
    if (first !== undefined)
      network.read(first, ({ value }: PaxosMessage & { value?: unknown }) =>
        value === null ? resolve() : loop.complete(),
      );
  });
  const send = network.sender([client]);
  return (name, sequence) => send({ kind: "request", client: name, sequence, data: DATA });
}

/** Reports a no-op in slot 0, whose commit then shows that the election is over. */
function acceptor(reply: Send<PaxosMessage>): Send<PaxosMessage> {
  return (message) => {
    if (message.kind === "p1a")
      reply({ kind: "p1b", ballot: message.ballot, log: [{ slot: 0, ballot: 0, value: null }] });
    if (message.kind !== "p2a") return;
    const { slot, ballot, value } = message;
    reply({ kind: "p2b", promised: ballot, slot, ballot, value });
  };
}

/** Keeps a fixed number of commands in flight. */
class ClosedLoop {
  readonly #inFlight: number;
  readonly #names: readonly string[];
  #issued = 0;
  #completed = 0;
  #run: { goal: number; request: Request; resolve: () => void; reject: (error: Error) => void } | undefined;

  constructor({ clients, inFlight }: Load) {
    this.#inFlight = inFlight;
    this.#names = Array.from({ length: clients }, (_, i) => `client-${i + 1}`);
  }

  run(commands: number, request: Request): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#run = { goal: this.#issued + commands, request, resolve, reject };
      for (let i = 0; i < this.#inFlight; i++) this.#issue();
    });
  }

  complete(): void {
    if (++this.#completed === this.#run?.goal) this.#run.resolve();
    else this.#issue();
  }

  fail(reason: string): void {
    this.#run?.reject(new Error(reason));
  }

  #issue(): void {
    if (this.#run === undefined || this.#issued === this.#run.goal) return;
    const sequence = this.#issued++;
    this.#run.request(this.#names[sequence % this.#names.length] ?? "", sequence);
  }
}

function openGroup(tls: Tls, port: number): Promise<readonly Socket[]> {
  return Promise.all(Array.from({ length: GROUP_SIZE }, () => dial(tls, port)));
}
