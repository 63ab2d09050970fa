/**
 * The fault rates of a run. Each run draws its own, because uniform rates hide bugs that need a rare combination.
 *
 * A rate of n means one in n, and 0 means never. Each table lists the values that a run draws from.
 */
import { pick } from "../schedulers/streams.ts";
import type { Scheduler } from "../schedulers/scheduler.ts";
import type { FaultOptions } from "../options.ts";
import type { Tail, Tear } from "../host/tornLog.ts";

/** The last value of each kind is its highest rate. */
const RATES = {
  /** Per message. */
  losses: [0, 0, 40, 12, 4],
  /** Per step. */
  crashes: [0, 40, 15, 6],
  clogs: [0, 40, 12],
  partitions: [0, 0, 60, 20],
  omissions: [0, 0, 60, 20],
  /** Per disk. */
  slowDisks: [0, 0, 3, 1],
} as const;

export type FaultKind = keyof typeof RATES;
const KINDS = Object.keys(RATES) as readonly FaultKind[];

/** The mean number of steps between repairs. */
const REPAIRS = [4, 12, 40, 1] as const;
/** The maximum number of network partitions, and of omissions. A run needs these limits to terminate. */
const FAULT_LIMITS = [4, 4, 12] as const;
const CRASH_LIMITS = [4, 12, 30] as const;
/** Steps before the first fault, so that nodes have state to lose. The warm-up ends early if the system is idle. */
const WARM_UPS = [0, 0, 40, 100] as const;
/** The number of times that faults resume after everything was repaired. */
const RECURRENCES = [0, 1, 3] as const;
/** The rate of crashes immediately after a selected handler sends a message. */
const CRASHES_AFTER_SEND = [0, 6, 2] as const;
/** The rate of links that are stalled when they are first used. */
const STALLS = [0, 8, 3] as const;
/** The rate of crashes whose in-flight messages are delayed. */
const CRASH_DELAYS = [0, 3, 1] as const;
/**
 * The rate of busy steps in which timers may fire. Timers that may always fire use up their firings before any race.
 */
const TIMER_RATES = [1, 4, 12] as const;
/** Upper bounds for long delays, in steps. */
const MAX_DELAYS = [15, 60, 200] as const;
const LIMITED: readonly FaultKind[] = ["crashes", "partitions", "omissions"];
/** The duration of a sync on a slow disk, in steps. A sync ends early if the system is idle. */
const SYNC_DURATIONS = [0, 15, 60, 240] as const;
const RECOVERY_CRASH_RATE = 4;
const TORN_WRITE_RATE = 2;
const TAILS: readonly Tail[] = ["nothing", "zeros", "noise", "later records"];

/** The victims of a crash: a whole node, one of its instances, a subset of its instances, or all nodes. */
export type CrashScope = "node" | "instance" | "some" | "everything";
const CRASH_SCOPES: readonly CrashScope[] = ["node", "instance", "some", "node", "instance", "some", "everything"];

/**
 * Makes all decisions about faults. Its choices belong to the `faults` concern, so they do not shift the run's other
 * choices. The first alternative of each choice is that no fault occurs.
 */
export class FaultProfile {
  readonly #scheduler: Scheduler;
  readonly #rates: ReadonlyMap<FaultKind, number>;
  readonly #repairs: number;
  readonly #faultLimit: number;
  readonly #crashLimit: number;
  readonly #warmUp: number;
  #recurrences: number;
  readonly #crashesAfterSend: number;
  /** Records, by handler name, whether a process may crash after that handler sends. */
  readonly #crashPoints = new Map<string, boolean>();
  readonly #stalls: number;
  readonly #crashDelays: number;
  readonly #timerRate: number;
  /** True if clients issue operations without waiting for replies. */
  readonly hasOpenLoopClients: boolean;
  /** True if crashes prefer nodes that have unsynced records. */
  readonly targetsUnsynced: boolean;
  readonly #happened = new Map<FaultKind, number>();
  #phase: "before" | "on" | "over" = "before";

  constructor(scheduler: Scheduler, options: FaultOptions) {
    this.#scheduler = scheduler;
    const kinds = KINDS.filter((kind) => options === true || (options !== false && options[kind] === true));
    // About one run in three has a single kind of fault, at its highest rate.
    const alone = kinds.length > 1 && this.pick([false, false, true]) ? this.pick(kinds) : undefined;
    const rateOf = (kind: FaultKind): number =>
      alone === undefined ? this.pick(RATES[kind]) : alone === kind ? (RATES[kind].at(-1) ?? 0) : 0;
    this.#rates = new Map(kinds.map((kind) => [kind, rateOf(kind)]));
    this.#repairs = this.pick(REPAIRS);
    this.#faultLimit = this.pick(FAULT_LIMITS);
    this.targetsUnsynced = this.pick([false, true]);
    // The first alternative is neutral, so a run with no fault kinds enabled equals the run without faults.
    const drawFor = <T>(alternatives: readonly [T, ...T[]], ...needed: readonly FaultKind[]): T =>
      needed.every((kind) => kinds.includes(kind)) && kinds.length > 0 ? this.pick(alternatives) : alternatives[0];
    this.#crashLimit = drawFor(CRASH_LIMITS, "crashes");
    this.#crashesAfterSend = drawFor(CRASHES_AFTER_SEND, "crashes");
    this.#stalls = drawFor(STALLS, "clogs");
    this.#crashDelays = drawFor(CRASH_DELAYS, "crashes", "clogs");
    this.#warmUp = drawFor(WARM_UPS);
    this.#recurrences = drawFor(RECURRENCES);
    this.#timerRate = drawFor(TIMER_RATES);
    this.hasOpenLoopClients = drawFor([false, false, true]);
  }

  /** Tests whether faults may occur in step `now`, and ends the warm-up when it is due. */
  isActiveAt(now: number): boolean {
    if (this.#phase === "before" && now >= this.#warmUp) this.#phase = "on";
    return this.isActive;
  }

  get isActive(): boolean {
    return this.#phase === "on";
  }

  /** Ends a period of faults, and returns true if it was the last one. */
  endPeriod(): boolean {
    const isLast = this.#phase === "on" && this.#recurrences-- === 0;
    this.#phase = isLast ? "over" : "on";
    return isLast;
  }

  get isOver(): boolean {
    return this.#phase === "over";
  }

  slowsDisk(): boolean {
    return this.#isDrawn(this.#rates.get("slowDisks") ?? 0);
  }

  /** Decides whether a fault of this kind occurs in this step, or to this message. */
  happens(kind: FaultKind): boolean {
    const before = this.#happened.get(kind) ?? 0;
    if (LIMITED.includes(kind) && before >= (kind === "crashes" ? this.#crashLimit : this.#faultLimit)) return false;
    const happens = this.#happens(this.#rates.get(kind) ?? 0);
    if (happens) this.#happened.set(kind, before + 1);
    return happens;
  }

  /** Decides whether a process crashes immediately after `handler` has sent a message. */
  crashesAfter(handler: string): boolean {
    const before = this.#happened.get("crashes") ?? 0;
    if (this.#crashesAfterSend === 0 || before >= this.#crashLimit) return false;
    const isCrashPoint = this.#crashPoints.get(handler) ?? this.pick([false, true]);
    this.#crashPoints.set(handler, isCrashPoint);
    const crashes = isCrashPoint && this.#happens(this.#crashesAfterSend);
    if (crashes) this.#happened.set("crashes", before + 1);
    return crashes;
  }

  /** Draws the number of steps for which a newly used link stalls. */
  linkStall(): number {
    return this.#happens(this.#stalls) ? this.upTo(this.pick(MAX_DELAYS)) : 0;
  }

  /** Draws the number of steps by which a crashed process's in-flight messages are delayed. */
  delayAfterCrash(): number {
    return this.#happens(this.#crashDelays) ? this.upTo(this.pick(MAX_DELAYS)) : 0;
  }

  /** Decides whether timers may fire in this step although other events are enabled. */
  letTimersFire(): boolean {
    return this.#isDrawn(this.#timerRate);
  }

  /** Decides whether a fault is repaired in this step. */
  repairs(): boolean {
    return this.#happens(this.#repairs);
  }

  crashesInRecovery(): boolean {
    return this.#happens(RECOVERY_CRASH_RATE);
  }

  crashScope(): CrashScope {
    return this.pick(CRASH_SCOPES);
  }

  syncDuration(): number {
    return this.pick(SYNC_DURATIONS);
  }

  /**
   * Decides how much of the record that a crash interrupted reached the disk.
   *
   * @param bytes The record's size on disk, or 0 if no record was being written.
   */
  tear(bytes: number): Tear | undefined {
    if (bytes === 0 || !this.#happens(TORN_WRITE_RATE)) return undefined;
    return { bytes: this.upTo(bytes - 1), tail: this.pick(TAILS) };
  }

  /** Draws a non-empty subset. */
  pickSome<T>(candidates: readonly T[]): readonly T[] {
    const some = candidates.filter(() => this.#scheduler.choose(2, "faults") === 1);
    return some.length > 0 ? some : [this.pick(candidates)];
  }

  /** Draws an integer from 0 to `max`, inclusive. */
  upTo(max: number): number {
    return this.#scheduler.choose(max + 1, "faults");
  }

  #happens(rarity: number): boolean {
    return this.isActive && this.#isDrawn(rarity);
  }

  #isDrawn(rarity: number): boolean {
    return rarity > 0 && this.#scheduler.choose(rarity, "faults") === rarity - 1;
  }

  pick<T>(alternatives: readonly T[]): T {
    return pick((n) => this.#scheduler.choose(n, "faults"), alternatives);
  }
}
