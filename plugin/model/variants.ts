/**
 * A handler that switches on a discriminated union appears in the model once per variant. The variants share a method and
 * a message. Senders choose among them by the discriminant. Here they are `receive:put` and `receive:drop`:
 *
 *     @On() receive(m: { type: "put"; id: string } | { type: "drop"; key: string }) {
 *       if (m.type === "put") this.seen.add(m.id);
 *       else this.seen.delete(m.key);
 *     }
 *
 * The send `receive({ type: "put", id })` reaches only the first.
 */
import type { SendEffect } from "./effect.ts";
import { findHandler, findRole, type Handler, type Protocol, type Role, type Variant } from "./protocol.ts";
import { sameTerm, type Term } from "./term.ts";

/** Returns the name of a handler's method, which is also the name of its message. */
export function messageOf({ name, variant }: Pick<Handler, "name" | "variant">): string {
  return variant?.message ?? name;
}

/** Returns the handlers that a name denotes: one handler, one variant, or all variants of a method. */
export function handlersNamed(role: Role, name: string): readonly Handler[] {
  return role.handlers.filter((handler) => handler.name === name || messageOf(handler) === name);
}

/** Returns the names of the methods that implement these handlers. */
export function methodsOf(role: Role, handlers: readonly string[]): readonly string[] {
  return [...new Set(handlers.map((name) => messageOf(findHandler(role, name) ?? { name })))];
}

/**
 * Lists the handlers that a send of `sender` may reach. A payload with a known discriminant reaches only that variant.
 */
export function receiversOf(protocol: Protocol, sender: Handler | undefined, send: SendEffect): readonly Handler[] {
  return send.roles.flatMap((name) => {
    const all = findRole(protocol, name)?.handlers.filter((handler) => messageOf(handler) === send.message) ?? [];
    const matching = all.filter(
      ({ variant }) => variant === undefined || mayBe(send.payload, variant, sender?.variant),
    );
    // The runtime rejects a payload of no variant, but its sender still counts as one.
    return matching.length > 0 ? matching : all;
  });
}

/**
 * Tests whether the column at `path` of a payload may have a value.
 *
 * @param own The variant of the message that the sending handler received.
 */
function mayBe(term: Term | undefined, { path, value }: Omit<Variant, "message">, own: Variant | undefined): boolean {
  const [name, ...rest] = path;
  switch (term?.kind) {
    case "literal":
      return name !== undefined || term.value === value;
    case "payload": {
      const column: Term = { kind: "payload", path: [...term.path, ...path] };
      return own === undefined || !sameTerm(column, { kind: "payload", path: own.path }) || own.value === value;
    }
    case "record":
      if (name === undefined) return true;
      if (Object.hasOwn(term.fields, name)) return mayBe(term.fields[name], { path: rest, value }, own);
      return term.spreads.length !== 1 || mayBe(term.spreads[0], { path, value }, own);
    case "pure":
      return term.op !== "?:" || term.args.slice(1).some((side) => mayBe(side, { path, value }, own));
    default:
      return true;
  }
}
