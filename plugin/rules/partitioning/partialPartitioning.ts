/**
 * Partial partitioning replicates some state on every partition and partitions the rest. (Chu et al., section 4.3,
 * appendix B.3.)
 *
 * Accepts `{ main: { by: "id", into: 2 } }` here. Each partition has a replica of `epoch`, and all of them run `begin`:
 *
 *     @Ask() begin() { this.epoch += 1; }
 *     @Ask() put(m: { id: string; epoch: number }) { if (m.epoch === this.epoch) this.rows.set(m.id, m.epoch); }
 *
 * Refuses it (RVN330) if the handler that runs on one partition also writes the replica:
 *
 *     @Ask() put(m: { id: string; epoch: number }) { this.rows.set(m.id, this.epoch); this.epoch = m.epoch; }
 *
 * Precondition. The fields are divided into replicated fields R and partitioned fields K. A handler that writes R, or
 * uses a whole field of K, is *replicated*: every partition runs it. All other handlers are *keyed*.
 * - Every replicated handler is exact, apart from the constructs that `sequentially` admits (model/exact.ts). A keyed
 *   handler may be a summary, such as a handler with continuations, but no handler writes through an alias to a field
 *   that a replicated handler uses, unless that handler only reads or removes entries of K.
 * - The only input of a replicated handler is the time of day.
 * - A replicated handler has no journal append, no one-shot timer without a key, and no forward. It
 *   throws on all partitions at the same statement, or on none, so each runs the same prefix of it.
 * - Its writes to R depend only on R, the message and configuration.
 * - It accesses K only in loops over whole fields, where each iteration accesses its own entry and nothing that other
 *   iterations change. It may also clear a field of K, move it to another, or list it in a message (sealing.ts).
 * - Each of its other sends is either independent of K, so that one partition sends it, or inside such a loop, so that
 *   each partition sends its own.
 * - Fields that are iterated or listed are partitioned by their first key and start empty. Those that one key, effect
 *   or reply of a replicated handler combines have the same φ (dependencies.ts), so that their entries under one key
 *   are on one partition. The sizes of fields add up wherever their entries are.
 * - Keyed handlers satisfy co-hashing or dependencies when R is treated as configuration. They do not write R.
 * - Periodic timers that write R or use K are replicated. Other periodic timers and start handlers run on the first
 *   partition, with its replica of R. A start handler cannot be replicated: it must precede all messages, but a
 *   partition could handle one before it learns of the round.
 * - An interval that the constructor starts is a periodic timer, if no handler touches it
 *   (core/interpreter/initialTimers.ts). Other timers of the constructor fire on the first partition, and cannot be
 *   replicated.
 * - A recovery handler may read R, and access K as under co-hashing. Otherwise all recovery handlers are replicated.
 * - A recovery or periodic handler may be *a handler of each key* instead of being exact; see below.
 * - If any state is durable, replicated handlers use only durable state. The only recovery handler, and a handler whose
 *   round stores nothing, may also use volatile fields of K.
 *
 * Mechanism. A coordinator receives and numbers the messages of replicated handlers, collects a vote from every
 * partition, and then commits them in order. The vote is a barrier: a partition that has voted holds all other input
 * until it has applied the commit. The coordinator reads the clock when it decides, and every partition uses that
 * reading.
 *
 * For a replicated activation a, τ(a) is the instant at which the first partition applied it. For a keyed one, it is
 * the instant at which its only fragment ran. Partition p is *frozen* for a from its vote for a until it applies a. All
 * votes precede the first commit, so at τ(a) every partition is frozen for a. Until it applies a, it handles only
 * replicated activations with smaller numbers. Some partition applied each of those before τ(a), because commits are
 * sent in order.
 * - Conflict order. All partitions apply replicated activations in numerical order, which is also the order of their τ.
 *   Two keyed activations access a common cell of K on one partition only, in sequence, and neither writes R. For a
 *   replicated a and a keyed b on partition p, their fragments on p run in sequence. If b ran first, it ran before p
 *   voted, and so before τ(a); otherwise it ran after τ(a). Every replica of R therefore shows exactly the writes of
 *   activations with smaller τ. The replicas are equal whenever they are read, because the same handlers write them in
 *   the same order from the same values. Loop iterations on different partitions access different cells, so the effects
 *   of a on K are those of a single loop in some order, which no iteration observes.
 * - Causal order. A send of a leaves a partition after that partition applied a, and so after τ(a); a sealed message is
 *   complete later still. A keyed activation that consumes it runs afterwards, and waits if its partition has not yet
 *   applied a. A replicated activation that consumes it receives a larger number. Timers that a arms fire later, on the
 *   partition that armed them.
 * - External order. An output of a is received after τ(a), and any message that an external node sends afterwards is
 *   handled later still.
 * - Channel order. No replicated handler is `@Fifo`, and no handler sends to a `@Fifo` handler. Keyed handlers are as
 *   in co-hashing. A frozen partition preserves the order of ordered forwards to keyed fragments.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle.
 *
 * Summaries. The argument uses two facts about a keyed handler: it writes no cell of R, and it accesses K under its
 * key. A summary lists every access, and without a write through an alias each write changes only the cell that it
 * names. A continuation is a keyed activation of its own (coHashing.ts). A frozen partition holds timers and replies
 * like messages, so a continuation too runs before the vote or after the commit, and reads the replica as of its τ. An
 * exact handler neither creates nor resumes a continuation. Only a replicated write could give two keys one mutable
 * object, so without one, a write through an alias changes only the entries of its own key, and their partition has the
 * values that the original has.
 *
 * A handler of each key (analysis/replication/perEntry.ts) acts only inside loops over K. Nothing enters an iteration
 * but its own entries, R, configuration, the clock and its own draws. It writes only its own entries, and it neither
 * ends nor suspends the loop. Iterations under different keys therefore commute, and so do the reactions that they
 * queue, so the fragments together are the original's activation, and τ and the four arguments are those of any round.
 * An iteration is like a keyed activation in all else: it gives no object to a second key, its partition performs all
 * of its sends, and its continuations are keyed activations under the key of its entry.
 *
 * Recovery. Idempotent writes would not be enough for independent partitions. After `if (open) { open = false; retry()
 * }` and a second crash, a partition that lost the write would retry, although the original would not. A replicated
 * recovery handler is therefore the first new round of its incarnation. It needs no votes, because the partitions are
 * frozen from their start until they have applied it. If its decision is lost, no partition has run anything, and the
 * original has lost its record too. Otherwise each partition applies it exactly once, if need be as a repeat.
 *
 * Requests. A reply is one more send of a, after all of its effects: the first partition sends it if it is independent
 * of K, and otherwise it is sealed (sealing.ts). All partitions throw alike, before any read of K, so the first one's
 * rejection is the original's. The coordinator does not log the reply address, so a repeated round does not answer,
 * which is an omission. An `async` handler that waits for no promise ends within its activation. It sets no timer, so
 * it does not matter where its synchronous start ends.
 *
 * The clock. P reads the clock once in a, and the model allows any value. Every fragment of a sees the same one, also
 * when the round is repeated after a crash, so it acts as a column of the message.
 *
 * Quiescence. A partition is frozen only while it awaits a commit. The coordinator and the partitions crash together,
 * so that commit arrives.
 *
 * Crashes. The coordinator and the partitions are the ends of stateful channels, so a crash of any of them is a crash
 * of the node. If no state is durable, nothing survives, as in P. If any state is durable, the coordinator makes an
 * input durable before the first commit leaves, so no effect of a is visible until a is certain to be applied
 * everywhere. A partition makes the round's number durable together with its writes, so replay is idempotent. A
 * restarted node first replays the missing rounds in order. All replicas are then equal, and a has been applied either
 * entirely or, if it never became durable, not at all. Its sends may be lost, which is an omission.
 *
 * A round that stores nothing need not be repeated. A partition that has not applied it was frozen until the crash, so
 * nothing has seen that its volatile writes are missing there, and its sends are omitted.
 *
 * A repeated round must act as it did, or would have, before the crash. A partition therefore votes only once its
 * earlier writes are stable, so that the round finds the same entries, and a round reads no volatile state that a
 * message can have changed. The partition discards the timers, the continuations and the volatile writes of a repeat,
 * which the original has lost in the crash. A repeat may draw anew, because nothing has revealed the lost draw. No
 * code may tell an object from its restored copy (`core/interpreter/recovery.ts`), because only some partitions restore
 * what the round has stored.
 */
import { inferKeys, type KeyAnalysis } from "../../analysis/keys/inferKeys.ts";
import { keyScopeOf } from "../../analysis/dependencies/keyScope.ts";
import { placementsOf, type StatePlacement } from "../../analysis/replication/placeState.ts";
import type { Partitioning } from "../../model/component.ts";
import { memoise } from "../../model/term.ts";
import type { PartitioningRule, PartitioningStep } from "../rule.ts";
import { candidatesOf, checkHandlers, hasBlockedHandler, type PlacementCandidate } from "./placementCandidates.ts";
import { checkPlacement, isLegal, type CheckedPlacement } from "./checkPlacement.ts";
import { findIntended, refuseClosest } from "./refusals/closestPlacement.ts";

const name = "partial partitioning";

export const partialPartitioning: PartitioningRule = {
  name,
  concerns: ({ role, handlers }) => placementsOf(role, handlers).length > 0,
  decide: (step) => {
    const check = memoise((candidate: PlacementCandidate) => checkPlacement(step, name, candidate));
    for (const candidate of candidatesOf(step)) {
      if (hasBlockedHandler(candidate)) continue;
      const checked = check(candidate);
      if (checked !== undefined && isLegal(checked))
        return { kind: "proved", proof: checked.proof, outcome: checked.outcome };
    }
    const refusals = refuseClosest(step, name, check);
    return refusals === undefined ? { kind: "refused", refusals: [] } : { kind: "refused", refusals, nearMiss: true };
  },
};

/**
 * Returns the outcome of the first near miss, as if it had been accepted. The first partition performs any send that
 * cannot be split. Only tests of the verifier use this. Returns undefined if there is no near miss.
 */
export function forceReplication(step: PartitioningStep): Partitioning | undefined {
  return findIntended(step, (candidate) => checkPlacement(step, name, candidate))?.outcome;
}

/** Checks a placement that another rule has chosen. `keyed` has the code that the partitions run under a key. */
export function partitionAround(
  step: PartitioningStep,
  placement: StatePlacement,
  keyed: PlacementCandidate["keyed"],
): CheckedPlacement | undefined {
  const checks = checkHandlers(placement);
  const scope = keyScopeOf(step);
  const keyAnalysis = (): KeyAnalysis => inferKeys(keyed.role, keyed.handlers, scope);
  return checkPlacement(step, name, { placement, checks, everywhere: checks, keyed, scope, keyAnalysis });
}
