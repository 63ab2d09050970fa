/**
 * Selects the handlers of a role whose guards and terms are exact, and tells which fields the other handlers may
 * access. An analysis of one field can then ignore inexact code that never touches it.
 *
 * The exact part has `add`, and therefore every access to `seen`:
 *
 *     @On() add(m: { id: string }) { this.seen.add(m.id); }
 *
 * It lacks `expire`, which a callback makes inexact, so `rows` is unclear:
 *
 *     @On() expire(m: { id: string }) { setTimeout(() => this.rows.delete(m.id), 100); }
 */
import { exactlyUntilThrow, type Exact } from "../../model/exact.ts";
import type { Role } from "../../model/protocol.ts";
import { memoise } from "../../model/term.ts";
import { inferFootprint, stateFields } from "./inferFootprints.ts";

export interface ExactPart {
  /**
   * The role without its inexact and opaque handlers. It may have late throw sites; see uniqueKeys.ts and
   * inferGates.ts.
   */
  readonly exact: Exact<Role>;
  /** Tests whether one of those handlers may access a field. The exact part has every access to any other field. */
  readonly unclear: (field: string) => boolean;
}

/** A summary lists every access, and an object can only gain an alias in a handler that accesses its field. */
export const exactPartOf = memoise((role: Role): ExactPart => {
  const others = role.handlers.filter((handler) => "why" in exactlyUntilThrow(handler));
  const footprints = others.map((handler) => inferFootprint(role, handler));
  return {
    exact: { ...role, handlers: role.handlers.filter((handler) => !others.includes(handler)) } as Exact<Role>,
    unclear: (field) =>
      footprints.some((footprint) => footprint.opaque.length > 0 || stateFields(footprint).includes(field)),
  };
});
