/**
 * Makes two facts about loops over configuration explicit, which the model leaves implicit. They decide whether an
 * effect depends on the order of messages:
 *
 * - Such a loop has no guard, although it may be empty.
 * - A send to each peer has no destination, although a test inside the loop may let only one of them receive it.
 *
 * Accepted, because every peer receives each id once:
 *
 *     @On() put(m: { id: string }) {
 *       if (!this.done.has(m.id)) { this.done.add(m.id); for (const peer of this.others) peer.take({ id: m.id }); }
 *     }
 *
 * Refused, because the first message with an id chooses the one peer that receives it:
 *
 *     @On() put(m: { id: string; skip: string }) {
 *       for (const peer of this.others)
 *         if (peer.id !== m.skip && !this.done.has(m.id)) { this.done.add(m.id); peer.take({ id: m.id }); }
 *     }
 */
import type { Condition, Effect, SendEffect } from "../../../model/effect.ts";
import type { Exact } from "../../../model/exact.ts";
import type { Role } from "../../../model/protocol.ts";
import type { Term } from "../../../model/term.ts";

/** Gives every loop a guard, and every send to peers the variable of its loop as the destination. */
export function exposeLoops(role: Exact<Role>): Exact<Role> {
  const handlers = role.handlers.map((handler) => {
    const { body } = handler;
    return body === undefined ? handler : { ...handler, body: { ...body, effects: body.effects.map(exposeIn) } };
  });
  return { ...role, handlers };
}

function exposeIn(effect: Effect): Effect {
  if (effect.loops === undefined) return effect;
  const loopGuards = effect.loops
    .filter(({ variable }) => !effect.guard.some(({ term, ofLoop }) => ofLoop === true && term === variable.of))
    .map(({ variable, span }): Condition => ({ term: variable.of, negated: false, ofLoop: true, span }));
  const guarded = { ...effect, guard: [...effect.guard, ...loopGuards] };
  if (guarded.kind !== "send" || guarded.destination.kind !== "all") return guarded;
  const { field } = guarded.destination;
  return { ...guarded, destination: { kind: "one", field, id: peerOf(guarded, field) } };
}

/** Returns the variable of the loop over a `peers` field, or an unknown value unless there is exactly one such loop. */
function peerOf({ id, loops = [], span }: SendEffect, field: string): Term {
  const [peer, other] = loops.filter(({ variable: { of } }) => of.kind === "configuration" && of.field === field);
  if (peer !== undefined && other === undefined) return peer.variable;
  return { kind: "opaque", id: -1 - id, inputs: [], why: "one of several loops over the same peers", span };
}
