/** Proposes the two answers to a plan that may reorder messages: the declaration, or one path for each sender. */
import type { Diagnostic, Edit, Fix } from "../diagnostics/diagnostic.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import { printEntry, printNetwork, type UnorderedMessages } from "../model/unorderedMessages.ts";
import { componentsConcerned } from "../planner/legalKeys.ts";
import { insertAt, textOf, type FixContext } from "./candidate.ts";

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

/** Writes all entries that the plan lacks, in one edit. */
export function declareUnordered({ undeclared = [] }: Diagnostic, context: FixContext): readonly Fix[] {
  const [plan] = context.plans;
  if (plan === undefined || undeclared.length === 0) return [];
  const title = "Declare that these messages need no order, which you must check at their receivers";
  return [{ title, edits: [addEntries(plan, undeclared, context)], addsAssumption: true }];
}

function addEntries(
  { network, span }: RequestedPlan,
  entries: readonly UnorderedMessages[],
  context: FixContext,
): Edit {
  const { file } = span;
  if (network === undefined)
    return insertAt(context, file, (context.texts.get(file) ?? "").trimEnd().length, `\n\n${printNetwork(entries)}`);
  // At the start of the list, no comma or comment of the author's is in the way.
  const lines = entries.map((entry) => `\n  ${printEntry(entry)},`).join("");
  const isOneLine = !textOf(context, network.span).includes("\n");
  return insertAt(context, file, network.span.start + 1, isOneLine ? `${lines}\n  ` : lines);
}
