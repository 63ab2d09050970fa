/** Reports where fences make it expensive to keep the order of the original's links. */
import { findAlternation, type PlannedRole } from "./analysis/paths/findAlternation.ts";
import { createDiagnostic } from "./diagnostics/createDiagnostic.ts";
import type { Diagnostic, Fix } from "./diagnostics/diagnostic.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { spanBetween } from "./frontend/syntax/source/spanOf.ts";
import type { Rewrite } from "./model/component.ts";
import { findHandler, findRole, type Protocol } from "./model/protocol.ts";
import { UNORDERED, type RequestedPlan } from "./model/requestedPlan.ts";
import { headline } from "./rules/wording.ts";

export function warnOfReordering(
  open: OpenProject,
  protocol: Protocol,
  plans: readonly RequestedPlan[],
  rewrite: Rewrite,
): readonly Diagnostic[] {
  if (open.plan === undefined) return [];
  const isUnordered = plans.some((plan) => plan.isUnordered);
  const end = open.plan.getFullText().trimEnd().length;
  const fix: Fix = {
    title: "Declare that the protocol tolerates reordering",
    edits: [{ span: spanBetween(open.plan, end, end, open.root), newText: `\n\n${UNORDERED}` }],
    addsAssumption: true,
    suppresses: true,
  };
  return rewrite.roles.flatMap(({ role: name, components }) => {
    const role = findRole(protocol, name);
    if (role === undefined || plans.every((plan) => plan.role !== name)) return [];
    const planned = { protocol, role, components };
    // The declaration does not remove the fences at a coordinator, so it neither fixes nor hides this warning.
    const alternation = warnOfAlternation(planned);
    if (isUnordered) return alternation;
    return [...warnOfEscalation(planned).map((warning) => ({ ...warning, fixes: [fix] })), ...alternation];
  });
}

function warnOfAlternation(planned: PlannedRole): readonly Diagnostic[] {
  const alternation = findAlternation(planned);
  if (alternation === undefined) return [];
  const { wide, keyed } = alternation;
  const message = headline(
    `a loop waits at a fence between \`${keyed.message}\` and \`${wide.message}\``,
    "a loop waits at a fence between its messages",
  );
  return [
    createDiagnostic("RVN381", message, wide.span, {
      label: "this goes to the coordinator",
      related: [{ message: "this goes to one partition", span: keyed.span }],
      scenario: ["to keep its order, the sender waits a round trip at each change between the two."],
      help: `send \`${wide.message}\` once, outside the loop.`,
    }),
  ];
}

/** A sender that cannot predict which of its messages will escalate must treat each like a replicated one. */
function warnOfEscalation({ role, components }: PlannedRole): readonly Diagnostic[] {
  const behindFront = components.flatMap(({ ahead }) => ahead?.handlers ?? []);
  const borrowers = components.flatMap(({ partitioning }) =>
    Object.entries(partitioning?.replication?.borrowing?.handlers ?? {}),
  );
  return borrowers.flatMap(([name, { prediction }]) => {
    const handler = findHandler(role, name);
    if (handler === undefined || prediction === undefined) return [];
    if (prediction.kind === "level" && !behindFront.includes(name)) return [];
    const message = headline(
      `a sender of \`${name}\` uses one partition at a time`,
      "a sender uses one partition at a time",
    );
    const scenario = [
      "to keep its order, a sender with many messages in flight waits a round trip at each change of partition.",
    ];
    if (prediction.kind === "level")
      scenario.push("a front passes these messages on, and does not predict which of them escalate.");
    const related = prediction.kind === "level" ? [] : [{ message: prediction.why, span: prediction.span }];
    return createDiagnostic("RVN381", message, handler.nameSpan, { related, scenario });
  });
}
