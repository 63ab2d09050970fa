/**
 * Finds two partitioned fields that a handler combines. If that handler runs on every partition, each must find the
 * matching entries of both fields, so the two must be partitioned in the same way.
 *
 * Combines `rows` and `seen`, because the keys of one select the entries of the other:
 *
 *     @On() prune() { for (const id of this.rows.keys()) this.seen.delete(id); }
 *
 * Combines nothing, because it handles one field after the other:
 *
 *     @On() reset() { this.rows.clear(); this.seen.clear(); }
 */
import type { Handler, Role } from "../../model/protocol.ts";
import { cellsRead, dependsOnAnything, type Cell } from "../../model/term.ts";
import { inferEffectFootprint, inferFootprint, type StateAccess } from "./inferFootprints.ts";

/** An access, and another field that the same key, effect or reply uses. */
export interface CombinedAccess {
  readonly access: StateAccess;
  readonly other: string;
}

/**
 * Finds two fields that a handler combines although they fail a test. A handler that only sweeps, clears or counts one
 * field after another combines none.
 *
 * @param isPartitioned Selects the fields to consider.
 */
export function findCombinedAccess(
  role: Role,
  handler: Handler,
  isPartitioned: (field: string) => boolean,
  areTogether: (a: string, b: string) => boolean,
): CombinedAccess | undefined {
  const accesses = inferFootprint(role, handler).accesses.filter(({ cell }) => isPartitioned(cell.field));
  const all = accesses.map(({ cell }) => cell);
  const { effects = [], sequence } = handler.body ?? {};
  const replied = sequence?.reply?.reads.map(({ cell }) => cell) ?? [];
  const groups: readonly (readonly Cell[])[] = [
    ...all.map((cell) => (cell.keys.some(dependsOnAnything) ? all : [cell, ...cell.keys.flatMap(cellsRead)])),
    ...effects
      .map(inferEffectFootprint)
      .map(({ reads, writes }) => [...reads.map(({ cell }) => cell), ...(writes ? [writes] : [])]),
    replied.filter(({ aspect, keys }) => aspect !== "size" || keys.length > 0),
  ];
  for (const group of groups) {
    const [first, ...rest] = group.filter(({ field }) => isPartitioned(field));
    if (first === undefined) continue;
    const apart = rest.find(({ field }) => !areTogether(field, first.field));
    if (apart === undefined) continue;
    const access =
      accesses.find(({ cell }) => cell === apart) ?? accesses.find(({ cell }) => cell.field === apart.field);
    if (access !== undefined) return { access, other: first.field };
  }
  return undefined;
}
