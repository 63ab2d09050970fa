/**
 * Finds the *ties* between two groups of handlers: the fields that both use and at least one writes. Only diagnostics
 * and the optimizer use these facts, to say why a handler cannot move alone.
 *
 * `epoch` ties `put` to `raise`:
 *
 *     @On() raise() { this.epoch++; }
 *     @On() put(m: { id: string }) { this.rows.set(m.id, this.epoch); }
 *
 * Nothing ties this handler to either of them:
 *
 *     @On() add(m: { id: string }) { this.seen.add(m.id); }
 */
import type { Condition } from "../../model/effect.ts";
import { effectsIn, type Handler } from "../../model/protocol.ts";
import { argumentsOf, cellsRead, subterms, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { stateFields, writeOf, type Footprint, type StateAccess } from "./inferFootprints.ts";

/** Two accesses to one field from two groups of handlers, at least one of them a write. */
export interface Tie {
  readonly moved: StateAccess;
  readonly staying: StateAccess;
}

/** Returns one tie for each shared field. Two writes are the clearest, and are preferred to a write and a read. */
export function findTies(moved: readonly Footprint[], staying: readonly Footprint[]): readonly Tie[] {
  const sides = [moved, staying].map((footprints) => footprints.flatMap(({ accesses }) => accesses));
  return [...new Set(moved.flatMap(stateFields))].flatMap((field) => {
    const [own, other] = sides.map((accesses) => clearestAccess(accesses, field));
    if (own === undefined || other === undefined) return [];
    return own.write === undefined && other.write === undefined ? [] : [{ moved: own, staying: other }];
  });
}

/** Tests whether a cell is one of many entries, rather than state of the node as a whole, such as `highest.view`. */
export function isKeyed({ keys }: Cell): boolean {
  return keys.some(({ kind }) => kind !== "literal");
}

/**
 * Tests whether a handler uses a field only to update it, as in `if (m.ballot > this.highest) this.highest = m.ballot`. Such
 * a statement can be forwarded to the field's component, so it is unlikely to be the cause of a refusal.
 */
export function onlyUpdates(handler: Handler | undefined, field: string): boolean {
  const users = effectsIn(handler).filter(
    (effect) => writeOf(effect)?.cell.field === field || effect.reads.some(({ cell }) => cell.field === field),
  );
  return users.length > 0 && users.every((effect) => effect.kind === "write" && effect.cell.field === field);
}

/** Finds a write of the field, or else a read. */
export function clearestAccess(all: readonly StateAccess[], field: string): StateAccess | undefined {
  const accesses = all.filter(({ cell }) => cell.field === field);
  return accesses.find(({ write }) => write !== undefined) ?? accesses[0];
}

/**
 * Lists the staying handlers that would have to move too, because they share state with the moved ones or with each other.
 * Returns undefined if no state would stay, so that the plan would only rename the component.
 */
export function findCompanions(
  moved: readonly Footprint[],
  staying: readonly Footprint[],
): readonly string[] | undefined {
  const fields = new Set(moved.flatMap(stateFields));
  const tied = staying.filter((footprint) => stateFields(footprint).some((field) => fields.has(field)));
  if (tied.length === 0) return staying.some(({ accesses }) => accesses.length > 0) ? [] : undefined;
  const rest = staying.filter((footprint) => !tied.includes(footprint));
  const further = findCompanions([...moved, ...tied], rest);
  return further && [...tied.map(({ handler }) => handler), ...further];
}

/** A handler records each message in a collection, and acts once that has enough of them. */
export interface Quorum {
  /** The cell that records the message. */
  readonly votes: Cell;
  readonly condition: Condition;
}

/** Recognises `this.acks.add(from.id); if (this.acks.size >= quorum) ...`, however the handler spells it. */
export function findQuorum(handler: Handler): Quorum | undefined {
  const effects = effectsIn(handler);
  const writes = effects.filter((effect) => effect.kind === "write");
  const votes = writes.filter(
    ({ cell, operation, iterations = [] }) =>
      iterations.length === 0 && (cell.keys.length > 0 || operation === "append"),
  );
  const isUnwritten = ({ field }: Cell): boolean => writes.every(({ cell }) => cell.field !== field);
  const isIncremented = ({ field }: Cell): boolean =>
    writes.some(({ cell, operation, value }) => {
      const addends = value === undefined ? [] : argumentsOf(value, "+", "-", "|");
      const addsToItself = addends.flatMap(cellsRead).some((read) => read.field === field);
      return cell.field === field && (operation === "increment" || addsToItself);
    });
  const isThreshold = (term: Term): boolean => {
    if (term.kind === "literal") return typeof term.value === "number" && term.value > 0;
    return !usesMessage(term) && cellsRead(term).every(isUnwritten);
  };
  for (const condition of new Set(effects.flatMap(({ guard }) => guard))) {
    const counted = termsWithin(condition.term).flatMap((comparison) => {
      const sides = argumentsOf(comparison, ">=", ">", "<", "<=", "===", "!==");
      const counts = sides.some(isThreshold) ? sides.filter((side) => !isThreshold(side) && isCount(side)) : [];
      // `entry.owner === this.me.id` compares a stored value, which is no count.
      const isEquality = argumentsOf(comparison, "===", "!==").length > 0;
      return counts.flatMap((side) =>
        cellsRead(side).filter((cell) => !isEquality || hasSize(side) || isIncremented(cell)),
      );
    });
    const fields = counted.map(({ field }) => field);
    // `if (queue.length < limit) queue.push(x)` is a bound, because the test decides whether the write happens.
    const vote = votes.find(
      ({ cell, guard }) => fields.includes(cell.field) && guard.every(({ term }) => term !== condition.term),
    );
    if (vote !== undefined) return { votes: vote.cell, condition };
  }
  return undefined;
}

/** Tests whether a value depends on the message, other than through the key of a read. */
function usesMessage(term: Term): boolean {
  const outsideKeys = termsWithin(term, (inner) => (inner.kind === "read" ? [] : subterms(inner)));
  return outsideKeys.some(({ kind }) => kind === "payload");
}

/** A size may have been computed from the message, as in `new Set([...voters, m.voter]).size`, but a sum is no count. */
function isCount(term: Term): boolean {
  return hasSize(term) || !usesMessage(term);
}

function hasSize(term: Term): boolean {
  return termsWithin(term).some(
    (inner) =>
      argumentsOf(inner, ".size", ".length").length > 0 || (inner.kind === "read" && inner.cell.aspect === "size"),
  );
}
