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
    // The declaration does not remove the fences at a coordinator, so it neither fixes nor hides this hint.
    const alternation = hintAtAlternation(planned);
    if (isUnordered) return alternation;
    return [...hintAtEscalation(planned).map((hint) => ({ ...hint, fixes: [fix] })), ...alternation];
  });
}

function hintAtAlternation(planned: PlannedRole): readonly Diagnostic[] {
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

/** A sender cannot know which of its messages will escalate, so it must treat each like a replicated one. */
function hintAtEscalation({ role, components }: PlannedRole): readonly Diagnostic[] {
  const escalating = components
    .flatMap(({ partitioning }) => Object.entries(partitioning?.replication?.borrowing?.handlers ?? {}))
    .flatMap(([name, { escalates }]) => (escalates && findHandler(role, name)) ?? []);
  return escalating.slice(0, 1).map(({ name, nameSpan }) =>
    createDiagnostic(
      "RVN381",
      headline(`a sender of \`${name}\` uses one partition at a time`, "a sender uses one partition at a time"),
      nameSpan,
      {
        scenario: [
          "to keep its order, a sender with many messages in flight waits a round trip at each change of partition.",
        ],
      },
    ),
  );
}
