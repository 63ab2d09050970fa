import { findHandler, type Protocol, type Role } from "../../model/protocol.ts";
import type { Hop, Sender } from "../footprints/inferMessageFlow.ts";
import { declaredDependencies, findStateDependentPath } from "./declaredDependencies.ts";
import { inferDependencies, messageName, type Dependencies } from "./inferDependencies.ts";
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
    | { readonly kind: "circular"; readonly from: string; readonly to: string; readonly path: readonly Hop[] };
}

export interface KeyedComponent {
  readonly protocol: Protocol;
  /** The role, projected onto the component. */
  readonly role: Role;
  readonly original: Role;
  readonly handlers: readonly string[];
  /** The `handlers` that are fragments of handlers whose messages enter at another component. */
  readonly fragments: readonly { readonly name: string; readonly handler: string }[];
}

export function keyScopeOf(component: KeyedComponent): KeyScope {
  const { protocol, original, handlers, fragments } = component;
  const dependencies = dependenciesOf(protocol);
  const originalOf = (name: string): string => fragments.find((one) => one.name === name)?.handler ?? name;
  const known = handlers.map((name) => {
    const handler = findHandler(original, originalOf(name));
    if (handler?.trigger.kind !== "message") return { name, established: [], unreliable: [] };
    const inferred = dependencies.get(messageName(original.name, handler.name)) ?? { established: [], refuted: [] };
    const declared = declaredDependencies(handler);
    const path =
      declared.length === 0
        ? undefined
        : findStateDependentPath(
            component,
            declared.flatMap((one) => one.handlers),
          );
    return {
      name,
      established: [...inferred.established, ...(path === undefined ? declared : [])],
      unreliable: [
        ...inferred.refuted.map(({ by, ...equation }): UnreliableEquation => ({
          ...equation,
          why: { kind: "sender", by },
        })),
        ...(path === undefined
          ? []
          : declared.map(({ from, to, of, is }): UnreliableEquation => ({
              of,
              is,
              why: { kind: "circular", from, to, path },
            }))),
      ],
    };
  });
  return {
    equations: new Map(known.map(({ name, established }) => [name, established])),
    unreliable: new Map(known.map(({ name, unreliable }) => [name, unreliable])),
  };
}

const inferred = new WeakMap<Protocol, Dependencies>();

/** Caches the analysis, because a search for rewrites queries the same immutable protocol many times. */
function dependenciesOf(protocol: Protocol): Dependencies {
  const found = inferred.get(protocol) ?? inferDependencies(protocol);
  inferred.set(protocol, found);
  return found;
}
