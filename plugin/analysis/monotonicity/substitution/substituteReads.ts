/**
 * Replaces two kinds of reads by terms without state, so that the proof that the order of messages does not matter
 * needs no case for them.
 *
 * - **A settled entry** is write-once: every write stores the same function of its key, and nothing changes it
 *   afterwards. In an effect that happens only if the entry is present, its contents are that function of the key. The
 *   presence test remains.
 * - **A loop over a set or map** runs its body for each member. If nothing passes between the iterations, an effect in
 *   it is a rule with one more key, which holds for all members at once. The loop becomes a presence test of that key.
 *
 * Accepted, because each id only ever has one name, so the payload is a function of `m.id`:
 *
 *     @On() learn(m: { id: string }) { this.names.set(m.id, m.id.toUpperCase()); }
 *     @On() ask(m: { id: string }) { if (this.names.has(m.id)) this.log.noted({ id: this.names.get(m.id)! }); }
 *
 * Refused, because the read stays a read of state if a name can change:
 *
 *     @On() learn(m: { id: string; name: string }) { this.names.set(m.id, m.name); }
 *     @On() ask(m: { id: string }) { if (this.names.has(m.id)) this.log.noted({ id: this.names.get(m.id)! }); }
 */
import type { Access, Condition, Effect } from "../../../model/effect.ts";
import { type LoopVariable, loopOf } from "../../../model/comprehension.ts";
import type { Exact } from "../../../model/exact.ts";
import { isOneOf } from "../../../model/operator.ts";
import type { Handler, Role } from "../../../model/protocol.ts";
import { mapSubterms, memoise, termsWithin, type Cell, type Term } from "../../../model/term.ts";
import { printCell } from "../../../model/printTerm.ts";
import { mapEffect } from "../../footprints/mapEffect.ts";
import { termsOf } from "../../footprints/inferFootprints.ts";
import type { ComponentView } from "../component.ts";
import type { LatticeUpdate } from "../joins.ts";
import { initialValuesAt } from "../terms/initialValues.ts";
import { isInside, isOptional, locationOf, sameLocation, shapeAt } from "../terms/locations.ts";
import { isSameCell, isUndefined, readsState } from "../terms/normaliseTerms.ts";
import { membersTerm, settledTerm } from "../terms/ranges.ts";
import type { EffectView, HandlerView } from "../views.ts";

export function substituteReads(component: ComponentView): Exact<Role> {
  // Each substitution keeps the meaning of the effects, so the role stays exact.
  return {
    ...component.role,
    handlers: component.handlers.map((view) => substituteIn(component, view)),
  } as Exact<Role>;
}

function substituteIn(component: ComponentView, view: HandlerView): Handler {
  const { body } = view.handler;
  if (body === undefined) return view.handler;
  const reads: Access[] = [...body.reads];
  /** Records that a new cell is observed whenever an old one is. */
  const alias = (old: Cell, cell: Cell): Term => {
    reads.push(...body.reads.filter((read) => read.cell === old).map((read) => ({ ...read, cell })));
    return { kind: "read", cell };
  };
  // Effects of one loop share its condition, which is compared by identity.
  const memberships = new Map<Cell, Term>();
  const all = body.effects.flatMap(termsOf).flatMap((term) => termsWithin(term));
  const effects = view.effects.map((guarded): Effect => {
    const within = termsOf(guarded.effect).flatMap((term) => termsWithin(term));
    const loops = new Map<Condition, LoopVariable>();
    for (const condition of guarded.effect.guard) {
      const member = memberOfLoop(component, guarded.effect, condition, all, within);
      if (member !== undefined) loops.set(condition, member);
    }
    const settled = new Map<Cell, Presence>();
    for (const { cell } of within.filter((term) => term.kind === "read")) {
      const presence = findSettledEntry(component, guarded, cell);
      if (presence !== undefined) settled.set(cell, presence);
    }
    if (loops.size + settled.size === 0) return guarded.effect;
    /** Substitutes in a term whose value is used. */
    const value = memoise((term): Term => {
      const member = [...loops.values()].find(({ loop }) => term.kind === "element" && term.loop === loop);
      if (member !== undefined) return member;
      const mapped = mapSubterms(term, value);
      if (term.kind !== "read" || mapped.kind !== "read") return mapped;
      const { cell } = mapped;
      if (!settled.has(term.cell) || cell.keys.some(readsState)) return mapped === term ? term : alias(term.cell, cell);
      return settledTerm(
        `${cell.aspect} of ${locationOf(component.role, cell).join("")}`,
        cell.keys,
        printCell(term.cell),
      );
    });
    /** Substitutes in a condition, but keeps its tests that a settled entry is present. */
    const test = (term: Term): Term => {
      if (term.kind !== "read") return keepsTests(term) ? mapSubterms(term, test) : value(term);
      const isEntry = settled.get(term.cell)?.entry.keys.length === term.cell.keys.length;
      const isOfValue = term.cell.aspect === "value" && component.monotoneState.meaning.mayHoldNothing(term.cell);
      if (!isEntry || isOfValue) return value(term);
      const mapped = mapSubterms(term, value);
      return mapped.kind === "read" && mapped !== term ? alias(term.cell, mapped.cell) : term;
    };
    const guard = guarded.effect.guard.map((condition): Condition => {
      const { term, negated, span, ofLoop } = condition;
      const member = loops.get(condition);
      if (member === undefined || term.kind !== "read") {
        const mapped = (ofLoop === true ? value : test)(term);
        return mapped === term ? condition : { ...condition, term: mapped };
      }
      const { field, keys } = term.cell;
      const membership =
        memberships.get(term.cell) ?? alias(term.cell, { field, keys: [...keys, member], aspect: "has" });
      memberships.set(term.cell, membership);
      return { term: membership, negated, span };
    });
    // A substitution may have removed the only test that implied the presence of an entry.
    const present = [...settled.values()].map(({ entry, observed, span }): Condition => {
      const cell: Cell = { field: entry.field, keys: entry.keys.map(value), aspect: "has" };
      return { term: alias(observed, cell), negated: false, span };
    });
    return { ...mapEffect(guarded.effect, value), guard: [...guard, ...present] };
  });
  return { ...view.handler, body: { ...body, effects, reads } };
}

/** Tests whether an operator may use its operands only to test that they are present. */
function keepsTests(term: Term): boolean {
  if (term.kind !== "pure") return false;
  const isEquality = isOneOf(term.op, ["===", "!==", "==", "!="]);
  return isEquality
    ? term.args.some(({ kind }) => kind === "literal")
    : isOneOf(term.op, ["!", "&&", "||", "??", "?:", "Boolean"]);
}

/**
 * Returns the variable of a loop over a set or map, unless the effect could reveal the order of the iterations.
 *
 * @param all The terms in the handler.
 * @param within The terms in the effect.
 */
function memberOfLoop(
  { role }: ComponentView,
  effect: Effect,
  { term, ofLoop, negated }: Condition,
  all: readonly Term[],
  within: readonly Term[],
): LoopVariable | undefined {
  if (ofLoop !== true || negated || term.kind !== "read") return undefined;
  const { cell } = term;
  const { kind } = shapeAt(role, cell) ?? {};
  const isSetOrMap = kind === "set" || kind === "map";
  if (!isSetOrMap || cell.keys.some(readsState)) return undefined;
  const readsCollection = (source: Term): boolean => source.kind === "read" && source.cell === cell;
  const variables = all.filter((part): part is LoopVariable => part.kind === "element" && readsCollection(part.of));
  const [variable] = variables;
  if (variable === undefined) return undefined;
  const isOnlyLoop =
    variables.every(({ loop }) => loop === variable.loop) &&
    effect.guard.filter((condition) => readsCollection(condition.term)).length === 1;
  // An opaque term may depend on earlier iterations, as the condition after a `break` does. A journal records their
  // order.
  const isIndependent =
    (effect.kind === "write" || effect.kind === "send") &&
    within.every((part) => part.kind !== "opaque" && loopOf(part)?.loop !== variable.loop);
  if (!isOnlyLoop || !isIndependent) return undefined;
  const of = membersTerm(locationOf(role, cell).join(""), cell.keys, printCell({ ...cell, aspect: "value" }));
  return { ...variable, of };
}

/** The test that shows that a settled entry is present. */
interface Presence extends Pick<Condition, "span"> {
  readonly entry: Cell;
  readonly observed: Cell;
}

/** If a cell lies in a settled entry, finds the guard that ensures that the entry was present when the cell was read. */
function findSettledEntry(
  { role, writes }: ComponentView,
  { guards, handler, effect }: EffectView,
  cell: Cell,
): Presence | undefined {
  if (effect.kind === "write" && effect.cell.field === cell.field) return undefined;
  const here = locationOf(role, cell);
  const overlapping = writes.filter((write) => {
    const at = locationOf(role, write.effect.cell);
    return isInside(here, at) || isInside(at, here);
  });
  const depth = overlapping[0]?.effect.cell.keys.length ?? Infinity;
  const location = here.slice(0, depth + 1);
  const isWrittenOnce = overlapping.every(
    (write) => keepsFirstValue(write.update) && sameLocation(locationOf(role, write.effect.cell), location),
  );
  // The test for the entry itself is no read of its contents.
  const leastKeys = cell.aspect === "has" ? depth + 1 : depth;
  if (!isWrittenOnce || cell.keys.length < leastKeys) return undefined;
  const settledEntry = { field: cell.field, keys: cell.keys.slice(0, depth) };
  // A cell that starts without a value exists before its write, so only a test of a named property's value reveals that
  // write.
  const startsBlank = initialValuesAt(role, location).some(
    (start) => isUndefined(start) || (start.kind === "opaque" && isOptional(role, settledEntry)),
  );
  const revealsWrite = (entry: Cell): boolean =>
    !startsBlank || (entry.aspect === "value" && locationOf(role, entry).at(-1) !== "*");
  const ownWrites = overlapping.filter((write) => write.handler === handler);
  for (const { formula, span } of guards) {
    if (formula.kind !== "test" || formula.test.kind !== "present" || formula.test.negated) continue;
    const { cell: entry, observed = entry } = formula.test;
    if (!isSameCell(entry, settledEntry) || !revealsWrite(entry)) continue;
    const isWrittenBetween = ownWrites.some(
      ({ effect: { id } }) => handler.after(cell) <= id && id < handler.after(observed),
    );
    if (!isWrittenBetween) return { entry, observed, span };
  }
  return undefined;
}

function keepsFirstValue(update: LatticeUpdate): boolean {
  if (update.kind === "value") return !update.replacesInitial;
  return update.kind === "create" || update.kind === "nothing";
}
