/** Finds the collections whose entries a handler on every partition must find together. */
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
    const cell = first && rest.find(({ field }) => !areTogether(field, first.field));
    const access =
      cell && (accesses.find((one) => one.cell === cell) ?? accesses.find((one) => one.cell.field === cell.field));
    if (first !== undefined && access !== undefined) return { access, other: first.field };
  }
  return undefined;
}
