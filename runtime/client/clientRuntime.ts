/**
 * Connects the clients of one process to a transport. A client runs no handler and has no state, so it needs no host:
 * its messages only pass the fences on their way out, and their fragments are merged on the way in.
 *
 *     @Ask() size(): number { return this.entries.size; } // partitioned, so each partition sends a part of the reply
 *     void cache.clear(); void cache.put("a", 1);         // `put` waits at a fence until `clear` is decided
 */
import type * as spans from "../batches/spans.ts";
import type { Deployment } from "../system/deployment.ts";
import type { FencesOptions, SenderFences } from "../system/senderFences.ts";
import { printInstance, type DeployedInstance, type LogicalAddress } from "../wire/address.ts";
import type { Arrival } from "../wire/arrival.ts";
import { inEmptyContext, nextTurn } from "../wire/asyncContext.ts";
import type { Message } from "../wire/message.ts";
import { rateLimited, type Log } from "../wire/log.ts";
import type { Backlog, Receive, Transport } from "../wire/transport.ts";
import type { Reset } from "../wire/reset.ts";

export type Spans = typeof spans;

/** The code that only some clients load. */
export interface ClientParts {
  /** Present if the plan has a coordinator, or sends the clients fragments. */
  readonly barriers: ClientBarriers | undefined;
  /** Returns undefined unless the application uses OpenTelemetry. */
  readonly spans: () => Spans | undefined;
}

export interface ClientBarriers {
  createFences(options: FencesOptions): SenderFences | undefined;
  createIntake(deployment: Deployment, self: DeployedInstance, onDrop: (line: string, lost?: Message) => void): Intake;
}

/** Merges the fragments that one client receives. */
export interface Intake {
  /** Returns undefined for a fragment that does not complete its message. */
  accept(message: Message): Message | undefined;
  /** Counts one second. Returns a rejection for each reply whose fragments have waited too long. */
  tick(): readonly Message[];
}

/** A transport that may hold messages back. */
export interface ClientTransport extends Omit<Transport, "counters"> {
  /** True if the servers are threads. */
  readonly carriesAttachments?: boolean;
  /** Removes a message that has not received credit. Returns false if it has. */
  withdraw?(message: Message): boolean;
}

/** What a transport tells the clients. */
export interface TransportEvents {
  readonly receive: Receive;
  /** Schedules a flush. */
  readonly wake: () => void;
  /** A message can no longer be withdrawn. */
  readonly onAdmitted: (message: Message) => void;
  /** A message will never be sent. */
  readonly onRefused: (message: Message, reason: string) => void;
  readonly onReset: (reset: Reset) => void;
  /** Messages to or from a node have arrived, and were not handled. */
  readonly onDropped: (node: LogicalAddress) => void;
}

/** One client, which gets the events that concern it. */
export interface AttachedClient extends Omit<TransportEvents, "receive" | "wake"> {
  /** Takes a whole message. It throws if that is malformed. */
  readonly onMessage: (message: Message) => void;
}

export interface ClientRuntimeOptions<T> {
  /** It lists the nodes of these clients. */
  readonly deployment: Deployment;
  readonly parts: ClientParts;
  readonly log: Log;
  readonly transport: (events: TransportEvents) => T;
}

export class ClientRuntime<T extends ClientTransport = ClientTransport> implements Backlog {
  readonly deployment: Deployment;
  readonly parts: ClientParts;
  readonly transport: T;
  readonly fences: SenderFences | undefined;
  /** Arrivals are handled before the next flush, and nothing is logged. */
  readonly depth = 0;
  readonly unsynced = 0;
  readonly #log: Log;
  /** By the number of the client's node. */
  readonly #clients = new Map<number, { readonly client: AttachedClient; readonly intake: Intake | undefined }>();
  readonly #ticker: NodeJS.Timeout | undefined;
  #arrivals: Arrival[] = [];
  #isFlushDue = false;
  #isStopped = false;

  constructor({ deployment, parts, log, transport }: ClientRuntimeOptions<T>) {
    this.deployment = deployment;
    this.parts = parts;
    this.#log = rateLimited(log, "Further dropped messages are not logged.");
    this.transport = transport({
      receive: this.receive,
      wake: this.#wake,
      onAdmitted: (message) => this.#senderOf(message)?.onAdmitted(message),
      onRefused: (message, reason) => this.#senderOf(message)?.onRefused(message, reason),
      onReset: (reset) => {
        this.fences?.forget(reset.instances);
        for (const { client } of this.#clients.values()) client.onReset(reset);
      },
      onDropped: (node) => {
        for (const { client } of this.#clients.values()) client.onDropped(node);
      },
    });
    if (parts.barriers === undefined) return;
    this.fences = parts.barriers.createFences({
      deployment,
      transport: this.transport,
      wake: this.#wake,
      log,
      onDrop: (sender, message, reason) => {
        this.#log(`${printInstance(sender)}: dropped message ${message.handler}, because ${reason}.`);
        this.#senderOf(message)?.onRefused(message, reason);
      },
    });
    // An idle script must be able to end.
    this.#ticker = inEmptyContext(() => setInterval(() => this.#tick(), 1000).unref());
  }

  /** See {@link Backlog.held}. */
  get held(): number {
    return this.fences?.held ?? 0;
  }

  attach(self: DeployedInstance, client: AttachedClient): void {
    const intake = this.parts.barriers?.createIntake(this.deployment, self, (line, lost) => {
      this.#log(line);
      if (lost !== undefined) this.transport.reject?.(lost.from, line);
    });
    this.#clients.set(self.node.number, { client, intake });
  }

  send(sender: DeployedInstance, message: Message): void {
    if (this.fences === undefined) this.transport.send([message]);
    else this.fences.send(sender, [message]);
    this.#wake();
  }

  /** Removes a message that waits for credit or at a fence. */
  withdraw(message: Message): void {
    if (this.transport.withdraw?.(message) !== true) this.fences?.withdraw(message);
  }

  /**
   * Handles a batch once the transport's own code has returned. The calls that its replies lead to then leave with the
   * next flush, in the same turn of the event loop.
   */
  readonly receive: Receive = (arrival) => {
    if (this.#arrivals.push(arrival) === 1) inEmptyContext(this.#handleSoon);
    // The batch may release messages that wait at a fence.
    if (this.fences !== undefined) this.#wake();
  };

  /** Stops the transport, and discards the messages that have not been handled. */
  stop(): Promise<void> {
    this.#isStopped = true;
    clearInterval(this.#ticker);
    this.fences?.stop();
    return this.transport.close();
  }

  #senderOf({ from }: Message): AttachedClient | undefined {
    return this.#clients.get(from.number)?.client;
  }

  /** Fake timers would hold `queueMicrotask`. */
  readonly #handleSoon = (): void => void Promise.resolve().then(this.#handleArrivals);

  readonly #handleArrivals = (): void => {
    const arrivals = this.#arrivals;
    this.#arrivals = [];
    for (const arrival of this.#isStopped ? [] : arrivals) {
      for (let message = arrival.next(); message !== undefined; message = arrival.next()) this.#handle(message);
      arrival.finish();
    }
  };

  #handle(message: Message): void {
    if (this.fences?.receive(message) === true) return;
    const { destination, handler } = message;
    const { client, intake } = this.#clients.get(destination.node.number) ?? {};
    try {
      const whole = intake === undefined ? message : intake.accept(message);
      if (whole !== undefined) client?.onMessage(whole);
    } catch (error) {
      this.#log(`${printInstance(destination)}: dropped message ${handler}. ${String(error)}`);
    }
  }

  #tick(): void {
    for (const { intake } of this.#clients.values())
      for (const rejection of intake?.tick() ?? []) this.#handle(rejection);
    if (this.fences !== undefined) this.#wake();
  }

  readonly #wake = (): void => {
    if (this.#isFlushDue) return;
    // One flush serves all callers, so what it calls back must not see the context of the first.
    inEmptyContext(this.#flushSoon);
    // The stack of the application may have overflowed in that call.
    this.#isFlushDue = true;
  };

  readonly #flushSoon = (): void => nextTurn(this.#flush);

  readonly #flush = (): void => {
    this.#isFlushDue = false;
    if (this.#isStopped) return;
    this.fences?.flush();
    this.transport.flush(this);
  };
}
