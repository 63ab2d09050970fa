/**
 * Refuses every rewrite of a role that has a decorator from outside Riven. Each rule's argument rests on the effects of the
 * handlers and on the initial state, and such a decorator can change both without the analysis seeing it.
 */
import { quote } from "../analysis/quote.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Protocol, Role } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";

export function refuseForeignDecorators(protocol: Protocol, role: Role, plan: RequestedPlan): readonly Diagnostic[] {
  if (plan.components.every(({ moves, into }) => moves === undefined && into === undefined)) return [];
  return role.foreignDecorators.map((span) =>
    createDiagnostic(
      "RVN160",
      `\`${role.name}\` cannot be rewritten: ${quote(protocol, span, "a decorator")} is not a decorator of Riven, and the compiler does not analyse it.`,
      span,
      {
        related: [{ message: `The plan asks for a rewrite of \`${role.name}\` here.`, span: plan.span }],
        help: `Write the decorator's logic in the handler, or remove \`${role.name}\` from the plan to run it as written.`,
      },
    ),
  );
}
