/**
 * Dependencies that a handler declares: `@Determines("a", "b")`, messages with the same `a` have the same `b`. So b is some
 * function of a, which nobody knows, and which is that handler's alone. State that only this handler touches may be kept under
 * `a` although its messages are routed by `b`.
 *
 * The senders guarantee it; but if they can only do so because the component that would be partitioned answers the same
 * to everybody (the first writer wins, say), then it would no longer be true once the component is several: each partition would have
 * its own first writer. So it does not count when something that the role sends can lead to such a message, and whether or how
 * that is sent depends on the component's state: by its guard, its destination, its payload, by an exception that the state causes,
 * or because it is sent when a one-shot timer fires, which the state has armed. (Message flow as everywhere: clients are one node.)
 */
import type { Effect } from "../../model/effect.ts";
import type { Handler, Protocol, Role } from "../../model/protocol.ts";
import type { Term } from "../../model/term.ts";
import { inferMessageFlow, type FlowEdge } from "../footprints/inferMessageFlow.ts";
import { inferEffectFootprint, inferFootprint, stateFields } from "../footprints/inferFootprints.ts";
import { findPath, type Causes } from "../footprints/inferStaleReads.ts";
import type { Equation } from "./equations.ts";

export interface DeclaredEquation extends Equation {
  /** As declared, columns as a plan names them. */
  readonly from: string;
  readonly to: string;
}

/** The dependencies that a handler declares of its message. */
export function declaredDependencies(handler: Handler): readonly DeclaredEquation[] {
  return (handler.determines ?? []).map(({ from, to }) => ({
    from,
    to,
    of: columnNamed(to),
    is: {
      kind: "pure",
      name: `${DECLARED}${to} of ${handler.role}.${handler.name} for`,
      args: [columnNamed(from)],
      injective: false,
    },
  }));
}

/** How the names of functions begin of which nothing is known but that somebody declares them. */
const DECLARED = "the declared ";

/** Whether a function is only declared to exist. It is one of values, of which 0 and -0 are the same. */
export function isDeclared(name: string): boolean {
  return name.startsWith(DECLARED);
}

function columnNamed(path: string): Term {
  return path === "from.id" ? { kind: "sender" } : { kind: "payload", path: path.split(".") };
}

/** A component, and the role that it is of. */
export interface ComponentSends {
  readonly protocol: Protocol;
  /** The role as the component sees it. */
  readonly role: Role;
  readonly original: Role;
  readonly handlers: readonly string[];
}

/**
 * A way from what is sent, depending on the component's state, to a message of this handler; undefined: there is none.
 * Other components may send it, which are told what to send, or keep what they were told.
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

/** These fields, and those that are written depending on them. */
function dependingOn(role: Role, fields: readonly string[]): ReadonlySet<string> {
  const all = new Set(fields);
  const written = role.handlers
    .flatMap((handler) => effectsBy(role, handler, all))
    .flatMap((effect) => inferEffectFootprint(effect).writes?.field ?? []);
  return written.every((field) => all.has(field)) ? all : dependingOn(role, [...fields, ...written]);
}

/** What a handler does depending on these fields. */
function effectsBy(role: Role, handler: Handler, fields: ReadonlySet<string>): readonly Effect[] {
  const touches = inferFootprint(role, handler).accesses.some(({ cell }) => fields.has(cell.field));
  const isRolledBack = touches && (handler.body?.throws.length ?? 0) > 0;
  const isFired = touches && handler.trigger.kind === "after";
  return (handler.body?.effects ?? []).filter(
    (effect) =>
      isRolledBack || isFired || inferEffectFootprint(effect).reads.some(({ cell }) => fields.has(cell.field)),
  );
}
