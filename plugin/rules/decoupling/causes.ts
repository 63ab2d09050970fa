/**
 * Finds the sends that can reveal an activation before its forwarded fragment has run.
 *
 * Under `{ store: { moves: ["get"] } }`, `put` forwards its write. Nothing reveals it here, so the plan is accepted:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, ++this.count); }
 *     @On() get(m: { id: string }, from: Ref<Client>) { from.got({ n: this.rows.get(m.id) ?? 0 }); }
 *
 * This send reveals it through `count`, and the client may react with a `get`, so the plan is refused (RVN215):
 *
 *     @On() peek(m: object, from: Ref<Client>) { from.got({ n: this.count }); }
 *
 * The plans of these examples declare the network unordered.
 */
import type { Causes } from "../../analysis/footprints/inferStaleReads.ts";
import { inferFootprint, stateFields } from "../../analysis/footprints/inferFootprints.ts";
import { projectComponent, type PlacedSlice } from "../../analysis/slicing/projectComponent.ts";
import { findHandler, isFifo, type Role } from "../../model/protocol.ts";
import type { DecouplingStep, OtherComponent } from "../rule.ts";

/**
 * Returns the sends that can reveal an activation of a sliced handler:
 * - the sends of the sliced handlers that are outside `slices`, wherever they run;
 * - the sends of handlers that follow a sliced handler, transitively, in conflict order or in channel order (the reply
 *   to a later `@Fifo` message reveals that the earlier one was handled);
 * - all sends of upstream components, which may have moved on while their forwards are in flight.
 *
 * Causal order is not followed here, because the caller's path search covers it.
 */
export function causesOf(
  step: DecouplingStep,
  component: OtherComponent,
  slices: readonly PlacedSlice[],
): readonly Causes[] {
  const { role } = step;
  const view = projectComponent(role, { ...component, left: [...component.left, ...slices] });
  const followers = new Set(followersOf(view, new Set(slices.map(({ handler }) => handler))));
  const entering = component.handlers
    .filter((name) => followers.has(name))
    .map((handler): Causes => {
      const sliced = new Set(slices.filter((slice) => slice.handler === handler).flatMap(({ slice }) => slice.effects));
      const effects = findHandler(role, handler)?.body?.effects ?? [];
      return { handler, effects: effects.map(({ id }) => id).filter((id) => !sliced.has(id)) };
    });
  const upstream = upstreamOf(step, component).flatMap(({ handlers }) => handlers);
  return [...entering, ...upstream.map((handler): Causes => ({ handler, effects: undefined }))];
}

/** Returns the components that forward state to `component`, directly or transitively. */
function upstreamOf({ others }: DecouplingStep, component: OtherComponent): readonly OtherComponent[] {
  const found: OtherComponent[] = [];
  const pending = [component];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const names = next.forwarded.flatMap(({ from, channel }) => (channel === "once" ? [] : [from]));
    const more = others.filter((other) => names.includes(other.name) && !found.includes(other));
    found.push(...more);
    pending.push(...more);
  }
  return found;
}

/** Closes a set of handlers under conflict order (a common field) and channel order (both are `@Fifo`). */
export function followersOf(view: Role, found: ReadonlySet<string>): readonly string[] {
  const uses = (name: string): readonly string[] => {
    const handler = findHandler(view, name);
    if (handler === undefined) return [];
    const footprint = inferFootprint(view, handler);
    return footprint.opaque.length > 0 ? view.fields.map((field) => field.name) : stateFields(footprint);
  };
  const known = new Set([...found].flatMap(uses));
  const ordered = view.handlers.filter(isFifo).map(({ name }) => name);
  const reached = new Set([...found, ...(ordered.some((name) => found.has(name)) ? ordered : [])]);
  const more = view.handlers
    .map(({ name }) => name)
    .filter((name) => reached.has(name) || uses(name).some((field) => known.has(field)));
  return more.length === found.size ? more : followersOf(view, new Set(more));
}
