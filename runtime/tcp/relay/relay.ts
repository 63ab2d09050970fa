/**
 * Connects clients in any language. The relay reads JSON lines from their sockets and routes the messages under their
 * logical ids, so clients need no routing table. The system sees it as an ordinary client process.
 */
import { createServer, type Socket } from "node:net";
import type { ApplicationClient } from "../../client/client.ts";
import type { PendingCall } from "../../client/pendingCall.ts";
import { dataOfError, describeError, hidesProperties } from "../../system/errors.ts";
import { OutcomeUnknown, type Outcome } from "../../system/replies.ts";
import { printLogical, type LogicalAddress } from "../../wire/address.ts";
import type { Clients } from "../process/clients.ts";
import { InvalidLineError, type ClientMessage } from "./protocol.ts";
import { RelayConnection } from "./relayConnection.ts";
import { toTaggedJson } from "./taggedJson.ts";
import { listenOn } from "../transport/connection.ts";
import { FEW_DESCRIPTORS, hasFreeDescriptors, RESERVE } from "../transport/freeDescriptors.ts";

const MAX_QUEUE_BYTES = 16 * 1024 * 1024;
const HOST = "127.0.0.1";

/** The clients in whose names a relay sends. Their deployment changes when the cluster is resharded. */
export type RelayedClients = Pick<Clients, "deployment" | "members" | "awaitsCredit" | "onChange">;

export class Relay {
  /** Set while the open requests finish. */
  isStopping = false;
  readonly #clients: RelayedClients;
  readonly #maxQueueBytes: number;
  /** This and the next are keyed by the client's role and id. */
  readonly #members = new Map<string, ApplicationClient<object>>();
  readonly #connections = new Map<string, RelayConnection>();
  readonly #sockets = new Set<Socket>();
  readonly #paused = new Set<Socket>();
  readonly #server = createServer({ noDelay: true }, (socket) => this.#accept(socket));

  constructor(clients: RelayedClients, maxQueueBytes = MAX_QUEUE_BYTES) {
    this.#clients = clients;
    this.#maxQueueBytes = maxQueueBytes;
    clients.onChange = () => this.#relieve();
    for (const member of clients.members) {
      const key = printLogical(member);
      const send = (line: object): void => this.#connections.get(key)?.send(line);
      this.#members.set(key, member);
      member.onReset((reset, reason) => send({ reset, reason }));
      for (const handler of clients.deployment.roles.get(member.role)?.handlers.keys() ?? [])
        member.on(handler, (payload, from) => send({ from, handler, payload: toTaggedJson(payload) }));
    }
  }

  /**
   * Starts accepting clients.
   *
   * @param port The port, or 0 for any free port.
   * @returns the bound port.
   * @throws Error when the port is unavailable.
   */
  listen(port: number): Promise<number> {
    return listenOn(this.#server, { host: HOST, port });
  }

  /** Stops listening and disconnects all clients. */
  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket): void {
    socket.on("error", () => undefined); // "close" follows
    if (!hasFreeDescriptors(RESERVE.connection)) {
      socket.write(`${JSON.stringify({ error: FEW_DESCRIPTORS })}\n`);
      socket.destroySoon();
      return;
    }
    this.#sockets.add(socket);
    let id: string | undefined;
    const connection = new RelayConnection(socket, {
      maxQueueBytes: this.#maxQueueBytes,
      deployment: this.#clients.deployment,
      onHello: (client) => {
        id = printLogical(client);
        this.#connections.get(id)?.end(`replaced by a new connection for ${client.id}`);
        this.#connections.set(id, connection);
      },
      onMessage: (client, message) => this.#send(client, message, connection),
    });
    socket.on("data", () => this.#throttle(socket));
    socket.on("close", () => {
      this.#sockets.delete(socket);
      if (id !== undefined && this.#connections.get(id) === connection) this.#connections.delete(id);
    });
  }

  /**
   * Pauses a client while messages wait for credit. That happens only after it has been read, so a quiet client is not
   * held up by an eager one, and eager ones take turns.
   */
  #throttle(socket: Socket): void {
    if (!this.#clients.awaitsCredit) return;
    this.#paused.add(socket);
    socket.pause();
  }

  #relieve(): void {
    if (this.#paused.size === 0 || this.#clients.awaitsCredit) return;
    for (const socket of this.#paused) socket.resume();
    this.#paused.clear();
  }

  /** @throws InvalidLineError when the payload cannot be sent. */
  #send(client: LogicalAddress, message: ClientMessage, connection: RelayConnection): void {
    if (this.isStopping) throw new InvalidLineError("the relay is stopping, and has not sent this message");
    const key = printLogical(client);
    const member = this.#members.get(key);
    if (member === undefined) throw new InvalidLineError(`this relay's certificate does not permit ${key}`);
    const { to, handler, payload, request } = message;
    const problem = member.relay(to, handler, payload, (outcome, call) => {
      if ("error" in outcome && !call.hasLeft) this.#connections.get(key)?.send(describeUnsent(call, outcome.error));
      if (call.completion === "reply") connection.send({ from: to, handler, request, ...resultOf(call, outcome) });
    });
    if (problem !== undefined) throw new InvalidLineError(problem);
  }
}

/** Returns a message that will never be sent in the form in which its client can send it again. */
function describeUnsent(call: PendingCall, error: unknown): object {
  const { destination, route } = call;
  const to = { role: destination.role, id: destination.id };
  const payload = toTaggedJson(route.codec.read(call, false));
  return { error: describeError(error).message, unsent: { to, handler: route.message, payload } };
}

function resultOf({ route, hasLeft }: PendingCall, outcome: Outcome): object {
  if ("value" in outcome) return { reply: toTaggedJson(outcome.value) };
  // To a client, a rejection of any other name means that the handler has thrown.
  const error = hasLeft ? outcome.error : new OutcomeUnknown(describeError(outcome.error).message);
  // Such a client cannot restore the class that hides the data.
  return { rejection: toTaggedJson(hidesProperties(error, route.ask) ? describeError(error) : dataOfError(error)) };
}
