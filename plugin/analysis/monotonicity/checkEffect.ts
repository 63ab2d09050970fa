/**
 * Decides whether one write, send or journal append depends on the order of messages, and chooses the reason to report.
 *
 * Accepted, because the send happens once for each id, and its payload is a function of that id:
 *
 *     @On() put(m: { id: string }) {
 *       if (!this.done.has(m.id)) { this.done.add(m.id); this.log.noted({ id: m.id }); }
 *     }
 *
 * Refused, because the payload reveals how many ids have arrived so far:
 *
 *     @On() put(m: { id: string }) {
 *       if (!this.done.has(m.id)) { this.done.add(m.id); this.log.noted({ id: m.id, value: this.done.size }); }
 *     }
 */
import type { Effect, SendEffect } from "../../model/effect.ts";
import { sortOf } from "../../model/comprehension.ts";
import { cellsRead, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { printCell } from "../../model/printTerm.ts";
import { cellsTouched, type ComponentView } from "./component.ts";
import { absentCell, termsIn } from "./terms/formula.ts";
import { isInside, locationOf } from "./terms/locations.ts";
import { isFixed, isSameCell, simplify } from "./terms/normaliseTerms.ts";
import { findUndeterminedPart } from "./keyDetermined.ts";
import type { OrderBlocker } from "./orderBlocker.ts";
import { cellsOfRule, findUntestedWrite, findUndetermined, type GuardedEffect } from "./rules.ts";
import { isDead, spanOfStateTest } from "./controlDependence.ts";
import { isWrite, type EffectView, type GuardView } from "./views.ts";

/** Returns the first reason why an effect is sensitive to the order of messages, if there is one. */
export function checkEffect(
  component: ComponentView,
  rule: GuardedEffect,
  rules: readonly GuardedEffect[],
): OrderBlocker | undefined {
  const { effect } = rule;
  const update = component.writes.find((write) => write.effect === effect)?.update;
  if (update?.kind === "nothing") return undefined;
  const ofUpdate = update?.kind === "blocker" ? update.blocker : undefined;
  if (ofUpdate?.kind === "not-a-join") return ofUpdate;
  const isDeletion = update?.kind === "delete";
  const hasMark = rule.control.once !== undefined;
  return (
    // Sorted entries have no order of arrival, but they are still only those that have arrived so far.
    (isSorted(effect) ? checkStateInOutput(rule) : undefined) ??
    checkIterationOrder(component, rule) ??
    checkTimer(rule) ??
    ofUpdate ??
    checkStateInOutput(rule) ??
    (isDeletion ? checkDeletion(component, rule) : undefined) ??
    rule.control.blocker ??
    checkRepetition(component, rule) ??
    // Without a fire-once mark, a handler that fails to test the condition is the more useful reason to report.
    (hasMark ? undefined : checkEdgeTriggered(component, rule, rules)) ??
    (isDeletion ? undefined : checkOperandsOfKey(component, rule)) ??
    checkConditionKeys(component, rule) ??
    checkEdgeTriggered(component, rule, rules)
  );
}

function checkTimer(rule: GuardedEffect): OrderBlocker | undefined {
  const { kind, span } = rule.effect;
  return kind === "timer" ? { kind: "timer", handler: nameOf(rule), span, other: undefined } : undefined;
}

function isSorted(effect: Effect): boolean {
  return operandsOf(effect).some(({ term }) => termsWithin(term).some((part) => sortOf(part) !== undefined));
}

function nameOf({ handler }: GuardedEffect): string {
  return handler.handler.name;
}

function checkIterationOrder(component: ComponentView, rule: GuardedEffect): OrderBlocker | undefined {
  const { effect } = rule;
  const cell = cellsTouched(component, rule).find(({ aspect }) => aspect === "order");
  if (cell === undefined) return undefined;
  const access = effect.reads.find((read) => read.cell.aspect === "order");
  return { kind: "order-observed", handler: nameOf(rule), span: effect.span, cell, other: access?.span ?? effect.span };
}

interface Operand {
  readonly in: "payload" | "destination" | "key" | "value";
  readonly term: Term;
}

/**
 * Lists the operands of an effect, excluding its guards. A written value is already known to be a function of its keys,
 * so it is omitted. The candidate for a maximum is not, so it is included.
 */
function operandsOf(effect: Effect): readonly Operand[] {
  switch (effect.kind) {
    case "write": {
      const operands = effect.cell.keys.map((term): Operand => ({ in: "key", term }));
      if (effect.operation === "max" && effect.value !== undefined)
        operands.push({ in: "value", term: simplify(effect.value) });
      return operands;
    }
    case "send": {
      const operands: Operand[] = [];
      const receiver = receiverOf(effect);
      if (receiver !== undefined) operands.push({ in: "destination", term: receiver });
      if (effect.payload !== undefined) operands.push({ in: "payload", term: simplify(effect.payload) });
      return operands;
    }
    case "append":
      return effect.value === undefined ? [] : [{ in: "payload", term: simplify(effect.value) }];
    case "timer":
      return [];
  }
}

function receiverOf({ destination }: SendEffect): Term | undefined {
  if (destination.kind === "reply") return { kind: "sender" };
  return destination.kind === "one" ? destination.id : undefined;
}

function checkStateInOutput(rule: GuardedEffect): OrderBlocker | undefined {
  for (const operand of operandsOf(rule.effect)) {
    const [cell] = cellsRead(operand.term);
    if (cell === undefined) continue;
    const access =
      rule.effect.reads.find((read) => read.cell === cell) ??
      rule.effect.reads.find((read) => isSameCell(read.cell, cell));
    const other = access?.span ?? rule.effect.span;
    return { kind: "state-in-output", handler: nameOf(rule), span: rule.effect.span, cell, in: operand.in, other };
  }
  return undefined;
}

/** Refuses a deletion unless a tombstone guards every access to the deleted entry. */
function checkDeletion(component: ComponentView, rule: GuardedEffect): OrderBlocker | undefined {
  if (rule.effect.kind !== "write") return undefined;
  const { effect, control } = rule;
  const { once } = control;
  if (once !== undefined && effect.operation === "delete" && isDead(component, rule, once.mark.effect.cell))
    return undefined;
  const here = locationOf(component.role, effect.cell);
  const isDeleted = (cell: Cell): boolean => isInside(locationOf(component.role, cell), here);
  const usesDeleted = (view: EffectView): boolean =>
    (isWrite(view) && isDeleted(view.effect.cell)) || cellsTouched(component, view).some(isDeleted);
  const all = component.handlers.flatMap(({ effects }) => effects);
  const user = all.find((view) => view.effect !== effect && usesDeleted(view));
  return { kind: "deletes", handler: nameOf(rule), span: effect.span, cell: effect.cell, other: user?.effect.span };
}

/** Refuses a send, journal append or increment that happens in every activation after its condition became true. */
function checkRepetition(
  component: ComponentView,
  { effect, control, guards, handler }: GuardedEffect,
): OrderBlocker | undefined {
  const isCount = component.writes.some((write) => write.effect === effect && write.update.kind === "count");
  const isIdempotent = effect.kind === "write" && !isCount;
  if (isIdempotent || control.once !== undefined || control.monotone.length === 0) return undefined;
  const other = spanOfStateTest(guards, handler.handler.nameSpan);
  return { kind: "not-once", handler: handler.handler.name, span: effect.span, other };
}

/**
 * Requires an effect that fires once per key, or when a condition holds for a key, to have the same operands in all
 * activations with that key.
 */
function checkOperandsOfKey(component: ComponentView, rule: GuardedEffect): OrderBlocker | undefined {
  const { once } = rule.control;
  const site = { handler: nameOf(rule), span: rule.effect.span } as const;
  const cells = cellsOfRule(component, rule);
  const decided = once === undefined ? cells.map(({ keys }) => keys) : [once.keys];
  for (const key of decided) {
    for (const operand of operandsOf(rule.effect)) {
      const term = findUndeterminedPart(rule.handler.handler, operand.term, key, once?.mark.effect.iterations);
      if (term === undefined) continue;
      const other = once?.mark.effect.span ?? spanOfStateTest(rule.guards, rule.effect.span);
      return { kind: "not-of-key", ...site, key, term, in: operand.in, other };
    }
  }
  return undefined;
}

/** Refuses an effect whose condition some write can make true without testing it. The effect would then be missed. */
function checkEdgeTriggered(
  component: ComponentView,
  rule: GuardedEffect,
  rules: readonly GuardedEffect[],
): OrderBlocker | undefined {
  const untested = findUntestedWrite(component, rule, rules);
  if (untested === undefined) return undefined;
  const { effect, guards } = rule;
  const { cell, write } = untested;
  const [handler, other] = [nameOf(rule), write.effect.span];
  // If the test does follow the write, then a condition on the message is what skips it.
  const isTestedAfterWrite = write.handler === rule.handler && write.handler.after(cell) > write.effect.id;
  const filter = rule.control.filters.find(dependsOnlyOnMessage);
  const [term] = filter === undefined ? [] : termsIn(filter.formula);
  if (isTestedAfterWrite && term !== undefined)
    return { kind: "not-of-key", handler, span: effect.span, key: cell.keys, term, in: "condition", other };
  const guard = guardOf(rule, cell) ?? guards.find(({ readsState }) => readsState);
  const by = write.handler.handler.name;
  return { kind: "edge-triggered", handler, span: guard?.span ?? effect.span, other, by, cell };
}

function dependsOnlyOnMessage({ formula, readsState }: GuardView): boolean {
  return !readsState && !termsIn(formula).every(isFixed);
}

/** Refuses a rule whose condition or fire-once key is not determined by the keys of each cell that it tests. */
function checkConditionKeys(component: ComponentView, rule: GuardedEffect): OrderBlocker | undefined {
  const undetermined = findUndetermined(component, rule);
  if (undetermined === undefined) return undefined;
  const { effect } = rule;
  const site = { handler: nameOf(rule), span: effect.span } as const;
  const { cell, term } = undetermined;
  const other = guardOf(rule, cell)?.span ?? effect.span;
  return { kind: "not-of-key", ...site, key: cell.keys, term, in: "condition", other };
}

function guardOf({ guards }: GuardedEffect, cell: Cell): GuardView | undefined {
  return guards.find(
    ({ formula, name }) =>
      absentCell(formula) === undefined && name.includes(printCell({ ...cell, keys: [], aspect: "value" })),
  );
}
