/**
 * Implements `@Forget`. The conditions and deletions run inside the activation and go through the membrane, like the
 * handler itself.
 */
import type { ForgetCondition } from "../../../../decorators/markers.ts";
import type { StateTracker } from "../membraneTracker.ts";
import { cellsOf, containerOf, type Cell, type EntryIndex } from "./entryIndex.ts";

/**
 * Deletes the entries that the running activation wrote, at any depth, and that satisfy their field's condition.
 *
 * @param onError Receives what a condition throws. The entry stays.
 */
export function forgetEntries(
  conditions: ReadonlyMap<string, ForgetCondition>,
  view: object,
  state: StateTracker,
  index: EntryIndex,
  onError: (error: unknown) => void,
): void {
  index.releaseHelpers();
  const written = writtenCells(state, index);
  // A continuation may store a container again, and its writes are then not logged.
  index.learn([...written, ...[...state.fresh].filter((one) => index.covers(one)).flatMap(cellsOf)]);
  const cells = [...written, ...index.cellsAbove(written.map(({ holder }) => holder))];
  for (const [field, condition] of conditions) {
    const isAssigned = written.some(({ holder }) => holder === state.slots.get(field));
    const entries = cells.filter(({ holder }) => index.fieldsHolding(holder).includes(field));
    if (!isAssigned && entries.length === 0) continue;
    const container = containerOf(Reflect.get(view, field));
    for (const key of new Set(isAssigned ? keysOf(container) : entries.map((entry) => entry.key)))
      forgetIn(container, key, (entry) => {
        try {
          return condition(entry as never);
        } catch (error) {
          onError(error);
          return false;
        }
      });
  }
}

function keysOf(container: unknown): Iterable<unknown> {
  return container instanceof Map ? container.keys() : Object.keys(container ?? {});
}

function forgetIn(container: unknown, key: unknown, isFinished: (entry: unknown) => boolean): void {
  if (container instanceof Map) {
    if (container.has(key) && isFinished(container.get(key))) container.delete(key);
  } else if (typeof container === "object" && container !== null) {
    const name = String(key);
    if (name in container && isFinished(Reflect.get(container, name))) Reflect.deleteProperty(container, name);
  }
}

/**
 * Lists the changed cells below the `@Forget` fields. A container that has just come there counts through the cell that
 * holds it.
 */
function writtenCells({ changes, overlaid, bytes }: StateTracker, index: EntryIndex): readonly Cell[] {
  const cells: Cell[] = [];
  const note = (holder: object, key?: unknown): void => {
    if (index.covers(holder)) cells.push({ holder, key });
  };
  const arrays = new Map<unknown[], ArrayWrites>();
  const elements = (array: unknown[], from: number, to: number, removed?: number): void => {
    if (!index.covers(array)) return;
    const writes = arrays.get(array) ?? { ranges: [], removed: 0 };
    arrays.set(array, writes);
    if (removed === undefined) writes.ranges.push([from, to]);
    else writes.removed += removed;
  };
  const listener = { field: note, entry: note, removal: note, elements };
  for (const change of changes) change.report(listener);
  for (const { raw, overlay } of overlaid)
    for (const key of [...(overlay?.tail.keys() ?? []), ...(overlay?.removed ?? [])]) note(raw, key);
  for (const array of bytes.keys()) note(array);
  return [...cells, ...[...arrays].flatMap(([array, writes]) => writtenElements(array, writes))];
}

interface ArrayWrites {
  readonly ranges: (readonly [from: number, to: number])[];
  /** A written element may have moved this far towards the start. */
  removed: number;
}

/** Lists the length of an array, and each element that may be a new container, once. */
function writtenElements(holder: unknown[], { ranges, removed }: ArrayWrites): readonly Cell[] {
  const cells: Cell[] = [{ holder, key: "length" }];
  let key = 0;
  for (const [from, to] of ranges.toSorted(([a], [b]) => a - b))
    for (key = Math.max(key, from - removed); key < to; key++)
      if (typeof holder[key] === "object") cells.push({ holder, key });
  return cells;
}
