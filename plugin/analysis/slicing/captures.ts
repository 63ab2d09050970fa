/**
 * Decides how a forward carries a variable: plain data by value, and a node by its id.
 *
 * If the send moves, its forward copies `text`, and carries the id of `client`, from which `this.clients.at(id)`
 * recovers it:
 *
 *     @On() tell(m: { to: string }) {
 *       const client = this.clients.at(m.to);
 *       const text = String(++this.epoch);
 *       this.seen.add(text + client.id);
 *       client.got({ text });
 *     }
 *
 * It could not carry a variable that holds a function, which has no encoding.
 */
import { joinValues, type LocalUse, type ValueFacts } from "../../model/effect.ts";
import type { Slice } from "./slice.ts";

/** Divides variables into those that a forward copies, and the nodes that `this.field.at(id)` recovers. */
export function capture(uses: readonly LocalUse[]): Pick<Slice, "live" | "references"> {
  const references = uses.flatMap(({ name, value: { node } }) =>
    node?.field === undefined ? [] : { name, field: node.field },
  );
  return { live: uses.filter(isCopyable), references };
}

export function isCopyable(use: LocalUse): boolean {
  const { node, unserializable } = use.value;
  if (node?.field !== undefined) return false;
  // Of an object that the codec would change, the primitive columns can still be sent.
  return (unserializable === undefined && node === undefined) || joinValues(carriedValues(use)).primitive;
}

/** Lists the values that a forward carries for a variable: its columns, or else the whole variable. */
export function carriedValues({ columns, columnFacts, value }: LocalUse): readonly ValueFacts[] {
  return columns === undefined ? [value] : columnFacts.map((column) => column.value);
}
