/**
 * Decides whether a plan may rely on a dependency that a handler declares. `@Determines("a", "b")` states that messages
 * with equal `a` have equal `b`, so `b` is an unknown function of `a`, specific to the handlers that the declaration
 * names. State that only they access may then be keyed by `a` although its messages are routed by `b`.
 *
 * Accepted with `by: "user"`, because the clients learn nothing from `orders`:
 *
 *     @Determines("order", "user")
 *     @On() buy(m: { order: string; user: string }) { this.users.add(m.user); this.orders.add(m.order); }
 *
 * Refused, because a client may keep to the declaration only by asking whether the order is taken:
 *
 *     @Determines("order", "user")
 *     @On() buy(m: { order: string; user: string }, from: Ref<Client>) {
 *       if (this.orders.has(m.order)) from.got({ text: "taken" });
 *       this.users.add(m.user);
 *       this.orders.add(m.order);
 *     }
 *
 * The senders guarantee the assumption. However, they may be able to do so only because the component gives all of them
 * the same answer, as when the first writer wins. Partitioning would then break it, because each partition would have
 * its own first writer. The assumption is therefore rejected if a send of the role can lead to such a message and
 * depends on the component's state: through its guard, destination or payload, through an exception, or through a
 * one-shot timer that the state armed. As usual, the message-flow graph treats all external roles as one node.
 */
import { exactlyUntilThrow } from "../../model/exact.ts";
import type { Effect } from "../../model/effect.ts";
import type { Handler, Protocol, Role } from "../../model/protocol.ts";
import { inferMessageFlow, type MessageHop } from "../footprints/inferMessageFlow.ts";
import { inferEffectFootprint, inferFootprint, stateFields } from "../footprints/inferFootprints.ts";
import { findPath, type Causes } from "../footprints/inferStaleReads.ts";
import type { Equation } from "./equations.ts";
import { requestedColumn } from "../../model/requestedPlan.ts";
import { handlersNamed } from "../../model/variants.ts";

export interface DeclaredEquation extends Equation {
  /** The declared columns, named as in plans. */
  readonly from: string;
  readonly to: string;
  readonly handlers: readonly string[];
}

export function declaredDependencies(handler: Handler): readonly DeclaredEquation[] {
  return (handler.determines ?? []).map(({ from, to, handlers }) => ({
    from: from.join(", "),
    to,
    handlers,
    of: requestedColumn(to),
    is: {
      kind: "pure",
      op: { kind: "declared", role: handler.role, handlers, from, to },
      args: from.map(requestedColumn),
      display: to,
      injective: false,
    },
  }));
}

export interface ComponentSends {
  readonly protocol: Protocol;
  /** The role, projected onto the component. */
  readonly role: Role;
  readonly original: Role;
  readonly handlers: readonly string[];
}

/**
 * Finds a message-flow path to one of `targets` from a send that depends on the component's state. The send may run in
 * another component, which received the value in a forward and may have stored it.
 */
export function findStateDependentPath(
  component: ComponentSends,
  targets: readonly string[],
): readonly MessageHop[] | undefined {
  const { protocol, role, original, handlers } = component;
  const own = role.handlers
    .filter(({ name }) => handlers.includes(name))
    .flatMap((handler) => stateFields(inferFootprint(role, handler)));
  const fields = dependingOn(original, own);
  const causes = original.handlers.map((handler): Causes => ({
    handler: handler.name,
    effects: effectsBy(original, handler, fields).map(({ id }) => id),
  }));
  return findPath(
    inferMessageFlow(protocol),
    original,
    causes,
    targets.flatMap((name) => handlersNamed(original, name)).map(({ name }) => name),
  );
}

/** Returns the transitive closure of `fields` under "is written depending on". */
function dependingOn(role: Role, fields: readonly string[]): ReadonlySet<string> {
  const all = new Set(fields);
  const written = role.handlers
    .flatMap((handler) => effectsBy(role, handler, all))
    .flatMap((effect) => inferEffectFootprint(effect).writes?.field ?? []);
  return written.every((field) => all.has(field)) ? all : dependingOn(role, [...fields, ...written]);
}

/** Returns the effects of a handler that depend on `fields`. */
function effectsBy(role: Role, handler: Handler, fields: ReadonlySet<string>): readonly Effect[] {
  const touches = inferFootprint(role, handler).accesses.some(({ cell }) => fields.has(cell.field));
  // The state may decide an exception, which skips effects whose guards do not mention it.
  const mayBeSkipped = touches && (handler.body?.throws.length ?? 0) > 0;
  const isFired = touches && handler.trigger.kind === "after";
  // A summary does not say which of its reads an effect depends on.
  const isUnclear = touches && "why" in exactlyUntilThrow(handler);
  const effects = handler.body?.effects ?? [];
  if (mayBeSkipped || isFired || isUnclear) return effects;
  return effects.filter((effect) => inferEffectFootprint(effect).reads.some(({ cell }) => fields.has(cell.field)));
}
