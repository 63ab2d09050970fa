/**
 * Gathers the equations between columns on which the partitioning of a component may rely: those that the senders' code
 * establishes, and those that its handlers declare. It also keeps the rejected ones, so that a refusal can explain
 * them.
 *
 *     @Determines("order", "user")
 *     @On() buy(m: { order: string; user: string; digest: number }) { … }
 *
 * If every sender computes `digest: hash(order)`, then `buy` has two equations: that one, and that `user` is a function
 * of `order`. The first is unreliable if one sender passes another digest. The second is unreliable if the senders may
 * learn from the component's state which user to send.
 */
import { findHandler } from "../../model/protocol.ts";
import { memoise } from "../../model/term.ts";
import type { MessageHop, Sender } from "../footprints/inferMessageFlow.ts";
import { declaredDependencies, findStateDependentPath, type ComponentSends } from "./declaredDependencies.ts";
import { inferDependencies, messageName } from "./inferDependencies.ts";
import type { Equation } from "./equations.ts";

/**
 * The equations known for a component's messages. With a scope, routing keys may be functions of columns and the
 * sender.
 */
export interface KeyScope {
  /** The equations that hold for every message, by handler. */
  readonly equations: ReadonlyMap<string, readonly Equation[]>;
  /** The equations that the analysis considered and rejected, by handler. Diagnostics explain them. */
  readonly unreliable: ReadonlyMap<string, readonly UnreliableEquation[]>;
}

export interface UnreliableEquation extends Equation {
  readonly why:
    | { readonly kind: "sender"; readonly by: Sender }
    /** The equation is declared, but may hold only while the component is unpartitioned. */
    | { readonly kind: "circular"; readonly from: string; readonly to: string; readonly path: readonly MessageHop[] };
}

export interface KeyedComponent extends ComponentSends {
  /** The `handlers` that are fragments of handlers whose messages enter at another component. */
  readonly fragments: readonly { readonly name: string; readonly handler: string }[];
}

export function keyScopeOf(component: KeyedComponent): KeyScope {
  const { protocol, original, handlers, fragments } = component;
  const dependencies = dependenciesOf(protocol);
  const originalOf = (name: string): string => fragments.find((fragment) => fragment.name === name)?.handler ?? name;
  const known = handlers.map((name) => {
    const handler = findHandler(original, originalOf(name));
    if (handler?.trigger.kind !== "message") return { name, established: [], unreliable: [] };
    const inferred = dependencies.get(messageName(original.name, handler.name)) ?? { established: [], refuted: [] };
    const declared = declaredDependencies(handler);
    const targets = declared.flatMap((equation) => equation.handlers);
    const path = declared.length === 0 ? undefined : findStateDependentPath(component, targets);
    const refuted = inferred.refuted.map(({ of, is, by }) => ({ of, is, why: { kind: "sender", by } }) as const);
    if (path === undefined) return { name, established: [...inferred.established, ...declared], unreliable: refuted };
    const circular = declared.map(
      ({ from, to, of, is }) => ({ of, is, why: { kind: "circular", from, to, path } }) as const,
    );
    return { name, established: inferred.established, unreliable: [...refuted, ...circular] };
  });
  return {
    equations: new Map(known.map(({ name, established }) => [name, established])),
    unreliable: new Map(known.map(({ name, unreliable }) => [name, unreliable])),
  };
}

/** Caches the analysis, because a search for rewrites queries the same immutable protocol many times. */
const dependenciesOf = memoise(inferDependencies);
