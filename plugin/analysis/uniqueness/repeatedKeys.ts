/**
 * Explains why a key that looks unique is not: it comes from a counter, or is guarded by a mark, which records the keys
 * that have been used. The result only words a refusal, so it proves nothing.
 *
 * Explained as "goes-back", at the write in `reset`:
 *
 *     @On() open(m: { text: string }) { this.pending.set(this.next++, m.text); }
 *     @On() reset(m: {}) { this.next = 0; }
 *
 * Not explained, because nothing suggests that the author meant this key to be unique:
 *
 *     @On() open(m: { id: number; text: string }) { this.pending.set(m.id, m.text); }
 */
import type { WriteEffect } from "../../model/effect.ts";
import type { Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { cellsRead, type Term } from "../../model/term.ts";
import { exactPartOf } from "../footprints/exactPart.ts";
import type { ComponentView } from "../monotonicity/component.ts";
import type { RepeatedKey } from "../monotonicity/orderBlocker.ts";
import { absentCell } from "../monotonicity/terms/formula.ts";
import { isSameCell } from "../monotonicity/terms/normaliseTerms.ts";
import type { EffectView } from "../monotonicity/views.ts";
import { accompanies, keepsPresent, stepOf, viewOf } from "./uniqueKeys.ts";

/** @param moved The fields that move with the write, and so cannot serve as its counter or mark. */
export function explainRepeatedKey(
  role: Role,
  name: string,
  id: number,
  moved: readonly string[],
): (RepeatedKey & { readonly span: Span }) | undefined {
  const whole = viewOf(exactPartOf(role).exact);
  const component = { ...whole, writes: whole.writes.filter(({ effect }) => !moved.includes(effect.cell.field)) };
  const view = component.handlers.find(({ handler }) => handler.name === name);
  const write = view?.effects.find(({ effect }) => effect.id === id);
  if (write?.effect.kind !== "write") return undefined;
  const [key] = write.effect.cell.keys;
  if (key === undefined) return undefined;
  return explainCounter(component, write, key) ?? explainMark(component, write) ?? explainFlag(component, write);
}

type Explanation = ReturnType<typeof explainRepeatedKey>;

function explainCounter({ writes }: ComponentView, write: EffectView, key: Term): Explanation {
  const fields = cellsRead(key).flatMap(({ field, keys }) => (keys.length === 0 ? [field] : []));
  const own = writes.find(
    ({ handler, effect }) => handler === write.handler && fields.includes(effect.cell.field) && usesOldValue(effect),
  )?.effect;
  if (own === undefined) return undefined;
  const { field } = own.cell;
  const back = writes.find(({ effect }) => effect.cell.field === field && stepOf(effect) <= 0);
  if (back !== undefined) return { source: field, why: "goes-back", span: back.effect.span };
  return { source: field, why: accompanies(own, [write]) ? "obscured" : "stands-still", span: own.span };
}

function usesOldValue({ cell, operation, value }: WriteEffect): boolean {
  if (operation === "increment") return true;
  return value !== undefined && cellsRead(value).some((read) => isSameCell(read, cell));
}

function explainMark({ writes }: ComponentView, write: EffectView): Explanation {
  const tested = write.guards.flatMap(({ formula }) => absentCell(formula) ?? []);
  const own = writes.find(
    ({ handler, effect, update }) =>
      handler === write.handler && update.kind !== "delete" && tested.some((cell) => isSameCell(effect.cell, cell)),
  )?.effect;
  if (own === undefined) return undefined;
  const { field } = own.cell;
  if (tested.some((cell) => cell.field === field && cell.aspect !== "has")) return undefined;
  const removal = writes.find((other) => !keepsPresent(other, own.cell));
  if (removal !== undefined) return { source: field, why: "unmarked", span: removal.effect.span };
  return { source: field, why: accompanies(own, [write]) ? "other-key" : "not-marked", span: own.span };
}

/**
 * Explains a guard that tests the value of an entry, such as a flag, which is no mark because it can be false again.
 */
function explainFlag({ writes }: ComponentView, write: EffectView): Explanation {
  const tested = write.effect.guard.flatMap(({ term }) => cellsRead(term)).filter(({ keys }) => keys.length > 0);
  const own = writes.find(
    ({ handler, effect }) => handler === write.handler && tested.some((cell) => isSameCell(effect.cell, cell)),
  )?.effect;
  if (own === undefined) return undefined;
  const other = writes.find(({ effect }) => effect !== own && effect.cell.field === own.cell.field)?.effect;
  return { source: own.cell.field, why: "flag", span: (other ?? own).span };
}
