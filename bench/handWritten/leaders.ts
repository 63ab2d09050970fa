/** Serves the hand-written leaders. Each kind of peer connects to a port of its own. */
import type { Socket } from "node:net";
import { join } from "node:path";
import { formatOf, type FormatName, type Messages } from "./formats.ts";
import { Log } from "./log.ts";
import { Network, type Send } from "./network.ts";
import { PAXOS_MESSAGES, Proposer, type PaxosMessage } from "./paxos.ts";
import { listen, type Tls } from "./sockets.ts";
import { COMMIT_MESSAGES, Coordinator, type CommitMessage } from "./twoPhaseCommit.ts";

export type ProtocolName = "twopc" | "paper-paxos";

/** The number of participants, of acceptors and of replicas, as in the systems that Riven runs. */
export const GROUP_SIZE = 3;

export interface Ports {
  readonly clients: number;
  /** For the participants or the acceptors. */
  readonly voters: number;
  readonly replicas?: number;
}

export interface Leader {
  readonly ports: Ports;
  readonly counters: Network<never>["counters"];
}

interface Group {
  readonly port: number;
  readonly members: Promise<readonly Socket[]>;
}

/** @param data The directory of the log. */
export function serve(protocol: ProtocolName, format: FormatName, data: string, tls: Tls): Promise<Leader> {
  return protocol === "twopc" ? serveCoordinator(format, data, tls) : serveProposer(format, tls);
}

async function serveCoordinator(formatName: FormatName, data: string, tls: Tls): Promise<Leader> {
  const format = formatOf(formatName, COMMIT_MESSAGES);
  const log = new Log(join(data, "log"), format);
  let coordinator: Coordinator | undefined;
  const network = new Network(format, () => log.sync(() => coordinator?.snapshot() ?? []));
  const connections = new Map<string, Send<CommitMessage>>();
  const participants = await awaitGroup(tls);
  const started = participants.members.then((sockets) => {
    const peers = {
      participantCount: sockets.length,
      toParticipants: network.sender(sockets),
      toClient: (client: string, message: CommitMessage) => connections.get(client)?.(message),
      log: (record: CommitMessage) => log.append(record),
    };
    const own = new Coordinator(peers, log.recover());
    sockets.forEach((socket, participant) => network.read(socket, (message) => own.receive(message, participant)));
    return (coordinator = own);
  });
  const clients = await listenToClients(tls, network, COMMIT_MESSAGES, started, (own, request, reply) => {
    connections.set(request.client, reply);
    own.request(request);
  });
  return { ports: { clients, voters: participants.port }, counters: network.counters };
}

async function serveProposer(formatName: FormatName, tls: Tls): Promise<Leader> {
  const network = new Network<PaxosMessage>(formatOf(formatName, PAXOS_MESSAGES));
  const [acceptors, replicas] = [await awaitGroup(tls), await awaitGroup(tls)];
  const started = Promise.all([acceptors.members, replicas.members]).then(([voters, learners]) => {
    const peers = {
      acceptorCount: voters.length,
      toAcceptors: network.sender(voters),
      toReplicas: network.sender(learners),
    };
    const proposer = new Proposer(peers, 1);
    voters.forEach((socket, acceptor) => network.read(socket, (message) => proposer.receive(message, acceptor)));
    return proposer;
  });
  const clients = await listenToClients(tls, network, PAXOS_MESSAGES, started, (proposer, request) =>
    proposer.request(request),
  );
  return { ports: { clients, voters: acceptors.port, replicas: replicas.port }, counters: network.counters };
}

async function awaitGroup(tls: Tls): Promise<Group> {
  const sockets: Socket[] = [];
  let complete: (members: readonly Socket[]) => void;
  const members = new Promise<readonly Socket[]>((resolve) => (complete = resolve));
  const port = await listen(tls, (socket) => {
    socket.on("error", () => socket.destroy());
    if (sockets.length === GROUP_SIZE) socket.destroy();
    else if (sockets.push(socket) === GROUP_SIZE) complete(sockets);
  });
  return { port, members };
}

/** Reads requests once the leader has started. An invalid one closes its connection. */
function listenToClients<M, L>(
  tls: Tls,
  network: Network<M>,
  { isRequest }: Messages<M>,
  started: Promise<L>,
  handle: (leader: L, request: M, reply: Send<M>) => void,
): Promise<number> {
  return listen(tls, (socket) => {
    const reply = network.sender([socket]);
    void started.then((leader) => {
      network.readClient(socket, (request) => {
        if (!isRequest(request)) throw new TypeError("A request is invalid.");
        handle(leader, request, reply);
      });
    });
  });
}
