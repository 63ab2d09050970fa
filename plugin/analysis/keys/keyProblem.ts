/** What the search for keys works on. */
import type { Handler, Role } from "../../model/protocol.ts";
import { inferFootprint, type Footprint } from "../footprints/inferFootprints.ts";
import type { KeyScope } from "../dependencies/keyScope.ts";

/** The handlers of a component, and everything that they touch. */
export interface KeyProblem {
  readonly role: Role;
  readonly handlers: ReadonlyMap<string, Handler>;
  readonly footprints: ReadonlyMap<string, Footprint>;
  /** What keys may be; undefined: columns as they arrive, and the sender. */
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
