/**
 * Chooses the refusal to report if no placement is legal. It prefers the placement that the author probably had in
 * mind.
 *
 * `{ main: { by: "id", into: 2 } }` is refused here. `begin` looks like a change of settings, so the refusal blames the
 * write in `put` (RVN330), and not the fact that `epoch` has no key:
 *
 *     @Ask() begin() { this.epoch += 1; }
 *     @Ask() put(m: { id: string; epoch: number }) { this.rows.set(m.id, this.epoch); this.epoch = m.epoch; }
 *
 * It is accepted without that write:
 *
 *     @Ask() put(m: { id: string }) { this.rows.set(m.id, this.epoch); }
 */
import { keyScopeOf } from "../../../analysis/dependencies/keyScope.ts";
import { inferFootprint } from "../../../analysis/footprints/inferFootprints.ts";
import { placementsOf, isKeyless, type StatePlacement } from "../../../analysis/replication/placeState.ts";
import { checkReplicated } from "../../../analysis/replication/replicatedHandler.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { distinctBy } from "../../../model/lists.ts";
import { type Handler, effectsIn, isAsked } from "../../../model/protocol.ts";
import { refusePlacement, refuseReplication, refuseSealing } from "./replicationRefusals.ts";
import type { SealBlocker } from "../sealing.ts";
import { partitionByKeys } from "../partitionByKeys.ts";
import type { PartitioningStep } from "../../rule.ts";
import { isAllEntries } from "../../../analysis/replication/entryLists.ts";
import {
  candidatesOf,
  hasBlockedHandler,
  isTiedToKey,
  withoutReplicas,
  type PlacementCandidate,
  type CheckedHandler,
} from "../placementCandidates.ts";
import type { CheckedPlacement } from "../checkPlacement.ts";
import type { ReplicationBlocker, ReplicationProblem } from "../../../analysis/replication/replicatedHandler.ts";
import type { Effect } from "../../../model/effect.ts";

type Check = (candidate: PlacementCandidate) => CheckedPlacement | undefined;

/** Returns undefined if the other rules explain the refusal better. */
export function refuseClosest(step: PartitioningStep, rule: string, check: Check): readonly Diagnostic[] | undefined {
  const intended = findIntended(step, check);
  if (intended !== undefined) return refuseBlockers(step, intended);
  return refuseKeyed(step, rule) ?? refuseUnreplicable(step, rule);
}

/** Finds the first placement that the author probably had in mind, and whose keyed handlers are legal. */
export function findIntended(step: PartitioningStep, check: Check): CheckedPlacement | undefined {
  return candidatesOf(step).filter(looksIntended).map(check).find(Boolean);
}

/** Words the blockers of a placement, apart from those that follow from others. At least one remains, if there is any. */
export function refuseBlockers(step: PartitioningStep, checked: CheckedPlacement): readonly Diagnostic[] {
  const { placement } = checked.candidate;
  return [
    ...mainHandlerBlockers(checked).map((blocker) => refuseReplication(step, placement, blocker)),
    ...checked.placementBlockers.map((blocker) => refusePlacement(step, placement, blocker)),
    ...mainSealBlockers(checked).map((blocker) => refuseSealing(step, blocker)),
  ];
}

function mainHandlerBlockers({ candidate, placementBlockers }: CheckedPlacement): readonly ReplicationBlocker[] {
  // A start handler or the callback of a timer is refused for its trigger, whatever its code does.
  if (placementBlockers.some(({ kind }) => kind === "timer")) return [];
  const checks = candidate.checks.filter(({ handler }) => handler.trigger.kind !== "start");
  const blockers = checks.flatMap((check) => check.blockers);
  // Inexact code is reported once, and only if nothing more definite is wrong.
  const definite = blockers.filter(({ reason }) => reason.kind !== "opaque");
  return definite.length > 0 ? definite : blockers.slice(0, 1);
}

function mainSealBlockers({ sealBlockers, placementBlockers }: CheckedPlacement): readonly SealBlocker[] {
  // Initial entries also hide the types of the columns by which a list is sorted.
  if (placementBlockers.some(({ kind }) => kind === "initial-entries")) return [];
  return distinctBy(sealBlockers, ({ seen, send }) => JSON.stringify(seen?.span ?? send.effect.span));
}

/** Guesses whether the author meant the replicated handlers of a candidate to run on every partition. */
function looksIntended(candidate: PlacementCandidate): boolean {
  const { placement, checks, everywhere } = candidate;
  if (checks.some((check) => misusesCollection(placement, check))) return false;
  // No placement allows a timer without a key, and the other rules explain that better.
  if (everywhere.some((check) => hasBlocker(check, "timer"))) return false;
  if (placement.replicas.size === 0 && !hasBlockedHandler(candidate)) return true;
  return everywhere.some((check) => looksReplicated(placement, check));
}

/**
 * The search may replicate any collection. If a keyed handler or a request writes it, the fault lies with the code that
 * ignores its keys.
 */
function misusesCollection({ replicas, state }: StatePlacement, check: CheckedHandler): boolean {
  const writesCollection = (effect: Effect): boolean =>
    effect.kind === "write" && replicas.has(effect.cell.field) && !isKeyless(state.role, effect.cell.field);
  return effectsIn(check.handler).some(writesCollection) && (isTiedToKey(check) || isAsked(check.handler));
}

/** Tests whether a handler has the shape of a sweep, a listing or a change of settings. */
function looksReplicated(placement: StatePlacement, check: CheckedHandler): boolean {
  const { handler, sealed, blockers, isPerEntry } = check;
  if (isPerEntry === true || sealed.length > 0) return true;
  // A loop that updates its current entry is legal, so a single blocker lies inside it.
  if (blockers.length === 1 && updatesCurrentEntry(placement, handler)) return true;
  if (handler.trigger.kind === "every") return hasBlocker(check, "input", "throws", "opaque");
  if (handler.trigger.kind !== "message") return false;
  return placement.replicas.size > 0 || isAsked(handler) || hasBlocker(check, "opaque");
}

function updatesCurrentEntry({ state }: StatePlacement, handler: Handler): boolean {
  return effectsIn(handler).some((effect) => {
    if (effect.kind !== "write" || !state.fields.has(effect.cell.field)) return false;
    const [key] = effect.cell.keys;
    return key?.kind === "element" && isAllEntries(key.of, state);
  });
}

function hasBlocker({ blockers }: CheckedHandler, ...kinds: readonly ReplicationProblem["kind"][]): boolean {
  return blockers.some(({ reason }) => kinds.includes(reason.kind));
}

/**
 * Returns the refusals of the keyed handlers alone. The other rules would blame a handler that can run on every
 * partition.
 */
function refuseKeyed(step: PartitioningStep, rule: string): readonly Diagnostic[] | undefined {
  for (const candidate of candidatesOf(step)) {
    if (hasBlockedHandler(candidate) && !looksIntended(candidate)) continue;
    const blockers = candidate.checks.flatMap((check) => check.blockers);
    if (blockers.some(({ reason }) => preventsReplicas(candidate.placement, reason))) continue;
    const rest = partitionByKeys({ ...step, ...candidate.keyed }, rule, candidate.scope, candidate.keyAnalysis());
    return rest.kind === "refused" ? rest.refusals : undefined;
  }
  return undefined;
}

/** Tests for state that cannot be replicated, which the other rules report. */
function preventsReplicas({ replicas }: StatePlacement, reason: ReplicationProblem): boolean {
  if (reason.kind === "keyed") return reason.write !== undefined;
  // The refusal of the keyed handlers covers their own `@Fifo` order. A listing whose sort has ties is explained once the
  // keys agree; the other rules would only ask for a sorted list.
  return replicas.size > 0 && reason.kind !== "fifo" && reason.kind !== "reply-order";
}

/** Returns the refusals of the handlers that cannot run on every partition, if others can. */
function refuseUnreplicable(step: PartitioningStep, rule: string): readonly Diagnostic[] | undefined {
  const [placement] = placementsOf(step.role, step.handlers);
  if (placement === undefined) return undefined;
  const blocked = placement.replicated.filter(
    (handler) => checkReplicated(handler, placement.state).blockers.length > 0,
  );
  if (blocked.length === 0 || blocked.length === placement.replicated.length) return undefined;
  const written = blocked
    .flatMap((handler) => inferFootprint(step.role, handler).accesses)
    .flatMap(({ cell, write }) => (write === undefined ? [] : [cell.field]));
  const replicas = new Set([...placement.replicas].filter((field) => !written.includes(field)));
  const rest = withoutReplicas(step, { ...placement, replicas }, [...placement.others, ...blocked]);
  const decided = partitionByKeys(rest, rule, keyScopeOf(step));
  return decided.kind === "refused" ? decided.refusals : undefined;
}
