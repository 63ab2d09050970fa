/**
 * Recognises a second index, such as `bySession[session][name]` in a component that is partitioned by `name`. Each
 * partition indexes its own keys, so it may lack a *group*, here the set of one session, that the original has. No
 * handler may therefore tell a missing group from an empty one.
 *
 * Accepted, because the handler creates the group if it is missing, and then adds its own name:
 *
 *     @On() join(m: { name: string; session: string }) {
 *       this.rows.set(m.name, 1);
 *       if (!this.bySession.has(m.session)) this.bySession.set(m.session, new Set());
 *       this.bySession.get(m.session)!.add(m.name);
 *     }
 *
 * With this handler, `bySession` is no second index, because the answer shows whether a group exists:
 *
 *     @Ask() isKnown(m: { session: string }): boolean { return this.bySession.has(m.session); }
 */
import { comprehensionOf, isSingle, loopOf, sortOf, tupleOf } from "../../model/comprehension.ts";
import type { Condition, Effect, HandlerBody, WriteEffect } from "../../model/effect.ts";
import { sequentially } from "../../model/exact.ts";
import type { Operator } from "../../model/operator.ts";
import { findStateField, shapeOf, writesTo, type Handler, type Role } from "../../model/protocol.ts";
import {
  argumentsOf,
  cellsRead,
  literal,
  mapSubterms,
  memoise,
  sameTerm,
  subterms,
  type Cell,
  type Term,
} from "../../model/term.ts";
import { inferFootprint, termsOf } from "../footprints/inferFootprints.ts";

export function hasGroups(role: Role, field: string): boolean {
  const shape = shapeOf(role, field);
  const isNested = shape?.kind === "map" && (shape.value.kind === "set" || shape.value.kind === "map");
  return isNested && findStateField(role, field)?.copying?.hasAliases === false;
}

/**
 * Tests whether a handler acts alike on a missing and on an empty group.
 *
 * @param route Requires also that the handler uses no other member of the group than this routing key.
 */
export function usesAsIndex(role: Role, handler: Handler, field: string, route: Term | undefined): boolean {
  const accesses = inferFootprint(role, handler).accesses.filter(({ cell }) => cell.field === field);
  if (accesses.every(({ write }) => route === undefined && (write === "clear" || write === "delete"))) return true;
  const exact = sequentially(handler);
  const group = accesses[0]?.cell.keys[0];
  if ("why" in exact || exact.body === undefined || group === undefined) return false;
  const { body } = exact;
  if (!accesses.every(({ cell: { keys } }) => keys[0] !== undefined && isSame(keys[0], group))) return false;
  const writes = writesTo(handler, field);
  // One evaluation below cannot describe a group that is removed and then filled, or filled by an earlier iteration.
  const fills = writes.filter(({ operation }) => operation !== "delete" && operation !== "clear");
  if (fills.some(({ iterations = [] }) => iterations.length > 0 || fills.length < writes.length)) return false;
  const outcome = (isPresent: boolean): Term => outcomeOf(body, field, supposing(body, field, fills, isPresent));
  return (route === undefined || staysWithMember(body, field, writes, route)) && isSame(outcome(true), outcome(false));
}

function staysWithMember(body: HandlerBody, field: string, writes: readonly WriteEffect[], route: Term): boolean {
  const isMember = (key: Term | undefined): boolean => key !== undefined && sameTerm(key, route);
  const isLocal = ({ field: name, keys, aspect }: Cell): boolean => {
    const fetchesGroup = keys.length === 1 && (aspect === "has" || aspect === "value");
    return name !== field || isMember(keys[1]) || fetchesGroup;
  };
  const prunings = writes.filter(
    ({ operation, cell, guard }) =>
      operation === "delete" && cell.keys.length === 1 && guard.some((test) => findsEmpty(test, field)),
  );
  const inPresent = supposing(body, field, [], true, false);
  const keepsGroup = ({ guard, value }: WriteEffect): boolean =>
    conditionsOf(guard, inPresent) === undefined || (value !== undefined && inPresent(value) === GROUP);
  const { value: reply, rejectionReads = [] } = body.sequence?.reply ?? {};
  const observed = [
    ...body.effects.filter((effect) => !prunings.some((pruning) => pruning === effect)).flatMap(termsOf),
    ...(reply ? [reply] : []),
    ...body.throws.flatMap(({ guard = [], causes = [] }) => [...guard.map(({ term }) => term), ...causes]),
  ];
  return (
    [...observed.flatMap(cellsRead), ...rejectionReads.map(({ cell }) => cell)].every(isLocal) &&
    writes.every((write) => isMember(write.cell.keys[1]) || prunings.includes(write) || keepsGroup(write))
  );
}

/** Recognises `group.size === 0`, `!group.size` and `group?.size === 0`. */
function findsEmpty({ term, negated }: Pick<Condition, "term" | "negated">, field: string): boolean {
  const isSize = (value: Term | undefined): boolean => {
    if (value?.kind === "read") {
      const { cell } = value;
      return cell.field === field && cell.keys.length === 1 && cell.aspect === "size";
    }
    // `group?.size` is a choice between the size and undefined.
    const [, ifPresent, ifMissing] = argumentsOf(value, "?:");
    const isOptionalAccess = ifMissing?.kind === "literal" && ifMissing.value === undefined;
    return isOptionalAccess && !negated && isSize(ifPresent);
  };
  if (negated) return isSize(term);
  if (term.kind !== "pure") return false;
  if (term.op === "&&") return term.args.some((conjunct) => findsEmpty({ term: conjunct, negated }, field));
  const [size, zero] = term.args;
  const isZero = zero?.kind === "literal" && zero.value === 0;
  return term.op === "===" && isSize(size) && isZero;
}

type Evaluate = (term: Term) => Term;

const apply = (op: Operator, args: readonly Term[]): Term => ({ kind: "pure", op, args, injective: false });
const GROUP = apply("the group", []);
const NO_MEMBERS = apply("the members of the empty group", []);

/** Describes all that a handler does. The creation of a group counts as the insertion of its members. */
function outcomeOf({ effects, throws, sequence }: HandlerBody, field: string, evaluate: Evaluate): Term {
  const when = (guard: readonly Condition[], actions: readonly Term[]): readonly Term[] => {
    const conditions = conditionsOf(guard, evaluate);
    return conditions === undefined ? [] : actions.map((action) => apply("when", [action, ...conditions]));
  };
  const actionsOf = (effect: Effect): readonly Term[] => {
    const operands = termsOf({ ...effect, guard: [] }).map(evaluate);
    const itself = [apply({ kind: "effect", id: effect.id }, operands)];
    if (effect.kind !== "write" || effect.cell.field !== field) return itself;
    const [, stored] = operands;
    if (effect.operation === "delete" || effect.operation === "clear" || stored === GROUP) return [];
    if (effect.cell.keys.length === 2) return [apply("insert", operands.slice(1))];
    const items = effect.cell.keys.length === 1 ? stored && comprehensionOf(stored)?.items : undefined;
    if (items?.every(isSingle) !== true) return itself;
    return items.map(({ element }) => apply("insert", tupleOf(element) ?? [element]));
  };
  const failures = throws.flatMap(({ guard = [], causes = [], unless }, i) =>
    unless !== undefined && evaluate(unless) === GROUP
      ? []
      : when(guard, [apply({ kind: "throw", id: i }, [...causes, ...(unless ? [unless] : [])].map(evaluate))]),
  );
  const { value = literal(undefined), rejectionReads = [] } = sequence?.reply ?? {};
  const revealed = failures.length === 0 ? [] : rejectionReads.map(({ cell }) => evaluate({ kind: "read", cell }));
  const actions = effects.flatMap((effect) => when(effect.guard, actionsOf(effect)));
  return apply("outcome", [...actions, ...failures, ...revealed, evaluate(value)]);
}

/** Returns the conditions that remain open, or undefined if the guard fails. */
function conditionsOf(guard: readonly Condition[], evaluate: Evaluate): readonly Term[] | undefined {
  const tests = guard.map(({ term, negated }) => (negated ? fold(apply("!", [evaluate(term)])) : evaluate(term)));
  if (tests.some((test) => test === NO_MEMBERS || truthOf(test) === false)) return undefined;
  return tests.filter((test) => truthOf(test) === undefined);
}

/** Returns a function that simplifies terms for an activation that begins with the group present or missing. */
function supposing(
  { reads }: HandlerBody,
  field: string,
  fills: readonly WriteEffect[],
  isPresent: boolean,
  isEmpty = true,
): Evaluate {
  const evaluate = memoise((term): Term => {
    if (term.kind !== "read" || term.cell.field !== field) return fold(mapSubterms(term, evaluate));
    const { keys, aspect } = term.cell;
    const { after = Infinity } = reads.find(({ cell }) => cell === term.cell) ?? {};
    const earlier = fills.filter(({ id }) => id < after);
    if (keys.length === 1 && (aspect === "has" || aspect === "value")) {
      if (!isPresent && earlier.length > 0) return apply("a group that may be new", []);
      if (aspect === "has") return literal(isPresent);
      return isPresent ? GROUP : literal(undefined);
    }
    if (!isEmpty || earlier.length > 0 || keys.length > 2) return term;
    if (keys.length === 2) return literal(aspect === "has" ? false : undefined);
    return aspect === "size" ? literal(0) : NO_MEMBERS;
  });
  return evaluate;
}

function truthOf(term: Term): boolean | undefined {
  if (term.kind === "literal" && typeof term.value !== "object") return Boolean(term.value);
  return term === GROUP ? true : undefined;
}

/** Applies an operator whose deciding operands are known. */
function fold(term: Term): Term {
  if (term.kind !== "pure") return term;
  if (comprehensionOf(term) !== undefined) return { ...term, args: term.args.flatMap(foldItem) };
  const [first = term, second = term, third = term] = term.args;
  if (sortOf(term) !== undefined && comprehensionOf(first)?.items.length === 0) return first;
  const truth = truthOf(first);
  if (truth === undefined) return term;
  switch (term.op) {
    case "!":
      return literal(!truth);
    case "?:":
      return truth ? second : third;
    case "&&":
      return truth ? second : first;
    case "||":
      return truth ? first : second;
    case "??":
      return sameTerm(first, literal(undefined)) ? second : first;
    case "===":
    case "!==": {
      const valueOf = (operand: Term): unknown => (operand.kind === "literal" ? operand.value : operand);
      const isEqual = valueOf(first) === valueOf(second);
      return truthOf(second) === undefined ? term : literal(isEqual === (term.op === "==="));
    }
    default:
      return term;
  }
}

function foldItem(item: Term): readonly Term[] {
  if (item.kind !== "pure" || item.op !== "when") return [item];
  const [element = item, ...tests] = item.args;
  if (tests.some((test) => truthOf(test) === false || loopOf(test)?.of === NO_MEMBERS)) return [];
  return [apply("when", [element, ...tests.filter((test) => truthOf(test) === undefined)])];
}

/** Compares two evaluations of one activation, in which a read or an opaque term equals itself. */
function isSame(a: Term, b: Term): boolean {
  if (a === b) return true;
  if (a.kind === "read") return b.kind === "read" && a.cell === b.cell;
  const shellOf = (term: Term): Term => mapSubterms(term, () => GROUP);
  const parts = subterms(b);
  return sameTerm(shellOf(a), shellOf(b)) && subterms(a).every((part, i) => isSame(part, parts[i] ?? b));
}
