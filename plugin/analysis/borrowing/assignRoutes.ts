/**
 * Guesses which handlers have a routing key, and which fields those keys partition, when some accesses fit no key. The
 * guess decides only what is tried: `partitionByKeys` proves the accesses that are taken to fit.
 *
 * If `put` is routed by `m.id`, then `rows` is partitioned, and `drop` gets the route `m.key`:
 *
 *     @On() put(m: { id: string; n: number }) { this.rows.set(m.id, m.n); }
 *     @On() drop(m: { key: string }) { this.rows.delete(m.key); }
 *
 * This handler gets no route, because it uses `rows` under two keys:
 *
 *     @On() copy(m: { from: string; to: string }) { this.rows.set(m.to, this.rows.get(m.from) ?? 0); }
 */
import { distinct } from "../../model/lists.ts";
import { findStateField, type Handler } from "../../model/protocol.ts";
import { sameTerm } from "../../model/term.ts";
import type { StateAccess } from "../footprints/inferFootprints.ts";
import { matches, schemesFor } from "../keys/partitionSchemes.ts";
import type { KeyProblem } from "../keys/keyProblem.ts";
import { findRoutingProblem, hasKeysAt, isKeyTerm, type KeyTerm } from "../keys/keyTerms.ts";

export type Routes = ReadonlyMap<string, readonly KeyTerm[]>;

export interface Routing {
  readonly problem: KeyProblem;
  readonly routes: Routes;
  /** The fields whose first key is, in some access, that of the message. */
  readonly partitioned: ReadonlySet<string>;
}

/**
 * Extends routes to each further handler that uses the partitioned fields under a single key.
 *
 * @param isFree Tests whether the plan leaves the key of a handler to the compiler.
 */
export function assignRoutes(problem: KeyProblem, routes: Routes, isFree: (handler: Handler) => boolean): Routing {
  const fitting = [...routes].flatMap(([name, route]) =>
    (problem.footprints.get(name)?.accesses ?? []).filter((access) => fits(problem, access, route)),
  );
  const partitioned = new Set(fitting.map(({ cell }) => cell.field));
  const more = [...problem.handlers.values()].flatMap((handler) => {
    const keys = routes.has(handler.name) || !isFree(handler) ? [] : firstKeys(problem, handler, partitioned);
    return keys.length === 1 ? [[handler.name, keys] as const] : [];
  });
  if (more.length === 0) return { problem, routes, partitioned };
  return assignRoutes(problem, new Map([...routes, ...more]), isFree);
}

/** Lists the distinct first keys of a handler's accesses, to any field or to some, by which it could be routed. */
export function firstKeys(problem: KeyProblem, handler: Handler, fields?: ReadonlySet<string>): readonly KeyTerm[] {
  const keys = (problem.footprints.get(handler.name)?.accesses ?? [])
    .filter(({ cell }) => fields?.has(cell.field) !== false)
    .filter(({ cell }) => hasKeysAt(findStateField(problem.role, cell.field), cell.keys, 0))
    .flatMap(({ cell }) => cell.keys.slice(0, 1))
    .filter(isKeyTerm);
  return distinct(keys, sameTerm).filter((key) => findRoutingProblem(handler, key) === undefined);
}

/** Tests whether an access stays within the partitioned entries of its own message. */
export function isOwn({ problem, routes, partitioned }: Routing, access: StateAccess): boolean {
  if (!partitioned.has(access.cell.field)) return false;
  const route = routes.get(access.handler);
  return problem.drawn.includes(access) || (route !== undefined && fits(problem, access, route));
}

function fits(problem: KeyProblem, access: StateAccess, route: readonly KeyTerm[]): boolean {
  return route.every((key) =>
    schemesFor(problem, [access], key).some((scheme) => scheme.position === 0 && matches(problem, access, scheme, key)),
  );
}
