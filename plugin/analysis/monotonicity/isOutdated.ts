import type { WriteEffect } from "../../model/effect.ts";
import { mayOverlap, type Cell } from "../../model/term.ts";
import { areMutuallyExclusive } from "../footprints/mutualExclusion.ts";
import type { HandlerView } from "./views.ts";
import { comprehensionOf } from "../../model/comprehension.ts";

/**
 * Tests whether a read may be stale at `write`, because the same activation may have written the cell or an enclosing
 * object in between. An example is `const old = this.high` followed by two writes that compare with `old`, or by one
 * such write in a loop.
 */
export function isOutdated({ handler, after }: HandlerView, seen: Cell, write: WriteEffect): boolean {
  const iterations = handler.body?.reads.find(({ cell }) => cell === seen)?.iterations ?? [];
  if (write.iterations?.some((iteration) => !iterations.includes(iteration)) === true) return true;
  return (handler.body?.effects ?? []).some(
    (effect) =>
      effect.kind === "write" &&
      effect.id < write.id &&
      effect.id >= after(seen) &&
      effect.cell.keys.length <= seen.keys.length &&
      mayOverlap(effect.cell, seen) &&
      !addsEmptyContainer(effect, seen) &&
      !areMutuallyExclusive(effect.guard, write.guard),
  );
}

/** A new, empty container around a cell leaves the cell absent. */
function addsEmptyContainer({ operation, cell, value }: WriteEffect, seen: Cell): boolean {
  const isEmpty = value !== undefined && comprehensionOf(value)?.items.length === 0;
  return operation === "putIfAbsent" && isEmpty && cell.keys.length < seen.keys.length;
}
