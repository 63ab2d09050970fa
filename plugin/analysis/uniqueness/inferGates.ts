/**
 * Decides whether a component can wait for each entry that another component hands over. Every forward has a unique
 * key, and accesses only state under that key. That state is **fed**. Other code accesses fed state only under a key
 * for which the forward has certainly been applied: the key of an entry without which the handler has no effect, which
 * is its **gate**, or the key of a timer that only such code arms. A gate need only be necessary for the effects, so an
 * exception may skip any of them.
 */
import type { Effect } from "../../model/effect.ts";
import { findHandler, findStateField, findTimer, startsEmpty, type Handler, type Role } from "../../model/protocol.ts";
import type { Exact } from "../../model/exact.ts";
import type { Span } from "../../model/span.ts";
import { sameTerm, type Cell, type Term } from "../../model/term.ts";
import { inferFootprint, stateFields, type StateAccess } from "../footprints/inferFootprints.ts";
import { hasKeysAt } from "../keys/keyTerms.ts";
import type { ParkingKey } from "../monotonicity/orderBlocker.ts";
import { formulaOf, type Formula } from "../monotonicity/terms/formula.ts";
import { inheritsEntries } from "../monotonicity/terms/initialValues.ts";
import { meaningOf, shapeAt } from "../monotonicity/terms/locations.ts";

export type GateBlocker = { readonly handler: string; readonly field: string; readonly span: Span } & (
  | /** The effect also happens while the entry is absent. */ { readonly kind: "ungated" }
    /** The access is to another entry than the one that is known to have arrived, or to all entries. */
  | { readonly kind: "other-entry" }
  /** The field may have entries that no forward has created, so no message can wait for one. */
  | { readonly kind: "no-table" }
  /** The handler uses a timer that accesses fed state, without waiting for an entry. */
  | { readonly kind: "ungated-timer" }
  /** The write may create an entry that parked messages wait for, without waking them. */
  | { readonly kind: "creates" }
);

/**
 * @param receiver The role, projected onto the receiving component.
 * @param original The whole role. A parked handler must have no ungated effect in any component.
 * @param keys The unique key of each forward.
 */
export function inferGates(
  receiver: Role,
  original: Exact<Role>,
  keys: ReadonlyMap<string, Term>,
): { readonly parks: { readonly [handler: string]: ParkingKey } } | { readonly blocker: GateBlocker } {
  const fed = fedFields(receiver, keys);
  const accessesOf = (handler: Handler): readonly StateAccess[] =>
    inferFootprint(receiver, handler).accesses.filter(({ cell }) => fed.has(cell.field));
  const parks = new Map<string, ParkingKey>();
  for (const handler of receiver.handlers) {
    const { name, trigger } = handler;
    const accesses = accessesOf(handler);
    const [first] = accesses;
    if (first === undefined) continue;
    if (trigger.kind === "message" && !keys.has(name)) {
      const gate = findGate(original, name, accesses);
      if ("kind" in gate) {
        const isTimer = gate.kind !== "other-entry" && findTimer(original, gate.field) !== undefined;
        return { blocker: { ...gate, handler: name, kind: isTimer ? "ungated-timer" : gate.kind } };
      }
      parks.set(name, gate);
    }
    const key = keys.get(name) ?? parks.get(name)?.key ?? (trigger.kind === "after" ? TIMER_KEY : undefined);
    const stray = accesses.find(({ cell }) => key === undefined || !isUnder(receiver, cell, key));
    if (stray !== undefined) return { blocker: blockerAt("other-entry", stray) };
  }
  const gates = new Set([...parks.values()].map(({ field }) => field));
  const creation = receiver.handlers
    .filter(({ name }) => !keys.has(name))
    .flatMap(accessesOf)
    .find(({ handler, cell: { field, keys: path }, write }) => {
      const shape = shapeAt(receiver, { field, keys: [] });
      const mayCreate = write !== undefined && write !== "delete" && (path.length < 2 || (shape && "lattice" in shape));
      return mayCreate === true && gates.has(field) && parks.get(handler)?.field !== field;
    });
  return creation === undefined ? { parks: Object.fromEntries(parks) } : { blocker: blockerAt("creates", creation) };
}

const TIMER_KEY: Term = { kind: "timerKey" };

function blockerAt(kind: GateBlocker["kind"], { handler, cell, span }: StateAccess): GateBlocker {
  return { kind, handler, field: cell.field, span };
}

/** Returns the fields that forwards access, and all state of the timer handlers that access one of them. */
function fedFields(role: Role, keys: ReadonlyMap<string, Term>): ReadonlySet<string> {
  const fieldsOf = (handler: Handler): readonly string[] => stateFields(inferFootprint(role, handler));
  const fed = new Set(role.handlers.filter(({ name }) => keys.has(name)).flatMap(fieldsOf));
  // The loop also visits the fields that it adds.
  for (const field of fed) {
    for (const handler of role.handlers) {
      const { trigger } = handler;
      if (trigger.kind !== "after" || !fieldsOf(handler).includes(field)) continue;
      for (const one of fieldsOf(handler)) if (one.endsWith(`.${trigger.timer}`)) fed.add(one);
    }
  }
  return fed;
}

function isUnder(role: Role, { field, keys }: Cell, key: Term): boolean {
  return keys[0] !== undefined && sameTerm(keys[0], key) && hasKeysAt(findStateField(role, field), keys, 0);
}

/** Finds an entry, among the accessed ones, without which a handler has no effect. */
function findGate(
  role: Exact<Role>,
  name: string,
  accesses: readonly StateAccess[],
): ParkingKey | Omit<GateBlocker, "handler"> {
  const effects = findHandler(role, name)?.body?.effects ?? [];
  const meaning = meaningOf(role);
  const whole = accesses.find(({ cell }) => cell.keys.length === 0);
  if (whole !== undefined) return blockerAt("other-entry", whole);
  const candidates = accesses.flatMap(({ cell: { field, keys } }) => {
    const [key] = keys;
    const kind = shapeAt(role, { field, keys: [] })?.kind;
    const isTable =
      (kind === "map" || kind === "set") && startsEmpty(role, field) && !inheritsEntries(role, [field, "*"]);
    if (key === undefined || !isTable) return [];
    const isGated = ({ guard }: Effect): boolean =>
      guard.some(({ term, negated, ofLoop }) => {
        return ofLoop !== true && needsEntry(formulaOf(term, negated, meaning), { field, key });
      });
    // Deleting an absent entry changes nothing, as in `if (pending.delete(id))`.
    const deletesIt = (effect: Effect): boolean =>
      effect.kind === "write" && effect.operation === "delete" && isEntry(effect.cell, { field, key });
    return [{ field, key, ungated: effects.filter((effect) => !isGated(effect) && !deletesIt(effect)) }];
  });
  const [best] = candidates.toSorted((a, b) => a.ungated.length - b.ungated.length);
  if (best === undefined) return blockerAt("no-table", accesses[0] as StateAccess);
  const { field, key, ungated } = best;
  return ungated[0] === undefined ? { field, key } : { kind: "ungated", field, span: ungated[0].span };
}

function isEntry({ field, keys: [key, deeper] }: Cell, entry: ParkingKey): boolean {
  return field === entry.field && key !== undefined && deeper === undefined && sameTerm(key, entry.key);
}

/** Tests whether a condition is false while an entry is absent. */
function needsEntry(formula: Formula, entry: ParkingKey): boolean {
  if (formula.kind !== "test") {
    const needs = (part: Formula): boolean => needsEntry(part, entry);
    return formula.kind === "and" ? formula.of.some(needs) : formula.of.every(needs);
  }
  const { test } = formula;
  if (test.kind === "present") return !test.negated && isEntry(test.cell, entry);
  return test.kind === "truth" && !test.negated && test.term.kind === "read" && isEntry(test.term.cell, entry);
}
