/**
 * Carries out the effects of an instance's activations. Nothing else in a host stores, sends or schedules for one.
 *
 * The order is what makes `this.promised = m.ballot; from.promise(...)` safe for a durable `promised`: the record goes
 * to the log first, and the log releases the message once that record is on stable storage.
 */
import type { TimerChange } from "../parts/asyncPart.ts";
import type { Channels } from "../parts/coordinationPart.ts";
import type { ActivationLog } from "../parts/durablePart.ts";
import type { ActivationFailure, DeadLetter, Effects, PendingSend, StepProblems } from "../parts/step.ts";
import { printInstance } from "../wire/address.ts";
import type { Emit, Outgoing } from "../wire/message.ts";
import type { ComponentHostOptions, HostCounters } from "./hostOptions.ts";
import { OwnershipError } from "./ownershipError.ts";

export interface EffectTargets {
  readonly options: ComponentHostOptions;
  readonly counters: HostCounters;
  readonly channels: Channels | undefined;
  readonly log: ActivationLog | undefined;
  /** Receives the messages of an instance without a log. Channels may still hold them. */
  readonly emit: Emit;
}

export class EffectRunner {
  readonly #targets: EffectTargets;

  constructor(targets: EffectTargets) {
    this.#targets = targets;
  }

  carryOut(effects: Effects): void {
    const { counters, log, emit } = this.#targets;
    const { outcome, activation, write, timers, problems } = effects;
    if (outcome !== "committed") this.#assertUncommitted(effects);
    if (outcome === "abandoned") counters.abandoned++;
    if (timers.length > 0) this.setTimers(timers);
    if (problems !== undefined) this.#reportUnsent(problems);

    const messages = this.#number(effects.sends, activation);
    counters.sent += messages.length;
    if (log === undefined) {
      if (messages.length > 0) emit(messages, activation);
    } else if (write !== undefined) log.store(write, messages, activation);
    else this.#assert(messages.length === 0, "a message would bypass the log");

    if (problems !== undefined) this.#reportFailures(problems);
  }

  setTimers(changes: readonly TimerChange[]): void {
    const { clock } = this.#targets.options;
    for (const { handler, key, milliseconds } of changes) {
      if (clock === undefined) throw new Error("A handler set a timer, but this host has no clock.");
      if (milliseconds === undefined) clock.clear(handler, key);
      else clock.set(handler, key, milliseconds);
    }
  }

  reportDeadLetter(letter: DeadLetter): void {
    this.#targets.counters.deadLetters++;
    this.#targets.options.onDeadLetter(letter);
  }

  /** Counts and reports a message that its handler does not accept. */
  reportRejection(rejection: string): void {
    this.#targets.counters.rejected++;
    this.#targets.options.onRejected?.(rejection);
  }

  /** Counts and reports an error that no code has handled. */
  reportFailure(failure: ActivationFailure): void {
    this.#targets.counters.failures++;
    this.#targets.options.onFailure(failure);
  }

  #number(sends: readonly PendingSend[], activation: number): readonly Outgoing[] {
    if (!sends.some(usesChannel)) return sends;
    const { channels } = this.#targets;
    this.#assert(channels !== undefined, "it forwards on a channel that it has not opened");
    return channels.number(sends, activation);
  }

  #reportUnsent({ deadLetters, rejections }: StepProblems): void {
    for (const letter of deadLetters) this.reportDeadLetter(letter);
    for (const rejection of rejections) this.reportRejection(rejection);
  }

  #reportFailures({ failures, stop }: StepProblems): void {
    const { counters, options } = this.#targets;
    for (const failure of failures) this.reportFailure(failure);
    if (stop === undefined) return;
    counters.failures++;
    if (stop instanceof OwnershipError) (options.onViolation ?? rethrow)(stop);
    else (options.onCrash ?? rethrow)(stop);
  }

  #assertUncommitted({ outcome, write, sends, timers }: Effects): void {
    const mostSends = outcome === "undone" ? 1 : 0;
    this.#assert(sends.length <= mostSends, `an activation that is ${outcome} would send its messages`);
    this.#assert(timers.length === 0, `an activation that is ${outcome} would set its timers`);
    this.#assert(write?.isCommitted !== true, `an activation that is ${outcome} would log its changes`);
  }

  #assert(holds: boolean, violation: string): asserts holds {
    if (!holds) throw new Error(`Defect in Riven at ${printInstance(this.#targets.options.instance)}: ${violation}.`);
  }
}

function usesChannel({ channel }: PendingSend): boolean {
  return channel !== undefined;
}

function rethrow(error: Error): never {
  throw error;
}
