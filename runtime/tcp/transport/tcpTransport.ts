/** Connects one process incarnation to the other processes, with one link for each peer. */
import { randomUUID } from "node:crypto";
import { setTimeout as elapse } from "node:timers/promises";
import type { Placement } from "../cluster/clusterFile.ts";
import type { SiblingReport } from "../cluster/agreement.ts";
import { conflictOf, findConflicts, partyOf, type VersionConflict } from "../cluster/compatibility.ts";
import type { Deployment } from "../../system/deployment.ts";
import type { DeployedInstance, LogicalAddress } from "../../wire/address.ts";
import type { Message } from "../../wire/message.ts";
import { withDeadline } from "../../system/lifetime.ts";
import { dial, type Connection, CONNECTION_PROBLEMS } from "./connection.ts";
import {
  readHello,
  refuse,
  RefusedError,
  type Hello,
  Handshake,
  type HandshakeOptions,
  SEE_DIFF,
  numbersOf,
  hasInstances,
} from "./handshake.ts";
import { Link, TICK_MILLISECONDS, type LinkOwner, type PeerCounters } from "./link.ts";
import { reportAbsentClient, type Backlog, type Transport, type TransportCounters } from "../../wire/transport.ts";
import type { Reset } from "../../wire/reset.ts";
import { type Log, rateLimited } from "../../wire/log.ts";
import { FEW_DESCRIPTORS, hasFreeDescriptors, RESERVE } from "./freeDescriptors.ts";
import { FlowControl, type FlowOptions } from "./flowControl.ts";
import { type Arrival, MessageList } from "../../wire/arrival.ts";
import { numberingOf } from "../../batches/numbering.ts";
import type { Peer } from "../../batches/peerAddresses.ts";

/** Connects the transport to the restart agreement. */
export interface Siblings {
  report(): SiblingReport;
  /** Receives each report of a sibling, or null when its connection has closed. */
  onReport(sibling: string, report: SiblingReport | null): void;
  runsWith(sibling: string): boolean;
  /** Called when messages of a sibling are lost although both run. No channel survives that, so the node must restart. */
  onGap(sibling: string): void;
  /** Called after each status of a sibling, and when its connection has closed. */
  onLink(link: Link): void;
}

export interface TcpTransportOptions
  extends
    HandshakeOptions,
    Pick<FlowOptions, "wake" | "maxQueueBytes">,
    Pick<LinkOwner, "nodeClock" | "isApplication"> {
  /** `peer` is undefined for messages from this process. */
  readonly receive: (arrival: Arrival, peer?: Peer) => void;
  /** Without it, siblings exchange messages as soon as both serve. */
  readonly siblings?: Siblings | undefined;
  /** Receives the answer of a dialled process, before it is checked. */
  readonly onHello?: ((dialled: string, hello: Hello) => void) | undefined;
  /** Called when a message is not sent, because its receiver's version cannot take it or its queue is full. */
  readonly onRefused?: ((message: Message, reason: string) => void) | undefined;
  /** Called when a message of a local client has received credit. */
  readonly onAdmitted?: ((message: Message) => void) | undefined;
  /** Called when a link's connection, credit or progress may have changed. */
  readonly onChange?: (() => void) | undefined;
  readonly onReset?: ((reset: Reset) => void) | undefined;
  /** Called when messages between this process and a node have arrived, and were not handled. */
  readonly onDropped?: ((node: LogicalAddress) => void) | undefined;
}

/** A server process that this one exchanges messages with. */
export interface Neighbour {
  placement: Placement;
  readonly link: Link;
  /** The reason why the latest attempt to connect failed. Undefined after a success. */
  problem: Error | undefined;
  /** Ends the dialling. */
  dialling: AbortController;
}

const REDIAL_MILLISECONDS = { least: 20, most: 1000 } as const;
/** The link of a client that does not reconnect is discarded after thirty seconds. */
const CLIENT_TICKS = 120;

/** Names a peer in the metrics. Clients come and go, so they share one name. */
export function labelOfPeer({ kind, name }: Peer): string {
  return kind === "client" ? "clients" : name;
}

export class TcpTransport implements Transport {
  readonly counters: TransportCounters = { dropped: 0, messages: 0, writes: 0 };
  /** By {@link labelOfPeer}, for all peers that have had a link. */
  readonly peerCounters = new Map<string, PeerCounters>();
  readonly flow: FlowControl;
  /** The number of clients that were cut off for reading too slowly. */
  slowClients = 0;
  readonly #handshake: Handshake;
  readonly #options: TcpTransportOptions;
  readonly #owner: LinkOwner;
  readonly #log: Log;
  readonly #neighbours = new Map<string, Neighbour>();
  readonly #links = new Set<Link>();
  /** The links to servers, by instance number. */
  #routes: (Link | undefined)[] = [];
  /** The links to clients, by role and id. */
  readonly #clients = new Map<string, Map<string, Link>>();
  /** The conflicts that have cost a message. An upgrade would otherwise fill the log. */
  readonly #reported = new WeakSet<VersionConflict>();
  readonly #ticker = setInterval(() => this.#tick(), TICK_MILLISECONDS);
  #isClosed = false;
  /** Counts the calls of {@link send}. */
  #sends = 0;

  constructor(options: TcpTransportOptions) {
    const { deployment, instances, siblings, wake } = options;
    this.#options = options;
    this.#log = rateLimited(options.log, CONNECTION_PROBLEMS);
    const isClient = instances.some(({ role }) => deployment.roles.get(role)?.external === true);
    this.#handshake = new Handshake(options, isClient);
    this.flow = new FlowControl({ ...options, isClient, report: () => siblings?.report() }, this.#links);
    this.#owner = {
      numbering: numberingOf(deployment, instances),
      counters: this.counters,
      log: this.#log,
      isClient,
      maxQueueBytes: this.flow.budget.limit,
      isApplication: options.isApplication,
      slowdown: options.slowdown,
      nodeClock: options.nodeClock,
      countersOf: (peer) => this.peerCounters.getOrInsert(labelOfPeer(peer), { dropped: 0, retransmittedBytes: 0 }),
      runsWith: (sibling) => siblings?.runsWith(sibling) ?? true,
      receive: (arrival, peer) => this.#deliver(arrival, peer),
      onAdmitted: options.onAdmitted,
      onRefused: options.onRefused,
      onDropped: ({ instances: [first] }) => first && options.onDropped?.({ role: first.role, id: first.id }),
      onGap: ({ kind, name }) => (kind === "sibling" ? siblings?.onGap(name) : undefined),
      onWork: (link) => this.flow.noteWork(link),
      onArrival: (link) => this.flow.noteArrival(link),
      onStatus: (link, { report }) => {
        this.flow.noteWork(link);
        if (link.peer.kind === "sibling") siblings?.onLink(link);
        if (link.peer.kind === "sibling" && report !== undefined) siblings?.onReport(link.peer.name, report);
        wake();
        options.onChange?.();
      },
      onDisconnected: (link, reason) => {
        if (this.#isClosed) return;
        const { name, kind } = link.peer;
        if (kind === "server") link.conflicts = []; // it may return in another version
        if (reason !== undefined) this.#log(`The connection to ${name} is closed: ${reason}.`);
        if (kind === "sibling") siblings?.onLink(link);
        if (kind === "sibling") siblings?.onReport(name, null);
        if (kind === "client" && link.hasLeft) this.#remove(link, "has left");
        options.onChange?.();
      },
    };
  }

  /** The links to servers and clients. */
  get links(): ReadonlySet<Link> {
    return this.#links;
  }

  isDisconnected(instance: DeployedInstance): boolean {
    const link = this.#linkTo(instance);
    return link?.isConnected === false || link?.status?.report?.isStalled === true;
  }

  wouldHold(message: Message): boolean {
    return this.#linkTo(message.destination)?.mustWait(message) === true;
  }

  get neighbours(): readonly Readonly<Neighbour>[] {
    return [...this.#neighbours.values()];
  }

  /**
   * Sets the server processes, and keeps connecting to those that the protocol can exchange messages with. Of two
   * servers, the one whose name sorts first dials. Clients always dial. Links to unchanged processes are unaffected.
   */
  place(placements: readonly Placement[]): void {
    const { name: self, deployment, instances } = this.#options;
    const wanted = placements.filter((peer) => peer.name !== self && mayTalk(deployment, instances, peer.instances));
    const unsent: (readonly Message[])[] = [];
    for (const [name, { placement, link, dialling }] of this.#neighbours) {
      if (wanted.some((peer) => peer.name === name && hasInstances(placement, numbersOf(peer)))) continue;
      dialling.abort();
      this.#neighbours.delete(name);
      unsent.push(link.withdrawAll());
      this.#remove(link, "hosts other instances now");
    }
    this.#routes = [];
    for (const placement of wanted) {
      const known = this.#neighbours.get(placement.name);
      const neighbour = known ?? this.#addNeighbour(placement);
      for (const { number } of placement.instances) this.#routes[number] = neighbour.link;
      if (known !== undefined && JSON.stringify(known.placement.address) === JSON.stringify(placement.address))
        continue;
      neighbour.dialling.abort();
      [neighbour.placement, neighbour.dialling] = [placement, new AbortController()];
      if (this.#handshake.dials(placement.name)) void this.#keepDialling(neighbour);
    }
    this.send(unsent.flat().filter(({ destination }) => this.#linkTo(destination) !== undefined));
  }

  /**
   * Continues the handshake of an incoming connection, after its greeting.
   *
   * @throws Error when the peer is refused.
   */
  async accept(connection: Connection): Promise<void> {
    const hello = await readHello(connection);
    if (this.#isClosed) connection.close("this incarnation has ended");
    if (!connection.isOpen) return;
    const link =
      hello.clients.length > 0
        ? this.#linkOfClient(connection, hello)
        : this.#handshake.admitServer(connection, hello, this.#neighbours.get(hello.name));
    // The new token reaches the peer in this handshake, so both ends begin empty streams.
    if (this.#bind(link, hello)) link.token = randomUUID();
    this.#handshake.introduce(connection, link);
    this.#attach(link, connection);
  }

  send(messages: readonly Message[]): void {
    const send = ++this.#sends;
    const used: Link[] = [];
    const local: Message[] = [];
    for (const given of messages) {
      const message = given.ask === undefined ? given : withDeadline(this.#options.deployment, given);
      const link = this.#linkTo(message.destination);
      if (link !== undefined) {
        if (link.latestSend !== send) used.push(link);
        link.latestSend = send;
        this.#sendOn(link, message);
      } else if (this.#owner.numbering.local.has(message.destination.number)) local.push(message);
      else {
        this.counters.dropped++;
        reportAbsentClient(message, this.#log);
      }
    }
    for (const link of used) this.flow.noteWork(link);
    if (local.length > 0) this.#deliver(new MessageList(local));
  }

  /** Removes a message of a local client that still waits for credit. Returns false if it does not. */
  withdraw(message: Message): boolean {
    return this.#linkTo(message.destination)?.withdraw(message) ?? false;
  }

  reject({ role, id }: LogicalAddress, rejection: string): void {
    // A server takes no rejection, so a client that drops a message tells its own application.
    if (this.#owner.isClient) return this.#options.onDropped?.({ role, id });
    const instance = this.#options.deployment.roles.get(role)?.instances.get(id)?.[0]?.[0];
    const link = this.#clients.get(role)?.get(id) ?? (instance && this.#linkTo(instance));
    link?.reject(rejection);
  }

  postpones(arrival: Arrival, backlog: Backlog): boolean {
    return !this.#owner.isClient && this.flow.budget.postpones(arrival, backlog);
  }

  resume(handle: (message: Message) => void, backlog: Backlog): void {
    if (this.flow.budget.hasPostponed && this.flow.budget.resume(handle, backlog)) this.#options.wake();
  }

  flush(backlog: Backlog): void {
    this.flow.endTurn(backlog);
  }

  async close(): Promise<void> {
    this.#stop();
    await Promise.all([...this.#links].map((link) => link.end()));
  }

  /** Closes every connection at once. Nothing that is queued or sent later leaves the process. */
  abort(): void {
    this.#stop();
    for (const link of this.#links) link.disconnect();
  }

  #stop(): void {
    this.#isClosed = true;
    clearInterval(this.#ticker);
    this.flow.close();
    for (const { dialling } of this.#neighbours.values()) dialling.abort();
  }

  #sendOn(link: Link, message: Message): void {
    const conflict = link.conflicts.length === 0 ? undefined : conflictOf(link.conflicts, message);
    if (conflict === undefined) return link.send(message);
    const reason = conflict.reason + SEE_DIFF;
    if (this.#owner.isClient) return this.#options.onRefused?.(message, reason);
    this.counters.dropped++;
    if (!this.#reported.has(conflict)) this.#log(`${message.handler} is not sent to ${link.peer.name}: ${reason}`);
    this.#reported.add(conflict);
  }

  #linkTo({ number, role, id }: DeployedInstance): Link | undefined {
    const isServer = number >= 0 && number < this.#owner.numbering.instances;
    return isServer ? this.#routes[number] : this.#clients.get(role)?.get(id);
  }

  #deliver(arrival: Arrival, peer?: Peer): void {
    this.flow.deliveries += arrival.size;
    this.#options.receive(arrival, peer);
  }

  #tick(): void {
    this.flow.tick((link) => {
      this.slowClients++;
      this.#remove(link, `reads too slowly, and is cut off with ${String(link.queuedBytes)} bytes queued`);
    });
    for (const link of this.#links)
      if (link.peer.kind === "client" && link.silentTicks > CLIENT_TICKS) this.#remove(link, "has not reconnected");
    this.#options.onChange?.();
  }

  #addNeighbour(placement: Placement): Neighbour {
    const { name, instances } = placement;
    const isSibling = instances.some(({ node }) => this.#options.instances.some((own) => own.node === node));
    const link = new Link({ name, instances, kind: isSibling ? "sibling" : "server" }, this.#owner);
    const neighbour = { placement, link, problem: undefined, dialling: new AbortController() };
    this.#neighbours.set(name, neighbour);
    this.#links.add(link);
    return neighbour;
  }

  #remove(link: Link, reason: string): void {
    if (!this.#links.delete(link)) return;
    link.disconnect();
    this.#reset(link, reason, link.peer.kind === "client" ? "disconnected" : "restarted");
    if (link.peer.kind !== "client") return;
    this.flow.clientLinks--;
    for (const { role, id } of link.peer.instances) this.#clients.get(role)?.delete(id);
  }

  #reset(link: Link, text: string, reason: Reset["reason"]): void {
    link.reset(text);
    this.flow.noteWork(link);
    const unsent = new Set(link.unsent.map(({ ask }) => ask?.id));
    this.#options.onReset?.({ instances: link.peer.instances, reason, unsent });
  }

  async #keepDialling(neighbour: Neighbour): Promise<void> {
    const { link, placement, dialling } = neighbour;
    const { security, onHello } = this.#options;
    const { signal } = dialling;
    const isStopped = (): boolean => signal.aborted || this.#isClosed;
    if (placement.address === undefined) return;
    for (let pause: number = REDIAL_MILLISECONDS.least; !isStopped();) {
      try {
        const { closed } = await dial(placement.address, security, signal, async (connection) => {
          const hello = await this.#handshake.open(connection, neighbour);
          if (!isStopped()) onHello?.(placement.name, hello);
          this.#handshake.requireDialled(placement, hello);
          if (isStopped()) throw new Error("this incarnation has ended");
          this.#bind(this.#handshake.admitServer(connection, hello, neighbour), hello);
          this.#attach(link, connection);
          return connection;
        });
        [neighbour.problem, pause] = [undefined, REDIAL_MILLISECONDS.least];
        await closed;
      } catch (caught) {
        const error = caught as Error;
        if (isStopped()) return;
        if (error.message !== neighbour.problem?.message) {
          const level = error instanceof RefusedError ? undefined : "info";
          this.#log(`Cannot connect to ${placement.name}: ${error.message}. Retrying.`, level);
        }
        [neighbour.problem, pause] = [error, Math.min(2 * pause, REDIAL_MILLISECONDS.most)];
        this.#options.onChange?.();
      }
      await elapse(pause * (0.5 + Math.random() / 2), undefined, { signal }).catch(() => undefined);
    }
  }

  #linkOfClient(connection: Connection, hello: Hello): Link {
    const { clients, token } = hello;
    const peer = this.#handshake.admitClient(connection, hello);
    const others = new Set(clients.flatMap(({ role, id }) => this.#clients.get(role)?.get(id) ?? []));
    for (const other of others) {
      if (other.peerToken === token) return other;
      // Two live processes with one id would otherwise take the link from each other in turn.
      if (other.isConnected) refuse(connection, `${other.peer.name} is already connected with the same id`);
    }
    if (!hasFreeDescriptors(RESERVE.client)) refuse(connection, FEW_DESCRIPTORS);
    for (const other of others) this.#remove(other, "has restarted");
    const link = new Link(peer, this.#owner);
    for (const { role, id } of clients) this.#clients.getOrInsert(role, new Map()).set(id, link);
    this.#links.add(link);
    this.flow.clientLinks++;
    return link;
  }

  /** Binds a link to the peer's end. Returns true if it was bound to an earlier one, whose streams are discarded. */
  #bind(link: Link, { token, incarnation, contract }: Hello): boolean {
    const isReplaced = link.peerToken !== undefined && link.peerToken !== token;
    link.disconnect();
    if (isReplaced && this.#owner.isClient && incarnation === link.incarnation) {
      this.#log(`${link.peer.name} had cut this client off for being slow or absent, so messages from it are lost.`);
      this.#reset(link, "has discarded the link", "disconnected");
    } else if (isReplaced) this.#reset(link, "has restarted", "restarted");
    [link.peerToken, link.incarnation] = [token, incarnation];
    link.streams.addresses.numberHandlers(contract.handlers);
    const own = partyOf(this.#options.contract, this.#options.instances);
    link.conflicts = findConflicts(own, partyOf(contract, link.peer.instances));
    if (link.conflicts.length > 0) this.send(link.withdrawAll());
    return isReplaced;
  }

  #attach(link: Link, connection: Connection): void {
    link.attach(connection);
    this.flow.flushLink(link, true);
  }
}

/** Tests whether two processes are siblings, or the schema lets a role of one send to a role of the other. */
function mayTalk(
  { roles }: Deployment,
  ours: readonly DeployedInstance[],
  theirs: readonly DeployedInstance[],
): boolean {
  const sends = (from: string, to: string): boolean =>
    [...(roles.get(to)?.handlers.values() ?? [])].some(
      ({ internal, input }) => !internal && input?.findSenderProblem(from) === undefined,
    );
  if (ours.some(({ node }) => theirs.some((other) => other.node === node))) return true;
  const others = [...new Set(theirs.map(({ role }) => role))];
  return [...new Set(ours.map(({ role }) => role))].some((a) => others.some((b) => sends(a, b) || sends(b, a)));
}
