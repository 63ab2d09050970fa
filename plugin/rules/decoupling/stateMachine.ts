/**
 * State machine decoupling moves state to a new component C2, which applies the forwards of one component C1 in order.
 * The code in C2 need be neither commutative nor monotone. (Chu et al., appendix A.4. Direct inputs and held outputs
 * are extensions.)
 *
 * Accepts `{ store: { moves: ["get"] } }` here, because no output of `main` can cause a `get`:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, ++this.count); }
 *     @On() get(m: { id: string }, from: Ref<Client>) { from.got({ n: this.rows.get(m.id) ?? 0 }); }
 *
 * Refuses it (RVN215) if `put` answers while its forward is in flight, unless `store` has `hold: true`:
 *
 *     @On() put(m: { id: string }, from: Ref<Client>) { this.rows.set(m.id, ++this.count); from.got({ n: 0 }); }
 *
 * The plans of these examples declare the network unordered.
 *
 * Precondition:
 * - No code in C1 accesses the moved state, and no code in C2 accesses other state. Values that a fragment needs are
 *   computed before it is forwarded.
 * - All forwards come from one component C1.
 * - C2 has direct inputs only if no send of an activation of C1, from any component, can lead to one. Alternatively,
 *   the plan holds C1's outputs until C2 has applied all earlier forwards (`hold`), and no other component that C1
 *   waits for can cause a direct input.
 * - If C1 also forwards state to other components, no output of one leads to a message for another that follows C1's
 *   order. `composition/channelShapes.ts` checks the conditions on other components once all are known.
 * - If C2 has direct inputs or timers, each activation forwards at most one fragment.
 * - A forwarded fragment cannot throw, unless it is its whole handler.
 * - If C1 has a log, it logs the forwards that write durable state (`composition/loggedForwards.ts`). Otherwise a durable
 *   write is not separated from the other durable state of its node, nor from the messages of its activation unless C1
 *   holds them. Nor is it separated from those messages by being in another forward.
 * - No `@Fifo` order spans the components, and neither contains opaque code.
 *
 * Without `hold`, τ(a) is the instant at which a ran in C1. For a direct input or timer d of C2, τ(d) lies between the
 * activation whose forward C2 had last applied when d ran and the next activation of C1. Several such d at one point
 * keep the order in which they ran. So τ(d) is no later than the instant at which d ran.
 * - Conflict order: C1's cells are accessed in C1's activation order. C2's cells are accessed in the same order by
 *   forwards, with each direct input where it ran. Both agree with τ.
 * - Causal and external order: an activation of C1 or of another node consumes a message that was sent before it ran,
 *   by an activation that took effect no later than it ran. A timer is armed in C2 before it fires. Now suppose a cycle
 *   through a direct input d. It leaves d through a cell of C2 to a forward that was applied later, whose activation a
 *   may have run in C1 before d. It cannot return to d through cells of C2 alone, because those were all accessed after
 *   d. So it returns through messages, the first of which was sent by a or by an activation of C1 that follows a. The
 *   precondition excludes that path.
 * - Channel order: no forwarded fragment sends to a `@Fifo` handler, and all `@Fifo` handlers enter at one component,
 *   which handles them in τ order. In C1 such an edge can be a link of the cycle above: a precedes a later `@Fifo`
 *   activation although they share no cell. So "follows" includes channel order as well as conflict order
 *   (`causes.ts`).
 *
 * With `hold`, τ(a) is the instant at which C2 applied a's fragment. For an activation of C1 without a fragment, it is
 * the first instant at which it has run and C2 has applied every earlier forward. For a direct input, it is the instant
 * at which it ran.
 * - Conflict order: C2 applies forwards in C1's activation order, so τ preserves that order, and C2's cells are
 *   accessed at τ.
 * - Causal and external order: no message of a leaves C1 before τ(a), including forwards to other components, and the
 *   messages of its fragment in C2 leave at τ(a). Every activation that consumes or learns of them comes later.
 *
 * Every edge either leads from an earlier τ to a later one or has no path back, so there is no cycle.
 *
 * Quiescence: their link loses no forward, and C2 consumes each unconditionally. A lost connection between
 * C1 and C2 stalls the node, which then counts as slow or failed.
 *
 * Durability, unless the forwards are logged: a forward leaves C1, and an output leaves C2, once everything that its fragment read or wrote there is
 * stable. C2 writes its durable state in C1's order to the node's only log, and a crash preserves a prefix of that log.
 * If such an activation also changes state in C1, no output reveals the change before the record is stable. A crash of
 * either component discards the volatile state of both.
 */
import { findPath } from "../../analysis/footprints/inferStaleReads.ts";
import { inferMessageFlow } from "../../analysis/footprints/inferMessageFlow.ts";
import { names } from "../../analysis/quote.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Proof } from "../../model/component.ts";
import { findHandler } from "../../model/protocol.ts";
import {
  statefulFragments,
  verdict,
  type DecouplingStep,
  type DecouplingRule,
  type HandlerSlice,
  type OtherComponent,
} from "../rule.ts";
import { loggedSlices, refuseDividedRecord, refuseDurableBehindState } from "./refusals/separatedDurability.ts";
import { refuseTwoSequences } from "./refusals/severalSenders.ts";
import type { Split } from "../split.ts";
import { handlersOf, prepareForwards } from "./splitCode.ts";
import { hasOwnInputs, refuseSeveralFragments } from "./refusals/splitRefusals.ts";
import { refuseStaleAfterReply } from "./refusals/staleAfterReply.ts";
import { causesOf } from "./causes.ts";
import { describeSplit } from "../wording.ts";

export const stateMachine: DecouplingRule = {
  name: "state machine decoupling",
  obligation: "forwarded state",
  concerns: (step) => statefulFragments(step).length > 0,
  decide: (step) => {
    const prepared = prepareForwards(step);
    if ("refusals" in prepared) return { kind: "refused", refusals: prepared.refusals };
    const { split } = prepared;
    const entered = step.others.filter(({ handlers }) =>
      split.slices.some(({ handler }) => handlers.includes(handler)),
    );
    const [from, second] = entered;
    if (from === undefined || second !== undefined) {
      return { kind: "refused", refusals: refuseTwoSequences(step, split, entered) };
    }
    const logged = loggedSlices(step, split);
    const unlogged = { ...split, slices: split.slices.filter((slice) => !logged.includes(slice)) };
    const refusals = [
      ...(hasOwnInputs(step.role, handlersOf(step))
        ? refuseSeveralFragments(step, split)
        : refuseDividedRecord(step, unlogged)),
      ...(step.hold === undefined ? refuseStale(step, split, from) : []),
      ...refuseDurableBehindState(step, unlogged),
    ];
    const channel = step.hold === undefined ? "ordered" : "acknowledged";
    const slices = split.slices.map((moved): HandlerSlice => ({
      handler: moved.handler,
      slice: moved.slice,
      channel,
      ...(logged.includes(moved) && { isLogged: true }),
    }));
    return verdict(refusals, () => ({ proof: prove(step, split, from), outcome: { slices, parks: {} } }));
  },
};

function directMessages({ role, handlers }: DecouplingStep): readonly string[] {
  return handlers.map(({ handler }) => handler).filter((name) => findHandler(role, name)?.trigger.kind === "message");
}

function refuseStale(step: DecouplingStep, split: Split, from: OtherComponent): readonly Diagnostic[] {
  const path = findPath(
    inferMessageFlow(step.protocol),
    step.role,
    causesOf(step, from, split.slices),
    handlersOf(step),
  );
  return path === undefined ? [] : [refuseStaleAfterReply(step, split, from, path)];
}

function prove(step: DecouplingStep, split: Split, from: OtherComponent): Proof {
  const logs =
    loggedSlices(step, split).length === 0
      ? []
      : [`\`${from.name}\` logs the forwards that write durable state, and repeats them after a crash.`];
  return {
    rule: stateMachine.name,
    statement: `\`${step.component}\` applies the forwards of \`${from.name}\` in the order in which they were sent.`,
    facts: [...describeSplit(step, split), describeOrder(step, from), ...logs],
  };
}

/** Says why no direct input can find the new component behind its sender. */
function describeOrder(step: DecouplingStep, from: OtherComponent): string {
  if (step.hold !== undefined)
    return `\`${from.name}\` holds its outputs until \`${step.component}\` has applied all earlier forwards (\`hold: true\`).`;
  const direct = directMessages(step);
  if (direct.length === 0) return `\`${step.component}\` receives no messages other than these forwards.`;
  return `No output of \`${from.name}\` can cause ${names(direct, "or")}, which \`${step.component}\` receives directly.`;
}
