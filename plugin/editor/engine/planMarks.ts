import { labelOf, type Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { RequestedPlan } from "../../model/requestedPlan.ts";
import { contains, type Span } from "../../model/span.ts";
import type { Role } from "../../model/protocol.ts";
import type { CompileResult } from "../../compileResult.ts";

/**
 * Returns the places where an editor underlines a diagnostic: its own span and, for a refusal, the refused entry of the
 * plan.
 */
export function marksOf({ severity, span, related }: Diagnostic, plans: readonly RequestedPlan[]): readonly Span[] {
  const isInPlan = (location: Span): boolean => plans.some((plan) => contains(plan.span, location));
  const entry = severity === "error" && !isInPlan(span) ? related.find((note) => isInPlan(note.span)) : undefined;
  return entry === undefined ? [span] : [span, entry.span];
}

/** Repeats each refusal at its entry of the plan, where the author probably just made the edit. */
export function withPlanMarks(
  diagnostics: readonly Diagnostic[],
  plans: readonly RequestedPlan[],
): readonly Diagnostic[] {
  return diagnostics.flatMap((diagnostic) => marksOf(diagnostic, plans).map((span) => markAt(diagnostic, span)));
}

/** Moves a diagnostic to one of its marks. The copy in the plan links to the cause. */
export function markAt(diagnostic: Diagnostic, span: Span): Diagnostic {
  if (span === diagnostic.span) return diagnostic;
  const cause = { message: labelOf(diagnostic), span: diagnostic.span, step: diagnostic.step };
  const related = [cause, ...diagnostic.related.filter((note) => note.span !== span)];
  return { ...diagnostic, span, label: "this entry is refused", step: undefined, related };
}

/** Returns the errors that refuse the plan for a role. */
export function refusalsOfPlan({ plans, diagnostics }: CompileResult, { name }: Role): readonly Diagnostic[] {
  const plan = plans.find(({ role }) => role === name);
  return diagnostics.filter(
    (diagnostic) =>
      diagnostic.severity === "error" &&
      plan !== undefined &&
      marksOf(diagnostic, [plan]).some((span) => contains(plan.span, span)),
  );
}
