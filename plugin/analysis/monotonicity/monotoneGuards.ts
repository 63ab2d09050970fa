/**
 * Recognises monotone guards: conditions that stay true once they are true, because the state only grows. Whether such
 * a guard ever holds does not depend on the order of messages.
 *
 * Accepted, because further votes keep a majority:
 *
 *     @On() vote(m: { voter: string }) {
 *       this.voters.add(m.voter);
 *       if (this.voters.size * 2 > this.others.size && !this.told) { this.told = true; this.log.noted({ id: "won" }); }
 *     }
 *
 * Refused, because a further vote makes an even count odd:
 *
 *     @On() vote(m: { voter: string }) {
 *       this.voters.add(m.voter);
 *       if (this.voters.size % 2 < 1 && !this.told) { this.told = true; this.log.noted({ id: "even" }); }
 *     }
 */
import { comprehensionOf } from "../../model/comprehension.ts";
import { cached } from "../../model/lookUp.ts";
import { isOneOf, type SimpleOperator } from "../../model/operator.ts";
import { cellsRead, memoise, subterms, type Cell, type Term } from "../../model/term.ts";
import { primitiveOfTerm } from "../dependencies/primitives.ts";
import {
  flatten,
  formulaOf,
  presentCell,
  type CellMeaning,
  type Formula,
  type AtomicFormula,
} from "./terms/formula.ts";
import { isFixed, isSameCell, isUndefined, readsState } from "./terms/normaliseTerms.ts";
import { isRanging } from "./terms/ranges.ts";

/**
 * Describes which values are monotone. Sizes need no description, because they are monotone wherever nothing is
 * deleted.
 */
export interface MonotoneState {
  /** Returns the way in which a cell's value increases, or undefined if it is not monotone. */
  readonly value: (cell: Cell) => "max" | "count" | undefined;
  /**
   * Returns what a monotone value can be: a whole number that counts messages, any number up to infinity, or a string.
   */
  readonly range: (cell: Cell) => "finite" | "number" | "text";
  /**
   * Returns the value that a read may yield while the cell is absent, or undefined if the cell is always present.
   *
   * @param present Cells that are known to be present.
   */
  readonly missing: (cell: Cell, present?: readonly Cell[]) => "undefined" | "null" | undefined;
  readonly meaning: CellMeaning;
}

/** Tests whether a condition stays true once it is true. A condition that reads no state never changes. */
export function isMonotoneGuard(formula: Formula, state: MonotoneState): boolean {
  return formula.kind === "test"
    ? isMonotoneTest(formula.test, state)
    : formula.of.every((part) => isMonotoneGuard(part, state));
}

function isMonotoneTest(test: AtomicFormula, state: MonotoneState): boolean {
  switch (test.kind) {
    case "present":
      return !test.negated && !test.cell.keys.some(readsState);
    case "compare":
      if (!readsState(test.left) && !readsState(test.right)) return true;
      if (test.is !== ">=" && test.is !== ">") return false;
      return !readsState(test.right) && isThreshold(test, state) && !holdsWhileMissing(test, state);
    case "each":
      return isRanging({ kind: "element", loop: 0, of: test.over }) && isMonotoneGuard(test.of, state);
    case "truth":
      return !readsState(test.term);
  }
}

/** Tests whether the left side of a comparison only rises, in the order that the comparison uses. */
function isThreshold(
  { left, right, orMissing }: Extract<AtomicFormula, { kind: "compare" }>,
  state: MonotoneState,
): boolean {
  // Beside a number, a string is converted, and "9" is then below "10".
  if (isText(left, state) && primitiveOfTerm(undefined, right) !== "string") return false;
  if (isMonotoneValue(left, state)) return true;
  return isRatio(left, state) && (orMissing !== true || isFiniteConstant(right));
}

/**
 * Matches `size / total`, perhaps in percent. If the total is zero, that is first NaN and then infinite, which is
 * monotone only as a whole side of a comparison.
 */
function isRatio(term: Term, state: MonotoneState): boolean {
  const [first, second] = term.kind === "pure" ? term.args : [];
  if (term.kind !== "pure" || first === undefined || second === undefined) return false;
  const isScaledRatio = (ratio: Term, factor: Term): boolean => isRatio(ratio, state) && isPositive(factor);
  if (term.op === "*") return isScaledRatio(first, second) || isScaledRatio(second, first);
  if (term.op !== "/" || !isCount(second)) return false;
  return isMonotoneValue(first, state) && lowerBound(first, state) >= 0;
}

function isText(term: Term, state: MonotoneState): boolean {
  if (term.kind === "read") return state.range(term.cell) === "text";
  return term.kind === "pure" && term.op === "?:" && term.args.slice(1).some((branch) => isText(branch, state));
}

/**
 * Tests whether a comparison may hold because the value is still missing. A small first value would then make it false.
 */
function holdsWhileMissing(
  { left, orMissing }: Extract<AtomicFormula, { kind: "compare" }>,
  state: MonotoneState,
): boolean {
  const holds = (value: null | undefined): boolean => value === null || orMissing === true; // `null >= 0` is true
  const mayHold = (term: Term): boolean => {
    switch (term.kind) {
      case "literal":
        return (term.value === undefined || term.value === null) && holds(term.value);
      case "read": {
        const missing = state.missing(term.cell);
        return missing !== undefined && holds(missing === "null" ? null : undefined);
      }
      case "pure":
        if (term.op === ".length") return false;
        return (term.op === "??" || term.op === "?:" ? term.args.slice(1) : term.args).some(mayHold);
      default:
        return false;
    }
  };
  return mayHold(left);
}

/**
 * Tests whether a term never decreases under joins. Arithmetic applies only to numbers, and never turns a number into
 * NaN as the state grows.
 */
export function isMonotoneValue(term: Term, state: MonotoneState): boolean {
  if (term.kind === "read") {
    const { cell } = term;
    if (cell.keys.some(readsState)) return false;
    return cell.aspect === "size" || (cell.aspect === "value" && state.value(cell) !== undefined);
  }
  if (term.kind !== "pure") return false;
  const rises = (operand: Term): boolean => isMonotoneValue(operand, state) && !isText(operand, state);
  const neverFalls = (operand: Term): boolean => rises(operand) || !readsState(operand);
  const isScaled = (value: Term, factor: Term): boolean => {
    if (!rises(value)) return false;
    // A count may be zero, and infinity times zero is NaN.
    return isPositive(factor) || (isCount(factor) && !mayBeInfinite(value, state));
  };
  const [first, second, third] = term.args;
  if (first === undefined) return false;
  switch (term.op) {
    case "??":
      return second !== undefined && rises(first) && isLowDefault(second, first, state);
    case "?:":
      return second !== undefined && third !== undefined && isMonotoneChoice(first, second, third, state);
    case "+":
      if (second === undefined) return false;
      // On strings, `+` concatenates, which does not preserve order.
      if (![first, second].every((summand) => isNumber(summand) && neverFalls(summand))) return false;
      return avoidsOppositeInfinities(term.args, state) || lowerBound(term, state) >= 0;
    case "-":
      if (second === undefined || readsState(second)) return false;
      return rises(first) && avoidsOppositeInfinities(term.args, state);
    case "/":
      return second !== undefined && rises(first) && isPositive(second);
    case "*":
      return second !== undefined && (isScaled(first, second) || isScaled(second, first));
    case "sum":
      return first.kind === "read" && first.cell.aspect === "entries" && state.value(first.cell) === "count";
    case "Math.max":
    case "Math.min":
      return term.args.every(neverFalls);
    case "Math.floor":
    case "Math.ceil":
      return rises(first);
    case ".length": {
      const list = comprehensionOf(first);
      if (list?.kind !== "array") return false;
      return list.items.every(
        ({ loops, conditions }) => loops.every(isFixed) && conditions.every((condition) => staysTrue(condition, state)),
      );
    }
    default:
      return false;
  }
}

function staysTrue(condition: Term, state: MonotoneState): boolean {
  return isMonotoneGuard(formulaOf(condition, false, state.meaning), state);
}

/** Matches `entry ? entry.count : 0`, in which a default gives way to a value that only rises. */
function isMonotoneChoice(condition: Term, value: Term, fallback: Term, state: MonotoneState): boolean {
  const becomesTrueForGood = readsState(condition) && staysTrue(condition, state);
  if (!becomesTrueForGood || !isMonotoneValue(value, state)) return false;
  if (isUndefined(fallback)) return true;
  // A default that gives way to a missing value would fall to NaN.
  return isLowDefault(fallback, value, state) && !mayBeMissing(value, presentIf(condition, state), state);
}

/** Tests whether a default is a number that the later values never fall below. */
function isLowDefault(fallback: Term, later: Term, state: MonotoneState): boolean {
  if (fallback.kind !== "literal" || typeof fallback.value !== "number") return false;
  return fallback.value <= 0 && fallback.value <= lowerBound(later, state) && !isMaximum(later, state);
}

function mayBeInfinite(term: Term, state: MonotoneState): boolean {
  return cellsRead(term).some((cell) => state.range(cell) !== "finite");
}

/** Once a value is infinite, the opposite infinity would turn a sum into NaN. */
function avoidsOppositeInfinities(operands: readonly Term[], state: MonotoneState): boolean {
  if (!operands.some((operand) => mayBeInfinite(operand, state))) return true;
  const unbounded = operands.filter((operand) => mayBeInfinite(operand, state) || !isBounded(operand, state));
  return unbounded.length === 1;
}

/** Tests whether a value may be missing or NaN although these cells are present. */
function mayBeMissing(term: Term, present: readonly Cell[], state: MonotoneState): boolean {
  if (term.kind === "read") return state.missing(term.cell, present) !== undefined;
  if (term.kind !== "pure" || term.op === ".length") return isUndefined(term);
  const [first, second, third] = term.args;
  if (term.op === "??" && second !== undefined) return mayBeMissing(second, present, state);
  const hasThreeOperands = first !== undefined && second !== undefined && third !== undefined;
  if (term.op !== "?:" || !hasThreeOperands) return term.args.some((operand) => mayBeMissing(operand, present, state));
  const tested = presentIf(first, state);
  if (mayBeMissing(second, [...present, ...tested], state)) return true;
  const isKnownPresent = (cell: Cell): boolean => present.some((other) => isSameCell(other, cell));
  const conditionHolds = first.kind === "read" && tested.length > 0 && tested.every(isKnownPresent);
  return !conditionHolds && mayBeMissing(third, present, state);
}

/** Lists the cells that are present whenever a condition holds. */
function presentIf(condition: Term, { meaning }: MonotoneState): readonly Cell[] {
  return flatten(formulaOf(condition, false, meaning)).flatMap((formula) => presentCell(formula) ?? []);
}

/** Tests whether a term reads a maximum of inputs, which may be below any default. */
function isMaximum(term: Term, state: MonotoneState): boolean {
  return cellsRead(term).some((cell) => cell.aspect === "value" && state.value(cell) === "max");
}

/** Returns a number below which a monotone term never is while it is present. */
function lowerBound(term: Term, state: MonotoneState): number {
  if (isUndefined(term)) return Infinity;
  if (term.kind === "literal") return typeof term.value === "number" ? term.value : -Infinity;
  if (term.kind !== "pure") return isBounded(term, state) ? 0 : -Infinity;
  const bounds = term.args.map((operand) => lowerBound(operand, state));
  switch (term.op) {
    case "sum":
    case ".length":
      return 0;
    case "??":
    case "?:":
      return Math.min(...bounds.slice(-2));
    case "Math.max":
      return Math.max(...bounds);
    case "+":
    case "*":
    case "/":
    case "Math.min":
    case "Math.floor":
    case "Math.ceil":
      return bounds.every((bound) => bound >= 0) ? 0 : -Infinity;
    default:
      return -Infinity;
  }
}

/** Tests for a finite literal, a size or a counter. */
function isBounded(term: Term, state: MonotoneState): boolean {
  if (isFiniteConstant(term)) return true;
  return term.kind === "read" && (term.cell.aspect === "size" || state.value(term.cell) === "count");
}

/** Tests whether a term must be a number when it is present. */
function isNumber(term: Term): boolean {
  switch (term.kind) {
    case "literal":
      return typeof term.value === "number";
    case "configuration":
      return term.gives === "number";
    case "read":
      return term.cell.aspect === "size" || term.gives === "number";
    case "pure":
      if (term.op === "??" || term.op === "?:")
        return term.args.slice(-2).every((choice) => isNumber(choice) || isUndefined(choice));
      return term.op === "+" ? term.args.every(isNumber) : isOneOf(term.op, NUMBERS);
    default:
      return false;
  }
}

const NUMBERS: readonly SimpleOperator[] = [
  "-",
  "*",
  "/",
  "sum",
  ".length",
  "Math.max",
  "Math.min",
  "Math.floor",
  "Math.ceil",
];

function isPositive(term: Term): boolean {
  return term.kind === "literal" && isFiniteConstant(term) && Number(term.value) > 0;
}

/** Tests for the size of a setting, which may be zero. */
function isCount(term: Term): boolean {
  return term.kind === "configuration" && term.isCount === true;
}

function isFiniteConstant(term: Term): boolean {
  return term.kind === "literal" ? Number.isFinite(term.value) : isCount(term);
}

/** Matches `size === n`, which is true only temporarily, and returns the monotone side and the threshold. */
export function exactSize(
  formula: Formula,
  state: MonotoneState,
): { readonly size: Term; readonly is: Term } | undefined {
  if (formula.kind !== "test" || formula.test.kind !== "compare" || formula.test.is !== "===") return undefined;
  const { left, right } = formula.test;
  const size = left.kind === "read" && isMonotoneValue(left, state);
  return size && !readsState(right) ? { size: left, is: right } : undefined;
}

/** A cell that a formula tests. Its aspect says whether the test is of presence, size or value. */
export interface TestedCell extends Cell {
  /**
   * The cell that the handler reads to test presence.
   *
   * @defaultValue This cell.
   */
  readonly observed?: Cell;
}

export function cellsTested(formula: Formula, meaning: CellMeaning): readonly TestedCell[] {
  if (formula.kind !== "test") return [...new Set(formula.of.flatMap((part) => cellsTested(part, meaning)))];
  const { test } = formula;
  switch (test.kind) {
    case "present":
      return [{ ...test.cell, aspect: "has", observed: test.observed ?? test.cell }];
    case "compare":
      return [...cellsOf(test.left, meaning), ...cellsOf(test.right, meaning)];
    case "each":
      return cellsTested(test.of, meaning);
    case "truth":
      return cellsOf(test.term, meaning);
  }
}

const cellsByMeaning = new WeakMap<CellMeaning, (term: Term) => readonly TestedCell[]>();

function cellsOf(term: Term, meaning: CellMeaning): readonly TestedCell[] {
  return cached(cellsByMeaning, meaning, () => memoise((root) => [...new Set(findCells(root, meaning))]))(term);
}

function findCells(term: Term, meaning: CellMeaning): readonly TestedCell[] {
  const asValue = (part: Term): readonly TestedCell[] => cellsOf(part, meaning);
  const asTest = (part: Term): readonly TestedCell[] => cellsTested(formulaOf(part, false, meaning), meaning);
  const items = comprehensionOf(term)?.items;
  if (items !== undefined)
    return items.flatMap(({ element, loops, conditions, sorted }) => [
      ...[element, ...loops, ...sorted].flatMap(asValue),
      ...conditions.flatMap(asTest),
    ]);
  const isChoice = term.kind === "pure" && term.op === "?:";
  const inside = subterms(term).flatMap((part, i) => (isChoice && i === 0 ? asTest(part) : asValue(part)));
  return term.kind === "read" ? [term.cell, ...inside] : inside;
}
