/**
 * Decides whether a component gives the same result regardless of the order and repetition of its inputs.
 *
 * The state must be a join of the inputs: every write adds a contribution that does not depend on the state, and adding
 * it again changes nothing. The same set of inputs then yields the same state.
 *
 * Effects that depend on the state must also be a function of the set of inputs. Such an effect has a monotone guard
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
 * Finds the blockers that make a component sensitive to order or repetition, parking messages where that helps.
 *
 * @param role A role projected onto one component: its handlers are exactly that component's code, and the component
 *   owns all state that they access.
 * @param input `forwarded` names the handlers whose messages arrive as at-least-once forwards. The others are direct
 *   inputs.
 */
export function inferOrderSensitivity(role: Role, input: { readonly forwarded: readonly string[] }): OrderSensitivity {
  const unanalysable = role.handlers.flatMap((handler) => findUnanalysable(role, handler));
  if (unanalysable.length > 0) return { blockers: unanalysable, parks: {}, facts: [] };
  // `checkThrows` refuses the late throw sites, once it knows which of them can be reached.
  const written = exactlyUntilThrow(role);
  if ("why" in written) return { blockers: [{ kind: "opaque", ...written, other: undefined }], parks: {}, facts: [] };
  const ambiguous = findAmbiguousPresence(written);
  if (ambiguous.length > 0) return { blockers: ambiguous, parks: {}, facts: [] };
  const exact = substituteReads(viewComponent(exposeLoops(written), input.forwarded, {}));
  const plain = analyse(exact, input.forwarded, {});
  if (plain.blockers.length === 0) return plain;
  const blocked = new Set(plain.blockers.map(({ handler }) => handler));
  const parkings = Object.entries(findParkings(exact, input.forwarded));
  const parks = Object.fromEntries(parkings.filter(([handler]) => blocked.has(handler)));
  return Object.keys(parks).length === 0 ? plain : analyse(exact, input.forwarded, parks);
}

function analyse(
  role: Exact<Role>,
  forwarded: readonly string[],
  parks: { readonly [handler: string]: ParkingKey },
): OrderSensitivity {
  const component = viewComponent(role, forwarded, parks);
  const rules = component.handlers.flatMap(({ effects }) =>
    effects.map((view): GuardedEffect => {
      const write = component.writes.find(({ effect }) => effect === view.effect);
      const item = write ?? view;
      return { ...item, control: controlDependenceOf(component, item) };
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
  const all = [
    ...blockers,
    ...[...conflicts, ...markConflicts].filter(({ span }) => !blockers.some((one) => one.span === span)),
  ];
  return { blockers: all, parks, facts: all.length > 0 ? [] : describeSensitivity(component, rules) };
}

/** Returns blockers for opaque code, inputs and timer handlers, which cannot be analysed effect by effect. */
function findUnanalysable(role: Role, handler: Handler): readonly OrderBlocker[] {
  const { opaque: everything } = inferFootprint(role, handler);
  const place = { handler: handler.name, other: undefined } as const;
  return [
    ...everything.map(({ why, span }): OrderBlocker => ({ kind: "opaque", ...place, why, span })),
    ...(handler.body?.inputs ?? []).map(({ span }): OrderBlocker => ({ kind: "random", ...place, span })),
    ...(handler.trigger.kind === "after" ? [{ kind: "timer", ...place, span: handler.nameSpan } as const] : []),
  ];
}
