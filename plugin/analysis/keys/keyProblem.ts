import type { Handler, Role } from "../../model/protocol.ts";
import { inferFootprint, type Footprint } from "../footprints/inferFootprints.ts";
import type { KeyScope } from "../dependencies/keyScope.ts";

/** The input of the search for routing keys: a component's handlers and their footprints. */
export interface KeyProblem {
  readonly role: Role;
  readonly handlers: ReadonlyMap<string, Handler>;
  readonly footprints: ReadonlyMap<string, Footprint>;
  /** If undefined, only columns and the sender may be routing keys. */
  readonly scope: KeyScope | undefined;
}

export function keyProblem(role: Role, handlers: readonly string[], scope?: KeyScope): KeyProblem {
  const selected = role.handlers.filter(({ name }) => handlers.includes(name));
  return {
    role,
    handlers: new Map(selected.map((handler) => [handler.name, handler])),
    footprints: new Map(selected.map((handler) => [handler.name, inferFootprint(role, handler)])),
    scope,
  };
}
