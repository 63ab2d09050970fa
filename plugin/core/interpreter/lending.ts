/**
 * Decides whether a handler could run on copies of the objects in a field, as it does under a loan.
 *
 * A copy of `jobs` serves as well as the original:
 *
 *     @On() add(m: { id: string }) { this.jobs.set(m.id, { done: false, tries: 0 }); }
 *
 * It does not here, because the handler compares two entries by identity:
 *
 *     @On() same(m: { a: string; b: string }) { this.last = String(this.jobs.get(m.a) === this.jobs.get(m.b)); }
 *     @On() add(m: { id: string }) { this.jobs.set(m.id, { done: false, tries: 0 }); }
 */
import type { Copying } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { classNamesOf, prototypesOf } from "../domain/classes.ts";
import { isWritten, reachable, type HeapObject } from "../domain/heap.ts";
import type { Type } from "../domain/types.ts";
import { unencodable } from "../memory/observe.ts";
import { latticeOf } from "./fields.ts";
import { lostContent, observationsOf } from "./recovery.ts";

/** @param role Stands for a use whose source position is unknown. */
export function examineCopying({ objects }: Type, role: Span): Copying {
  const all = [...reachable(objects)];
  const blocker = all.map((object) => findBlocker(object, role)).find((found) => found !== undefined);
  return {
    ...(blocker !== undefined && { blocker }),
    classes: [...new Set(all.flatMap(classNamesOf))].map((name) => ({ name })),
    hasAliases: all.some((object) => isWritten(object) && object.flags.has("shared")),
    isMapOrSet: objects.length > 0 && objects.every(({ kind }) => kind === "map" || kind === "set"),
  };
}

function findBlocker(object: HeapObject, role: Span): string | undefined {
  if (latticeOf(object) !== undefined) return "a lattice";
  const isOfOwnClass = object.kind === "record" && prototypesOf(object) !== undefined;
  if (observationsOf(object, "").some(({ isSuspected }) => isSuspected !== true))
    return "an object whose identity matters";
  return (
    (isOfOwnClass ? undefined : unencodable(object)) ??
    (lostContent(object, "", role) && "an object that a copy would not reproduce")
  );
}
