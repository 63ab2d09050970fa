/** The analysis's view of a handler: each effect with the guards that must hold for it. */
import type { Condition, Effect, WriteEffect } from "../../model/effect.ts";
import type { Handler } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import type { Cell, Term } from "../../model/term.ts";
import { isSameCondition } from "../footprints/mutualExclusion.ts";
import { conjuncts, nameFormula, termsIn, type CellMeaning, type Formula } from "./terms/formula.ts";
import { nameCell, readsState } from "./terms/normaliseTerms.ts";
import type { Parking } from "./orderBlocker.ts";
import { cellsTested } from "./monotoneGuards.ts";

export interface Guard {
  readonly formula: Formula;
  readonly span: Span;
  /** Equal for equal formulas of one handler. */
  readonly name: string;
  readonly readsState: boolean;
}

export interface EffectView {
  readonly handler: HandlerView;
  readonly effect: Effect;
  readonly guards: readonly Guard[];
}

export interface WriteView extends EffectView {
  readonly effect: WriteEffect;
}

export interface HandlerView {
  readonly handler: Handler;
  /** The handler's messages arrive as at-least-once forwards. */
  readonly forwarded: boolean;
  readonly effects: readonly EffectView[];
  /** Returns the number of effects that precede the earliest read of a cell. */
  readonly after: (cell: Cell) => number;
  readonly parking: Parking | undefined;
}

export function viewHandler(
  handler: Handler,
  context: { readonly meaning: CellMeaning; readonly forwarded: boolean; readonly parking: Parking | undefined },
): HandlerView {
  const { meaning, forwarded, parking } = context;
  const reads = handler.body?.reads ?? [];
  const written = new Map<Term, Stored>();
  for (const effect of handler.body?.effects ?? [])
    if (effect.kind === "write" && effect.operation === "set" && effect.value?.kind === "pure")
      written.set(effect.value, { cell: { ...effect.cell }, after: effect.id + 1, by: effect });
  const after = (cell: Cell): number => {
    const stored = [...written.values()].find((one) => one.cell === cell);
    if (stored !== undefined) return stored.after;
    const known = reads.filter((access) => access.cell === cell);
    const here = reads.filter((access) => nameCell({ ...access.cell, aspect: cell.aspect }) === nameCell(cell));
    const matching = here.filter(({ cell: { aspect } }) => aspect === cell.aspect);
    const listing = here.filter(({ cell: { aspect } }) => cell.aspect === "size" && aspect === "order");
    const alike = [known, matching, listing, here].find((accesses) => accesses.length > 0) ?? [];
    return alike.length === 0 ? 0 : Math.min(...alike.map((access) => access.after ?? 0));
  };
  /** Counts, for each cell that a guard tests, the activation's earlier writes to that field. */
  const writtenBefore = ({ formula }: Guard): string =>
    cellsTested(formula, meaning)
      .map((cell) => {
        const seen = after(cell.observed ?? cell);
        const own = handler.body?.effects.filter(
          (effect) => effect.kind === "write" && effect.cell.field === cell.field,
        );
        return own?.filter(({ id }) => id < seen).length ?? 0;
      })
      .join();
  // The same test before and after a write is two conditions: `had && this.seen.has(id)`.
  const isSameTest = (a: Guard, b: Guard): boolean => a.name === b.name && writtenBefore(a) === writtenBefore(b);
  const effects: EffectView[] = [];
  const view: HandlerView = { handler, forwarded, effects, after, parking };
  const waits = parking === undefined ? undefined : nameOfPresence(parking);
  for (const effect of handler.body?.effects ?? []) {
    const stored = [...written].filter(([, { by }]) => by.guard.every((one) => isAmong(one, effect.guard)));
    const guards = effect.guard.flatMap((condition) =>
      guardsOf({ ...condition, term: asStored(condition.term, storedRegardlessOf(condition, stored)) }, meaning),
    );
    const distinct = guards.filter(
      (guard, i) => guard.name !== waits && guards.findIndex((other) => isSameTest(other, guard)) === i,
    );
    effects.push({ handler: view, effect, guards: distinct });
  }
  return view;
}

/**
 * Splits a condition into guards. A loop's guard gets a distinct name, because entering a loop over a list differs from
 * testing that the list exists.
 */
export function guardsOf(condition: Condition, meaning: CellMeaning): readonly Guard[] {
  return conjuncts(condition, meaning)
    .map((formula) => guardOf(formula, condition.span))
    .map((guard) => (condition.ofLoop === true ? { ...guard, name: `turn of ${guard.name}` } : guard));
}

export function guardOf(formula: Formula, span: Span): Guard {
  return { formula, span, name: nameFormula(formula, []), readsState: termsIn(formula).some(readsState) };
}

/** The cell that stores a computed value, and the first effect that can observe it there. */
interface Stored {
  readonly cell: Cell;
  readonly after: number;
  readonly by: WriteEffect;
}

function isAmong(condition: Condition, others: readonly Condition[]): boolean {
  return others.some((one) => one.negated === condition.negated && isSameCondition(one, condition));
}

/**
 * Selects the values that are stored whenever the condition is tested. A value that is stored only if the condition
 * holds is being compared with the old state.
 */
function storedRegardlessOf(
  condition: Condition,
  stored: readonly (readonly [Term, Stored])[],
): ReadonlyMap<Term, Stored> {
  return new Map(stored.filter(([, { by }]) => !isAmong(condition, by.guard)));
}

/** Replaces each stored value by a read of its cell, so that `++count === n` tests the updated counter. */
function asStored(term: Term, written: ReadonlyMap<Term, Stored>): Term {
  const stored = written.get(term);
  if (stored !== undefined) return { kind: "read", cell: stored.cell };
  if (term.kind !== "pure") return term;
  const args = term.args.map((arg) => asStored(arg, written));
  return args.some((arg, i) => arg !== term.args[i]) ? { ...term, args } : term;
}

/** Returns the name of the guard that tests for this entry. */
export function nameOfPresence({ field, key }: Parking): string {
  const cell: Cell = { field, keys: [key], aspect: "has" };
  return nameFormula({ kind: "test", test: { kind: "present", cell, negated: false } }, []);
}

export function isWrite(view: EffectView): view is WriteView {
  return view.effect.kind === "write";
}

/** Tests whether every guard in `guards` also occurs in `others`. */
export function impliedBy(guards: readonly Guard[], others: readonly Guard[]): boolean {
  return guards.every(({ name }) => others.some((other) => other.name === name));
}
