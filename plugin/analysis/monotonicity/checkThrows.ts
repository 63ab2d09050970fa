/**
 * Finds throws that depend on state. An activation that throws is rolled back, so such a throw makes message order
 * observable.
 */
import type { Access, ThrowSite } from "../../model/effect.ts";
import { contains } from "../../model/span.ts";
import type { Cell, Term } from "../../model/term.ts";
import type { ComponentView } from "./component.ts";
import { isPresenceOf } from "./joins.ts";
import { isSamePlace, readsState } from "./terms/normaliseTerms.ts";
import type { OrderBlocker } from "./orderBlocker.ts";
import { guardsOf, impliedBy, type HandlerView } from "./views.ts";

export function checkThrows(component: ComponentView, view: HandlerView): readonly OrderBlocker[] {
  const { body, name } = view.handler;
  return (body?.throws ?? []).flatMap((site): readonly OrderBlocker[] => {
    if (!dependsOnState(component, view, site, body?.reads ?? [])) return [];
    const why = `${site.why}; and whether it does depends on what has been handled before`;
    return [{ kind: "opaque", handler: name, span: site.span, why, other: undefined }];
  });
}

function dependsOnState(
  component: ComponentView,
  view: HandlerView,
  site: ThrowSite,
  reads: readonly Access[],
): boolean {
  const guard = site.guard ?? [];
  const isOnState = (site.causes?.some(readsState) ?? reads.length > 0) || guard.some(({ term }) => readsState(term));
  if (!isOnState || site.unless === undefined) return isOnState;
  const present = guard.flatMap((condition) => guardsOf(view.handler, condition, component.monotoneState.meaning));
  const observedAfter = (cell: Cell): number => {
    const here = reads.find((access) => contains(site.span, access.span) && isSamePlace(access.cell, cell));
    return here?.after ?? view.after(cell);
  };
  const isPresent = (cell: Cell): boolean =>
    present.some(({ formula }) => isPresenceOf(formula, cell)) ||
    component.writes.some(
      ({ handler, effect, guards }) =>
        handler === view &&
        (effect.operation === "set" || effect.operation === "putIfAbsent") &&
        isSamePlace(effect.cell, cell) &&
        effect.id < observedAfter(cell) &&
        impliedBy(guards, present),
    );
  return !isNeverMissing(site.unless, isPresent);
}

/** Tests whether a value is a cell that is present, a new object, or a choice between such values. */
function isNeverMissing(term: Term, isPresent: (cell: Cell) => boolean): boolean {
  if (term.kind === "read") return isPresent(term.cell);
  if (term.kind !== "pure") return term.kind === "record";
  const holds = (one: Term): boolean => isNeverMissing(one, isPresent);
  if (term.name === "?:") return term.args.slice(1).every(holds);
  return term.name === "??" ? term.args.some(holds) : ["array", "set", "map"].includes(term.name);
}
