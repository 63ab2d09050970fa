/** One instance on its real host, with a virtual clock and a log that syncs at the end of each turn. */
import {
  ComponentHost,
  type DeployedInstance,
  type Deployment,
  type Message,
  takeThread,
} from "../../../runtime/index.ts";
import type { StateObserver } from "../../simulator/observe/stateObserver.ts";
import { observedParts } from "../../simulator/observe/observedParts.ts";
import { seededInputs } from "./seededInputs.ts";
import { simulatePort } from "../../simulator/workload/simulatePort.ts";
import type { CallPure } from "../../../decorators/ambient.ts";

/** Everything that an instance can be given. The inputs of an instance determine its behaviour. */
export type Input =
  /** `sender` is the number of an instance. */
  { readonly kind: "message"; readonly sender: number; readonly message: Message } | { readonly kind: "start" } | Timer;

export type Timer =
  | { readonly kind: "tick"; readonly handler: string }
  | { readonly kind: "expiry"; readonly handler: string; readonly key: string | undefined };

export interface Surroundings {
  /** The virtual time, in milliseconds. */
  readonly now: () => number;
  readonly emit: (messages: readonly Message[]) => void;
  /** Receives the result of a driver's handler, which is the id of a completed operation. */
  readonly onResult?: (result: unknown) => void;
  /** Receives one line for each failed activation and each undeliverable message. */
  readonly onProblem: (line: string) => void;
  readonly observer?: StateObserver | undefined;
  readonly callPure?: CallPure | undefined;
}

/** The pending timers of one handler, in the order in which they were set. */
interface Lane {
  readonly due: Map<string | undefined, number>;
  latest: number;
  /** True while no timer is due before one that was set earlier, as when all have the same delay. */
  isSorted: boolean;
}

export class Station {
  readonly host: ComponentHost;
  /** The numbers of timer operations, of log records and of failed activations so far. */
  readonly counts = { timers: 0, records: 0, failures: 0 };
  readonly #surroundings: Surroundings;
  readonly #lanes = new Map<string, Lane>();
  readonly #ticks: { readonly handler: string; readonly period: number; due: number }[];
  #syncs: (() => void)[] = [];
  /** One-shot timers and start handlers that wait for the end of a barrier. */
  readonly #deferred: Input[] = [];

  constructor(deployment: Deployment, instance: DeployedInstance, surroundings: Surroundings) {
    takeThread("process");
    const { emit, onProblem, observer } = surroundings;
    this.#surroundings = surroundings;
    this.host = new ComponentHost({
      parts: observedParts(deployment.roles.get(instance.role)?.external === true ? undefined : observer),
      deployment: simulatePort(deployment, instance, false),
      instance,
      emit,
      callPure: surroundings.callPure,
      onFailure: ({ handler, error }) => {
        this.counts.failures++;
        onProblem(`${instance.role}.${handler} threw: ${String(error)}`);
      },
      onDeadLetter: ({ handler, reason }) => onProblem(`a message to ${handler} was dropped, because ${reason}`),
      onRejected: onProblem,
      inputs: seededInputs(instance.number, surroundings.now),
      storage: () => ({
        recover: () => [],
        append: () => {
          this.counts.records++;
        },
        snapshot: () => undefined,
        sync: (done) => void this.#syncs.push(done),
      }),
      clock: {
        set: (handler, key, milliseconds) => this.#setTimer(handler, key, milliseconds),
        clear: (handler, key) => {
          this.counts.timers++;
          this.#lanes.get(handler)?.due.delete(key);
        },
      },
    });
    this.#ticks = this.host.timers.map(({ handler, milliseconds }) => ({
      handler,
      period: milliseconds,
      due: milliseconds,
    }));
  }

  get now(): number {
    return this.#surroundings.now();
  }

  apply(input: Input): void {
    const { host } = this;
    if (input.kind === "message") {
      host.turns.within(() => {
        const message = host.channels === undefined ? input.message : host.channels.accept(input.message);
        if (message !== undefined) this.#deliver(message);
      });
    } else {
      if (input.kind === "expiry") this.#lanes.get(input.handler)?.due.delete(input.key);
      if (host.coordination?.isStopped === true) this.#defer(input);
      else if (input.kind === "start") host.start();
      else if (input.kind === "tick") this.#report(host.fire(input.handler));
      else this.#report(host.expire(input.handler, input.key));
    }
  }

  /** Completes the pending syncs, which releases the messages that wait for them. */
  sync(): void {
    while (this.#syncs.length > 0) {
      const syncs = this.#syncs;
      this.#syncs = [];
      for (const done of syncs) done();
    }
  }

  /**
   * Yields the timers that are due. The caller applies each before it takes the next, because one may clear another.
   */
  *dueTimers(): Generator<Timer> {
    const now = this.#surroundings.now();
    for (const tick of this.#ticks) {
      if (tick.due > now) continue;
      tick.due += tick.period;
      yield { kind: "tick", handler: tick.handler };
    }
    for (const [handler, { due, isSorted }] of this.#lanes) {
      const keys: (string | undefined)[] = [];
      for (const [key, time] of due) {
        if (time <= now) keys.push(key);
        else if (isSorted) break;
      }
      for (const key of keys) if ((due.get(key) ?? Infinity) <= now) yield { kind: "expiry", handler, key };
    }
  }

  /** The time at which the next timer is due, or infinity. */
  get nextDue(): number {
    let next = Math.min(...this.#ticks.map(({ due }) => due));
    for (const { due, isSorted } of this.#lanes.values()) {
      for (const time of due.values()) {
        next = Math.min(next, time);
        if (isSorted) break;
      }
    }
    return next;
  }

  /** A periodic timer skips its turn during a barrier, as in a real process. */
  #defer(input: Input): void {
    if (input.kind !== "tick") this.#deferred.push(input);
  }

  #deliver(message: Message): void {
    const { host } = this;
    this.#report(host.deliver(message));
    if (host.channels === undefined) return;
    if (host.coordination?.isStopped === false) for (const input of this.#deferred.splice(0)) this.apply(input);
    for (const woken of host.channels.takeWoken()) this.#deliver(woken);
  }

  #report(result: unknown): void {
    if (result !== undefined) this.#surroundings.onResult?.(result);
  }

  #setTimer(handler: string, key: string | undefined, milliseconds: number): void {
    this.counts.timers++;
    let lane = this.#lanes.get(handler);
    if (lane === undefined) this.#lanes.set(handler, (lane = { due: new Map(), latest: 0, isSorted: true }));
    const time = this.#surroundings.now() + milliseconds;
    lane.due.delete(key);
    lane.isSorted = lane.due.size === 0 || (lane.isSorted && time >= lane.latest);
    lane.latest = time;
    lane.due.set(key, time);
  }
}
