/** Runs the activations of one instance. The writes, messages, timers and log record of each take effect together or not at all. */
import { OutcomeUnknown, type Request } from "../continuations/asks.ts";
import type { Continuations } from "../continuations/continuations.ts";
import type { DrawTest } from "../continuations/drawnKeys.ts";
import { HostedPromise, NATIVE_PROMISE } from "../continuations/hostedPromise.ts";
import type { Durability } from "../durability/durability.ts";
import type { Emit } from "../durability/outputGate.ts";
import { InputError } from "../schema/inputRules.ts";
import type { StateMembrane } from "../state/membrane.ts";
import { printableError } from "../continuations/thrownErrors.ts";
import { isPromise, type Method } from "../system/componentObject.ts";
import { NodeReference } from "../system/references.ts";
import type { Choose, ClientDriver } from "../system/system.ts";
import { printInstance } from "../wire/address.ts";
import { protectBuiltIns, restoreBuiltIns } from "./builtIns.ts";
import type { HostChannels } from "./hostChannels.ts";
import type { ComponentHostOptions, HostCounters } from "./hostOptions.ts";
import type { HostOutbox } from "./hostOutbox.ts";
import type { OneShotTimers } from "./oneShotTimers.ts";
import type { OwnershipCheck, Scope } from "./ownershipCheck.ts";
import type { OwnershipError } from "./ownershipError.ts";

/** The entry point of an activation: a handler, a coordination method, or an event that resumes a continuation. */
export interface Entry {
  readonly name: string;
  /** The name of the method, which differs from that of a variant's route. */
  readonly message: string;
  readonly decode: (payload: Uint8Array) => unknown;
  /** Undefined when ownership is not checked. */
  readonly scope: Scope | undefined;
  readonly drawTest?: DrawTest | undefined;
  /** True for the handler of a one-shot timer. */
  readonly isOneShot?: boolean;
}

/** The parts of a host that an activation commits or rolls back. */
export interface ActivationParts {
  readonly options: ComponentHostOptions;
  readonly isServer: boolean;
  readonly counters: HostCounters;
  readonly membrane: StateMembrane;
  readonly outbox: HostOutbox;
  readonly continuations: Continuations;
  readonly ownership: OwnershipCheck | undefined;
  readonly oneShots: OneShotTimers | undefined;
  readonly durability: Durability | undefined;
  readonly channels: HostChannels | undefined;
  /** Receives output that has passed the durability gate. Channels may still hold it. */
  readonly emit: Emit;
}

const STRAY_WRITE =
  "Only an activation may change durable state. A native timer or promise runs outside one, so " +
  "load every module that the role imports with the riven command, riven/jest, riven/unplugin, or node --import riven/register.";

/** An error that a continuation has sent to an asker. */
class Rejection {
  constructor(
    readonly handler: string,
    readonly error: unknown,
  ) {}
}

export class Activations {
  readonly #parts: ActivationParts;
  /** The operations of a driver whose promises have settled, and that no activation has returned yet. */
  readonly #completed: string[] = [];
  #hasCrashed = false;

  constructor(parts: ActivationParts) {
    this.#parts = parts;
  }

  /**
   * Runs `method` and the reactions that follow it as one activation. If its synchronous start throws, none of its writes
   * and messages take effect.
   *
   * @param argument An encoded payload if there is a sender, otherwise the method's argument.
   * @param request Present if the sender waits for a reply.
   */
  run(
    entry: Entry,
    method: Method,
    from?: NodeReference,
    argument?: Uint8Array | number | string,
    request?: Request,
  ): unknown {
    const { options, isServer, counters, membrane, outbox, continuations, ownership, oneShots, durability } =
      this.#parts;
    if (ownership?.violation !== undefined || this.#hasCrashed) return undefined;
    if (isServer) protectBuiltIns();
    if (durability !== undefined) this.#undoStrayWrites(durability);
    const activation = ++counters.activations;
    const sender = (from && NodeReference.targetOf(from).node) ?? options.instance.node;
    const messages = outbox.open(sender);
    membrane.begin();
    oneShots?.begin();
    durability?.begin();
    if (entry.isOneShot === true) durability?.timerFired();
    let result: unknown;
    let hasEnded = false;
    continuations.enter(entry);
    try {
      const payload = argument instanceof Uint8Array ? entry.decode(argument) : argument;
      if (entry.scope !== undefined) ownership?.begin(entry.scope, payload, from);
      const { guard } = options;
      result =
        guard === undefined
          ? method.call(membrane.view, payload, from)
          : guard(method.bind(membrane.view, payload, from));
      if (continuations.isUsed || request !== undefined || typeof result === "object")
        result = this.#continue(result, request);
      hasEnded = true;
      if (isServer && restoreBuiltIns()) throw new TypeError("The handler replaced a member of a built-in object.");
      membrane.conclude();
      const violation = this.#parts.ownership?.violation;
      if (violation !== undefined) throw violation; // The handler caught it.
      outbox.close();
      durability?.prepare();
    } catch (error) {
      continuations.leave();
      this.#abort(entry.name, error, hasEnded && continuations.hasResumed, request);
      return undefined;
    }
    continuations.leave();
    const unhandled = continuations.isUsed ? continuations.commit() : undefined;
    membrane.commit();
    oneShots?.commit();
    outbox.commit();
    counters.sent += messages.length;
    this.#parts.channels?.commit(activation);
    if (durability !== undefined) durability.commit(messages, activation);
    else if (messages.length > 0) this.#parts.emit(messages, activation);
    if (unhandled === undefined) return result;
    for (const error of unhandled) {
      if (error instanceof Rejection) this.fail(error.handler, error.error, false, true);
      else this.fail(entry.name, error, false);
    }
    return result ?? this.#completed.shift();
  }

  /** Makes a driver issue its n-th operation. Returns the operation's id, or undefined if the request failed. */
  issue(entry: Entry, request: ClientDriver["request"], n: number, choose: Choose | undefined): string | undefined {
    let promised: string | undefined;
    const method: Method = () => {
      const result: unknown = request.call(this.#parts.membrane.view, n, choose);
      if (!(result instanceof HostedPromise) || HostedPromise.inspect(result).state === "rejected") return result;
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

  /** Counts and reports an error that no code has handled. */
  fail(handler: string, thrown: unknown, isRolledBack: boolean, isAnswered = false): void {
    const error = printableError(thrown);
    const { counters, options } = this.#parts;
    counters.failures++;
    options.onFailure({ instance: options.instance, handler, error, isRolledBack, ...(isAnswered && { isAnswered }) });
  }

  /** Undoes and reports the writes since the last activation if the log would miss one of them. */
  #undoStrayWrites({ state }: Durability): void {
    const { membrane } = this.#parts;
    membrane.closeRecords();
    if (!state.isChangedFromOutside) return;
    membrane.rollback();
    this.fail("code outside an activation", new TypeError(STRAY_WRITE), true);
  }

  /**
   * Arranges the reply, and runs the reactions of an activation whose synchronous start has returned `result`.
   *
   * @returns the result, unless it is a promise or a reply.
   */
  #continue(result: unknown, request: Request | undefined): unknown {
    const { continuations, outbox, isServer, options } = this.#parts;
    if (result instanceof HostedPromise) {
      const { state, value, origin } = HostedPromise.inspect(result);
      // An `async` function reports a throw before its first `await` in this way.
      if (state === "rejected" && origin === continuations.origin) throw value;
      if (request !== undefined) this.#replyLater(request, result);
      else if (!isServer) result.then((id: unknown) => typeof id === "string" && this.#completed.push(id));
    } else if (isPromise(result)) {
      throw new TypeError(NATIVE_PROMISE);
    } else if (request !== undefined) outbox.reply(request, { value: result });
    if (continuations.isUsed) {
      const { guard } = options;
      if (guard === undefined) continuations.drain();
      else guard(() => continuations.drain());
      continuations.conclude();
    }
    return request !== undefined || result instanceof HostedPromise ? undefined : result;
  }

  #replyLater(request: Request, result: HostedPromise): void {
    const { continuations, outbox } = this.#parts;
    const reject = (error: unknown): void => {
      continuations.fail(request.address === undefined ? error : new Rejection(request.ask.message, error));
      outbox.reply(request, { error });
    };
    result.then((value: unknown) => {
      try {
        outbox.reply(request, { value });
      } catch (error) {
        reject(error);
      }
    }, reject);
  }

  /**
   * Undoes an activation, and rejects its request.
   *
   * @param isFatal True if the activation has run continuations, which cannot be undone.
   */
  #abort(handler: string, error: unknown, isFatal: boolean, request: Request | undefined): void {
    const { counters, membrane, durability, channels } = this.#parts;
    const violation = this.#parts.ownership?.violation;
    if (this.#parts.isServer) restoreBuiltIns();
    this.#parts.outbox.close(); // A getter of the error must not send.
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
    // The outbox has reported an InputError.
    if (!(error instanceof InputError)) this.fail(handler, error, true, request?.address !== undefined);
  }

  #undo(): void {
    const { membrane, outbox, continuations, oneShots, channels } = this.#parts;
    outbox.rollback();
    continuations.rollback();
    membrane.rollback();
    oneShots?.rollback();
    channels?.rollback();
  }

  #crash(handler: string, cause: unknown): void {
    const { counters, options } = this.#parts;
    const subject = `${printInstance(options.instance)} has stopped: ${handler} ran continuations`;
    const error = new Error(`${subject}, and can be neither committed nor rolled back. ${String(cause)}`, { cause });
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
