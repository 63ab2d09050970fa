/**
 * Refuses every rewrite of a role that has an opaque decorator. Each rule's argument rests on the effects of the
 * handlers and on the initial state, and such a decorator can change both without the analysis seeing it.
 */
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { printReason } from "../model/reason.ts";
import { opaqueDecorators, type Role } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";

export function refuseForeignDecorators(role: Role, plan: RequestedPlan): readonly Diagnostic[] {
  if (plan.components.every(({ moves, into }) => moves === undefined && into === undefined)) return [];
  return opaqueDecorators(role).map(({ why, span }) =>
    createDiagnostic("RVN160", `cannot rewrite \`${role.name}\`, which has an opaque decorator`, span, {
      related: [{ message: `the plan rewrites \`${role.name}\` here`, span: plan.span }],
      scenario: [
        `the compiler cannot analyse ${printReason(why)}.`,
        "a decorator can hold state, such as a call counter, that each component would then have separately.",
      ],
    }),
  );
}
