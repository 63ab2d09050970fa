/**
 * A handler that has no effect unless an entry exists may have its message parked until the entry is created. This is
 * indistinguishable from a message that the network delayed.
 */
import type { Exact } from "../../model/exact.ts";
import type { Role } from "../../model/protocol.ts";
import { presentCell } from "./terms/formula.ts";
import { inheritsEntries } from "./terms/initialValues.ts";
import { viewComponent } from "./component.ts";
import { initiallyPresent, isInside, isOptional, locationOf, sameLocation } from "./terms/locations.ts";
import { readsState } from "./terms/normaliseTerms.ts";
import type { ParkingKey } from "./orderBlocker.ts";
import { nameOfPresence } from "./views.ts";

/** Finds the direct handlers whose messages may be parked, and the entry that each waits for. */
export function findParkings(
  role: Exact<Role>,
  forwarded: readonly string[],
): { readonly [handler: string]: ParkingKey } {
  const component = viewComponent(role, forwarded, {});
  const found = component.handlers.flatMap((view): readonly (readonly [string, ParkingKey])[] => {
    const { handler, effects } = view;
    const [first] = effects;
    if (view.forwarded || handler.trigger.kind !== "message" || first === undefined) return [];
    const candidates = first.guards.flatMap(({ formula, name }): readonly ParkingKey[] => {
      const { field, keys: [key] = [] } = presentCell(formula) ?? {};
      if (field === undefined || key === undefined || readsState(key)) return [];
      return nameOfPresence({ field, key }) === name ? [{ field, key }] : [];
    });
    const parking = candidates.find((candidate) => {
      const name = nameOfPresence(candidate);
      const cell = { field: candidate.field, keys: [candidate.key] };
      const entry = locationOf(role, cell);
      // A named property exists before it is set, so the runtime would not wait for it.
      if (entry.at(-1) !== "*") return false;
      // The handler may find an inherited property, whereas the runtime would wait forever for an own entry.
      if (inheritsEntries(role, entry)) return false;
      // The handler may take an initial entry without a value to be absent, whereas the runtime would not wait for it.
      if (isOptional(role, cell) && initiallyPresent(role, entry).length > 0) return false;
      const isCreatedElsewhere = component.writes.some(
        (write) => write.handler !== view && sameLocation(locationOf(role, write.effect.cell), entry),
      );
      const isDeleted = component.writes.some(
        ({ update, effect }) => update.kind === "delete" && isInside(entry, locationOf(role, effect.cell)),
      );
      return (
        effects.every(({ guards }) => guards.some((guard) => guard.name === name)) && isCreatedElsewhere && !isDeleted
      );
    });
    return parking === undefined ? [] : [[handler.name, parking]];
  });
  return Object.fromEntries(found);
}
