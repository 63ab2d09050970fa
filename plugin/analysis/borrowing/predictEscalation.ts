/**
 * Decides whether a sender can tell from its message that the handler will not escalate, which means start again under
 * a loan. Such a message needs no fence to keep its place among the sender's others.
 *
 * Predictable, because `promised` only grows, so a ballot that it has reached stays harmless:
 *
 *     @On() vote(m: { id: string; ballot: number }) {
 *       if (m.ballot > this.promised) this.promised = m.ballot;
 *       this.rows.set(m.id, this.promised);
 *     }
 *
 * No longer predictable if the role also has this handler, because the field may fall:
 *
 *     @On() reset() { this.promised = 0; }
 *
 * The prediction is a *level*, which the senders compute from the payload:
 *
 * | the guard of the writes that escalate   | level                                  | field      |
 * | --------------------------------------- | -------------------------------------- | ---------- |
 * | `m.raises`                              | `m.raises ? Infinity : -Infinity`      |            |
 * | `m.ballot > this.promised`              | `m.ballot`                             | `promised` |
 * | `m.ballot >= this.promised`, to assign  | `m.ballot === 0 ? Infinity : m.ballot` | `promised` |
 *
 * Claim. A message does not escalate if its level is -Infinity, or is finite and no greater than a value that the field
 * has had on its partition. runtime/parts/coordination/barriers/levels.ts has the senders' half of the argument.
 *
 * Precondition. The handler's guards are exact, and each of its non-local accesses is a write. Each such write has a
 * test of the payload as its innermost condition, or needs one numeric column to exceed one field. Every write to that
 * field, in any handler, adds a constant that is not negative, takes a maximum with a numeric column, or assigns such a
 * column if it is no smaller. The runtime excludes NaN from those columns: `if (b <= this.p) return; this.p = b` would
 * store it, and then any smaller number.
 *
 * Argument. Only a non-local access escalates, and a guard is necessary for its write. Consider the first non-local
 * write of an activation. The field is still unchanged, so a level at or below it falsifies the guard, or makes the
 * write store the value that is there, which the ownership check permits. Only 0 and -0 are equal and yet different
 * values. The field never falls, because each write stores at least a value that the same activation has read from it.
 *
 * A partition tells a sender whether the field has reached the level of a message that it has handled. That must not
 * let a client probe a field behind `if (!this.members.has(from.id)) return`, so some write must have no condition
 * other than the comparison and tests of the payload. The sender then learns only whether its own message escalates.
 */
import type { ComparedColumn, EscalationPrediction } from "../../model/component.ts";
import type { Condition, WriteEffect } from "../../model/effect.ts";
import { sequentially } from "../../model/exact.ts";
import { distinct } from "../../model/lists.ts";
import { entryFor, isOneOf, type OperatorTable } from "../../model/operator.ts";
import { findColumn, shapeOf, writesTo, type Handler, type Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { argumentsOf, literal, pure, sameTerm, type Term } from "../../model/term.ts";
import { inferFootprint, type StateAccess } from "../footprints/inferFootprints.ts";
import { isAlwaysOfType } from "../monotonicity/terms/payloadPaths.ts";
import { hasOnlyOwnWrites } from "../replication/partitionedState.ts";

type Unpredictable = Extract<EscalationPrediction, { readonly kind: "unpredictable" }>;
type ColumnTerm = Extract<Term, { readonly kind: "payload" }>;

/** The position of a column relative to a field. */
type Position = "below" | "equal" | "above";

/** A column and a field, and the positions for which a condition holds. */
interface Comparison {
  readonly column: ColumnTerm;
  readonly field: string;
  readonly admits: readonly Position[];
}

/** A write that changes nothing unless a column exceeds a field. */
interface Threshold {
  readonly column: ColumnTerm;
  readonly field: string;
  /** The write also happens when the two are equal. */
  readonly admitsEqual: boolean;
  /** The conditions on the payload. */
  readonly tests: readonly Term[];
  /** The write has no other conditions than those and the comparison. */
  readonly isExact: boolean;
  readonly span: Span;
}

/** @param replicas The fields of which every partition has a copy. */
export function predictEscalation(
  role: Role,
  handler: Handler,
  nonLocal: readonly StateAccess[],
  replicas: ReadonlySet<string>,
): EscalationPrediction {
  const exact = sequentially(handler);
  if ("why" in exact) return unpredictable("the compiler does not know the conditions around this", exact.span);
  const alternatives: Term[] = [];
  const thresholds: Threshold[] = [];
  for (const { cell, span } of nonLocal) {
    const write = writesTo(handler, cell.field).find((effect) => effect.cell === cell);
    if (write === undefined) return unpredictable("this may read the state of other partitions", span);
    const threshold = thresholdOf(handler, write, replicas);
    const innermost = conditionsOf(write).at(-1);
    if (threshold !== undefined) thresholds.push(threshold);
    else if (innermost !== undefined && isPayloadTest(handler, innermost))
      alternatives.push(joined("&&", payloadTestsOf(handler, write)));
    else return unpredictable("a sender cannot tell whether this runs", span);
  }
  const prediction = thresholds.length === 0 ? NO_THRESHOLD : combineThresholds(role, thresholds);
  if (prediction.kind === "unpredictable" || alternatives.length === 0) return prediction;
  const escalates = joined("||", distinct(alternatives, sameTerm));
  return { ...prediction, level: pure("?:", escalates, literal(Infinity), prediction.level) };
}

const NO_THRESHOLD: EscalationPrediction = { kind: "level", level: literal(-Infinity), compared: [] };

function unpredictable(why: string, span: Span): Unpredictable {
  return { kind: "unpredictable", why, span };
}

/** Takes the level of the write that happens whenever any of the others does. */
function combineThresholds(role: Role, thresholds: readonly Threshold[]): EscalationPrediction {
  const covers = (wide: Threshold, other: Threshold): boolean =>
    wide.field === other.field &&
    sameTerm(wide.column, other.column) &&
    wide.tests.every((test) => other.tests.some((own) => sameTerm(own, test)));
  const widest = thresholds.find((wide) => wide.isExact && thresholds.every((other) => covers(wide, other)));
  if (widest === undefined) {
    const { span } = thresholds.at(-1) as Threshold;
    return unpredictable("this depends on more than one comparison with the state", span);
  }
  const { column, field, tests } = widest;
  const compared = proveGrowth(role, field);
  if ("why" in compared) return compared;
  let level: Term = column;
  if (thresholds.some(({ admitsEqual }) => admitsEqual))
    level = pure("?:", pure("===", column, literal(0)), literal(Infinity), level);
  if (tests.length > 0) level = pure("?:", joined("&&", tests), level, literal(-Infinity));
  return { kind: "level", level, field, compared };
}

function thresholdOf(handler: Handler, write: WriteEffect, replicas: ReadonlySet<string>): Threshold | undefined {
  const conditions = conditionsOf(write);
  const comparisons = conditions.flatMap((condition) => comparisonOf(handler, condition) ?? []);
  const tests = payloadTestsOf(handler, write);
  const maximum = maximumOf(handler, write);
  const candidates = maximum === undefined ? comparisons : [...comparisons, maximum];
  for (const { column, field } of candidates.filter((candidate) => replicas.has(candidate.field))) {
    const isSamePair = (other: Comparison): boolean => other.field === field && sameTerm(other.column, column);
    const admits = (position: Position): boolean =>
      candidates.filter(isSamePair).every((other) => other.admits.includes(position));
    const storesColumn = maximum === undefined ? assigns(write, field, column) : isSamePair(maximum);
    const admitsEqual = admits("equal");
    if (admits("below") || !admits("above")) continue;
    if (admitsEqual && !storesColumn) continue;
    const isExact = tests.length + comparisons.filter(isSamePair).length === conditions.length;
    return { column, field, admitsEqual, tests, isExact, span: write.span };
  }
  return undefined;
}

/** Returns the columns from which a field takes its values, or the write that may lower it. */
function proveGrowth(role: Role, field: string): readonly ComparedColumn[] | Unpredictable {
  const why = `this may lower \`${field}\`, so a message that is harmless now may escalate later`;
  const shape = shapeOf(role, field);
  const isNumber = shape?.kind === "scalar" && shape.gives === "number" && shape.optional !== true;
  const compared: ComparedColumn[] = [];
  for (const handler of role.handlers) {
    const [opaque] = inferFootprint(role, handler).opaque;
    if (opaque !== undefined) return unpredictable(why, opaque.span);
    for (const write of writesTo(handler, field)) {
      if (!isNumber || !hasOnlyOwnWrites(shape))
        return unpredictable(`\`${field}\` is not always a number`, write.span);
      // After an `await`, the value that was read may be that of an earlier activation.
      if ("why" in sequentially(handler)) return unpredictable(why, write.span);
      if (addsConstant(write)) continue;
      const raising = maximumOf(handler, write) ?? findGuardOfAssignment(handler, write);
      if (raising === undefined) return unpredictable(why, write.span);
      compared.push({ role: role.name, handler: handler.name, path: raising.column.path });
    }
  }
  return compared;
}

/** Recognises `this.p++`, `this.p += 2` and `this.p = this.p + 2`. */
function addsConstant({ operation, cell, value }: WriteEffect): boolean {
  const isStep = (term: Term | undefined): boolean => {
    const step = term?.kind === "literal" ? term.value : undefined;
    return typeof step === "number" && Number.isFinite(step) && step >= 0;
  };
  if (operation === "increment") return isStep(value);
  const operands = operation === "set" ? argumentsOf(value, "+") : [];
  return operands.length === 2 && operands.some(isStep) && operands.some((term) => fieldIn(term) === cell.field);
}

/** Recognises `this.p = Math.max(this.p, m.b)`, which acts like `if (m.b >= this.p) this.p = m.b`. */
function maximumOf(handler: Handler, { operation, cell, value }: WriteEffect): Comparison | undefined {
  const operands = operation === "set" && cell.keys.length === 0 ? argumentsOf(value, "Math.max") : [];
  const column = operands.find((term) => isNumericColumn(handler, term));
  const readsField = operands.some((term) => fieldIn(term) === cell.field);
  if (operands.length !== 2 || column?.kind !== "payload" || !readsField) return undefined;
  return { column, field: cell.field, admits: ["equal", "above"] };
}

/** Finds the comparison in `if (m.b >= this.p) this.p = m.b`. */
function findGuardOfAssignment(handler: Handler, write: WriteEffect): Comparison | undefined {
  return conditionsOf(write)
    .flatMap((condition) => comparisonOf(handler, condition) ?? [])
    .find(({ column, field, admits }) => assigns(write, field, column) && !admits.includes("below"));
}

function assigns({ operation, cell, value }: WriteEffect, field: string, column: Term): boolean {
  const replacesField = operation === "set" && cell.field === field && cell.keys.length === 0;
  return replacesField && value !== undefined && sameTerm(value, column);
}

const POSITIONS: readonly Position[] = ["below", "equal", "above"];
const MIRRORED = { below: "above", equal: "equal", above: "below" } as const;
/** The positions of the left operand for which an operator holds. */
const COMPARISONS: OperatorTable<readonly Position[]> = {
  "<": ["below"],
  "<=": ["below", "equal"],
  ">": ["above"],
  ">=": ["equal", "above"],
  "===": ["equal"],
  "!==": ["below", "above"],
};

function comparisonOf(handler: Handler, { term, negated, ofLoop }: Condition): Comparison | undefined {
  if (term.kind !== "pure" || ofLoop === true) return undefined;
  const positions = entryFor(COMPARISONS, term.op);
  const column = term.args.find((operand) => isNumericColumn(handler, operand));
  const field = term.args.map(fieldIn).find((name) => name !== undefined);
  if (positions === undefined || column?.kind !== "payload" || field === undefined) return undefined;
  const holds = column === term.args[0] ? positions : positions.map((position) => MIRRORED[position]);
  return { column, field, admits: POSITIONS.filter((position) => holds.includes(position) !== negated) };
}

function isNumericColumn({ payload }: Handler, term: Term): boolean {
  return term.kind === "payload" && term.path.length > 0 && isAlwaysOfType(payload?.columns ?? [], term, "number");
}

/** Returns the field whose value a term is. */
function fieldIn(term: Term): string | undefined {
  const isWhole = term.kind === "read" && term.cell.keys.length === 0 && term.cell.aspect === "value";
  return isWhole ? term.cell.field : undefined;
}

/** Lists the conjuncts of a guard, outermost first. */
function conditionsOf({ guard }: WriteEffect): readonly Condition[] {
  const split = (condition: Condition): readonly Condition[] => {
    const { term, negated, ofLoop } = condition;
    if (ofLoop === true) return [condition];
    const [operand] = argumentsOf(term, "!");
    if (operand !== undefined) return split({ ...condition, term: operand, negated: !negated });
    const conjuncts = argumentsOf(term, negated ? "||" : "&&");
    return conjuncts.length === 0 ? [condition] : conjuncts.flatMap((part) => split({ ...condition, term: part }));
  };
  return guard.flatMap(split);
}

function payloadTestsOf(handler: Handler, write: WriteEffect): readonly Term[] {
  return conditionsOf(write)
    .filter((condition) => isPayloadTest(handler, condition))
    .map(({ term, negated }) => (negated ? pure("!", term) : term));
}

/** Tests for a condition that combines comparisons of primitive columns and literals. It cannot throw. */
function isPayloadTest(handler: Handler, { term, ofLoop }: Condition): boolean {
  const isColumn = (part: Term): boolean =>
    part.kind === "payload" && part.path.length > 0 && findColumn(handler, part.path)?.gives !== undefined;
  const isConstant = (part: Term): boolean =>
    part.kind === "literal" && (part.value === null || typeof part.value !== "object");
  const isOrdered = (part: Term): boolean =>
    part.kind === "literal" && ["number", "string"].includes(typeof part.value);
  const isRemainder = (part: Term): boolean => {
    const [dividend, divisor] = argumentsOf(part, "%");
    const isByNumber = divisor?.kind === "literal" && typeof divisor.value === "number";
    return isByNumber && dividend !== undefined && isNumericColumn(handler, dividend);
  };
  const isVariable = (part: Term): boolean => isColumn(part) || isRemainder(part);
  const isTest = (part: Term): boolean => {
    if (part.kind !== "pure" || isRemainder(part)) return isVariable(part);
    const { op, args } = part;
    if (isOneOf(op, ["!", "&&", "||"])) return args.every(isTest);
    if (!args.some(isVariable)) return false;
    if (isOneOf(op, ["===", "!==", "==", "!="])) return args.every((arg) => isVariable(arg) || isConstant(arg));
    return isOneOf(op, ["<", "<=", ">", ">="]) && args.every((arg) => isVariable(arg) || isOrdered(arg));
  };
  return ofLoop !== true && isTest(term);
}

function joined(operator: "&&" | "||", terms: readonly Term[]): Term {
  return terms.reduce((left, right) => pure(operator, left, right));
}
