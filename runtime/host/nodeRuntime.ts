/**
 * Runs the instances of one process, connecting their hosts to a transport, timers and storage.
 *
 * It decides when each message and timer reaches a host. For an acceptor with `@Durable() promised`, `@On() p1a(m)` and
 * `@Every(100) heartbeat()`, it opens the log, runs the start handlers before any `p1a`, rejects a malformed message
 * from a client, and skips the heartbeat while the acceptor is frozen at a barrier.
 */
import type { AwaitedEvent, PortCalls } from "./interfaces/asyncPart.ts";
import type { Fences, ProcessCoordination } from "./interfaces/coordinationPart.ts";
import type { OpenLog } from "./interfaces/durablePart.ts";
import { requirePart, type Parts } from "./interfaces/parts.ts";
import { machineInputs, type Clocks, type InputSource } from "./scope/inputs.ts";
import { FENCE, WATERMARK_PASSED } from "../wire/reservedHandlers.ts";
import { setTimeout as elapse } from "node:timers/promises";
import type { Deployment } from "../system/deployment.ts";
import { printInstance, printLogical, type DeployedInstance, type LogicalAddress, UNLISTED } from "../wire/address.ts";
import { inEmptyContext } from "../wire/asyncContext.ts";
import { printRejection } from "../schema/inputError.ts";
import type { Backlog, Transport, Receive } from "../wire/transport.ts";
import { describeReset, type Reset } from "../wire/reset.ts";
import { type Log, rateLimited } from "../wire/log.ts";
import { ComponentHost } from "./componentHost.ts";
import { createCounters, type HostCounters } from "./counters.ts";
import { deliverInSpan } from "./fragmentSpans.ts";
import { Inbox, type Recipient } from "./inbox.ts";
import { openLookahead } from "./openLookahead.ts";
import type { TurnLimit } from "./turnLimit.ts";
import { OpenRequests } from "./openRequests.ts";
import { DRAIN_MILLISECONDS, isAbandoned } from "../system/lifetime.ts";
import { type Message, detach } from "../wire/message.ts";
import type { RealClock } from "./interfaces/timersPart.ts";
import { setLongInterval } from "./longInterval.ts";
import { isRefusal, describeFailure, describeDeadLetter } from "./thrownErrors.ts";
import { MessageList, type Arrival } from "../wire/arrival.ts";
import type { Burst } from "./burst.ts";

export interface NodeRuntimeOptions {
  readonly deployment: Deployment;
  readonly parts: Parts;
  /** The instances that this process hosts. */
  readonly instances: readonly DeployedInstance[];
  /** Creates the transport, which passes its arrivals to `receive`. */
  readonly transport: (receive: Receive) => Transport;
  readonly log: Log;
  /** Receives a handler's return value. A driver returns the id of the operation that the message completes. */
  readonly onResult?: (host: ComponentHost, result: unknown) => void;
  /** The clock that the process shares with its siblings. @defaultValue that of the machine */
  readonly nodeClock?: Clocks | undefined;
  /** The directory for durable state. Required if an instance has any. */
  readonly data?: string | undefined;
  /**
   * Called when durable state cannot be written, or a handler violates ownership. The process must then exit. By
   * default the error is thrown as an uncaught exception.
   */
  readonly onStorageFailure?: ((error: Error) => void) | undefined;
  /** Receives the duration of each sync of a log, in milliseconds. */
  readonly onSync?: ((milliseconds: number) => void) | undefined;
  /** Receives each log when it is opened. If the constructor then throws, the caller must close it, or exit. */
  readonly onLogOpened?: ((log: OpenLog) => void) | undefined;
  /**
   * Present when a recorded run is repeated. Timers then fire only through {@link NodeRuntime.tick} and
   * {@link NodeRuntime.expire}.
   */
  readonly replayed?: { readonly inputs: InputSource } | undefined;
  /** @defaultValue A limit of CPU time, for a process whose peers are reached through sockets. */
  readonly turnLimit?: TurnLimit | undefined;
  /** True in a worker thread. It sends the calls of ports to the main thread, which has their factories. */
  readonly sendsPortCalls?: boolean | undefined;
  /** The most threads that compute ahead for a service. @defaultValue One for each core. */
  readonly threads?: number | undefined;
}

export class NodeRuntime implements Backlog {
  readonly transport: Transport;
  readonly hosts: readonly ComponentHost[];
  readonly #coordination: ProcessCoordination<ComponentHost, Burst> | undefined;
  readonly fences: Fences | undefined;
  readonly #byNumber: (ComponentHost | undefined)[] = [];
  readonly #inbox: Inbox;
  /** The hosts that have begun a turn since the last one of the inbox ended. */
  #inTurn: ComponentHost[] = [];
  readonly #ports: PortCalls | undefined;
  readonly #options: NodeRuntimeOptions;
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #clocks = new Map<ComponentHost, RealClock>();
  readonly logs: OpenLog[] = [];
  /** Hosts whose start handlers have not run. */
  readonly #unstarted = new Set<ComponentHost>();
  readonly #externalRoles: ReadonlySet<string>;
  /** The nodes of servers have the numbers below this one. */
  readonly #serverNodes: number;
  /** The runtime validates the messages of all other external nodes on arrival. */
  readonly #localClients: ReadonlySet<LogicalAddress> | undefined;
  readonly open = new OpenRequests();
  /** The number of requests that were skipped, because no caller waited for them any more. */
  expired = 0;
  /** The activations and failures of each handler. Start and recovery handlers count only when they fail. */
  readonly handled = new Map<string, { activations: number; failures: number }>();
  #isSuspended = false;
  readonly #maySuspend: boolean;
  /** The handler of the latest message, which most messages repeat, and its entry in {@link handled}. */
  #latestHandler = "";
  #latestCounts = { activations: 0 };
  /** The periodic timers that have become due while the process is suspended. */
  readonly #overdue = new Set<() => void>();
  #incarnation = 0;
  #recovers: boolean | undefined;
  /** A log for each kind of problem. */
  readonly #problems = new Map<string, Log>();

  /**
   * Constructs the instances and restores their durable state.
   *
   * @throws Error when the stored state is damaged or incompatible. Errors from their constructors propagate.
   */
  constructor(options: NodeRuntimeOptions) {
    this.#options = options;
    this.#maySuspend = options.parts.async !== undefined;
    const roles = [...options.deployment.roles.values()];
    this.#externalRoles = new Set(roles.filter(({ external }) => external).map(({ name }) => name));
    const clients = options.instances.filter(({ role }) => this.#externalRoles.has(role));
    this.#localClients = clients.length > 0 ? new Set(clients.map(({ node }) => node)) : undefined;
    this.#serverNodes = options.deployment.nodes.filter(({ role }) => !this.#externalRoles.has(role)).length;
    const recipient: Recipient = {
      handle: (message, arrival, limit) => this.#handle(message, arrival, limit),
      postpones: (arrival) => this.transport.postpones?.(arrival, this) === true,
      endTurn: () => this.#endTurn(),
    };
    this.#inbox = new Inbox(recipient, options.turnLimit);
    // A recording contains the replies of ports.
    this.#ports = options.replayed === undefined && options.sendsPortCalls !== true ? this.#openPorts() : undefined;
    this.transport = options.transport((arrival) => this.#inbox.push(arrival));
    this.hosts = options.instances.map((instance) => this.#createHost(instance));
    for (const host of this.hosts) this.#byNumber[host.instance.number] = host;
    this.#coordination = this.#coordinate();
    this.fences = this.#coordination?.fences;
    const { deployment, threads, log } = options;
    this.#inbox.lookahead = openLookahead(deployment, this.hosts, { threads, log, wake: () => this.wake() });
  }

  /** Waits for the first record of each log, by which the next incarnation will know that it is not the first. */
  async opened(): Promise<void> {
    await Promise.all(this.logs.map((log) => log.idle()));
  }

  /**
   * Runs the start (or recovery) handlers, sets the timers, and begins to handle messages.
   *
   * @param incarnation The node incarnation.
   * @param recovers True if the node has run before. By default, each host decides that by its own log.
   */
  start(incarnation = 0, recovers?: boolean): void {
    this.#incarnation = incarnation;
    this.#recovers = recovers;
    // The timers would keep the context of the request that has started the system.
    inEmptyContext(() => this.#start());
  }

  #start(): void {
    for (const host of this.hosts) {
      for (const round of host.coordination?.repeats ?? []) host.coordination?.repeat?.(round);
      this.#unstarted.add(host);
      if (host.coordination?.isStopped !== true) this.#resume(host);
      for (const { handler, milliseconds } of this.#options.replayed === undefined ? host.timers : []) {
        const tick = (): void => {
          if (this.#isSuspended) this.#overdue.add(tick);
          else this.tick(host, handler);
        };
        this.#timers.push(setLongInterval(tick, milliseconds));
      }
    }
    this.#coordination?.start();
    this.#inbox.open();
  }

  /** Stops or resumes all activations. As after a pause of the process, each overdue timer then fires once. */
  suspend(isSuspended: boolean): void {
    this.#isSuspended = isSuspended;
    if (isSuspended) return this.#inbox.pause();
    for (const clock of this.#clocks.values()) clock.catchUp();
    const overdue = [...this.#overdue];
    this.#overdue.clear();
    for (const tick of overdue) tick();
    this.#inbox.open();
  }

  /** Fires a periodic timer, unless its instance cannot run now. */
  tick(host: ComponentHost, handler: string): void {
    if (this.#coordination?.isBlocked(host) === true) return;
    this.#countsOf(handler).activations++;
    const result = host.fire(handler);
    if (result !== undefined) this.#options.onResult?.(host, result);
  }

  /** Lets a one-shot timer expire now. */
  expire(host: ComponentHost, handler: string, key: string | undefined): void {
    this.#clocks.get(host)?.expireNow(handler, key);
  }

  /** See {@link ProcessCoordination.settle}. */
  async settle(): Promise<void> {
    await this.#coordination?.settle();
  }

  /** Stops the timers, the transport, the ports and the storage, and discards queued messages. */
  async stop(): Promise<void> {
    for (const host of this.hosts) host.undoStrayWrites();
    this.#endHostTurns();
    for (const timer of this.#timers) clearInterval(timer);
    for (const clock of this.#clocks.values()) clock.stop();
    this.#coordination?.stop();
    this.#inbox.close();
    await Promise.all([this.transport.close(), this.#ports?.close(), ...this.logs.map((log) => log.close())]);
  }

  /** Sends the messages of a local instance, in their order. */
  send(sender: DeployedInstance, messages: readonly Message[]): void {
    const { fences } = this;
    if (fences === undefined) this.transport.send(messages);
    else fences.send(sender, messages);
    this.#inbox.wake();
  }

  /**
   * Tests whether a caller waits for a suspended handler, or a reply or a timer is likely to resume some code during
   * a drain. A leader's heartbeats to a dead follower do not count.
   */
  hasOpenRequests(): boolean {
    const isNear = ({ destination, milliseconds, isOfOpenHandler }: AwaitedEvent): boolean => {
      const ringsInTime = isOfOpenHandler && milliseconds <= DRAIN_MILLISECONDS;
      const mayBeAnswered = destination !== undefined && this.transport.isDisconnected?.(destination) !== true;
      return ringsInTime || mayBeAnswered;
    };
    return this.open.count() > 0 || this.hosts.some((host) => [...host.awaited].some(isNear));
  }

  /** Waits, for a limited time, until no request is open and no message is queued. */
  async finish(): Promise<void> {
    const end = performance.now() + DRAIN_MILLISECONDS;
    do await elapse(10);
    while ((this.depth + this.held > 0 || this.hasOpenRequests()) && performance.now() < end);
    await elapse(0); // the clients of this process receive the last replies
  }

  /** Discards the marks of a link that has ended, and brings forward the deadlines of the requests that it carried. */
  noteReset(reset: Reset): void {
    this.fences?.forget(reset.instances);
    const lost = new Set(reset.instances.map(printInstance));
    for (const [host, clock] of this.#clocks) {
      for (const { handler, key, destination, explain } of Array.from(host.awaited)) {
        if (destination === undefined || reset.unsent.has(key) || !lost.has(printInstance(destination))) continue;
        explain?.(describeReset(reset));
        clock.set(handler, key, 0);
      }
    }
  }

  /** Schedules a turn, which ends by flushing the transport. */
  wake(): void {
    this.#inbox.wake();
  }

  /** The counters summed over all instances. */
  get counters(): HostCounters {
    const total = createCounters();
    for (const { counters } of this.hosts) {
      for (const name of Object.keys(total) as (keyof HostCounters)[]) total[name] += counters[name];
    }
    return total;
  }

  /** The time that the partitions have spent waiting for their coordinators. */
  get frozenMilliseconds(): number {
    return this.#coordination?.frozenMilliseconds ?? 0;
  }

  /** The number of queued messages. */
  get depth(): number {
    return this.#inbox.depth;
  }

  /** See {@link Backlog.held}. */
  get held(): number {
    let held = this.fences?.held ?? 0;
    for (const host of this.hosts) held += host.turns.unsynced + (host.channels?.backlog ?? 0);
    return held;
  }

  /** See {@link Backlog.unsynced}. */
  get unsynced(): number {
    return this.hosts.reduce((sum, host) => sum + host.turns.unsynced, 0);
  }

  /** A node that asks gets no stack, so the errors of a system with several nodes are always logged. */
  get #callerSeesStack(): boolean {
    const { isOnThread, nodes } = this.#options.deployment;
    return isOnThread === true && nodes.filter(({ role }) => !this.#externalRoles.has(role)).length === 1;
  }

  #countsOf(handler: string): { activations: number; failures: number } {
    let counts = this.handled.get(handler);
    if (counts === undefined) this.handled.set(handler, (counts = { activations: 0, failures: 0 }));
    return counts;
  }

  #createHost(instance: DeployedInstance): ComponentHost {
    const { replayed, parts } = this.#options;
    const expire = (handler: string, key: string | undefined): boolean => {
      if (this.#isSuspended || host.coordination?.isStopped === true) return false;
      if (host.channels?.isFull === true) clock?.set(handler, key, TIMER_RETRY_MILLISECONDS);
      else {
        this.#countsOf(handler).activations++;
        const result = host.expire(handler, key);
        if (result !== undefined) this.#options.onResult?.(host, result);
      }
      return true;
    };
    const clock: RealClock | undefined = parts.timers && new parts.timers.Clock(expire, replayed !== undefined);
    const incarnation = (): number => this.#incarnation;
    const host: ComponentHost = new ComponentHost({
      deployment: this.#options.deployment,
      parts,
      instance,
      get incarnation() {
        return incarnation();
      },
      emit: (messages) => this.send(instance, this.#ports?.take(instance, messages) ?? messages),
      onFailure: (failure) => {
        this.#countsOf(failure.handler).failures++;
        if (failure.isAnswered === true && this.#callerSeesStack) return;
        this.#logProblem(describeFailure(failure), isRefusal(failure) ? "rejected requests" : undefined);
      },
      onViolation: this.#options.onStorageFailure ?? throwLater,
      onCrash: this.#options.onStorageFailure ?? throwLater,
      onDeadLetter: (letter) => this.#logProblem(describeDeadLetter(letter)),
      onSlow: (line) => this.#options.log(`${printInstance(instance)}: ${line}`),
      onRejected: (rejection) => this.#logProblem(rejection),
      storage: () => this.#openLog(instance),
      clock,
      inputs: replayed?.inputs ?? machineInputs(this.#options.nodeClock),
      open: this.open,
      channels: {
        onDrop: (line, lost) => {
          this.#logProblem(line);
          if (lost !== undefined) this.transport.reject?.(lost.from, line);
        },
        keep: detach,
      },
    });
    if (clock !== undefined) this.#clocks.set(host, clock);
    return host;
  }

  #coordinate(): ProcessCoordination<ComponentHost, Burst> | undefined {
    const { parts, deployment, log, replayed } = this.#options;
    return parts.coordination?.coordinateProcess<ComponentHost, Burst>({
      deployment,
      hosts: this.hosts,
      transport: this.transport,
      // The peers of a replay only repeat their recorded messages, and would return no fence.
      hasFences: replayed === undefined,
      log,
      logProblem: (line) => this.#logProblem(line),
      wake: () => this.wake(),
      isSuspended: () => this.#isSuspended,
      receive: (messages) => this.#inbox.push(new MessageList(messages)),
      beginTurn: (host) => this.#beginTurnOf(host),
      deliver: (host, message, burst) => this.#deliverTo(host, message, burst),
      resume: (host) => this.#resume(host),
    });
  }

  #openPorts(): PortCalls | undefined {
    const { parts, deployment, instances } = this.#options;
    return parts.async?.openPorts({
      deployment,
      instances,
      send: (reply) => this.transport.send([reply]),
      log: (line) => this.#logProblem(line),
    });
  }

  #openLog(instance: DeployedInstance): OpenLog {
    const { parts, data, onStorageFailure, onSync } = this.#options;
    const durable = requirePart(parts, "durable", instance);
    if (data === undefined) {
      throw new Error(
        `${instance.role} has durable state, and needs a directory for it: start({ …, data: "data" }). ` +
          "A test can pass a new one from mkdtempSync.",
      );
    }
    const onFailure = onStorageFailure ?? throwLater;
    const log = durable.openLog(data, instance, { onFailure, onSync });
    this.logs.push(log);
    this.#options.onLogOpened?.(log);
    return log;
  }

  #endTurn(): void {
    this.transport.resume?.((message) => void this.#handle(message), this);
    this.#coordination?.retryDeferred();
    this.#endHostTurns();
    this.fences?.flush();
    this.transport.flush(this);
  }

  #beginTurnOf(host: ComponentHost): void {
    if (host.turns.isOpen) return;
    host.turns.begin();
    this.#inTurn.push(host);
  }

  #endHostTurns(): void {
    const hosts = this.#inTurn;
    if (hosts.length === 0) return;
    this.#inTurn = [];
    for (const { turns } of hosts) turns.end();
  }

  /** Returns true if the message has filled a batch, which has then left. */
  #handle(message: Message, arrival?: Arrival, limit = 0): boolean {
    const host = this.#byNumber[message.destination.number];
    if (host === undefined) throw new Error(`${printInstance(message.destination)} is not hosted by this process.`);
    this.#beginTurnOf(host);
    this.#dispatch(host, message, arrival, limit);
    if (!host.turns.isFull) return false;
    this.#endHostTurns();
    return true;
  }

  #dispatch(host: ComponentHost, message: Message, arrival: Arrival | undefined, limit: number): void {
    if (this.fences?.receive(message) === true) return;
    const isUntrusted = this.#isUntrusted(message);
    if (isUntrusted && this.#rejects(host, message)) return;
    const burst = arrival && host.openBurst(message, arrival, limit, isUntrusted);
    if (host.channels === undefined) this.#deliverTo(host, message, burst);
    else this.#coordination?.accept(host, message, burst);
  }

  #isUntrusted({ from, stream }: Message): boolean {
    const isFromServer = from.number !== UNLISTED && from.number < this.#serverNodes;
    return !isFromServer && stream === undefined && this.#localClients?.has(from) !== true;
  }

  /** Validates a message before any channel, coordinator or activation sees it. Reports a rejection to the sender. */
  #rejects(host: ComponentHost, message: Message): boolean {
    const problem = host.findInputProblem(message);
    if (problem === undefined) return false;
    const rejection = printRejection(printLogical(message.from), host.instance.role, message.handler, problem);
    host.problems.reportRejection(rejection);
    this.transport.reject?.(message.from, rejection);
    return true;
  }

  #deliverTo(host: ComponentHost, message: Message, burst: Burst | undefined): void {
    if (this.fences !== undefined && message.handler === FENCE)
      return this.fences.answer(host.instance, host.coordination, message);
    if (isAbandoned(message) && this.#options.replayed === undefined) return this.#skip(host, message);
    if (this.#maySuspend) this.open.current = message;
    if (message.handler !== this.#latestHandler) this.#count(message.handler);
    const counts = this.#latestCounts;
    const { trace } = message;
    counts.activations++;
    const result = trace === undefined ? host.deliver(message, burst) : deliverInSpan(host, message, trace);
    counts.activations += burst?.taken ?? 0;
    message.cause?.release();
    if (result !== undefined) this.#options.onResult?.(host, result);
  }

  #skip({ instance }: ComponentHost, { handler, from }: Message): void {
    this.expired++;
    const subject = `${printInstance(instance)}: skipped ${handler}`;
    this.#logProblem(`${subject}, because ${printLogical(from)} no longer waits.`, "expired requests");
  }

  #count(handler: string): void {
    this.#latestHandler = handler;
    this.#latestCounts = handler === WATERMARK_PASSED ? { activations: 0 } : this.#countsOf(handler);
  }

  /** Runs the start handlers and timers that a barrier deferred. */
  #resume(host: ComponentHost): void {
    if (this.#unstarted.delete(host)) host.start(this.#recovers);
    this.#clocks.get(host)?.catchUp();
  }

  /**
   * Logs only the first problems of each kind and minute, to avoid flooding the log. The counters record all of them.
   */
  #logProblem(line: string, kind = "failures, dead letters and dropped messages"): void {
    const log = this.#problems.get(kind) ?? rateLimited(this.#options.log, `Further ${kind} are counted, not logged.`);
    this.#problems.set(kind, log);
    log(line);
  }
}

/** The delay of a timer that expires while its instance sheds messages. The model allows timers to be late. */
const TIMER_RETRY_MILLISECONDS = 1_000;

/** Throws `error` as an uncaught exception. */
function throwLater(error: Error): void {
  setImmediate(() => {
    throw error;
  });
}
