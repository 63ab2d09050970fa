/** What goes wrong in a run. How often is drawn for each run, since uniform rates hide what takes a rare combination. */
import type { Scheduler } from "../schedulers/scheduler.ts";
import type { FaultOptions } from "../options.ts";
import type { Tail, Tear } from "../host/tornLog.ts";

/** How often each kind of fault happens in a run, one in so many; 0 for never. The last is the highest rate. */
const RATES = {
  /** For each message. */
  losses: [0, 0, 40, 12, 4],
  /** For each step. */
  crashes: [0, 40, 15, 6],
  clogs: [0, 40, 12],
  partitions: [0, 0, 60, 20],
  omissions: [0, 0, 60, 20],
  /** For each disk. */
  slowDisks: [0, 0, 3, 1],
} as const;

export type FaultKind = keyof typeof RATES;
const KINDS = Object.keys(RATES) as readonly FaultKind[];

/** How long what is broken stays so, in steps on the average. */
const REPAIRS = [4, 12, 40, 1] as const;
/** A run has an end, so there is an end to its crashes, partitions and omissions: of each so many. */
const FAULT_LIMITS = [4, 4, 12] as const;
const CRASH_LIMITS = [4, 12, 30] as const;
/** Before so many steps nothing goes wrong, unless nothing else happens either: who has nothing yet has nothing to lose. */
const WARM_UPS = [0, 0, 40, 100] as const;
/** How often everything is repaired, and goes on to break, before the faults are over. */
const RECURRENCES = [0, 1, 3] as const;
/** How often a process dies as soon as something that a certain handler sent has left, one in so many; 0 for never. */
const CRASHES_AFTER_SEND = [0, 6, 2] as const;
/** How many links stand still at first, one in so many; 0 for none. */
const STALLS = [0, 8, 3] as const;
/** Of how many dead processes the last messages are very late, one in so many; 0 for none. */
const CRASH_DELAYS = [0, 3, 1] as const;
/** In how many steps timers can fire although something else can happen, one in so many: those that fire all the time never race anything. */
const TIMER_RATES = [1, 4, 12] as const;
/** What is very late is late by up to so many steps. */
const MAX_DELAYS = [15, 60, 200] as const;
const LIMITED: readonly FaultKind[] = ["crashes", "partitions", "omissions"];
/** How long a sync takes on a disk that is slow, in steps; or until nothing else can happen. */
const SYNC_DURATIONS = [0, 15, 60, 240] as const;
/** Of those that come back, one in so many dies before it has done so. */
const RECOVERY_CRASH_RATE = 4;
/** One crash in so many leaves a part of a record. */
const TORN_WRITE_RATE = 2;
const TAILS: readonly Tail[] = ["nothing", "zeros", "noise", "later records"];

/** Whom a crash strikes: a whole node, one of its instances, any of them, or everything at once. */
export type CrashScope = "node" | "instance" | "some" | "everything";
const CRASH_SCOPES: readonly CrashScope[] = ["node", "instance", "some", "node", "instance", "some", "everything"];

/**
 * Decides about faults. Its choices are a concern of their own, so that faults leave the rest of a run as it is; the
 * first alternative is always that nothing happens.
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
  /** Whether a process may die when it has sent something from there, by the names of handlers. */
  readonly #crashPoints = new Map<string, boolean>();
  readonly #stalls: number;
  readonly #crashDelays: number;
  readonly #timerRate: number;
  /** Whether clients issue operations without waiting for answers. */
  readonly hasOpenLoopClients: boolean;
  /** Whether crashes rather strike where something is not on stable storage yet. */
  readonly #targetsUnsynced: boolean;
  readonly #happened = new Map<FaultKind, number>();
  #phase: "before" | "on" | "over" = "before";

  constructor(scheduler: Scheduler, options: FaultOptions) {
    this.#scheduler = scheduler;
    const kinds = KINDS.filter((kind) => options === true || (options !== false && options[kind] === true));
    // Every third run or so has one kind of fault alone, and much of it.
    const alone = kinds.length > 1 && this.#draw([false, false, true]) ? this.#draw(kinds) : undefined;
    const rateOf = (kind: FaultKind): number =>
      alone === undefined ? this.#draw(RATES[kind]) : alone === kind ? (RATES[kind].at(-1) ?? 0) : 0;
    this.#rates = new Map(kinds.map((kind) => [kind, rateOf(kind)]));
    this.#repairs = this.#draw(REPAIRS);
    this.#faultLimit = this.#draw(FAULT_LIMITS);
    this.#targetsUnsynced = this.#draw([false, true]);
    // The first alternative changes nothing, so that a run in which nothing can go wrong is the run without faults.
    const drawFor = <T>(alternatives: readonly [T, ...T[]], ...needed: readonly FaultKind[]): T =>
      needed.every((kind) => kinds.includes(kind)) && kinds.length > 0 ? this.#draw(alternatives) : alternatives[0];
    this.#crashLimit = drawFor(CRASH_LIMITS, "crashes");
    this.#crashesAfterSend = drawFor(CRASHES_AFTER_SEND, "crashes");
    this.#stalls = drawFor(STALLS, "clogs");
    this.#crashDelays = drawFor(CRASH_DELAYS, "crashes", "clogs");
    this.#warmUp = drawFor(WARM_UPS);
    this.#recurrences = drawFor(RECURRENCES);
    this.#timerRate = drawFor(TIMER_RATES);
    this.hasOpenLoopClients = drawFor([false, false, true]);
  }

  /** Whether anything can go wrong in this step. */
  isActiveAt(now: number): boolean {
    if (this.#phase === "before" && now >= this.#warmUp) this.#phase = "on";
    return this.isActive;
  }

  get isActive(): boolean {
    return this.#phase === "on";
  }

  /** Everything is repaired. Gives whether it was for the last time; unless it was, things go on to break. */
  endPeriod(): boolean {
    const isLast = this.#phase === "on" && this.#recurrences-- === 0;
    this.#phase = isLast ? "over" : "on";
    return isLast;
  }

  get isOver(): boolean {
    return this.#phase === "over";
  }

  /** Whether crashes rather strike where something is not on stable storage yet. */
  get targetsUnsynced(): boolean {
    return this.#targetsUnsynced;
  }

  /** Whether a disk is slow. */
  slowsDisk(): boolean {
    return this.#isDrawn(this.#rates.get("slowDisks") ?? 0);
  }

  /** Whether there is a fault of this kind in this step, or with this message. */
  happens(kind: FaultKind): boolean {
    const before = this.#happened.get(kind) ?? 0;
    if (LIMITED.includes(kind) && before >= (kind === "crashes" ? this.#crashLimit : this.#faultLimit)) return false;
    const happens = this.#happens(this.#rates.get(kind) ?? 0);
    if (happens) this.#happened.set(kind, before + 1);
    return happens;
  }

  /** Whether a process dies that has just sent something from a handler. */
  crashesAfter(handler: string): boolean {
    const before = this.#happened.get("crashes") ?? 0;
    if (this.#crashesAfterSend === 0 || before >= this.#crashLimit) return false;
    const isCrashPoint = this.#crashPoints.get(handler) ?? this.#draw([false, true]);
    this.#crashPoints.set(handler, isCrashPoint);
    const crashes = isCrashPoint && this.#happens(this.#crashesAfterSend);
    if (crashes) this.#happened.set("crashes", before + 1);
    return crashes;
  }

  /** For how many steps nothing arrives that is sent over a link which was not used before. */
  linkStall(): number {
    return this.#happens(this.#stalls) ? this.upTo(this.#draw(MAX_DELAYS)) : 0;
  }

  /** By how many steps everything is late that a process had sent when it died. */
  delayAfterCrash(): number {
    return this.#happens(this.#crashDelays) ? this.upTo(this.#draw(MAX_DELAYS)) : 0;
  }

  /** Whether timers can fire in this step although something else can happen. */
  letTimersFire(): boolean {
    return this.#isDrawn(this.#timerRate);
  }

  /** Whether something that is broken is repaired in this step. */
  repairs(): boolean {
    return this.#happens(this.#repairs);
  }

  /** Whether a process dies while it recovers. */
  crashesInRecovery(): boolean {
    return this.#happens(RECOVERY_CRASH_RATE);
  }

  crashScope(): CrashScope {
    return this.#draw(CRASH_SCOPES);
  }

  /** For how many steps a sync does not end on a disk that is slow. */
  syncDuration(): number {
    return this.#draw(SYNC_DURATIONS);
  }

  /**
   * What is left of the record that was being written when a process died.
   *
   * @param bytes how long it is; 0 when there was none
   */
  tear(bytes: number): Tear | undefined {
    if (bytes === 0 || !this.#happens(TORN_WRITE_RATE)) return undefined;
    return { bytes: this.upTo(bytes - 1), tail: this.#draw(TAILS) };
  }

  /** One of several; there is at least one. */
  pick<T>(candidates: readonly T[]): T {
    return this.#draw(candidates);
  }

  /** Some of several, at least one. */
  pickSome<T>(candidates: readonly T[]): readonly T[] {
    const some = candidates.filter(() => this.#scheduler.choose(2, "faults") === 1);
    return some.length > 0 ? some : [this.pick(candidates)];
  }

  /** A number up to `most`. */
  upTo(max: number): number {
    return this.#scheduler.choose(max + 1, "faults");
  }

  #happens(rarity: number): boolean {
    return this.isActive && this.#isDrawn(rarity);
  }

  #isDrawn(rarity: number): boolean {
    return rarity > 0 && this.#scheduler.choose(rarity, "faults") === rarity - 1;
  }

  #draw<T>(alternatives: readonly T[]): T {
    const drawn = alternatives[this.#scheduler.choose(alternatives.length, "faults")];
    if (drawn === undefined) throw new Error("There is nothing to draw from.");
    return drawn;
  }
}
