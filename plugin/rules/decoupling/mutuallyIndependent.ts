/**
 * Mutually independent decoupling moves whole handlers to a new component, because they share no mutable state with the
 * other handlers. (Chu et al., section 3.1 and appendix A.1.)
 *
 * Accepts `{ other: { moves: ["visit"] } }` for:
 *
 *     @Ask() order() { return ++this.count; }
 *     @Ask() visit() { return ++this.hits; }
 *
 * Refuses it (RVN201) if both handlers use `count`:
 *
 *     @Ask() visit() { return ++this.count; }
 *
 * Precondition:
 * - No field that a handler writes is used in both components. The pending flag of a one-shot timer counts as such a
 *   field: arming, disarming and firing all write it.
 * - No handler has effects in both components, except for sends that the functional rule moves.
 * - Opaque code stays with every handler that uses a field of the class.
 * - No `@Fifo` order spans the components, for received or for sent messages.
 *
 * τ(a) is the instant at which the only fragment of a ran.
 * - Conflict order: two activations that access a common cell ran in the same component, because each field belongs to
 *   one component and no cell is replicated. There they ran one at a time, and each observed the earlier writes.
 * - Causal order: messages leave when the handler returns and are consumed later. A start handler consumes no message
 *   and runs before every other activation of its component. Only those can conflict with it, so no edge leads into it.
 * - External order: an output is received after the activation that sent it, and any message that an external node
 *   sends afterwards is consumed later still.
 * - Channel order: all `@Fifo` handlers of a role run in one component, so one instance receives a logical sender's
 *   ordered messages. All handlers that send to the `@Fifo` handlers of one role also run in one component, so those
 *   messages leave one instance in activation order.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle.
 *
 * A continuation runs in the component of the handler that created it, and its accesses count as that handler's. A
 * handler that settles its promise shares a field with the creator, and so a component. Its activation has one fragment
 * too.
 *
 * Durability: the durable state that an activation reads or writes is in the write-ahead log of its one component,
 * which is synced before any of its messages or forwards leaves. A crash may lose the last activations of one component
 * and spare later activations of another. The lost activations had sent nothing, so only later activations of the same
 * component depend on them, and those are lost too. The original behaves the same way if it crashes with those messages
 * unhandled. A journal may be divided between components, because no handler reads it.
 *
 * A recovery handler runs first in the component that owns all the state it uses. A conflicting activation either
 * follows it or was stable before the crash, and it consumes no message, so no edge from its own incarnation leads into
 * it. The lost record of a start or recovery handler cannot be explained as an unhandled message, so all durable state
 * must share a component with such a record. `composition/startupDurability.ts` checks this once all components are
 * known.
 *
 * Timers still run once per node, in the component that owns their state. If one component fails while another
 * continues, the node suffers an omission failure, which the fault model includes.
 */
import { inferFootprint, stateFields, type Footprint } from "../../analysis/footprints/inferFootprints.ts";
import { projectComponent, type ComponentCode } from "../../analysis/slicing/projectComponent.ts";
import { names } from "../../analysis/quote.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Proof } from "../../model/component.ts";
import { isStored, type Role } from "../../model/protocol.ts";
import { refuseSeparatedFifo } from "./refusals/separatedFifo.ts";
import { refuseOpaque } from "./refusals/opaqueCode.ts";
import { movesState, verdict, type DecouplingStep, type DecouplingRule } from "../rule.ts";
import { refuseSharedState } from "./refusals/sharedState.ts";

export const mutuallyIndependent: DecouplingRule = {
  name: "mutually independent decoupling",
  obligation: "whole handlers",
  concerns: (step) => step.handlers.length > 0 && !movesState(step),
  decide: (step) => {
    const handlers = step.handlers.map(({ handler }) => handler);
    const moved = footprintsIn(step.role, { handlers, left: step.left, forwarded: [] });
    const refusals = step.others.flatMap((other): readonly Diagnostic[] => {
      const staying = footprintsIn(step.role, other);
      return [
        ...refuseOpaque(step, moved, staying, other.name),
        ...refuseSharedState(step, moved, staying, other.name),
        ...refuseSeparatedFifo(step, other),
      ];
    });
    return verdict(refusals, () => ({ proof: prove(step, moved), outcome: { slices: [], parks: {} } }));
  },
};

/** Returns the footprints of the code that runs in a component, after slices have moved out and in. */
function footprintsIn(role: Role, code: ComponentCode): readonly Footprint[] {
  const seen = projectComponent(role, code);
  return seen.handlers.map((handler) => inferFootprint(seen, handler));
}

function prove(step: DecouplingStep, moved: readonly Footprint[]): Proof {
  const describe = (footprints: readonly Footprint[]): string => {
    const fields = [...new Set(footprints.flatMap(stateFields))];
    return fields.length === 0 ? "no mutable state" : `only ${names(fields)}`;
  };
  const handlers = names(moved.map(({ handler }) => handler));
  const staying = step.others.flatMap((other) => footprintsIn(step.role, other));
  return {
    rule: mutuallyIndependent.name,
    statement: `${handlers} ${moved.length === 1 ? "shares" : "share"} no mutable state with the other handlers.`,
    facts: [
      `\`${step.component}\` uses ${describe(moved)}; the other handlers use ${describe(staying)}.`,
      "No `@Fifo` order spans the components.",
      ...durabilityFacts(step, moved),
    ],
  };
}

function durabilityFacts(step: DecouplingStep, moved: readonly Footprint[]): readonly string[] {
  const used = new Set(moved.flatMap(({ uses }) => uses));
  const durable = step.role.fields.filter((field) => used.has(field.name) && isStored(field));
  if (durable.length === 0) return [];
  return [
    `Writes to ${names(durable.map(({ name }) => name))} are stable before any message of the same activation leaves \`${step.component}\`.`,
  ];
}
