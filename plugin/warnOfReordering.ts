/** Reports where a plan gives up the order that the original's links keep, and where keeping it is expensive. */
import { findAlternation } from "./analysis/paths/findAlternation.ts";
import { findReordering, type Message, type PlannedRole, type Reordering } from "./analysis/paths/findReordering.ts";
import type { Hop } from "./analysis/paths/hops.ts";
import { createDiagnostic } from "./diagnostics/createDiagnostic.ts";
import type { Diagnostic, Fix } from "./diagnostics/diagnostic.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { permittedSenders } from "./frontend/schema/senders.ts";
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
  let senders: PlannedRole["sendersOf"] | undefined;
  const sendersOf: PlannedRole["sendersOf"] = (handler) => (senders ??= permittedSenders(open, protocol))(handler);
  return rewrite.roles.flatMap(({ role: name, components }) => {
    const role = findRole(protocol, name);
    if (role === undefined || plans.every((plan) => plan.role !== name)) return [];
    const planned = { protocol, role, components, sendersOf };
    // The declaration does not remove the fences at a coordinator, so it neither fixes nor hides this hint.
    const alternation = hintAtAlternation(planned);
    if (isUnordered) return alternation;
    const reordering = findReordering(planned);
    const diagnostics = [
      ...(reordering === undefined ? [] : [describe(name, reordering)]),
      ...hintAtEscalation(planned),
    ];
    return [...diagnostics.map((one) => ({ ...one, fixes: [fix] })), ...alternation];
  });
}

function describe(role: string, reordering: Reordering): Diagnostic {
  const { earlier, later, sender, receiver, observer = receiver, field, fork } = reordering;
  const nameOf = ({ name }: Message): string => (name === undefined ? "a reply" : `\`${name}\``);
  const second = nameOf(later);
  const first =
    earlier.name === later.name ? `an earlier ${later.name === undefined ? "one" : second}` : nameOf(earlier);
  const message = headline(
    `the plan of \`${role}\` may reorder ${second} and ${first}`,
    `the plan may reorder ${second} and ${first}`,
    "the plan may reorder two messages",
  );
  const onward = observer === receiver ? "" : `, which passes their order on to \`${observer}\``;
  const shared = field === undefined ? "" : `, where both use \`${field}\``;
  return createDiagnostic("RVN380", message, later.span, {
    label: `this ${describeHop(fork[1], fork[0])}`,
    related: earlier === later ? [] : [{ message: `this ${describeHop(fork[0], fork[1])}`, span: earlier.span }],
    scenario: [
      `without the plan, one link takes both from \`${sender}\` to \`${receiver}\`${onward}${shared}. With it, either may arrive first.`,
    ],
  });
}

function describeHop(hop: Hop | undefined, other: Hop | undefined): string {
  if (hop === undefined) return `bypasses \`${other?.component.name ?? ""}\``;
  const { component, at } = hop;
  const name = `\`${component.name}\``;
  if (component !== other?.component) return `passes through ${name}`;
  if (typeof at === "string") return `passes through ${PLACES[at]} of ${name}`;
  return `passes through ${at.length === 0 ? "the first" : "its key's"} partition of ${name}`;
}

const PLACES = { any: "any instance", each: "any partition", sealed: "all partitions", coordinator: "the coordinator" };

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
