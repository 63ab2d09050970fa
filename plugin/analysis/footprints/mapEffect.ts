/**
 * Rewrites the terms of an effect. For `this.rows.set(m.id, m.n + 1)`, those are the key `m.id` and the value
 * `m.n + 1`.
 */
import type { Effect } from "../../model/effect.ts";
import type { Cell, Term } from "../../model/term.ts";

/** Maps the operands of an effect: its keys, values and destination, but not its guard. */
export function mapEffect(
  effect: Effect,
  map: (term: Term) => Term,
  mapCell: (cell: Cell) => Cell = (cell) => ({ ...cell, keys: cell.keys.map(map) }),
): Effect {
  const optional = (term: Term | undefined): Term | undefined => term && map(term);
  switch (effect.kind) {
    case "write":
      return { ...effect, cell: mapCell(effect.cell), value: optional(effect.value) };
    case "send": {
      const { destination: to } = effect;
      const destination = to.kind === "one" ? { ...to, id: map(to.id) } : to;
      return { ...effect, destination, payload: optional(effect.payload) };
    }
    case "append":
      return { ...effect, value: optional(effect.value) };
    case "timer":
      return { ...effect, key: optional(effect.key), milliseconds: optional(effect.milliseconds) };
  }
}
