/** Connects one process incarnation to the other processes, with one link for each peer. */
import { randomUUID } from "node:crypto";
import { setMaxListeners } from "node:events";
import { setTimeout as elapse } from "node:timers/promises";
import type { Placement } from "../cluster/clusterFile.ts";
import { findSiblingDifference, keyedValues } from "../cluster/siblings.ts";
import type { StartingValue } from "../../kernel/constants/digests.ts";
import type { Report } from "../cluster/agreement.ts";
import {
  conflictOf,
  findConflicts,
  findIncompatibility,
  findLayoutDifference,
  partyOf,
} from "../cluster/compatibility.ts";
import type { Topology } from "../cluster/topology.ts";
import type { Contract } from "../cluster/contract.ts";
import type { Testimony } from "../cluster/history.ts";
import type { Deployment } from "../../kernel/system/deployment.ts";
import { printLogical, type DeployedInstance, type LogicalAddress } from "../../kernel/wire/address.ts";
import type { Outgoing } from "../../kernel/wire/message.ts";
import type { Acknowledgement } from "../../kernel/wire/stamp.ts";
import { Admission } from "./admission.ts";
import { withDeadline } from "../../kernel/host/openRequests.ts";
import { ComparisonLimit } from "./comparisonLimit.ts";
import { Budget } from "./budget.ts";
import type { Draining } from "./control.ts";
import { dial, rateLimited, type Connection, type Security } from "./connection.ts";
import { greetingOf, readGreeting, readHello, refuse, RefusedError, type Hello } from "./handshake.ts";
import { Link, MAX_QUEUE_BYTES, TICK_MILLISECONDS, type LinkOwner, type Streams } from "./link.ts";
import { findClient, numberingOf, type Peer } from "./linkCodec.ts";
import { identityOf, permitsClient } from "./security.ts";
import {
  deliveryOf,
  reportAbsentClient,
  type Backlog,
  type ChannelEvents,
  type Delivery,
  type Log,
  type Reset,
  type Transport,
  type TransportCounters,
} from "../../kernel/wire/transport.ts";

/** What a process presents in every handshake. */
export interface Endpoint extends Pick<LinkOwner, "slowdown"> {
  readonly deployment: Deployment;
  /** The cluster's id. */
  readonly cluster: string;
  readonly contract: Contract;
  readonly security: Security;
  readonly name: string;
  /** The instances that this process hosts. */
  readonly instances: readonly DeployedInstance[];
  readonly log: Log;
}

/** Connects the transport to the restart agreement. */
export interface Siblings {
  report(): Report;
  /** Receives each report of a sibling, or null when its connection has closed. */
  onReport(sibling: string, report: Report | null): void;
  runsWith(sibling: string): boolean;
  /** Called after each status of a sibling, and when its connection has closed. */
  onLink?(link: Link): void;
}

/** Connects the transport to the record of which incarnations have met. */
export interface Witness {
  testify(peer: string): Testimony;
  /** Returns the reason why one of the two directories is an old copy, or else remembers the peer's incarnation. */
  hear(peer: string, testimony: Testimony): string | undefined;
}

export interface TcpTransportOptions extends Endpoint, Pick<LinkOwner, "nodeClock"> {
  readonly witness?: Witness | undefined;
  readonly incarnation: number;
  /** `peer` is undefined for a message from this process. */
  readonly receive: (delivery: Delivery, peer?: Peer) => void;
  /** Schedules a turn, at whose end {@link TcpTransport.flush} is called. */
  readonly wake: () => void;
  /** Required if the system has stateful channels. */
  readonly events?: ChannelEvents | undefined;
  /** Without it, siblings exchange messages as soon as both serve. */
  readonly siblings?: Siblings | undefined;
  /** A sibling with other values is refused. */
  readonly startingValues?: readonly StartingValue[] | undefined;
  /** Returns the topology that a server tells its clients. */
  readonly topology?: (() => Topology) | undefined;
  /** Receives the answer of a dialled process, before it is checked. */
  readonly onHello?: ((dialled: string, hello: Hello) => void) | undefined;
  /** Called when a message is not sent, because its receiver's version cannot take it. */
  readonly onRefused?: ((message: Outgoing, reason: string) => void) | undefined;
  /** Called when a message of a local client has received credit. */
  readonly onAdmitted?: ((message: Outgoing) => void) | undefined;
  /** Called when a link's connection, credit or progress may have changed. */
  readonly onChange?: (() => void) | undefined;
  readonly onReset?: ((reset: Reset) => void) | undefined;
  /** The budget for queued input and output. @defaultValue 64 MiB */
  readonly maxQueueBytes?: number | undefined;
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

/** A read whose messages are in the mailbox. */
interface Arrival {
  readonly link: Link;
  readonly streams: Streams;
  readonly offset: number;
  readonly messages: number;
  /** The number of deliveries that the process had received, including those of this read. */
  readonly deliveries: number;
  readonly time: number;
}

const SEE_DIFF = "; riven cluster diff compares two versions";
const REDIAL_MILLISECONDS = { least: 20, most: 1000 } as const;
/** The link of a client that does not reconnect is discarded after thirty seconds. */
const CLIENT_TICKS = 120;
/** The interval at which an overloaded process that has become idle checks whether the overload has ended. */
const RECHECK_MILLISECONDS = 5;
/** Fewer messages at fences are routine, and a relay that paused for them would add latency. */
const MAX_FENCED_BYTES = 16 * 1024 * 1024;

export class TcpTransport implements Transport {
  readonly counters: TransportCounters = { dropped: 0, messages: 0, writes: 0 };
  readonly admission = new Admission();
  readonly budget: Budget;
  /** The number of clients that were cut off for reading too slowly. */
  slowClients = 0;
  /** The time that the messages of the latest turn waited, in milliseconds. */
  delay = 0;
  readonly #comparisons = new ComparisonLimit();
  readonly #options: TcpTransportOptions;
  readonly #owner: LinkOwner;
  readonly #log: Log;
  readonly #neighbours = new Map<string, Neighbour>();
  readonly #links = new Set<Link>();
  /** The links that the end of this turn visits, and those that exert pressure. A tick visits all. */
  #working: Link[] = [];
  readonly #pressing = new Set<Link>();
  #draining: Draining | undefined;
  /** The links to servers, by instance number. */
  #routes: (Link | undefined)[] = [];
  /** The links to clients, by role and id. */
  readonly #clients = new Map<string, Map<string, Link>>();
  #clientLinks = 0;
  readonly #arrivals: Arrival[] = [];
  #deliveries = 0;
  #held = 0;
  readonly #ticker = setInterval(() => this.#tick(), TICK_MILLISECONDS);
  #recheck: NodeJS.Timeout | undefined;
  #phase: "waiting" | "serving" | "closed" = "waiting";
  #isSuspended = false;

  constructor(options: TcpTransportOptions) {
    const { deployment, instances, siblings, wake } = options;
    this.#options = options;
    this.#log = rateLimited(options.log);
    this.budget = new Budget(options.maxQueueBytes ?? MAX_QUEUE_BYTES);
    this.#owner = {
      numbering: numberingOf(deployment, instances),
      counters: this.counters,
      log: this.#log,
      isClient: instances.some(({ role }) => deployment.roles.get(role)?.external === true),
      maxQueueBytes: this.budget.limit,
      slowdown: options.slowdown,
      nodeClock: options.nodeClock,
      runsWith: (sibling) => siblings?.runsWith(sibling) ?? true,
      receive: (delivery, peer) => this.#deliver(delivery, peer),
      onAcknowledgement: (acknowledgement) => options.events?.onAcknowledgement(acknowledgement),
      onAdmitted: options.onAdmitted,
      onWork: (link) => this.#noteWork(link),
      onArrival: (link) => {
        const { streams } = link;
        this.#noteWork(link);
        const { received: offset, receivedMessages: messages } = streams;
        this.#arrivals.push({ link, streams, offset, messages, deliveries: this.#deliveries, time: performance.now() });
        wake();
      },
      onStatus: (link, { report }) => {
        this.#noteWork(link);
        if (link.peer.kind === "sibling") siblings?.onLink?.(link);
        if (link.peer.kind === "sibling" && report !== undefined) siblings?.onReport(link.peer.name, report);
        wake();
        options.onChange?.();
      },
      onDisconnected: (link, reason) => {
        if (this.#phase === "closed") return;
        const { name, kind } = link.peer;
        if (kind === "server") link.conflicts = []; // it may return in another version
        if (reason !== undefined) this.#log(`The connection to ${name} is closed: ${reason}.`);
        if (kind === "sibling") siblings?.onLink?.(link);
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

  /** True while messages of local clients wait for credit from a process that makes progress, or many at fences. */
  get awaitsCredit(): boolean {
    return this.#held > MAX_FENCED_BYTES || [...this.#links].some((link) => link.awaitsCredit && link.makesProgress);
  }

  isDisconnected(instance: DeployedInstance): boolean {
    const link = this.#linkTo(instance);
    return link?.isConnected === false || link?.status?.report?.isStalled === true;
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
    const wanted = placements.filter((one) => one.name !== self && mayTalk(deployment, instances, one.instances));
    const unsent: (readonly Outgoing[])[] = [];
    for (const [name, { placement, link, dialling }] of this.#neighbours) {
      if (wanted.some((one) => one.name === name && hasInstances(placement, numbersOf(one)))) continue;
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
      if (this.#dials(placement.name)) void this.#keepDialling(neighbour);
    }
    this.send(unsent.flat().filter(({ destination }) => this.#linkTo(destination) !== undefined));
  }

  /** Begins to accept messages. */
  serve(): void {
    if (this.#phase === "waiting") this.#phase = "serving";
    this.announce();
  }

  /** Tells the peers to keep their messages, or to send them again. */
  suspend(isSuspended: boolean): void {
    this.#isSuspended = isSuspended;
    this.announce();
  }

  /** Tells the peers to keep their new requests or, with undefined, to send them again. */
  drain(draining: Draining | undefined): void {
    if (JSON.stringify(draining) === JSON.stringify(this.#draining)) return;
    this.#draining = draining;
    this.announce();
  }

  /** Sends the current status on every link. */
  announce(): void {
    for (const link of this.#links) this.#flushLink(link, true);
  }

  /**
   * Continues the handshake of an incoming connection, after its greeting.
   *
   * @throws Error when the peer is refused.
   */
  async accept(connection: Connection): Promise<void> {
    const hello = await readHello(connection);
    if (this.#phase === "closed") connection.close("this incarnation has ended");
    if (!connection.isOpen) return;
    const link = hello.clients.length > 0 ? this.#admitClient(connection, hello) : this.#admitServer(connection, hello);
    // The new token reaches the peer in this handshake, so both ends begin empty streams.
    if (this.#bind(link, hello)) link.token = randomUUID();
    connection.writeJson(greetingOf(this.#options.cluster), this.#helloFor(link, connection));
    this.#attach(link, connection);
  }

  send(messages: readonly Outgoing[]): void {
    for (const given of messages) {
      const message = withDeadline(this.#options.deployment, given);
      const { destination } = message;
      const link = this.#linkTo(destination);
      if (link !== undefined) this.#sendOn(link, message);
      else if (this.#owner.numbering.local.has(destination.number)) this.#deliver(deliveryOf(message));
      else {
        this.counters.dropped++;
        reportAbsentClient(message, this.#log);
      }
    }
  }

  /** Removes a message of a local client that still waits for credit. Returns false if it does not. */
  withdraw(message: Outgoing): boolean {
    return this.#linkTo(message.destination)?.withdraw(message) ?? false;
  }

  acknowledge(acknowledgement: Acknowledgement): void {
    const link = this.#routes[acknowledgement.sender];
    if (link === undefined) this.#options.events?.onAcknowledgement(acknowledgement);
    else link.acknowledge(acknowledgement);
  }

  reject({ role, id }: LogicalAddress, rejection: string): void {
    this.#clients.get(role)?.get(id)?.reject(rejection);
  }

  postpones(delivery: Delivery, backlog: Backlog): boolean {
    return !this.#owner.isClient && this.budget.postpones(delivery, backlog.held);
  }

  resume(handle: (delivery: Delivery) => void, backlog: Backlog): void {
    if (this.budget.hasPostponed && this.budget.resume(handle, () => backlog.held)) this.#options.wake();
  }

  flush({ depth, held }: Backlog): void {
    const arrivals = this.#arrivals;
    this.delay = arrivals[0] === undefined ? 0 : performance.now() - arrivals[0].time;
    let handled = 0;
    for (const arrival of arrivals) {
      if (arrival.deliveries > this.#deliveries - depth) break;
      if (this.budget.hasPostponed) this.budget.afterPostponed(arrival.streams, () => this.#noteHandled(arrival));
      else this.#noteHandled(arrival);
      handled++;
    }
    arrivals.splice(0, handled);
    this.#held = held;
    const working = this.#working;
    this.#working = [];
    for (const link of working) link.hasWork = false;
    const concernsAll = this.#updateAdmission(working);
    for (const link of concernsAll ? this.#links : working) this.#flushLink(link, false);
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
    this.#phase = "closed";
    clearInterval(this.#ticker);
    clearTimeout(this.#recheck);
    for (const { dialling } of this.#neighbours.values()) dialling.abort();
  }

  #sendOn(link: Link, message: Outgoing): void {
    const conflict = link.conflicts.length === 0 ? undefined : conflictOf(link.conflicts, message);
    if (conflict === undefined) link.send(message);
    else this.#options.onRefused?.(message, conflict.reason + SEE_DIFF);
  }

  #linkTo({ number, role, id }: DeployedInstance): Link | undefined {
    const isServer = number >= 0 && number < this.#owner.numbering.instances;
    return isServer ? this.#routes[number] : this.#clients.get(role)?.get(id);
  }

  #deliver(delivery: Delivery, peer?: Peer): void {
    this.#deliveries++;
    this.#options.receive(delivery, peer);
  }

  #noteWork(link: Link): void {
    this.budget.charge(link);
    if (!link.hasWork) this.#working.push(link);
    link.hasWork = true;
  }

  #noteHandled({ link, streams, offset, messages }: Arrival): void {
    streams.handled = offset;
    streams.handledMessages = messages;
    this.#noteWork(link);
  }

  /** Returns true if the credit or the pressure of other links than `changed` may have changed too. */
  #updateAdmission(changed: Iterable<Link>): boolean {
    if (this.#owner.isClient || this.#phase === "closed") return false;
    for (const link of changed) {
      if (link.pressure > 0) this.#pressing.add(link);
      else if (this.#pressing.size > 0) this.#pressing.delete(link);
    }
    const delay = this.delay / (this.#options.slowdown ?? 1);
    const hasChanged = this.admission.update(delay, this.budget.isExceededWith(this.#held), this.#pressing);
    if (this.admission.isOverloaded) this.#recheckSoon();
    return hasChanged;
  }

  #recheckSoon(): void {
    this.#recheck ??= setTimeout(() => {
      this.#recheck = undefined;
      this.#options.wake();
    }, RECHECK_MILLISECONDS);
  }

  #flushLink(link: Link, isDue: boolean): void {
    const { streams, peer } = link;
    const isClient = peer.kind === "client";
    if (isClient && this.#phase === "serving") {
      const share = this.admission.share(this.#clientLinks);
      // Topping up only half-spent credit keeps statuses rare.
      if (streams.granted - streams.handledMessages < share / 2) streams.granted = streams.handledMessages + share;
    }
    const credit = streams.granted;
    const pressure = !isClient && link.isUpstream ? this.admission.pressureFor(link) : 0;
    if (!isDue && !link.isStatusUrgent(credit, pressure)) {
      link.flush(undefined);
      return;
    }
    const { received, handled } = streams;
    const report = peer.kind === "sibling" ? this.#options.siblings?.report() : undefined;
    const serving = this.#phase !== "waiting" && !this.#isSuspended;
    const room = isClient ? this.budget.roomFor(this.#clientLinks) : undefined;
    const flow = { credit, room, pressure, drain: this.#draining, heedsDrain: link.heedsDrain };
    link.flush({ kind: "status", received, handled, serving, ...flow, report });
  }

  #tick(): void {
    const due = new Set([...this.#links].filter((link) => link.tick()));
    for (const link of this.#links) this.budget.charge(link);
    for (const link of this.budget.takeSlowest(this.#links)) {
      this.slowClients++;
      this.#remove(link, `reads too slowly, and is cut off with ${String(link.queuedBytes)} bytes queued`);
    }
    if (this.budget.hasPostponed) this.#options.wake();
    this.admission.tick();
    this.#updateAdmission(this.#links);
    for (const link of this.#links) {
      this.#flushLink(link, due.has(link));
      if (link.peer.kind === "client" && link.silentTicks > CLIENT_TICKS) this.#remove(link, "has not reconnected");
    }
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
    this.#clientLinks--;
    for (const { role, id } of link.peer.instances) this.#clients.get(role)?.delete(id);
  }

  #reset(link: Link, text: string, reason: Reset["reason"]): void {
    link.reset(text);
    this.#noteWork(link);
    const unsent = new Set(link.unsent.map(({ ask }) => ask?.id));
    this.#options.onReset?.({ instances: link.peer.instances, reason, unsent });
  }

  #dials(name: string): boolean {
    return this.#owner.isClient || this.#options.name < name;
  }

  async #keepDialling(neighbour: Neighbour): Promise<void> {
    const { link, placement, dialling } = neighbour;
    const { cluster, security, onHello } = this.#options;
    const { signal } = dialling;
    const isStopped = (): boolean => signal.aborted || this.#phase === "closed";
    setMaxListeners(0, signal);
    if (placement.address === undefined) return;
    for (let pause: number = REDIAL_MILLISECONDS.least; !isStopped();) {
      try {
        const { closed } = await dial(placement.address, security, signal, async (connection) => {
          requireNodes(connection, placement);
          connection.writeJson(greetingOf(cluster), this.#helloFor(link, connection));
          await readGreeting(connection, cluster);
          const hello = await readHello(connection);
          if (!isStopped()) onHello?.(placement.name, hello);
          const difference = findLayoutDifference(this.#options.contract, hello.contract);
          if (difference !== undefined) throw new RefusedError(difference + SEE_DIFF);
          if (hello.name !== placement.name) throw new RefusedError(`the process at its address is ${hello.name}`);
          if (isStopped()) throw new Error("this incarnation has ended");
          this.#bind(this.#admitServer(connection, hello), hello);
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

  #helloFor({ token, peer }: Pick<Link, "token" | "peer">, connection: Connection): Hello {
    const { name, incarnation, witness, instances, contract, startingValues = [] } = this.#options;
    const [servers, clients] = this.#owner.isClient ? [[], instances] : [instances, []];
    const addresses = clients.map(({ role, id }) => ({ role, id }));
    return {
      name,
      incarnation,
      testimony: peer.kind === "client" ? undefined : witness?.testify(peer.name),
      token,
      instances: numbersOf({ instances: servers }),
      clients: addresses,
      contract,
      topology: peer.kind === "client" ? this.#options.topology?.() : undefined,
      startingValues: peer.kind === "sibling" ? keyedValues(startingValues, connection.secret) : undefined,
    };
  }

  #admitServer(connection: Connection, hello: Hello): Link {
    const { name, incarnation, testimony, instances } = hello;
    const neighbour = this.#neighbours.get(name);
    if (neighbour === undefined) return refuse(connection, `the two cluster files differ about ${name}`);
    const { link, placement } = neighbour;
    requireNodes(connection, placement);
    const incompatibility = this.#findIncompatibility(connection, link.peer, hello);
    if (incompatibility !== undefined) refuse(connection, incompatibility);
    if (!hasInstances(placement, instances)) refuse(connection, `the two cluster files differ about ${name}`);
    if (link.peer.kind === "sibling") this.#requireSameNode(connection, hello);
    const problem = testimony && this.#options.witness?.hear(name, testimony);
    if (problem !== undefined) {
      // A peer that has dialled draws the same conclusion from this process's testimony.
      if (!this.#dials(name)) connection.writeJson(greetingOf(this.#options.cluster), this.#helloFor(link, connection));
      throw new RefusedError(problem);
    }
    // A client may outlive a restore of the whole cluster.
    if (incarnation < link.incarnation && !this.#owner.isClient) {
      refuse(
        connection,
        `${name} does not remember its incarnation ${String(link.incarnation)}, so its data directory is an old copy`,
      );
    }
    return link;
  }

  #findIncompatibility({ identities }: Connection, peer: Peer, { contract }: Hello): string | undefined {
    const own = partyOf(this.#options.contract, this.#options.instances);
    const other = partyOf(contract, peer.kind === "sibling" ? [] : peer.instances);
    const problem = this.#comparisons.run(String(identities), () => findIncompatibility(own, other));
    return problem && problem + SEE_DIFF;
  }

  #requireSameNode(connection: Connection, hello: Hello): void {
    const { name, contract, startingValues = [] } = this.#options;
    const both = `${hello.name} and ${name} belong to one node`;
    if (hello.contract.build !== contract.build || hello.contract.table !== contract.table)
      refuse(connection, `${both}, but have different builds`);
    const different = findSiblingDifference(keyedValues(startingValues, connection.secret), hello.startingValues ?? []);
    if (different === undefined) return;
    const help =
      "restart all of them after a change. Each computes it for itself, so it must not depend on chance, the clock or the machine";
    refuse(connection, `${both}, but differ in ${different}; ${help}`);
  }

  #admitClient(connection: Connection, hello: Hello): Link {
    const { name, clients, token } = hello;
    const { identities } = connection;
    const instances = clients.map((client) => {
      if (identities !== undefined && !permitsClient(identities, client))
        refuse(connection, `its certificate does not permit ${printLogical(client)}`);
      return findClient(this.#options.deployment, client) ?? refuse(connection, `there is no ${printLogical(client)}`);
    });
    const peer: Peer = { name, instances, kind: "client" };
    const incompatibility = this.#findIncompatibility(connection, peer, hello);
    if (incompatibility !== undefined) {
      // The client follows the topology in this answer, or else draws the same conclusion from it.
      connection.writeJson(greetingOf(this.#options.cluster), this.#helloFor({ token: "", peer }, connection));
      throw new RefusedError(incompatibility);
    }
    const others = new Set(clients.flatMap(({ role, id }) => this.#clients.get(role)?.get(id) ?? []));
    for (const other of others) {
      if (other.peerToken === token) return other;
      // Two live processes with one id would otherwise take the link from each other in turn.
      if (other.isConnected) refuse(connection, `${other.peer.name} is already connected with the same id`);
    }
    for (const other of others) this.#remove(other, "has restarted");
    const link = new Link(peer, this.#owner);
    for (const { role, id } of instances)
      this.#clients.set(role, (this.#clients.get(role) ?? new Map<string, Link>()).set(id, link));
    this.#links.add(link);
    this.#clientLinks++;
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
    link.streams.decoder.numberHandlers(contract.handlers);
    const own = partyOf(this.#options.contract, this.#options.instances);
    link.conflicts = findConflicts(own, partyOf(contract, link.peer.instances));
    if (link.conflicts.length > 0) this.send(link.withdrawAll());
    return isReplaced;
  }

  #attach(link: Link, connection: Connection): void {
    link.attach(connection);
    this.#flushLink(link, true);
  }
}

function numbersOf({ instances }: Pick<Placement, "instances">): readonly number[] {
  return instances.map(({ number }) => number).sort((a, b) => a - b);
}

function hasInstances(placement: Placement, numbers: readonly number[]): boolean {
  return numbersOf(placement).join() === numbers.join();
}

/** A certificate permits only the instances of the node that it names. */
function requireNodes(connection: Connection, { name, instances }: Placement): void {
  const { identities } = connection;
  if (identities !== undefined && !instances.every((instance) => identities.includes(identityOf(instance))))
    refuse(connection, `the certificate for ${identities.join(" and ") || "another cluster"} does not permit ${name}`);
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
