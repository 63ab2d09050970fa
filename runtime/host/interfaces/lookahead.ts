/**
 * The interface through which an inbox has the pure calls of its queued messages computed early, on other threads.
 *
 *     @Service({ ahead: { append: (text) => digest(text) } })
 *
 * In the program of a deployed service, the compiler replaces the value of that option with a {@link LookaheadSource}.
 * Any other program has none, and loads none of that code.
 */
import type { RoleClass } from "../../../decorators/binding.ts";
import { describeRole } from "../../../decorators/markers.ts";
import { isObject } from "../../wire/codec/plainData.ts";
import type { Log } from "../../wire/log.ts";

/** Follows the queue of an inbox, whose oldest message is its *head*. */
export interface Lookahead<Delivery> {
  push(delivery: Delivery): void;
  /** Runs the predictors that are due, and tests whether the results for the head have arrived. */
  prepareHead(): boolean;
  /** Discards the head, once it has been handled. */
  shift(): void;
  clear(): void;
}

/** The instance whose calls are predicted. */
export interface LookaheadHost<Delivery> {
  /** The `this` of its handlers. */
  readonly state: object;
  /** The arguments of its constructor. */
  readonly configuration: readonly unknown[];
  /** The most threads that compute ahead. @defaultValue One for each core. */
  readonly threads: number | undefined;
  readonly log: Log;
  /** Returns the name of the method that a message calls. */
  methodOf(delivery: Delivery): string | undefined;
  /** Returns a copy of the arguments, or undefined if the message will be rejected or skipped. */
  argumentsOf(delivery: Delivery): readonly unknown[] | undefined;
  /** Schedules a turn of the inbox. */
  wake(): void;
}

export const OPEN_LOOKAHEAD = Symbol.for("riven.openLookahead");

export interface LookaheadSource {
  readonly [OPEN_LOOKAHEAD]: <Delivery>(host: LookaheadHost<Delivery>) => Lookahead<Delivery>;
}

export function lookaheadSourceOf(role: RoleClass): LookaheadSource | undefined {
  const ahead = describeRole(role)?.ahead;
  return isObject(ahead) && OPEN_LOOKAHEAD in ahead ? (ahead as LookaheadSource) : undefined;
}
