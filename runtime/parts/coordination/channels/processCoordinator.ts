/**
 * Passes the messages of a process through the channels of their hosts. A `p2a` that reaches a partition during a
 * barrier waits there, and runs right after the message that ends the barrier.
 */
import { setTimeout as elapse } from "node:timers/promises";
import type {
  CoordinatedHost,
  CoordinatedProcess,
  Fences,
  ProcessCoordination,
} from "../../../host/interfaces/coordinationPart.ts";
import { printInstance, type DeployedInstance } from "../../../wire/address.ts";
import { detach, type Message } from "../../../wire/message.ts";
import { FENCE, isChannelControl } from "../../../wire/reservedHandlers.ts";
import { createFences } from "../barriers/fences.ts";

/** More messages than this begin their rounds, so that back-pressure reaches their senders. */
const MAX_DEFERRED = 4096;
/** The longest that shutdown waits for barrier rounds. */
const SETTLE_MILLISECONDS = 1_000;

export class ProcessCoordinator<Host extends CoordinatedHost, Burst> implements ProcessCoordination<Host, Burst> {
  readonly fences: Fences | undefined;
  readonly #process: CoordinatedProcess<Host, Burst>;
  /** The messages for coordinators that wait for a connection to every partition. */
  readonly #deferred = new Map<Host, Message[]>();
  /** The time at which each frozen partition stopped, and the milliseconds of all earlier stops. */
  readonly #frozenSince = new Map<Host, number>();
  #frozenBefore = 0;
  #ticker: NodeJS.Timeout | undefined;

  constructor(process: CoordinatedProcess<Host, Burst>) {
    const onDrop = (sender: DeployedInstance, { handler }: Message, reason: string): void => {
      for (const { instance, counters } of process.hosts) if (instance.number === sender.number) counters.shed++;
      process.logProblem(`${printInstance(sender)}: dropped message ${handler}, because ${reason}.`);
    };
    this.#process = process;
    this.fences = process.hasFences ? createFences({ ...process, onDrop }) : undefined;
  }

  get frozenMilliseconds(): number {
    return [...this.#frozenSince.values()].reduce((sum, since) => sum + performance.now() - since, this.#frozenBefore);
  }

  start(): void {
    if (this.#process.hosts.some(({ channels }) => channels !== undefined))
      this.#ticker = setInterval(() => this.#tickChannels(), 1000).unref();
  }

  accept(host: Host, message: Message, burst: Burst | undefined): void {
    if (!this.#defers(host, message)) this.#deliver(host, message, burst);
  }

  isBlocked(host: Host): boolean {
    return host.channels?.isFull === true || host.coordination?.isStopped === true || this.#lacksVoter(host);
  }

  retryDeferred(): void {
    for (const [host, waiting] of this.#deferred) {
      if (this.#lacksVoter(host) && waiting.length <= MAX_DEFERRED) continue;
      this.#deferred.delete(host);
      this.#process.beginTurn(host);
      for (const message of waiting) this.#deliver(host, message, undefined);
    }
  }

  async settle(): Promise<void> {
    const end = performance.now() + SETTLE_MILLISECONDS;
    while ((this.fences?.held ?? 0) > 0 && performance.now() < end) await elapse(1);
    const settled = this.#process.hosts.flatMap(({ coordination }) =>
      coordination === undefined ? [] : new Promise<void>((resolve) => coordination.settle(resolve)),
    );
    const timeout = new AbortController();
    const deadline = elapse(SETTLE_MILLISECONDS, undefined, timeout).catch(() => undefined);
    await Promise.race([Promise.all(settled), deadline]);
    timeout.abort();
  }

  stop(): void {
    clearInterval(this.#ticker);
    this.fences?.stop();
  }

  /** Rejects the requests whose replies stay incomplete, and lets the channels notice stalls. */
  #tickChannels(): void {
    if (this.#process.isSuspended()) return;
    for (const { channels, turns } of this.#process.hosts) {
      if (channels === undefined) continue;
      // The turn sends the acknowledgements that an instance has withheld while it was full.
      const rejections = turns.within(() => channels.tick());
      if (rejections.length > 0) this.#process.receive(rejections);
    }
  }

  /** A round that begins while a partition is down would freeze all the others until that partition returns. */
  #lacksVoter({ coordination }: Host): boolean {
    return coordination?.voters?.some((voter) => this.#process.transport.isDisconnected?.(voter) === true) === true;
  }

  #defers(host: Host, message: Message): boolean {
    if (host.coordination?.voters === undefined || (!this.#lacksVoter(host) && !this.#deferred.has(host))) return false;
    if (message.stream !== undefined || isChannelControl(message.handler)) return false;
    if (message.handler === FENCE) return this.#deferred.has(host); // its sender repeats it
    const waiting = this.#deferred.get(host) ?? [];
    waiting.push(detach(message));
    this.#deferred.set(host, waiting);
    return true;
  }

  /** Delivers what the channels let pass, and then the messages that it unblocks, depth first. */
  #deliver(host: Host, arrived: Message, burst: Burst | undefined): void {
    const first = host.channels?.accept(arrived);
    let waiting: Message[] | undefined;
    for (let next = first; next !== undefined; next = waiting?.pop()) {
      this.#noteFreeze(host);
      this.#process.deliver(host, next, next === first ? burst : undefined);
      this.#noteFreeze(host);
      if (host.coordination?.isStopped === false) this.#process.resume(host);
      const woken = host.channels?.takeWoken();
      if (woken === undefined || woken.length === 0) continue;
      waiting ??= [];
      for (const unblocked of woken.toReversed()) waiting.push(unblocked);
    }
  }

  #noteFreeze(host: Host): void {
    const isStopped = host.coordination?.isStopped === true;
    const since = this.#frozenSince.size === 0 ? undefined : this.#frozenSince.get(host);
    if (isStopped && since === undefined) this.#frozenSince.set(host, performance.now());
    if (isStopped || since === undefined) return;
    this.#frozenBefore += performance.now() - since;
    this.#frozenSince.delete(host);
  }
}
