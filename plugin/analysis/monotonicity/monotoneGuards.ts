/** Recognises monotone guards: conditions that no join can make false once they are true. */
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
import { isFixed, isSamePlace, isUndefined, readsState } from "./terms/normaliseTerms.ts";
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
export function isMonotoneGuard(formula: Formula, monotoneState: MonotoneState): boolean {
  return formula.kind === "test"
    ? isMonotoneTest(formula.test, monotoneState)
    : formula.of.every((part) => isMonotoneGuard(part, monotoneState));
}

function isMonotoneTest(test: AtomicFormula, monotoneState: MonotoneState): boolean {
  switch (test.kind) {
    case "present":
      return !test.negated && !test.cell.keys.some(readsState);
    case "compare":
      if (!readsState(test.left) && !readsState(test.right)) return true;
      if (test.is !== ">=" && test.is !== ">") return false;
      return !readsState(test.right) && isThreshold(test, monotoneState) && !holdsWhileMissing(test, monotoneState);
    case "each":
      return isRanging({ kind: "element", loop: 0, of: test.over }) && isMonotoneGuard(test.of, monotoneState);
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
  return isMonotoneValue(left, state) || (isShare(left, state) && (orMissing !== true || isFiniteConstant(right)));
}

/**
 * Matches `size / total`, perhaps in percent. If the total is zero, that is first NaN and then infinite, which is
 * monotone only as a whole side of a comparison.
 */
function isShare(term: Term, state: MonotoneState): boolean {
  const [first, second] = term.kind === "pure" ? term.args : [];
  if (term.kind !== "pure" || first === undefined || second === undefined) return false;
  if (term.op === "*")
    return (isShare(first, state) && isPositive(second)) || (isPositive(first) && isShare(second, state));
  return term.op === "/" && isCount(second) && isMonotoneValue(first, state) && lowerBound(first, state) >= 0;
}

function isText(term: Term, state: MonotoneState): boolean {
  if (term.kind === "read") return state.range(term.cell) === "text";
  return term.kind === "pure" && term.op === "?:" && term.args.slice(1).some((one) => isText(one, state));
}

/**
 * Tests whether a comparison may hold because the value is still missing. A small first value would then make it false.
 */
function holdsWhileMissing(
  { left, orMissing }: Extract<AtomicFormula, { kind: "compare" }>,
  monotoneState: MonotoneState,
): boolean {
  const holds = (value: null | undefined): boolean => value === null || orMissing === true; // `null >= 0` is true
  const mayHold = (term: Term): boolean => {
    switch (term.kind) {
      case "literal":
        return (term.value === undefined || term.value === null) && holds(term.value);
      case "read": {
        const missing = monotoneState.missing(term.cell);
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
export function isMonotoneValue(term: Term, monotoneState: MonotoneState): boolean {
  const isMonotone = (one: Term): boolean => isMonotoneValue(one, monotoneState) && !isText(one, monotoneState);
  const mayBeInfinite = (one: Term): boolean => cellsRead(one).some((cell) => monotoneState.range(cell) !== "finite");
  const isScaled = (value: Term, factor: Term): boolean =>
    isMonotone(value) && (isPositive(factor) || (isCount(factor) && !mayBeInfinite(value)));
  const isConstant = (one: Term): boolean => !readsState(one);
  const isBelow = (initial: Term, later: Term): boolean =>
    initial.kind === "literal" &&
    typeof initial.value === "number" &&
    initial.value <= 0 &&
    initial.value <= lowerBound(later, monotoneState) &&
    !isMaximum(later, monotoneState);
  // Once a value is infinite, the opposite infinity would turn a sum into NaN.
  const staysOrdered = (operands: readonly Term[]): boolean =>
    !operands.some(mayBeInfinite) ||
    operands.filter((one) => mayBeInfinite(one) || !isBounded(one, monotoneState)).length === 1;
  if (term.kind === "read") {
    const { cell } = term;
    if (cell.keys.some(readsState)) return false;
    return cell.aspect === "size" || (cell.aspect === "value" && monotoneState.value(cell) !== undefined);
  }
  if (term.kind !== "pure") return false;
  const [first, second, third] = term.args;
  if (first === undefined) return false;
  switch (term.op) {
    case "??":
      return second !== undefined && isMonotone(first) && isBelow(second, first);
    case "?:": {
      if (second === undefined || third === undefined) return false;
      const present = isMonotoneGuard(formulaOf(first, false, monotoneState.meaning), monotoneState);
      const rises = isMonotoneValue(second, monotoneState);
      // A default that gives way to a missing value would fall to NaN.
      const staysAbove = (): boolean =>
        isBelow(third, second) && !mayBeMissing(second, presentIf(first, monotoneState), monotoneState);
      return present && readsState(first) && rises && (isUndefined(third) || staysAbove());
    }
    case "+":
      // On strings, `+` concatenates, which does not preserve order.
      return (
        second !== undefined &&
        [first, second].every((one) => isNumber(one) && (isMonotone(one) || isConstant(one))) &&
        (staysOrdered(term.args) || lowerBound(term, monotoneState) >= 0)
      );
    case "-":
      return second !== undefined && isMonotone(first) && isConstant(second) && staysOrdered(term.args);
    case "/":
      return second !== undefined && isMonotone(first) && isPositive(second);
    case "*":
      return second !== undefined && (isScaled(first, second) || isScaled(second, first));
    case "sum":
      return first.kind === "read" && first.cell.aspect === "entries" && monotoneState.value(first.cell) === "count";
    case "Math.max":
    case "Math.min":
      return term.args.every((one) => isMonotone(one) || isConstant(one));
    case "Math.floor":
    case "Math.ceil":
      return isMonotone(first);
    case ".length": {
      const list = comprehensionOf(first);
      const staysPresent = (one: Term): boolean =>
        isMonotoneGuard(formulaOf(one, false, monotoneState.meaning), monotoneState);
      return (
        list?.kind === "array" &&
        list.items.every(({ loops, conditions }) => loops.every(isFixed) && conditions.every(staysPresent))
      );
    }
    default:
      return false;
  }
}

/** Tests whether a value may be missing or NaN although these cells are present. */
function mayBeMissing(term: Term, present: readonly Cell[], state: MonotoneState): boolean {
  if (term.kind === "read") return state.missing(term.cell, present) !== undefined;
  if (term.kind !== "pure" || term.op === ".length") return isUndefined(term);
  const [first, second, third] = term.args;
  if (term.op === "??" && second !== undefined) return mayBeMissing(second, present, state);
  if (term.op !== "?:" || first === undefined || second === undefined || third === undefined)
    return term.args.some((one) => mayBeMissing(one, present, state));
  const tested = presentIf(first, state);
  const holds =
    first.kind === "read" && tested.length > 0 && tested.every((cell) => present.some((one) => isSamePlace(one, cell)));
  return mayBeMissing(second, [...present, ...tested], state) || (!holds && mayBeMissing(third, present, state));
}

/** Lists the cells that are present whenever a condition holds. */
function presentIf(condition: Term, { meaning }: MonotoneState): readonly Cell[] {
  return flatten(formulaOf(condition, false, meaning)).flatMap((formula) => presentCell(formula) ?? []);
}

/** Tests whether a term reads a maximum of inputs, which may be below any default. */
function isMaximum(term: Term, monotoneState: MonotoneState): boolean {
  return cellsRead(term).some((cell) => cell.aspect === "value" && monotoneState.value(cell) === "max");
}

/** Returns a number below which a monotone term never is while it is present. */
function lowerBound(term: Term, monotoneState: MonotoneState): number {
  if (term.kind === "literal")
    return typeof term.value === "number" ? term.value : isUndefined(term) ? Infinity : -Infinity;
  if (term.kind !== "pure") return isBounded(term, monotoneState) ? 0 : -Infinity;
  const bounds = term.args.map((one) => lowerBound(one, monotoneState));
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
function isBounded(term: Term, monotoneState: MonotoneState): boolean {
  if (isFiniteConstant(term)) return true;
  return term.kind === "read" && (term.cell.aspect === "size" || monotoneState.value(term.cell) === "count");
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
        return term.args.slice(-2).every((one) => isNumber(one) || isUndefined(one));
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
  monotoneState: MonotoneState,
): { readonly size: Term; readonly is: Term } | undefined {
  if (formula.kind !== "test" || formula.test.kind !== "compare" || formula.test.is !== "===") return undefined;
  const { left, right } = formula.test;
  const size = left.kind === "read" && isMonotoneValue(left, monotoneState);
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

const known = new WeakMap<CellMeaning, (term: Term) => readonly TestedCell[]>();

function cellsOf(term: Term, meaning: CellMeaning): readonly TestedCell[] {
  return cached(known, meaning, () => memoise((one) => [...new Set(findCells(one, meaning))]))(term);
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
