/**
 * The dependencies rule extends co-hashing to keys that are equal through functions. (Chu et al., section 4.2, appendix
 * B.2.)
 *
 * Accepts `{ main: { by: "tenant", into: 2 } }` here, because the key of an entry determines its tenant:
 *
 *     @Ask() use(m: { tenant: string; user: string }) { this.seen.add(JSON.stringify([m.tenant, m.user])); }
 *
 * Refuses it (RVN321) if two tenants can build the same key, as "a" with "bc" and "ab" with "c" do:
 *
 *     @Ask() use(m: { tenant: string; user: string }) { this.seen.add(`${m.tenant}${m.user}`); }
 *
 * Precondition:
 * - Every handler has a routing key t, a term over the columns of its message, its sender and constants, which senders
 *   can evaluate (analysis/dependencies/routeFunctions.ts).
 * - Every field has a key position and a function φ, such that each access under the key k satisfies φ(k) = t. φ is the
 *   identity, extracts a recoverable segment of a compound key (compoundKeys.ts), or applies a function to either. It
 *   may also be the unknown function that a handler declares with `@Determines`, but only for fields that only the
 *   handlers of that declaration access.
 * - Two terms are equal if they apply the same function to the same columns, after rewriting by equations that hold for
 *   every message to the handler. Equations are inferred from all senders (inferDependencies.ts) or declared. A
 *   declared one is ignored if it could depend on the component that is being partitioned (declaredDependencies.ts).
 * - The other conditions of co-hashing apply: those on accesses without a key, timers, `@Fifo`, opaque code and
 *   recovery. In a recovery handler, all fields that one iteration accesses must have the same φ.
 *
 * τ(a) is the instant at which the only fragment of a ran.
 * - Conflict order. Suppose that two activations access a common cell of a field with position p and function φ. The
 *   cell has one key k at p: maps, sets and routing all compare by SameValueZero, φ does not distinguish 0 from -0
 *   (signOfZero.ts), and keys that a container converts to strings all have one type. So φ(k) is a single value. Both
 *   activations were routed by it, possibly through different terms, and ran in sequence on one partition. Equal terms
 *   yield equal routing keys, because built-in and module functions are the same in every process, serialization
 *   preserves their primitive arguments, and the equations hold for every message, whichever component sends it (a
 *   rewrite computes what the original handler computes). The rewrite cannot cause an assumption to be violated,
 *   because no send that depends on the partitions' state leads to such a message.
 * - Causal, external and channel order. The argument for co-hashing applies, because it does not depend on the keys.
 *
 * Every edge leads from an earlier τ to a later one, so there is no cycle.
 *
 * Evaluating t cannot fail for any message of the type, whatever the handler tests first, so a sender never fails in
 * place of the receiver. The exception is a `pure` function that throws. It does so in every process, and the runtime
 * treats that as one more value of t.
 *
 * Configuration. φ may strip configuration from the ends of a key. That makes φ differ between nodes, which is
 * harmless: two activations conflict only within one node, whose partitions all have its arguments. t and the equations
 * never mention configuration, so nothing assumes that a sender and a receiver, or two nodes of a role, have the same.
 *
 * Drawn keys. An access may instead have a key k for which φ(k) is an injective function g of one random draw d of at
 * least 120 bits (analysis/keys/drawnKeys.ts). It then places no condition on t. The runtime repeats each such draw
 * until g(d) belongs to the partition that runs the activation, and the handler sees only the last.
 * - The original could have drawn d, and neither system's handlers can observe a discarded draw. The activation is
 *   therefore one of the original, with d as its input.
 * - Conflict order needs only that each access runs on the partition that owns φ(k). That holds by the choice of d, so
 *   it also holds if d collides with an existing key. The other edges do not depend on keys.
 * - g is injective, so each draw succeeds with probability 1/n for n partitions. Conditioning costs log₂ n of the
 *   draw's bits.
 * - A handler with no other access may go to any partition. Senders rotate, unless it is `@Fifo` or sends forwards.
 * A counter cannot be treated alike. Skipping the numbers of other partitions can answer 2 before 1.
 */
import { keyScopeOf } from "../../analysis/dependencies/keyScope.ts";
import { partitionByKeys } from "./partitionByKeys.ts";
import type { PartitioningRule } from "../rule.ts";

export const dependencies: PartitioningRule = {
  name: "dependencies",
  concerns: () => true,
  decide: (step) => partitionByKeys(step, dependencies.name, keyScopeOf(step)),
};
