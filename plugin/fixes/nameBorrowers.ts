/** Proposes to name handlers in `borrows`. Only the author knows whether they are rare. */
import { names } from "../analysis/quote.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { printBorrows, tryLoans } from "../planner/findLoans.ts";
import { refusedPartitioning } from "../planner/legalKeys.ts";
import { insertAt, type FixContext } from "./candidate.ts";

export function nameBorrowers(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  const { plan, component } = refusedPartitioning(diagnostic, context.plans) ?? {};
  if (plan === undefined || component?.into === undefined) return [];
  const { loans } = tryLoans(context.protocol, plan, component);
  if (loans.length === 0) return [];
  const { into, borrowsSpan } = component;
  const value = printBorrows(component, loans);
  const edit =
    borrowsSpan === undefined
      ? insertAt(context, into.span.file, into.span.end, `, borrows: ${value}`)
      : { span: borrowsSpan, newText: value };
  const title = `Let ${names(loans.map(({ handler }) => handler))} borrow, which pauses all partitions`;
  return [{ title, edits: [edit], addsAssumption: true }];
}
