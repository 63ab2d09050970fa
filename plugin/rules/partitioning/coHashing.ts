/**
 * Co-hashing partitions the state and the messages of a component by one key. (Chu et al., section 4.1, appendix B.1.)
 *
 * Accepts `{ main: { by: "id", into: 2 } }` here, because every access has the key `m.id`:
 *
 *     @Ask() put(m: { id: string }) { this.seen.add(m.id); this.rows.set(m.id, 1); }
 *
 * Refuses it if a handler uses two keys. The dependencies rule then reports RVN303:
 *
 *     @Ask() copy(m: { id: string; to: string }) { this.rows.set(m.to, this.rows.get(m.id) ?? 0); }
 *
 * Precondition:
 * - Every handler has a routing key: a column of its message, a tuple of columns, or its sender. Every field has a key
 *   position, and each access to the field uses the handler's routing key at that position. Columns are used exactly as
 *   they arrive; dependencies.ts allows functions of them. This excludes every access without a key: sizes, iteration,
 *   clearing, reassigning a whole collection, and counters.
 * - Handlers that access no mutable state need no key.
 * - Periodic timers and start handlers run on the first partition, and no other handler of the component accesses their
 *   state.
 * - A pending one-shot timer is a cell under the key that armed it. A timer without a key is therefore state without a
 *   key, and the handler of a timer with a key is routed by that key.
 * - All `@Fifo` handlers are routed by their sender alone, and no handler sends to a `@Fifo` handler.
 * - A recovery handler consists of loops over whole collections, in which each iteration accesses, arms and sends only
 *   for its own entry (analysis/replication/recoveryBlockers.ts). It changes no durable state and cannot throw.
 * - No code in the component is opaque. Journals are not state, because no handler reads them.
 *
 * τ(a) is the instant at which the only fragment of a ran.
 * - Conflict order. Suppose that two activations access a common cell. Each access has the routing key of its message
 *   at the field's key position, so the two routing keys are equal (containers and routing agree on the equality of
 *   keys). Both messages therefore went to one partition and ran there in sequence. The state of periodic timers exists
 *   only on the first partition. No cell has replicas: initial values are equal everywhere, and only one partition ever
 *   accesses a given cell.
 * - Causal order. Messages leave when the handler returns, and are consumed later. A timer fires after it was armed, on
 *   the partition that armed it, which owns its key.
 * - External order. An output is received after the activation that sent it, and any message that an external node
 *   sends afterwards is consumed later still.
 * - Channel order. All messages from one logical sender to `@Fifo` handlers go to one partition over one channel. No
 *   partition sends to a `@Fifo` handler, which would require a single order across the sends of all partitions.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle.
 *
 * Continuations. The accesses and sends of a timer callback, or of code after an `await`, count as those of the handler
 * that created it, so they use its key. It runs on that handler's partition, in an activation of one of three kinds. A
 * timer or a reply is addressed to that instance, and is consumed after it was armed or sent. Otherwise another handler
 * settles a promise, which is a cell that both access, so both have the same key. In each case the activation has one
 * fragment and one key, and the four arguments above apply. Timers have no order, so none is lost between partitions. A
 * pending continuation is volatile state: a crash of its partition restarts the node.
 *
 * Recovery. The original recovery handler is one activation r, which here runs as one fragment r_p on each partition p.
 * Its iterations commute, because they access cells under different keys and pass nothing to each other, so r equals
 * the iterations of all r_p in any order. Each r_p is the first thing that p runs in an incarnation. Every activation
 * of that incarnation that conflicts with an iteration therefore follows it on the same partition, and an iteration
 * depends only on durable cells, which hold what the previous incarnation made durable. Hence r can be ordered before
 * all other activations of its incarnation: an edge into r would need a message that r consumes (there is none) or a
 * write that r observes (all of them are later). A sync need only cover the cells that one activation accessed, because
 * cells under different keys are never read together.
 *
 * A crash may occur when only some r_p have run. The sends of the others are then omissions; the volatile changes and
 * timers of those that ran are lost; and none changed durable state, which would have left r half applied. A partition
 * that loses no state in a crash restarts alone. Its r_p then stands for an r whose other iterations sent nothing (an
 * omission by a faulty node) and armed timers that were already armed or never fire. An identity that the log does not
 * restore counts as lost state, if code can observe it (`core/interpreter/recovery.ts`).
 *
 * A partition sends under the logical id of its node, so other nodes cannot distinguish or count partitions.
 */
import { partitionByKeys } from "./partitionByKeys.ts";
import type { PartitioningRule } from "../rule.ts";

export const coHashing: PartitioningRule = {
  name: "co-hashing",
  concerns: () => true,
  decide: (step) => {
    const verdict = partitionByKeys(step, coHashing.name, undefined);
    // The dependencies rule has a weaker precondition and more precise diagnostics, so it reports the refusal.
    return verdict.kind === "refused" ? { kind: "refused", refusals: [] } : verdict;
  },
};
