/** Counts what goes wrong in one instance, and tells the creator of its host. */
import type { ActivationFailure, DeadLetter } from "./interfaces/step.ts";
import type { ComponentHostOptions } from "./hostOptions.ts";
import type { HostCounters } from "./counters.ts";
import { OwnershipError } from "./ownershipError.ts";
import { printableError } from "./thrownErrors.ts";

/** An exception that has ended a handler. */
export type Failure = Pick<ActivationFailure, "handler" | "error"> & { readonly isAnswered: boolean };

export class Problems {
  readonly #options: ComponentHostOptions;
  readonly #counters: HostCounters;

  constructor(options: ComponentHostOptions, counters: HostCounters) {
    this.#options = options;
    this.#counters = counters;
  }

  reportDeadLetter(letter: DeadLetter): void {
    this.#counters.deadLetters++;
    this.#options.onDeadLetter(letter);
  }

  /** Reports a message that its handler does not accept. */
  reportRejection(rejection: string): void {
    this.#counters.rejected++;
    this.#options.onRejected?.(rejection);
  }

  /** Reports an error that no code has handled. */
  reportFailure({ handler, error, isAnswered }: Failure, isRolledBack: boolean): void {
    const { instance } = this.#options;
    this.#counters.failures++;
    this.#options.onFailure({
      instance,
      handler,
      error: printableError(error),
      isRolledBack,
      ...(isAnswered && { isAnswered }),
    });
  }

  /** Reports the reason why the instance has stopped. */
  reportStop(reason: Error): void {
    const { onViolation = rethrow, onCrash = rethrow } = this.#options;
    this.#counters.failures++;
    if (reason instanceof OwnershipError) onViolation(reason);
    else onCrash(reason);
  }
}

function rethrow(error: Error): never {
  throw error;
}
