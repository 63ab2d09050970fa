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
 * Any code that runs by itself after a restart counts, if it writes a field of the timer: a recovery may clear the entries,
 * and a periodic sweep may remove them. If the timer removes entries, that code must remove some too.
 */
import { isInitialTimer } from "../../../decorators/conventions.ts";
import { findStateField, type Handler, type Role } from "../../model/protocol.ts";
import { type Span, contains, isSameSpan } from "../../model/span.ts";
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

export function findLostTimers(role: Role): readonly LostTimer[] {
  const restored = new Set(
    role.handlers.filter(({ name, trigger }) => ["recover", "every"].includes(trigger.kind) || isInitialTimer(name)),
  );
  // The loop also visits handlers that it adds, because a restored timer may set other timers.
  for (const { body } of restored) {
    for (const effect of body?.effects ?? []) {
      if (effect.kind !== "timer" || effect.operation !== "set") continue;
      const fired = role.handlers.find(({ trigger }) => trigger.kind === "after" && trigger.timer === effect.timer);
      if (fired !== undefined) restored.add(fired);
    }
  }
  const durableWrites = (handler: Handler): readonly StateAccess[] =>
    inferFootprint(role, handler).accesses.filter(
      (access) => access.write !== undefined && findStateField(role, access.cell.field)?.durable === true,
    );
  const recovering = [...restored].flatMap(durableWrites);
  const lost = role.handlers.flatMap((handler): readonly LostTimer[] => {
    const { trigger, body, nameSpan } = handler;
    const writes = durableWrites(handler);
    const isRecovered = (written: readonly StateAccess[]): boolean => {
      const removals = written.filter(removesEntries);
      const [needed, done] =
        removals.length > 0 ? [removals, recovering.filter(mayRemoveEntries)] : [written, recovering];
      return needed.some(({ cell }) => done.some((write) => write.cell.field === cell.field));
    };
    if (trigger.kind === "after" && !isRecovered(writes))
      return writes.slice(0, 1).map((write) => ({ timer: trigger.timer, span: nameSpan, write }));
    const callbacks = (body?.timedWrites ?? []).flatMap(({ timer: span, write: at }) =>
      writes.filter((write) => contains(at, write.span)).map((write) => ({ timer: undefined, span, write })),
    );
    const isLost = ({ span }: LostTimer): boolean =>
      !isRecovered(callbacks.filter((other) => isSameSpan(other.span, span)).map(({ write }) => write));
    return callbacks.filter(isLost).slice(0, 1);
  });
  return [...new Map(lost.map((timer) => [JSON.stringify(timer.span), timer])).values()];
}
