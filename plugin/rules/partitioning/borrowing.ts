/**
 * Borrowing runs a rare handler unchanged and once, on the coordinator, with copies of the state that it needs.
 * Escalation decides that for each activation of a keyed handler.
 *
 * Accepts `{ main: { by: "id", into: 2, borrows: ["copy"] } }` here, although `copy` uses two keys:
 *
 *     @Ask() hit(m: { id: string }) { const box = this.boxes.get(m.id); return box ? ++box.n : 0; }
 *     @Ask() add(m: { id: string }) { this.boxes.set(m.id, { n: 0 }); }
 *     @Ask() copy(m: { id: string; to: string }) { this.boxes.set(m.to, { n: this.boxes.get(m.id)?.n ?? 0 }); }
 *
 * Refuses it (RVN360) if the loan would give one mutable object to two keys:
 *
 *     @Ask() copy(m: { id: string; to: string }) { this.boxes.set(m.to, this.boxes.get(m.id) ?? { n: 0 }); }
 *
 * Precondition. Each field is partitioned by its first key, replicated, only lent, or divided into *shares*: a number
 * that keyed handlers update without observing it (analysis/borrowing/mergedNumbers.ts), or a second index
 * (secondIndex.ts). An access is *non-local* if it writes a replica, uses an entry that is not its message's, or uses
 * shares outside a keyed handler. A handler with a non-local access is replicated if it can be (summedCounters.ts
 * covers one that uses shares), and otherwise borrows.
 * - Without the non-local accesses of the borrowing handlers, the component satisfies partial partitioning.
 * - A borrowing handler handles a message or is periodic. It may be a summary, but it is not opaque, sliced or `@Fifo`,
 *   sends to no `@Fifo` handler, uses no timer or journal, and ends within its activation.
 * - An escalating handler also runs nothing after its synchronous start, and the ownership check can compute the owner
 *   of each entry that it uses. Before it escalates, it removes nothing from an inner collection under a suspended loop.
 * - No code can tell a lent object from its copy (core/interpreter/lending.ts). No loan gives a mutable object to a
 *   second key, or replaces a partitioned collection that a continuation may hold. Changes return as edits of the
 *   partition's own objects, so the other aliases and continuations see them.
 * - No loan observes the order of partitioned entries (observedOrder.ts), unless the plan gives that order up. The
 *   borrowed partitioned fields start empty.
 * - Either all state is durable or none is.
 *
 * Mechanism. Loans run in a round of the barrier that overlaps no other. Each partition freezes and votes with its
 * copies. The coordinator runs each waiting handler and logs its changed entries, if any, and each partition stores its
 * own and resumes. An escalating handler first runs on the partition of its key. If the ownership check stops it, that
 * attempt is undone.
 *
 * For a borrowing activation a, τ(a) is the instant at which the coordinator ran it, when every partition is frozen.
 * An abandoned attempt writes and sends nothing, so it is a delay of the message. An attempt that completes has used
 * only the entries of its partition and has changed no replica, so it is a keyed activation of partial partitioning.
 * - Conflict order. A keyed activation ran either before its partition voted, so that the copy has its writes, or after
 *   the commit, so that it observes those of a. Rounds run in sequence. Two updates of shares observe nothing and
 *   commute, so they do not conflict, and their merge is the original's value at τ(a).
 * - Causal order. The message of a arrived before τ(a), and its sends leave afterwards. A consumer on a frozen partition
 *   waits for the commit.
 * - External order. No output leaves before τ(a). A later request finds each partition either frozen or up to date.
 * - Channel order. A borrowing handler neither receives nor sends an ordered message, and a frozen partition keeps its
 *   queue in order.
 *
 * Senders fence the messages that may escalate, to keep the order of a link. predictEscalation.ts proves which may not.
 *
 * Crashes. The partitions never give up their entries, so an undecided loan is a lost message. A decided one is repeated
 * from its changed entries, as a round of partial partitioning is from its input. One without changes leaves nothing
 * to repeat, and has read only stable state.
 *
 * A plan that pauses all partitions for each request is safe, but useless. Only the author knows which handlers are rare,
 * so a handler borrows only if `borrows` names it.
 */
import { assignRoutes, firstKeys, isOwn, type Routes } from "../../analysis/borrowing/assignRoutes.ts";
import { classifyState, type Classification } from "../../analysis/borrowing/classifyState.ts";
import { keyScopeOf } from "../../analysis/dependencies/keyScope.ts";
import { inferFootprint, stateFields } from "../../analysis/footprints/inferFootprints.ts";
import { inferKeys } from "../../analysis/keys/inferKeys.ts";
import { keyProblem } from "../../analysis/keys/keyProblem.ts";
import { findRoutingProblem, isRouteTerm, toKeySegment } from "../../analysis/keys/keyTerms.ts";
import { list, names } from "../../analysis/quote.ts";
import type { StatePlacement } from "../../analysis/replication/placeState.ts";
import { findStartingEntries } from "../../analysis/replication/placementBlockers.ts";
import type { Borrowing, Merges, Partitioning, Proof } from "../../model/component.ts";
import { lookUp } from "../../model/lookUp.ts";
import { printLoan } from "../../model/printLoan.ts";
import type { Handler } from "../../model/protocol.ts";
import type { PartitioningAttempt, PartitioningRule, PartitioningStep } from "../rule.ts";
import { arrangeLoans, describeBorrowers, type Arrangement } from "./arrangeLoans.ts";
import { requestedFor } from "./chooseKeys.ts";
import { partitionAround } from "./partialPartitioning.ts";
import { withoutReplicas } from "./placementCandidates.ts";
import { refuseHiddenClasses, refuseLoans, refuseOrder, refuseUnnamed } from "./refusals/loanRefusals.ts";
import { refusePlacement } from "./refusals/replicationRefusals.ts";
import { refuseBlockers } from "./refusals/closestPlacement.ts";

export const borrowing: PartitioningRule = {
  name: "borrowing",
  concerns: ({ role, handlers, fragments, borrows }) =>
    borrows !== undefined &&
    fragments.length === 0 &&
    role.handlers.every(
      (handler) => !handlers.includes(handler.name) || inferFootprint(role, handler).opaque.length === 0,
    ),
  decide: (step) => {
    const found = attempt(step);
    if (found === undefined) return { kind: "refused", refusals: [] };
    const { refusals, proof, outcome } = found;
    if (refusals.length === 0) return { kind: "proved", proof, outcome };
    // An author who has asked for loans wants to know what prevents them.
    return { kind: "refused", refusals, nearMiss: true };
  },
};

/** Returns the outcome of a refused step, as if it had been accepted. Only tests of the verifier use this. */
export function forceBorrowing(step: PartitioningStep): Partitioning | undefined {
  return borrowing.concerns(step) ? attempt(step)?.outcome : undefined;
}

function attempt(step: PartitioningStep): PartitioningAttempt | undefined {
  const classified = classify(step);
  const arranged = classified && arrangeLoans(step, classified);
  if (arranged === undefined || arranged.borrowers.length === 0) return undefined;
  const { placement, borrowers, indexes, lent } = arranged;
  const rest = partitionAround(step, placement, keyedPart(step, arranged));
  const replication = rest?.outcome.replication;
  if (rest === undefined || replication === undefined || !keepsRoutes(arranged, rest.outcome)) return undefined;
  const state = { ...placement.state, fields: new Set([...placement.state.fields, ...indexes]) };
  const lending: StatePlacement = {
    ...placement,
    state,
    replicated: borrowers.map(({ handler }) => handler),
    others: [],
  };
  const starting = findStartingEntries(lending);
  const hidden = refuseHiddenClasses(step, arranged);
  const unnamed = refuseUnnamed(step, arranged);
  const blockers = [
    ...refuseLoans(step, arranged, rest.outcome),
    ...refuseBlockers(step, rest),
    ...starting.blockers.map((blocker) => refusePlacement(step, lending, blocker)),
  ];
  const loans = { handlers: describeBorrowers(arranged), lent };
  const startsEmpty = [...new Set([...(replication.startsEmpty ?? []), ...starting.injected])];
  const anyOrder = [...(replication.anyOrder ?? []), ...arranged.scans.map(({ span }) => span)];
  const byLists = borrowers.flatMap(({ handler, route }) => (route ? [[handler.name, route] as const] : []));
  return {
    // What prevents a loan is of no use to an author who has not asked for it.
    refusals:
      blockers.length > 0 && unnamed.length === 0 ? blockers : [...hidden, ...refuseOrder(step, arranged), ...unnamed],
    proof: prove(step, arranged, loans, rest.proof),
    outcome: {
      ...rest.outcome,
      keys: { ...rest.outcome.keys, ...Object.fromEntries(byLists) },
      positions: { ...rest.outcome.positions, ...Object.fromEntries([...indexes].map((field) => [field, [1]])) },
      replication: {
        ...replication,
        merges: mergesOf(arranged),
        borrowing: loans,
        ...(startsEmpty.length > 0 && { startsEmpty }),
        ...(step.order !== undefined && anyOrder.length > 0 && { anyOrder }),
      },
    },
  };
}

/** Classifies the component by the requested keys, or else by those that keep the most handlers on one partition. */
export function classify(step: PartitioningStep): Classification | undefined {
  const problem = keyProblem(step.role, step.handlers, keyScopeOf(step));
  const { pinned } = inferKeys(step.role, step.handlers);
  const handlers = [...problem.handlers.values()].filter(({ name }) => !pinned.includes(name));
  const messages = handlers.filter(({ trigger }) => trigger.kind === "message");
  const requested = messages.flatMap((handler) => {
    const route = requestedFor(step, handler.name);
    return route?.every((key) => !findRoutingProblem(handler, key)) === true ? [[handler.name, route] as const] : [];
  });
  const seeds: readonly Routes[] =
    step.by === undefined
      ? messages.flatMap((handler) => firstKeys(problem, handler).map((key) => new Map([[handler.name, [key]]])))
      : [new Map(requested)];
  const isFree = ({ name, trigger }: Handler): boolean => trigger.kind === "after" || !requestedFor(step, name);
  // Of the seeds that partition the same fields, the last is kept: it gives no key to a handler that uses two.
  const routings = seeds
    .map((seed) => assignRoutes(problem, seed, isFree))
    .sort((a, b) => b.routes.size - a.routes.size);
  const distinct = new Map(routings.map((routing) => [JSON.stringify([...routing.partitioned].sort()), routing]));
  const score = ({ routes, nonLocal }: Classification): number =>
    messages.filter((handler) => routes.has(handler.name) && !nonLocal.has(handler)).length;
  return [...distinct.values()]
    .filter(({ partitioned }) => partitioned.size > 0)
    .map((routing) => classifyState(routing, handlers))
    .sort((a, b) => score(b) - score(a))[0];
}

/** Returns what the partitions run under a key. Of an escalating handler, only the accesses under that key remain. */
export function keyedPart(step: PartitioningStep, arranged: Arrangement): PartitioningStep {
  const { placement, borrowers, undivided, merges, indexes } = arranged;
  const escalating = borrowers.filter(({ escalates, route }) => escalates && !route).map(({ handler }) => handler);
  const handlers = step.role.handlers.map((handler): Handler => {
    if (!escalating.includes(handler) || handler.body === undefined) return handler;
    const reads = inferFootprint(step.role, handler).accesses.filter((access) => isOwn(arranged, access));
    return { ...handler, body: { ...handler.body, effects: [], reads } };
  });
  const replicas = new Set([...undivided, ...merges.keys(), ...indexes]);
  const kept = [...placement.others, ...escalating];
  return withoutReplicas({ ...step, role: { ...step.role, handlers } }, { ...placement, replicas }, kept);
}

/** Tests whether the proof of the keyed part has chosen the key positions, and the keys of an index, that were guessed. */
export function keepsRoutes(arranged: Arrangement, { keys, positions }: Partitioning): boolean {
  const { problem, partitioned, indexes, routes, handlers, borrowers } = arranged;
  const indexing = handlers
    .filter((handler) => !borrowers.some((borrower) => borrower.handler === handler && !borrower.escalates))
    .filter((handler) => stateFields(inferFootprint(problem.role, handler)).some((field) => indexes.has(field)));
  return (
    [...partitioned].every((field) => lookUp(positions, field)?.every((position) => position === 0)) &&
    indexing.every(({ name }) => {
      const guessed = (routes.get(name) ?? []).filter(isRouteTerm).map(toKeySegment);
      return JSON.stringify(guessed) === JSON.stringify(lookUp(keys, name));
    })
  );
}

export function mergesOf({ merges }: Arrangement): Merges {
  return Object.fromEntries([...merges.values()].flatMap((paths) => Object.entries(paths)));
}

const MERGED = { sum: "add integers to", max: "raise", min: "lower" } as const;

export function describeShares(arranged: Arrangement): readonly string[] {
  return Object.entries(mergesOf(arranged)).map(
    ([field, merge]) => `Keyed handlers only ${MERGED[merge]} \`${field}\`, so each partition keeps a share.`,
  );
}

function prove(step: PartitioningStep, arranged: Arrangement, loans: Borrowing, rest: Proof): Proof {
  const { indexes, lent } = arranged;
  return {
    rule: borrowing.name,
    statement: `The partitions of \`${step.component}\` lend their state to a coordinator where ${names(Object.keys(loans.handlers), "or")} needs more than one of them.`,
    facts: [
      ...Object.entries(loans.handlers).map(([name, { loan, escalates }]) =>
        escalates === undefined
          ? `\`${name}\` pauses all partitions, and borrows ${list(printLoan(loan))}.`
          : `\`${name}\` runs on one partition. If it changes a replica or needs another partition, it starts again, and borrows ${list(printLoan(loan))}.`,
      ),
      ...describeShares(arranged),
      ...[...indexes].map(
        (field) => `The inner key of \`${field}\` is the routing key, so each partition indexes its own entries.`,
      ),
      ...lent.map((field) => `Only loans use \`${field}\`, which the first partition stores.`),
      ...rest.facts,
    ],
  };
}
