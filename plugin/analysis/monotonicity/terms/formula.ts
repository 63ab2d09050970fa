/**
 * Puts conditions into negation normal form: `and` and `or` over tests, with negation only at the tests. The proofs
 * about the order of messages then need not know the many spellings of one condition.
 *
 * Tracked exactly, as the two tests "the size of `voters` is at least 2" and "`done` lacks `m.id`":
 *
 *     if (!(2 > this.voters.size || this.done.has(m.id) === true)) …
 *
 * Given up on, as the mere truthiness of a value that depends on state, which no proof accepts:
 *
 *     if (this.voters.size % 2) …
 */
import type { Condition } from "../../../model/effect.ts";
import { entryFor, isOneOf, type OperatorTable, type SimpleOperator } from "../../../model/operator.ts";
import { argumentsOf, memoise, writtenKey, type Cell, type Term } from "../../../model/term.ts";
import { isSameValue } from "../../footprints/mutualExclusion.ts";
import {
  hasAmbiguousVariables,
  isFixed,
  isSameCell,
  isUndefined,
  nameTerm,
  readsState,
  simplify,
  type TermSubstitution,
} from "./normaliseTerms.ts";

export type Comparison = "<" | "<=" | ">" | ">=" | "===" | "!==";

export type AtomicFormula =
  /** An entry or element exists, or a cell holds its mark. `observed` is the cell that is read to find out. */
  | { readonly kind: "present"; readonly cell: Cell; readonly observed?: Cell; readonly negated: boolean }
  | {
      readonly kind: "compare";
      readonly left: Term;
      readonly is: Comparison;
      readonly right: Term;
      /** The test also holds if an operand is missing: `!(x < 3)` is true for undefined, whereas `x >= 3` is not. */
      readonly orMissing?: true;
      /** The test uses `==` or `!=`, which equate null and undefined. */
      readonly loose?: true;
    }
  /** A quantifier over a collection that does not depend on state. */
  | { readonly kind: "each"; readonly quantifier: "every" | "some"; readonly over: Term; readonly of: Formula }
  /** The truthiness of any other value. */
  | { readonly kind: "truth"; readonly term: Term; readonly negated: boolean };

export type Formula =
  | { readonly kind: "and" | "or"; readonly of: readonly Formula[] }
  | { readonly kind: "test"; readonly test: AtomicFormula };

/**
 * Interprets tests of a cell's value as tests of whether the cell holds its mark: the only constant that handlers ever
 * write to it, such as `true` for a flag.
 */
export interface CellMeaning {
  /** Returns what a truthy value implies about the mark, or undefined if the two are not equivalent. */
  truth(cell: Cell): "present" | "absent" | undefined;
  /** Returns what equality with a constant implies about the mark, or undefined if the two are not equivalent. */
  equality(cell: Cell, value: Term): "present" | "absent" | undefined;
  /** Tests whether a cell may be written, or exist as an entry, and yet hold null or undefined. */
  mayHoldNothing(cell: Cell): boolean;
}

const COMPARISONS: OperatorTable<Comparison> = {
  "<": "<",
  "<=": "<=",
  ">": ">",
  ">=": ">=",
  "===": "===",
  "==": "===",
  "!==": "!==",
  "!=": "!==",
};

const OPPOSITE: { readonly [operator in Comparison]: Comparison } = {
  "<": ">=",
  "<=": ">",
  ">": "<=",
  ">=": "<",
  "===": "!==",
  "!==": "===",
};

const MIRRORED: { readonly [operator in Comparison]: Comparison } = {
  "<": ">",
  "<=": ">=",
  ">": "<",
  ">=": "<=",
  "===": "===",
  "!==": "!==",
};

/** Splits a condition into formulas that must all hold. */
export function conjuncts(condition: Condition, meaning: CellMeaning): readonly Formula[] {
  return flatten(formulaOf(condition.term, condition.negated, meaning));
}

export function flatten(formula: Formula): readonly Formula[] {
  return formula.kind === "and" ? formula.of.flatMap(flatten) : [formula];
}

export function formulaOf(given: Term, negated: boolean, meaning: CellMeaning): Formula {
  const term = simplify(given);
  const of = (part: Term, not = negated): Formula => formulaOf(part, not, meaning);
  if (term.kind === "literal") return { kind: Boolean(term.value) === negated ? "or" : "and", of: [] };
  if (term.kind === "read") return readTest(term, negated, meaning);
  if (term.kind !== "pure") return test({ kind: "truth", term, negated });
  const [first, second, third] = term.args;
  switch (term.op) {
    case "!":
      if (first !== undefined) return of(first, !negated);
      break;
    case "Boolean":
      if (first !== undefined && term.args.length === 1) return of(first);
      break;
    case "&&":
    case "||":
      return { kind: (term.op === "&&") === negated ? "or" : "and", of: term.args.map((part) => of(part)) };
    case "??":
      if (first !== undefined && second?.kind === "literal" && !second.value) return of(first);
      break;
    case "?:":
      if (first === undefined || second === undefined || third === undefined) break;
      // Both branches repeat the condition, so each nested choice in it doubles the formula.
      if (choicesIn(first) <= MAX_CHOICES) return formulaOfChoice([first, second, third], negated, meaning);
      break;
    case "in":
      if (
        term.args.length > 0 &&
        term.args.every((operand) => operand.kind === "read" && operand.cell.aspect === "has")
      )
        return { kind: negated ? "and" : "or", of: term.args.map((part) => of(part)) };
      break;
    case ".some":
      if (first === undefined || second === undefined) break;
      if (readsState(first) || hasAmbiguousVariables(term)) break;
      return test({ kind: "each", quantifier: negated ? "every" : "some", over: first, of: of(second) });
    default: {
      const is = entryFor(COMPARISONS, term.op);
      const missing = negated && !isEquality(is) ? ({ orMissing: true } as const) : {};
      if (is !== undefined && first !== undefined && second !== undefined) {
        const right = term.op === is ? { right: second } : ({ right: loosely(second), loose: true } as const);
        return compare({ left: first, is: negated ? OPPOSITE[is] : is, ...right, ...missing }, meaning);
      }
    }
  }
  return test({ kind: "truth", term, negated });
}

function formulaOfChoice(
  [condition, ifTrue, ifFalse]: readonly [Term, Term, Term],
  negated: boolean,
  meaning: CellMeaning,
): Formula {
  const of = (part: Term, not = negated): Formula => formulaOf(part, not, meaning);
  const branch = (isTaken: boolean, value: Term): Formula => ({
    kind: negated ? "or" : "and",
    of: [of(condition, isTaken === negated), of(value)],
  });
  const kind = negated ? "and" : "or";
  // `a && b` and `a || b` take this form when their operands are not plain data.
  const isConjunction = isSameValue(condition, ifFalse) || entails(condition, ifFalse, false);
  if (isConjunction) return branch(true, ifTrue);
  const isDisjunction = isSameValue(condition, ifTrue) || entails(condition, ifTrue, true);
  if (isDisjunction) return { kind, of: [of(condition), of(ifFalse)] };
  return { kind, of: [branch(true, ifTrue), branch(false, ifFalse)] };
}

const MAX_CHOICES = 4;

/** Returns how deeply `?:` is nested in the conditions of other `?:`. */
const choicesIn = memoise((term): number => {
  if (term.kind !== "pure") return 0;
  return Math.max(0, ...term.args.map((arg, i) => choicesIn(arg) + (term.op === "?:" && i === 0 ? 1 : 0)));
});

function test(atom: AtomicFormula): Formula {
  return { kind: "test", test: atom };
}

/** Replaces null by undefined, because `== null` also matches a missing value, unlike `=== null`. */
function loosely(term: Term): Term {
  return term.kind === "literal" && term.value === null ? { kind: "literal", value: undefined } : term;
}

/** Tests whether a term certainly has a truth value when a condition has it. */
function entails(condition: Term, term: Term, truth: boolean): boolean {
  if (term.kind === "literal") return Boolean(term.value) === truth;
  if (condition === term) return true;
  const isJunction = condition.kind === "pure" && condition.op === (truth ? "&&" : "||");
  return isJunction && condition.args.some((part) => entails(part, term, truth));
}

function readTest(term: Extract<Term, { kind: "read" }>, negated: boolean, meaning: CellMeaning): Formula {
  const { cell } = term;
  if (cell.aspect === "has") return test({ kind: "present", cell, negated });
  if (cell.aspect === "size")
    return test({ kind: "compare", left: term, is: negated ? "<=" : ">", right: { kind: "literal", value: 0 } });
  const means = cell.aspect === "value" ? meaning.truth(cell) : undefined;
  const plain = test({ kind: "truth", term, negated });
  if (means === undefined) return plain;
  return meaning.mayHoldNothing(cell) ? presentAnd(cell, plain, negated) : marked(cell, means, negated);
}

/** Builds the formula for a test of a value that implies that its cell is present, but does not follow from that. */
function presentAnd(cell: Cell, plain: Formula, negated: boolean): Formula {
  return { kind: negated ? "or" : "and", of: [test({ kind: "present", cell, negated }), plain] };
}

/** Builds the formula for a test that implies that a cell's mark is present or absent. */
function marked(cell: Cell, means: "present" | "absent", negated: boolean): Formula {
  const is = test({ kind: "present", cell, negated: (means === "absent") !== negated });
  if (means === "present" || cell.keys.length < 2) return is;
  // `entry?.isOpen` is also falsy while the entry is absent.
  const entry: Cell = { field: cell.field, keys: cell.keys.slice(0, -1), aspect: "has" };
  return { kind: negated ? "or" : "and", of: [test({ kind: "present", cell: entry, observed: cell, negated }), is] };
}

/** Normalises a comparison: state moves to the left, and existence checks become presence tests. */
function compare(given: Omit<Extract<AtomicFormula, { kind: "compare" }>, "kind">, meaning: CellMeaning): Formula {
  const { left, is, right } = given;
  if (!readsState(left) && readsState(right))
    return compare({ ...given, left: right, is: MIRRORED[is], right: left }, meaning);
  const plain = test({ kind: "compare", ...given });
  if (!isEquality(is)) return plain;
  if (right.kind === "literal" && typeof right.value === "boolean" && isTruthValue(left))
    return formulaOf(left, (is === "===") !== right.value, meaning);
  const [entry, inner, missing] = argumentsOf(left, "?:");
  // `entry?.state === "busy"` and `entry?.state !== undefined` hold only if the entry exists.
  const isOptionalChain = entry !== undefined && inner !== undefined && isUndefined(missing);
  if (isOptionalChain && right.kind === "literal") {
    const isNull = [missing, right].some((side) => side?.kind === "literal" && side.value === null);
    const ifMissing = (right.value === undefined) === (is === "===");
    const parts = [formulaOf(entry, ifMissing, meaning), compare({ ...given, left: inner }, meaning)];
    if (!isNull) return { kind: ifMissing ? "or" : "and", of: parts };
  }
  if (left.kind !== "read") return plain;
  if (left.cell.aspect !== "value" && isUndefined(right)) return { kind: is === "===" ? "or" : "and", of: [] };
  const isNotZero = is === "!==" && right.kind === "literal" && right.value === 0;
  if (left.cell.aspect === "size" && isNotZero) return test({ kind: "compare", left, is: ">", right });
  if (left.cell.aspect !== "value") return plain;
  if (right.kind === "literal" && right.value === undefined) {
    const [{ cell }, negated] = [left, is === "==="];
    if (writtenKey(cell.keys.at(-1) ?? right) !== undefined) return plain;
    return meaning.mayHoldNothing(cell) ? presentAnd(cell, plain, negated) : test({ kind: "present", cell, negated });
  }
  const means = meaning.equality(left.cell, right);
  return means === undefined ? plain : marked(left.cell, means, is === "!==");
}

function isEquality(is: Comparison | undefined): boolean {
  return is === "===" || is === "!==";
}

function isTruthValue(term: Term): boolean {
  if (term.kind === "read") return term.cell.aspect === "has";
  return (
    term.kind === "pure" &&
    (entryFor(COMPARISONS, term.op) !== undefined || isOneOf(term.op, ["!", "in", ".some", "Boolean"]))
  );
}

/** Returns the cell of a test that requires it to be present, or undefined for any other formula. */
export function presentCell(formula: Formula): Cell | undefined {
  if (formula.kind !== "test" || formula.test.kind !== "present") return undefined;
  return formula.test.negated ? undefined : formula.test.cell;
}

/** Returns the cell of an absence test, or undefined for any other formula. */
export function absentCell(formula: Formula): Cell | undefined {
  if (formula.kind !== "test" || formula.test.kind !== "present") return undefined;
  return formula.test.negated ? formula.test.cell : undefined;
}

export function isAbsenceOf(formula: Formula, cell: Cell): boolean {
  const absent = absentCell(formula);
  return absent !== undefined && isSameCell(absent, cell);
}

export function termsIn(formula: Formula): readonly Term[] {
  if (formula.kind !== "test") return formula.of.flatMap(termsIn);
  const { test: atom } = formula;
  switch (atom.kind) {
    case "present":
      return [{ kind: "read", cell: atom.cell }];
    case "compare":
      return [atom.left, atom.right];
    case "each":
      return [atom.over, ...termsIn(atom.of)];
    case "truth":
      return [atom.term];
  }
}

/** Returns a canonical string that is equal for equal formulas. See {@link nameTerm}. */
export function nameFormula(formula: Formula, bindings: readonly TermSubstitution[]): string {
  if (formula.kind !== "test") {
    const parts = formula.of.map((part) => nameFormula(part, bindings)).toSorted();
    return parts.length === 1 ? (parts[0] ?? "") : `${formula.kind}(${parts.join(",")})`;
  }
  const { test: atom } = formula;
  const name = (term: Term): string => nameTerm(term, bindings);
  switch (atom.kind) {
    case "present": {
      const cell: Cell = { ...atom.cell, aspect: "has" };
      return `${atom.negated ? "not " : ""}${name({ kind: "read", cell })}`;
    }
    case "compare": {
      // Message data may be missing or null. Then `!(n < 3)` differs from `n >= 3`, and `==` from `===`.
      const isOfMessage = [atom.left, atom.right].some((side) => !readsState(side) && !isFixed(side));
      const mayBeUnordered = atom.orMissing === true && ![atom.left, atom.right].every(isOrdered);
      const manner = mayBeUnordered || (isOfMessage && atom.loose === true) ? "~" : "";
      return `${name(atom.left)}${manner}${atom.is}${name(atom.right)}`;
    }
    case "each":
      return `${atom.quantifier}(${name(atom.over)},${nameFormula(atom.of, bindings)})`;
    case "truth":
      return `${atom.negated ? "not " : ""}${name(atom.term)}`;
  }
}

/**
 * Tests whether a term is state, a constant, or arithmetic on these. A missing cell is the concern of
 * `isMonotoneGuard`.
 */
function isOrdered(term: Term): boolean {
  if (term.kind === "literal") return !Number.isNaN(term.value);
  if (term.kind !== "pure") return term.kind === "read" || term.kind === "configuration";
  if (term.op === ".length" || term.op === "sum") return true;
  if (term.op === "?:") return term.args.slice(1).every(isOrdered);
  return isOneOf(term.op, ARITHMETIC) && term.args.every(isOrdered);
}

const ARITHMETIC: readonly SimpleOperator[] = [
  "+",
  "-",
  "*",
  "/",
  "??",
  "Math.max",
  "Math.min",
  "Math.floor",
  "Math.ceil",
];
