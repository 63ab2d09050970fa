/** Proposes to name handlers in `borrows`. Only the author knows whether they are rare. */
import { names } from "../analysis/quote.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { findRole } from "../model/protocol.ts";
import { printBorrows, tryLoans } from "../planner/findLoans.ts";
import { refusedPartitioning } from "../planner/legalKeys.ts";
import { addOption } from "./addOption.ts";
import type { FixContext } from "./candidate.ts";

export function nameBorrowers(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  const { plan, component } = refusedPartitioning(diagnostic, context.plans) ?? {};
  const role = plan && findRole(context.protocol, plan.role);
  if (plan === undefined || role === undefined || component?.into === undefined) return [];
  const { loans } = tryLoans(context.protocol, plan, component);
  if (loans.length === 0) return [];
  const { borrowsSpan } = component;
  const value = printBorrows(component, loans);
  const edit =
    borrowsSpan === undefined
      ? addOption(context, role, component, `borrows: ${value}`)
      : { span: borrowsSpan, newText: value };
  if (edit === undefined) return [];
  const title = `Let ${names(loans.map(({ handler }) => handler))} borrow, which pauses all partitions and may be slower than no plan`;
  return [{ title, edits: [edit], addsAssumption: true }];
}
