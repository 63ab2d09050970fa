/**
 * Selects the *exact* handlers of a role: those for which the analysis knows when each write or send happens, and with
 * which values. Of any other handler it knows only the fields that it may access, or not even those if the handler is
 * *opaque*. A proof about one field, such as "no key of `seen` is ever removed", needs exact handlers, but can ignore
 * the others if they never touch that field.
 *
 * The exact part has `add`, and therefore every access to `seen`:
 *
 *     @On() add(m: { id: string }) { this.seen.add(m.id); }
 *
 * It lacks `expire`, whose callback runs at an unknown time, so nothing can be proved about `rows`:
 *
 *     @On() expire(m: { id: string }) { setTimeout(() => this.rows.delete(m.id), 100); }
 */
import { exactlyUntilThrow, type Exact } from "../../model/exact.ts";
import type { Role } from "../../model/protocol.ts";
import { memoise } from "../../model/term.ts";
import { inferFootprint, stateFields } from "./inferFootprints.ts";

export interface ExactPart {
  /** The role without the other handlers. An exact handler may still throw between two of its effects. */
  readonly exact: Exact<Role>;
  /** Tests whether one of those handlers may access a field. The exact part has every access to any other field. */
  readonly unclear: (field: string) => boolean;
}

/** The footprints suffice, because an object can only gain an alias in a handler that accesses its field. */
export const exactPartOf = memoise((role: Role): ExactPart => {
  const others = role.handlers.filter((handler) => "why" in exactlyUntilThrow(handler));
  const footprints = others.map((handler) => inferFootprint(role, handler));
  return {
    exact: { ...role, handlers: role.handlers.filter((handler) => !others.includes(handler)) } as Exact<Role>,
    unclear: (field) =>
      footprints.some((footprint) => footprint.opaque.length > 0 || stateFields(footprint).includes(field)),
  };
});
