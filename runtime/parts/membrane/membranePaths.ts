/** Locates containers in the state, so that accesses can be reported by path. */
import { contentOf as contentOfLattice, isLattice } from "../../../decorators/lattice.ts";
import { FieldSlot } from "../../state/changes.ts";
import type { CellPath, CellStep } from "../../state/stateObserver.ts";
import { TrackedMap } from "./trackedMap.ts";
import { rawOf, viewOf } from "../../state/membraneViews.ts";
import { isMap, isObject } from "../../wire/codec/plainData.ts";

/** A current or former parent of a container. */
export interface ParentLink {
  readonly holder: object;
  readonly key: CellStep;
}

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
        if (contentOfLattice(holder) === top) routes.push({ top: holder, below, keys });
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

/** Returns the current key of `container` in `holder`. Only array elements can change their key. */
function currentKey(holder: object, key: CellStep, container: object): { readonly key: CellStep } | undefined {
  // A holder that a continuation knows has views as its children during an activation.
  const matches = (child: unknown): boolean => child === container || (isObject(child) && rawOf(child) === container);
  if (Array.isArray(holder)) {
    const found = holder.indexOf(container);
    const index = found < 0 ? holder.findIndex(matches) : found;
    return index < 0 ? undefined : { key: index };
  }
  return matches(contentOf(holder, key)) ? { key } : undefined;
}

function contentOf(holder: object, key: CellStep): unknown {
  if (isMap(holder)) {
    const view = viewOf(holder);
    return view instanceof TrackedMap ? view.peek(key) : holder.get(key);
  }
  return (holder as { readonly [name: string]: unknown })[String(key)];
}

/** Replaces a container in its holder, if it is still there. */
export function replaceIn(holder: object, key: CellStep, container: object, next: object): void {
  if (holder instanceof FieldSlot) {
    if (holder.value === container) holder.value = next;
    return;
  }
  const step = currentKey(holder, key, container);
  if (step !== undefined && isMap(holder)) holder.set(step.key, next);
  else if (step !== undefined) Reflect.set(holder, String(step.key), next);
}
