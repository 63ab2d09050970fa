/** Journals and timers: the effects of a handler other than writes and sends. */
import { currentBinding, isInsideNode } from "./binding.ts";
import { standIn, withAnyMember } from "./standIns.ts";

const ignore = (): void => undefined;

/** An append-only log of durable records, created by {@link journal}. Handlers cannot read it. */
export interface Journal<T> {
  /**
   * Appends `record`, which must be plain data. The record is copied immediately and written when the handler returns.
   * The activation's messages are held until the record is on stable storage.
   */
  append(record: T): void;
}

/** A one-shot timer, created by {@link timers}. Calls take effect when the handler returns. */
export interface Timer {
  /**
   * Schedules the timer to fire once after about `milliseconds`, replacing any pending schedule. Each `key` has an
   * independent timer.
   */
  set(milliseconds: number, key?: string): void;
  /** Cancels the pending timer for `key`, if there is one. */
  clear(key?: string): void;
}

/** One {@link Timer} for each name. */
export type Timers<Name extends string> = { readonly [N in Name]: Timer };

/**
 * Creates a journal, which is named after its field. Call it in a field initialiser.
 *
 * @throws Error when a handler calls it.
 * @example
 * ```ts
 * private readonly log = journal<{ id: string; commit: boolean }>();
 *
 * @On() decided(m: { id: string; commit: boolean }): void {
 *   this.log.append(m);
 * }
 * ```
 */
export function journal<T>(): Journal<T> {
  if (!isInsideNode()) return standIn({ append: ignore }) as Journal<T>;
  return currentBinding("journal").journal() as Journal<T>;
}

/**
 * Creates a role's one-shot timers. Call it in a field initialiser, and give each timer an {@link After} handler.
 * Pending timers do not survive a crash.
 *
 * @throws Error when a handler calls it.
 * @example
 * ```ts
 * private readonly timers = timers<"timeout" | "retry">();
 *
 * @On() finished(m: { id: string }): void {
 *   this.timers.timeout.clear(m.id);
 * }
 * ```
 */
export function timers<Name extends string>(): Timers<Name> {
  if (!isInsideNode()) return standIn(withAnyMember({}, () => ({ set: ignore, clear: ignore }))) as Timers<Name>;
  return currentBinding("timers").timers() as Timers<Name>;
}
