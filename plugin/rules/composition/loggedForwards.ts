/**
 * Lets a component with a log forward durable writes to another, through a transactional outbox.
 *
 * Accepts `{ executor: { moves: ["store"], by: "key", into: 2 } }` here, where all three fields are durable:
 *
 *     @On() commit() {
 *       for (const { key, value } of this.log.slice(this.applied)) this.store.set(key, value);
 *       this.applied = this.log.length;
 *     }
 *
 * Refuses it (RVN213) if the executor also has a volatile `seen`, which a repeated forward would find empty:
 *
 *     if (!this.seen.has(id)) { this.seen.add(id); this.store.set(key, value); }
 *
 * Mechanism, for a sender S and a receiver R. State machine decoupling marks a forward as *logged* if it may write
 * durable state and S has a log (`decoupling/refusals/separatedDurability.ts`).
 * 1. S stores each logged forward in the record of its activation, and sends it once that is stable.
 * 2. Each instance of R stores, in the record of a forward's effects, how many it has applied.
 * 3. After a crash, S first sends the stored forwards again. R runs those above its count, in order, and discards their
 *    messages. Until then it runs no recovery handler, timer, direct input or new forward.
 * 4. S drops a forward when R acknowledges it, which R does once its record is stable.
 *
 * Precondition:
 * - S is one instance, and receives no stateful forwards. No other component sends any to R, and R sends none.
 * - All state of R is durable. It has no one-shot timers and no continuations.
 * - No code can tell an object in the state of R from its restored copy.
 * - R puts no object of a kind that a log cannot store into its state. That fault would undo the whole activation in the
 *   original, and S has committed its part.
 *
 * Nothing depends on the code of S, or on how often one activation forwards.
 *
 * Without a crash, the mechanism only delays outputs, so τ is that of `decoupling/stateMachine.ts`. A crash of either
 * end restarts the node. The log of S keeps a prefix of its activations, and the original keeps the same prefix.
 * - Beyond the prefix, an activation has released no message and no forward, so R has no trace of it. The original loses
 *   its record, with its writes to the state of R.
 * - Within the prefix, an activation has all of its logged forwards in the log of S, or their effects in that of R, by 1
 *   and 4. By 2 and 3, each takes effect exactly once, and in order. The activation thus survives whole, however many
 *   forwards it has sent, and to however many partitions.
 * - An instance of R loses a suffix of its own log. It has released nothing since the first lost record, and has no
 *   other state, so nothing remains of what it ran since. The original has lost the direct inputs among that, and has
 *   not fired the timers. It has run the unlogged forwards, which only read, and has lost their messages.
 * - Volatile state. A repeated forward finds exactly the state that precedes it in τ, because all of that is durable.
 *   The original loses its volatile state *after* the activation, so a repeated forward must neither read nor leave any.
 * - Messages. Those of a forward leave R after its count is stable, so a forward that is repeated has sent none. The
 *   original has sent them before the crash, and the network has lost them. Sending them now would be legal too, but
 *   could answer a request of a client's next incarnation.
 * - Edges. τ of a repeated forward lies before the crash. It sends nothing, and by 3 it precedes every access of the new
 *   incarnation to R, so no edge leads back to it.
 *
 * For the other rules, a logged write counts as a record of S (`startupDurability.ts`).
 */
import { inferFootprint } from "../../analysis/footprints/inferFootprints.ts";
import { isDurable } from "../../analysis/footprints/unstableReads.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { usesScheduler } from "../../model/effect.ts";
import { findHandler, findStateField, memberOfField, movedEffects } from "../../model/protocol.ts";
import { overlap, type Span } from "../../model/span.ts";
import type { Composition, CompositionRule } from "../rule.ts";
import { cannotMove, relatedAt, requestOf } from "../wording.ts";
import { edgesOf, type ChannelEdge } from "./channelGraph.ts";

export const loggedForwards: CompositionRule = {
  name: "logged forwards",
  needsValidPlan: true,
  check: (composition) => {
    const edges = edgesOf(composition.components);
    for (const receiver of composition.components) {
      const edge = edges.find(({ to, forward }) => to === receiver && forward.isLogged === true);
      if (edge === undefined) continue;
      const fault = findOtherOrder(edges, edge) ?? findLostState(composition, edge);
      if (fault !== undefined) return [refuse(composition, edge, fault)];
    }
    return [];
  },
};

interface Fault {
  readonly summary: string;
  readonly span: Span;
  readonly label: string;
  readonly note: string;
  readonly help: string;
}

/** Finds an order among the receiver's writes that the sender's log does not record. */
function findOtherOrder(edges: readonly ChannelEdge[], { from, to, forward }: ChannelEdge): Fault | undefined {
  const summary = "no single log would order its writes";
  if (from.partitioning !== undefined)
    return {
      summary,
      span: forward.region,
      label: `each partition of \`${from.name}\` would log this separately`,
      note: `\`${to.name}\` could not tell in which order to repeat the forwards of two partitions after a crash.`,
      help: `do not partition \`${from.name}\`, or keep all durable state in one component.`,
    };
  const isSecondSender = (edge: ChannelEdge): boolean => edge.to === to && edge.from !== from;
  const other = edges.find((edge) => edge.to === from || edge.from === to || isSecondSender(edge));
  if (other === undefined) return undefined;
  return {
    summary,
    span: other.forward.region,
    label: `\`${other.from.name}\` forwards this to \`${other.to.name}\``,
    note: `after a crash, \`${to.name}\` repeats the forwards in the log of \`${from.name}\`, which does not show their order with this one.`,
    help: `merge \`${other.from.name}\` and \`${other.to.name}\`, or keep all durable state in one component.`,
  };
}

/** Finds state of the receiver that its log does not restore. */
function findLostState({ role, codeOf }: Composition, { from, to }: ChannelEdge): Fault | undefined {
  const code = codeOf(to.name);
  const repeats = `after a crash, \`${to.name}\` repeats forwards from the log of \`${from.name}\``;
  const accesses = code.handlers.flatMap((handler) => inferFootprint(code, handler).accesses);
  const volatile = accesses.find(({ cell }) => findStateField(role, cell.field)?.durable !== true);
  if (volatile !== undefined) {
    const { field } = volatile.cell;
    const isField = findStateField(role, field) !== undefined;
    return {
      summary: `it would share \`${to.name}\` with volatile state`,
      span: volatile.span,
      label: `a crash loses \`${field}\``,
      note: `${repeats}. They would not find \`${field}\` as it was, and their writes to it would outlive the crash.`,
      help: `${isField ? `mark \`${field}\` \`@Durable()\`, or keep it` : "keep the timer"} out of \`${to.name}\`.`,
    };
  }
  const waiting =
    to.forwards.find(({ handOff }) => handOff !== undefined)?.region ??
    to.handlers.map((name) => findHandler(role, name)).find((handler) => usesScheduler(handler?.body))?.nameSpan;
  if (waiting !== undefined)
    return {
      summary: `it would share \`${to.name}\` with volatile state`,
      span: waiting,
      label: "a crash loses the promises and the timers of this code",
      note: `${repeats}, and can do so only if its own log restores all of its state.`,
      help: `keep this code out of \`${to.name}\`.`,
    };
  const faultOf = (field: string): string | undefined => findStateField(role, field)?.fault;
  const faulty = accesses.find(({ cell, write }) => write !== undefined && faultOf(cell.field) !== undefined);
  if (faulty !== undefined)
    return {
      summary: "its write could fail after the rest has taken effect",
      span: faulty.span,
      label: faultOf(faulty.cell.field) ?? "",
      note: `the original would undo the whole activation, but \`${from.name}\` could have confirmed it already.`,
      help: "store plain data.",
    };
  const observed = accesses.find(({ cell }) => role.observesRestart?.fields.includes(memberOfField(cell.field)));
  if (observed === undefined) return undefined;
  return {
    summary: "a repeated forward could notice the restart",
    span: observed.span,
    label: `code can tell an object in \`${observed.cell.field}\` from its restored copy`,
    note: `${repeats}. They would run on restored copies, where the original has run on the objects themselves.`,
    help: "store copies of such objects, or compare a property.",
  };
}

function refuse(composition: Composition, { to, forward }: ChannelEdge, fault: Fault): Diagnostic {
  const { role } = composition;
  const write = movedEffects(role, forward).find((effect) => isDurable(role, effect));
  const subject = write?.kind === "write" ? write.cell.field : forward.handler;
  const other = write === undefined || overlap(write.span, fault.span) ? undefined : write.span;
  return createDiagnostic("RVN213", cannotMove(subject, to.name, fault.summary), fault.span, {
    label: fault.label,
    related: [...relatedAt(other, `this durable write would run in \`${to.name}\``), ...requestOf(composition, to)],
    scenario: [fault.note],
    help: fault.help,
  });
}
