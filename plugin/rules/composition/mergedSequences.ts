/**
 * Re-proves an acknowledged channel from a partitioned component S to a component R with one instance. R merges the sequences
 * of the partitions, whereas the decoupling rules assume a single sequence.
 *
 * Precondition:
 * - An activation of S forwards to R at most once.
 * - S waits for no other component with one instance.
 * - No start handler of S forwards to R.
 *
 * τ(a) is the instant at which R has applied a's forward and all earlier forwards of a's partition.
 * - Conflict order. The partitions share no cell, and τ preserves the order of each. An activation accesses the cells of R in one
 *   fragment, at τ, so no forward of another partition comes between its accesses. No second component merges the same
 *   sequences in another order. A start handler precedes every activation, which only its own partition could ensure.
 * - Causal and external order. No output of a leaves before τ(a).
 * - Channel order. The `@Fifo` messages of one sender enter at one partition.
 */
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Component, Forward } from "../../model/component.ts";
import type { Region } from "../../model/effect.ts";
import { findHandler, type Role } from "../../model/protocol.ts";
import { contains } from "../../model/span.ts";
import { mayBothHappen } from "../decoupling/refusals/splitRefusals.ts";
import type { CompositionRule } from "../rule.ts";
import { cannotPartition } from "./partitionedSequence.ts";

export const mergedSequences: CompositionRule = {
  name: "merged sequences",
  precondition:
    "One component orders the activations of all partitions that wait for it, and applies each in one piece.",
  needsValidPlan: true,
  check: ({ role, plan, components }) =>
    components.flatMap(({ name, partitioning }) => {
      const edges = components
        .filter((receiver) => partitioning !== undefined && receiver.partitioning === undefined)
        .flatMap((receiver) => receiver.forwards.map((forward) => ({ receiver, forward })))
        .filter(({ forward }) => forward.from === name && forward.channel === "acknowledged");
      const span = plan.components.find((one) => one.name === name)?.into?.span ?? plan.span;
      return edges
        .flatMap((edge, i) => {
          const reason = findReason(role, edge, edges.slice(0, i));
          if (reason === undefined) return [];
          return createDiagnostic("RVN319", cannotPartition(name, reason.summary), span, {
            label: "the forwards of different partitions have no common order",
            related: [{ message: `this is forwarded to \`${edge.receiver.name}\``, span: edge.forward.region }],
            scenario: [reason.note],
            help: `${reason.help}, or leave \`${name}\` unpartitioned.`,
          });
        })
        .slice(0, 1);
    }),
};

interface Edge {
  readonly receiver: Component;
  readonly forward: Forward;
}

function findReason(
  role: Role,
  { receiver, forward }: Edge,
  earlier: readonly Edge[],
): { readonly summary: string; readonly note: string; readonly help: string } | undefined {
  const { handler } = forward;
  const { trigger, body } = findHandler(role, handler) ?? {};
  const rival = earlier.find((one) => one.receiver !== receiver)?.receiver.name;
  if (rival !== undefined)
    return {
      summary: "two components would order its activations",
      note: `\`${rival}\` could apply the forwards of two partitions in one order, and \`${receiver.name}\` in the other.`,
      help: `merge \`${rival}\` and \`${receiver.name}\``,
    };
  if (trigger?.kind === "start")
    return {
      summary: `a forward could overtake that of \`${handler}\``,
      note: `\`${handler}\` runs on one partition. A forward of another partition could reach \`${receiver.name}\` first, as if the node had not started.`,
      help: `write one start handler for each component`,
    };
  const isDivided =
    body === undefined ||
    isInLoop(body.root, forward) ||
    earlier.some((one) => one.forward.handler === handler && mayBothHappen(body, one.forward.effects, forward.effects));
  if (!isDivided) return undefined;
  return {
    summary: `\`${handler}\` would not run atomically`,
    note: `one activation of \`${handler}\` forwards several times, and \`${receiver.name}\` could apply a forward of another partition in between.`,
    help: `make the moved statements of \`${handler}\` adjacent, or give them a loop of their own`,
  };
}

/** Tests whether a loop that stays upstream encloses a forward. A helper's body counts as part of its call site. */
function isInLoop(region: Region, forward: Forward): boolean {
  return region.children.some(
    (child) =>
      child.effects.some((id) => forward.effects.includes(id)) &&
      !contains(forward.region, child.span) &&
      (child.kind === "loop" || isInLoop(child, forward)),
  );
}
