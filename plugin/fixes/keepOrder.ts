/** Proposes the two answers to a plan that may reorder messages: one path for each sender, or the declaration. */
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { UNORDERED } from "../model/requestedPlan.ts";
import { componentsConcerned } from "../planner/legalKeys.ts";
import { insertAt, type FixContext } from "./candidate.ts";

export function routeBySender(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  return componentsConcerned(diagnostic, context).flatMap(({ component: { name, into, by } }) => {
    if (into === undefined) return [];
    const edit =
      by === undefined
        ? insertAt(context, into.span.file, into.span.end, ', by: "from.id"')
        : { span: by.span, newText: '"from.id"' };
    return { title: `Give \`${name}\` the key \`by: "from.id"\`, which keeps each sender's order`, edits: [edit] };
  });
}

export function declareUnordered(_: Diagnostic, context: FixContext): readonly Fix[] {
  const [plan] = context.plans;
  if (plan === undefined || plan.isUnordered === true) return [];
  const { file } = plan.span;
  const end = (context.texts.get(file) ?? "").trimEnd().length;
  const edits = [insertAt(context, file, end, `\n\n${UNORDERED}`)];
  return [{ title: "Declare that the protocol tolerates reordering", edits, addsAssumption: true }];
}
