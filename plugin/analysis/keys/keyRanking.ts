/**
 * Ranks routing keys by their number of values, which can only be estimated. A key with few values would leave
 * partitions idle.
 *
 * `m.id` ranks first, because it selects an entry. `m.epoch` ranks even behind the sender, because all messages that do
 * any work have the same value in it:
 *
 *     @On() put(m: { epoch: number; id: string }) { if (m.epoch === this.epoch) this.seen.add(m.id); }
 */
import type { Effect } from "../../model/effect.ts";
import { isOneOf } from "../../model/operator.ts";
import { type Handler, effectsIn, findColumn, writesIn } from "../../model/protocol.ts";
import { sameTerm, termsWithin, type Term } from "../../model/term.ts";
import { narrowness, type KeyTerm, type RouteTerm } from "./keyTerms.ts";

/** Sorts keys by decreasing estimated number of values. */
export function rankByCardinality(handler: Handler, keys: readonly RouteTerm[]): readonly RouteTerm[] {
  const rank = (key: RouteTerm): number => (keysState(handler, key) ? 0 : 1);
  return keys.toSorted((a, b) => narrownessInUse(handler, a) - narrownessInUse(handler, b) || rank(a) - rank(b));
}

/** Behind the sender, and ahead of a column whose type lists its values. */
const HELD_EQUAL = 2.5;

/** Behind the other columns, and ahead of nested ones. */
const COMPARED = 0.5;

/**
 * Refines {@link narrowness} by the handler's guards. Every key for which {@link hasFewValues} holds ranks behind all
 * other columns, so Riven chooses such a key only where it has no better one.
 */
export function narrownessInUse(handler: Handler, key: KeyTerm): number {
  const ofType = narrowness(handler, key);
  if (hasFewValues(handler, key)) return Math.max(ofType, HELD_EQUAL);
  return Math.max(ofType, isCompared(handler, key) ? COMPARED : 0);
}

/** Tests for a column such as a client's request number, of which few values are probably in use at one time. */
export function isCompared(handler: Handler, key: Term): boolean {
  return effectsIn(handler).some((effect) => isGuarded(effect, key, ({ kind }) => kind === "payload"));
}

/** A column that keys state probably has many values. */
function keysState(handler: Handler, key: RouteTerm): boolean {
  const cells = [...(handler.body?.reads ?? []), ...writesIn(handler)].map(({ cell }) => cell);
  return cells.some(({ keys: [first] }) => first !== undefined && sameTerm(first, key));
}

/**
 * Tests whether a column's type lists its values, or the handler works only on messages in which it equals one value for
 * all senders, as after `if (m.view !== this.view) return`. The work is the writes under that key, or else every effect.
 */
export function hasFewValues(handler: Handler, key: Term): boolean {
  if (key.kind === "payload" && findColumn(handler, key.path)?.listed === true) return true;
  const effects = effectsIn(handler);
  const writes = effects.filter(
    (effect) => effect.kind === "write" && effect.cell.keys.some((own) => sameTerm(own, key)),
  );
  const work = writes.length > 0 ? writes : effects;
  const isOfMessage = ({ kind }: Term): boolean => kind === "payload" || kind === "sender";
  return work.length > 0 && work.every((effect) => isGuarded(effect, key, isOfMessage));
}

/** Tests whether an effect needs the key to equal a value, no part of which `varies`. */
function isGuarded({ guard }: Effect, key: Term, varies: (part: Term) => boolean): boolean {
  const isHeldEqual = (condition: Term, negated: boolean): boolean => {
    if (condition.kind !== "pure") return false;
    if (condition.op === "!") return condition.args.some((arg) => isHeldEqual(arg, !negated));
    if (condition.op === (negated ? "||" : "&&")) return condition.args.some((arg) => isHeldEqual(arg, negated));
    if (!isOneOf(condition.op, negated ? ["!==", "!="] : ["===", "=="])) return false;
    const others = condition.args.filter((arg) => !sameTerm(arg, key));
    return others.length === condition.args.length - 1 && !others.flatMap((other) => termsWithin(other)).some(varies);
  };
  return guard.some(({ term, negated }) => isHeldEqual(term, negated));
}
