/**
 * Ordered partitioning divides a component that is fed by one sequence. Each partition applies its own subsequence in
 * order, and no partition waits for another. A replicated state machine can thus order its commands in one place, and
 * execute them in parallel by key. (The rule goes beyond Chu et al.)
 *
 * Accepts `{ store: { moves: ["rows"], by: "id", into: 2 } }` here. `main` numbers the commands, and `store` applies
 * them:
 *
 *     @On() put(m: { id: string }) { this.rows.set(m.id, ++this.count); }
 *
 * Refuses it (RVN303) if one forward needs the entries of two keys:
 *
 *     @On() copy(m: { id: string; to: string }) { this.rows.set(m.to, ++this.count + (this.rows.get(m.id) ?? 0)); }
 *
 * Precondition:
 * - The component R runs nothing but forwards of one component S, on one ordered or acknowledged channel. It has no
 *   direct inputs, timers, continuations or start handlers, and it forwards nothing itself. A message that waits for a
 *   watermark of S counts as a forward, because the watermark is its position in the sequence (`decoupling/stages.ts`).
 * - R meets the precondition of co-hashing or dependencies. The key of a forward may be any primitive that it carries,
 *   including one that S has read from its state or that changes in a loop. One activation may forward several times.
 *   A forward that uses a whole collection goes to every partition (broadcasts.ts).
 * - The sequence has one source. `composition/partitionedSequence.ts` re-proves the channel if S is partitioned too.
 *
 * An activation takes effect where it was ordered: τ(a) is the instant at which a ran in S, however late its fragments
 * run.
 * - Conflict order. S accesses its own cells at τ. Two fragments that access a common cell of R have the same key, so
 *   one partition runs both, in the order in which S forwarded them. That is the order of τ. The forwards of one
 *   activation are consecutive in the sequence, so no other activation comes between them on any partition, even if
 *   they go to several.
 * - Causal order. The message that a consumes was sent before a ran in S. Every fragment of a sends at or after τ(a),
 *   and its consumer runs later. That consumer is not in R, unless it passes through S first and so has a later τ.
 * - External order. Likewise, an output of a is received after τ(a), and whatever an external node sends afterwards is
 *   ordered later. R has no direct input, through which a node could find one partition behind another.
 * - Channel order. `@Fifo` messages enter at S, which handles them in τ order. No forwarded fragment sends to a `@Fifo`
 *   handler.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle.
 *
 * Quiescence: each partition has its own stream, of which its link loses nothing, and consumes it unconditionally.
 *
 * Crashes. One partition may have applied a later forward while another has lost an earlier one. That partition applies
 * nothing after the gap, so no activation observes it, and the lost fragment's sends are omissions. The restart
 * discards all volatile state, and the forwards of the earlier incarnation.
 *
 * Durability: each partition has its own log, so a crash may keep a later record and lose an earlier one. Durable
 * writes need logged forwards (`composition/loggedForwards.ts`). Without those, they are refused if state in S or `@Fifo` orders them (`composition/partitionedSequence.ts`), or if one
 * activation forwards several times (`refuseDividedRecord`). A partition that has read a lost record is like one with a
 * gap (`composition/forwardedReads.ts`).
 *
 * The `@Fifo` messages of a single node are no such sequence, because they outlive a restart of their receiver. One
 * partition could handle a message before the restart, and another could handle an earlier one after it (RVN312).
 */
import { keyScopeOf } from "../../analysis/dependencies/keyScope.ts";
import type { PartitioningRule, PartitioningStep } from "../rule.ts";
import { tryBroadcasts } from "./broadcasts.ts";
import { partitionByKeys } from "./partitionByKeys.ts";

export const orderedPartitioning: PartitioningRule = {
  name: "ordered partitioning",
  concerns: (step) => sourceOf(step) !== undefined,
  decide: (step) => {
    const { name } = orderedPartitioning;
    const byColumns = partitionByKeys(step, name, undefined);
    const keyed = byColumns.kind === "proved" ? byColumns : partitionByKeys(step, name, keyScopeOf(step));
    const attempt = keyed.kind === "proved" ? { ...keyed, refusals: [] } : tryBroadcasts(step, name);
    // The dependencies rule reports the missing key.
    if (attempt === undefined) return { kind: "refused", refusals: [] };
    const { refusals, proof, outcome } = attempt;
    if (refusals.length > 0) return { kind: "refused", refusals, nearMiss: true, isFinal: true };
    const waiting = step.awaits === undefined ? "" : " and messages that wait for them";
    const order = `\`${step.component}\` receives only the forwards of \`${sourceOf(step) ?? ""}\`${waiting}, and each partition applies its share in order.`;
    return { kind: "proved", outcome, proof: { ...proof, facts: [order, ...proof.facts] } };
  },
};

/** Returns the component whose sequence of forwards is the only input, if there is one. */
function sourceOf(step: PartitioningStep): string | undefined {
  const { role, handlers, forwards, fragments, forwarding = [], awaits } = step;
  const [first] = fragments;
  const hasNoOtherInput = handlers.length === fragments.length || awaits !== undefined;
  const isClosed =
    hasNoOtherInput &&
    forwards.length + forwarding.length === 0 &&
    role.handlers.every(({ body }) => body?.continues === undefined);
  if (!isClosed || (first?.channel !== "ordered" && first?.channel !== "acknowledged")) return undefined;
  return fragments.every(({ from, channel }) => from === first.from && channel === first.channel)
    ? first.from
    : undefined;
}
