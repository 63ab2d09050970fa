/**
 * Divides handlers into the code that stays and the slices that are forwarded, and checks the conditions that all rules
 * for forwarded or returned state share.
 *
 * Under `{ store: { moves: ["rows"] } }`, `main` keeps the first statement here, and forwards the second:
 *
 *     @On() put(m: { id: string }) { const n = ++this.count; this.rows.set(m.id, n); }
 *
 * No rule accepts the plan (RVN216) if code that stays needs the moved state:
 *
 *     @On() put(m: { id: string }) { this.count += this.rows.get(m.id) ?? 1; this.rows.set(m.id, this.count); }
 */
import { byStatement, exactlyUntilThrow } from "../../model/exact.ts";
import { isDurable } from "../../analysis/footprints/unstableReads.ts";
import { forwardName } from "../../analysis/slicing/freshNames.ts";
import { inferSlices } from "../../analysis/slicing/inferSlices.ts";
import { projectComponent } from "../../analysis/slicing/projectComponent.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Effect } from "../../model/effect.ts";
import { effectsIn, findHandler, movedEffects, reservedNames } from "../../model/protocol.ts";
import { memoise } from "../../model/term.ts";
import { refuseSlice } from "./refusals/sliceRefusals.ts";
import { refuseUpstreamAccess, refuseDependentComponents } from "./refusals/dependentComponents.ts";
import { loggedSlices, refuseSeparatedDurability } from "./refusals/separatedDurability.ts";
import { refuseSeparatedFifo, refuseOrderedFragment } from "./refusals/separatedFifo.ts";
import { refuseInexactSlice, refuseOpaqueComponents } from "./refusals/opaqueCode.ts";
import { assertOneDirection, refuseTriggers } from "./refusals/splitRefusals.ts";
import { refuseThrows } from "./refusals/separatedExceptions.ts";
import { statefulFragments, type DecouplingStep, type MovedFragment, type OtherComponent } from "../rule.ts";
import type { SplitComponent, Split, SplitSlice } from "../split.ts";
import { refuseUnevenSlices } from "./refusals/sharedHelpers.ts";

/** A split, or the refusals that apply to it under every rule. */
export type Prepared = { readonly split: Split } | { readonly refusals: readonly Diagnostic[] };

/**
 * Slices the effects on the new component's state out of the other components' handlers. Three rules ask for the same
 * split.
 */
export const prepareForwards = memoise((step: DecouplingStep): Prepared => {
  const fragments = statefulFragments(step);
  const upstreamAccesses = refuseUpstreamAccess(step);
  if (upstreamAccesses.length > 0) return { refusals: upstreamAccesses };
  const found = sliceFragments(step, fragments, step.owned);
  if ("refusals" in found) return found;
  const { slices } = found;
  const senders = step.others.map((other): SplitComponent => ({
    component: other.name,
    role: projectComponent(step.role, { ...other, left: [...other.left, ...slices] }),
  }));
  const receiver = {
    component: step.component,
    role: projectComponent(step.role, { handlers: handlersOf(step), left: step.left, forwarded: slices }),
  };
  return checkSplit(step, { slices, senders, receiver });
});

/** Slices the effects on the state of `to` out of the new component's handlers. */
export function prepareReturns(step: DecouplingStep, to: OtherComponent): Prepared {
  const staying = step.role.fields.map(({ name }) => name).filter((name) => !step.owned.includes(name));
  const timers = step.role.fields.flatMap(({ name, is }) =>
    is.kind === "timers" ? is.names.map((timer) => `${name}.${timer}`) : [],
  );
  const found = sliceFragments(step, step.returned, [
    ...staying,
    ...timers.filter((name) => !step.owned.includes(name)),
  ]);
  if ("refusals" in found) return found;
  const { slices } = found;
  const sender = {
    component: step.component,
    role: projectComponent(step.role, {
      handlers: handlersOf(step),
      left: [...step.left, ...slices],
      forwarded: [],
    }),
  };
  const receiver = {
    component: to.name,
    role: projectComponent(step.role, { ...to, forwarded: [...to.forwarded, ...slices] }),
  };
  return checkSplit(step, { slices, senders: [sender], receiver });
}

export function handlersOf({ handlers }: DecouplingStep): readonly string[] {
  return handlers.map(({ handler }) => handler);
}

function checkSplit(step: DecouplingStep, split: Split): Prepared {
  assertOneDirection(step);
  const refusals = [
    ...refuseTriggers(step, split, loggedSlices(step, split).length > 0),
    ...refuseOpaqueComponents(step, split),
    ...refuseDependentComponents(step, split),
    ...refuseThrows(split),
    ...refuseSeparatedDurability(step, split),
    ...step.others.flatMap((other) => refuseSeparatedFifo(step, other)),
    ...split.slices.flatMap(({ fragment }) => {
      const handler = findHandler(step.role, fragment.handler);
      return handler === undefined ? [] : refuseOrderedFragment(step, fragment, handler);
    }),
  ];
  return refusals.length > 0 ? { refusals } : { split };
}

/**
 * Tests whether the new component only applies one sequence, which is logged if it writes durable state. Nothing can then
 * come between two forwards, so it does not matter how many an activation sends, or whether a continuation sends them.
 */
function isExecutor(step: DecouplingStep, fragments: readonly MovedFragment[]): boolean {
  const { role, handlers, hold, owned, others } = step;
  const staysDurable = (effect: Effect): boolean =>
    effect.kind === "write" && isDurable(role, effect) && !owned.includes(effect.cell.field);
  const hasLog = (sender: OtherComponent): boolean =>
    projectComponent(role, sender).handlers.flatMap(effectsIn).some(staysDurable);
  const isUnlogged = (fragment: MovedFragment): boolean =>
    movedEffects(role, fragment).some((effect) => isDurable(role, effect)) &&
    !others.some((sender) => sender.handlers.includes(fragment.handler) && hasLog(sender));
  if (role.isSummary === true || hold !== undefined) return false;
  const movesOnlyState = handlers.length === 0 && owned.length > 0;
  return movesOnlyState && !fragments.some(isUnlogged);
}

function sliceFragments(
  step: DecouplingStep,
  fragments: readonly MovedFragment[],
  owned: readonly string[],
): { readonly slices: readonly SplitSlice[] } | { readonly refusals: readonly Diagnostic[] } {
  const { protocol, role } = step;
  const found = fragments.flatMap((fragment) => {
    const handler = findHandler(role, fragment.handler);
    if (handler === undefined) return [];
    // `inferSlices` accounts for late throw sites.
    // Only state machine decoupling accepts the slices of an inexact handler, and it returns no state.
    const exact =
      step.returned.length > 0 ? exactlyUntilThrow(handler) : byStatement(handler, !isExecutor(step, fragments));
    if ("why" in exact)
      return [{ fragment, handler, slices: [], refusals: [refuseInexactSlice(step, fragment, exact)] }];
    const { slices, refused } = inferSlices(protocol, role, exact, fragment.effects, owned, step.dividesByKey);
    return [{ fragment, handler, slices, refusals: refused.map((refusal) => refuseSlice(step, fragment, refusal)) }];
  });
  const refusals = found.flatMap((sliced) => sliced.refusals);
  if (refusals.length > 0) return { refusals };
  const taken = new Set(reservedNames(role));
  const slices = found.flatMap(({ fragment, handler, slices: own }) =>
    own.map((slice): SplitSlice => {
      const name = forwardName(role, handler.name, slice.effects, taken);
      taken.add(name);
      return { name, handler: handler.name, slice, fragment };
    }),
  );
  const uneven = refuseUnevenSlices(step, slices);
  return uneven.length > 0 ? { refusals: uneven } : { slices };
}
