import { isBound } from "../../decorators/binding.ts";
import { contentOf, isLattice } from "../../decorators/lattice.ts";

/** Lists the data fields of a node, without topology references. A lattice appears as its content. */
export function stateOf(view: object): readonly (readonly [name: string, value: unknown])[] {
  return Object.entries(view).flatMap(([name, value]: [string, unknown]) => {
    if (typeof value !== "object" || value === null) return [[name, value]];
    return isBound(value) ? [] : [[name, isLattice(value) ? contentOf(value) : value]];
  });
}
