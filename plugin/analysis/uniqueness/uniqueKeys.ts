/**
 * Finds keys that identify an activation: no two activations of a node run the moved statements (the slice) under the
 * same key, within one incarnation. Whatever the slice stores under that key is written once.
 *
 * Accepted, because each activation takes a new value of `next`:
 *
 *     @On() open(m: { text: string }) { this.pending.set(this.next++, m.text); }
 *
 * Refused, because the ninth activation takes the key of the first:
 *
 *     @On() open(m: { text: string }) { this.pending.set(this.next++ % 8, m.text); }
 *
 * A key is unique for one of three reasons.
 *
 * - **A counter.** The key determines a value of a counter that never decreases. An activation that starts with the
 *   value s uses s + `offset` and leaves at least s + 1 behind, so no later activation uses the same value.
 * - **A mark.** The slice runs only if a cell that the key determines is absent. The same activation makes that cell
 *   present, and nothing makes it absent again.
 * - **A random id.** The key is one draw with at least the bits of a UUID. A collision is then far less likely than a
 *   fault of the hardware, and the original protocol does not survive one either.
 *
 * No exception may separate the slice from a later write of its counter or mark:
 * `pending.set(next, x); mayThrow(); next++` uses a key twice. Any other exception only leaves a key unused, because no
 * single write lowers a counter or removes a mark.
 */
import type { Effect, WriteEffect } from "../../model/effect.ts";
import type { Exact } from "../../model/exact.ts";
import { findStateField, type Handler, type Role } from "../../model/protocol.ts";
import { memoise, sameTerm, type Cell, type Term } from "../../model/term.ts";
import { compoundOf } from "../dependencies/compoundKeys.ts";
import { primitiveOfTerm, withNumericReads } from "../dependencies/primitives.ts";
import { ignoresSignOfZero } from "../dependencies/signOfZero.ts";
import { viewComponent, type ComponentView } from "../monotonicity/component.ts";
import type { ClassifiedWrite } from "../monotonicity/joins.ts";
import { bindKeys, isDeterminedBy, withoutAssumptions } from "../monotonicity/keyDetermined.ts";
import { absentCell, isAbsenceOf } from "../monotonicity/terms/formula.ts";
import { mayBeNullish, shapeAt } from "../monotonicity/terms/locations.ts";
import { isSameCell, nameTerm } from "../monotonicity/terms/normaliseTerms.ts";
import { isAmong, type EffectView } from "../monotonicity/views.ts";
import { exactPartOf } from "../footprints/exactPart.ts";

export interface UniqueKey {
  /** The id of a write whose first key is the unique one. */
  readonly write: number;
  /** The counter, the field of the mark, or the random function. */
  readonly field: string;
  /** Slices with equal sources, also of different handlers, never use the same key in two activations. */
  readonly source: string;
}

/**
 * @param ids The effects of a slice that runs at most once per activation.
 * @param moved The fields that move with the slice. They are updated too late to serve as its counter or mark.
 */
export function findUniqueKey(
  role: Role,
  name: string,
  ids: readonly number[],
  moved: readonly string[],
): UniqueKey | undefined {
  const { exact, unclear } = exactPartOf(role);
  const component = viewOf(exact);
  const view = component.handlers.find(({ handler }) => handler.name === name);
  const effects = view?.effects.filter(({ effect }) => ids.includes(effect.id)) ?? [];
  for (const { effect, handler } of effects) {
    const [key] = effect.kind === "write" ? effect.cell.keys : [];
    if (key === undefined) continue;
    const found =
      fromDraw(key) ??
      fromCounter(component, handler.handler, effects, key) ??
      fromMark(component, effects, key, moved);
    if (found === undefined || moved.includes(found.field) || unclear(found.field)) continue;
    return { write: effect.id, ...found };
  }
  return undefined;
}

export const viewOf = memoise((role: Exact<Role>) => viewComponent(role, {}));

type Uniqueness = Omit<UniqueKey, "write">;

const MIN_RANDOM_BITS = 122;

function fromDraw(key: Term): Uniqueness | undefined {
  const input = key.kind === "opaque" ? key.input : undefined;
  return input !== undefined && input.bits >= MIN_RANDOM_BITS ? { field: input.name, source: "chance" } : undefined;
}

function fromCounter(
  { role, writes }: ComponentView,
  handler: Handler,
  effects: readonly EffectView[],
  key: Term,
): Uniqueness | undefined {
  for (const { cell, offset, form } of countersIn(handler, withNumericReads(key))) {
    const steps = writes.filter(({ effect }) => effect.cell.field === cell.field);
    const [own, second] = steps.filter((write) => write.handler.handler === handler).map(({ effect }) => effect);
    if (own === undefined || second !== undefined) continue;
    const start = findStateField(role, cell.field)?.initial;
    const onlyGrows = isSmallInteger(start) && steps.every(({ effect }) => stepOf(effect) > 0);
    if (!onlyGrows || !accompanies(own, effects)) continue;
    const effectsBeforeRead = handler.body?.reads.find((read) => read.cell === cell)?.after;
    if (effectsBeforeRead === undefined) continue;
    const isReadAfterStep = effectsBeforeRead > own.id;
    const drawn = offset + (isReadAfterStep ? stepOf(own) : 0);
    return { field: cell.field, source: `${cell.field} + ${String(drawn)} as ${form}` };
  }
  return undefined;
}

interface CounterInKey {
  readonly cell: Cell;
  readonly offset: number;
  /** Says how the key is built around the value. */
  readonly form: string;
}

/** Lists the reads of numeric fields that can be recovered from a key. */
function countersIn(handler: Handler, key: Term): readonly CounterInKey[] {
  const drawn = offsetOf(key);
  if (drawn !== undefined) return [{ ...drawn, form: "itself" }];
  const compound = compoundOf(handler, key);
  if (compound === undefined) return [];
  return compound.segments.flatMap(({ term, reason }, i) => {
    // JSON confuses only infinite numbers, which a counter never reaches.
    const isRecoverable = reason === undefined || reason === "number-in-json";
    if (!isRecoverable) return [];
    const position = `in segment ${String(i)} of ${compound.id}`;
    return countersIn(handler, term).map((counter) => ({ ...counter, form: `${counter.form} ${position}` }));
  });
}

/** Matches a field, and a field plus or minus a constant. */
function offsetOf(term: Term): Omit<CounterInKey, "form"> | undefined {
  if (term.kind === "read")
    return term.cell.keys.length === 0 && term.cell.aspect === "value" ? { cell: term.cell, offset: 0 } : undefined;
  const [first, second] = term.kind === "pure" ? term.args : [];
  const inner = first === undefined ? undefined : offsetOf(first);
  if (term.kind !== "pure" || inner === undefined) return undefined;
  if (term.op === "Number" && second === undefined) return inner;
  if ((term.op !== "+" && term.op !== "-") || !isSmallInteger(second)) return undefined;
  return { ...inner, offset: inner.offset + (term.op === "+" ? 1 : -1) * second.value };
}

/** Returns the constant that a write adds to its field, or 0 if it does something else. */
export function stepOf({ operation, cell, value }: WriteEffect): number {
  if (cell.keys.length > 0 || value === undefined) return 0;
  const sum = operation === "set" ? offsetOf(value) : undefined;
  const added = operation === "increment" && isSmallInteger(value) ? value.value : 0;
  const step = sum?.cell.field === cell.field ? sum.offset : added;
  return step <= MAX_STEP ? step : 0;
}

/** With these bounds, a counter stays exact for more than a hundred years at a hundred thousand steps per second. */
const [MAX_STEP, MAX_START] = [16, 2 ** 40];

function isSmallInteger(term: Term | undefined): term is Term & { readonly value: number } {
  const value = term?.kind === "literal" ? term.value : undefined;
  return typeof value === "number" && Number.isInteger(value) && Math.abs(value) <= MAX_START;
}

/** Tests whether a write happens exactly once whenever one of the effects does. */
export function accompanies({ id, guard, iterations = [] }: Effect, effects: readonly EffectView[]): boolean {
  const isImpliedBy = ({ effect }: EffectView): boolean => guard.every((condition) => isAmong(condition, effect.guard));
  const maySkipAfter = ({ effect, handler: { handler } }: EffectView): boolean =>
    handler.body?.throws.some(({ after, follows }) => follows.includes(effect.id) && after <= id) === true;
  return iterations.length === 0 && effects.every(isImpliedBy) && !effects.some(maySkipAfter);
}

function fromMark(
  component: ComponentView,
  effects: readonly EffectView[],
  key: Term,
  moved: readonly string[],
): Uniqueness | undefined {
  const [first] = effects;
  if (first === undefined) return undefined;
  const handler = withoutAssumptions(first.handler.handler);
  // A record converts its keys to strings, so keys of two types could name one entry and two marks.
  const type = primitiveOfTerm(handler, key);
  // 0 and -0 name one entry, so they must also name one mark.
  const parts = bindKeys(handler, [key]).map(({ term }) => term);
  const ignoresSigns = (term: Term): boolean =>
    parts.some((part) => sameTerm(part, term)) ||
    parts.every((part) => primitiveOfTerm(handler, part) === "string" || ignoresSignOfZero(term, part));
  const followsFromKey = (term: Term): boolean =>
    isDeterminedBy(handler, term, [key], [Infinity]) && ignoresSigns(term);
  const guardsSlice = (cell: Cell): boolean =>
    effects.every(({ guards }) => guards.some(({ formula }) => isAbsenceOf(formula, cell)));
  const isSetWithSlice = (cell: Cell): boolean =>
    component.writes.some(
      ({ handler: view, effect }) =>
        view === first.handler && isSameCell(effect.cell, cell) && accompanies(effect, effects),
    );
  const isMark = (cell: Cell): boolean => {
    if (moved.includes(cell.field) || !guardsSlice(cell)) return false;
    return cell.keys.every(followsFromKey) && staysPresent(component, cell) && isSetWithSlice(cell);
  };
  const mark = first.guards.flatMap(({ formula }) => absentCell(formula) ?? []).find(isMark);
  if (mark === undefined || type === "unknown") return undefined;
  const keys = mark.keys.map((markKey) => nameTerm(markKey, bindKeys(handler, [key])));
  return { field: mark.field, source: `${mark.field} at ${keys.join()} of a ${type}` };
}

/** Tests whether every write to a cell makes it present, and no write to its field can make it absent. */
function staysPresent({ role, writes }: ComponentView, cell: Cell): boolean {
  if (cell.aspect !== "has" && mayBeNullish(shapeAt(role, cell))) return false;
  return writes.every((write) => keepsPresent(write, cell));
}

export function keepsPresent({ effect, update }: ClassifiedWrite, cell: Cell): boolean {
  if (effect.cell.field !== cell.field) return true;
  const isWithin = effect.cell.keys.length >= cell.keys.length;
  return isWithin ? update.kind !== "delete" : update.kind === "create";
}
