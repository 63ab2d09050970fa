/**
 * Allows only those graphs of stateful channels for which the argument below holds. A decoupling rule proves one
 * channel in isolation. This rule reads the final graph, so the order in which the steps were decided does not matter.
 *
 * Take two queries, and a handler that feeds both:
 *
 *     @On() buy(m: { id: string }) { this.seen.add(m.id); this.rows.set(m.id, ++this.count); }
 *     @Ask() has(m: { id: string }) { return this.seen.has(m.id); }
 *     @Ask() get(m: { id: string }) { return this.rows.get(m.id); }
 *
 * Accepts `{ a: { moves: ["has", "get"], hold: true } }`, which has one channel. Refuses
 * `{ a: { moves: ["has"], hold: true }, b: { moves: ["get"], hold: true } }` (RVN227), because `main` would wait for
 * two components, and one could reveal a `buy` that the other has not applied.
 *
 * The plans of these examples declare the network unordered.
 *
 * All forwards into a component use one kind of channel, which makes the component one of three things:
 *
 * - A **hub** receives acknowledged forwards, or none. It has one instance, or else it and all its senders are
 *   partitioned by the same key (`partitionedSequence.ts`), and each key is a system of its own. A hub waits for at
 *   most one component, and never, through others, for itself.
 * - A **follower** receives ordered forwards, or is partitioned and receives the acknowledged forwards of a single
 *   instance. It has one sender and forwards no state. No output of a component that is connected to it leads to one of
 *   its direct inputs.
 *   The direct inputs of a follower with stages need no such condition, because they wait for its forwards (`stages.ts`).
 * - A **collector** receives the unordered forwards of monotonic or hand-over decoupling. It forwards no state.
 *
 * If a hub or follower merges several sources, each activation forwards to it at most once. If several instances send
 * to it, no start handler does.
 *
 * The hubs thus form trees. For an activation a that enters at a hub S, τ(a) is defined from the root outwards. If S
 * waits for no hub, it is the instant at which a ran. Otherwise it is the first instant at which a has run and all
 * forwards of its instance, up to its own, have taken effect in that hub. A fragment takes effect in a hub by the same
 * definition. Ties keep the order of execution. A direct input of a collector takes effect when it is handled. One of a
 * follower takes effect just after the last forward that its instance had applied, which may be before its message was
 * sent.
 * - Conflict order. Each cell has one owner (`soleOwner.ts`). τ preserves the order in which an instance of a hub runs
 *   its activations and fragments. An activation has fragments in at most one hub, so no two hubs order it differently,
 *   and no other source comes between its fragments. A follower applies the forwards of its one sender in that sender's
 *   order. A collector is insensitive to order, and no other component observes its order.
 * - Causal and external order. A hub holds messages, replies, rejections, acknowledgements and all forwards to
 *   followers and collectors until τ. The only forwards that it does not hold are those that define τ. No activation
 *   takes effect before it consumes its message, except a direct input d of a follower. A cycle would have to leave d
 *   through a forward that d missed, and return to d. The follower forwards no state, so the cycle could return only
 *   through a message, caused by an output of a connected component. The precondition excludes that path. The
 *   follower's own outputs come after d, unless it is partitioned, which `partitionedSequence.ts` covers. If the
 *   follower and its sender are alone, `stateMachine.ts` has examined exactly those outputs of the sender that follow a
 *   forward.
 * - Channel order. All `@Fifo` messages of a sender enter at one instance, whose order τ preserves, and no fragment
 *   sends one.
 *
 * `forwardedRecords.ts`, `forwardedReads.ts` and `loggedForwards.ts` extend the argument to crashes.
 */
import { inferMessageFlow } from "../../analysis/footprints/inferMessageFlow.ts";
import { findPath, type Causes } from "../../analysis/footprints/inferStaleReads.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Component, Forward } from "../../model/component.ts";
import type { HandlerBody, Region } from "../../model/effect.ts";
import { findHandler, type Role } from "../../model/protocol.ts";
import { contains } from "../../model/span.ts";
import { hasOwnInputs, mayBothHappen } from "../decoupling/refusals/splitRefusals.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { headline } from "../wording.ts";
import { connected, edgesOf, isStateful, reachable, type ChannelEdge } from "./channelGraph.ts";
import { cannotPartition } from "./partitionedSequence.ts";

export const channelShapes: CompositionRule = {
  name: "channel shapes",
  needsValidPlan: true,
  check: (composition) => {
    const edges = edgesOf(composition.components);
    for (const edge of edges) {
      const fault = findFault(composition, edges, edge);
      if (fault !== undefined) return [refuse(composition, edge, fault)];
    }
    return [];
  },
};

interface Fault {
  readonly summary: string;
  readonly note: string;
  readonly help: string;
  /** The other forward that is involved. */
  readonly beside?: ChannelEdge;
  /** The component whose partitioning causes the fault. */
  readonly partitioned?: Component;
}

/** Tests the conditions that the kind of an edge's receiver imposes. */
function findFault(composition: Composition, edges: readonly ChannelEdge[], edge: ChannelEdge): Fault | undefined {
  const { from, to, forward } = edge;
  const mixed = edges.find((other) => other.to === to && other.forward.channel !== forward.channel);
  if (mixed !== undefined) return twoSenders(edge, mixed);
  const asFollower = (): Fault | undefined => {
    const second = edges.find((other) => other.to === to && other.from !== from);
    if (second !== undefined) return twoSenders(edge, second);
    return findRelay(edges, edge) ?? findRevealer(composition, edges, edge);
  };
  const { channel = "once" } = forward;
  switch (channel) {
    case "once":
      return undefined;
    case "reliable":
      return findRelay(edges, edge);
    case "ordered":
      return asFollower() ?? findInterleaving(composition.role, edges, edge);
    case "acknowledged":
      return (
        findSecondWait(edges, edge) ??
        (to.partitioning !== undefined && from.partitioning === undefined ? asFollower() : undefined) ??
        findInterleaving(composition.role, edges, edge)
      );
  }
}

function twoSenders({ from, to, forward }: ChannelEdge, beside: ChannelEdge): Fault {
  return {
    summary: `the forwards of \`${beside.from.name}\` could overtake those of \`${from.name}\``,
    note: `\`${forward.handler}\` counts as done before \`${to.name}\` applies its forward. A later \`${beside.forward.handler}\` could arrive there first, and see stale state.`,
    help: `keep \`${forward.handler}\` and \`${beside.forward.handler}\` in one component.`,
    beside,
  };
}

/** Finds a forward by which a component that may lag behind passes state on. */
function findRelay(edges: readonly ChannelEdge[], { from, to }: ChannelEdge): Fault | undefined {
  const beside = edges.find((onward) => onward.from === to);
  if (beside === undefined) return undefined;
  return {
    summary: `\`${to.name}\` may lag behind \`${from.name}\`, and forwards state itself`,
    note: `\`${to.name}\` could run \`${beside.forward.handler}\` while a forward is in flight, and \`${beside.to.name}\` would record an order that contradicts that of \`${from.name}\`.`,
    help: `merge \`${to.name}\` and \`${beside.to.name}\`, or make \`${to.name}\` a single instance with \`hold: true\`.`,
    beside,
  };
}

/** Finds another acknowledged channel of the sender, or one that closes a ring. */
function findSecondWait(edges: readonly ChannelEdge[], { from, to }: ChannelEdge): Fault | undefined {
  const waits = edges.filter(({ forward }) => forward.channel === "acknowledged");
  const rival = waits.find((wait) => wait.from === from && wait.to !== to);
  if (rival !== undefined)
    return {
      summary: `\`${from.name}\` would wait for both \`${to.name}\` and \`${rival.to.name}\``,
      note: `neither forward waits for the other, so one component could reveal an activation that the other has not applied.`,
      help: `merge \`${to.name}\` and \`${rival.to.name}\`.`,
      beside: rival,
    };
  if (!reachable(to, waits).includes(from)) return undefined;
  return {
    summary: `\`${from.name}\` and \`${to.name}\` would wait for each other`,
    note: "each could hold its acknowledgement until it has that of the other.",
    help: `merge \`${from.name}\` and \`${to.name}\`.`,
  };
}

/** Finds a component whose output can cause a direct input of a follower. */
function findRevealer(
  { protocol, role }: Composition,
  edges: readonly ChannelEdge[],
  edge: ChannelEdge,
): Fault | undefined {
  const { from, to, forward } = edge;
  const third = connected(to, edges).filter((component) => component !== from && component !== to);
  if (third.length === 0 || to.awaits !== undefined) return undefined;
  const flow = inferMessageFlow(protocol);
  const revealer = [...third, from].find(
    (component) => findPath(flow, role, outputsOf(role, edges, component), to.handlers) !== undefined,
  );
  if (revealer === undefined) return undefined;
  return {
    summary: `a message caused by \`${revealer.name}\` could overtake a forward from \`${from.name}\` to \`${to.name}\``,
    note: `while the forward is in flight, an output of \`${revealer.name}\` could reveal that \`${forward.handler}\` ran. A node that reacts by sending to \`${to.name}\` would see stale state.`,
    help: `merge \`${to.name}\` and \`${revealer.name}\`, or add \`hold: true\` to each component on the path to \`${to.name}\`.`,
  };
}

/** Returns the code whose sends and replies originate in a component. */
function outputsOf(role: Role, edges: readonly ChannelEdge[], { handlers, forwards }: Component): readonly Causes[] {
  const entering = handlers.map((handler) => {
    const moved = edges.flatMap(({ forward }) => (forward.handler === handler ? forward.effects : []));
    const effects = findHandler(role, handler)?.body?.effects.map(({ id }) => id);
    return { handler, effects: effects?.filter((id) => !moved.includes(id)) };
  });
  return [...entering, ...forwards.filter(isStateful)];
}

/** Finds a way for another source of the receiver to precede a start handler, or to come between two fragments. */
function findInterleaving(
  role: Role,
  edges: readonly ChannelEdge[],
  { from, to, forward }: ChannelEdge,
): Fault | undefined {
  const { handler } = forward;
  if (to.awaits !== undefined) return undefined;
  const { trigger, body } = findHandler(role, handler) ?? {};
  const mergesPartitions = from.partitioning !== undefined && to.partitioning === undefined;
  const hasRivals = mergesPartitions || edges.some((other) => other.to === to && other.from !== from);
  const rival = mergesPartitions ? "partition" : "component";
  const blame = mergesPartitions ? { partitioned: from } : {};
  if (hasRivals && trigger?.kind === "start")
    return {
      summary: `a forward could overtake that of \`${handler}\``,
      note: `a forward of another ${rival} could reach \`${to.name}\` before that of \`${handler}\`, as if the node had not started.`,
      help: "write one start handler for each component.",
      ...blame,
    };
  const hasOtherSources = hasRivals || hasOwnInputs(role, to.handlers);
  if (forwardsOnce(body, to, forward) || !hasOtherSources) return undefined;
  return {
    summary: `\`${handler}\` would not run atomically`,
    note: `one activation of \`${handler}\` forwards several times, and \`${to.name}\` could ${hasRivals ? `apply a forward of another ${rival}` : "run a handler of its own"} in between.`,
    help: `make the moved statements of \`${handler}\` adjacent, or give them a loop of their own.`,
    ...blame,
  };
}

/** Tests whether an activation that sends this forward sends no other one with state to the same receiver. */
function forwardsOnce(body: HandlerBody | undefined, receiver: Component, forward: Forward): boolean {
  if (body === undefined || isInLoop(body.root, forward)) return false;
  const siblings = receiver.forwards.filter(
    (other) => other !== forward && isStateful(other) && other.handler === forward.handler,
  );
  return !siblings.some((sibling) => mayBothHappen(body, sibling, forward));
}

/** Tests whether a loop that stays upstream encloses a forward. A helper's body counts as part of its call site. */
function isInLoop(region: Region, forward: Forward): boolean {
  const encloses = (child: Region): boolean =>
    child.effects.some((id) => forward.effects.includes(id)) && !contains(forward.region, child.span);
  return region.children.some((child) => encloses(child) && (child.kind === "loop" || isInLoop(child, forward)));
}

function refuse({ plan }: Composition, { to, forward }: ChannelEdge, fault: Fault): Diagnostic {
  const { summary, note, help, beside, partitioned } = fault;
  const label = `this is forwarded to \`${to.name}\``;
  if (partitioned !== undefined) {
    const { name } = partitioned;
    const span = plan.components.find((request) => request.name === name)?.into?.span ?? plan.span;
    return createDiagnostic("RVN319", cannotPartition(name, summary), span, {
      label: "the forwards of different partitions have no common order",
      related: [{ message: label, span: forward.region }],
      scenario: [note],
      help,
    });
  }
  return createDiagnostic(
    "RVN227",
    headline(summary, `a forward to \`${to.name}\` could be overtaken`),
    forward.region,
    {
      label,
      related:
        beside === undefined
          ? []
          : [{ message: `this is forwarded to \`${beside.to.name}\``, span: beside.forward.region }],
      scenario: [note],
      help,
    },
  );
}
