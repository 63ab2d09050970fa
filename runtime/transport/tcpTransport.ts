/** Connects processes over TCP, with one bidirectional connection per pair. */
import { createServer, connect, type Server, type Socket } from "node:net";
import {
  FrameBuffer,
  FrameError,
  FrameReader,
  MAX_FRAME_BYTES,
  MAX_HANDLERS,
  readFrame,
  type Frame,
} from "../wire/codec/frame.ts";
import { toWire } from "../wire/codec/jsonPayload.ts";
import type { Acknowledgement } from "../wire/stamp.ts";
import type { Deployment } from "../system/deployment.ts";
import type { Outgoing } from "../wire/message.ts";
import type { DeployedInstance, LogicalAddress } from "../wire/address.ts";
import { BackPressure } from "./backPressure.ts";
import { Dialer, RefusedError, UnreachableError } from "./dialer.ts";
import {
  encodeHello,
  encodeRefusal,
  INITIAL_EPOCH,
  readHello,
  type HandshakeResult,
  type ProcessEpoch,
  type Peer,
} from "./handshake.ts";
import { HOST, listenOn } from "./listen.ts";
import { readAcknowledgement, readDelivery } from "./readArrival.ts";
import { TcpLink, type TcpLimits } from "./tcpLink.ts";
import {
  deliveryOf,
  type ChannelEvents,
  type Delivery,
  type Log,
  type Transport,
  type TransportCounters,
} from "./transport.ts";

export const DEFAULT_LIMITS: TcpLimits = {
  frameBytes: MAX_FRAME_BYTES,
  softQueueBytes: 1024 * 1024,
  hardQueueBytes: 64 * 1024 * 1024,
};

/** The address of a process. Client processes have no port, because they only dial. */
export interface ProcessAddress {
  /** The numbers of the instances that it runs. */
  readonly instances: readonly number[];
  readonly port: number | undefined;
  /**
   * The number of earlier starts of the process in this run.
   *
   * @defaultValue 0
   */
  readonly generation?: number;
}

export interface TcpTransportOptions {
  readonly deployment: Deployment;
  /** The instances that this process hosts. */
  readonly instances: readonly DeployedInstance[];
  readonly receive: (delivery: Delivery) => void;
  readonly log: Log;
  readonly limits?: Partial<TcpLimits>;
  /** @defaultValue {@link INITIAL_EPOCH} */
  readonly epoch?: ProcessEpoch;
  /** Required if the system has stateful channels. */
  readonly events?: ChannelEvents | undefined;
  /** Shared with other sources of client messages, such as a relay. */
  readonly backPressure?: BackPressure | undefined;
}

/** A process that this one dials. */
interface DialTarget {
  readonly generation: number;
  readonly dialer: Dialer;
}

/** A connection that sends no handshake within this time is closed. */
const HANDSHAKE_MILLISECONDS = 10_000;
/** The time that peers have to close their side during shutdown. */
const CLOSE_MILLISECONDS = 1_000;

export class TcpTransport implements Transport {
  readonly counters: TransportCounters = { queuedBytes: 0, dropped: 0, messages: 0, writes: 0 };
  readonly #options: TcpTransportOptions;
  readonly #limits: TcpLimits;
  readonly #backPressure: BackPressure;
  readonly #handlerNumbers: ReadonlyMap<string, number>;
  readonly #localInstances: ReadonlySet<number>;
  readonly #nodes: ReadonlySet<number>;
  readonly #epoch: ProcessEpoch;
  /** Indexed by instance number. */
  readonly #links: (TcpLink | undefined)[] = [];
  /** The links to flush at the end of this turn. */
  readonly #waiting: TcpLink[] = [];
  readonly #sockets = new Set<Socket>();
  /** Keyed by the number of each process's first instance. */
  readonly #dialled = new Map<number, DialTarget>();
  #server: Server | undefined;
  #onLinked: () => void = () => undefined;
  #closing = false;

  constructor(options: TcpTransportOptions) {
    if (options.deployment.handlers.length > MAX_HANDLERS)
      throw new Error("The system has more handlers than the wire format can number.");
    this.#options = options;
    this.#limits = { ...DEFAULT_LIMITS, ...options.limits };
    this.#handlerNumbers = new Map(options.deployment.handlers.map((name, number) => [name, number]));
    this.#localInstances = new Set(options.instances.map(({ number }) => number));
    this.#nodes = new Set(options.instances.map(({ node }) => node.number));
    this.#epoch = options.epoch ?? INITIAL_EPOCH;
    this.#backPressure = options.backPressure ?? new BackPressure();
  }

  /** True while back-pressure pauses clients. */
  get engaged(): boolean {
    return this.#backPressure.engaged;
  }

  /**
   * Listens for other processes and returns the bound port.
   *
   * @param port The port, or 0 for any free port.
   * @throws Error when the port is in use or privileged.
   */
  listen(port: number): Promise<number> {
    const server = createServer({ noDelay: true }, (socket) => {
      this.#readConnection(socket, undefined);
    });
    this.#server = server;
    return listenOn(server, port);
  }

  /**
   * Connects to every other process of the run, and resolves when all are connected. Of two servers, the one with the
   * lower instance number dials. Clients always dial, and never connect to each other. The dialling side also
   * reconnects.
   *
   * After a restart, calling this again connects to the new processes and leaves other connections open.
   *
   * @throws Error when a process is unreachable or either side refuses the handshake.
   */
  async join(processes: readonly ProcessAddress[]): Promise<void> {
    const others = processes.filter(
      ({ instances, port }) =>
        !instances.some((number) => this.#localInstances.has(number)) && this.#connectsWith(port),
    );
    for (const other of others) this.#dropEarlierGeneration(other);
    const isLinked = ({ instances }: ProcessAddress): boolean =>
      instances.every((number) => this.#links[number] !== undefined);
    const complete = new Promise<void>((resolve) => {
      this.#onLinked = () => {
        if (others.every(isLinked)) resolve();
      };
    });
    const missing = others.filter((other) => this.#dials(other) && !isLinked(other));
    await Promise.all(missing.map((other) => this.#dialerFor(other).connect()));
    this.#onLinked();
    await complete;
  }

  send(messages: readonly Outgoing[]): void {
    for (const message of messages) {
      const { destination, stamp } = message;
      const link = this.#links[destination.number];
      if (link !== undefined) {
        this.counters.messages++;
        if (link.isEmpty) this.#waiting.push(link);
        this.#write(link, message);
      } else if (this.#localInstances.has(destination.number)) {
        this.#options.receive(deliveryOf(message));
      } else if (stamp === undefined) {
        this.counters.dropped++; // the loss of the connection was logged when it happened
      }
    }
  }

  #write(link: TcpLink, { destination, handler, from, payload: encoded, stamp, round, fragment }: Outgoing): void {
    const payload = toWire(encoded);
    const number = this.#handlerNumbers.get(handler) ?? 0;
    if (stamp !== undefined) {
      link.forward(number, destination.number, from.number, payload, stamp, round);
    } else if (fragment !== undefined) {
      const by = this.#handlerNumbers.get(fragment.by) ?? 0;
      link.sendFragment(number, destination.number, from.number, payload, { ...fragment, by });
    } else {
      link.send(number, destination.number, from.number, payload);
    }
  }

  acknowledge(acknowledgement: Acknowledgement): void {
    const link = this.#links[acknowledgement.sender];
    if (link !== undefined) {
      if (link.isEmpty) this.#waiting.push(link);
      link.acknowledge(acknowledgement);
    } else if (this.#localInstances.has(acknowledgement.sender)) {
      this.#options.events?.onAcknowledgement(acknowledgement);
    }
  }

  reject({ role, id }: LogicalAddress, rejection: string): void {
    const sender = this.#options.deployment.roles.get(role)?.instances.get(id)?.[0]?.[0];
    const link = sender && this.#links[sender.number];
    if (link?.isEmpty === true) this.#waiting.push(link);
    link?.reject(rejection);
  }

  flush(): void {
    for (const link of this.#waiting) link.flush();
    this.#waiting.length = 0;
  }

  async close(): Promise<void> {
    this.#closing = true;
    for (const { dialer } of this.#dialled.values()) dialer.stop();
    for (const link of new Set(this.#links)) link?.end();
    const server = this.#server;
    if (server === undefined) return;
    const reaper = setTimeout(() => {
      for (const socket of this.#sockets) socket.destroy();
    }, CLOSE_MILLISECONDS);
    await new Promise<void>((resolve) => {
      server.close(() => {
        resolve();
      });
    });
    clearTimeout(reaper);
  }

  /** Disconnects from a process that has been replaced. Messages queued for it are lost. */
  #dropEarlierGeneration({ instances, generation = 0 }: ProcessAddress): void {
    const dialled = this.#dialled.get(instances[0] ?? 0);
    if (dialled !== undefined && dialled.generation < generation) {
      dialled.dialer.stop();
      this.#dialled.delete(instances[0] ?? 0);
    }
    for (const number of instances) {
      const link = this.#links[number];
      if (link !== undefined && link.peer.generation < generation) this.#unlink(link);
    }
  }

  #unlink(link: TcpLink): void {
    for (const { number } of link.peer.instances) if (this.#links[number] === link) this.#links[number] = undefined;
    link.destroy();
  }

  #connectsWith(port: number | undefined): boolean {
    return port !== undefined || this.#server !== undefined;
  }

  #dials(other: ProcessAddress): boolean {
    if (this.#server === undefined) return true;
    return other.port !== undefined && Math.min(...this.#localInstances) < Math.min(...other.instances);
  }

  #dialerFor({ instances, port = 0, generation = 0 }: ProcessAddress): Dialer {
    const [first = 0] = instances;
    const known = this.#dialled.get(first);
    if (known !== undefined) return known.dialer;
    const dialer = new Dialer((connection) => this.#dial(port, connection));
    this.#dialled.set(first, { generation, dialer });
    return dialer;
  }

  #dial(port: number, connection: number): Promise<void> {
    const address = `${HOST}:${String(port)}`;
    return new Promise((resolve, reject) => {
      const socket = connect({ host: HOST, port, noDelay: true });
      const explain = (reason: string): string => `Cannot join the process at ${address}: ${reason}.`;
      const fail = (reason: string): void => {
        reject(new UnreachableError(explain(reason)));
      };
      socket.once("error", (error) => {
        fail(error.message);
      });
      socket.once("close", () => {
        fail("it closed the connection");
      });
      socket.once("connect", () => {
        this.#sendHello(socket, connection);
        this.#readConnection(socket, (result) => {
          if (result.accepted) resolve();
          else reject(new RefusedError(explain(result.reason)));
        });
      });
    });
  }

  #sendHello(socket: Socket, connection: number): void {
    writeFrame(socket, encodeHello(this.#options.deployment, this.#options.instances, this.#epoch, connection));
  }

  /** Reads the peer's handshake, then its messages. `onAnswer` is given if this process dialled. */
  #readConnection(socket: Socket, onAnswer: ((result: HandshakeResult) => void) | undefined): void {
    this.#sockets.add(socket);
    let link: TcpLink | undefined;
    let refused = false;
    const refuse = (reason: string): void => {
      if (refused) return;
      refused = true;
      this.#options.log(`Refused a connection with ${describeSocket(socket)}: ${reason}.`);
      onAnswer?.({ accepted: false, reason });
      writeFrame(socket, encodeRefusal(reason));
      socket.destroySoon();
    };
    const reader = new FrameReader(this.#limits.frameBytes, (bytes, start, end) => {
      if (refused) return;
      if (link !== undefined) {
        this.#receive(link.peer, readFrame(bytes, start, end));
        return;
      }
      const result = this.#check(readHello(this.#options.deployment, bytes.subarray(start, end)));
      if (!result.accepted) {
        refuse(result.reason);
        return;
      }
      clearTimeout(deadline);
      if (onAnswer === undefined) this.#sendHello(socket, 0);
      link = this.#createLink(socket, result.peer);
      onAnswer?.(result);
    });
    const deadline = setTimeout(() => {
      refuse(`it sent no handshake within ${String(HANDSHAKE_MILLISECONDS / 1000)} seconds`);
    }, HANDSHAKE_MILLISECONDS);
    socket.on("error", () => undefined); // irrelevant before the handshake, and reported by the link afterwards
    socket.on("close", () => {
      clearTimeout(deadline);
      this.#sockets.delete(socket);
    });
    socket.on("data", (bytes: Buffer) => {
      if (refused || socket.destroyed) return;
      try {
        reader.push(bytes);
      } catch (error) {
        if (!(error instanceof FrameError)) throw error;
        if (link === undefined) refuse(`it sent ${error.message}`);
        else link.fail(`it sent ${error.message}`);
      }
    });
  }

  /**
   * Admits a peer. A second connection to the same instances would split their messages over two queues, so it is
   * refused unless it comes from a later generation or a later attempt, in which case it replaces the first. Components
   * of one node connect only within one incarnation, which keeps out the messages of earlier incarnations.
   */
  #check(result: HandshakeResult): HandshakeResult {
    if (!result.accepted) return result;
    const { peer } = result;
    if (this.#closing) return { accepted: false, reason: "this process is stopping" };
    if (peer.incarnation !== this.#epoch.incarnation && [...peer.nodes].some((node) => this.#nodes.has(node))) {
      return { accepted: false, reason: `${peer.name} belongs to another incarnation of this node` };
    }
    for (const { number } of peer.instances) {
      const link = this.#links[number];
      if (link !== undefined && isLater(peer, link.peer)) this.#unlink(link);
    }
    const taken = peer.instances.some(
      ({ number }) => this.#links[number] !== undefined || this.#localInstances.has(number),
    );
    return taken ? { accepted: false, reason: `${peer.name} is already connected` } : result;
  }

  #createLink(socket: Socket, peer: Peer): TcpLink {
    const link = new TcpLink(socket, peer, {
      limits: this.#limits,
      counters: this.counters,
      backPressure: this.#backPressure,
      log: this.#options.log,
      onClose: () => {
        const isLost = peer.instances.some(({ number }) => this.#links[number] === link);
        for (const { number } of peer.instances) if (this.#links[number] === link) this.#links[number] = undefined;
        if (isLost) this.#dialled.get(peer.instances[0]?.number ?? 0)?.dialer.reconnect();
      },
    });
    for (const { number } of peer.instances) this.#links[number] = link;
    this.#onLinked();
    this.#options.events?.onConnected(peer.instances.map(({ number }) => number));
    return link;
  }

  #receive(peer: Peer, frame: Frame): void {
    const { deployment, receive, events } = this.#options;
    if (frame.kind === "message") {
      receive(readDelivery(deployment, this.#localInstances, peer, frame));
      return;
    }
    if (frame.kind === "rejection") {
      if (peer.external) throw new FrameError("a rejection, which only servers send");
      this.#options.log(frame.reason);
      return;
    }
    const acknowledgement = readAcknowledgement(deployment, this.#localInstances, peer, frame);
    events?.onAcknowledgement(acknowledgement);
  }
}

function isLater(one: Peer, other: Peer): boolean {
  return one.generation === other.generation ? one.connection > other.connection : one.generation > other.generation;
}

function writeFrame(socket: Socket, body: Uint8Array): void {
  const frame = new FrameBuffer(body.length + 16);
  frame.appendBody(body);
  socket.write(frame.contents());
}

function describeSocket(socket: Socket): string {
  return `${socket.remoteAddress ?? "unknown"}:${String(socket.remotePort ?? "")}`;
}
