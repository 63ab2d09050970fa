/**
 * Decides whether a handler's message may be parked, which means held back until an entry exists. If the handler has no
 * effect without that entry, this is indistinguishable from a message that the network delayed. In these examples, a
 * forward creates the entry:
 *
 *     @On() learn(m: { id: string }) { this.known.add(m.id); }
 *
 * Parked until `known` has `m.id`, because every effect needs that entry:
 *
 *     @On() ask(m: { id: string }) { if (this.known.has(m.id)) this.log.noted({ id: m.id }); }
 *
 * Not parked, and so refused, because the second send happens without the entry:
 *
 *     @On() ask(m: { id: string }) {
 *       if (this.known.has(m.id)) this.log.noted({ id: m.id });
 *       this.log.noted({ id: "asked" });
 *     }
 */
import type { Exact } from "../../model/exact.ts";
import type { Role } from "../../model/protocol.ts";
import { presentCell } from "./terms/formula.ts";
import { inheritsEntries } from "./terms/initialValues.ts";
import { viewComponent, type ComponentView } from "./component.ts";
import { initiallyPresent, isInside, isOptional, locationOf, sameLocation } from "./terms/locations.ts";
import { readsState } from "./terms/normaliseTerms.ts";
import type { ParkingKey } from "./orderBlocker.ts";
import { nameOfPresence, type GuardView, type HandlerView } from "./views.ts";

/** Finds the direct handlers whose messages may be parked, and the entry that each waits for. */
export function findParkings(
  role: Exact<Role>,
  forwarded: readonly string[],
): { readonly [handler: string]: ParkingKey } {
  const component = viewComponent(role, {});
  const parks = new Map<string, ParkingKey>();
  for (const view of component.handlers) {
    const { handler, effects } = view;
    const [first] = effects;
    if (forwarded.includes(handler.name) || handler.trigger.kind !== "message" || first === undefined) continue;
    const candidates = first.guards.flatMap((guard) => entryRequiredBy(guard) ?? []);
    const parking = candidates.find((entry) => guardsEveryEffect(entry, view) && canWaitFor(component, view, entry));
    if (parking !== undefined) parks.set(handler.name, parking);
  }
  return Object.fromEntries(parks);
}

/** Returns the entry of a field whose presence a guard tests, if the message alone gives its key. */
function entryRequiredBy({ formula, name }: GuardView): ParkingKey | undefined {
  const { field, keys: [key] = [] } = presentCell(formula) ?? {};
  if (field === undefined || key === undefined || readsState(key)) return undefined;
  return nameOfPresence({ field, key }) === name ? { field, key } : undefined;
}

function guardsEveryEffect(entry: ParkingKey, { effects }: HandlerView): boolean {
  const name = nameOfPresence(entry);
  return effects.every(({ guards }) => guards.some((guard) => guard.name === name));
}

/** Tests whether another handler creates an entry for good, and the runtime agrees with `view` on when it exists. */
function canWaitFor({ role, writes }: ComponentView, view: HandlerView, { field, key }: ParkingKey): boolean {
  const cell = { field, keys: [key] };
  const entry = locationOf(role, cell);
  // A named property exists before it is set, so the runtime would not wait for it.
  if (entry.at(-1) !== "*") return false;
  // The handler may find an inherited property, whereas the runtime would wait forever for an own entry.
  if (inheritsEntries(role, entry)) return false;
  // The handler may take an initial entry without a value to be absent, whereas the runtime would not wait for it.
  if (isOptional(role, cell) && initiallyPresent(role, entry).length > 0) return false;
  const isCreatedElsewhere = writes.some(
    (write) => write.handler !== view && sameLocation(locationOf(role, write.effect.cell), entry),
  );
  const isDeleted = writes.some(
    ({ update, effect }) => update.kind === "delete" && isInside(entry, locationOf(role, effect.cell)),
  );
  return isCreatedElsewhere && !isDeleted;
}
