/**
 * Monotonic decoupling moves monotone state, and the effects that it triggers, to a new component C2. The handlers in
 * C1 forward their updates and do not wait. (Chu et al., section 3.2 and appendix A.2.)
 *
 * Accepts `{ gate: { moves: ["seen", "enter"] } }` here, because `seen` only grows, and `enter` can wait for its
 * element:
 *
 *     @On() allow(m: { id: string }, from: Ref<Client>) { this.seen.add(m.id); from.got({ n: ++this.count }); }
 *     @On() enter(m: { id: string }, from: Ref<Client>) { if (this.seen.has(m.id)) from.got({ n: 0 }); }
 *
 * Refuses it (RVN220) if a forward that is still in flight could make the condition false:
 *
 *     @On() enter(m: { id: string }, from: Ref<Client>) { if (!this.seen.has(m.id)) from.got({ n: 0 }); }
 *
 * The plans of these examples declare the network unordered.
 *
 * Precondition:
 * - No code in C1 accesses the moved state, and no code in C2 accesses other state. Values that a fragment needs are
 *   computed before it is forwarded.
 * - The code in C2, for forwards and direct inputs alike, is insensitive to order (`analysis/monotonicity`). Every write
 *   is a join, or adds a positive integer constant. State appears only in monotone conditions, never in a payload, a
 *   destination or the key of a write. An effect that such a condition guards fires once per key and is a function of
 *   that key. Every handler that can make the condition true also tests it, or else the testing handler has no other
 *   effect and is parked until the entry exists. An effect that C2 forwards to a third component counts as its own.
 * - Executing that code on a few messages in several orders reveals no difference (`analysis/reordering`). This follows
 *   from the previous condition, and guards against a fault in its proof.
 * - No output of C2 leads to a message for another component that follows the same handlers in order.
 * - A forwarded fragment cannot throw, unless it is its whole handler. It writes nothing durable, because a log is
 *   ordered.
 * - No `@Fifo` order spans the components, no `@Fifo` handler is parked, and neither component contains opaque code.
 *
 * State may appear in an output only from a write-once cell, whose value is one function of its key in the whole run.
 * So:
 * - an initial value counts as a write, and must agree with the writes that can replace it;
 * - a loop variable is not a function of the key, even over a constant list: the activation decides which iteration
 *   writes last;
 * - `@Determines` gives a function of the key only for the handlers that it names, and separate declarations may have
 *   different functions. Handlers that share one must build the key from columns of the same types;
 * - if only one activation ever forwards a key, because a counter or a mark in C1 ensures it, then everything in that
 *   forward is a function of the key.
 *
 * Otherwise two writes to the cell would not commute, and a reader could observe them against the order of τ.
 *
 * Once it is present, such a cell is a constant, so it may also supply a threshold or the list of a quantifier. A loop
 * over a growing set counts as the condition that its variable is a member. Every handler that adds a member, or makes
 * the other conditions true, then runs the loop again, and an effect that fires once per member is a function of that
 * member. The order of the iterations decides only the order of messages that leave one activation, which the network
 * does not keep.
 *
 * A loop over peers or other configuration is a loop like any other. It may be empty, and if it encloses the mark, the
 * peer that receives the send must be a function of the mark's key. Handlers that share a mark send the same messages
 * equally often, and reply to the same part of its key. A test of an entry's value is a test of its presence only if
 * the entry cannot hold null or undefined. An exact threshold must not match the initial value, which would race with
 * the first update.
 *
 * Rules of two handlers are the same only if their keys are the same functions of each other, and the same holds for an
 * entry and its tombstone. A handler may omit the test of an entry that it has just written only if that entry
 * determines the rule's keys. A test is repeated by a later one only if no write between them can change it, and a mark
 * is set after its test. A lattice takes no candidate from the state. Only a scalar may be replaced, because a size or
 * a member of anything else could then disappear. No key may be an object, because each forward brings a
 * copy of it. The columns of a received object determine it only if no sender can add undeclared properties. A cell's
 * mark stands for its presence only if nothing tests that it exists without it.
 *
 * A handler may return early for an element that is already in a set, if the element determines the cells that it
 * tests. The activation that added the element tested the same conditions, and so did every later write that could make
 * them true, so the skipped code would have had no effect. The early return replaces a mark only for an exact threshold
 * on the size of that set.
 *
 * An increment counts as a join here. It commutes with the others, and no forward is applied twice: a link resumes at
 * the first byte that has not arrived, and a crash at either end restarts the node, which discards those in flight. So
 * a count in C2 is that of some activations that have taken effect, like the size of a set of their identities. For the
 * same reason, an effect that no state guards happens once in each activation, as in the original.
 *
 * τ(a) is the instant at which a ran in the component where its message entered. For a parked message, it is the
 * instant at which it was handled with its entry. `parking.ts` covers a message that runs without it.
 * - Conflict order: the cells of C1 are accessed by fragments that run there one at a time. Every write to a moved cell
 *   is a join, so swapping two writes changes no value that either observes. A condition on moved cells is observed
 *   true only after the joins that make it true were applied, and their activations took effect before they forwarded.
 *   If the condition is observed false, its effect either fires with a later activation, whose fragment tests the
 *   condition again, or has already fired with the same key and content. In τ order the effect belongs to the last
 *   contributor. It is the same message, and it is sent no earlier than that contributor took effect. A threshold on a
 *   sum requires a sum that depends only on the contributions. Floating-point addition is not associative, so
 *   `Counter.value` adds in ascending order, and no other sum over state counts as monotone. A threshold on a `MaxReg`
 *   requires values of one primitive type. Arithmetic on state is monotone only if it cannot yield NaN as a value
 *   rises, and a string is compared only with a string.
 * - Causal order: a fragment sends only after its activation, and every contributor to the condition, took effect. The
 *   consumer runs later.
 * - External order: likewise, no output leaves before the activations that caused it took effect.
 * - Channel order: no forwarded fragment sends to a `@Fifo` handler, and all `@Fifo` handlers enter at one component.
 *   None of them is parked, since its τ would move behind that of its sender's next ordered message.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle.
 *
 * Quiescence: forwards are delivered exactly once, and are consumed unconditionally. So a quiescent C2 has every update,
 * and has tested each condition since it could last have become true. Every watermark is reached, so no message stays
 * parked.
 *
 * Durability: a forward leaves C1, and an output leaves C2, once everything that its fragment read or wrote there is
 * stable. A crash of either component discards the volatile state of both. A volatile tombstone therefore hides no
 * write to durable state, whose content after a restart would show when a forward had arrived.
 */
import { withUndeclaredProperties } from "../../analysis/dependencies/undeclaredProperties.ts";
import { findUnstableReads, runsAtStartup } from "../../analysis/footprints/unstableReads.ts";
import { inferOrderSensitivity } from "../../analysis/monotonicity/inferOrderSensitivity.ts";
import type { OrderBlocker } from "../../analysis/monotonicity/orderBlocker.ts";
import { findDivergence } from "../../analysis/reordering/findDivergence.ts";
import { names } from "../../analysis/quote.ts";
import type { Proof } from "../../model/component.ts";
import { findHandler, type Handler, type Role } from "../../model/protocol.ts";
import { refuseDurableInAnyOrder } from "./refusals/separatedDurability.ts";
import { refuseParkedFifo } from "./refusals/separatedFifo.ts";
import { wakesOf, resolveParking, uniqueKeysOf } from "./parking.ts";
import { refuseDivergence, refuseOrders } from "./refusals/orderRefusals.ts";
import { statefulFragments, type DecouplingStep, type DecouplingRule } from "../rule.ts";
import type { Split } from "../split.ts";
import { prepareForwards } from "./splitCode.ts";
import { describeSplit } from "../wording.ts";

export const monotonic: DecouplingRule = {
  name: "monotonic decoupling",
  obligation: "forwarded state",
  concerns: (step) => statefulFragments(step).length > 0,
  decide: (step) => {
    const prepared = prepareForwards(step);
    if ("refusals" in prepared) return { kind: "refused", refusals: prepared.refusals };
    const { split } = prepared;
    const durable = refuseDurableInAnyOrder(step, split);
    if (durable.length > 0) return { kind: "refused", refusals: durable };
    const forwarded = split.slices.map(({ name }) => name);
    // A forward that reads a startup record may need the wait that `hold` asks for (`composition/forwardedReads.ts`).
    const code = split.receiver.role;
    const readsRecord = (handler: Handler): boolean =>
      forwarded.includes(handler.name) && findUnstableReads(code, handler, runsAtStartup).length > 0;
    if (step.hold !== undefined && code.handlers.some(readsRecord)) return { kind: "refused", refusals: [] };
    const unique = uniqueKeysOf(step, split);
    const receiver = receivingCode(step, split, unique);
    const { blockers, parks, facts } = inferOrderSensitivity(receiver, { forwarded });
    const identities = [...unique.values()].map(
      ({ field }) => `\`${field}\` ensures that no two activations forward the same key`,
    );
    const parked = resolveParking(split, parks);
    const parkedInOrder = refuseParkedFifo(step, parked.parks);
    const sensitive = [...blameSeparateAssumptions(receiver, forwarded, blockers), ...parked.blockers];
    if (sensitive.length > 0) return refuseOrders(step, split, sensitive);
    if (parkedInOrder.length > 0) return { kind: "refused", refusals: parkedInOrder, nearMiss: true };
    const divergence = findDivergence(receiver, { parks });
    if (divergence !== undefined)
      return { kind: "refused", refusals: [refuseDivergence(step, split, divergence)], nearMiss: true };
    return {
      kind: "proved",
      proof: prove(step, split, [...new Set(identities), ...facts]),
      outcome: {
        slices: split.slices.map(({ handler, slice, name }) => ({
          handler,
          slice,
          channel: "reliable",
          commutes: true,
          ...wakesOf(split, name, parked.parks),
        })),
        parks: parked.parks,
      },
    };
  },
};

/** Returns the code of the new component, as the analysis of order must see it. */
function receivingCode(step: DecouplingStep, { receiver }: Split, unique: ReturnType<typeof uniqueKeysOf>): Role {
  // Effects that an earlier step moved out of the direct handlers still depend on this component's state.
  const direct = step.handlers.map(({ handler }) => handler);
  const handlers = receiver.role.handlers.map((projected) => {
    const original = direct.includes(projected.name) ? findHandler(step.role, projected.name) : undefined;
    const handler = original ?? projected;
    const key = unique.get(handler.name)?.key;
    return key === undefined ? handler : { ...handler, identifiedBy: key };
  });
  return { ...receiver.role, handlers: withUndeclaredProperties(step.protocol, step.role.name, handlers) };
}

/** Rewords conflicts between writes if sharing the declarations of `@Determines` removes every blocker. */
function blameSeparateAssumptions(
  role: Role,
  forwarded: readonly string[],
  blockers: readonly OrderBlocker[],
): readonly OrderBlocker[] {
  const declaring = role.handlers.filter(({ determines = [] }) => determines.length > 0).map(({ name }) => name);
  if (declaring.length < 2 || !blockers.some(({ kind }) => kind === "not-a-join")) return blockers;
  const handlers = role.handlers.map((handler) => ({
    ...handler,
    determines: (handler.determines ?? []).map((declaration) => ({ ...declaration, handlers: declaring })),
  }));
  if (inferOrderSensitivity({ ...role, handlers }, { forwarded }).blockers.length > 0) return blockers;
  return blockers.map((blocker) =>
    blocker.kind === "not-a-join" ? { ...blocker, why: "separate-assumptions" } : blocker,
  );
}

function prove(step: DecouplingStep, split: Split, facts: readonly string[]): Proof {
  return {
    rule: monotonic.name,
    statement: `${names(step.owned)} ${step.owned.length === 1 ? "is" : "are"} monotone, so \`${step.component}\` tolerates forwards that are late or reordered.`,
    facts: [...describeSplit(step, split), ...facts.map((fact) => (fact.endsWith(".") ? fact : `${fact}.`))],
  };
}
