/**
 * Suppresses forwards that would have no effect. This applies when a whole fragment is guarded by `x > this.max`, sets
 * `max` to `x` under no other condition, and no write in the role lowers `max`. Once `x` has been applied, the maximum
 * is at least `x`, so the test fails for every value that is not above `x`.
 *
 * Under `{ desk: { moves: ["bid"] } }`, `bid` forwards only a value above those that `main` has acknowledged:
 *
 *     @On() top(m: object, from: Ref<Client>) { from.got({ n: this.max }); }
 *     @On() bid(m: { n: number }, from: Ref<Client>) {
 *       from.got({ n: ++this.count });
 *       if (m.n > this.max) this.max = m.n;
 *     }
 *
 * With a handler that lowers the maximum, the plan is still accepted, but no forward is suppressed:
 *
 *     @On() reset() { this.max = 0; }
 *
 * The plans of these examples declare the network unordered.
 *
 * A suppressed forward takes effect when the acknowledged forward that covers it did, or when its own activation ran if
 * that is later. At that instant it would have read the cell, failed the test and done nothing, so it has no outgoing
 * conflict or causal edge that the asymmetric rule does not already order. External and channel order are as in that
 * rule. This needs three facts:
 * - The cell is monotone: every write compares with the cell's current value, not with one that the activation has
 *   since replaced.
 * - Its values are totally ordered, so that "not above" is transitive. Numbers and strings together are not.
 * - An acknowledged forward has been applied: the fragment cannot throw, which could skip the write.
 */
import { exactlyUntilThrow, type Exact } from "../../model/exact.ts";
import { mayBeIncomparable } from "../../analysis/monotonicity/mayBeIncomparable.ts";
import { isOfType } from "../../analysis/monotonicity/terms/isOfType.ts";
import { isOutdated } from "../../analysis/monotonicity/isOutdated.ts";
import { meaningOf, shapeAt } from "../../analysis/monotonicity/terms/locations.ts";
import { isNeverNaN } from "../../analysis/monotonicity/terms/notANumber.ts";
import { isWrite, viewHandler, type WriteView } from "../../analysis/monotonicity/views.ts";
import { spansOf } from "../../analysis/footprints/regionReads.ts";
import { initialValuesAt } from "../../analysis/monotonicity/terms/initialValues.ts";
import type { Forward } from "../../model/component.ts";
import type { Condition, Region, WriteEffect } from "../../model/effect.ts";
import { beginsWith } from "../../model/lists.ts";
import { entryFor, type Operator, type OperatorTable } from "../../model/operator.ts";
import { findHandler, type Role } from "../../model/protocol.ts";
import { contains } from "../../model/span.ts";
import { sameTerm, type Cell, type Primitive, type Term } from "../../model/term.ts";
import type { Split, SplitSlice } from "../split.ts";

/** Locates the forwarded value that must exceed all earlier ones, or returns undefined if every forward may matter. */
export function boundOf(original: Role, { receiver }: Split, { name, slice }: SplitSlice): Forward["above"] {
  const body = findHandler(receiver.role, name)?.body;
  // Each write raises the cell by itself, so an exception between two of them does not lower it.
  const role = exactlyUntilThrow(original);
  if ("why" in role || body === undefined || body.throws.length > 0) return undefined;
  const { effects } = body;
  const [first] = effects;
  const tests = first?.guard.flatMap((condition) => maxTestOf(condition) ?? []) ?? [];
  const guardsAll = (test: MaxTest): boolean =>
    effects.every(({ guard }) => guard.some((condition) => isSameTest(maxTestOf(condition), test)));
  const alwaysRaises = (test: MaxTest): boolean =>
    effects.some(
      (effect) => effect.kind === "write" && raisesTo(effect, test) && isUnconditional(effect, test, slice.region),
    );
  const bounding = tests.find((test) => guardsAll(test) && alwaysRaises(test) && isMonotone(role, test.cell));
  return bounding === undefined ? undefined : locateInForward(slice.live, bounding.value);
}

/** Tests whether `test` is the write's only guard inside the fragment. Guards outside it held when it was forwarded. */
function isUnconditional({ guard }: WriteEffect, test: MaxTest, region: Region): boolean {
  const parts = spansOf(region);
  const isInside = ({ span }: Condition): boolean => parts.some((part) => contains(part, span));
  return guard.every((condition) => !isInside(condition) || isSameTest(maxTestOf(condition), test));
}

interface MaxTest {
  readonly value: Term;
  readonly cell: Cell;
}

function maxTestOf({ term, negated }: Condition): MaxTest | undefined {
  if (term.kind !== "pure") return undefined;
  const [left, right] = term.args;
  const name = negated ? entryFor(NEGATED, term.op) : term.op;
  if (name !== ">" && name !== "<") return undefined;
  const [value, read] = name === ">" ? [left, right] : [right, left];
  if (value === undefined || read?.kind !== "read") return undefined;
  // `if (x <= this.max) return; this.max = x;` accepts NaN, and any value after that, so the maximum could fall.
  if (negated && !isNeverNaN(value)) return undefined;
  const { cell } = read;
  return cell.keys.length === 0 && cell.aspect === "value" ? { value, cell } : undefined;
}

const NEGATED: OperatorTable<Operator> = { "<=": ">", ">=": "<" };

function isSameTest(test: MaxTest | undefined, other: MaxTest): boolean {
  return test !== undefined && test.cell.field === other.cell.field && sameTerm(test.value, other.value);
}

function raisesTo({ cell, value, operation }: WriteEffect, test: MaxTest): boolean {
  if (cell.field !== test.cell.field || operation !== "set") return false;
  return value !== undefined && sameTerm(value, test.value);
}

function isMonotone(role: Exact<Role>, cell: Cell): boolean {
  const shape = shapeAt(role, cell);
  const type = shape?.kind === "scalar" ? shape.gives : undefined;
  if (type === undefined) return false;
  const initial = initialValuesAt(role, [cell.field]).filter(({ kind }) => kind === "literal");
  const context = { meaning: meaningOf(role), forwarded: false, parking: undefined };
  const writes = role.handlers
    .flatMap((handler) => viewHandler(handler, context).effects.filter(isWrite))
    .filter(({ effect }) => effect.cell.field === cell.field);
  return initial.every((value) => isOfType([], value, type)) && writes.every((write) => raises(write, type));
}

/** Tests whether a write replaces the current value of its cell by a larger one of the same type. */
function raises(view: WriteView, type: Primitive): boolean {
  const { effect, handler } = view;
  const hasType = (value: Term): boolean =>
    resultTypeOf(value) === type || isOfType(handler.handler.payload?.columns ?? [], value, type);
  const tests = effect.guard.flatMap((condition) => maxTestOf(condition) ?? []);
  const ofCurrentValue = tests.filter((test) => raisesTo(effect, test) && !isOutdated(handler, test.cell, effect));
  return ofCurrentValue.some(({ value }) => hasType(value) && !mayBeIncomparable(view, value));
}

/**
 * Operations that yield a number whatever their operands are. It may be NaN, which fails the test and is never written.
 */
const ARITHMETIC: ReadonlySet<Operator> = new Set([
  ...(["*", "/", "%", "-", "**", "Number"] as const),
  ...(["Math.abs", "Math.ceil", "Math.floor", "Math.max", "Math.min", "Math.round", "Math.trunc"] as const),
]);

function resultTypeOf(term: Term): Primitive | undefined {
  if (term.kind !== "pure") return undefined;
  return ARITHMETIC.has(term.op) ? "number" : term.gives;
}

function locateInForward(live: SplitSlice["slice"]["live"], value: Term): Forward["above"] {
  for (const { name, term, columns } of live) {
    if (term !== undefined && sameTerm(term, value)) return { name, path: [] };
    if (term?.kind !== "payload" || value.kind !== "payload") continue;
    const rest = value.path.slice(term.path.length);
    const isPrefix = beginsWith(value.path, term.path);
    if (isPrefix && (columns === undefined || columns.includes(rest[0] ?? ""))) return { name, path: rest };
  }
  return undefined;
}
