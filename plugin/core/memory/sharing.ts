/**
 * Decides what is still known about the variables and local objects that a callback captures, if it runs at an unknown
 * time. While a handler runs, the analysis follows each local statement by statement. What may change before the
 * callback runs is instead *published* to the abstract heap, which knows only all values that it ever has.
 *
 * Partitioning by `m.id` accepts this handler. `key` never changes, so it stays local, and the callback uses `m.id`:
 *
 *     let key = m.id;
 *     setTimeout(() => this.totals.delete(key), 10);
 *
 * It refuses this one. `key` is published, so the callback may delete any key, even that of another partition:
 *
 *     let key = m.id;
 *     setTimeout(() => this.totals.delete(key), 10);
 *     key = m.to;
 */
import { leavesOf } from "../domain/choices.ts";
import type { HeapObject } from "../domain/heap.ts";
import type { Type } from "../domain/types.ts";
import type { Binding, Data, LocalObject, Value } from "../domain/values.ts";
import type { Slot } from "../ir/ir.ts";
import type { Activation } from "./activation.ts";
import { contentsOf, partsOf } from "./observe.ts";
import { publish } from "./publish.ts";

/** Describes a value that a promise or a shared variable holds, and whose origin is therefore unknown. */
export function held(run: Activation, type: Type): Data {
  return run.data(run.terms.unknown("a value that arrives later"), type);
}

/**
 * Visits the local objects and the captured variables that values reach.
 *
 * @param enters Returns whether to visit what the object reaches.
 */
export function visitLocals(
  run: Activation,
  values: readonly Value[],
  enters: (object: LocalObject) => boolean,
  onVariable: (slot: Slot, binding: Binding) => void,
): void {
  const [pending, seen] = [[...values], new Set<LocalObject>()];
  for (const value of pending) {
    for (const leaf of leavesOf(run.terms, value)) {
      if (leaf.kind === "data" || seen.has(leaf.object)) continue;
      const { log, cursor, prototype, closure } = leaf.object;
      seen.add(leaf.object);
      if (!enters(leaf.object)) continue;
      pending.push(...log.flatMap((entry) => partsOf(run, entry)));
      if (cursor !== undefined) pending.push(cursor.source);
      if (typeof prototype === "object") pending.push(prototype);
      for (const slot of closure?.code().mentions ?? []) {
        const binding = closure?.bindings.get(slot);
        if (binding === undefined || binding.isInInitialHeap === true) continue;
        onVariable(slot, binding);
        if (binding.value !== undefined) pending.push(binding.value);
      }
    }
  }
}

/**
 * Prepares for code that can reach these values, and may run at any later point of this activation or after it.
 *
 * @param selects Limits the objects to visit.
 */
export function detach(run: Activation, values: readonly Value[], selects?: (object: LocalObject) => boolean): void {
  const enters = (object: LocalObject): boolean => {
    if (selects?.(object) === false) return false;
    const reference = { kind: "local", object } as const;
    object.site.witnesses.keptAt ??= run.span;
    const isData = [...contentsOf(run, reference).locals].every(
      ({ kind }) => kind !== "function" && kind !== "iterator",
    );
    if (isData) publish(run, reference, undefined);
    else {
      // The heap cannot hold a closure, so the object stays local as long as nothing changes it.
      object.mustNotChange = true;
      run.heap.flag(object.site, "describedTwice");
    }
    return !isData;
  };
  visitLocals(run, values, enters, (slot, binding) => {
    binding.isCaptured = true;
    if (binding.value === undefined || binding.isReassigned === true) shareVariable(run, slot);
  });
}

/** Lets a variable have, at every point, each value that it is ever given. */
export function shareVariable(run: Activation, slot: Slot): void {
  if (run.world.sharedVariables.has(slot)) return;
  run.world.sharedVariables.set(slot, run.heap.object(`variable ${String(run.heap.idOf(slot))}`, "record", "handler"));
  run.heap.version += 1;
}

/** Adds a value to those of a shared variable, and returns any of them. */
export function useSharedVariable(run: Activation, cell: HeapObject, added: Value | undefined): Data {
  run.inexact("a variable that is assigned while a continuation may use it");
  if (added !== undefined) run.heap.add(cell, undefined, publish(run, added, undefined));
  return held(run, cell.elements);
}
