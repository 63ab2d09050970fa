/** Finds one-shot timers that durable state relies on, and that no recovery handler sets again. */
import { findStateField, type Handler, type Role } from "../../model/protocol.ts";
import { inferFootprint, type StateAccess } from "./inferFootprints.ts";

export interface LostTimer {
  readonly timer: string;
  readonly handler: Handler;
  /** The first change that the timer's handler makes to durable state. */
  readonly write: StateAccess;
}

export function findLostTimers(role: Role): readonly LostTimer[] {
  const restored = new Set(role.handlers.filter(({ trigger }) => trigger.kind === "recover"));
  // The loop also visits handlers that it adds, because a restored timer may set other timers.
  for (const { body } of restored) {
    for (const effect of body?.effects ?? []) {
      if (effect.kind !== "timer" || effect.operation !== "set") continue;
      const fired = role.handlers.find(({ trigger }) => trigger.kind === "after" && trigger.timer === effect.timer);
      if (fired !== undefined) restored.add(fired);
    }
  }
  return role.handlers.flatMap((handler) => {
    if (handler.trigger.kind !== "after" || restored.has(handler)) return [];
    const write = inferFootprint(role, handler).accesses.find(
      (access) => access.write !== undefined && findStateField(role, access.cell.field)?.durable === true,
    );
    return write === undefined ? [] : [{ timer: handler.trigger.timer, handler, write }];
  });
}
