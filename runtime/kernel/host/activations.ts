/**
 * Runs the activations of one instance. The writes, messages, timers and log record of each take effect together.
 *
 * An *exception* ends its handler, and the activation commits what has happened so far. A *fault*, such as a value that
 * the log cannot store, prevents the commit: the host undoes the activation if it can, and otherwise stops the
 * instance.
 */
import { NATIVE_PROMISE, type ContinuationScheduler, type Thenable } from "../parts/asyncPart.ts";
import type { Channels } from "../parts/coordinationPart.ts";
import type { ActivationLog } from "../parts/durablePart.ts";
import type { LoanSteps } from "../parts/participant.ts";
import type { HostScope } from "../scope/hostScope.ts";
import { OutcomeUnknown, type Outcome, type Request } from "../system/replies.ts";
import type { DrawTest } from "../scope/drawnKeys.ts";
import { InputError } from "../schema/inputRules.ts";
import type { StateMembrane } from "../state/membrane.ts";
import type { Emit } from "../wire/message.ts";
import { printableError, isStackOverflow } from "./thrownErrors.ts";
import { isPromise, type Method } from "../system/componentObject.ts";
import { NodeReference } from "../system/references.ts";
import type { Choose, ClientDriver } from "../system/system.ts";
import { printInstance } from "../wire/address.ts";
import { protectBuiltIns, restoreBuiltIns } from "./builtIns.ts";
import type { ComponentHostOptions, HostCounters, ActivationFailure } from "./hostOptions.ts";
import type { HostOutbox } from "./hostOutbox.ts";
import type { OneShotTimers } from "./oneShotTimers.ts";
import type { OwnershipCheck, HandlerPermissions } from "./ownershipCheck.ts";
import type { OwnershipError } from "./ownershipError.ts";

/** The entry point of an activation: a handler, a coordination method, or an event that resumes a continuation. */
export interface EntryPoint {
  readonly name: string;
  /** The name of the method, which differs from that of a variant's route. */
  readonly message: string;
  readonly decode: (payload: Uint8Array) => unknown;
  /** Undefined when ownership is not checked. */
  readonly scope: HandlerPermissions | undefined;
  readonly drawTest?: DrawTest | undefined;
  /** True for the handler of a one-shot timer. */
  readonly isOneShot?: boolean;
  /** Present when a coordinator runs a borrowing handler. */
  readonly loan?: LoanSteps;
}

/** The result of an activation that had no effect, and whose message must run again with a loan, or a wider one. */
export const ABANDONED = new Error("The activation was abandoned.");

/** The parts of a host that an activation commits or rolls back. */
export interface ActivationParts {
  readonly options: ComponentHostOptions;
  readonly isServer: boolean;
  readonly counters: HostCounters;
  readonly membrane: StateMembrane;
  readonly outbox: HostOutbox;
  readonly scope: HostScope;
  readonly continuations: ContinuationScheduler | undefined;
  readonly ownership: OwnershipCheck | undefined;
  readonly oneShots: OneShotTimers | undefined;
  readonly durability: ActivationLog | undefined;
  readonly channels: Channels | undefined;
  /** Receives output that has passed the durability gate. Channels may still hold it. */
  readonly emit: Emit;
}

const STRAY_WRITE =
  "Only an activation may change durable state. A function that a package calls from its own timer or promise runs " +
  "outside one, so start that timer in the role's code. Load that code with the riven command, riven/transformer, " +
  "riven/unplugin, or node --import riven/register.";

const CHANGED_BUILT_IN = "The handler changed a built-in object, perhaps through a key such as `constructor`.";

type Failure = Pick<ActivationFailure, "handler" | "error"> & { readonly isAnswered: boolean };

export class Activations {
  readonly #parts: ActivationParts;
  /** The operations of a driver whose promises have settled, and that no activation has returned yet. */
  readonly #completed: string[] = [];
  /** The failures of the running activation, which are reported once it has committed. */
  readonly #failures: Failure[] = [];
  #hasCrashed = false;

  constructor(parts: ActivationParts) {
    this.#parts = parts;
  }

  /**
   * Runs `method` and the reactions that follow it as one activation.
   *
   * @param argument An encoded payload if there is a sender, otherwise the method's argument.
   * @param request Present if the sender waits for a reply.
   */
  run(
    entry: EntryPoint,
    method: Method,
    from?: NodeReference,
    argument?: Uint8Array | number | string,
    request?: Request,
  ): unknown {
    const { options, isServer, counters, membrane, outbox, scope, continuations, ownership, oneShots, durability } =
      this.#parts;
    if (ownership?.violation !== undefined) return undefined;
    this.undoStrayWrites();
    if (this.#hasCrashed) return undefined;
    if (isServer) protectBuiltIns();
    const activation = ++counters.activations;
    const sender = (from && NodeReference.targetOf(from).node) ?? options.instance.node;
    const messages = outbox.open(sender, request);
    membrane.begin();
    oneShots?.begin();
    durability?.begin();
    if (entry.isOneShot === true) durability?.timerFired();
    let result: unknown;
    let hasEnded = false;
    scope.enter(entry);
    try {
      const { guard } = options;
      entry.loan?.prepare();
      result =
        guard === undefined
          ? this.#start(entry, method, from, argument, request)
          : guard(() => this.#start(entry, method, from, argument, request));
      if (continuations?.isUsed === true && !this.#isAbandoned(entry)) this.#drain(continuations);
      hasEnded = true;
      if (isServer && restoreBuiltIns()) this.#refuseReplacedBuiltIn(entry);
      membrane.conclude();
      const violation = this.#parts.ownership?.violation;
      if (violation !== undefined) throw violation; // The handler caught it.
      if (outbox.fault !== undefined) throw outbox.fault;
      if (entry.loan?.isAbandoned() === true) throw ABANDONED;
      entry.loan?.conclude(continuations?.isSuspended === true);
      outbox.close();
      durability?.prepare();
    } catch (error) {
      scope.leave();
      if (this.#isAbandoned(entry)) return this.#abandon();
      this.#abort(entry.name, error, !this.#canUndo() || (hasEnded && continuations?.hasResumed === true), request);
      return undefined;
    }
    scope.leave();
    const unhandled = continuations?.isUsed === true ? continuations.commit() : undefined;
    membrane.commit();
    oneShots?.commit();
    outbox.commit(this.#failures);
    const unsent = outbox.takeUnsent();
    if (unsent !== undefined) this.#failures.push({ handler: entry.name, error: unsent, isAnswered: false });
    counters.sent += messages.length;
    this.#parts.channels?.commit(activation);
    if (durability !== undefined) durability.commit(messages, activation);
    else if (messages.length > 0) this.#parts.emit(messages, activation);
    if (unhandled === undefined && this.#failures.length === 0) return result;
    for (const error of unhandled ?? []) this.#failures.push({ handler: entry.name, error, isAnswered: false });
    for (const { handler, error, isAnswered } of this.#failures.splice(0)) {
      // The outbox has reported an InputError.
      if (!(error instanceof InputError)) this.fail(handler, error, false, isAnswered);
    }
    return result ?? this.#completed.shift();
  }

  /** Makes a driver issue its n-th operation. Returns the operation's id, or undefined if the request failed. */
  issue(
    entry: EntryPoint,
    request: ClientDriver["request"],
    n: number,
    choose: Choose | undefined,
  ): string | undefined {
    let promised: string | undefined;
    const method: Method = () => {
      const result: unknown = request.call(this.#parts.membrane.view, n, choose);
      const { continuations } = this.#parts;
      if (continuations?.isHosted(result) !== true || continuations.isRejected(result)) return result;
      const id = (promised = `operation ${String(n)}`);
      // A rejection is an answer, but a deadline is a lost message.
      const complete = (outcome: unknown): unknown => outcome instanceof OutcomeUnknown || this.#completed.push(id);
      result.then(complete, complete);
      return undefined;
    };
    const operation = this.run(entry, method, undefined, n);
    if (promised !== undefined) return operation === promised ? undefined : promised;
    return typeof operation === "string" ? operation : undefined;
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

  /** Counts and reports an error that no code has handled. */
  fail(handler: string, thrown: unknown, isRolledBack: boolean, isAnswered = false): void {
    const error = printableError(thrown);
    const { counters, options } = this.#parts;
    counters.failures++;
    options.onFailure({ instance: options.instance, handler, error, isRolledBack, ...(isAnswered && { isAnswered }) });
  }

  /**
   * Undoes and reports the writes since the last activation if the log would miss one of them. Untracked state may keep
   * the other half of what that code did, such as the eviction from a cache whose `dispose` has written, so it stops the node.
   */
  undoStrayWrites(): void {
    const { membrane, durability } = this.#parts;
    if (durability === undefined || this.#hasCrashed) return;
    membrane.closeRecords();
    if (!durability.state.isChangedFromOutside) return;
    membrane.rollback();
    const [subject, error] = ["code outside an activation", new TypeError(STRAY_WRITE)];
    // A node that is stopping anyway would not report its crash.
    this.fail(subject, error, true);
    if (!membrane.canUndo) this.#crash(subject, error);
  }

  /**
   * Runs a handler up to its first `await`, and arranges the reply.
   *
   * @returns the handler's result, unless that is a promise or a reply.
   */
  #start(
    entry: EntryPoint,
    method: Method,
    from: NodeReference | undefined,
    argument: Uint8Array | number | string | undefined,
    request: Request | undefined,
  ): unknown {
    const { membrane, outbox, ownership, isServer } = this.#parts;
    try {
      const payload = argument instanceof Uint8Array ? entry.decode(argument) : argument;
      if (entry.scope !== undefined) ownership?.begin(entry.scope, payload, from);
      const result: unknown = method.call(membrane.view, payload, from);
      if (request === undefined && typeof result !== "object") return result;
      if (this.#parts.continuations?.isHosted(result) === true) {
        if (request !== undefined) this.#replyLater(request, result);
        else if (!isServer) result.then((id: unknown) => typeof id === "string" && this.#completed.push(id));
        if (from !== undefined) this.#parts.continuations.follow(result);
        return undefined;
      }
      if (isPromise(result)) throw new TypeError(NATIVE_PROMISE);
      if (request === undefined) return result;
      // No rollback would withdraw the reply.
      if (isServer && !this.#canUndo() && restoreBuiltIns()) throw new TypeError(CHANGED_BUILT_IN);
      outbox.reply(request, { value: result });
    } catch (error) {
      // Replicas and replays overflow at different depths. An input may cause that, so it never stops the instance.
      if (this.#canUndo() && isStackOverflow(error)) throw error;
      this.#reject(entry.name, error, request);
    }
    return undefined;
  }

  /** Runs the reactions that the activation has queued. */
  #drain(continuations: ContinuationScheduler): void {
    const { options, ownership } = this.#parts;
    // The activation will be undone, which a continuation of an earlier one would prevent.
    if (ownership?.violation !== undefined) return;
    if (options.guard === undefined) continuations.drain();
    else options.guard(() => continuations.drain());
    continuations.conclude();
  }

  #replyLater(request: Request, result: Thenable): void {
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
  #abort(handler: string, error: unknown, isFatal: boolean, request: Request | undefined): void {
    const { counters, durability, channels, ownership } = this.#parts;
    const violation = ownership?.violation;
    if (this.#parts.isServer) restoreBuiltIns();
    this.#failures.length = 0;
    const rejection =
      request && violation === undefined ? this.#parts.outbox.shareOfReply(request, { error }) : undefined;
    this.#undo();
    // The log is left alone, because it would record a replicated round as applied.
    if (violation !== undefined) return this.#stop(violation);
    durability?.rollback();
    if (isFatal) return this.#crash(handler, printableError(error));
    if (rejection !== undefined) {
      const { activations } = counters;
      counters.sent++;
      channels?.commit(activations);
      if (durability === undefined) this.#parts.emit([rejection], activations);
      else durability.release([rejection], activations);
    }
    this.fail(handler, error, true, request?.address !== undefined);
  }

  /** A continuation of an earlier activation cannot be undone, so a violation stays one once that has run. */
  #isAbandoned({ loan, scope }: EntryPoint): boolean {
    if (loan !== undefined) return loan.isAbandoned();
    const { ownership, continuations } = this.#parts;
    const field = ownership?.violation?.access.field;
    return field !== undefined && scope?.escalatesAt.includes(field) === true && continuations?.hasResumed !== true;
  }

  #abandon(): Error {
    const { ownership, durability, counters } = this.#parts;
    restoreBuiltIns();
    this.#failures.length = 0;
    this.#undo();
    durability?.rollback();
    if (ownership !== undefined) ownership.violation = undefined;
    counters.abandoned++;
    return ABANDONED;
  }

  #undo(): void {
    const { membrane, outbox, continuations, oneShots, channels } = this.#parts;
    outbox.rollback();
    continuations?.rollback();
    membrane.rollback();
    oneShots?.rollback();
    channels?.rollback();
  }

  #crash(handler: string, cause: unknown): void {
    const { counters, options } = this.#parts;
    const subject = `${printInstance(options.instance)} has stopped: ${handler}`;
    const error = new Error(`${subject} can be neither committed nor rolled back. ${String(cause)}`, { cause });
    this.#hasCrashed = true;
    counters.failures++;
    if (options.onCrash === undefined) throw error;
    options.onCrash(error);
  }

  #stop(violation: OwnershipError): void {
    const { onViolation } = this.#parts.options;
    this.#parts.counters.failures++;
    if (onViolation === undefined) throw violation;
    onViolation(violation);
  }
}
