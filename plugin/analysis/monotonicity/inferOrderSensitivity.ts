/**
 * Decides whether a component gives the same result regardless of the order of its inputs. Monotonic decoupling needs
 * that, because its forwards may be overtaken.
 *
 * Accepted, because any order of two or more voters sends the same message, once:
 *
 *     @On() vote(m: { voter: string }) {
 *       this.voters.add(m.voter);
 *       if (this.voters.size >= 2 && !this.told) { this.told = true; this.log.noted({ id: "quorum" }); }
 *     }
 *
 * Refused, because the message names the voter that happened to come second:
 *
 *     @On() vote(m: { voter: string }) {
 *       this.voters.add(m.voter);
 *       if (this.voters.size >= 2 && !this.told) { this.told = true; this.log.noted({ id: m.voter }); }
 *     }
 *
 * The state must be a join of the inputs: every write adds a contribution that does not depend on the state, and
 * commutes with the others. The same inputs then yield the same state.
 *
 * Effects that depend on the state must also be independent of their order. Such an effect has a monotone guard
 * and fires once per key, in the activation that makes the guard true, so every handler that can make the guard true
 * must test it. Its operands are a function of the key, not of that activation.
 */
import { exactlyUntilThrow, type Exact } from "../../model/exact.ts";
import type { Handler, Role } from "../../model/protocol.ts";
import { inferFootprint } from "../footprints/inferFootprints.ts";
import { viewComponent } from "./component.ts";
import { describeSensitivity } from "./describeSensitivity.ts";
import { findConflicts } from "./joins.ts";
import { checkThrows } from "./checkThrows.ts";
import { checkEffect } from "./checkEffect.ts";
import type { OrderBlocker, OrderSensitivity, ParkingKey } from "./orderBlocker.ts";
import { findAmbiguousPresence } from "./terms/ambiguousPresence.ts";
import { findParkings } from "./parking.ts";
import { findConflictingMarks, type GuardedEffect } from "./rules.ts";
import { controlDependenceOf } from "./controlDependence.ts";
import { exposeLoops } from "./substitution/exposeLoops.ts";
import { substituteReads } from "./substitution/substituteReads.ts";

/**
 * Finds the blockers that make a component sensitive to order, parking messages where that helps.
 *
 * @param role A role projected onto one component: its handlers are exactly that component's code, and the component
 *   owns all state that they access.
 * @param input `forwarded` names the handlers whose messages are forwards, which cannot be parked.
 */
export function inferOrderSensitivity(role: Role, input: { readonly forwarded: readonly string[] }): OrderSensitivity {
  const unanalysable = role.handlers.flatMap((handler) => findUnanalysable(role, handler));
  if (unanalysable.length > 0) return { blockers: unanalysable, parks: {}, facts: [] };
  // `checkThrows` refuses the late throw sites, once it knows which of them can be reached.
  const written = exactlyUntilThrow(role);
  if ("why" in written) return { blockers: [{ kind: "opaque", ...written, other: undefined }], parks: {}, facts: [] };
  const ambiguous = findAmbiguousPresence(written);
  if (ambiguous.length > 0) return { blockers: ambiguous, parks: {}, facts: [] };
  const exact = substituteReads(viewComponent(exposeLoops(written), {}));
  const withoutParking = analyse(exact, {});
  if (withoutParking.blockers.length === 0) return withoutParking;
  const blocked = new Set(withoutParking.blockers.map(({ handler }) => handler));
  const parkings = Object.entries(findParkings(exact, input.forwarded));
  const parks = Object.fromEntries(parkings.filter(([handler]) => blocked.has(handler)));
  return Object.keys(parks).length === 0 ? withoutParking : analyse(exact, parks);
}

function analyse(role: Exact<Role>, parks: { readonly [handler: string]: ParkingKey }): OrderSensitivity {
  const component = viewComponent(role, parks);
  const rules = component.handlers.flatMap(({ effects }) =>
    effects.map((view): GuardedEffect => {
      const write = component.writes.find(({ effect }) => effect === view.effect);
      const guarded = write ?? view;
      return { ...guarded, control: controlDependenceOf(component, guarded) };
    }),
  );
  const thrown = component.handlers.flatMap((handler) => checkThrows(component, handler));
  const blockers = [...rules.flatMap((rule) => checkEffect(component, rule, rules) ?? []), ...thrown];
  const conflicts = findConflicts(role, component.writes);
  const markConflicts = findConflictingMarks(component, rules).map(({ mark, other, isBare }): OrderBlocker => {
    const { span, cell } = mark.effect;
    const handler = mark.handler.handler.name;
    const marks = isBare ? "nothing" : "something else";
    return { kind: "not-a-join", handler, span, cell, why: "first-wins", other: other.effect.span, marks };
  });
  const isReported = ({ span }: OrderBlocker): boolean => blockers.some((blocker) => blocker.span === span);
  const further = [...conflicts, ...markConflicts].filter((conflict) => !isReported(conflict));
  const all = [...blockers, ...further];
  return { blockers: all, parks, facts: all.length > 0 ? [] : describeSensitivity(component, rules) };
}

/** Returns blockers for opaque code, inputs and timer handlers, which cannot be analysed effect by effect. */
function findUnanalysable(role: Role, handler: Handler): readonly OrderBlocker[] {
  const inHandler = { handler: handler.name, other: undefined } as const;
  const blockers: OrderBlocker[] = [];
  for (const { why, span } of inferFootprint(role, handler).opaque)
    blockers.push({ kind: "opaque", ...inHandler, why, span });
  for (const { span } of handler.body?.inputs ?? []) blockers.push({ kind: "random", ...inHandler, span });
  if (handler.trigger.kind === "after") blockers.push({ kind: "timer", ...inHandler, span: handler.nameSpan });
  return blockers;
}
