/**
 * A broadcast is a forward that takes one position in the sequence of every partition. It lets an ordered partitioning
 * clear, sweep, count or list its state, without a coordinator and without a pause.
 *
 * Accepts `{ store: { moves: ["rows"], by: "id", into: 2 } }` here. The forward of `reset` goes to every partition:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, ++this.count); }
 *     @On() reset() { this.count = 0; this.rows.clear(); }
 *
 * Refuses it (RVN334) if an iteration uses another entry than its own:
 *
 *     @On() reset() { this.count = 0; for (const id of [...this.rows.keys()]) this.rows.delete(id + "!"); }
 *
 * Precondition:
 * - The other forwards meet the precondition of ordered partitioning.
 * - A broadcast treats each entry on its own, as a replicated handler does (partialPartitioning.ts), and there is no
 *   replicated field. One partition sends each of its messages, or they are sealed (sealing.ts).
 * - Instead, it may refill collections, without a read or an output. Each partition builds all entries, and
 *   drops those of the others before its next forward.
 * - The component stores nothing.
 *
 * τ(a) is still the instant at which a ran upstream.
 * - Conflict order. When a partition runs a broadcast of a, it has applied exactly its share of the earlier forwards.
 *   Its entries are thus the original's at that statement, however far the others lag, and together the partitions have
 *   each entry once. All forwards of a are consecutive, so no activation sees some of them without the others.
 * - Causal and external order. Every fragment of a message leaves after τ(a), and its consumer is ordered later.
 * - Channel order. No forward sends to a `@Fifo` handler.
 *
 * Crashes. A partition that misses a broadcast applies nothing after it, and the restart discards the entries of all.
 * A message with a missing fragment is never delivered, which is an omission.
 */
import { keyScopeOf } from "../../analysis/dependencies/keyScope.ts";
import { primitiveOfTerm } from "../../analysis/dependencies/primitives.ts";
import { inferFootprint } from "../../analysis/footprints/inferFootprints.ts";
import { isDurable } from "../../analysis/footprints/unstableReads.ts";
import { placementsOf, type StatePlacement } from "../../analysis/replication/placeState.ts";
import { findPlacementBlockers, findStartingEntries } from "../../analysis/replication/placementBlockers.ts";
import { isWhole } from "../../analysis/replication/partitionedState.ts";
import { checkReplicated } from "../../analysis/replication/replicatedHandler.ts";
import type { Partitioning } from "../../model/component.ts";
import { comprehensionOf } from "../../model/comprehension.ts";
import type { WriteEffect } from "../../model/effect.ts";
import { lookUp } from "../../model/lookUp.ts";
import { findStateField, type Handler } from "../../model/protocol.ts";
import type { PartitioningAttempt, PartitioningStep } from "../rule.ts";
import { haveSameOwners } from "./chooseKeys.ts";
import { partitionByKeys } from "./partitionByKeys.ts";
import { refusePlacement, refuseReplication, refuseSealing } from "./refusals/replicationRefusals.ts";
import { checkSealing } from "./sealing.ts";
import type { Term } from "../../model/term.ts";

/** Returns undefined unless the forwards that use whole collections are the only blocker to partitioning. */
export function tryBroadcasts(step: PartitioningStep, rule: string): PartitioningAttempt | undefined {
  const { role, protocol } = step;
  const placement = placementsOf(role, step.handlers).find(({ replicas }) => replicas.size === 0);
  const stores = role.handlers.some(({ body }) => body?.effects.some((effect) => isDurable(role, effect)));
  if (placement === undefined || stores) return undefined;
  if (!placement.replicated.every(({ name }) => step.fragments.some((fragment) => fragment.name === name)))
    return undefined;
  const handlers = placement.others.map(({ name }) => name);
  const fragments = step.fragments.filter(({ name }) => handlers.includes(name));
  const keyed = partitionByKeys({ ...step, handlers, fragments }, rule, keyScopeOf(step));
  if (keyed.kind === "refused") return undefined;
  const checks = placement.replicated.map((handler) => {
    const replaces = findReplacedFields(handler, placement, keyed.outcome);
    const check =
      replaces.length > 0 ? { sends: {}, sealed: [], blockers: [] } : checkReplicated(handler, placement.state);
    return { ...check, name: handler.name, replaces };
  });
  const blockers = checks.flatMap((check) => check.blockers);
  const starting = findStartingEntries(placement);
  if (starting.injected.length > 0 || blockers.some(({ reason }) => reason.kind === "keyed")) return undefined;

  const originalOf = (name: string): string =>
    step.fragments.find((fragment) => fragment.name === name)?.handler ?? name;
  const areTogether = (a: string, b: string): boolean => haveSameOwners(keyed.policies, a, b);
  const ofState = [...findPlacementBlockers(placement, keyed.outcome.positions, areTogether), ...starting.blockers];
  const sealedSends = checks.flatMap(({ sealed }) => sealed);
  const ofSeals = sealedSends.flatMap((send) => checkSealing(protocol, { ...send, handler: originalOf(send.handler) }));
  const refusals = [
    ...blockers.map((blocker) =>
      refuseReplication(step, placement, { ...blocker, handler: originalOf(blocker.handler) }),
    ),
    ...ofState.map((blocker) => refusePlacement(step, placement, blocker)),
    ...ofSeals.map((blocker) => refuseSealing(step, blocker)),
  ];
  const facts = checks.map(
    ({ name }) =>
      `\`${name}\` uses a whole collection, so it takes one position in the sequence of every partition. None of them pauses.`,
  );
  return {
    refusals,
    proof: { ...keyed.proof, facts: [...keyed.proof.facts, ...facts] },
    outcome: {
      ...keyed.outcome,
      broadcasts: Object.fromEntries(checks.map(({ name, sends, replaces }) => [name, { sends, replaces }])),
    },
  };
}

/**
 * Lists the fields of a forward that only refills them, as by `this.data = new Map(pairs)`, or by `clear` and a loop
 * with `set`. Dropping the foreign entries then takes no longer than creating them.
 */
function findReplacedFields(
  handler: Handler,
  placement: StatePlacement,
  partitioning: Partitioning,
): readonly string[] {
  const { effects = [], reads = [], sequence } = handler.body ?? {};
  const writes = effects.filter((effect) => effect.kind === "write");
  const fields = [...new Set(writes.map(({ cell }) => cell.field))];
  const onlyWrites =
    writes.length === effects.length && reads.every(({ onlyLocates }) => onlyLocates) && sequence?.reply === undefined;
  // A constant or a part of the forward may have other users, from which no entry must vanish.
  const isNewCollection = (value: Term): boolean => value.kind === "record" || comprehensionOf(value) !== undefined;
  const isOwn = ({ cell, value }: WriteEffect): boolean =>
    !isWhole(cell) || value === undefined || isNewCollection(value);
  const isEmptied = (field: string): boolean =>
    writes.some(({ cell, guard }) => cell.field === field && isWhole(cell) && guard.length === 0);
  const isRefilled = (field: string): boolean => isEmptied(field) && isRoutedByName(field, placement, partitioning);
  return onlyWrites && writes.every(isOwn) && fields.every(isRefilled) ? fields : [];
}

/** Tests whether the key of an entry is its routing key. A record turns 1 into "1", which has another partition. */
function isRoutedByName(
  field: string,
  { state: { role }, others }: StatePlacement,
  { owners, unknownOwners = [], positions }: Partitioning,
): boolean {
  const is = findStateField(role, field)?.is;
  const isDirect =
    lookUp(owners, field) === undefined && !unknownOwners.includes(field) && lookUp(positions, field)?.length === 1;
  const usesStrings = (handler: Handler): boolean =>
    inferFootprint(role, handler)
      .accesses.flatMap(({ cell }) => (cell.field === field ? cell.keys.slice(0, 1) : []))
      .every((key) => primitiveOfTerm(handler, key) === "string");
  const hasStringKeys = is?.kind === "state" && is.hasStringKeys === true;
  return isDirect && hasStringKeys && others.every(usesStrings);
}
