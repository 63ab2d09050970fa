/**
 * Finds the numbers that keyed handlers only add to, raise or lower, so that each partition can keep a share.
 *
 * Each partition can count its own `hits`, because the keyed handler never looks at the total:
 *
 *     @On() put(m: { id: string }) { this.seen.add(m.id); this.hits++; }
 *     @Ask() stats(): number { return this.hits; }
 *
 * Refused, because the handler stores the total, which no share tells it:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, ++this.hits); }
 */
import type { Merge, Merges } from "../../model/component.ts";
import type { Effect, HandlerBody, WriteEffect } from "../../model/effect.ts";
import { sequentially } from "../../model/exact.ts";
import { findStateField, shapeOf, writesTo, type Handler, type Role, type Shape } from "../../model/protocol.ts";
import { argumentsOf, cellsRead, writtenKey, type Cell, type Term } from "../../model/term.ts";
import { isCount, isSmallInteger } from "../replication/integers.ts";
import { hasOnlyOwnWrites } from "../replication/partitionedState.ts";

/**
 * Returns the one way in which these handlers update a number, or each number in a record such as `stats`, by its path.
 * Returns undefined if they may observe one.
 */
export function findMerges(role: Role, field: string, keyed: readonly Handler[]): Merges | undefined {
  const shape = fixedRecordOf(role, field) ?? shapeOf(role, field);
  const initial = findStateField(role, field)?.initial;
  if (keyed.some(({ body }) => body === undefined || observes(body, field))) return undefined;
  const updates = role.handlers.flatMap((handler) =>
    writesTo(handler, field).map((write) => ({
      write,
      as: updateOf(handler, write),
      isKeyed: keyed.includes(handler),
    })),
  );
  if (shape?.kind !== "record" || initial?.kind !== "record") {
    const merge = mergeOf(shape, initial, updates);
    return merge && { [field]: merge };
  }
  const isDeclared = (name: string | undefined): boolean => name !== undefined && Object.hasOwn(shape.fields, name);
  const written = updates.flatMap(({ write }) => namesOf(write.cell.keys[0]));
  if (shape.lattice !== undefined || !written.every(isDeclared)) return undefined;
  const merges = Object.entries(shape.fields).flatMap(([name, part]) => {
    const own = updates.filter(({ write }) => namesOf(write.cell.keys[0]).includes(name));
    const merge = name.includes(".") ? undefined : mergeOf(part, initial.fields[name], own);
    return merge === undefined ? [] : [[`${field}.${name}`, merge] as const];
  });
  return merges.length === Object.keys(shape.fields).length ? Object.fromEntries(merges) : undefined;
}

/** `this.stats[state]++` gives a record the shape of a map. The caller must check that no write adds a property. */
function fixedRecordOf(role: Role, field: string): Shape | undefined {
  const shape = shapeOf(role, field);
  const { initial, copying } = findStateField(role, field) ?? {};
  const isDictionary = shape?.kind === "map" && shape.lattice === undefined && copying?.isMapOrSet === false;
  const writes = role.handlers.flatMap((handler) => writesTo(handler, field));
  const keepsNames = writes.every(({ operation }) => operation === "set" || operation === "increment");
  if (!isDictionary || !keepsNames || initial?.kind !== "record") return undefined;
  return { kind: "record", fields: Object.fromEntries(Object.keys(initial.fields).map((name) => [name, shape.value])) };
}

interface Update {
  readonly write: WriteEffect;
  readonly as: ReturnType<typeof updateOf>;
  readonly isKeyed: boolean;
}

/** Lists the properties that a key such as `ok ? "committed" : "aborted"` may name. Undefined stands for any. */
function namesOf(key: Term | undefined): readonly (string | undefined)[] {
  return key?.kind === "pure" && key.op === "?:" ? key.args.slice(1).flatMap(namesOf) : [key && writtenKey(key)];
}

function isSameNumber({ field, keys: [key] }: Cell, other: Cell): boolean {
  const [name, otherKey] = [key && writtenKey(key), other.keys[0]];
  return field === other.field && (name === undefined ? key === otherKey : name === (otherKey && writtenKey(otherKey)));
}

function mergeOf(shape: Shape | undefined, initial: Term | undefined, updates: readonly Update[]): Merge | undefined {
  const isNumber = shape?.kind === "scalar" && shape.gives === "number" && shape.optional !== true;
  if (!isNumber || !hasOnlyOwnWrites(shape)) return undefined;
  const [update, ...others] = new Set(updates.filter(({ isKeyed }) => isKeyed).map(({ as }) => as));
  if (others.length > 0) return undefined;
  const resets = updates.filter(({ as }) => as !== update);
  const startsAt = (test: (value: number) => boolean): boolean =>
    isNumberLiteral(initial, test) &&
    resets.every(({ write }) => write.operation === "set" && isNumberLiteral(write.value, test));
  // Sums of fractions depend on their order: (0.1 + 0.2) + 0.3 is not 0.1 + (0.2 + 0.3).
  if (update === "sum") return startsAt(isSmallInteger) ? "sum" : undefined;
  // From below zero, `if (x > this.high)` keeps the first of 0 and -0.
  if (update === "if greater") return startsAt((value) => value > 0 || Object.is(value, 0)) ? "max" : undefined;
  return update;
}

/** Tests for a read other than the only one in a statement that does nothing but write the field once. */
function observes({ reads, effects, updates = [] }: HandlerBody, field: string): boolean {
  const consumed = updates.flatMap((statement) => {
    const [write, second] = effects.filter(({ id }) => statement.writes.includes(id));
    const [read, again] = statement.reads.filter(({ cell }) => cell.field === field);
    const isUpdate = write?.kind === "write" && write.operation === "set" && write.cell.field === field;
    const isFresh = read?.iterations?.length === write?.iterations?.length;
    const accessesOnce = second === undefined && again === undefined;
    return isUpdate && isFresh && accessesOnce ? (read ?? []) : [];
  });
  // `this.n += (await ok) ? 1 : 0` lists no read, but keeps the old value while it waits.
  const isSplit = (effect: Effect): boolean =>
    effect.kind === "write" && effect.cell.field === field && !updates.some(({ writes }) => writes.includes(effect.id));
  return effects.some(isSplit) || reads.some((read) => read.cell.field === field && !consumed.includes(read));
}

function updateOf(handler: Handler, write: WriteEffect): Merge | "if greater" | undefined {
  const { operation, value, cell, guard } = write;
  if (value === undefined) return undefined;
  if (operation === "increment") return isCount(handler, value) ? "sum" : undefined;
  const isOld = (term: Term | undefined): boolean =>
    term?.kind === "pure"
      ? term.op === "+" && term.args.length === 1 && isOld(term.args[0])
      : term?.kind === "read" && isSameNumber(term.cell, cell);
  const mentions = (term: Term): boolean => cellsRead(term).some(({ field }) => field === cell.field);
  const [test, ...moreTests] = guard.filter(({ term }) => mentions(term));
  if (test !== undefined) {
    if (moreTests.length > 0 || test.negated || mentions(value)) return undefined;
    const [low, high] = [...argumentsOf(test.term, "<"), ...argumentsOf(test.term, ">").toReversed()];
    return isOld(low) && high === value && !("why" in sequentially(handler)) ? "if greater" : undefined;
  }
  if (value.kind !== "pure" || value.args.length !== 2 || !value.args.some(isOld)) return undefined;
  const operand = value.args.find((arg) => !mentions(arg));
  if (operand === undefined) return undefined;
  if (value.op === "Math.max") return "max";
  if (value.op === "Math.min") return "min";
  const isSum = value.op === "+" || (value.op === "-" && isOld(value.args[0]));
  return isSum && isCount(handler, operand) ? "sum" : undefined;
}

function isNumberLiteral(term: Term | undefined, test: (value: number) => boolean): boolean {
  return term?.kind === "literal" && typeof term.value === "number" && test(term.value);
}
