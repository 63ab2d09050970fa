import { inferMessageFlow } from "../../analysis/footprints/inferMessageFlow.ts";
import { findPath, type Causes } from "../../analysis/footprints/inferStaleReads.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Component, Forward } from "../../model/component.ts";
import type { Protocol, Role } from "../../model/protocol.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { headline } from "../wording.ts";

interface Edge {
  readonly from: string;
  readonly to: Component;
  readonly forward: Forward;
}

/**
 * Extends the stale-read check to chains of components. A decoupling rule examines only the outputs of the component that
 * forwards. Other components that are connected to it by stateful forwards can reveal its activations too, in whichever order
 * the steps were decided.
 *
 * For a channel from S to R, where R has direct inputs:
 *
 * - If the channel is ordered, an activation that R has not yet applied may be known to a third component: one that S forwards
 *   to, or one that forwards to S. No output of such a component may lead to a direct input of R.
 * - If the channel is acknowledged, the outputs and acknowledgements of S wait for R, so a component that waits for S also
 *   waits for R. The condition remains for components that forward to S without waiting, and for other components that S waits
 *   for, because forwards to those are not held.
 */
export const sequenceChains: CompositionRule = {
  name: "sequence chains",
  precondition: "No third component can cause a direct input that overtakes an ordered or acknowledged forward.",
  needsValidPlan: true,
  check,
};

function check({ protocol, role, components }: Composition): readonly Diagnostic[] {
  const edges = components.flatMap((to) =>
    to.forwards.flatMap((forward): readonly Edge[] =>
      isStateful(forward) ? [{ from: forward.from, to, forward }] : [],
    ),
  );
  const found = edges.flatMap((edge) => {
    const witness = witnessesOf(edges, edge)
      .flatMap((name) => components.find((component) => component.name === name) ?? [])
      .find((component) => leadsTo(protocol, role, component, edge.to));
    return witness === undefined ? [] : [refuse(edge, witness)];
  });
  return found.slice(0, 1);
}

/** Returns the components that may reveal a forward before its receiver has applied it. */
function witnessesOf(edges: readonly Edge[], { from, to, forward }: Edge): readonly string[] {
  const { channel = "once" } = forward;
  switch (channel) {
    case "once":
    case "repeatable":
    case "reliable":
      return [];
    case "ordered": {
      const elsewhere = edges.filter((edge) => edge.from !== to.name && edge.to !== to);
      return connected([from], elsewhere, ["up", "down"]);
    }
    case "acknowledged": {
      const others = edges.filter((edge) => edge.to !== to);
      const waitedFor = others.filter((edge) => edge.from === from && isAcknowledged(edge)).map((edge) => edge.to.name);
      const waiting = [from, ...connected([from], others.filter(isAcknowledged), ["up"])];
      const notWaiting = others
        .filter((edge) => waiting.includes(edge.to.name) && !isAcknowledged(edge))
        .map((edge) => edge.from);
      return [...waitedFor, ...notWaiting, ...connected(notWaiting, others, ["up"])];
    }
  }
}

/** Returns the components that are reachable from `begin` in the given directions, excluding `begin`. */
function connected(
  begin: readonly string[],
  edges: readonly Edge[],
  directions: readonly ("up" | "down")[],
): readonly string[] {
  const found = new Set(begin);
  for (const name of found) {
    for (const { from, to } of edges) {
      if (directions.includes("down") && from === name) found.add(to.name);
      if (directions.includes("up") && to.name === name) found.add(from);
    }
  }
  return [...found].filter((name) => !begin.includes(name));
}

/** Tests whether a send in the witness's handlers or stateful forwards can lead to a direct input of the receiver. */
function leadsTo(protocol: Protocol, role: Role, witness: Component, { handlers }: Component): boolean {
  const causes: readonly Causes[] = [
    ...witness.handlers.map((handler) => ({ handler, effects: undefined })),
    ...witness.forwards.filter(isStateful),
  ];
  return findPath(inferMessageFlow(protocol), role, causes, handlers) !== undefined;
}

function isStateful({ channel }: Forward): boolean {
  return channel !== undefined && channel !== "once";
}

function isAcknowledged({ forward }: Edge): boolean {
  return forward.channel === "acknowledged";
}

function refuse({ from, to, forward }: Edge, witness: Component): Diagnostic {
  const message = headline(
    `a message caused by \`${witness.name}\` could overtake a forward from \`${from}\` to \`${to.name}\``,
    `a message could overtake a forward to \`${to.name}\``,
  );
  return createDiagnostic("RVN227", message, forward.region, {
    label: `this is forwarded to \`${to.name}\``,
    scenario: [
      `while the forward is in flight, an output of \`${witness.name}\` could reveal that \`${forward.handler}\` ran. A node that reacts by sending to \`${to.name}\` would see stale state.`,
    ],
    help: `merge \`${to.name}\` and \`${witness.name}\`, or add \`hold: true\` to each component on the path to \`${to.name}\`.`,
  });
}
