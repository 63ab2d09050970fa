/**
 * Collects the accesses that the search for routing keys must satisfy. It sets aside those under a random id, which no
 * sender knows. Here the search sees only `rows[m.id]`, and drawnKeys.ts checks `seen[token]`:
 *
 *     @Ask() open(m: { id: string }): string {
 *       const token = randomUUID();
 *       this.seen.add(token);
 *       this.rows.set(m.id, 0);
 *       return token;
 *     }
 */
import type { Handler, Role } from "../../model/protocol.ts";
import { inferFootprint, type Footprint, type StateAccess } from "../footprints/inferFootprints.ts";
import type { KeyScope } from "../dependencies/keyScope.ts";
import { leavesOf } from "../dependencies/equations.ts";

/** The input of the search for routing keys: a component's handlers and their footprints. */
export interface KeyProblem {
  readonly role: Role;
  readonly handlers: ReadonlyMap<string, Handler>;
  readonly footprints: ReadonlyMap<string, Footprint>;
  /** The accesses under a random id. They constrain no routing key, so `footprints` omits them. See drawnKeys.ts. */
  readonly drawn: readonly StateAccess[];
  /** If undefined, only columns and the sender may be routing keys. */
  readonly scope: KeyScope | undefined;
}

export function keyProblem(role: Role, handlers: readonly string[], scope?: KeyScope): KeyProblem {
  const selected = role.handlers.filter(({ name }) => handlers.includes(name));
  const footprints = selected.map((handler) => ({ handler, footprint: inferFootprint(role, handler) }));
  const drawn = footprints.flatMap(({ handler, footprint }) =>
    scope !== undefined && handler.trigger.kind === "message" ? footprint.accesses.filter(isDrawn) : [],
  );
  const withoutDrawn = (footprint: Footprint): Footprint =>
    drawn.length === 0
      ? footprint
      : { ...footprint, accesses: footprint.accesses.filter((access) => !drawn.includes(access)) };
  return {
    role,
    drawn,
    handlers: new Map(selected.map((handler) => [handler.name, handler])),
    footprints: new Map(footprints.map(({ handler, footprint }) => [handler.name, withoutDrawn(footprint)])),
    scope,
  };
}

export function allAccesses({ footprints }: KeyProblem): readonly StateAccess[] {
  return [...footprints.values()].flatMap(({ accesses }) => accesses);
}

/** Tests whether the first variable key of an access is random, and owes nothing to the message or the state. */
function isDrawn({ cell }: StateAccess): boolean {
  const key = cell.keys.find(({ kind }) => kind !== "literal");
  const leaves = key === undefined ? [] : leavesOf(key);
  return (
    leaves.some((leaf) => leaf.kind === "opaque" && leaf.input?.source === "random") &&
    leaves.every((leaf) =>
      leaf.kind === "opaque" ? leaf.input !== undefined : ["configuration", "self"].includes(leaf.kind),
    )
  );
}
