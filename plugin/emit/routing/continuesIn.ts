import type { Component } from "../../model/component.ts";
import { usesScheduler } from "../../model/effect.ts";
import type { Role } from "../../model/protocol.ts";

/** Tests whether the handlers of a component create continuations: with a promise, a timer or a request. */
export function continuesIn(role: Role, { handlers, forwards }: Component): boolean | "unknown" {
  const bodies = role.handlers.filter(({ name }) => handlers.includes(name)).map(({ body }) => body);
  if (forwards.some(({ handOff }) => handOff !== undefined) || bodies.some(usesScheduler)) return true;
  const hasOpaqueHandler = bodies.some((body) => body?.opaque.length !== 0 || body.onlyStoresFunctions);
  return role.opaque.length > 0 || role.omitted !== undefined || hasOpaqueHandler ? "unknown" : false;
}
