import type { Effect } from "../../model/effect.ts";
import { sortOf } from "../../model/comprehension.ts";
import { cellsRead, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { printCell } from "../../model/printTerm.ts";
import { cellsTouched, type ComponentView } from "./component.ts";
import { absentCell, termsIn } from "./terms/formula.ts";
import { isInside, locationOf } from "./terms/locations.ts";
import { isFixed, isSamePlace, simplify } from "./terms/normaliseTerms.ts";
import { findNotOfKey } from "./keyDetermined.ts";
import type { OrderBlocker } from "./orderBlocker.ts";
import { cellsOfRule, findUntestedWrite, findUndetermined, type GuardedEffect } from "./rules.ts";
import { isDead, placeOf } from "./controlDependence.ts";
import { isWrite, type GuardView } from "./views.ts";

/** Returns the first reason why an effect is sensitive to message order or repetition, if there is one. */
export function checkEffect(
  component: ComponentView,
  rule: GuardedEffect,
  rules: readonly GuardedEffect[],
): OrderBlocker | undefined {
  const { effect } = rule;
  const update = component.writes.find((write) => write.effect === effect)?.update;
  if (update?.kind === "nothing") return undefined;
  return (
    (update?.kind === "blocker" && update.blocker.kind === "not-a-join" ? update.blocker : undefined) ??
    // Sorted entries have no order of arrival, but they are still only those that have arrived so far.
    (isSorted(effect) ? checkStateInOutput(rule) : undefined) ??
    checkIterationOrder(component, rule) ??
    (effect.kind === "timer"
      ? { kind: "timer", handler: nameOf(rule), span: effect.span, other: undefined }
      : undefined) ??
    (update?.kind === "blocker" ? update.blocker : undefined) ??
    checkStateInOutput(rule) ??
    (update?.kind === "delete" ? checkDeletion(component, rule) : undefined) ??
    rule.control.blocker ??
    checkRepetition(component, rule) ??
    // Without a fire-once mark, a handler that fails to test the condition is the more useful reason to report.
    (rule.control.once === undefined ? checkEdgeTriggered(component, rule, rules) : undefined) ??
    (update?.kind === "delete" ? undefined : checkOperandsOfKey(component, rule)) ??
    checkConditionKeys(component, rule) ??
    checkEdgeTriggered(component, rule, rules)
  );
}

function isSorted(effect: Effect): boolean {
  return operandsOf(effect).some(({ term }) => termsWithin(term).some((one) => sortOf(one) !== undefined));
}

function nameOf({ handler }: GuardedEffect): string {
  return handler.handler.name;
}

function checkIterationOrder(component: ComponentView, rule: GuardedEffect): OrderBlocker | undefined {
  const { effect } = rule;
  const cell = cellsTouched(component, rule).find(({ aspect }) => aspect === "order");
  if (cell === undefined) return undefined;
  const access = effect.reads.find((one) => one.cell.aspect === "order");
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
      const candidates = effect.operation === "max" && effect.value !== undefined ? [effect.value] : [];
      return [
        ...effect.cell.keys.map((term): Operand => ({ in: "key", term })),
        ...candidates.map((term): Operand => ({ in: "value", term: simplify(term) })),
      ];
    }
    case "send": {
      const { destination, payload } = effect;
      const to: Term | undefined =
        destination.kind === "one" ? destination.id : destination.kind === "reply" ? { kind: "sender" } : undefined;
      return [
        ...(to === undefined ? [] : [{ in: "destination", term: to } as const]),
        ...(payload === undefined ? [] : [{ in: "payload", term: simplify(payload) } as const]),
      ];
    }
    case "append":
      return effect.value === undefined ? [] : [{ in: "payload", term: simplify(effect.value) }];
    case "timer":
      return [];
  }
}

function checkStateInOutput(rule: GuardedEffect): OrderBlocker | undefined {
  for (const operand of operandsOf(rule.effect)) {
    const [cell] = cellsRead(operand.term);
    if (cell === undefined) continue;
    const access =
      rule.effect.reads.find((one) => one.cell === cell) ??
      rule.effect.reads.find(({ cell: one }) => isSamePlace(one, cell));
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
  const others = component.handlers
    .flatMap(({ effects }) => effects)
    .filter(
      (view) =>
        view.effect !== effect &&
        (isWrite(view) ? [view.effect.cell] : [])
          .concat(cellsTouched(component, view))
          .some((cell) => isInside(locationOf(component.role, cell), here)),
    );
  return {
    kind: "deletes",
    handler: nameOf(rule),
    span: effect.span,
    cell: effect.cell,
    other: others[0]?.effect.span,
  };
}

/** Refuses a send, journal append or increment that would happen again in a repeated activation. */
function checkRepetition(
  component: ComponentView,
  { effect, control, guards, handler }: GuardedEffect,
): OrderBlocker | undefined {
  const isCount = component.writes.some((write) => write.effect === effect && write.update.kind === "count");
  if ((effect.kind === "write" && !isCount) || control.once !== undefined) return undefined;
  if (control.monotone.length === 0 && !handler.forwarded) return undefined;
  const other = placeOf(guards, handler.handler.nameSpan);
  return { kind: "not-once", handler: handler.handler.name, span: effect.span, other };
}

/**
 * Requires an effect that fires once per key, or when a condition holds for a key, to have the same operands in all
 * activations with that key.
 */
function checkOperandsOfKey(component: ComponentView, rule: GuardedEffect): OrderBlocker | undefined {
  const { once } = rule.control;
  const place = { handler: nameOf(rule), span: rule.effect.span } as const;
  const cells = cellsOfRule(component, rule);
  const decided = once === undefined ? cells.map(({ keys }) => keys) : [once.keys];
  for (const key of decided) {
    for (const operand of operandsOf(rule.effect)) {
      const term = findNotOfKey(rule.handler.handler, operand.term, key, once?.mark.effect.iterations);
      if (term === undefined) continue;
      const other = once?.mark.effect.span ?? placeOf(rule.guards, rule.effect.span);
      return { kind: "not-of-key", ...place, key, term, in: operand.in, other };
    }
  }
  return undefined;
}

function checkEdgeTriggered(
  component: ComponentView,
  rule: GuardedEffect,
  rules: readonly GuardedEffect[],
): OrderBlocker | undefined {
  const { effect, guards } = rule;
  const place = { handler: nameOf(rule), span: effect.span } as const;
  const untested = findUntestedWrite(component, rule, rules);
  if (untested !== undefined) {
    const { cell, write } = untested;
    const guard = guardOf(rule, cell) ?? guards.find((one) => one.readsState);
    const filter = rule.control.filters.find((one) => !one.readsState && !termsIn(one.formula).every(isFixed));
    const [term] = filter === undefined ? [] : termsIn(filter.formula);
    if (write.handler === rule.handler && term !== undefined && write.handler.after(cell) > write.effect.id) {
      return { kind: "not-of-key", ...place, key: cell.keys, term, in: "condition", other: write.effect.span };
    }
    return {
      kind: "edge-triggered",
      handler: place.handler,
      span: guard?.span ?? effect.span,
      other: write.effect.span,
      by: write.handler.handler.name,
      cell,
    };
  }
  return undefined;
}

/** Refuses a rule whose condition or fire-once key is not determined by the keys of each cell that it tests. */
function checkConditionKeys(component: ComponentView, rule: GuardedEffect): OrderBlocker | undefined {
  const undetermined = findUndetermined(component, rule);
  if (undetermined === undefined) return undefined;
  const { effect } = rule;
  const place = { handler: nameOf(rule), span: effect.span } as const;
  const { cell, term } = undetermined;
  const other = guardOf(rule, cell)?.span ?? effect.span;
  return { kind: "not-of-key", ...place, key: cell.keys, term, in: "condition", other };
}

function guardOf({ guards }: GuardedEffect, cell: Cell): GuardView | undefined {
  return guards.find(
    ({ formula, name }) =>
      absentCell(formula) === undefined && name.includes(printCell({ ...cell, keys: [], aspect: "value" })),
  );
}
