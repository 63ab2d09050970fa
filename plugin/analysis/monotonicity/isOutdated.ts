/** What an activation does after it has looked somewhere makes what it has seen there outdated. */
import type { WriteEffect } from "../../model/effect.ts";
import { writtenKey, type Cell } from "../../model/term.ts";
import { areMutuallyExclusive } from "../footprints/mutualExclusion.ts";
import type { HandlerView } from "./views.ts";

/**
 * Whether this activation may have written at a cell, or put something else around it, after it looked there and before this
 * write: `const old = this.high`, and then two writes that are compared with it, or one in a loop.
 */
export function isOutdated({ handler, after }: HandlerView, seen: Cell, write: WriteEffect): boolean {
  const iterations = handler.body?.reads.find(({ cell }) => cell === seen)?.iterations ?? [];
  if (write.iterations?.some((turn) => !iterations.includes(turn)) === true) return true;
  return (handler.body?.effects ?? []).some(
    (effect) =>
      effect.kind === "write" &&
      effect.id < write.id &&
      effect.id >= after(seen) &&
      mayBeAround(effect.cell, seen) &&
      !areMutuallyExclusive(effect.guard, write.guard),
  );
}

/** Whether what is written may be the cell, or what that is a part of. Only keys that are written out are known to differ. */
function mayBeAround(written: Cell, seen: Cell): boolean {
  return (
    written.field === seen.field &&
    written.keys.length <= seen.keys.length &&
    written.keys.every((key, i) => {
      const [one, other] = [writtenKey(key), writtenKey(seen.keys[i] ?? key)];
      return one === undefined || other === undefined || one === other;
    })
  );
}
