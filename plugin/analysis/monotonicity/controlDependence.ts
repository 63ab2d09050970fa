/**
 * Classifies the guards of an effect by how they depend on state, and refuses a guard whose outcome depends on the
 * order of messages. A guard may be monotone, test for an exact count, test the mark that lets the effect fire once, or
 * depend only on the message.
 *
 * Accepted, because the same activation adds the id, so the absence test only makes the send fire once:
 *
 *     @On() put(m: { id: string }) {
 *       if (!this.done.has(m.id)) { this.done.add(m.id); this.log.noted({ id: m.id }); }
 *     }
 *
 * Refused, because the send happens only if `put` arrives before `cancel`:
 *
 *     @On() put(m: { id: string }) { if (!this.done.has(m.id)) this.log.noted({ id: m.id }); }
 *     @On() cancel(m: { id: string }) { this.done.add(m.id); }
 */
import { findStateField, type Handler } from "../../model/protocol.ts";
import { contains, type Span } from "../../model/span.ts";
import { cellsRead, sameTerm, type Cell, type Term } from "../../model/term.ts";
import { cellsTouched, writtenGuards, type ComponentView, mayChange } from "./component.ts";
import { countOf, increasesByOne, mayMatchInitially, outlivesMark } from "./counting.ts";
import { absentCell, termsIn } from "./terms/formula.ts";
import { isPresenceOf, type ClassifiedWrite } from "./joins.ts";
import { isInside, isOptional, locationOf, sameLocation } from "./terms/locations.ts";
import { findMark, isMarkFor, isMarking, withoutTestOf, type Once } from "./marks.ts";
import { isSameCell, isWithinCell, type CellAddress } from "./terms/normaliseTerms.ts";
import { isDeterminedBy, nameBy, withoutAssumptions, withoutIdentity } from "./keyDetermined.ts";
import type { OrderBlocker } from "./orderBlocker.ts";
import { exactSize, isMonotoneGuard, type MonotoneState, cellsTested } from "./monotoneGuards.ts";
import { impliedBy, isWrite, type EffectView, type GuardView, type WriteView } from "./views.ts";

export interface ControlDependence {
  /** Guards that stay true once they are true. */
  readonly monotone: readonly GuardView[];
  /** Exact thresholds, which hold for one activation per key or until the next element arrives. */
  readonly exact: readonly GuardView[];
  readonly once: Once | undefined;
  /** Guards that only select activations: conditions on the message, and absence tests that skip redundant work. */
  readonly filters: readonly GuardView[];
  readonly blocker: OrderBlocker | undefined;
}

/** A test that a cell is absent, which the activation then makes present, but which is not the effect's own mark. */
interface DuplicateTest {
  readonly guard: GuardView;
  readonly cell: Cell;
  readonly mark: ClassifiedWrite;
}

export function controlDependenceOf(component: ComponentView, guarded: EffectView): ControlDependence {
  const monotoneState: MonotoneState = {
    ...component.monotoneState,
    missing: (cell, present) =>
      isDefinitelyPresent(component, guarded, cell) ? undefined : component.monotoneState.missing(cell, present),
  };
  const monotone: GuardView[] = [];
  const exact: GuardView[] = [];
  const duplicateTests: DuplicateTest[] = [];
  const filters: GuardView[] = [];
  let once: Once | undefined;
  const own = component.writes.find(({ effect }) => effect === guarded.effect);
  if (own !== undefined && isMarking(own)) once = { keys: own.effect.cell.keys, mark: own };
  const done = (blocker?: OrderBlocker): ControlDependence => ({ monotone, exact, once, filters, blocker });
  const guards = guarded.guards.filter((guard) => !isEnsured(component, guarded, guard));
  for (const guard of guards) {
    const { formula } = guard;
    const absent = absentCell(formula);
    if (!guard.readsState) filters.push(guard);
    else if (isMonotoneGuard(formula, monotoneState)) monotone.push(guard);
    else if (exactSize(formula, monotoneState) !== undefined) exact.push(guard);
    else if (absent === undefined) return done(notMonotone(guarded, guard));
    else {
      const mark = findMark(component, guarded, absent);
      if (mark === undefined) {
        if (!isWrite(guarded) || !isDead(component, guarded, absent)) return done(notMonotone(guarded, guard));
        filters.push(guard);
      } else if (
        once === undefined &&
        isMarkFor(component, mark, guarded, withoutTestOf(guards, absent), absent.keys)
      ) {
        once = { keys: absent.keys, mark };
      } else duplicateTests.push({ guard, cell: absent, mark });
    }
  }
  for (const duplicateTest of duplicateTests) {
    const { guard, cell, mark } = duplicateTest;
    const tested = [...monotone, ...exact].flatMap(({ formula }) => cellsTested(formula, monotoneState.meaning));
    if (!onlySkipsRepetition(component, guarded, duplicateTest, guards, tested))
      return done(notMonotone(guarded, guard));
    // Each size of the element's own set is seen once after an addition. A new element need not change the size of any
    // other.
    const set = { field: cell.field, keys: cell.keys.slice(0, -1) };
    const isNewSize = (size: Cell): boolean => isSameCell(size, set) && mark.effect.id < guarded.handler.after(size);
    once ??= exact.length > 0 && tested.every(isNewSize) ? { keys: set.keys, mark } : undefined;
    const followsFromElement = (key: Term): boolean =>
      isDeterminedBy(guarded.handler.handler, key, cell.keys, mark.effect.iterations);
    if (once?.keys.every(followsFromElement) !== true) return done(notMonotone(guarded, guard));
    filters.push(guard);
  }
  const [threshold] = exact;
  if (threshold === undefined) return done();
  once ??= countOf(component, guarded, guards, threshold);
  // The count may have passed the threshold by the time that another condition on state becomes true.
  const isOnlyTestOfState = exact.length === 1 && monotone.length === 0;
  if (once === undefined || !isOnlyTestOfState) return done(notMonotone(guarded, threshold));
  return isMetInEveryOrder(component, guarded, threshold, once) ? done() : done(notMonotone(guarded, threshold));
}

/**
 * Tests whether skipping a duplicate element, as in `if (votes.has(voter)) return`, is safe: the activation would only
 * repeat the test that was made when the element first arrived.
 *
 * @param tested The cells that the effect's monotone guards and exact thresholds test.
 */
function onlySkipsRepetition(
  component: ComponentView,
  { handler }: EffectView,
  { cell, mark }: DuplicateTest,
  guards: readonly GuardView[],
  tested: readonly Cell[],
): boolean {
  if (mark.effect.operation !== "add") return false;
  const additions = component.writes.filter((write) => mayChange(component, write, cell));
  const leadsToTest = (write: ClassifiedWrite): boolean =>
    write === mark || tested.some((testedCell) => mayChange(component, write, testedCell));
  const addsBeforeTest = (write: ClassifiedWrite): boolean =>
    write.handler === handler && write.update.kind === "element" && write.effect.id < handler.after(cell);
  if (!additions.every(leadsToTest) || additions.some(addsBeforeTest)) return false;
  const followsFromElement = ({ formula, readsState }: GuardView): boolean => {
    const terms = readsState
      ? cellsTested(formula, component.monotoneState.meaning).flatMap(({ keys }) => keys)
      : termsIn(formula);
    return terms.every((term) => isDeterminedBy(handler.handler, term, cell.keys, mark.effect.iterations));
  };
  return guards.every((guard) => impliedBy([guard], writtenGuards(mark)) || followsFromElement(guard));
}

/** Tests whether an exact threshold, such as `size === n`, is seen to hold in every order of the messages, or in none. */
function isMetInEveryOrder(component: ComponentView, guarded: EffectView, threshold: GuardView, once: Once): boolean {
  const accompanies = (write: ClassifiedWrite): boolean => {
    const conditions = write.guards.filter((guard) => !isEnsured(component, write, guard));
    return impliedBy(conditions, writtenGuards(guarded));
  };
  return (
    increasesByOne(component, guarded, threshold) &&
    !mayMatchInitially(component, guarded, threshold, accompanies) &&
    !outlivesMark(component, threshold, once)
  );
}

function notMonotone(guarded: EffectView, { formula, span }: GuardView): OrderBlocker {
  const [term] = termsIn(formula);
  const negated = absentCell(formula) !== undefined;
  // The operands of `&&` share the span of their condition, and only one of them is at fault. A comparison has no span
  // of its own.
  const isOperand = guarded.guards.some((other) => other.span === span && other.formula !== formula);
  const cells = termsIn(formula).flatMap(cellsRead);
  const read = guarded.effect.reads.find(
    (access) => contains(span, access.span) && cells.some((cell) => isSameCell(cell, access.cell)),
  );
  return {
    kind: "not-monotone",
    handler: guarded.handler.handler.name,
    span: negated && isOperand && read?.cell.aspect === "has" ? read.span : span,
    condition: term ?? { kind: "literal", value: true },
    negated,
    other: guarded.effect.span,
  };
}

/** Tests whether a presence guard is redundant, because this activation creates the entry if it is absent. */
function isEnsured(component: ComponentView, guarded: EffectView, { formula }: GuardView): boolean {
  if (formula.kind !== "test" || formula.test.kind !== "present" || formula.test.negated) return false;
  const tested = formula.test.observed ?? formula.test.cell;
  return component.writes.some(({ handler, effect, update, guards }) => {
    if (handler !== guarded.handler || update.kind !== "create" || !isPresenceOf(formula, effect.cell)) return false;
    if (!impliedBy(guards, guarded.guards)) return false;
    if (handler.after(tested) > effect.id) return true;
    // Otherwise the entry is created with this element in it, on another branch or by `get(k) ?? new Set([x])`.
    if (!isWrite(guarded) || guarded.effect.operation !== "add") return false;
    const { field, keys } = guarded.effect.cell;
    const element = keys.at(-1);
    if (element === undefined || !isSameCell({ field, keys: keys.slice(0, -1) }, effect.cell)) return false;
    return (update.elements ?? []).some((initial) => sameTerm(initial, element));
  });
}

/**
 * Tests whether a cell must be present when it is read. This holds if the activation has tested for or written the
 * cell, or an entry that always contains it.
 */
function isDefinitelyPresent(component: ComponentView, guarded: EffectView, cell: Cell): boolean {
  const { handler } = guarded;
  const { parking } = handler;
  const guards = writtenGuards(guarded);
  const isAwaited = (target: CellAddress): boolean =>
    parking !== undefined && isSameCell({ field: parking.field, keys: [parking.key] }, target);
  const isTested = (target: CellAddress): boolean => guards.some(({ formula }) => isPresenceOf(formula, target));
  const isWritten = (target: CellAddress): boolean =>
    component.writes.some((write) => {
      if (write.handler !== handler || write.update.kind === "delete") return false;
      const precedesRead = handler.after(cell) > write.effect.id;
      return isWithinCell(write.effect.cell, target) && precedesRead && impliedBy(write.guards, guards);
    });
  const isPresent = (target: CellAddress): boolean => isAwaited(target) || isTested(target) || isWritten(target);
  if (isPresent(cell)) return true;
  const depthOfEntry = locationOf(component.role, cell).lastIndexOf("*");
  const isRequiredByEntry = depthOfEntry > 0 && !isOptional(component.role, cell);
  return isRequiredByEntry && isPresent({ field: cell.field, keys: cell.keys.slice(0, depthOfEntry) });
}

/**
 * Tests whether the location that an effect writes is dead once the cell `tombstone` is present, because every access
 * to it is guarded by the tombstone's absence. Skipping later writes to it, or deleting it, is then unobservable.
 */
export function isDead(component: ComponentView, guarded: EffectView, tombstone: Cell): boolean {
  if (!isWrite(guarded)) return false;
  const isDurable = ({ field }: Cell): boolean => findStateField(component.role, field)?.durable === true;
  // A restart would lose the tombstone, and expose the writes that happened to precede it.
  if (isDurable(guarded.effect.cell) && !isDurable(tombstone)) return false;
  if (keyPositionsOf(tombstone, guarded, guarded.handler.handler).includes(-1)) return false;
  const all = component.handlers.flatMap(({ effects }) => effects);
  return all.every((other) =>
    cellsAffected(component, guarded, other).every((cell) =>
      isBehindTombstone(component, guarded, tombstone, other, cell),
    ),
  );
}

/** Finds, for each key of a tombstone, the position of the written key that determines it, or -1. */
function keyPositionsOf(tombstone: Cell, { effect }: WriteView, handler: Handler): readonly number[] {
  return tombstone.keys.map((key) =>
    effect.cell.keys.findIndex((written) => isDeterminedBy(handler, key, [written], effect.iterations)),
  );
}

/** Lists the cells that `other` writes or depends on, and that `writer` may affect. */
function cellsAffected(component: ComponentView, writer: WriteView, other: EffectView): readonly Cell[] {
  const { role } = component;
  const here = locationOf(role, writer.effect.cell);
  const isDeletion = writer.effect.operation === "delete";
  const overlaps = (at: readonly string[]): boolean =>
    isDeletion ? isInside(at, here) || isInside(here, at) : sameLocation(at, here);
  const write = component.writes.find(({ effect }) => effect === writer.effect);
  const observesWrite = (cell: Cell): boolean => {
    const at = locationOf(role, cell);
    if (overlaps(cell.aspect === "size" ? [...at, "*"] : at)) return true;
    const isScan = cell.aspect === "order" || cell.aspect === "entries";
    if (isScan && isInside(here, at)) return true;
    return write !== undefined && mayChange(component, write, cell);
  };
  const affected = cellsTouched(component, other).filter(observesWrite);
  if (isWrite(other) && overlaps(locationOf(role, other.effect.cell))) affected.push(other.effect.cell);
  return affected;
}

/** Tests whether `other` accesses a cell only while that cell's tombstone is absent. */
function isBehindTombstone(
  { role }: ComponentView,
  writer: WriteView,
  tombstone: Cell,
  other: EffectView,
  accessed: Cell,
): boolean {
  const [writing, accessing] = [writer.handler.handler, other.handler.handler];
  // `@Determines` relates the two keys only in the messages of one handler.
  const withSharedAssumptions = accessing.nameSpan === writing.nameSpan ? withoutIdentity : withoutAssumptions;
  const positions = keyPositionsOf(tombstone, writer, withSharedAssumptions(writing));
  // Both accesses must derive the tombstone from their key in the same way.
  const isDerivedAlike = (testedKey: Term, i: number): boolean => {
    const position = positions[i] ?? -1;
    const [accessedKey, writtenKey] = [accessed.keys[position], writer.effect.cell.keys[position]];
    const tombstoneKey = tombstone.keys[i];
    if (accessedKey === undefined || writtenKey === undefined || tombstoneKey === undefined) return false;
    return (
      isDeterminedBy(withSharedAssumptions(accessing), testedKey, [accessedKey], other.effect.iterations) &&
      nameBy(accessing, testedKey, [accessedKey]) === nameBy(writing, tombstoneKey, [writtenKey])
    );
  };
  return other.guards.some(({ formula }) => {
    const absent = absentCell(formula);
    if (absent === undefined) return false;
    return sameLocation(locationOf(role, absent), locationOf(role, tombstone)) && absent.keys.every(isDerivedAlike);
  });
}

/** Returns the span of the first guard that reads state, for diagnostics. */
export function spanOfStateTest(guards: readonly GuardView[], otherwise: Span): Span {
  return guards.find(({ readsState }) => readsState)?.span ?? otherwise;
}
