/**
 * Decides whether each partition can run a recovery handler on its own entries.
 *
 * Accepted, because each iteration sets the timer of its own entry:
 *
 *     @OnRecover() resume() { for (const id of this.rows.keys()) this.timers.due.set(100, id); }
 *
 * Refused, because every partition would send the message:
 *
 *     @OnRecover() resume() { this.clients.at("admin").got({ text: "restarted" }); }
 *
 * The handler must consist of loops over whole collections whose iterations are independent. Every effect lies in
 * exactly one such loop, and an iteration accesses only state under the key of its own entry. Nothing passes between
 * iterations: no local variable, no early exit, and no exception, which would skip the later ones.
 */
import type { Operator } from "../../model/operator.ts";
import { printReason, type Reason } from "../../model/reason.ts";
import { lookUp } from "../../model/lookUp.ts";
import { loopOf } from "../../model/comprehension.ts";
import { exactlyUntilThrow } from "../../model/exact.ts";
import type { Coupling, Effect, HandlerBody, InputSite, ThrowSite } from "../../model/effect.ts";
import { shapeOf, type Handler, type Role } from "../../model/protocol.ts";
import { isWallClock, subterms, termsWithin, type Cell, type Term } from "../../model/term.ts";
import type { Span } from "../../model/span.ts";
import { inferFootprint, termsOf, type StateAccess } from "../footprints/inferFootprints.ts";
import { isDurable } from "../footprints/unstableReads.ts";

export interface RecoveryBlocker {
  readonly kind: "recovery";
  readonly handler: string;
  readonly span: Span;
  readonly reason: RecoveryProblem;
}

export type RecoveryProblem =
  /** The handler's guards and regions are unreliable. */
  | { readonly kind: "opaque"; readonly why: Reason }
  | { readonly kind: Coupling["kind"] }
  /** The handler leaves a callback behind, which is no effect of one iteration. */
  | { readonly kind: "continues" }
  | { readonly kind: "input"; readonly name: string }
  /** An exception would end the handler on one partition only. */
  | { readonly kind: "throws"; readonly site: ThrowSite }
  | { readonly kind: "not-partitioned"; readonly access: StateAccess }
  /** The access involves an entry other than that of the current iteration, or all entries at once. */
  | { readonly kind: "other-entry"; readonly access: StateAccess }
  /** The effect belongs to no entry, so every partition would perform it. */
  | { readonly kind: "outside-loop" }
  /** The effect happens for each pair of entries, which may be on different partitions. */
  | { readonly kind: "pairs" }
  /** The effect is durable, and a crash could leave it applied on some partitions only. */
  | { readonly kind: "writes" }
  /** The field may have initial entries, which every partition would have. */
  | { readonly kind: "initial-entries"; readonly field: string; readonly isKnown: boolean }
  /** The effect depends on other iterations of the loop. */
  | { readonly kind: "cross-iteration"; readonly why: string };

/** The positions of the routing key among the keys of each field, one per segment of the routing key. */
export type KeyPositions = { readonly [field: string]: readonly number[] };

/** Returns undefined if each partition can run the recovery handler on its own entries. */
export function findRecoveryBlocker(
  role: Role,
  handler: Handler,
  positions: KeyPositions,
): RecoveryBlocker | undefined {
  const blocker = checkRecovery(role, handler, positions);
  return blocker && { kind: "recovery", handler: handler.name, ...blocker };
}

/**
 * Tests whether a recovery handler does more than the partitions may do without agreeing on it. A coordinator must then
 * run it as a round (replication/perEntry.ts).
 */
export function needsRound(role: Role, handler: Handler): boolean {
  const { body } = handler;
  if (body?.entryLoops === undefined) return false;
  const isSummary = "why" in exactlyUntilThrow(handler) || body.continues !== undefined;
  const stores = body.effects.some((effect) => isDurable(role, effect));
  if (isSummary || stores) return true;
  return body.throws.length > 0 || findObservedInput(body) !== undefined;
}

function findObservedInput({ effects, inputs }: HandlerBody): InputSite | undefined {
  const used = new Set(effects.flatMap(observedTermsOf).flatMap((term) => termsWithin(term)));
  return inputs?.find((input) => !isWallClock(input) || used.has(input.term));
}

function checkRecovery(
  role: Role,
  handler: Handler,
  positions: KeyPositions,
): Pick<RecoveryBlocker, "span" | "reason"> | undefined {
  const found = (span: Span, reason: RecoveryProblem) => ({ span, reason });
  const { body } = handler;
  if (body === undefined) return undefined;
  if (body.continues !== undefined) return found(body.continues, { kind: "continues" });
  // Every throw site is refused below.
  const exact = exactlyUntilThrow(body);
  if ("why" in exact) return found(exact.span, { kind: "opaque", why: exact.why });
  const [thrown] = body.throws;
  if (thrown !== undefined) return found(thrown.span, { kind: "throws", site: thrown });
  const input = findObservedInput(body);
  if (input !== undefined) return found(input.span, { kind: "input", name: input.name });
  for (const access of inferFootprint(role, handler).accesses) {
    const keyPositions = lookUp(positions, access.cell.field);
    if (keyPositions === undefined) return found(access.span, { kind: "not-partitioned", access });
    const fits =
      access.write === undefined && isWhole(access.cell)
        ? isLoopable(role, access.cell, positions)
        : keyPositions.every((at) => isOwnKey(access.cell.keys[at]));
    if (!fits) return found(access.span, { kind: "other-entry", access });
  }
  for (const effect of body.effects) {
    const reason = checkEffect(effect) ?? (isDurable(role, effect) ? { kind: "writes" as const } : undefined);
    if (reason !== undefined) return found(effect.span, reason);
  }
  return undefined;
}

/** Tests whether a cell is the read that a loop makes of a whole field. */
function isWhole({ keys, aspect }: Cell): boolean {
  return keys.length === 0 && (aspect === "order" || aspect === "entries");
}

/** Tests whether a loop over a field yields routing keys: the keys of a map, or the elements of a set. */
function isLoopable(role: Role, { field }: Cell, positions: KeyPositions): boolean {
  const shape = shapeOf(role, field)?.kind;
  return (shape === "map" || shape === "set") && lookUp(positions, field)?.every((at) => at === 0) === true;
}

/** Tests whether a term is the key of the current entry in a loop over a whole field. */
function isOwnKey(term: Term | undefined): term is OwnKey {
  return term?.kind === "element" && term.of.kind === "read" && isWhole(term.of.cell);
}

type OwnKey = Extract<Term, { readonly kind: "element" }> & { readonly of: Extract<Term, { readonly kind: "read" }> };

/**
 * The functions by which a delay may depend on the clock. No reading of it decides whether their result is infinite.
 */
const DELAY_FUNCTIONS: ReadonlySet<Operator> = new Set(["-", "Math.max", "Math.min"]);

/**
 * Lists the terms of an effect, apart from the clock in a delay. A timer may fire at any moment, so nothing observes
 * that reading.
 */
function observedTermsOf(effect: Effect): readonly Term[] {
  const withoutClock = (term: Term): readonly Term[] => {
    if (term.kind === "opaque" && isWallClock(term.input)) return [];
    return term.kind === "pure" && DELAY_FUNCTIONS.has(term.op) ? term.args.flatMap(withoutClock) : [term];
  };
  return effect.kind === "timer" && effect.milliseconds !== undefined
    ? [...termsOf({ ...effect, milliseconds: undefined }), ...withoutClock(effect.milliseconds)]
    : termsOf(effect);
}

function checkEffect(effect: Effect): RecoveryProblem | undefined {
  const loops = effect.guard.flatMap(({ term, negated }) =>
    !negated && term.kind === "read" && isWhole(term.cell) ? [term.cell] : [],
  );
  const [own, other] = loops;
  if (own === undefined) return { kind: "outside-loop" };
  if (other !== undefined) return { kind: "pairs" };
  const guards = effect.guard.flatMap(({ term }) => (term.kind === "read" && term.cell === own ? [] : [term]));
  const operands = observedTermsOf({ ...effect, guard: [] });
  const wrong = [...guards, ...operands].flatMap((term) => crossIterationReasons(term, own))[0];
  return wrong === undefined ? undefined : { kind: "cross-iteration", why: wrong };
}

/** Describes each dependency of a term beyond the current entry. A value from an earlier iteration is opaque. */
function crossIterationReasons(term: Term, own: Cell): readonly string[] {
  const inside = (part: Term): readonly Term[] => {
    const loop = loopOf(part);
    if (loop !== undefined) return [loop.of];
    return isOwnKey(part) ? [] : subterms(part);
  };
  return termsWithin(term, inside).flatMap((part) => {
    if (part.kind === "opaque") return [printReason(part.why)];
    if (isOwnKey(part)) return part.of.cell === own ? [] : ["the entry belongs to another loop"];
    return part.kind === "read" && isWhole(part.cell) ? [`it reads all of \`${part.cell.field}\``] : [];
  });
}
