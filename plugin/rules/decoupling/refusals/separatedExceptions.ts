/**
 * Refuses to forward code that may throw, if the rest of its handler would take effect regardless.
 *
 * Refuses `{ store: { moves: ["rows"] } }` (RVN206) here, because `count` would grow even if `repeat` throws in
 * `store`:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, "x".repeat(this.rows.size - 1).length); this.count++; }
 *     @Ask() peek() { return this.count; }
 *
 * Accepts it if `main` can evaluate the call before it forwards:
 *
 *     @On() put(m: { id: string; n: number }) { this.rows.set(m.id, "x".repeat(m.n).length); this.count++; }
 */
import { createDiagnostic } from "../../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { findHandler } from "../../../model/protocol.ts";
import type { Split } from "../../split.ts";
import { requestedAt, cannotSlice } from "../../wording.ts";

/** Without its condition, the `entry.id` of `entry ? entry.id : ""` would throw where the original does not. */
export const COMPUTE_BEFORE =
  "compute the value in a local before the moved statement, with any condition that guards it";

/** Refuses a slice that may throw, unless its handler ends with it. An exception must skip the rest of the handler. */
export function refuseThrows({ slices, receiver }: Split): readonly Diagnostic[] {
  return slices
    .filter(({ slice }) => !slice.whole && slice.yields?.kind !== "outcome")
    .flatMap(({ name, handler, fragment }) =>
      (findHandler(receiver.role, name)?.body?.throws ?? []).map(({ why, fix, span }) =>
        createDiagnostic("RVN206", cannotSlice(handler, receiver.component, "it may throw"), span, {
          label: "this may throw",
          related: requestedAt(fragment.request, "the move"),
          scenario: [`${why}.`, describeLateThrow(handler, receiver.component)],
          planEdits: [{ kind: "move", component: receiver.component, moves: [handler] }],
          help: helpForThrow(COMPUTE_BEFORE, fix),
        }),
      ),
    );
}

export function describeLateThrow(handler: string, component: string): string {
  return `an exception in \`${component}\` would come after the rest of \`${handler}\` has taken effect. The original node stops at the exception.`;
}

/** Adds the fix of a throw site to the general help. That fix lets the computation itself move. */
export function helpForThrow(general: string, fix: string | undefined): string {
  return fix === undefined ? `${general}.` : `${general}. Or ${fix}.`;
}
