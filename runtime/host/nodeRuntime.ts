/** Runs the instances of one process, connecting their hosts to a transport, timers and storage. */
import { setTimeout as elapse } from "node:timers/promises";
import { detach, ProcessChannels } from "./processChannels.ts";
import type { Deployment } from "../system/deployment.ts";
import { printInstance, printLogical, type DeployedInstance, type LogicalAddress } from "../wire/address.ts";
import { printRejection } from "../schema/inputRules.ts";
import { instanceDirectory } from "../storage/instanceDirectory.ts";
import { FileLog } from "../storage/fileLog.ts";
import type { ChannelEvents, Delivery, Log, Transport } from "../transport/transport.ts";
import { ComponentHost, type ActivationFailure, type DeadLetter, type HostCounters } from "./componentHost.ts";
import { findArrivalProblem } from "./validateArrival.ts";
import { createCounters } from "./hostOptions.ts";
import { Mailbox } from "./mailbox.ts";
import type { Incoming } from "../wire/message.ts";
import { ProcessClock, setLongInterval } from "./processClock.ts";

export interface NodeRuntimeOptions {
  readonly deployment: Deployment;
  /** The instances that this process hosts. */
  readonly instances: readonly DeployedInstance[];
  /** Creates the transport, which passes arrivals to `receive` and channel events to `events`. */
  readonly transport: (receive: (delivery: Delivery) => void, events: ChannelEvents) => Transport;
  readonly log: Log;
  /** Receives a handler's return value. A driver returns the id of the operation that the message completes. */
  readonly onResult?: (host: ComponentHost, result: unknown) => void;
  /** The directory for durable state. Required if an instance has any. */
  readonly data?: string | undefined;
  /**
   * Called when durable state cannot be written, or a handler violates ownership. The process must then exit. By default
   * the error is thrown as an uncaught exception.
   */
  readonly onStorageFailure?: ((error: Error) => void) | undefined;
  /**
   * The number of times that the hosted nodes have lost their volatile state in this run.
   *
   * @defaultValue 0
   */
  readonly incarnation?: number | undefined;
}

export class NodeRuntime {
  readonly transport: Transport;
  readonly hosts: readonly ComponentHost[];
  readonly #byNumber: (ComponentHost | undefined)[] = [];
  readonly #mailbox: Mailbox;
  readonly #channels: ProcessChannels;
  readonly #options: NodeRuntimeOptions;
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #clocks = new Map<ComponentHost, ProcessClock>();
  readonly #logs: FileLog[] = [];
  /** Hosts whose start handlers have not run. */
  readonly #unstarted = new Set<ComponentHost>();
  /** The nodes of external roles in other processes. The runtime validates their messages on arrival. */
  readonly #untrusted: ReadonlySet<LogicalAddress>;
  #problems = 0;

  /**
   * Constructs the instances and restores their durable state.
   *
   * @throws Error when the stored state is damaged or incompatible. Errors from their constructors propagate.
   */
  constructor(options: NodeRuntimeOptions) {
    this.#options = options;
    const { nodes, roles } = options.deployment;
    const local = new Set(options.instances.map(({ node }) => node));
    this.#untrusted = new Set(nodes.filter((node) => roles.get(node.role)?.external === true && !local.has(node)));
    this.#mailbox = new Mailbox(
      (delivery) => this.#handle(delivery),
      () => {
        this.#channels.acknowledge();
        this.transport.flush();
      },
    );
    this.#channels = new ProcessChannels({
      transport: () => this.transport,
      wake: () => this.#mailbox.wake(),
      log: options.log,
    });
    this.transport = options.transport((delivery) => this.#mailbox.push(delivery), this.#channels);
    this.hosts = options.instances.map((instance) => this.#createHost(instance));
    for (const host of this.hosts) {
      this.#byNumber[host.instance.number] = host;
      this.#channels.add(host);
    }
  }

  /** Runs the start (or recovery) handlers, sets the timers, and begins to handle messages. */
  start(): void {
    for (const host of this.hosts) {
      for (const round of host.coordination?.repeats ?? []) host.coordination?.repeat(round);
      this.#unstarted.add(host);
      if (host.coordination?.isStopped !== true) this.#resume(host);
      for (const { handler, milliseconds } of host.timers) {
        const fire = (): void => {
          if (host.channels?.isFull !== true && host.coordination?.isStopped !== true) host.fire(handler);
        };
        this.#timers.push(setLongInterval(fire, milliseconds));
      }
    }
    this.#channels.start();
    this.#mailbox.open();
  }

  /**
   * Completes the decided barrier rounds on all partitions and starts no new ones. Call it before any process of the
   * run stops. Rounds still incomplete after {@link SETTLE_MILLISECONDS} are completed at the next start.
   */
  async settle(): Promise<void> {
    const settled = this.hosts.flatMap(({ coordination }) =>
      coordination === undefined
        ? []
        : new Promise<void>((resolve) => {
            coordination.settle(resolve);
          }),
    );
    const timeout = new AbortController();
    const deadline = elapse(SETTLE_MILLISECONDS, undefined, timeout).catch(() => undefined);
    await Promise.race([Promise.all(settled), deadline]);
    timeout.abort();
  }

  /** Stops the timers, the transport and the storage, and discards queued messages. */
  async stop(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer);
    for (const clock of this.#clocks.values()) clock.stop();
    this.#channels.stop();
    await this.transport.close();
    this.#mailbox.close();
    await Promise.all(this.#logs.map((log) => log.close()));
    // Handlers that ran while the transport closed may have set timers, which would keep the process alive.
    for (const clock of this.#clocks.values()) clock.stop();
  }

  /** The total number of write-ahead log syncs. */
  get syncs(): number {
    return this.#logs.reduce((sum, { counters }) => sum + counters.syncs, 0);
  }

  /** The counters summed over all instances. */
  get counters(): HostCounters {
    const total = createCounters();
    for (const { counters } of this.hosts) {
      for (const name of Object.keys(total) as (keyof HostCounters)[]) total[name] += counters[name];
    }
    return total;
  }

  /** The number of queued messages. */
  get depth(): number {
    return this.#mailbox.depth;
  }

  #createHost(instance: DeployedInstance): ComponentHost {
    const clock = new ProcessClock((handler, key) => {
      if (host.coordination?.isStopped === true) return false;
      if (host.channels?.isFull === true) clock.set(handler, key, TIMER_RETRY_MILLISECONDS);
      else host.expire(handler, key);
      return true;
    });
    const host: ComponentHost = new ComponentHost({
      deployment: this.#options.deployment,
      instance,
      incarnation: this.#options.incarnation,
      emit: (messages) => {
        this.transport.send(messages);
        this.#mailbox.wake();
      },
      onFailure: (failure) => this.#logProblem(describeFailure(failure)),
      onViolation: this.#options.onStorageFailure ?? throwLater,
      onDeadLetter: (letter) => this.#logProblem(describeDeadLetter(letter)),
      onRejected: (rejection) => this.#logProblem(rejection),
      storage: () => this.#openLog(instance),
      clock,
      channels: {
        onDue: () => this.#mailbox.wake(),
        onDrop: (line) => this.#logProblem(line),
        keep: detach,
      },
    });
    this.#clocks.set(host, clock);
    return host;
  }

  #openLog(instance: DeployedInstance): FileLog {
    const { data, onStorageFailure } = this.#options;
    if (data === undefined)
      throw new Error(`${printInstance(instance)} has durable state, but no data directory is configured.`);
    const onFailure = onStorageFailure ?? throwLater;
    const log = new FileLog(instanceDirectory(data, instance), { onFailure });
    this.#logs.push(log);
    return log;
  }

  #handle(delivery: Delivery): void {
    const host = this.#byNumber[delivery.to];
    if (host === undefined) throw new Error(`Instance ${String(delivery.to)} is not hosted by this process.`);
    if (delivery.stamp === undefined && this.#untrusted.has(delivery.from) && this.#rejects(host, delivery)) return;
    if (host.channels === undefined) this.#deliverTo(host, delivery);
    else for (const message of host.channels.accept(delivery)) this.#deliver(host, message);
  }

  /** Validates a message before any channel, coordinator or activation sees it. Reports a rejection to the sender. */
  #rejects(host: ComponentHost, message: Incoming): boolean {
    const problem = findArrivalProblem(this.#options.deployment, host.instance, message);
    if (problem === undefined) return false;
    const rejection = printRejection(printLogical(message.from), host.instance.role, message.handler, problem);
    host.reportRejection(rejection);
    this.transport.reject?.(message.from, rejection);
    return true;
  }

  #deliverTo(host: ComponentHost, message: Incoming): void {
    const result = host.deliver(message);
    if (result !== undefined) this.#options.onResult?.(host, result);
  }

  /** Delivers `message`, then the messages it unblocks, depth first, before the next mailbox entry. */
  #deliver(host: ComponentHost, message: Incoming): void {
    let waiting: Incoming[] | undefined;
    for (let next: Incoming | undefined = message; next !== undefined; next = waiting?.pop()) {
      this.#deliverTo(host, next);
      if (host.coordination?.isStopped === false) this.#resume(host);
      const woken = host.channels?.takeWoken();
      if (woken !== undefined && woken.length > 0) (waiting ??= []).push(...woken.toReversed());
    }
  }

  /** Runs the start handlers and timers that a barrier deferred. */
  #resume(host: ComponentHost): void {
    if (this.#unstarted.delete(host)) host.start();
    this.#clocks.get(host)?.catchUp();
  }

  /** Logs only the first problems, to avoid flooding the log. The counters record all of them. */
  #logProblem(line: string): void {
    this.#problems++;
    if (this.#problems <= MAX_LOGGED_PROBLEMS) this.#options.log(line);
    if (this.#problems === MAX_LOGGED_PROBLEMS)
      this.#options.log("Further failures, dead letters and dropped messages are counted, not logged.");
  }
}

const MAX_LOGGED_PROBLEMS = 20;
/** The longest that shutdown waits for barrier rounds. */
const SETTLE_MILLISECONDS = 1_000;
/** The delay of a timer that expires while the send window is full. The model allows timers to be late. */
const TIMER_RETRY_MILLISECONDS = 1_000;

/** Throws `error` as an uncaught exception. */
function throwLater(error: Error): void {
  setImmediate(() => {
    throw error;
  });
}

export function describeFailure({ instance, handler, error }: ActivationFailure): string {
  const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return `${printInstance(instance)}: ${handler} failed, was rolled back and sent nothing. ${detail}`;
}

export function describeDeadLetter({ instance, to, handler, reason }: DeadLetter): string {
  return `${printInstance(instance)}: dropped message ${handler} to ${printLogical(to)}, because ${reason}.`;
}
