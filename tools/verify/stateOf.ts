import { isBound } from "../../decorators/binding.ts";
import { contentOf, isLattice } from "../../decorators/lattice.ts";

/** The fields of a node that hold plain data, by name; what the topology gives to it is left out. Lattices as their content. */
export function stateOf(view: object): readonly (readonly [name: string, value: unknown])[] {
  return Object.entries(view).flatMap(([name, value]: [string, unknown]) => {
    if (typeof value !== "object" || value === null) return [[name, value]];
    return isBound(value) ? [] : [[name, isLattice(value) ? contentOf(value) : value]];
  });
}
