/**
 * Abstract types: sets of values, as a bit set of primitives and a points-to set. Here the type of `job` has the bit
 * `UNDEFINED`, and points to the heap object of the literal:
 *
 *     @On() add(m: { id: string }) { this.jobs.set(m.id, { done: false }); }
 *     @On() finish(m: { id: string }) { const job = this.jobs.get(m.id); … }
 */
import { ABSENT, UNDEFINED } from "./bits.ts";
import type { HeapObject, Type } from "./values.ts";

export * from "./bits.ts";
export type { Type };

export const NOTHING: Type = { bits: 0, objects: [] };

export function primitive(bits: number): Type {
  return { bits, objects: [] };
}

export function pointerTo(object: HeapObject): Type {
  return { bits: 0, objects: [object] };
}

/** Returns the union of two types, which is `a` itself if it contains `b`. */
export function union(a: Type, b: Type): Type {
  const added = a.objects === b.objects ? [] : b.objects.filter((object) => !a.objects.includes(object));
  if (added.length === 0 && (b.bits & ~a.bits) === 0) return a;
  return { bits: a.bits | b.bits, objects: added.length === 0 ? a.objects : [...a.objects, ...added] };
}

export function present({ bits, objects }: Type): Type {
  return { bits: bits & ~ABSENT, objects };
}

/** Returns the type of a load, which yields undefined for a missing property. */
export function loaded({ bits, objects }: Type): Type {
  return { bits: bits & ABSENT ? (bits & ~ABSENT) | UNDEFINED : bits, objects };
}

export function isEmpty({ bits, objects }: Type): boolean {
  return bits === 0 && objects.length === 0;
}
