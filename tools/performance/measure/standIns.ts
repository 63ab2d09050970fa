/**
 * Stands in for all peers of a measured process. Each has a real transport and socket, but runs no handlers: it sends
 * what it sent in the recording, once the messages that caused this have arrived.
 */
import { setTimeout as elapse } from "node:timers/promises";
import {
  type DeployedInstance,
  type Deployment,
  serverInstances,
  TcpTransport,
  type Arrival,
  type Message,
  isChannelControl,
} from "../../../runtime/index.ts";
import { readTrafficTurn, type Traffic } from "./recording.ts";
import { endpointOf, HOST, standInName, SUBJECT } from "./replayLinks.ts";

/** The limit for each link. A process that rarely sends would otherwise receive the whole recording at once. */
const MOST_UNHANDLED_BYTES = 1024 * 1024;
const CONNECT_MILLISECONDS = 60_000;
const IDLE = { depth: 0, held: 0, unsynced: 0 };

export class StandIns {
  readonly #deployment: Deployment;
  readonly #traffic: Traffic;
  readonly #subject: DeployedInstance;
  readonly #transports: readonly TcpTransport[];
  /** By instance number. All clients share one transport, as they do in a run. */
  readonly #transportOf: TcpTransport[] = [];
  #received = 0;
  #next = 0;
  readonly #firstClient: number;
  /** The clients' messages that wait for credit, last one first. */
  #unsent: Message[] = [];
  #isScheduled = false;

  /** Begins to connect to the measured process. */
  constructor(deployment: Deployment, traffic: Traffic, port: number, tls: string | undefined) {
    this.#deployment = deployment;
    this.#traffic = traffic;
    this.#subject = deployment.instances[traffic.instance] as DeployedInstance;
    const servers = serverInstances(deployment);
    this.#firstClient = servers.length;
    const clients = deployment.instances.filter((instance) => !servers.includes(instance));
    const groups = [...servers.filter((one) => one !== this.#subject).map((one) => [one]), clients];
    const endpoint = endpointOf(deployment, tls);
    this.#transports = groups.map((instances) => {
      const transport = new TcpTransport({
        ...endpoint,
        name: standInName(instances[0]?.number ?? 0),
        instances,
        incarnation: 0,
        receive: (arrival) => this.#count(arrival),
        wake: () => this.#wake(),
      });
      for (const { number } of instances) this.#transportOf[number] = transport;
      transport.flow.serve();
      transport.place([{ name: SUBJECT, instances: [this.#subject], address: { host: HOST, port } }]);
      return transport;
    });
  }

  /** @throws Error when a connection is still missing after a minute. */
  async connected(): Promise<void> {
    const deadline = performance.now() + CONNECT_MILLISECONDS;
    for (;;) {
      const missing = this.#transports
        .flatMap(({ neighbours }) => neighbours)
        .find(({ link }) => link.status === undefined);
      if (missing === undefined) return;
      if (performance.now() > deadline)
        throw new Error(`A stand-in cannot connect: ${missing.problem?.message ?? "no answer"}.`);
      await elapse(5);
    }
  }

  close(): void {
    for (const transport of this.#transports) transport.abort();
  }

  #count(arrival: Arrival): void {
    for (let message = arrival.next(); message !== undefined; message = arrival.next()) {
      const { size } = arrival;
      while (arrival.peek(message)) arrival.skip();
      if (!isChannelControl(message.handler)) this.#received += 1 + size - arrival.size;
    }
    arrival.finish();
  }

  #wake(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#sendDueTurns();
      for (const transport of this.#transports) transport.flush(IDLE);
    });
  }

  #sendDueTurns(): void {
    const links = this.#transports.flatMap((transport) => [...transport.links]);
    const unhandled = (): number => Math.max(0, ...links.map(({ queuedBytes }) => queuedBytes));
    while (this.#sendUnsent()) {
      const turn = this.#traffic.turns[this.#next];
      if (turn === undefined || turn.after > this.#received || unhandled() > MOST_UNHANDLED_BYTES) return;
      for (const [sender, messages] of readTrafficTurn(turn, this.#deployment, this.#subject, this.#firstClient)) {
        if (sender === this.#firstClient) this.#unsent = messages.toReversed();
        else this.#transportOf[sender]?.send(messages);
      }
      this.#next++;
    }
  }

  /** Returns false if a client lacks credit. Its link would let the clients take turns, and so change their order. */
  #sendUnsent(): boolean {
    const transport = this.#transportOf[this.#firstClient];
    const [link] = transport?.links ?? [];
    if (transport === undefined || link === undefined) return true;
    for (let next = this.#unsent.at(-1); next !== undefined && !link.mustWait(next); next = this.#unsent.at(-1)) {
      // The transport would charge its budget for each message, and the measured process would wait for its stand-ins.
      if (next.ask === undefined) link.send(next);
      else transport.send([next]);
      this.#unsent.pop();
    }
    transport.flow.noteWork(link);
    return this.#unsent.length === 0;
  }
}
