/**
 * Finds the values that the proofs of a plan compare. NaN is neither above, below nor equal to any number, so the
 * runtime must keep it out of them. It arrives in every other column. Take a plan whose proof relies on this sort:
 *
 *     @On() put(m: { id: string; score: number; weight: number }) { this.rows.set(m.id, m); }
 *     @Ask() top(m: {}) { return [...this.rows.values()].sort((a, b) => b.score - a.score || (a.id < b.id ? -1 : 1)); }
 *
 * `score` is listed, so the runtime refuses a `put` with NaN there: the sort would no longer have one result. `weight`
 * is not listed, because it is only stored and returned.
 */
import type { ValuePath } from "../../../decorators/schema.ts";
import type { Reliance } from "../../model/component.ts";
import { sortOf } from "../../model/comprehension.ts";
import type { HandlerBody } from "../../model/effect.ts";
import { isOneOf } from "../../model/operator.ts";
import { findStateField, writesTo, type Handler, type Protocol, type Role } from "../../model/protocol.ts";
import { termsWithin, type Term } from "../../model/term.ts";
import { termsOf } from "../footprints/inferFootprints.ts";
import { inferMessageFlow } from "../footprints/inferMessageFlow.ts";
import { shapeAt } from "../monotonicity/terms/locations.ts";
import { hasOnlyOwnWrites } from "../replication/partitionedState.ts";
import { asRead, dateOf, keyBeside, orderedTypeOf } from "../replication/totalOrder.ts";
import { COMPARISONS, findWritten, ITSELF, stepsOf, ValueTracer, type ValueSource } from "./traceValues.ts";

export interface ComparedValues {
  readonly columns: readonly ValueSource[];
  /** See `PlanRules.comparedState`. */
  readonly state: readonly { readonly role: string; readonly path: ValuePath }[];
}

export function findComparedValues(protocol: Protocol, reliance: Reliance): ComparedValues {
  const { onComparisonsOf, onSortsOf, onGrowthBy } = reliance;
  const tracer = new ValueTracer(protocol);
  const state: ComparedValues["state"][number][] = [];
  const relying = new Set([...onComparisonsOf, ...onSortsOf, ...onGrowthBy.map(({ role }) => role)]);
  for (const role of protocol.roles.filter(({ name }) => relying.has(name))) {
    for (const handler of role.handlers) {
      const { body } = handler;
      if (body === undefined) continue;
      const sorted = listSortColumns(role, body);
      const compared = onComparisonsOf.includes(role.name) ? listOperands(body) : [];
      for (const term of [...sorted, ...compared]) tracer.trace(handler, term, ITSELF);
      for (const column of onGrowthBy)
        if (column.role === role.name && column.handler === handler.name)
          tracer.trace(handler, { kind: "payload", path: column.path }, ITSELF);
      const neverNaN = [
        ...sorted.filter((column) => isOrderedNumber(role, column)),
        ...compared.filter((operand) => holdsOnlyColumns(role, operand)),
      ];
      for (const term of neverNaN) state.push(...locateDurable(role, term));
    }
  }
  // A client hears of its NaN before anything has happened. Between two servers, a relay may still filter it out.
  const isChecked = ({ handler }: ValueSource): boolean =>
    relying.has(handler.role) || !isSentByServer(protocol, handler);
  return { columns: tracer.sources.filter(isChecked), state };
}

function isSentByServer(protocol: Protocol, { role, name }: Handler): boolean {
  const { edges } = inferMessageFlow(protocol);
  return edges.some(({ from, to }) => from.kind === "send" && to.role === role && to.handler === name);
}

function listTerms({ effects, throws, sequence }: HandlerBody): readonly Term[] {
  const ofThrows = throws.flatMap(({ guard = [], causes = [] }) => [...guard.map(({ term }) => term), ...causes]);
  const roots = new Set([...effects.flatMap(termsOf), ...ofThrows]);
  if (sequence?.reply !== undefined) roots.add(sequence.reply.value);
  return [...new Set([...roots].flatMap((root) => termsWithin(root)))];
}

/** Lists the conditions of a handler, and the operands of its comparisons, maxima and minima. */
function listOperands(body: HandlerBody): readonly Term[] {
  const guards = [...body.effects, ...body.throws].flatMap(({ guard }) => guard ?? []);
  const conditions = guards.filter(({ ofLoop }) => ofLoop !== true).map(({ term }) => term);
  const maxima = body.effects.flatMap((effect) =>
    effect.kind === "write" && effect.operation === "max" ? (effect.value ?? []) : [],
  );
  const operands = listTerms(body).flatMap((term): readonly Term[] => {
    if (term.kind !== "pure") return [];
    if (COMPARISONS.has(term.op) || term.op === "Math.max" || term.op === "Math.min") return term.args;
    if (term.op === "?:") return term.args.slice(0, 1);
    const comparison = sortOf(term)?.comparison;
    return comparison === undefined ? [] : [comparison];
  });
  return [...conditions, ...maxima, ...operands];
}

/** Lists the keys and the values of entries by which a handler sorts a whole field. */
function listSortColumns(role: Role, body: HandlerBody): readonly Term[] {
  const toOperands = (term: Term): readonly Term[] =>
    term.kind === "pure" && asRead(role, term) === term && dateOf(term) === undefined ? term.args : [];
  const operands = listTerms(body)
    .flatMap((term) => sortOf(term)?.comparison ?? [])
    .flatMap((comparison) => termsWithin(comparison, toOperands))
    .map((operand) => asRead(role, operand));
  return operands.filter(isOfWholeField).flatMap((column) => {
    // `sortOrder` may take the type of a column that identifies its entry from the key.
    const mayStandForKey = orderedTypeOf(everyField(role), column) === undefined;
    return mayStandForKey ? [column, keyBeside(column)] : [column];
  });
}

function isOfWholeField(column: Term): boolean {
  const key = keyBeside(dateOf(column) ?? column);
  return key.kind === "element" && key.of.kind === "read" && key.of.cell.keys.length === 0;
}

function everyField(role: Role): Parameters<typeof orderedTypeOf>[0] {
  return { role, fields: new Set(role.fields.map(({ name }) => name)) };
}

function isOrderedNumber(role: Role, column: Term): boolean {
  return orderedTypeOf(everyField(role), column) === "number";
}

/**
 * Tests for a stored number that handlers only copy from messages. No proof relies on a computed one, and a node that has
 * stored NaN there must start again.
 */
function holdsOnlyColumns(role: Role, operand: Term): boolean {
  if (operand.kind !== "read" || operand.gives !== "number" || operand.cell.aspect !== "value") return false;
  const { cell } = operand;
  if (!hasOnlyOwnWrites(shapeAt(role, cell))) return false;
  const writes = role.handlers.flatMap((handler) => writesTo(handler, cell.field));
  const initial = findStateField(role, cell.field)?.initial;
  const part = { path: stepsOf(cell), isDeep: false };
  const copies = writes.every(
    (write) => write.operation !== "increment" && findWritten(write, part).every(([value]) => isCopied(value)),
  );
  return copies && initial !== undefined && isCopied(initial);
}

function isCopied(value: Term): boolean {
  return termsWithin(value).every((term) => {
    if (term.kind === "literal") return !Number.isNaN(term.value);
    if (term.kind === "pure") return term.args.length === 0 && isOneOf(term.op, ["array", "map", "set", "record"]);
    return term.kind === "payload" || term.kind === "record" || term.kind === "sender";
  });
}

function locateDurable(role: Role, column: Term): ComparedValues["state"] {
  const read = column.kind === "element" ? column.of : (dateOf(column) ?? column);
  if (read.kind !== "read" || findStateField(role, read.cell.field)?.durable !== true) return [];
  const steps = column.kind === "element" ? [{ each: "key" } as const] : stepsOf(read.cell);
  return [{ role: role.name, path: [...read.cell.field.split("."), ...steps] }];
}
