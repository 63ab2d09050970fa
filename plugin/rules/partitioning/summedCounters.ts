/**
 * Summed counters extend partial partitioning by counters that keyed handlers change and a request reports:
 *
 *     @Ask() add(m: { user: string }) { …; this.adds++; }
 *     @Ask() stats() { return { users: this.carts.size, adds: this.adds }; }
 *
 * `{ main: { by: "user", into: 2 } }` is accepted for those. It is refused (RVN330) if `add` observes the counter:
 *
 *     @Ask() add(m: { user: string }) { this.carts.add(m.user); return ++this.adds; }
 *
 * Precondition. Without the counters, the component satisfies partial partitioning.
 * - A keyed handler only adds small integers to a counter, and never observes it (analysis/borrowing/mergedNumbers.ts).
 * - Any other handler that uses a counter is replicated, and handles a message. It may set the counter to 0. The value
 *   reaches only the sums in its reply (analysis/replication/replies.ts), and no guard, write, send or exception.
 *
 * Mechanism. Each partition keeps a *share* of the counter. The first starts with the initial value, and the others with
 * 0. In a round, each partition answers with its share, and the caller's runtime adds the answers. Nothing is copied.
 *
 * τ is that of partial partitioning. After the activations up to any τ, the shares add up to the original's counter: an
 * addition changes one share, a round resets all of them, and sums of small integers are exact in any order.
 * - Conflict order. Two additions observe nothing and commute, so they do not conflict. An addition on partition p ran
 *   either before p voted for a round a, and so before τ(a), or after p applied a. The reply of a therefore counts exactly
 *   the additions with a smaller τ.
 * - Causal, external and channel order are those of partial partitioning, because a share decides no send.
 *
 * Crashes. A share is durable if its counter is, and is stored in the same record as the entries that its activation has
 * changed. The node restarts as a whole, so all volatile shares are lost together.
 */
import { inferFootprint, stateFields } from "../../analysis/footprints/inferFootprints.ts";
import type { PartitioningRule, PartitioningStep } from "../rule.ts";
import { arrangeLoans, type Arrangement } from "./arrangeLoans.ts";
import { classify, describeShares, keepsRoutes, keyedPart, mergesOf } from "./borrowing.ts";
import { partitionAround } from "./partialPartitioning.ts";
import { isLegal } from "./checkPlacement.ts";
import { refuseBlockers } from "./refusals/closestPlacement.ts";

export const summedCounters: PartitioningRule = {
  name: "summed counters",
  concerns: (step) => {
    const { role, handlers, fragments } = step;
    if (fragments.length > 0) return false;
    const own = role.handlers.filter(({ name }) => handlers.includes(name));
    const isAnalysed = own.every((handler) => inferFootprint(role, handler).opaque.length === 0);
    const replies = own.some(({ body }) => body?.sequence?.reply !== undefined);
    const updatesNumbers = own.some(({ body }) => (body?.updates ?? []).length > 0);
    return isAnalysed && replies && updatesNumbers;
  },
  decide: (step) => {
    const classified = classify(step);
    const arranged = classified && arrangeLoans(step, classified);
    if (arranged === undefined || !onlyAddsShares(step, arranged)) return { kind: "refused", refusals: [] };
    const rest = partitionAround(step, arranged.placement, keyedPart(step, arranged));
    if (rest?.outcome.replication === undefined || !keepsRoutes(arranged, rest.outcome))
      return { kind: "refused", refusals: [] };
    if (!isLegal(rest)) return { kind: "refused", refusals: refuseBlockers(step, rest), nearMiss: true };
    const { proof, outcome } = rest;
    return {
      kind: "proved",
      proof: { ...proof, rule: summedCounters.name, facts: [...describeShares(arranged), ...proof.facts] },
      outcome: { ...outcome, replication: { ...rest.outcome.replication, merges: mergesOf(arranged) } },
    };
  },
};

/** Tests whether a round uses shares, and nothing needs a loan. */
function onlyAddsShares({ role }: PartitioningStep, { borrowers, indexes, merges, placement }: Arrangement): boolean {
  const used = placement.replicated.flatMap((handler) => stateFields(inferFootprint(role, handler)));
  return borrowers.length === 0 && indexes.size === 0 && used.some((field) => merges.has(field));
}
