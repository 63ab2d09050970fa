/**
 * Finds the exceptions that make the order of messages observable: those that depend on state, and those that follow an
 * effect. Any other exception only drops its message, in every order.
 *
 * Accepted, because a malformed vote throws before it has changed anything:
 *
 *     @On() vote(m: { voter: string }) {
 *       decodeURI(m.voter);
 *       this.voters.add(m.voter);
 *       if (this.voters.size >= 2 && !this.told) { this.told = true; this.log.noted({ id: "quorum" }); }
 *     }
 *
 * Refused, because a malformed vote counts, but the threshold is never tested if that vote is the last:
 *
 *     @On() vote(m: { voter: string }) {
 *       this.voters.add(m.voter);
 *       decodeURI(m.voter);
 *       if (this.voters.size >= 2 && !this.told) { this.told = true; this.log.noted({ id: "quorum" }); }
 *     }
 */
import type { Access, ThrowSite, WriteEffect } from "../../model/effect.ts";
import { exactly } from "../../model/exact.ts";
import { isOneOf } from "../../model/operator.ts";
import { contains } from "../../model/span.ts";
import type { Cell, Term } from "../../model/term.ts";
import type { ComponentView } from "./component.ts";
import { isPresenceOf } from "./joins.ts";
import { isSameCell, readsState } from "./terms/normaliseTerms.ts";
import type { OrderBlocker } from "./orderBlocker.ts";
import { guardsOf, impliedBy, type HandlerView } from "./views.ts";

export function checkThrows(component: ComponentView, view: HandlerView): readonly OrderBlocker[] {
  const { body, name } = view.handler;
  if (body === undefined) return [];
  const throws = body.throws.filter((site) => !isRuledOut(component, view, site, body.reads));
  const inHandler = { handler: name, other: undefined };
  const onState = throws.filter((site) => dependsOnState(site, body.reads));
  if (onState.length > 0) {
    return onState.map(({ why, fix, span }) => ({
      kind: "opaque",
      ...inHandler,
      span,
      why: { what: `${why}; and whether it does depends on what has been handled before`, fix },
    }));
  }
  const exact = exactly({ ...body, throws });
  return "why" in exact ? [{ kind: "late-throw", ...inHandler, span: exact.span, why: exact.why }] : [];
}

function dependsOnState({ causes, guard = [] }: ThrowSite, reads: readonly Access[]): boolean {
  return (causes?.some(readsState) ?? reads.length > 0) || guard.some(({ term }) => readsState(term));
}

/** Tests whether a site needs a value to be missing that its guard or an earlier write shows to be present. */
function isRuledOut(component: ComponentView, view: HandlerView, site: ThrowSite, reads: readonly Access[]): boolean {
  const guard = site.guard ?? [];
  if (site.unless === undefined) return false;
  const present = guard.flatMap((condition) => guardsOf(view.handler, condition, component.monotoneState.meaning));
  const observedAfter = (cell: Cell): number => {
    const here = reads.find((access) => contains(site.span, access.span) && isSameCell(access.cell, cell));
    return here?.after ?? view.after(cell);
  };
  const certainWrites = component.writes.filter(
    ({ handler, guards }) => handler === view && impliedBy(guards, present),
  );
  const isPresent = (cell: Cell): boolean =>
    present.some(({ formula }) => isPresenceOf(formula, cell)) ||
    certainWrites.some(({ effect }) => storesValueIn(effect, cell) && effect.id < observedAfter(cell));
  return isNeverMissing(site.unless, isPresent);
}

function storesValueIn({ operation, cell }: WriteEffect, target: Cell): boolean {
  return (operation === "set" || operation === "putIfAbsent") && isSameCell(cell, target);
}

/** Tests whether a value is a cell that is present, a new object, or a choice between such values. */
function isNeverMissing(term: Term, isPresent: (cell: Cell) => boolean): boolean {
  if (term.kind === "read") return isPresent(term.cell);
  if (term.kind !== "pure") return term.kind === "record";
  const holds = (operand: Term): boolean => isNeverMissing(operand, isPresent);
  if (term.op === "?:") return term.args.slice(1).every(holds);
  return term.op === "??" ? term.args.some(holds) : isOneOf(term.op, ["array", "set", "map"]);
}
