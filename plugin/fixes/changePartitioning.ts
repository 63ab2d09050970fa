/** Proposes edits to a refused partitioning: a legal key, a separate component for the blocker, or no partitioning. */
import { names } from "../analysis/quote.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { printPredictors } from "../model/predictor.ts";
import { findRole } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import { printSeparation, separationsFor } from "../planner/advisePlanEdits.ts";
import { findLegalKeys, refusedPartitioning } from "../planner/legalKeys.ts";
import { printByOption, quoteByOption } from "../rules/partitioning/refusals/refusal.ts";
import { argumentOfService } from "./addOption.ts";
import { insertAt, textOf, type FixContext } from "./candidate.ts";

export function changeKey(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  const { plan, component } = refusedPartitioning(diagnostic, context.plans) ?? {};
  const by = component?.by;
  if (plan === undefined || component?.span === undefined || by === undefined) return [];
  const { keys, withoutKey } = findLegalKeys(context.protocol, plan, component);
  if (keys.length === 0 && withoutKey) {
    const isService = findRole(context.protocol, plan.role)?.isService === true;
    const written = isService ? { ...component, into: undefined } : component;
    const span = isService ? argumentOfService(context, component.span) : component.span;
    const edit = { span, newText: printOptions(context, written, true) };
    return [{ title: "Remove `by`, so that the compiler chooses the keys", edits: [edit] }];
  }
  return keys.slice(0, 2).map((key) => ({
    title: `Partition with ${quoteByOption(key)}`,
    edits: [{ span: by.span, newText: printByOption(key) }],
  }));
}

export function separateBlocker(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  const span = refusedPartitioning(diagnostic, context.plans)?.component.span;
  if (span === undefined) return [];
  return separationsFor(context.protocol, context.plans, diagnostic).map((separation) => ({
    title: `Move ${names(separation.moves)} to an unpartitioned component`,
    edits: [insertAt(context, span.file, span.end, `, ${printSeparation(separation)}`)],
  }));
}

export function dropPartitioning(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  const { component } = refusedPartitioning(diagnostic, context.plans) ?? {};
  if (component?.span === undefined) return [];
  const edit = { span: component.span, newText: printOptions(context, component, false) };
  return [{ title: `Leave \`${component.name}\` unpartitioned`, edits: [edit], suppresses: true }];
}

/** Prints the options of a component without `by`. */
function printOptions(
  context: FixContext,
  { moves, ahead, hold, into, order, borrows, restart }: RequestedComponent,
  isPartitioned: boolean,
): string {
  const options = [
    ...(moves === undefined ? [] : [`moves: [${moves.map(({ span }) => textOf(context, span)).join(", ")}]`]),
    ...(ahead === undefined ? [] : [`ahead: ${printPredictors(ahead)}`]),
    ...(hold === undefined ? [] : ["hold: true"]),
    ...(isPartitioned && into !== undefined ? [`into: ${String(into.partitions)}`] : []),
    ...(isPartitioned && order !== undefined ? ['order: "any"'] : []),
    ...(isPartitioned && restart !== undefined ? ['restart: "alone"'] : []),
    ...(isPartitioned && borrows !== undefined ? [`borrows: ${JSON.stringify(borrows.map(({ text }) => text))}`] : []),
  ];
  return options.length === 0 ? "{}" : `{ ${options.join(", ")} }`;
}
