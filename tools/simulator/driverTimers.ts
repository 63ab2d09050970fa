/**
 * Decides when the timers of drivers fire, such as the one that repeats an unanswered request:
 *
 *     @Every(500) retry(): void { if (this.pending) this.leader.propose(this.pending); }
 *
 * A retry matters while the first request is still in flight, after that was lost, and after the servers have recovered.
 * Each operation therefore gives each timer of its client a few firings for each of these moments, so a run still ends.
 *
 * The choices have a concern of their own, in which 0 fires nothing. A recorded run without them thus keeps its meaning,
 * and shrinking removes the firings that a violation does not need.
 */
import { type Choose, resumptionOf } from "../../runtime/index.ts";
import type { Incarnations } from "./faults/incarnations.ts";
import type { PendingTimer } from "./host/simulatedClock.ts";
import type { Scheduler } from "./schedulers/scheduler.ts";
import { pick } from "./schedulers/streams.ts";
import type { SimulatedClient } from "./simulatedClient.ts";
import type { Command, SimulatedCluster } from "./simulatedCluster.ts";

/** `idle` means that nothing is in flight, and `last` that the run would end now. */
export type Moment = "busy" | "idle" | "last";

export interface DriverFiring {
  readonly kind: "driverTimer";
  readonly client: SimulatedClient;
  readonly handler: string;
  readonly command: Command;
}

/** A timer may fire at a moment until it has fired this often since its client's latest operation. */
const FIRINGS: Readonly<Record<Moment, number>> = { busy: 3, idle: 6, last: 9 };
/** The odds against a firing in a busy step. Each run draws its own, because retries at every step would hide replies. */
const PATIENCE = [256, 32, 4] as const;
/** The odds for a firing while nothing is in flight. */
const URGENCY = 15;

interface DriverTimersOptions {
  readonly clients: readonly SimulatedClient[];
  readonly cluster: SimulatedCluster<unknown>;
  readonly incarnations: Incarnations;
  readonly scheduler: Scheduler;
}

export class DriverTimers {
  readonly #clients: readonly SimulatedClient[];
  readonly #cluster: SimulatedCluster<unknown>;
  readonly #incarnations: Incarnations;
  readonly #choose: Choose;
  readonly #fired = new Map<string, number>();
  #patience: number | undefined;

  constructor({ clients, cluster, incarnations, scheduler }: DriverTimersOptions) {
    this.#clients = clients;
    this.#cluster = cluster;
    this.#incarnations = incarnations;
    this.#choose = (n) => scheduler.choose(n, "drivers");
  }

  /** Returns the timer that fires before the next event, if any does. */
  choose(moment: Moment): DriverFiring | undefined {
    const enabled = this.#clients
      .flatMap((client) => this.#timersOf(client))
      .filter((firing) => this.#countOf(firing) < FIRINGS[moment]);
    if (enabled.length === 0) return undefined;
    const [skips, weight] = moment === "busy" ? [(this.#patience ??= pick(this.#choose, PATIENCE)), 1] : [1, URGENCY];
    const choice = this.#choose(skips + weight * enabled.length);
    const firing = choice < skips ? undefined : enabled[(choice - skips) % enabled.length];
    if (firing !== undefined) this.#fired.set(identify(firing), this.#countOf(firing) + 1);
    return firing;
  }

  #countOf(firing: DriverFiring): number {
    return this.#fired.get(identify(firing)) ?? 0;
  }

  #timersOf(client: SimulatedClient): readonly DriverFiring[] {
    if (!this.#incarnations.hasStarted(client.instance)) return [];
    const firingOf = (handler: string, command: Command): DriverFiring => ({
      kind: "driverTimer",
      client,
      handler,
      command,
    });
    const periodic = this.#cluster.hostOf(client.instance).timers;
    const oneShots = this.#cluster.pendingTimers(client.instance).filter((timer) => !isDeadline(timer));
    return [
      ...periodic.map(({ handler }) => firingOf(handler, { kind: "fire", handler })),
      ...oneShots.map((timer) => firingOf(timer.handler, { kind: "expire", timer })),
    ];
  }
}

/** A deadline passes only at quiescence, because an early one would hide the reply. */
function isDeadline({ handler }: PendingTimer): boolean {
  return resumptionOf(handler)?.kind === "deadline";
}

function identify({ client, handler }: DriverFiring): string {
  return `${String(client.instance.number)} ${String(client.issued)} ${handler}`;
}
