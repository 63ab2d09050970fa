/**
 * Decides, for given routing keys, where each field is kept, and which accesses no partition can make alone. A field is
 * partitioned, or each partition has a share of it, or it is kept whole.
 *
 * With routing by `id`, this handler stays on its partition. `rows` is partitioned, and each partition has a share of
 * `hits`:
 *
 *     @On() put(m: { id: string; n: number }) { this.rows.set(m.id, m.n); this.hits++; }
 *
 * This one cannot, because `m.to` may belong to another partition:
 *
 *     @On() copy(m: { id: string; to: string }) { this.rows.set(m.to, this.rows.get(m.id) ?? 0); }
 */
import type { Merges } from "../../model/component.ts";
import { findTimer, writesTo, type Handler } from "../../model/protocol.ts";
import { inferFootprint, usedFields, type StateAccess } from "../footprints/inferFootprints.ts";
import { isOwn, type Routing } from "./assignRoutes.ts";
import { findMerges } from "./mergedNumbers.ts";
import { hasGroups, usesAsIndex } from "./secondIndex.ts";

export interface Classification extends Routing {
  /** The handlers, apart from the timers that share no state with messages. */
  readonly handlers: readonly Handler[];
  readonly merges: ReadonlyMap<string, Merges>;
  readonly indexes: ReadonlySet<string>;
  /** The fields that are not divided in any way. Each is replicated, or only lent. */
  readonly undivided: ReadonlySet<string>;
  /** The handlers that have *non-local* accesses, which need all partitions, with those accesses. */
  readonly nonLocal: ReadonlyMap<Handler, readonly StateAccess[]>;
}

export function classifyState(routing: Routing, handlers: readonly Handler[]): Classification {
  const { problem, routes, partitioned } = routing;
  const { role } = problem;
  const accessesOf = (handler: Handler): readonly StateAccess[] => inferFootprint(role, handler).accesses;
  const fields = new Set(usedFields(role, handlers));
  const others = [...fields].filter((field) => !partitioned.has(field) && findTimer(role, field) === undefined);
  const keyed = handlers.filter((handler) => accessesOf(handler).some((access) => isOwn(routing, access)));
  const merges = new Map<string, Merges>();
  for (const field of others) {
    const found = findMerges(role, field, keyed);
    if (found !== undefined) merges.set(field, found);
  }
  const isIndex = (field: string): boolean =>
    hasGroups(role, field) &&
    keyed.some((handler) => writesTo(handler, field).length > 0) &&
    handlers.every((handler) => {
      if (!keyed.includes(handler)) return usesAsIndex(role, handler, field, undefined);
      const [route, second] = routes.get(handler.name) ?? [];
      const isUsed = accessesOf(handler).some(({ cell }) => cell.field === field);
      if (!isUsed) return true;
      return route !== undefined && second === undefined && usesAsIndex(role, handler, field, route);
    });
  const indexes = new Set(others.filter(isIndex));
  const undivided = new Set(others.filter((field) => !merges.has(field) && !indexes.has(field)));
  const isNonLocal = (handler: Handler, access: StateAccess): boolean => {
    const { field } = access.cell;
    if (partitioned.has(field)) return !isOwn(routing, access);
    if (undivided.has(field)) return access.write !== undefined;
    return (merges.has(field) || indexes.has(field)) && !keyed.includes(handler);
  };
  const nonLocal = handlers
    .map((handler) => [handler, accessesOf(handler).filter((access) => isNonLocal(handler, access))] as const)
    .filter(([, accesses]) => accesses.length > 0);
  return { ...routing, handlers, merges, indexes, undivided, nonLocal: new Map(nonLocal) };
}
