/** Simulates the processes of a cluster within this process, on real sockets. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import type { Placement } from "../../../../runtime/tcp/cluster/clusterFile.ts";
import { contractOf } from "../../../../runtime/tcp/cluster/contract.ts";
import { NodeRuntime } from "../../../../runtime/host/nodeRuntime.ts";
import { ALL_PARTS } from "../../../../runtime/parts/allParts.ts";
import type { Deployment } from "../../../../runtime/system/deployment.ts";
import { listen, type Listener } from "../../../../runtime/tcp/transport/connection.ts";
import { greetingOf, readGreeting } from "../../../../runtime/tcp/transport/handshake.ts";
import { TcpTransport, type TcpTransportOptions } from "../../../../runtime/tcp/transport/tcpTransport.ts";
import type { Receive } from "../../../../runtime/wire/transport.ts";
import { takeMessages, type Arrival } from "../../../../runtime/wire/arrival.ts";
import { printInstance, type DeployedInstance } from "../../../../runtime/wire/address.ts";
import { frameOf } from "../../../../runtime/tcp/transport/frames.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { createMessage, type Message } from "../../../../runtime/wire/message.ts";

export const CLUSTER = "test";
const host = "127.0.0.1";

export interface TestProcess {
  readonly name: string;
  readonly transport: TcpTransport;
  /** Present if the process was started with hosts. */
  readonly runtime: NodeRuntime | undefined;
  readonly instances: readonly DeployedInstance[];
  /** Without hosts, a process reads each batch on arrival. */
  readonly received: Message[];
  readonly log: string[];
  /** Undefined for a client. A test may point it at a proxy. */
  port: number | undefined;
  /** The messages that a process without hosts pretends not to have handled. It finishes only the batches before them. */
  depth: number;
  /** Ends a turn. */
  flush(): void;
}

export function select({ instances }: Deployment, selector: string): readonly DeployedInstance[] {
  return instances.filter((instance) => instance.role === selector || printInstance(instance) === selector);
}

/** The processes of one test, which are closed together. Each is named by a role or an instance. */
export class Network {
  readonly #processes = new Map<string, TestProcess>();
  readonly #closers: (() => unknown)[] = [];

  /** Starts a process, which replaces an earlier one of that name in {@link place}. */
  async start(
    deployment: Deployment,
    name: string,
    options: Partial<TcpTransportOptions> & { withHosts?: true } = {},
  ): Promise<TestProcess> {
    const instances = select(deployment, name);
    const [received, lines]: [Message[], string[]] = [[], []];
    const log = (line: string, level?: "info"): void => {
      if (level === undefined) lines.push(line);
    };
    /** Each with the number of messages that had been received by its end. */
    const unfinished: { readonly arrival: Arrival; readonly end: number }[] = [];
    const read = (arrival: Arrival): void => {
      received.push(...takeMessages(arrival));
      unfinished.push({ arrival, end: received.length });
    };
    const flush = (): void => {
      if (runtime !== undefined) return runtime.wake();
      const { depth } = member;
      const handled = unfinished.filter(({ end }) => end <= received.length - depth);
      for (const { arrival } of unfinished.splice(0, handled.length)) arrival.finish();
      transport.flush({ depth, held: 0, unsynced: 0 });
    };
    const common = {
      deployment,
      instances,
      log,
      name,
      cluster: CLUSTER,
      security: "insecure-loopback",
      incarnation: 1,
    } as const;
    const create = (receive?: Receive): TcpTransport =>
      new TcpTransport({
        ...common,
        contract: contractOf(deployment, ""),
        receive: (arrival) => (receive === undefined ? read(arrival) : receive(recorded(arrival, received))),
        wake: () => void setImmediate(flush),
        onReset: (reset) => runtime?.noteReset(reset),
        ...options,
      });
    const runtime = options.withHosts && new NodeRuntime({ parts: ALL_PARTS, ...common, transport: create });
    const transport = (runtime?.transport as TcpTransport | undefined) ?? create();
    const isClient = instances.some(({ role }) => deployment.roles.get(role)?.external === true);
    const listener: Listener | undefined = isClient
      ? undefined
      : await listen({
          ...common,
          ...options,
          address: { host, port: 0 },
          onConnection: (connection) => readGreeting(connection, CLUSTER).then(() => transport.accept(connection)),
        });
    const member: TestProcess = {
      name,
      transport,
      runtime,
      instances,
      received,
      log: lines,
      port: listener?.port,
      depth: 0,
      flush,
    };
    this.#processes.set(name, member);
    this.#closers.push(
      () => listener?.close(),
      () => transport.abort(),
      () => runtime?.stop(),
    );
    runtime?.start();
    transport.flow.serve();
    return member;
  }

  /** Tells every process where the servers are. */
  place(...unstarted: readonly Placement[]): void {
    const placements = [...this.#processes.values()].flatMap(({ name, instances, port }) =>
      port === undefined ? [] : [{ name, instances, address: { host, port } }],
    );
    for (const { transport } of this.#processes.values()) transport.place([...placements, ...unstarted]);
  }

  /** Connects all processes to each other. */
  async join(): Promise<void> {
    this.place();
    await until(() =>
      [...this.#processes.values()].every(({ transport }) => transport.neighbours.every(({ link }) => link.status)),
    );
  }

  /** Opens a raw connection that need not follow the protocol. */
  async intruder({ port = 0 }: TestProcess): Promise<Socket> {
    const socket = connect({ host, port });
    this.#closers.push(() => socket.destroy());
    socket.on("error", () => undefined).resume();
    await once(socket, "connect");
    return socket;
  }

  async close(): Promise<void> {
    await Promise.all(this.#closers.map((close) => Promise.resolve(close())));
  }
}

/** Lists the messages of a batch as they are read. */
function recorded(arrival: Arrival, received: Message[]): Arrival {
  return {
    get size() {
      return arrival.size;
    },
    hasRequests: arrival.hasRequests,
    caller: arrival.caller,
    next() {
      const message = arrival.next();
      if (message !== undefined) received.push(message);
      return message;
    },
    peek: () => false,
    skip: () => arrival.skip(),
    finish: () => arrival.finish(),
  };
}

/** Sends messages between the first instances of two processes, in one turn. */
export function send(
  from: TestProcess,
  to: TestProcess,
  handler: string,
  ...payloads: readonly unknown[]
): readonly Message[] {
  const [[sender], [destination]] = [from.instances, to.instances];
  if (sender === undefined || destination === undefined) throw new Error("A test process must host an instance.");
  const messages = payloads.map((payload) =>
    createMessage({ destination, handler, from: sender.node, payload: encodePayload(payload) }),
  );
  from.transport.send(messages);
  from.flush();
  return messages;
}

/** Waits until `condition` holds, or until Jest's timeout. */
export async function until(condition: () => unknown): Promise<void> {
  while (!(await condition())) await new Promise((resolve) => setTimeout(resolve, 2));
}

export function closed(socket: Socket): Promise<unknown> {
  return new Promise((resolve) => (socket.destroyed ? resolve(undefined) : socket.once("close", resolve)));
}

export function frame(...body: number[]): Buffer {
  return Buffer.from(frameOf(Uint8Array.from(body)));
}

export function jsonFrame(value: object): Buffer {
  return frame(...Buffer.from(JSON.stringify(value)));
}

/** Encodes the handshake of the process with the given name. */
export function handshake(deployment: Deployment, name: string, changes: object = {}): Buffer {
  const instances = select(deployment, name);
  const isClient = instances.some(({ role }) => deployment.roles.get(role)?.external === true);
  const hosted = isClient
    ? { instances: [], clients: instances.map(({ role, id }) => ({ role, id })) }
    : { instances: instances.map(({ number }) => number), clients: [] };
  const hello = {
    name,
    incarnation: 1,
    token: "intruder",
    contract: contractOf(deployment, ""),
    ...hosted,
    ...changes,
  };
  return Buffer.concat([jsonFrame(greetingOf(CLUSTER)), jsonFrame(hello)]);
}

/** Sends a handshake, and waits for the answer. Throws if the other end hangs up instead. */
export async function introduce(socket: Socket, introduction: Buffer): Promise<void> {
  socket.write(introduction);
  const answer = await Promise.race([once(socket, "data"), closed(socket).then(() => undefined)]);
  if (answer === undefined) throw new Error("The process has closed the connection without answering the handshake.");
}

/** Completes a handshake by hand, and then sends `bytes`. Resolves when the other end has closed the connection. */
export async function intrude(
  socket: Socket,
  introduction: Buffer | undefined,
  ...bytes: readonly Uint8Array[]
): Promise<void> {
  if (introduction !== undefined) await introduce(socket, introduction);
  socket.write(Buffer.concat(bytes));
  await closed(socket);
}
