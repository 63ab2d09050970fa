/**
 * Decides whether a component can wait for each entry that another component hands over. Here, `open` runs upstream and
 * forwards its write of `pending`, and `finish` runs downstream:
 *
 *     @On() open(m: { text: string }, from: Ref<Client>) {
 *       const id = this.next++;
 *       this.pending.set(id, m.text);
 *       from.got({ text: `ticket ${id}` });
 *     }
 *
 * Accepted, because `finish` has no effect without its entry, so its message can wait for the forward:
 *
 *     @On() finish(m: { id: number }) { if (this.pending.delete(m.id)) this.log.noted({ id: "done" }); }
 *
 * Refused, because `finish` also sends while the entry is absent, which may only mean that the forward is late:
 *
 *     @On() finish(m: { id: number }) { this.log.noted({ id: this.pending.delete(m.id) ? "done" : "unknown" }); }
 *
 * Every forward has a unique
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
import { formulaOf, type CellMeaning, type Formula } from "../monotonicity/terms/formula.ts";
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
    const toOtherEntry = accesses.find(({ cell }) => key === undefined || !isUnder(receiver, cell, key));
    if (toOtherEntry !== undefined) return { blocker: blockerAt("other-entry", toOtherEntry) };
  }
  const gates = new Set([...parks.values()].map(({ field }) => field));
  const mayOpenGate = (access: StateAccess): boolean => {
    const { field } = access.cell;
    const hasWaitedForEntry = parks.get(access.handler)?.field === field;
    return gates.has(field) && !hasWaitedForEntry && mayCreateEntry(receiver, access);
  };
  const directHandlers = receiver.handlers.filter(({ name }) => !keys.has(name));
  const creation = directHandlers.flatMap(accessesOf).find(mayOpenGate);
  return creation === undefined ? { parks: Object.fromEntries(parks) } : { blocker: blockerAt("creates", creation) };
}

const TIMER_KEY: Term = { kind: "timerKey" };

function mayCreateEntry(role: Role, { cell: { field, keys }, write }: StateAccess): boolean {
  if (write === undefined || write === "delete") return false;
  if (keys.length < 2) return true;
  // A write inside an entry needs that entry, unless a lattice creates it on demand.
  const shape = shapeAt(role, { field, keys: [] });
  return shape !== undefined && "lattice" in shape;
}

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
      for (const accessed of fieldsOf(handler)) if (accessed.endsWith(`.${trigger.timer}`)) fed.add(accessed);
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
    if (key === undefined || !isEmptyTable(role, field)) return [];
    const ungated = effects.filter((effect) => !isGatedBy(effect, { field, key }, meaning));
    return [{ field, key, ungated }];
  });
  const [best] = candidates.toSorted((a, b) => a.ungated.length - b.ungated.length);
  if (best === undefined) return blockerAt("no-table", accesses[0] as StateAccess);
  const { field, key, ungated } = best;
  return ungated[0] === undefined ? { field, key } : { kind: "ungated", field, span: ungated[0].span };
}

/** Tests whether a field is a map or set in which no lookup finds an entry before a handler has created it. */
function isEmptyTable(role: Role, field: string): boolean {
  const kind = shapeAt(role, { field, keys: [] })?.kind;
  if (kind !== "map" && kind !== "set") return false;
  return startsEmpty(role, field) && !inheritsEntries(role, [field, "*"]);
}

/** Tests whether an effect does nothing while an entry is absent. */
function isGatedBy(effect: Effect, entry: ParkingKey, meaning: CellMeaning): boolean {
  const conditions = effect.guard.filter(({ ofLoop }) => ofLoop !== true);
  if (conditions.some(({ term, negated }) => needsEntry(formulaOf(term, negated, meaning), entry))) return true;
  // Deleting an absent entry changes nothing, as in `if (pending.delete(id))`.
  return effect.kind === "write" && effect.operation === "delete" && isEntry(effect.cell, entry);
}

function isEntry({ field, keys: [key, deeper] }: Cell, entry: ParkingKey): boolean {
  if (key === undefined || deeper !== undefined) return false;
  return field === entry.field && sameTerm(key, entry.key);
}

/** Tests whether a condition is false while an entry is absent. */
function needsEntry(formula: Formula, entry: ParkingKey): boolean {
  if (formula.kind !== "test") {
    const needs = (part: Formula): boolean => needsEntry(part, entry);
    return formula.kind === "and" ? formula.of.some(needs) : formula.of.every(needs);
  }
  const { test } = formula;
  if (test.kind === "present") return !test.negated && isEntry(test.cell, entry);
  if (test.kind !== "truth" || test.negated) return false;
  return test.term.kind === "read" && isEntry(test.term.cell, entry);
}
