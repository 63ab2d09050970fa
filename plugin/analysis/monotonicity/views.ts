/**
 * The form in which the proofs about the order of messages see a handler: each effect with the separate guards that
 * must hold for it, and each read with its position among the effects.
 *
 *     @On() vote(m: { voter: string }) {
 *       this.voters.add(m.voter);
 *       if (this.voters.size < 2 || this.done.has("quorum")) return;
 *       this.done.add("quorum");
 *     }
 *
 * The first effect has no guard. The second has two: `voters.size >= 2` and `!done.has("quorum")`. `after` says that
 * one effect precedes the read of `voters.size`.
 */
import type { Exact } from "../../model/exact.ts";
import type { Condition, Effect, WriteEffect } from "../../model/effect.ts";
import { writesTo, type Handler } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { mapSubterms, memoise, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { isSameCondition } from "../footprints/mutualExclusion.ts";
import { conjuncts, nameFormula, termsIn, type CellMeaning, type Formula } from "./terms/formula.ts";
import { nameCell, readsState, sourceOf, type TermSubstitution } from "./terms/normaliseTerms.ts";
import type { ParkingKey } from "./orderBlocker.ts";
import { cellsTested } from "./monotoneGuards.ts";

export interface GuardView {
  readonly formula: Formula;
  readonly span: Span;
  /** Equal for equal formulas of one handler. */
  readonly name: string;
  readonly readsState: boolean;
  readonly ofLoop?: true;
}

export interface EffectView {
  readonly handler: HandlerView;
  readonly effect: Effect;
  readonly guards: readonly GuardView[];
}

export interface WriteView extends EffectView {
  readonly effect: WriteEffect;
}

export interface HandlerView {
  readonly handler: Handler;
  readonly effects: readonly EffectView[];
  /** Returns the number of effects that precede the earliest read of a cell. */
  readonly after: (cell: Cell) => number;
  readonly parking: ParkingKey | undefined;
}

export function viewHandler(
  handler: Exact<Handler>,
  context: { readonly meaning: CellMeaning; readonly parking: ParkingKey | undefined },
): HandlerView {
  const { meaning, parking } = context;
  const reads = handler.body?.reads ?? [];
  const written = new Map<Term, Stored>();
  for (const effect of handler.body?.effects ?? [])
    if (effect.kind === "write" && effect.operation === "set" && effect.value?.kind === "pure")
      written.set(effect.value, { cell: { ...effect.cell }, after: effect.id + 1, by: effect });
  const after = memoise((cell: Cell): number => {
    const stored = [...written.values()].find((candidate) => candidate.cell === cell);
    if (stored !== undefined) return stored.after;
    const known = reads.filter((access) => access.cell === sourceOf(cell));
    const here = reads.filter((access) => access.cell.field === cell.field && namePath(access.cell) === namePath(cell));
    const matching = here.filter(({ cell: { aspect } }) => aspect === cell.aspect);
    const alike = [known, matching, here].find((accesses) => accesses.length > 0) ?? [];
    return alike.length === 0 ? 0 : Math.min(...alike.map((access) => access.after ?? 0));
  });
  /** Counts, for each cell that a guard tests, the activation's earlier writes to that field. */
  const writtenBefore = memoise(({ formula }: GuardView): string =>
    cellsTested(formula, meaning)
      .map((cell) => {
        const seen = after(cell.observed ?? cell);
        return writesTo(handler, cell.field).filter(({ id }) => id < seen).length;
      })
      .join(),
  );
  const plainGuards = memoise((condition: Condition) => guardsOf(handler, condition, meaning));
  const storedIn = memoise((term) => termsWithin(term).filter((part) => written.has(part)));
  /**
   * Splits a condition of an effect, in which the values that are stored whenever it is tested count as reads. A value
   * that is stored only if the condition holds is being compared with the old state.
   */
  const guardsAt = (condition: Condition, effect: Effect): readonly GuardView[] => {
    const stored = storedIn(condition.term).flatMap((term) => {
      const store = written.get(term);
      if (store === undefined) return [];
      const isAlwaysStored = store.by.guard.every((other) => isAmong(other, effect.guard));
      return isAlwaysStored && !isAmong(condition, store.by.guard) ? [[term, store] as const] : [];
    });
    if (stored.length === 0) return plainGuards(condition);
    return guardsOf(handler, { ...condition, term: asStored(condition.term, new Map(stored)) }, meaning);
  };
  const effects: EffectView[] = [];
  const view: HandlerView = { handler, effects, after, parking };
  const waits = parking === undefined ? undefined : nameOfPresence(parking);
  for (const effect of handler.body?.effects ?? []) {
    const seen = new Set<string>();
    const distinct: GuardView[] = [];
    for (const guard of effect.guard.flatMap((condition) => guardsAt(condition, effect))) {
      // The same test before and after a write is two conditions: `had && this.seen.has(id)`.
      const test = `${writtenBefore(guard)} ${guard.name}`;
      if (!seen.has(test) && guard.name !== waits) distinct.push(guard);
      seen.add(test);
    }
    effects.push({ handler: view, effect, guards: distinct });
  }
  return view;
}

/**
 * Splits a condition into guards. A loop's guard gets a distinct name, because entering a loop over a list differs from
 * testing that the list exists.
 */
export function guardsOf(handler: Handler, condition: Condition, meaning: CellMeaning): readonly GuardView[] {
  return conjuncts(condition, meaning)
    .map((formula) => guardOf(handler, formula, condition.span))
    .map((guard) => (condition.ofLoop === true ? { ...guard, name: `turn of ${guard.name}`, ofLoop: true } : guard));
}

export function guardOf(handler: Handler, formula: Formula, span: Span): GuardView {
  const name = nameFormula(formula, loopVariablesOf(handler));
  return { formula, span, name, readsState: termsIn(formula).some(readsState) };
}

/** Names each loop's variable apart. Two loops over one collection are at different elements, so their tests differ. */
const loopVariablesOf = memoise(({ body }: Handler): readonly TermSubstitution[] => {
  const loops = body?.effects.flatMap((effect) => effect.loops ?? []) ?? [];
  const variables = new Map(loops.map(({ variable }) => [variable.loop, variable]));
  return [...variables].map(([loop, term]) => ({ term, name: `variable ${String(loop)}` }));
});

const namePath = memoise((cell: Cell) => nameCell({ ...cell, aspect: "value" }));

/** The cell that stores a computed value, and the first effect that can observe it there. */
interface Stored {
  readonly cell: Cell;
  readonly after: number;
  readonly by: WriteEffect;
}

export function isAmong(condition: Condition, others: readonly Condition[]): boolean {
  return (
    others.includes(condition) ||
    others.some((other) => other.negated === condition.negated && isSameCondition(other, condition))
  );
}

/** Replaces each stored value by a read of its cell, so that `++count === n` tests the updated counter. */
function asStored(term: Term, written: ReadonlyMap<Term, Stored>): Term {
  const stored = written.get(term);
  if (stored !== undefined) return { kind: "read", cell: stored.cell };
  return term.kind === "pure" ? mapSubterms(term, (arg) => asStored(arg, written)) : term;
}

/** Returns the name of the guard that tests for this entry. */
export function nameOfPresence({ field, key }: ParkingKey): string {
  const cell: Cell = { field, keys: [key], aspect: "has" };
  return nameFormula({ kind: "test", test: { kind: "present", cell, negated: false } }, []);
}

export function isWrite(view: EffectView): view is WriteView {
  return view.effect.kind === "write";
}

/** Tests whether every guard in `guards` also occurs in `others`. */
export function impliedBy(guards: readonly GuardView[], others: readonly GuardView[]): boolean {
  const names = namesOf(others);
  // Effects share the first guards of a handler, so the last ones differ soonest.
  return guards.findLast(({ name }) => !names.has(name)) === undefined;
}

const namesOf = memoise((guards: readonly GuardView[]) => new Set(guards.map(({ name }) => name)));
