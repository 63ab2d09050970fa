/**
 * Re-proves each ordered or acknowledged channel after its ends have been partitioned. Such a channel orders the
 * forwards between two instances only.
 *
 * Take a handler that numbers its messages by user, and stores the number by id:
 *
 *     @On() put(m: { user: string; id: string }) {
 *       const n = (this.counts.get(m.user) ?? 0) + 1;
 *       this.counts.set(m.user, n);
 *       this.rows.set(m.id, n);
 *     }
 *
 * Accepts `{ store: { moves: ["rows"], by: "id", into: 2 } }`. Refuses
 * `{ main: { by: "user", into: 2 }, store: { moves: ["rows"] } }` (RVN319), because the forwards of two partitions of
 * `main` could overtake each other.
 *
 * For a channel from S to R:
 *
 * - Neither is partitioned: the decoupling rule's proof applies.
 * - Only S is partitioned. If the channel is acknowledged, each instance of S waits for its own forwards, the instances
 *   share no cell, and an activation takes effect when R applies its forward, which defines one order. A channel that
 *   is merely ordered is refused, because two instances of S have no common order. `channelShapes.ts` has the further
 *   conditions.
 * - Only R is partitioned: R may apply an earlier activation of S after a later one. Only a direct input of R that an
 *   output of S or R caused can observe this, so there must be no such input. R's durable state is also divided among
 *   several logs, and a crash may spare a later record and lose an earlier one. So a handler that writes a record in R
 *   must neither access state in S nor be `@Fifo`, because either would order it against a writer of another log.
 *   Logged forwards are exempt, because the log of S decides which survive (`loggedForwards.ts`).
 * - Both are partitioned by the same columns: the forwards of one key pass between two instances, and activations with
 *   different keys share no cell in S or R. That suffices for an acknowledged channel. On an ordered channel, no output
 *   may cause a direct input of R either, because the forwards of another key may be late.
 * - Either is partially partitioned: its partitions share the replicated cells. An earlier forward for one key may
 *   reach R after a later forward for another key, with an update of a replicated cell between them. The earlier
 *   activation would then observe the update and the later one would not, so the channel is refused.
 */
import { inferEffectFootprint } from "../../analysis/footprints/inferFootprints.ts";
import { findPath } from "../../analysis/footprints/inferStaleReads.ts";
import { inferMessageFlow } from "../../analysis/footprints/inferMessageFlow.ts";
import { isDurable } from "../../analysis/footprints/unstableReads.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { lookUp } from "../../model/lookUp.ts";
import type { Component, RoutingKey } from "../../model/component.ts";
import { effectsIn, findHandler, isFifo, movedEffects, type Protocol, type Role } from "../../model/protocol.ts";
import { findUpstreamAccess } from "../decoupling/refusals/separatedDurability.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { headline } from "../wording.ts";
import { edgesOf, type ChannelEdge } from "./channelGraph.ts";

export const partitionedSequence: CompositionRule = {
  name: "partitioned sequence",
  needsValidPlan: false,
  check,
};

function check(composition: Composition): readonly Diagnostic[] {
  const edges = edgesOf(composition.components);
  return composition.components.flatMap((receiver) => {
    const incoming = edges.filter(({ to }) => to === receiver);
    const unordered = incoming.find((edge) => !preservesOrder(composition, edge));
    if (unordered !== undefined) return [refuse(composition, unordered)];
    return incoming.flatMap((edge) => refuseLogs(composition, edge)).slice(0, 1);
  });
}

function refuseLogs(
  { role, plan }: Composition,
  { from: sender, to: receiver, forward }: ChannelEdge,
): readonly Diagnostic[] {
  if (forward.isLogged === true) return [];
  const handler = findHandler(role, forward.handler);
  const durable = movedEffects(role, forward).find((effect) => isDurable(role, effect));
  if (receiver.partitioning === undefined || handler === undefined || durable === undefined) return [];
  const senderKey = lookUp(sender.partitioning?.keys, forward.handler);
  const receiverKey = lookUp(receiver.partitioning.keys, forward.name);
  const upstream = findUpstreamAccess(role, handler, ownedBy(role, receiver), false);
  if (isSameKey(senderKey, receiverKey) || (upstream === undefined && !isFifo(handler))) return [];
  const span = plan.components.find(({ name }) => name === receiver.name)?.into?.span ?? plan.span;
  return [
    createDiagnostic("RVN319", cannotPartition(receiver.name, "a crash could reorder its durable writes"), span, {
      label: "each partition would have its own log",
      related: [
        { message: `this durable write runs in \`${receiver.name}\``, span: durable.span },
        upstream === undefined
          ? { message: "`@Fifo` orders the activations", span: handler.nameSpan }
          : {
              message: `\`${upstream.cell.field}\` in \`${forward.from}\` orders the activations`,
              span: upstream.span,
            },
      ],
      scenario: [
        `\`${forward.handler}\` runs twice and forwards to two partitions. A crash could keep the later record and lose the earlier one.`,
      ],
      help: `do not partition \`${receiver.name}\`${isFifo(handler) ? ", or remove `@Fifo` if the order does not matter" : ""}.`,
      planEdits: [{ kind: "move", component: receiver.name, moves: [forward.handler] }],
    }),
  ];
}

/** Returns the fields that a component writes, and therefore owns. */
function ownedBy(role: Role, { handlers, forwards }: Component): readonly string[] {
  const entering = handlers.flatMap((name) => effectsIn(findHandler(role, name)));
  const effects = [...entering, ...forwards.flatMap((forward) => movedEffects(role, forward))];
  return effects.flatMap((effect) => inferEffectFootprint(effect).writes?.field ?? []);
}

function preservesOrder(
  { protocol, role }: Composition,
  { from: sender, to: receiver, forward }: ChannelEdge,
): boolean {
  if ([sender, receiver].some(({ partitioning }) => partitioning?.replication !== undefined)) return false;
  if (forward.callers !== undefined && sender.partitioning !== undefined) return false;
  if (forward.channel === "reliable") return true;
  const isAcknowledged = forward.channel === "acknowledged";
  const [from, to] = [sender.partitioning, receiver.partitioning];
  if (to === undefined) return from === undefined || isAcknowledged;
  const mayComeEarly = receiver.awaits === undefined && hasCausedInput(protocol, role, sender, receiver);
  if (from === undefined) return !mayComeEarly;
  const keys = [lookUp(from.keys, forward.handler), lookUp(to.keys, forward.name)];
  return isSameKey(keys[0], keys[1]) && (isAcknowledged || !mayComeEarly);
}

/** Tests whether an output of either component can lead to a direct input of the receiver. */
function hasCausedInput(protocol: Protocol, role: Role, sender: Component, receiver: Component): boolean {
  const handlers = [sender, receiver].flatMap((component) => [
    ...component.handlers,
    ...component.forwards.map(({ handler }) => handler),
  ]);
  const causes = handlers.map((handler) => ({ handler, effects: undefined }));
  return findPath(inferMessageFlow(protocol), role, causes, receiver.handlers) !== undefined;
}

function isSameKey(senderKey: RoutingKey | undefined, receiverKey: RoutingKey | undefined): boolean {
  if (senderKey === undefined || receiverKey === undefined) return false;
  return senderKey.length > 0 && JSON.stringify(senderKey) === JSON.stringify(receiverKey);
}

/** Suggests only those changes to the plan that preserve the order of the forward. */
function helpForOrder(composition: Composition, { from: sender, to: receiver, forward }: ChannelEdge): string {
  const preserves = (from: Component["partitioning"], to: Component["partitioning"]): boolean =>
    preservesOrder(composition, {
      from: { ...sender, partitioning: from },
      to: { ...receiver, partitioning: to },
      forward,
    });
  const [from, to] = [sender.partitioning, receiver.partitioning];
  const [upstream, downstream] = [`\`${sender.name}\``, `\`${receiver.name}\``];
  const sufficient = [
    ...(preserves(undefined, to) ? [upstream] : []),
    ...(preserves(from, undefined) ? [downstream] : []),
  ];
  const leave = `leave ${sufficient.join(" or ") || `both ${upstream} and ${downstream}`} unpartitioned`;
  const key = lookUp(from?.keys, forward.handler);
  if (from === undefined || key === undefined || to?.replication !== undefined) return `${leave}.`;
  const commonKeyHelps = preserves(from, { ...from, keys: { [forward.name]: key } });
  return commonKeyHelps
    ? `${leave}, or partition ${upstream} and ${downstream} by one key, if a key is legal for both.`
    : `${leave}.`;
}

function refuse(composition: Composition, edge: ChannelEdge): Diagnostic {
  const { plan } = composition;
  const { from: sender, to: receiver, forward } = edge;
  const { from, handler, region } = forward;
  const isSenderPartitioned = sender.partitioning !== undefined;
  const partitioned = receiver.partitioning === undefined ? from : receiver.name;
  const span = plan.components.find(({ name }) => name === partitioned)?.into?.span ?? plan.span;
  return createDiagnostic("RVN319", cannotPartition(partitioned, "forwards would lose their order"), span, {
    label: "forwards are ordered only between two instances",
    related: [{ message: `\`${receiver.name}\` must apply this in the order of \`${from}\``, span: region }],
    scenario: [
      isSenderPartitioned
        ? `\`${handler}\` runs on one partition of \`${from}\`, then on another. The second forward could reach \`${receiver.name}\` first.`
        : `\`${handler}\` runs twice and forwards to two partitions of \`${receiver.name}\`. A node that learns of the second forward could query the first partition before its forward arrives.`,
    ],
    help: helpForOrder(composition, edge),
  });
}

export function cannotPartition(component: string, reason: string): string {
  return headline(`cannot partition \`${component}\`: ${reason}`, `cannot partition \`${component}\``);
}
