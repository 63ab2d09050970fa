/** Opens and accepts connections that carry frames. */
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { connect as connectTls, createServer as createTlsServer, Server as TlsServer, type TLSSocket } from "node:tls";
import { isLoopback } from "../cluster/clusterFile.ts";
import { MAX_FRAME_BYTES, MAX_SIBLING_FRAME_BYTES } from "../../wire/message.ts";
import { chooseDisplaced, type Contender } from "./displacement.ts";
import { FEW_DESCRIPTORS, hasFreeDescriptors, RESERVE } from "./freeDescriptors.ts";
import { expiryOfPeer, identitiesOf, type Credentials } from "./security.ts";
import { type Log, rateLimited } from "../../wire/log.ts";
import { ByteBlock } from "../../wire/codec/block.ts";
import { FrameError } from "../../batches/batchFormat.ts";
import { frameOf, FrameReader, type OnBody } from "./frames.ts";

/** The limits of a connection until its peer has been admitted. */
export const HANDSHAKE_LIMITS = { bytes: 4096, milliseconds: 5000, connections: 512 } as const;

export const CONNECTION_PROBLEMS = "Further connection problems in this minute are not logged.";

/** Plain TCP authenticates nothing, so it is available only on loopback. */
export type Security = Credentials | "insecure-loopback";

export interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * A connection whose peer has a certificate of the cluster. It begins with the frames of a handshake, which are JSON.
 */
export class Connection {
  readonly socket: Socket;
  /** The identities in the peer's certificate. Undefined on plain TCP, where the peer may claim any. */
  readonly identities: readonly string[] | undefined;
  /** Resolves with the reason when the connection has closed. */
  readonly closed: Promise<string>;
  /** True if bytes have arrived since the owner last cleared this flag. */
  wasHeard = true;
  readonly #reader: FrameReader;
  #early: Uint8Array[] = [];
  #onFrame: OnBody = ({ bytes }, start, end) => {
    // Admitted peers send only two frames of handshake and then their status before they hear an answer.
    if (this.#early.push(bytes.subarray(start, end)) > 64) throw new FrameError("too many frames in its handshake");
    if (this.identities?.length !== 0) this.#reader.maxBytes = MAX_FRAME_BYTES;
    this.#onEarly();
  };
  #onEarly = (): void => undefined;
  #onRead = (): void => undefined;
  #reason: string | undefined;

  constructor(socket: Socket, identities: readonly string[] | undefined) {
    this.socket = socket;
    this.identities = identities;
    this.#reader = new FrameReader(HANDSHAKE_LIMITS.bytes, (block, start, end) => {
      if (this.#reason === undefined) this.#onFrame(block, start, end);
    });
    socket.on("error", (error) => this.close(describeError(error)));
    socket.on("data", (bytes: Buffer) => this.#read(() => this.#reader.push(bytes)));
    this.closed = new Promise((resolve) => {
      socket.once("close", () => {
        resolve((this.#reason ??= "the peer disconnected"));
        this.#onEarly();
      });
    });
  }

  get isOpen(): boolean {
    return this.#reason === undefined;
  }

  /** A key that only the two ends of this connection know. Plain TCP has none. */
  get secret(): Uint8Array {
    const none = Buffer.alloc(0);
    return this.identities ? (this.socket as TLSSocket).exportKeyingMaterial(32, "EXPERIMENTAL riven", none) : none;
  }

  /** @throws Error when the connection closes first, or the frame is not a JSON object. */
  async readJson(): Promise<object> {
    while (this.#early.length === 0 && this.isOpen) await new Promise<void>((resolve) => (this.#onEarly = resolve));
    const body = this.#early.shift();
    if (body === undefined) throw new Error(this.#reason);
    try {
      const json: unknown = JSON.parse(Buffer.from(body).toString());
      if (typeof json === "object" && json !== null) return json;
    } catch {
      // Reported below.
    }
    throw new Error("it sent a frame that is not a Riven handshake");
  }

  writeJson(...values: readonly object[]): void {
    this.socket.write(Buffer.concat(values.map((value) => frameOf(Buffer.from(JSON.stringify(value))))));
  }

  /** Ends the handshake. `onFrame` receives all later frames, and `onRead` is called after each read of the socket. */
  attach(onFrame: OnBody, onRead: () => void): void {
    [this.#onFrame, this.#onRead] = [onFrame, onRead];
    this.#read(() => {
      for (const body of this.#early.splice(0)) if (this.isOpen) onFrame(new ByteBlock(body), 0, body.length);
    });
  }

  /** Accepts the larger frames that carry forwards. */
  admitSibling(): void {
    this.#reader.maxBytes = MAX_SIBLING_FRAME_BYTES;
  }

  close(reason: string): void {
    this.#reason ??= reason;
    this.socket.destroy();
  }

  /** Sends what has been written, and closes. A peer that does not read delays the closing by at most a second. */
  end(reason: string): void {
    this.#reason ??= reason;
    this.socket.end();
    const timer = setTimeout(() => this.socket.destroy(), 1000);
    void this.closed.then(() => clearTimeout(timer));
  }

  #read(work: () => void): void {
    if (!this.isOpen) return;
    this.wasHeard = true;
    try {
      work();
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.close(`it sent ${error.message}`);
    }
    this.#onRead();
  }
}

function describeError(error: Error): string {
  // The message of an OpenSSL error is a line of internal codes. That of several failed addresses is empty.
  const { reason, code } = error as { readonly reason?: string; readonly code?: string };
  return reason ?? (error.message || String(code));
}

/**
 * Connects, resolving the host's name anew, and runs the handshake within the time limit.
 *
 * @throws Error when the address is unreachable, the peer's certificate is invalid, or `handshake` throws.
 */
export async function dial<T>(
  { host, port }: Address,
  security: Security,
  signal: AbortSignal | undefined,
  handshake: (connection: Connection) => Promise<T>,
): Promise<T> {
  requireLoopback(host, security);
  const isPlain = security === "insecure-loopback";
  const authenticate = beginAuthentication(security);
  const socket = isPlain
    ? connect({ host, port })
    : connectTls({
        host,
        port,
        secureContext: security.context,
        // The default depends on NODE_TLS_REJECT_UNAUTHORIZED, which an application may have set for other servers.
        rejectUnauthorized: true,
        // The caller checks the node that the certificate names, which is independent of the host's name.
        checkServerIdentity: () => undefined,
      });
  const abort = (): void => void socket.destroy(new Error("the handshake timed out"));
  const timer = setTimeout(abort, HANDSHAKE_LIMITS.milliseconds);
  signal?.addEventListener("abort", abort);
  try {
    await new Promise((resolve, reject) => {
      socket.once(isPlain ? "connect" : "secureConnect", resolve);
      socket.once("error", (error: Error) => reject(new Error(describeError(error))));
    });
    socket.setNoDelay(true);
    return await handshake(authenticate(socket));
  } catch (error) {
    socket.destroy();
    throw error;
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

/** Notes the authorities with which a handshake begins, and returns the function that wraps its secured socket. */
function beginAuthentication(security: Security): (socket: Socket) => Connection {
  if (security === "insecure-loopback") return (socket) => new Connection(socket, undefined);
  const { authorities, cluster } = security;
  return (socket) => {
    const expires = expiryOfPeer(socket as TLSSocket); // first, because `getPeerX509Certificate` consumes the chain
    const connection = new Connection(socket, identitiesOf((socket as TLSSocket).getPeerX509Certificate(), cluster));
    void connection.closed.then(security.supervise({ expires, authorities, close: (why) => connection.close(why) }));
    return connection;
  };
}

function requireLoopback(host: string, security: Security): void {
  if (security === "insecure-loopback" && !isLoopback(host))
    throw new Error(`Plain TCP is allowed only on loopback, and ${host} is not a loopback address. Use TLS.`);
}

/** A peer that restarts in the middle of a handshake has not been refused. */
const PEER_LEFT = /^(socket hang up|the peer disconnected|(read|write) (ECONNRESET|EPIPE))$/;

export interface Listener {
  readonly port: number;
  close(): void;
}

export interface ListenOptions {
  /** The address at which peers reach this process. Unless it is on loopback, all interfaces are used. */
  readonly address: Address;
  readonly security: Security;
  readonly log: Log;
  /** Runs the handshake. If it throws, the connection is closed and the reason is logged. */
  readonly onConnection: (connection: Connection) => Promise<void>;
}

interface PendingHandshake {
  readonly socket: Socket;
  readonly timer: NodeJS.Timeout;
  readonly authenticate: (socket: Socket) => Connection;
  isCertified?: boolean;
}

function contenderOf([name, { socket, isCertified }]: [string, PendingHandshake]): Contender & { name: string } {
  const host = socket.remoteAddress;
  if (isCertified === true) return { name, host, stage: "certified" };
  return { name, host, stage: socket.bytesWritten > 0 ? "answered" : "silent" };
}

/** @throws Error when the port is in use or privileged. */
export async function listen({ address, security, log, onConnection }: ListenOptions): Promise<Listener> {
  requireLoopback(address.host, security);
  /** The connections whose handshake is incomplete, oldest first, by remote address. */
  const pending = new Map<string, PendingHandshake>();
  const nameOf = (socket: Socket): string => `${socket.remoteAddress ?? "unknown"}:${String(socket.remotePort)}`;
  const limited = rateLimited(log, CONNECTION_PROBLEMS);
  const release = (name: string): Socket | undefined => {
    const { socket, timer } = pending.get(name) ?? {};
    clearTimeout(timer);
    pending.delete(name);
    return socket;
  };
  const refuse = (name: string, reason: string): void => {
    const socket = release(name);
    if (socket !== undefined) limited(`Refused a connection from ${name}: ${reason}.`);
    socket?.destroy();
  };
  const admit = (socket: Socket): void => {
    const name = nameOf(socket);
    const handshake = pending.get(name);
    if (handshake === undefined) return void socket.destroy();
    const connection = handshake.authenticate(socket);
    handshake.isCertified = true;
    if (connection.identities?.length === 0) refuse(name, "its certificate belongs to another cluster");
    else {
      onConnection(connection).then(
        () => release(name),
        (error: unknown) => {
          release(name);
          const { message } = error as Error;
          if (!PEER_LEFT.test(message)) limited(`Refused a connection from ${name}: ${message}.`);
          connection.end("refused");
        },
      );
    }
  };
  const server =
    security === "insecure-loopback"
      ? createServer({ noDelay: true })
      : createTlsServer({ ...security.options, requestCert: true, rejectUnauthorized: true, noDelay: true });
  let options = security === "insecure-loopback" ? undefined : security.options;
  server.prependListener("connection", (socket: Socket) => {
    if (server instanceof TlsServer && security !== "insecure-loopback" && options !== security.options)
      server.setSecureContext((options = security.options));
    // Refusing the newest instead would let idle connections lock every peer out.
    const isFull = pending.size >= HANDSHAKE_LIMITS.connections;
    const isShort = !hasFreeDescriptors(RESERVE.connection);
    const displaced = isFull || isShort ? chooseDisplaced([...pending].map(contenderOf)) : undefined;
    if (displaced !== undefined) refuse(displaced.name, isFull ? "too many handshakes" : FEW_DESCRIPTORS);
    const name = nameOf(socket);
    release(name)?.destroy();
    const timer = setTimeout(
      () => refuse(name, "it did not complete the handshake in time"),
      HANDSHAKE_LIMITS.milliseconds,
    );
    pending.set(name, { socket, timer, authenticate: beginAuthentication(security) });
    socket.once("close", () => pending.get(name)?.socket === socket && release(name));
    // The TLS server has yet to wrap the socket.
    if (isShort && displaced === undefined) process.nextTick(refuse, name, FEW_DESCRIPTORS);
  });
  server.on(server instanceof TlsServer ? "secureConnection" : "connection", admit);
  server.on("tlsClientError", (error: Error, socket: TLSSocket) => {
    const reason = (socket.authorizationError as Error | string | null) ?? describeError(error);
    if (!PEER_LEFT.test(String(reason))) limited(`Refused a connection in its TLS handshake: ${String(reason)}.`);
  });
  return {
    port: await listenOn(server, address),
    close: () => {
      server.close();
      for (const name of pending.keys()) release(name)?.destroy();
    },
  };
}

/**
 * Starts a server and returns its port. Port 0 selects a free one.
 *
 * @throws Error when the port is in use or privileged.
 */
export function listenOn(server: ReturnType<typeof createServer>, { host, port }: Address): Promise<number> {
  return new Promise((resolve, reject) => {
    server.on("error", ({ code, message }: NodeJS.ErrnoException) => {
      const where = `${host}:${String(port)}`;
      const inUse = `The port ${where} is in use. Stop the process that listens on it, or choose another port.`;
      reject(new Error(code === "EADDRINUSE" ? inUse : `Cannot listen on ${where}: ${message}.`));
    });
    // In Kubernetes, a process's own name may not resolve yet.
    server.listen({ port, ...(isLoopback(host) && { host }) }, () => resolve((server.address() as AddressInfo).port));
  });
}
