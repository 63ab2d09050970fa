/** Enumerates the events that are enabled in a run, and lets the scheduler choose one. */
import type { DeployedInstance, Deployment } from "../../runtime/index.ts";
import type { Alternative, Scheduler } from "./schedulers/scheduler.ts";
import { type DriverFiring, DriverTimers, type Moment } from "./driverTimers.ts";
import type { FaultInjector } from "./faults/faultInjector.ts";
import type { SimulatedCluster } from "./simulatedCluster.ts";
import type { Forwards } from "./forwards.ts";
import type { Incarnations } from "./faults/incarnations.ts";
import type { Arrival, Network } from "./network.ts";
import type { OneShots } from "./host/oneShots.ts";
import type { SimulatedClient } from "./simulatedClient.ts";
import type { PendingTimer } from "./host/simulatedClock.ts";

/** A repeated timer fires at arbitrary moments, and again at quiescence, so that work that waits for it completes. */
const FIRINGS = { early: 3, total: 6 };

interface RepeatedTimer {
  readonly instance: DeployedInstance;
  readonly handler: string;
  fired: number;
}

/** An enabled event. */
export type Move =
  | Arrival
  | (Alternative & { readonly kind: "resend" | "heal" })
  | (Alternative & { readonly kind: "operation"; readonly client: SimulatedClient })
  | (Alternative & { readonly kind: "sync" | "start"; readonly instance: DeployedInstance })
  | (Alternative & { readonly kind: "timer"; readonly timer: RepeatedTimer; readonly atQuiescence: boolean })
  | (Alternative & {
      readonly kind: "oneShot";
      readonly instance: DeployedInstance;
      readonly timer: PendingTimer;
      readonly atQuiescence: boolean;
    });

export interface MovesOptions {
  readonly deployment: Deployment;
  readonly scheduler: Scheduler;
  readonly cluster: SimulatedCluster<unknown>;
  readonly network: Network;
  readonly forwards: Forwards;
  readonly incarnations: Incarnations;
  readonly clients: readonly SimulatedClient[];
  readonly oneShots: OneShots;
  readonly injector: FaultInjector | undefined;
}

export class Moves {
  readonly #options: MovesOptions;
  readonly #timers: readonly RepeatedTimer[];
  readonly #driverTimers: DriverTimers;
  readonly #withStorage: readonly DeployedInstance[];
  readonly #withOneShots: readonly DeployedInstance[];

  constructor(options: MovesOptions) {
    const { deployment, cluster } = options;
    this.#options = options;
    const servers = deployment.instances.filter(({ role }) => deployment.roles.get(role)?.external !== true);
    this.#driverTimers = new DriverTimers(options);
    this.#timers = servers.flatMap((instance) =>
      cluster.hostOf(instance).timers.map(({ handler }) => ({ instance, handler, fired: 0 })),
    );
    this.#withStorage = deployment.instances.filter((instance) => cluster.storageOf(instance).length > 0);
    this.#withOneShots = deployment.instances.filter(({ role }) =>
      [...(deployment.roles.get(role)?.timers.values() ?? [])].some(({ trigger }) => trigger.kind === "after"),
    );
  }

  /** Returns the next event, or undefined if none is enabled. */
  choose(): Move | DriverFiring | undefined {
    const { scheduler } = this.#options;
    const moves = this.#enabled();
    const firing = this.#driverTimers.choose(momentOf(moves));
    if (firing !== undefined || moves.length === 0) return firing;
    const chosen = moves[scheduler.choose(moves.length, "schedule", moves)];
    if (chosen === undefined) throw new Error("The scheduler's choice is out of range.");
    return chosen;
  }

  /**
   * Lists the enabled events. Messages come first, in send order, so always choosing the first event is a valid run.
   */
  #enabled(): readonly Move[] {
    const { network, forwards, clients, incarnations, injector, cluster } = this.#options;
    const moves: Move[] = network.arrivals();
    if (forwards.resendable.length > 0) moves.push({ kind: "resend" });
    for (const client of clients) if (client.mayIssue) moves.push({ kind: "operation", client });
    for (const instance of incarnations.unstarted) {
      if (!cluster.isStopped(instance)) moves.push({ kind: "start", instance });
    }
    this.#addSyncs(moves);
    // Generated clients do not know which messages get a reply, so they give up even when nothing was lost.
    const mayGoUnanswered = injector !== undefined || this.#options.deployment.system.generated !== undefined;
    if (moves.length === 0 && mayGoUnanswered) this.#giveUp(moves);
    const isIdle = moves.length === 0;
    const atQuiescence = isIdle && injector?.isOver !== false;
    if (isIdle && !atQuiescence) moves.push({ kind: "heal" });
    if (isIdle || injector?.letTimersFire() !== false) this.#addTimers(moves, atQuiescence);
    return moves;
  }

  #addSyncs(moves: Move[]): void {
    const { incarnations, cluster } = this.#options;
    for (const instance of this.#withStorage) {
      const storage = cluster.storageOf(instance);
      if (!incarnations.isUp(instance) || !storage.mayEndSync) continue;
      moves.push({ kind: "sync", instance });
    }
  }

  /** Lets each blocked client stop waiting for its replies and issue its next operation. */
  #giveUp(moves: Move[]): void {
    for (const client of this.#options.clients) if (client.isStuck) moves.push({ kind: "operation", client });
  }

  #addTimers(moves: Move[], atQuiescence: boolean): void {
    const { oneShots, cluster } = this.#options;
    for (const timer of this.#timers) {
      const { instance } = timer;
      if (timer.fired >= (atQuiescence ? FIRINGS.total : FIRINGS.early) || !this.#mayFireAt(instance)) continue;
      moves.push({ kind: "timer", timer, atQuiescence });
    }
    const { continuing } = cluster;
    for (const instance of continuing.size === 0
      ? this.#withOneShots
      : new Set([...this.#withOneShots, ...continuing])) {
      // Before quiescence, `DriverTimers` decides for the clients.
      if (!atQuiescence && this.#options.deployment.roles.get(instance.role)?.external === true) continue;
      const pending = cluster.pendingTimers(instance);
      if (pending.length === 0 || !this.#mayFireAt(instance)) continue;
      for (const timer of pending) {
        if (!oneShots.mayFire(instance, timer, atQuiescence)) continue;
        moves.push({ kind: "oneShot", instance, timer, atQuiescence });
      }
    }
  }

  /**
   * Tests whether timers may fire at an instance. Delaying them at a stopped instance is legal, because timers may be
   * slow.
   */
  #mayFireAt(instance: DeployedInstance): boolean {
    const { incarnations, cluster } = this.#options;
    return incarnations.isUp(instance) && !cluster.isStopped(instance);
  }
}

function momentOf(moves: readonly Move[]): Moment {
  if (moves.length === 0) return "last";
  return moves.every(endsWait) ? "idle" : "busy";
}

/** Tests for an event that needs only time to pass. */
function endsWait(move: Move): boolean {
  if (move.kind === "operation") return move.client.isStuck;
  return move.kind === "timer" || move.kind === "oneShot" || move.kind === "heal";
}
