/**
 * Collects all that prevents one placement of partial partitioning: in the handlers that would run on every partition,
 * in their triggers, in the state, and in the receivers of sealed messages.
 *
 * Under `{ main: { by: "id", into: 2 } }`, nothing prevents a replica of `epoch` here:
 *
 *     @Ask() put(m: { id: string }) { this.rows.set(m.id, this.epoch); }
 *     @Ask() begin() { this.epoch += 1; }
 *
 * A start handler that writes the replica does (RVN338), because a partition could handle a message before it:
 *
 *     @OnStart() open() { this.epoch = 7; }
 */
import { inferFootprint, stateFields } from "../../analysis/footprints/inferFootprints.ts";
import type { StatePlacement } from "../../analysis/replication/placeState.ts";
import {
  clearedFields,
  findStartingEntries,
  findPlacementBlockers,
  findSweepingTimer,
  isNeverRepeated,
  type PlacementBlocker,
} from "../../analysis/replication/placementBlockers.ts";
import type { Partitioning, Proof, ReplicatedHandler } from "../../model/component.ts";
import { shapeOf, type Handler } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { isWallClock } from "../../model/term.ts";
import { orderedSends } from "../decoupling/refusals/separatedFifo.ts";
import { checkSealing, type SealBlocker } from "./sealing.ts";
import { haveSameOwners } from "./chooseKeys.ts";
import { partitionByKeys } from "./partitionByKeys.ts";
import type { PartitioningStep } from "../rule.ts";
import { isAllEntries } from "../../analysis/replication/entryLists.ts";
import type { PlacementCandidate, CheckedHandler } from "./placementCandidates.ts";
import { proveReplication } from "./proveReplication.ts";
import type { ReplicationBlocker } from "../../analysis/replication/replicatedHandler.ts";

/** A candidate, with all that prevents it. The proof and the outcome hold only if there is no blocker. */
export interface CheckedPlacement {
  readonly candidate: PlacementCandidate;
  /** Why a handler cannot run on each partition separately. */
  readonly handlerBlockers: readonly ReplicationBlocker[];
  /** Why the state, or the trigger of a replicated handler, does not permit the placement. */
  readonly placementBlockers: readonly PlacementBlocker[];
  /** Why a receiver could tell that a message was merged from fragments. */
  readonly sealBlockers: readonly SealBlocker[];
  readonly proof: Proof;
  readonly outcome: Partitioning;
}

export function isLegal({ handlerBlockers, placementBlockers, sealBlockers }: CheckedPlacement): boolean {
  return handlerBlockers.length === 0 && placementBlockers.length === 0 && sealBlockers.length === 0;
}

/** Returns undefined if the remaining state cannot be partitioned by keys either. */
export function checkPlacement(
  step: PartitioningStep,
  rule: string,
  candidate: PlacementCandidate,
): CheckedPlacement | undefined {
  const { placement, checks, everywhere, keyed, scope } = candidate;
  const rest = partitionByKeys({ ...step, ...keyed }, rule, scope, candidate.keyAnalysis());
  if (rest.kind === "refused") return undefined;
  const ofLoops = positionsOfLoopState(candidate, rest.outcome);
  const positions = { ...ofLoops, ...rest.outcome.positions };
  const areTogether = (a: string, b: string): boolean =>
    Object.hasOwn(ofLoops, a) || Object.hasOwn(ofLoops, b) || haveSameOwners(rest.policies, a, b);
  const starting = findStartingEntries(placement);
  const ofTriggers = placement.replicated.flatMap((handler) => findTriggerBlockers(step, placement, handler));
  // A start handler or the callback of a timer can never run on every partition, so nothing else about it matters.
  const decisive = [
    ...ofTriggers.filter(({ kind }) => kind === "timer"),
    ...ofTriggers.filter(({ kind }) => kind === "start"),
  ];
  // The accesses of an opaque handler are only assumed, so they justify no further blocker. The handler has one of its
  // own.
  const isOpaque = everywhere.some(({ handler }) => inferFootprint(step.role, handler).opaque.length > 0);
  const placementBlockers =
    decisive.length > 0 || isOpaque
      ? decisive
      : [...findPlacementBlockers(placement, positions, areTogether), ...starting.blockers, ...ofTriggers];
  const sealed = everywhere.flatMap((check) => check.sealed);
  const handlers = Object.fromEntries(everywhere.map((check) => [check.handler.name, describeRound(placement, check)]));
  const anyOrder = everywhere.flatMap((check) => concatenatedReads(placement, check));
  return {
    candidate,
    handlerBlockers: checks.flatMap(({ blockers }) => blockers),
    placementBlockers,
    sealBlockers: sealed.flatMap((send) => checkSealing(step.protocol, send)),
    proof: proveReplication(step, candidate, rest.proof),
    outcome: {
      ...rest.outcome,
      positions,
      replication: {
        coordinator: "coordinator",
        fields: [...placement.replicas],
        handlers,
        ...(anyOrder.length > 0 && { anyOrder }),
        ...(starting.injected.length > 0 && { startsEmpty: starting.injected }),
      },
    },
  };
}

/** Checks that a replicated handler has a suitable trigger, runs in one component, and sends to no `@Fifo` handler. */
function findTriggerBlockers(
  step: PartitioningStep,
  { state }: StatePlacement,
  handler: Handler,
): readonly PlacementBlocker[] {
  const { name, nameSpan, trigger } = handler;
  const blockers: PlacementBlocker[] = [];
  const isFragment = step.fragments.some((fragment) => fragment.name === name);
  if (isFragment || step.forwarding?.includes(name) === true)
    blockers.push({ kind: "forwards", handler, span: nameSpan });
  if (trigger.kind === "after") blockers.push({ kind: "one-shot", handler, span: nameSpan });
  if (trigger.kind === "start") blockers.push({ kind: "start", handler, span: nameSpan });
  const timer = findSweepingTimer(handler, state);
  if (timer !== undefined) blockers.push({ kind: "timer", handler, span: timer });
  for (const { span } of orderedSends(step.protocol, step.role, name))
    blockers.push({ kind: "ordered-send", handler, span });
  return blockers;
}

/**
 * Partitions the fields that no keyed handler uses, such as a set of running retries. An iteration uses them under the
 * key of its entry, which is the routing key unless a function maps it to one.
 */
function positionsOfLoopState(
  { placement: { state, others }, everywhere }: PlacementCandidate,
  { positions, owners, unknownOwners }: Partitioning,
): Partitioning["positions"] {
  if ((owners ?? unknownOwners) !== undefined || Object.values(positions).some(({ length }) => length > 1)) return {};
  const fieldsOf = (handler: Handler): readonly string[] => stateFields(inferFootprint(state.role, handler));
  const taken = others.flatMap(fieldsOf);
  const used = everywhere.filter(({ isPerEntry }) => isPerEntry).flatMap(({ handler }) => fieldsOf(handler));
  const isKeyedField = (field: string): boolean => ["map", "set"].includes(shapeOf(state.role, field)?.kind ?? "");
  const own = used.filter((field) => state.fields.has(field) && !taken.includes(field) && isKeyedField(field));
  return Object.fromEntries(own.map((field) => [field, [0]]));
}

function describeRound(placement: StatePlacement, { handler, sends, isPerEntry }: CheckedHandler): ReplicatedHandler {
  const clears = clearedFields(placement, handler);
  // An iteration may resume the continuation of another handler, which then reads the clock within the round.
  const readsClock = isPerEntry ?? handler.body?.inputs?.some(isWallClock) === true;
  return {
    sends,
    ...(readsClock && { readsClock }),
    ...(isPerEntry && { isPerEntry }),
    ...(clears.length > 0 && { clears }),
    ...(isNeverRepeated(placement, handler) && { repeats: false }),
  };
}

/** Lists the scans of a handler that sends entries in the order of their partitions. */
function concatenatedReads({ state }: StatePlacement, { handler, sends }: CheckedHandler): readonly Span[] {
  const columns = Object.values(sends).flatMap((send) => (send.kind === "sealed" ? send.columns : []));
  if (!columns.some(({ isConcatenated }) => isConcatenated)) return [];
  return inferFootprint(state.role, handler)
    .accesses.filter(({ cell }) => isAllEntries({ kind: "read", cell }, state))
    .map(({ span }) => span);
}
