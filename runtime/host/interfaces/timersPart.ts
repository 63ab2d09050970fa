/** The interface to the optional part that fires one-shot timers: those of `@After`, `setTimeout` and deadlines. */
import type { Cause } from "../../wire/cause.ts";
import type { HostScope } from "../scope/hostScope.ts";
import type { TimerChange, TimerClock } from "./asyncPart.ts";

export interface TimersPart {
  /** @param onChange Is called at once when the running activation sets or clears a timer. */
  readonly NamedTimers: new (
    scope: HostScope,
    onChange: (timer: string, key: string | undefined) => void,
  ) => NamedTimers;
  /**
   * @param expire Fires a timer, or returns false to defer it until {@link RealClock.catchUp}.
   * @param isManual No timer expires, except through {@link RealClock.expireNow}.
   */
  readonly Clock: new (expire: (handler: string, key: string | undefined) => boolean, isManual: boolean) => RealClock;
}

/** The timers of `timers()`. They collect the changes of an activation, so that one which is undone sets none. */
export interface NamedTimers {
  bind(role: string, handlers: ReadonlyMap<string, string | undefined>): object;
  begin(): void;
  takeChanges(): readonly TimerChange[] | undefined;
  takeCause(handler: string, key: string | undefined): Cause | undefined;
  rollback(): void;
}

export interface RealClock extends TimerClock {
  catchUp(): void;
  expireNow(handler: string, key: string | undefined): void;
  stop(): void;
}
