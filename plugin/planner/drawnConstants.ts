/**
 * Refuses to spread a role over processes if one of its pure functions may be another function in each. With
 * `const SECRET = randomBytes(32)`, one partition would reject the tickets that another has signed. See
 * frontend/ahead/readPureInputs.ts.
 */
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Role } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { headline } from "../rules/wording.ts";

export function refuseDrawnConstants(role: Role, plan: RequestedPlan): readonly Diagnostic[] {
  if (plan.components.every(({ moves, into }) => moves === undefined && into === undefined)) return [];
  return (role.pureInputs ?? []).flatMap(({ name, differsAt }) => {
    if (differsAt === undefined) return [];
    const message = headline(`\`${name}\` may differ between processes`, "a pure function differs between processes");
    return createDiagnostic("RVN263", message, differsAt, {
      related: [{ message: `the plan rewrites \`${role.name}\` here`, span: plan.span }],
      scenario: [`two processes of one node would get different results from \`${name}\` for the same arguments.`],
    });
  });
}
