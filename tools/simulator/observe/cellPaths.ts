/** Locates containers in the state, so that accesses can be reported by path. */
import { contentOf, isLattice } from "../../../decorators/lattice.ts";
import { currentKey, FieldSlot, rawOf, type CellStep, type ParentLink } from "../../../runtime/index.ts";
import type { CellPath } from "./stateObserver.ts";

/** A mesh or a grid has exponentially many paths, so only this many continue past each shared container. */
const MAX_ROUTES = 4;

/**
 * Returns current paths without cycles to a container, shortest first. Every entry of a field that reaches the
 * container has at least one. A container that was removed from the state has none.
 *
 * @param select Chooses the holders that count, if a container has several.
 */
export function pathsTo(
  container: object,
  holders: WeakMap<object, ParentLink[]>,
  select: (holders: readonly ParentLink[], container: object) => readonly ParentLink[],
): CellPath[] {
  const paths: CellPath[] = [];
  const routes = [{ top: container, below: [] as readonly object[], keys: [] as readonly CellStep[] }];
  /** Paths multiply only at containers with several holders. */
  let visits: Map<object, number> | undefined;
  for (const { top, below, keys } of routes) {
    const all = holders.get(top) ?? [];
    const selected = all.length < 2 ? all : select(all, top);
    if (selected.length > 1) (visits ??= new Map()).set(top, (visits.get(top) ?? 0) + 1);
    const continues = (visits?.get(top) ?? 0) <= MAX_ROUTES;
    for (const { holder: noted, key } of selected) {
      if (!continues && !(noted instanceof FieldSlot)) continue;
      const holder = rawOf(noted) ?? noted; // an instance may have been anchored since
      if (holder instanceof FieldSlot) {
        if (holder.value === top) paths.push({ field: holder.name, keys });
      } else if (isLattice(holder)) {
        // A lattice's container has the same path as the lattice.
        if (contentOf(holder) === top) routes.push({ top: holder, below, keys });
      } else if (holder !== top && !below.includes(holder)) {
        const step = currentKey(holder, key, top);
        if (step !== undefined) routes.push({ top: holder, below: [...below, top], keys: [step.key, ...keys] });
      }
    }
  }
  return paths;
}

/** Tests whether a field or a record still holds a container. */
export function stillHolds({ holder, key }: ParentLink, container: object): boolean {
  return holder instanceof FieldSlot ? holder.value === container : currentKey(holder, key, container) !== undefined;
}
