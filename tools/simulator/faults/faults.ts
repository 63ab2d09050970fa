/** What goes wrong in a run. How often is drawn for each run, since uniform rates hide what takes a rare combination. */
import type { Scheduler } from "../schedulers/scheduler.ts";
import type { FaultOptions } from "../options.ts";
import type { Behind, Tear } from "../host/tornLog.ts";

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
const MOST = [4, 4, 12] as const;
const MOST_CRASHES = [4, 12, 30] as const;
/** Before so many steps nothing goes wrong, unless nothing else happens either: who has nothing yet has nothing to lose. */
const BEGINNINGS = [0, 0, 40, 100] as const;
/** How often everything is repaired, and goes on to break, before the faults are over. */
const RECURRENCES = [0, 1, 3] as const;
/** How often a process dies as soon as something that a certain handler sent has left, one in so many; 0 for never. */
const DEATHS_AFTER_SENDING = [0, 6, 2] as const;
/** How many links stand still at first, one in so many; 0 for none. */
const STANDSTILLS = [0, 8, 3] as const;
/** Of how many dead processes the last messages are very late, one in so many; 0 for none. */
const ECHOES = [0, 3, 1] as const;
/** In how many steps timers can fire although something else can happen, one in so many: those that fire all the time never race anything. */
const PACES = [1, 4, 12] as const;
/** What is very late is late by up to so many steps. */
const LATENESS = [15, 60, 200] as const;
const COUNTED: readonly FaultKind[] = ["crashes", "partitions", "omissions"];
/** How long a sync takes on a disk that is slow, in steps; or until nothing else can happen. */
const SLOWNESS = [0, 15, 60, 240] as const;
/** Of those that come back, one in so many dies before it has done so. */
const RELAPSE = 4;
/** One crash in so many leaves a part of a record. */
const TEARS = 2;
const BEHIND: readonly Behind[] = ["nothing", "zeros", "noise", "later records"];

/** Whom a crash strikes: a whole node, one of its instances, any of them, or everything at once. */
export type Strike = "node" | "instance" | "some" | "everything";
const STRIKES: readonly Strike[] = ["node", "instance", "some", "node", "instance", "some", "everything"];

/**
 * Decides about faults. Its choices are a concern of their own, so that faults leave the rest of a run as it is; the
 * first alternative is always that nothing happens.
 */
export class Faults {
  readonly #scheduler: Scheduler;
  readonly #rates: ReadonlyMap<FaultKind, number>;
  readonly #repairs: number;
  readonly #most: number;
  readonly #mostCrashes: number;
  readonly #beginning: number;
  #recurrences: number;
  readonly #deathsAfterSending: number;
  /** Whether a process may die when it has sent something from there, by the names of handlers. */
  readonly #deadly = new Map<string, boolean>();
  readonly #standstills: number;
  readonly #echoes: number;
  readonly #pace: number;
  /** Whether clients issue operations without waiting for answers. */
  readonly areClientsImpatient: boolean;
  /** Whether crashes rather strike where something is not on stable storage yet. */
  readonly #aims: boolean;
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
    this.#most = this.#draw(MOST);
    this.#aims = this.#draw([false, true]);
    // The first alternative changes nothing, so that a run in which nothing can go wrong is the run without faults.
    const drawFor = <T>(alternatives: readonly [T, ...T[]], ...needed: readonly FaultKind[]): T =>
      needed.every((kind) => kinds.includes(kind)) && kinds.length > 0 ? this.#draw(alternatives) : alternatives[0];
    this.#mostCrashes = drawFor(MOST_CRASHES, "crashes");
    this.#deathsAfterSending = drawFor(DEATHS_AFTER_SENDING, "crashes");
    this.#standstills = drawFor(STANDSTILLS, "clogs");
    this.#echoes = drawFor(ECHOES, "crashes", "clogs");
    this.#beginning = drawFor(BEGINNINGS);
    this.#recurrences = drawFor(RECURRENCES);
    this.#pace = drawFor(PACES);
    this.areClientsImpatient = drawFor([false, false, true]);
  }

  /** Whether anything can go wrong in this step. */
  areOnAt(now: number): boolean {
    if (this.#phase === "before" && now >= this.#beginning) this.#phase = "on";
    return this.areOn;
  }

  get areOn(): boolean {
    return this.#phase === "on";
  }

  /** Everything is repaired. Gives whether it was for the last time; unless it was, things go on to break. */
  pause(): boolean {
    const isLast = this.#phase === "on" && this.#recurrences-- === 0;
    this.#phase = isLast ? "over" : "on";
    return isLast;
  }

  get areOver(): boolean {
    return this.#phase === "over";
  }

  /** Whether crashes rather strike where something is not on stable storage yet. */
  get aims(): boolean {
    return this.#aims;
  }

  /** Whether a disk is slow. */
  slowsDisk(): boolean {
    return this.#isDrawn(this.#rates.get("slowDisks") ?? 0);
  }

  /** Whether there is a fault of this kind in this step, or with this message. */
  happens(kind: FaultKind): boolean {
    const before = this.#happened.get(kind) ?? 0;
    if (COUNTED.includes(kind) && before >= (kind === "crashes" ? this.#mostCrashes : this.#most)) return false;
    const happens = this.#happens(this.#rates.get(kind) ?? 0);
    if (happens) this.#happened.set(kind, before + 1);
    return happens;
  }

  /** Whether a process dies that has just sent something from a handler. */
  killsAfter(handler: string): boolean {
    const before = this.#happened.get("crashes") ?? 0;
    if (this.#deathsAfterSending === 0 || before >= this.#mostCrashes) return false;
    const isDeadly = this.#deadly.get(handler) ?? this.#draw([false, true]);
    this.#deadly.set(handler, isDeadly);
    const kills = isDeadly && this.#happens(this.#deathsAfterSending);
    if (kills) this.#happened.set("crashes", before + 1);
    return kills;
  }

  /** For how many steps nothing arrives that is sent over a link which was not used before. */
  standstill(): number {
    return this.#happens(this.#standstills) ? this.upTo(this.#draw(LATENESS)) : 0;
  }

  /** By how many steps everything is late that a process had sent when it died. */
  echo(): number {
    return this.#happens(this.#echoes) ? this.upTo(this.#draw(LATENESS)) : 0;
  }

  /** Whether timers can fire in this step although something else can happen. */
  letTimersFire(): boolean {
    return this.#isDrawn(this.#pace);
  }

  /** Whether something that is broken is repaired in this step. */
  repairs(): boolean {
    return this.#happens(this.#repairs);
  }

  /** Whether a process dies while it recovers. */
  relapses(): boolean {
    return this.#happens(RELAPSE);
  }

  strike(): Strike {
    return this.#draw(STRIKES);
  }

  /** For how many steps a sync does not end on a disk that is slow. */
  slowness(): number {
    return this.#draw(SLOWNESS);
  }

  /**
   * What is left of the record that was being written when a process died.
   *
   * @param bytes how long it is; 0 when there was none
   */
  tear(bytes: number): Tear | undefined {
    if (bytes === 0 || !this.#happens(TEARS)) return undefined;
    return { bytes: this.upTo(bytes - 1), behind: this.#draw(BEHIND) };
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
  upTo(most: number): number {
    return this.#scheduler.choose(most + 1, "faults");
  }

  #happens(rarity: number): boolean {
    return this.areOn && this.#isDrawn(rarity);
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
