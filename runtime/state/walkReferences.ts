import { isBound } from "../../decorators/binding.ts";
import { contentOf, isLattice } from "../../decorators/lattice.ts";

/**
 * Calls `visit` for every reference to an object or a function, and descends into each object once.
 *
 * @param closed The objects into which the walk does not descend.
 */
export function walkReferences(root: unknown, visit: (value: object) => void, closed?: ReadonlySet<unknown>): void {
  const seen = new Set<object>();
  const pending = [root];
  while (pending.length > 0) {
    const value = pending.pop();
    if (typeof value === "function") visit(value);
    if (typeof value !== "object" || value === null || isBound(value)) continue;
    visit(value);
    if (seen.has(value) || closed?.has(value) === true) continue;
    seen.add(value);
    for (const child of childrenOf(value)) pending.push(child);
  }
}

function childrenOf(value: object): Iterable<unknown> {
  if (ArrayBuffer.isView(value)) return [];
  if (isLattice(value)) return [contentOf(value)];
  if (value instanceof Map) return [...(value as Map<unknown, unknown>)].flat();
  if (value instanceof Set) return value;
  return Object.values(Object.getOwnPropertyDescriptors(value)).map((property): unknown => property.value);
}
