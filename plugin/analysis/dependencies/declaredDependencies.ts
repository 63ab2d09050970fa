/**
 * Dependencies that a handler declares. `@Determines("a", "b")` states that messages with equal `a` have equal `b`,
 * so `b` is an unknown function of `a`, specific to that handler. State that only this handler accesses may then be
 * keyed by `a` although its messages are routed by `b`.
 *
 * The senders guarantee the assumption. However, they may be able to do so only because the component gives all of them
 * the same answer, as when the first writer wins. Partitioning would then break it, because each partition would have
 * its own first writer. The assumption is therefore rejected if a send of the role can lead to such a message and
 * depends on the component's state: through its guard, destination or payload, through an exception, or through a
 * one-shot timer that the state armed. As usual, the message-flow graph treats all external roles as one node.
 */
import { exactly } from "../../model/exact.ts";
import type { Effect } from "../../model/effect.ts";
import type { Handler, Protocol, Role } from "../../model/protocol.ts";
import type { Term } from "../../model/term.ts";
import { inferMessageFlow, type FlowEdge } from "../footprints/inferMessageFlow.ts";
import { inferEffectFootprint, inferFootprint, stateFields } from "../footprints/inferFootprints.ts";
import { findPath, type Causes } from "../footprints/inferStaleReads.ts";
import type { Equation } from "./equations.ts";

export interface DeclaredEquation extends Equation {
  /** The declared columns, named as in plans. */
  readonly from: string;
  readonly to: string;
}

export function declaredDependencies(handler: Handler): readonly DeclaredEquation[] {
  return (handler.determines ?? []).map(({ from, to }) => ({
    from,
    to,
    of: columnNamed(to),
    is: {
      kind: "pure",
      name: `${DECLARED}${to} of ${handler.role}.${handler.name} for`,
      args: [columnNamed(from)],
      display: to,
      injective: false,
    },
  }));
}

/** The prefix of the names of these unknown functions. */
const DECLARED = "the declared ";

/**
 * Tests whether a term name denotes the unknown function of a declared dependency. Such a function does not distinguish
 * 0 from -0.
 */
export function isDeclared(name: string): boolean {
  return name.startsWith(DECLARED);
}

function columnNamed(path: string): Term {
  return path === "from.id" ? { kind: "sender" } : { kind: "payload", path: path.split(".") };
}

export interface ComponentSends {
  readonly protocol: Protocol;
  /** The role, projected onto the component. */
  readonly role: Role;
  readonly original: Role;
  readonly handlers: readonly string[];
}

/**
 * Finds a message-flow path to `handler` from a send that depends on the component's state. The send may run in another
 * component, which received the value in a forward and may have stored it.
 */
export function findStateDependentPath(component: ComponentSends, handler: string): readonly FlowEdge[] | undefined {
  const { protocol, role, original, handlers } = component;
  const own = role.handlers
    .filter(({ name }) => handlers.includes(name))
    .flatMap((one) => stateFields(inferFootprint(role, one)));
  const fields = dependingOn(original, own);
  const causes = original.handlers.map((one): Causes => ({
    handler: one.name,
    effects: effectsBy(original, one, fields).map(({ id }) => id),
  }));
  return findPath(inferMessageFlow(protocol), original, causes, [handler]);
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
  const isRolledBack = touches && (handler.body?.throws.length ?? 0) > 0;
  const isFired = touches && handler.trigger.kind === "after";
  // A summary does not say which of its reads an effect depends on.
  const isUnclear = touches && "why" in exactly(handler);
  return (handler.body?.effects ?? []).filter(
    (effect) =>
      isRolledBack ||
      isFired ||
      isUnclear ||
      inferEffectFootprint(effect).reads.some(({ cell }) => fields.has(cell.field)),
  );
}
