/**
 * Refuses every rewrite of a role that has a decorator from outside Riven. Each rule's argument rests on the effects of the
 * handlers and on the initial state, and such a decorator can change both without the analysis seeing it.
 */
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Role } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";

export function refuseForeignDecorators(role: Role, plan: RequestedPlan): readonly Diagnostic[] {
  if (plan.components.every(({ moves, into }) => moves === undefined && into === undefined)) return [];
  return role.foreignDecorators.map((span) =>
    createDiagnostic("RVN160", `cannot rewrite \`${role.name}\`, which has a decorator from outside Riven`, span, {
      related: [{ message: `the plan rewrites \`${role.name}\` here`, span: plan.span }],
      scenario: ["a decorator can hold state, such as a call counter, that each component would then have separately."],
      help: `write the decorator's logic in the handler, or remove \`${role.name}\` from the plan to run it as written.`,
    }),
  );
}
