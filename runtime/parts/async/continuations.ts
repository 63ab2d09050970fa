/**
 * Runs the promise reactions and timer callbacks of one host. An activation is one message, reply or timer, plus every
 * reaction that follows, so the host drains the queue of reactions before it commits.
 */
import type { HeldValues, SchedulerOptions, TimerChange } from "../../host/interfaces/asyncPart.ts";
import { runningScope, type HostScope, type Inherited } from "../../host/scope/hostScope.ts";
import { rawOf } from "../../state/membraneViews.ts";
import type { Cause } from "../../wire/cause.ts";
import type { Captures } from "./captures.ts";
import type { SuspendedActivation } from "./holders.ts";
import type { InitialTimers } from "../../host/scope/initialTimers.ts";
import type { Inputs } from "../../host/scope/inputs.ts";

const NOTHING: readonly never[] = [];

/** An activation that has created promises or timers. Its continuations run as part of it, under its scope and key. */
export class OriginActivation implements SuspendedActivation {
  pending = 0;
  /** The number of its timers that have not been cleared. */
  timers = 0;
  revival: SuspendedActivation["revival"];
  held: SuspendedActivation["held"] = [];
  idle: SuspendedActivation["idle"];
  entries: SuspendedActivation["entries"];
  taken: SuspendedActivation["taken"];
  leader: SuspendedActivation["leader"];
  followers: SuspendedActivation["followers"];
  isInitial = false;
  storesCode = false;
  /** Defined from the start of the handler of a message until its result has settled. */
  hasEnded: (() => boolean) | undefined;
  /** True for the origin of a timer that holds nothing. It never runs, because each firing gets a fork. */
  isTemplate = false;
  /** Assigned once a later activation can reach the origin. */
  name: string | undefined;
  /** Restores what the host knew about the activation when it last ran. */
  restore: (() => void) | undefined;
  /** The last activations that touched the origin's promises, and that ran its code. */
  visitedIn: number;
  ranIn = 0;

  constructor(
    readonly handler: string,
    readonly createdIn: number,
    readonly inherited: Inherited,
    readonly cause: Cause | undefined,
  ) {
    this.visitedIn = createdIn;
  }

  get mayRevive(): boolean {
    return this.timers > 0 || this.leader !== undefined || this.followers !== undefined;
  }

  /** Creates an origin for one pending callback, with the same scope and key but without locals. */
  fork(isTemplate: boolean): OriginActivation {
    const fork = new OriginActivation(this.handler, this.createdIn, this.inherited, this.cause?.hold());
    fork.restore = this.restore;
    fork.pending = 1;
    fork.isTemplate = isTemplate;
    return fork;
  }
}

/** A timer or a deadline, which the clock knows by `handler` and `key`. */
export interface Alarm {
  readonly handler: string;
  readonly key: string;
  origin: OriginActivation;
  readonly milliseconds: number;
  readonly ring: () => void;
  /** Present on a timer. It is false after `unref()`. */
  readonly isAwaitedAtExit?: () => boolean;
  readonly repeats?: boolean;
}

/** A handler gets a warning once this many of its activations have each compared more containers than `SLOW_WORK`. */
const SLOW_ACTIVATIONS = 20;
const SLOW_WORK = 500;
const SLOW_WARNING =
  "is slow, because it compares many objects of the state that a timer or a suspended handler may hold. " +
  'Let the callback of the timer capture only keys, or let a worker end when it is idle. See "The cost of held state" in docs/reference/continuations.md.';

/** @throws Error outside an activation. */
export function running(): Continuations {
  return runningScope().scheduler as Continuations;
}

export class Continuations {
  readonly inputs: Inputs;
  /** Undefined during construction, and for untracked state. */
  held: HeldValues | undefined;
  initial: InitialTimers | undefined;
  isUsed = false;
  wasUsed = false;
  wasSuspended = false;
  hasResumed = false;

  readonly #options: SchedulerOptions;
  readonly #alarms = new Map<string, Alarm>();
  readonly #slowActivations = new Map<string, number>();
  readonly #scope: HostScope;
  #origin: OriginActivation | undefined;
  #ran: OriginActivation[] = [];
  #jobs: (readonly [OriginActivation, () => void])[] = [];
  #checks: (() => void)[] = [];
  #failures: unknown[] = [];
  #undo: (() => unknown)[] = [];
  /** The new timers whose captured variables are known. */
  readonly #described: (readonly [Alarm, Captures])[] = [];
  #timerChanges: TimerChange[] = [];

  constructor(options: SchedulerOptions) {
    this.#options = options;
    this.#scope = options.scope;
    this.inputs = options.scope.inputs;
    options.scope.scheduler = this;
  }

  get isRunning(): boolean {
    return this.#scope.isRunning;
  }

  get isSuspended(): boolean {
    return this.#ran.some(({ pending }) => pending > 1);
  }

  /** The origin of the running code. */
  get origin(): OriginActivation {
    if (this.#origin !== undefined) return this.#origin;
    const { start, activation, callPure, cause } = this.#scope;
    const origin = new OriginActivation(
      start.message,
      activation,
      { drawTest: start.drawTest, callPure },
      cause?.hold(),
    );
    origin.isInitial = this.initial !== undefined;
    // The simulator does not record the names that a constructor draws.
    if (origin.isInitial) origin.name = origin.handler;
    this.#noteRun(origin);
    return (this.#origin = origin);
  }

  /**
   * Records an access to the promises or the locals of an origin.
   *
   * @returns true if they are older than the running activation, so that a rollback must restore them.
   */
  visit(origin: OriginActivation): boolean {
    if (origin.visitedIn !== this.#scope.activation) {
      origin.visitedIn = this.#scope.activation;
      this.#report(origin);
    }
    return origin.createdIn !== this.#scope.activation;
  }

  /** Tests whether this activation has created the origin, whose code is running, and has queued no reaction. */
  isAlone(origin: OriginActivation): boolean {
    return origin === this.#origin && origin.createdIn === this.#scope.activation && this.#jobs.length === 0;
  }

  /** Counts a reaction or an alarm that will run the code of `origin`. */
  suspend(origin: OriginActivation): void {
    origin.pending++;
  }

  onRollback(undo: () => unknown): void {
    if (!this.hasResumed) this.#undo.push(undo);
  }

  /** Queues a job that {@link suspend} has counted. */
  enqueue(origin: OriginActivation, job: () => void): void {
    this.isUsed = true;
    this.#jobs.push([origin, job]);
  }

  queueMicrotask(job: () => void): void {
    this.suspend(this.origin);
    this.enqueue(this.origin, job);
  }

  /** Registers a look at a promise for the end of the activation, when all of its reactions have run. */
  onCommit(check: () => void): void {
    this.isUsed = true;
    this.#checks.push(check);
  }

  /** Counts an error that undoes nothing. */
  fail(error: unknown): void {
    this.isUsed = true;
    this.#failures.push(error);
  }

  reportStray(error: Error): void {
    this.#options.onStray(error);
  }

  /** Reads `then` without the membrane, for which it would be an access to an entry. */
  thenOf(value: object): unknown {
    return ((rawOf(value) ?? value) as { readonly then?: unknown }).then;
  }

  /** Returns what a reaction receives for the value of a promise. */
  receive(value: unknown, giver: OriginActivation | undefined): unknown {
    return giver === undefined || this.held === undefined
      ? value
      : this.held.receive(value as object, giver, this.origin);
  }

  /** Sets an alarm, or sets it again. The clock learns of it when the activation commits. */
  arm(alarm: Alarm, captures?: Captures): void {
    if (captures !== undefined) this.#described.push([alarm, captures]);
    if (alarm.origin.pending === 0) alarm.origin.revival = "due";
    this.#replace(alarm.key, alarm);
    this.#timerChanges.push({ handler: alarm.handler, key: alarm.key, milliseconds: alarm.milliseconds });
  }

  /** Cancels an alarm. The clock hears of it even if the alarm has rung, because the order of the two matters. */
  disarm({ handler, key }: Pick<Alarm, "handler" | "key">): void {
    this.#replace(key, undefined);
    this.#timerChanges.push({ handler, key, milliseconds: undefined });
  }

  get alarms(): Iterable<Alarm> {
    return this.#alarms.values();
  }

  /** Counts the running handler as open until `hasEnded` holds. */
  openUntil(hasEnded: () => boolean): void {
    if (this.#origin !== undefined && this.#options.open !== undefined) this.#origin.hasEnded = hasEnded;
  }

  find(key: string): Alarm | undefined {
    return this.#alarms.get(key);
  }

  ring(key: string): void {
    const alarm = this.#alarms.get(key);
    if (alarm === undefined) return;
    this.#alarms.delete(key);
    this.#run(alarm.origin.isTemplate ? alarm.origin.fork(false) : alarm.origin, alarm.ring);
  }

  drain(): void {
    while (this.#jobs.length > 0) {
      const jobs = this.#jobs;
      this.#jobs = [];
      for (const [origin, job] of jobs) this.#run(origin, job);
    }
  }

  abandon(): void {
    this.drain();
    for (const alarm of this.#alarms.values())
      if (alarm.origin.createdIn === this.#scope.activation) this.disarm(alarm);
  }

  conclude(): void {
    const last = this.#origin;
    const mayRunAgain = last !== undefined && (last.pending > 1 || last.mayRevive);
    if (mayRunAgain) last.restore = this.#options.save();
    for (const origin of this.#ran)
      if (origin.pending > 1 && origin.createdIn === this.#scope.activation) this.#report(origin);
  }

  commit(): readonly unknown[] {
    for (const origin of this.#ran) origin.pending--;
    if (this.#ran.length > 0) this.held?.keepFor(this.#ran);
    for (const origin of this.#ran) {
      this.#noteIfOpen(origin);
      this.wasSuspended ||= origin.pending > 0 || origin.mayRevive;
    }
    this.#warnIfSlow();
    for (const check of this.#checks) check();
    this.wasUsed ||= this.isUsed;
    for (const [alarm, captures] of this.#described) this.#detach(alarm, captures);
    for (const origin of this.#ran) if (origin.pending === 0 && !origin.mayRevive) origin.cause?.release();
    const failures = this.#failures.length === 0 ? NOTHING : this.#failures;
    this.#reset();
    return failures;
  }

  takeTimerChanges(): readonly TimerChange[] {
    const changes = this.#timerChanges;
    if (changes.length === 0) return NOTHING;
    this.#timerChanges = [];
    return changes;
  }

  rollback(): void {
    for (const origin of this.#ran) origin.pending--;
    for (const undo of this.#undo.reverse()) undo();
    this.#reset();
  }

  /** Separates a timer that holds nothing from its creator. For the creator, that is the same as clearing the timer. */
  #detach(alarm: Alarm, captures: Captures): void {
    const { origin, key } = alarm;
    if (!this.#alarms.has(key) || this.held?.mayDetach(origin, captures) !== true) return;
    origin.pending--;
    origin.timers--;
    alarm.origin = origin.fork(true);
  }

  #noteIfOpen(origin: OriginActivation): void {
    if (origin.hasEnded === undefined) return;
    const isNew = origin.createdIn === this.#scope.activation;
    if (origin.hasEnded()) {
      origin.hasEnded = undefined;
      if (!isNew) this.#options.open?.delete(origin);
    } else if (isNew) this.#options.open?.add(origin, origin.handler);
  }

  #warnIfSlow(): void {
    const { held } = this;
    if (held === undefined) return;
    const isSlow = held.work > SLOW_WORK;
    held.work = 0;
    if (!isSlow) return;
    const { message } = this.#scope.start;
    const count = (this.#slowActivations.get(message) ?? 0) + 1;
    this.#slowActivations.set(message, count);
    if (count === SLOW_ACTIVATIONS) this.#options.onSlow?.(`${message} ${SLOW_WARNING}`);
  }

  #reset(): void {
    this.isUsed = this.hasResumed = false;
    this.#origin = undefined;
    if (this.#described.length > 0) this.#described.length = 0;
    this.#ran = [];
    if (this.#jobs.length > 0) this.#jobs = [];
    if (this.#checks.length > 0) this.#checks = [];
    if (this.#failures.length > 0) this.#failures = [];
    if (this.#undo.length > 0) this.#undo = [];
    if (this.#timerChanges.length > 0) this.#timerChanges = [];
  }

  #run(origin: OriginActivation, job: () => void): void {
    origin.pending--;
    if (origin !== this.#origin) this.#switchTo(origin);
    try {
      job();
    } catch (error) {
      this.fail(error);
    }
  }

  #switchTo(origin: OriginActivation): void {
    if (this.#origin !== undefined) this.#origin.restore = this.#options.save();
    const previous = this.#origin;
    this.#origin = origin;
    this.#scope.resume(origin.handler, origin.inherited, origin.cause);
    origin.restore?.();
    this.#options.listener?.onResume(origin.createdIn === this.#scope.activation ? undefined : origin.handler);
    const resumes = origin.ranIn !== this.#scope.activation;
    if (resumes) {
      this.hasResumed = true;
      this.#noteRun(origin);
      this.visit(origin);
    }
    this.held?.switchTo(origin, resumes, previous);
  }

  #noteRun(origin: OriginActivation): void {
    this.isUsed = true;
    origin.ranIn = this.#scope.activation;
    origin.pending++; // its locals are alive until the activation ends
    // A push to an empty array would reserve room for seventeen.
    if (this.#ran.length === 0) this.#ran = [origin];
    else this.#ran.push(origin);
  }

  #replace(key: string, alarm: Alarm | undefined): void {
    const previous = this.#alarms.get(key);
    const put = (removed: Alarm | undefined, added: Alarm | undefined): void => {
      if (removed !== undefined) removed.origin.pending--;
      if (added === undefined) return void this.#alarms.delete(key);
      added.origin.pending++;
      this.#alarms.set(key, added);
    };
    this.isUsed = true;
    put(previous, alarm);
    this.onRollback(() => put(alarm, previous));
  }

  #report(origin: OriginActivation): void {
    this.isUsed = true;
    const isInitial = origin.name === origin.handler;
    this.#options.listener?.onVisit((origin.name ??= this.inputs.name("origin")), isInitial);
  }
}
