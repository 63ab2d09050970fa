/**
 * Runs the activations of one instance: each is a handler with the promise callbacks (*reactions*) that follow it.
 * {@link Activations.step} hands the writes to the log, sets the timers, and leaves the messages in the batch of the turn.
 * It decides between four outcomes:
 *
 * - *Committed.* `this.count++; throw new Error("no");` keeps its write, as in the plain class.
 * - *Undone.* After `this.durable.set(key, () => 1)`, the log cannot store the function. The membrane, which records
 *   the writes to the state, takes them back, and only the error is sent.
 * - *Stopped.* The same fault after `this.cache.add(key)`, if nothing has recorded the writes to `cache`, which is then
 *   called *untracked*. The state is half changed, so the instance runs nothing more.
 * - *Abandoned.* In a partition by `m.from`, `this.accounts.get(m.to)` finds that another partition has the key. If the
 *   plan lets the handler *borrow*, it is undone silently, and a coordinator runs it again on copies of the entries: a
 *   *loan*.
 */
import type { ContinuationScheduler, Thenable, TimerChange, TimerClock } from "./interfaces/asyncPart.ts";
import { NATIVE_PROMISE, printableError, isStackOverflow } from "./thrownErrors.ts";
import type { ActivationLog } from "./interfaces/durablePart.ts";
import type { EntryPoint, StepOutcome } from "./interfaces/step.ts";
import type { InstanceEvent } from "./interfaces/instanceEvent.ts";
import type { Failure, Problems } from "./problems.ts";
import type { HostScope } from "./scope/hostScope.ts";
import { OutcomeUnknown, type Outcome, type Request } from "../system/replies.ts";
import { InputError } from "../schema/inputError.ts";
import type { ChangeWatch } from "../state/constants/changeWatch.ts";
import type { StateMembrane } from "../state/membrane.ts";
import { isPromise } from "../system/componentObject.ts";
import { printInstance, type DeployedInstance } from "../wire/address.ts";
import { CHANGED_BUILT_IN, protectBuiltIns, restoreBuiltIns } from "./builtIns.ts";
import type { Watchdog } from "./hostOptions.ts";
import type { HostCounters } from "./counters.ts";
import type { Outbox } from "./outbox.ts";
import type { NamedTimers } from "./interfaces/timersPart.ts";
import type { OwnershipCheck } from "./ownershipCheck.ts";

/** The parts of a host that an activation commits or rolls back. */
export interface ActivationParts {
  readonly instance: DeployedInstance;
  readonly guard: Watchdog | undefined;
  readonly watch: ChangeWatch | undefined;
  readonly clock: TimerClock | undefined;
  readonly isServer: boolean;
  readonly counters: Pick<HostCounters, "activations" | "sent" | "abandoned">;
  readonly problems: Problems;
  readonly membrane: StateMembrane;
  readonly outbox: Outbox;
  readonly scope: HostScope;
  readonly continuations: ContinuationScheduler | undefined;
  readonly ownership: OwnershipCheck | undefined;
  readonly oneShots: NamedTimers | undefined;
  readonly durability: ActivationLog | undefined;
}

/** Supplies further events for the same handler, each without a request or a cause. */
export interface EventSource {
  /** Overwrites an event whose activation has committed with the next one. Returns false if there is none. */
  advance(event: InstanceEvent): boolean;
}

/** Ends an activation whose message must run again with a loan, or a wider one. */
const ABANDONED = new Error("The activation was abandoned.");

const NONE: readonly never[] = [];

const STRAY_WRITE =
  "Only an activation may change durable state. A function that a package calls from its own timer or promise runs " +
  "outside one, so start that timer in the role's code. Load that code with the riven command, riven/transformer, " +
  "riven/unplugin, or node --import riven/register.";

export class Activations {
  /** The result of the latest handler, which for the client of a test is the id of a completed operation. */
  result: unknown;
  readonly #parts: ActivationParts;
  /** The operations of a driver whose promises have settled, and that no activation has returned yet. */
  readonly #completed: string[] = [];
  /** The exceptions that have ended handlers in the running activation. */
  readonly #failures: Failure[] = [];
  #hasCrashed = false;
  /**
   * A method has just returned with the built-ins intact. Until its turn ends or a reaction runs, that one
   * comparison also serves for the end of its activation, and for the start of the next.
   */
  #hasComparedBuiltIns = false;

  constructor(parts: ActivationParts) {
    this.#parts = parts;
  }

  /** True after a violation of ownership, or a fault that cannot be undone. */
  get hasStopped(): boolean {
    return this.#hasCrashed || this.#parts.ownership?.violation !== undefined;
  }

  /**
   * Runs an event and the reactions that follow it as one activation.
   *
   * @param source Its events follow, for as long as each activation ends with nothing to report or to resume.
   * @returns the outcome of the last activation.
   */
  step(event: InstanceEvent, source?: EventSource): StepOutcome {
    const { guard, isServer, scope, continuations } = this.#parts;
    this.result = undefined;
    if (this.hasStopped) return "stopped";
    const { entry } = event;
    if (isServer && !this.#takeComparison()) protectBuiltIns();
    this.#begin(event);
    scope.enter(entry, event.cause);
    for (;;) {
      let result: unknown;
      let hasEnded = false;
      try {
        entry.loan?.prepare();
        result = guard === undefined ? this.#start(event) : this.#startGuarded(event, guard);
        if (continuations?.isUsed === true && !this.#isAbandoned(entry)) this.#drain(continuations);
        hasEnded = true;
        if (isServer && !this.#hasComparedBuiltIns && restoreBuiltIns()) this.#refuseReplacedBuiltIn(entry);
        this.#prepareCommit(entry);
      } catch (fault) {
        scope.leave();
        if (this.#isAbandoned(entry)) return this.#abandon();
        const hasResumed = hasEnded && continuations?.hasResumed === true;
        return this.#abort(event, fault, hasResumed || !this.#canUndo());
      }
      const needsAttention = result !== undefined || continuations?.isUsed === true || this.#hasProblems();
      if (source === undefined || needsAttention) {
        scope.leave();
        return this.#conclude(entry, result);
      }
      this.#commit();
      if (!source.advance(event)) break;
      this.#begin(event);
      scope.repeat();
    }
    scope.leave();
    return "committed";
  }

  #takeComparison(): boolean {
    const hasCompared = this.#hasComparedBuiltIns;
    this.#hasComparedBuiltIns = false;
    return hasCompared;
  }

  /** Notes that other code may run before the next activation. */
  endTurn(): void {
    this.#hasComparedBuiltIns = false;
  }

  /**
   * Undoes the writes since the last activation if the log would miss one of them. Untracked state may keep the other
   * half of what that code did, such as the eviction from a cache whose `dispose` has written, so it stops the node.
   */
  undoStrayWrites(): void {
    const { membrane, durability, problems } = this.#parts;
    if (durability === undefined || this.#hasCrashed) return;
    membrane.closeRecords();
    if (!durability.state.isChangedFromOutside) return;
    membrane.rollback();
    const handler = "code outside an activation";
    const error = new TypeError(STRAY_WRITE);
    const stop = membrane.canUndo ? undefined : this.#crash(handler, error);
    // A node that is stopping anyway would not report its crash, so the failure is reported too.
    problems.reportFailure({ handler, error, isAnswered: false }, true);
    if (stop !== undefined) problems.reportStop(stop);
  }

  /** Stops the instance if a class or a constant has changed, and returns whether one has. */
  stopAfterChange(): boolean {
    const change = this.#parts.watch?.look();
    if (change === undefined) return false;
    const isNew = !this.#hasCrashed;
    this.#hasCrashed = true;
    if (isNew) this.#parts.problems.reportStop(change);
    return true;
  }

  /** Records the exception that has ended a stage. Its caller goes on. */
  reportStage(stage: string, error: unknown): void {
    if (this.#canUndo() && isStackOverflow(error)) throw error;
    this.#reject(stage, error, undefined);
  }

  setTimers(changes: readonly TimerChange[]): void {
    const { clock } = this.#parts;
    for (const { handler, key, milliseconds } of changes) {
      if (clock === undefined) throw new Error("A handler set a timer, but this host has no clock.");
      if (milliseconds === undefined) clock.clear(handler, key);
      else if (milliseconds !== Infinity) clock.set(handler, key, milliseconds);
    }
  }

  /** Gives the operation of a driver the id `id`, which an activation will return once its promise has settled. */
  followOperation(promise: Thenable, id: string): void {
    // A rejection is an answer, but a deadline is a lost message.
    const complete = (outcome: unknown): unknown => outcome instanceof OutcomeUnknown || this.#completed.push(id);
    promise.then(complete, complete);
  }

  #begin(event: InstanceEvent): void {
    const { counters, membrane, outbox, oneShots, durability } = this.#parts;
    outbox.open(event);
    counters.activations++;
    membrane.begin();
    oneShots?.begin();
    durability?.begin();
  }

  /**
   * Does all that may still fail after the handler has ended.
   *
   * @throws the fault that prevents the commit.
   */
  #prepareCommit({ loan }: EntryPoint): void {
    const { membrane, outbox, continuations, ownership, durability } = this.#parts;
    membrane.conclude();
    // The handler may have caught these two.
    if (ownership?.violation !== undefined) throw ownership.violation;
    if (outbox.unsent.report?.fault !== undefined) throw outbox.unsent.report.fault;
    if (loan?.isAbandoned() === true) throw ABANDONED;
    loan?.conclude(continuations?.isSuspended === true);
    outbox.close();
    durability?.prepare();
  }

  /** Commits an activation, and reports its result and its problems. */
  #conclude({ name }: EntryPoint, returned: unknown): StepOutcome {
    const { continuations } = this.#parts;
    let result = returned;
    let unhandled: readonly unknown[] = NONE;
    if (continuations?.isUsed === true) {
      this.setTimers(continuations.takeTimerChanges());
      unhandled = continuations.commit();
      result ??= this.#completed.shift();
    }
    this.#commit();
    this.result = result;
    return this.#hasProblems() || unhandled.length > 0 ? this.#reportProblems(name, unhandled) : "committed";
  }

  #commit(): void {
    const { counters, membrane, outbox, oneShots, durability } = this.#parts;
    const timers = oneShots?.takeChanges();
    if (timers !== undefined) this.setTimers(timers);
    membrane.commit();
    durability?.commit();
    counters.sent += outbox.sent;
  }

  #hasProblems(): boolean {
    return this.#parts.outbox.unsent.report !== undefined || this.#failures.length > 0;
  }

  /** @param unhandled The errors of promises that no code has handled. */
  #reportProblems(handler: string, unhandled: readonly unknown[]): StepOutcome {
    const { outbox, problems } = this.#parts;
    const exceptions = this.#failures.splice(0);
    const { deadLetters = [], rejections = [], failure, unencoded } = outbox.unsent.take() ?? {};
    if (unencoded !== undefined && !exceptions.some(({ error }) => error === unencoded.error))
      rejections.push(unencoded.text);
    const others = failure === undefined ? unhandled : [failure, ...unhandled];
    const failures = [...exceptions, ...others.map((error) => ({ handler, error, isAnswered: false }))].filter(
      ({ error }) => !(error instanceof InputError), // which is among the rejections
    );
    for (const letter of deadLetters) problems.reportDeadLetter(letter);
    for (const rejection of rejections) problems.reportRejection(rejection);
    for (const reported of failures) problems.reportFailure(reported, false);
    return failures.length > 0 ? "threw" : "committed";
  }

  /** A closure in `step` would make every activation allocate its context. */
  #startGuarded(event: InstanceEvent, guard: Watchdog): unknown {
    return guard(() => this.#start(event));
  }

  /** Answers a request whose handler has returned. A value that cannot be sent rejects it. */
  #answer(request: Request, outcome: Outcome): void {
    if ("error" in outcome) return this.#reject(request.ask.message, outcome.error, request);
    try {
      if (this.#parts.isServer && restoreBuiltIns()) throw new TypeError(CHANGED_BUILT_IN);
      this.#parts.outbox.reply(request, outcome);
    } catch (error) {
      this.#reject(request.ask.message, error, request);
    }
  }

  /**
   * Runs a handler up to its first `await`, and arranges the reply.
   *
   * @returns the handler's result, unless that is a promise or a reply.
   */
  #start({ entry, method, from, payload: encoded, argument, request }: InstanceEvent): unknown {
    const { membrane, outbox, ownership, isServer } = this.#parts;
    try {
      const payload = encoded === undefined ? argument : entry.decode(encoded);
      if (entry.scope !== undefined) ownership?.begin(entry.scope, payload, from);
      const result: unknown = method.call(membrane.view, payload, from);
      if (request === undefined && typeof result !== "object") return result;
      if (this.#parts.continuations?.isHosted(result) === true) {
        if (request !== undefined) this.#replyLater(request, result);
        else if (!isServer) this.#completeLater(result);
        if (from !== undefined) this.#parts.continuations.follow(result);
        return undefined;
      }
      if (isPromise(result)) throw new TypeError(NATIVE_PROMISE);
      if (request === undefined) return result;
      // No rollback would withdraw the reply.
      const compares = isServer && !this.#canUndo();
      if (compares && restoreBuiltIns()) throw new TypeError(CHANGED_BUILT_IN);
      outbox.reply(request, { value: result });
      this.#hasComparedBuiltIns = compares && this.#parts.continuations?.isUsed !== true;
    } catch (error) {
      // Replicas and replays overflow at different depths. An input may cause that, so it never stops the instance.
      if (this.#canUndo() && isStackOverflow(error)) throw error;
      this.#reject(entry.name, error, request);
    }
    return undefined;
  }

  /** Runs the reactions that the activation has queued. */
  #drain(continuations: ContinuationScheduler): void {
    const { guard, ownership } = this.#parts;
    // The activation will be undone, which a continuation of an earlier one would prevent.
    if (ownership?.violation !== undefined) return;
    if (guard === undefined) continuations.drain();
    else guard(() => continuations.drain());
    continuations.conclude();
  }

  #completeLater(result: Thenable): void {
    result.then((id: unknown) => typeof id === "string" && this.#completed.push(id));
  }

  #replyLater(request: Request, result: Thenable): void {
    const outcome = this.#parts.continuations?.peek(result);
    if (outcome !== undefined) return this.#answer(request, outcome);
    result.then(
      (value) => this.#answer(request, { value }),
      (error) => this.#answer(request, { error }),
    );
  }

  /** Records the exception that has ended a handler, and sends it to the asker if there is one. */
  #reject(handler: string, error: unknown, request: Request | undefined): void {
    const { outbox } = this.#parts;
    this.#failures.push({ handler, error, isAnswered: request?.address !== undefined });
    if (request === undefined) return;
    try {
      outbox.reply(request, { error });
    } catch {
      // A getter of the error has thrown.
      outbox.reply(request, { error: printableError(error) });
    }
  }

  /** Tests whether a rollback would restore the state that the running activation has used so far. */
  #canUndo(): boolean {
    const { membrane } = this.#parts;
    return membrane.canUndo && !membrane.hasUsedEntry();
  }

  /** A client can cause this with the key "constructor", so it is a fault only where that stops no instance. */
  #refuseReplacedBuiltIn({ name }: EntryPoint): void {
    const error = new TypeError(CHANGED_BUILT_IN);
    if (this.#canUndo() && this.#parts.continuations?.hasResumed !== true) throw error;
    this.#reject(name, error, undefined);
  }

  /**
   * Undoes an activation after a fault, and rejects its request.
   *
   * @param isFatal True if the activation has used untracked state or an isolated entry, or has run continuations. None
   * of these can be undone.
   */
  #abort({ entry, request }: InstanceEvent, fault: unknown, isFatal: boolean): StepOutcome {
    const { isServer, counters, outbox, ownership, problems } = this.#parts;
    const violation = ownership?.violation;
    if (isServer) restoreBuiltIns();
    const rejection = request && violation === undefined ? outbox.shareOfReply(request, { error: fault }) : undefined;
    // After a violation the log is left alone, because it would record a replicated round as applied.
    this.#undo(violation === undefined);
    if (violation !== undefined || isFatal) {
      problems.reportStop(violation ?? this.#crash(entry.name, printableError(fault)));
      return "stopped";
    }
    if (rejection !== undefined) outbox.add(rejection);
    counters.sent += outbox.sent;
    problems.reportFailure({ handler: entry.name, error: fault, isAnswered: request?.address !== undefined }, true);
    return "undone";
  }

  /** A continuation of an earlier activation cannot be undone, so a violation stays one once that has run. */
  #isAbandoned({ loan, scope }: EntryPoint): boolean {
    if (loan !== undefined) return loan.isAbandoned();
    const { ownership, continuations } = this.#parts;
    const field = ownership?.violation?.access.field;
    return field !== undefined && scope?.escalatesAt.includes(field) === true && continuations?.hasResumed !== true;
  }

  #abandon(): StepOutcome {
    const { counters, ownership } = this.#parts;
    restoreBuiltIns();
    this.#undo(true);
    if (ownership !== undefined) ownership.violation = undefined;
    counters.abandoned++;
    return "abandoned";
  }

  /** @param logs Stores the changes of the runtime's own entries, which stand. */
  #undo(logs: boolean): void {
    const { membrane, outbox, continuations, oneShots, durability, problems } = this.#parts;
    this.#failures.length = 0;
    outbox.close();
    outbox.discard();
    continuations?.rollback();
    membrane.rollback();
    oneShots?.rollback();
    if (logs) durability?.rollback();
    // These may explain why the activation is undone.
    for (const rejection of outbox.unsent.take()?.rejections ?? []) problems.reportRejection(rejection);
  }

  /** Refuses all further events, and returns the error that says why. */
  #crash(handler: string, cause: unknown): Error {
    this.#hasCrashed = true;
    const subject = `${printInstance(this.#parts.instance)} has stopped: ${handler}`;
    return new Error(`${subject} can be neither committed nor rolled back. ${String(cause)}`, { cause });
  }
}
