/**
 * Decides whether a write relies on a read that its own activation may have made stale. Only a write of the current
 * value plus one counts as an increment, and only a current test of absence guards a mark.
 *
 * Accepted as an increment, because each iteration reads the count again:
 *
 *     @On() add(m: { ids: string[] }) { for (const _ of m.ids) { const old = this.count; this.count = old + 1; } }
 *
 * Refused, because `old` is stale from the second iteration on:
 *
 *     @On() add(m: { ids: string[] }) { const old = this.count; for (const _ of m.ids) this.count = old + 1; }
 */
import type { WriteEffect } from "../../model/effect.ts";
import { writesIn } from "../../model/protocol.ts";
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
  const isReadOutsideLoop = write.iterations?.some((iteration) => !iterations.includes(iteration)) === true;
  if (isReadOutsideLoop) return true;
  return writesIn(handler).some((other) => {
    const liesBetween = other.id < write.id && other.id >= after(seen);
    return liesBetween && mayReplace(other, seen) && !areMutuallyExclusive(other.guard, write.guard);
  });
}

/** Tests whether a write may replace a cell, or an object that encloses it. */
function mayReplace(write: WriteEffect, seen: Cell): boolean {
  const mayEnclose = write.cell.keys.length <= seen.keys.length && mayOverlap(write.cell, seen);
  return mayEnclose && !addsEmptyContainer(write, seen);
}

/** A new, empty container around a cell leaves the cell absent. */
function addsEmptyContainer({ operation, cell, value }: WriteEffect, seen: Cell): boolean {
  const isEmpty = value !== undefined && comprehensionOf(value)?.items.length === 0;
  return operation === "putIfAbsent" && isEmpty && cell.keys.length < seen.keys.length;
}
