/**
 * Lets an activation write durable state in two components, by logging its forward. A sender S stores the forward in
 * the record that holds its own writes (a durable outbox). The receiver R stores the forward's number with the
 * forward's writes. After a restart, S repeats what R has not acknowledged, R skips what it has applied, and R handles
 * nothing else until then.
 *
 * Precondition:
 * - Every stateful forward of the role is on an acknowledged channel, and leads to one component R. R has one instance
 *   and forwards no state. No sender is partially partitioned.
 * - All state of the role is durable. It has no start or recovery handler, no one-shot timer and no continuation.
 *   No code can tell a stored object from its restored copy.
 *
 * Without a crash, the argument of the decoupling rule applies unchanged. For a crash, call an activation *kept* if the
 * record of its first fragment survives, together with all that this fragment depends on. Let the original lose the
 * messages of all other activations: they released nothing, because outputs and forwards wait for the log, and they
 * left nothing, because no state is volatile. A kept activation a of S is *interrupted* if R has no record of its
 * forward. τ(a) is then the instant at which R applies the repeated forward. The original need not crash, because
 * without volatile state and recovery handlers a crash shows only as lost messages.
 * - Conflict order. Each log keeps a prefix, so a kept activation observed only kept ones. An instance of S repeats its
 *   forwards in its own order, after all kept activations of R and before any new one. R applies each forward to
 *   exactly the state that those with smaller τ left. A later activation of S that follows a takes effect no earlier,
 *   as it does without a crash.
 * - Causal and external order. S holds every output until R has stored all earlier forwards, and R's outputs wait for
 *   its log. An interrupted activation has therefore released nothing, nor has any that follows it in S, so no edge
 *   leads from them to an activation before the crash. The messages of a repeated forward leave at τ, and those that S
 *   was holding are lost.
 * - Channel order. `@Fifo` handlers enter at one component, and their order is that of its log. No forward sends to
 *   one.
 *
 * A crash thus preserves all of an activation's writes or none, as the original's single log does.
 */
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Component } from "../../model/component.ts";
import type { Role } from "../../model/protocol.ts";
import { findVolatile } from "../decoupling/refusals/separatedDurability.ts";
import type { CompositionRule } from "../rule.ts";
import { cannotMove } from "../wording.ts";
import { isStateful } from "./channelGraph.ts";
import { durableWritesOf } from "./startupDurability.ts";

export const loggedForwards: CompositionRule = {
  name: "logged forwards",
  needsValidPlan: true,
  check: ({ role, components }) => {
    const needed = findTwoLogs(role, components);
    const blocker = needed && findBlocker(role, components, needed.receiver);
    return needed === undefined || blocker === undefined ? [] : [refuse(needed, blocker)];
  },
};

/** Marks the stateful forwards of a role that needs them logged, and allows that. */
export function markLoggedForwards(role: Role, components: readonly Component[]): readonly Component[] {
  const needed = findTwoLogs(role, components);
  if (needed === undefined || findBlocker(role, components, needed.receiver) !== undefined) return components;
  const proof = {
    rule: loggedForwards.name,
    statement: `Each forward to \`${needed.receiver.name}\` is logged with the writes of its activation, and repeated after a crash.`,
    facts: [`All state of \`${role.name}\` is durable.`],
  };
  return components.map((component) => {
    if (component !== needed.receiver) return component;
    const forwards = component.forwards.map((one) => (isStateful(one) ? { ...one, logged: true as const } : one));
    return { ...component, forwards, proofs: [...component.proofs, proof] };
  });
}

type TwoLogs = ReturnType<typeof durableWritesOf>[number] & { readonly receiver: Component; readonly sender: string };

/** Finds a forward that writes durable state, and whose sender has a log too. */
function findTwoLogs(role: Role, components: readonly Component[]): TwoLogs | undefined {
  const logs = (name: string): boolean =>
    components.some((one) => one.name === name && durableWritesOf(role, one, components).length > 0);
  return components.flatMap((receiver) =>
    durableWritesOf(role, receiver, components).flatMap((write) =>
      receiver.forwards
        .filter(
          ({ handler, effects, from }) => handler === write.handler && effects.includes(write.effect.id) && logs(from),
        )
        .map(({ from }) => ({ ...write, receiver, sender: from })),
    ),
  )[0];
}

/** Returns a clause that says why the forwards cannot be logged. */
function findBlocker(role: Role, components: readonly Component[], receiver: Component): string | undefined {
  const stateful = receiver.forwards.filter(isStateful);
  const other = components.find((one) => one !== receiver && one.forwards.some(isStateful));
  const replicating = components.find(
    ({ name, partitioning }) => partitioning?.replication !== undefined && stateful.some(({ from }) => from === name),
  );
  if (receiver.partitioning !== undefined) return `\`${receiver.name}\` is partitioned`;
  if (other !== undefined) return `\`${other.name}\` receives state too`;
  if (replicating !== undefined) return `\`${replicating.name}\` has replicated state`;
  if (stateful.some(({ channel }) => channel !== "acknowledged")) return `nothing waits for \`${receiver.name}\``;
  return findVolatile(role);
}

function refuse({ receiver, sender, handler, effect }: TwoLogs, blocker: string): Diagnostic {
  return createDiagnostic("RVN213", cannotMove(handler, receiver.name, "the node would have two logs"), effect.span, {
    label: `this durable write would run in \`${receiver.name}\``,
    scenario: [
      `a crash could lose this write and keep a later one of \`${sender}\`.`,
      `\`${sender}\` cannot log the forward and repeat it, because ${blocker}.`,
    ],
    help: "keep all durable state in one component.",
  });
}
