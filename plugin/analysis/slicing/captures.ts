/** Decides how a forward carries a variable: plain data by value, and a node by its id. */
import { joinValues, type LocalUse, type ValueFacts } from "../../model/effect.ts";

export type Capture =
  | { readonly kind: "value" }
  /** As an id, from which `this.field.at(id)` recovers the node. */
  | { readonly kind: "reference"; readonly field: string }
  | { readonly kind: "none" };

export function captureOf(use: LocalUse): Capture {
  const { node, unserializable } = use.value;
  if (node?.field !== undefined) return { kind: "reference", field: node.field };
  // Of an object that the codec would change, the primitive columns can still be sent.
  const isData = unserializable === undefined && node === undefined;
  return isData || joinValues(carriedValues(use)).primitive ? { kind: "value" } : { kind: "none" };
}

/** Lists the values that a forward carries for a variable: its columns, or else the whole variable. */
export function carriedValues({ columns, columnFacts, value }: LocalUse): readonly ValueFacts[] {
  return columns === undefined ? [value] : columnFacts.map((column) => column.value);
}
