/**
 * Finds one-shot timers that durable state relies on, and that no recovery handler sets again.
 *
 * With a durable `seen`, this timer is lost: after a crash, the entry remains and never expires.
 *
 *     @On() add(m: { id: string }) { this.seen.add(m.id); this.timers.due.set(1000, m.id); }
 *     @After("due") expire(id: string) { this.seen.delete(id); }
 *
 * It is not lost if the role also has this handler:
 *
 *     @OnRecover() resume() { for (const id of this.seen) this.timers.due.set(1000, id); }
 *
 * Other code that runs by itself after a restart can do the timer's job, if it writes the timer's fields. If the timer
 * removes entries, that code must remove some too. A recovery may clear the entries, but one that asks the clock leaves those
 * that end later. A periodic sweep must ask the clock, or it removes entries for another reason.
 */
import { isInitialTimer } from "../../../decorators/conventions.ts";
import { effectsIn, findStateField, type Handler, type Role } from "../../model/protocol.ts";
import { type Span, contains, isSameSpan } from "../../model/span.ts";
import { isWallClock, dependsOnAnything, termsWithin, type Term } from "../../model/term.ts";
import { inferFootprint, type StateAccess } from "./inferFootprints.ts";

export interface LostTimer {
  /** Undefined for the callback of a timer. */
  readonly timer: string | undefined;
  /** The handler's name, or the call that starts the timer. */
  readonly span: Span;
  /** The first change that the timer makes to durable state. */
  readonly write: StateAccess;
}

function removesEntries({ write }: StateAccess): boolean {
  return write === "delete" || write === "clear";
}

/** A write to the whole field may replace it by an empty one. */
function mayRemoveEntries(access: StateAccess): boolean {
  return removesEntries(access) || (access.cell.keys.length === 0 && access.isAliased !== true);
}

/** Lists the terms that choose the entries which a write changes. */
function selectorsOf(handler: Handler, { span }: StateAccess): readonly Term[] {
  return effectsIn(handler).flatMap((effect) => {
    if (effect.kind !== "write" || !isSameSpan(effect.span, span)) return [];
    const { guard, cell, value } = effect;
    return [...guard.map(({ term }) => term), ...(cell.keys.length === 0 && value ? [value] : cell.keys)];
  });
}

function timersSetBy(handler: Handler): readonly string[] {
  return effectsIn(handler).flatMap((effect) =>
    effect.kind === "timer" && effect.operation === "set" ? [effect.timer] : [],
  );
}

/** Tests whether a write of a handler that runs after a restart can replace that of a lost timer. */
function replacesTimer(handler: Handler, write: StateAccess): boolean {
  const { trigger, body } = handler;
  if (trigger.kind === "after" && !timersSetBy(handler).includes(trigger.timer)) return true;
  const selectors = selectorsOf(handler, write);
  const isClock = (term: Term): boolean => term.kind === "opaque" && isWallClock(term.input);
  const isTimed = body?.timedWrites?.some((timed) => contains(timed.write, write.span)) === true;
  if (trigger.kind === "recover") return isTimed || !selectors.some((term) => termsWithin(term).some(isClock));
  // The guards of a summary may be incomplete.
  return body?.inputs?.some(isWallClock) === true && (body.inexact.length > 0 || selectors.some(dependsOnAnything));
}

export function findLostTimers(role: Role): readonly LostTimer[] {
  const restored = new Set(
    role.handlers.filter(({ name, trigger }) => ["recover", "every"].includes(trigger.kind) || isInitialTimer(name)),
  );
  // The loop also visits handlers that it adds, because a restored timer may set other timers.
  for (const handler of restored) {
    const timers = timersSetBy(handler);
    for (const fired of role.handlers)
      if (fired.trigger.kind === "after" && timers.includes(fired.trigger.timer)) restored.add(fired);
  }
  const durableWrites = (handler: Handler): readonly StateAccess[] =>
    inferFootprint(role, handler).accesses.filter(
      (access) => access.write !== undefined && findStateField(role, access.cell.field)?.durable === true,
    );
  const recovering = [...restored].flatMap((handler) =>
    durableWrites(handler).filter((write) => replacesTimer(handler, write)),
  );
  const isRecovered = (written: readonly StateAccess[]): boolean => {
    const removals = written.filter(removesEntries);
    const isIn = (done: readonly StateAccess[]) => (needed: StateAccess) =>
      done.some(({ cell }) => cell.field === needed.cell.field);
    return removals.length > 0
      ? removals.every(isIn(recovering.filter(mayRemoveEntries)))
      : written.some(isIn(recovering));
  };
  const restarted = [...restored].flatMap(({ name, span, starts = [span], body }) => [
    ...(isInitialTimer(name) ? starts : []),
    ...(body?.timedWrites ?? []).map(({ timer }) => timer),
  ]);
  const lost = role.handlers.flatMap((handler): readonly LostTimer[] => {
    const { trigger, body, nameSpan } = handler;
    const writes = durableWrites(handler);
    if (trigger.kind === "after" && !restored.has(handler) && !isRecovered(writes))
      return writes.slice(0, 1).map((write) => ({ timer: trigger.timer, span: nameSpan, write }));
    const callbacks = (body?.timedWrites ?? []).flatMap(({ timer: span, write: at }) =>
      writes.filter((write) => contains(at, write.span)).map((write) => ({ timer: undefined, span, write })),
    );
    const isLost = ({ span }: LostTimer): boolean =>
      !restarted.some((start) => isSameSpan(start, span)) &&
      !isRecovered(callbacks.filter((other) => isSameSpan(other.span, span)).map(({ write }) => write));
    return callbacks.filter(isLost).slice(0, 1);
  });
  return [...new Map(lost.map((timer) => [JSON.stringify(timer.span), timer])).values()];
}
