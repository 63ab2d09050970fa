/**
 * Decides whether an exact threshold, such as `size === n`, is independent of the order of messages. It is only if no
 * value is skipped, and exactly one activation observes each value.
 *
 * Accepted, because the size is tested after each addition:
 *
 *     @On() vote(m: { voter: string }) {
 *       this.voters.add(m.voter);
 *       if (this.voters.size === 2 && !this.told) { this.told = true; this.log.noted({ id: "quorum" }); }
 *     }
 *
 * Refused, because one message may take the size from 1 to 3:
 *
 *     @On() vote(m: { voters: string[] }) {
 *       for (const voter of m.voters) this.voters.add(voter);
 *       if (this.voters.size === 2 && !this.told) { this.told = true; this.log.noted({ id: "quorum" }); }
 *     }
 */
import type { WriteEffect } from "../../model/effect.ts";
import { findStateField } from "../../model/protocol.ts";
import { mayVary, type Term } from "../../model/term.ts";
import { mayChange, type ComponentView } from "./component.ts";
import type { ClassifiedWrite } from "./joins.ts";
import { initialValuesAt } from "./terms/initialValues.ts";
import { initiallyPresent, locationOf, sameLocation } from "./terms/locations.ts";
import { isMarkFor, type Once } from "./marks.ts";
import { isSameCell } from "./terms/normaliseTerms.ts";
import { exactSize } from "./monotoneGuards.ts";
import { impliedBy, type EffectView, type GuardView } from "./views.ts";

/** Tests whether the count increases by one at a time and is tested after each step, so that no value is skipped. */
export function increasesByOne(component: ComponentView, guarded: EffectView, { formula }: GuardView): boolean {
  const sides = exactSize(formula, component.monotoneState);
  if (sides?.size.kind !== "read") return false;
  const { cell } = sides.size;
  const isSize = cell.aspect === "size";
  const here = [...locationOf(component.role, cell), ...(isSize ? ["*"] : [])];
  const writes = component.writes.filter(({ effect }) => sameLocation(locationOf(component.role, effect.cell), here));
  // A collection that starts at the threshold is observed at that size only if the first element to arrive is already
  // in it.
  if (isSize && initiallyPresent(component.role, here).length > 0 && !isAboveInitialSize(component, here, sides.is))
    return false;
  // An entry could be created with elements and gain more in the same activation.
  if (isSize && component.writes.some((write) => !writes.includes(write) && mayChange(component, write, cell)))
    return false;
  // Any other handler that writes here must test the same condition, and is checked for its own writes.
  const own = writes.filter(({ handler }) => handler === guarded.handler);
  const isTestedEachTime = ({ effect }: ClassifiedWrite): boolean =>
    (effect.iterations ?? []).every((loop) => guarded.effect.iterations?.includes(loop) === true);
  if (!isSize) return writes.every(isCountOfOne) && own.length <= 1 && own.every(isTestedEachTime);
  const onlyAdds = writes.every(({ update }) => update.kind !== "max" && update.kind !== "delete");
  const addsOneElementPerTest = (write: ClassifiedWrite): boolean =>
    (isTestedEachTime(write) || isLoopInvariant(write.effect.cell.keys.at(-1))) &&
    own.every((other) => isSameCell(other.effect.cell, write.effect.cell));
  return onlyAdds && own.every(addsOneElementPerTest);
}

/**
 * Tests whether a threshold may match the initial value. That value lasts only until the first step, so a handler that
 * tests it without a step of its own races with that step.
 *
 * @param accompanies Tests whether a write happens whenever the effect does.
 */
export function mayMatchInitially(
  component: ComponentView,
  { handler }: EffectView,
  { formula }: GuardView,
  accompanies: (write: ClassifiedWrite) => boolean,
): boolean {
  const { size, is } = exactSize(formula, component.monotoneState) ?? {};
  if (size?.kind !== "read" || is === undefined) return true;
  const { field, keys, aspect } = size.cell;
  const here = locationOf(component.role, size.cell);
  const isStep = ({ id, cell }: WriteEffect): boolean =>
    id < handler.after(size.cell) &&
    isSameCell({ field: cell.field, keys: aspect === "size" ? cell.keys.slice(0, -1) : cell.keys }, { field, keys });
  if (component.writes.some((write) => write.handler === handler && isStep(write.effect) && accompanies(write)))
    return false;
  if (aspect === "size") return !isAboveInitialSize(component, [...here, "*"], is);
  const differs = (start: Term): boolean =>
    start.kind === "literal" && is.kind === "literal" && start.value !== is.value;
  return keys.length > 0 || !initialValuesAt(component.role, here).every(differs);
}

/**
 * Tests whether a restart keeps a count but loses its mark. The count may then start at the threshold, and whether the
 * effect happens again depends on which message is first.
 */
export function outlivesMark({ role, monotoneState }: ComponentView, { formula }: GuardView, { mark }: Once): boolean {
  const size = exactSize(formula, monotoneState)?.size;
  const isDurable = (field: string): boolean => findStateField(role, field)?.durable === true;
  return size?.kind === "read" && isDurable(size.cell.field) && !isDurable(mark.effect.cell.field);
}

function isAboveInitialSize({ role }: ComponentView, elements: readonly string[], size: Term): boolean {
  const initial = initiallyPresent(role, elements);
  const isKnown = initial.every(({ kind }) => kind !== "opaque");
  if (!isKnown || size.kind !== "literal") return false;
  return typeof size.value === "number" && size.value > initial.length;
}

/** Tests whether an element is the same in every iteration that adds it. */
function isLoopInvariant(element: Term | undefined): boolean {
  return element !== undefined && !mayVary(element);
}

function isCountOfOne({ update }: ClassifiedWrite): boolean {
  return update.kind === "count" && update.by === 1;
}

/**
 * Recognises `++count === n` as firing once: every activation adds one, so exactly one activation observes each value.
 */
export function countOf(
  component: ComponentView,
  guarded: EffectView,
  guards: readonly GuardView[],
  exact: GuardView,
): Once | undefined {
  const size = exactSize(exact.formula, component.monotoneState)?.size;
  if (size?.kind !== "read" || size.cell.aspect !== "value") return undefined;
  const { cell } = size;
  const others = guards.filter((guard) => guard !== exact);
  const incrementsBeforeTest = (write: ClassifiedWrite): boolean =>
    isSameCell(write.effect.cell, cell) && isCountOfOne(write) && write.effect.id < guarded.handler.after(cell);
  const increments = component.writes.filter(
    (write) => write.handler === guarded.handler && incrementsBeforeTest(write),
  );
  const mark = increments.find(
    (write) => impliedBy(write.guards, guarded.guards) && isMarkFor(component, write, guarded, others, cell.keys),
  );
  return mark === undefined ? undefined : { keys: cell.keys, mark };
}
