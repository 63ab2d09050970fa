/** Finds a container in the field or the container that holds it. */
import { FieldSlot } from "../../state/changes.ts";
import type { CellStep } from "../../state/membrane.ts";
import { TrackedMap } from "./trackedMap.ts";
import { rawOf, viewOf } from "../../state/membraneViews.ts";
import { isMap, isObject } from "../../wire/codec/plainData.ts";

/** A current or former parent of a container. */
export interface ParentLink {
  readonly holder: object;
  readonly key: CellStep;
}

/** Returns the current key of `container` in `holder`. Only array elements can change their key. */
export function currentKey(holder: object, key: CellStep, container: object): { readonly key: CellStep } | undefined {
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
