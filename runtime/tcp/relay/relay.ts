/**
 * Connects clients in any language. The relay reads JSON lines from their sockets and routes the messages under their
 * logical ids, so clients need no routing table. The system sees it as an ordinary client process.
 */
import { createServer, type Server, type Socket } from "node:net";
import type { Deployment } from "../../system/deployment.ts";
import type { ComponentHost } from "../../host/componentHost.ts";
import { printLogical, type LogicalAddress } from "../../wire/address.ts";
import { MAX_FRAME_BYTES, type Message } from "../../wire/message.ts";
import { decodePayload } from "../../wire/codec/payloadDecoder.ts";
import type { Reset } from "../../wire/transport.ts";
import type { BackPressure } from "./backPressure.ts";
import { InvalidLineError } from "./protocol.ts";
import { RelayConnection, type RelayLimits } from "./relayConnection.ts";
import { deployProxies, type ClientMessage, type RelayedMessage } from "../../client/proxyDriver.ts";
import { toTaggedJson } from "./taggedJson.ts";
import { listenOn } from "../transport/connection.ts";
import { FEW_DESCRIPTORS, hasFreeDescriptors, RESERVE } from "../transport/freeDescriptors.ts";

export const RELAY_LIMITS: RelayLimits = { maxLineBytes: MAX_FRAME_BYTES, maxQueueBytes: 16 * 1024 * 1024 };

const HOST = "127.0.0.1";

export class Relay {
  /** The deployment with which this process must host its external nodes. */
  deployment: Deployment;
  /** Set while the open requests finish. */
  isStopping = false;
  readonly #limits: RelayLimits;
  readonly #hosts = new Map<string, ComponentHost>();
  /** Keyed by the client's role and id. */
  readonly #connections = new Map<string, RelayConnection>();
  readonly #sockets = new Set<Socket>();
  #server: Server | undefined;
  #message: RelayedMessage | undefined;

  /** @throws Error when the system has no external role. */
  constructor(deployment: Deployment, limits: Partial<RelayLimits> = {}) {
    this.#limits = { ...RELAY_LIMITS, ...limits };
    this.deployment = this.#withProxies(deployment);
  }

  /**
   * Continues in another deployment, with the hosts that `open` creates for it. The clients stay connected.
   *
   * @param unsent The messages that had not left the old hosts.
   */
  move(deployment: Deployment, unsent: readonly Message[], open: () => readonly ComponentHost[]): void {
    for (const message of unsent) this.onRefused(message, "the partitions of the cluster have changed");
    // The old hosts have stopped, so the deadlines of their requests would never come.
    for (const host of this.#hosts.values())
      for (const { handler, key } of Array.from(host.awaited)) host.expire(handler, key);
    this.deployment = this.#withProxies(deployment);
    for (const host of open()) this.#hosts.set(printLogical(host.instance), host);
  }

  /** Returns a message that will never be sent to its client, in the form in which the client can send it again. */
  readonly onRefused = ({ from, destination: { role, id }, handler, payload }: Message, reason: string): void => {
    const route = this.deployment.roles.get(role)?.handlers.get(handler);
    // Replies and fences have no route, and no client has written them.
    if (route === undefined) return;
    const unsent = { to: { role, id }, handler: route.message, payload: toTaggedJson(decodePayload(payload)) };
    this.#connections.get(printLogical(from))?.send({ error: `${route.message} was not sent: ${reason}`, unsent });
  };

  #withProxies(deployment: Deployment): Deployment {
    return deployProxies({
      deployment,
      nextRelayed: () => this.#message,
      onMessage: (to, handler, payload, from) => {
        this.#connections.get(printLogical(to))?.send({ from, handler, payload: toTaggedJson(payload) });
      },
    });
  }

  /**
   * Starts accepting clients.
   *
   * @param hosts The hosts of the external nodes, created from {@link deployment}.
   * @param backPressure Pauses clients while their messages wait for credit.
   * @param port The port, or 0 for any free port.
   * @returns the bound port.
   * @throws Error when the port is unavailable.
   */
  listen(hosts: readonly ComponentHost[], backPressure: BackPressure, port: number): Promise<number> {
    for (const host of hosts) this.#hosts.set(printLogical(host.instance), host);
    this.#server = createServer({ noDelay: true }, (socket) => this.#accept(socket, backPressure));
    return listenOn(this.#server, { host: HOST, port });
  }

  /** Tells every client that it may have missed messages of a node. */
  readonly onReset = ({ instances: [first], reason }: Reset): void => {
    for (const connection of this.#connections.values())
      connection.send({ reset: { role: first?.role, id: first?.id }, reason });
  };

  /** Tells every client that a node may have dropped its messages. The clients share their links. */
  readonly onDropped = (node: LogicalAddress): void => {
    for (const connection of this.#connections.values()) connection.send({ reset: node, reason: "dropped" });
  };

  /** Stops listening and disconnects all clients. */
  close(): void {
    this.#server?.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket, backPressure: BackPressure): void {
    socket.on("error", () => undefined); // "close" follows
    if (!hasFreeDescriptors(RESERVE.connection)) {
      socket.write(`${JSON.stringify({ error: FEW_DESCRIPTORS })}\n`);
      socket.destroySoon();
      return;
    }
    this.#sockets.add(socket);
    let id: string | undefined;
    const connection = new RelayConnection(socket, {
      ...this.#limits,
      deployment: this.deployment,
      onHello: (client) => {
        id = printLogical(client);
        this.#connections.get(id)?.end(`replaced by a new connection for ${client.id}`);
        this.#connections.set(id, connection);
      },
      onMessage: (client, message) => {
        this.#send(client, message);
      },
    });
    socket.on("data", () => backPressure.throttle(socket));
    socket.on("close", () => {
      this.#sockets.delete(socket);
      if (id !== undefined && this.#connections.get(id) === connection) this.#connections.delete(id);
    });
  }

  /** @throws InvalidLineError when the payload cannot be sent. */
  #send(client: LogicalAddress, message: ClientMessage): void {
    if (this.isStopping) throw new InvalidLineError("the relay is stopping, and has not sent this message");
    const host = this.#hosts.get(printLogical(client));
    if (host === undefined)
      throw new InvalidLineError(`this relay's certificate does not permit ${printLogical(client)}`);
    const relayed: RelayedMessage = { ...message };
    this.#message = relayed;
    host.request(0);
    this.#message = undefined;
    if (relayed.problem !== undefined) throw new InvalidLineError(relayed.problem);
  }
}
