/**
 * Sealing sends a message that lists all partitioned entries as one fragment per partition. (Chu et al., appendix B.4.)
 *
 * Accepts `{ main: { by: "id", into: 2 } }` here, because the receiver's runtime can merge the sorted fragments:
 *
 *     @On() put(m: { id: number }) { this.slots.add(m.id); }
 *     @On() list(m: object, from: Ref<Client>) { from.listed({ ids: [...this.slots].sort((a, b) => a - b) }); }
 *
 * Refuses it (RVN335) if the client could observe the order of insertion, which no partition knows:
 *
 *     @On() list(m: object, from: Ref<Client>) { from.listed({ ids: [...this.slots] }); }
 *
 * Precondition:
 * - In a replicated handler, the send's guard, destination and other columns depend on no partitioned state, so they
 *   are equal on all partitions.
 * - A sealed column is a union over entries: each element derives from one entry (analysis/replication/seals.ts). The
 *   fields start empty, so each entry is on one partition.
 * - The receiver cannot observe the merge order. Either the list is sorted by a total order that ends with the keys of
 *   its entries, and the merge sorts it again, or the receiver's loops over it have independent iterations, or it looks
 *   entries up by key or sorts them itself, also after storing them (analysis/replication/sealConsumers.ts). An
 *   external receiver observes the iteration order of lists, maps, sets and records alike, so it receives only
 *   collections that were built from such a sorted list.
 * - With `order: "any"`, one pass over one field needs no sort. The merge concatenates the fragments, which gives the
 *   original's list once the original has arranged that field by partition.
 * - A merge that sorts again compares the values that the sender compared: no write lies between the sort and the reads
 *   of the elements.
 * - A sort compares only values that every element has: columns of the message, or the listed entry and its required
 *   properties. The same holds for the place in an element from which the merge or the receiver takes the key.
 * - All fragments reach one instance. A receiver's routing key is never taken from a collection that may be sealed
 *   (chooseKeys.ts), and senders do not rotate fragments.
 *
 * The reply to a request is sealed as for an external receiver (analysis/replication/replies.ts). It may also hold
 * sums over the entries, which the merge adds: each entry is on one partition, and the addends are integers whose sum is
 * exact in any order (analysis/replication/integers.ts). If the merged reply is too large, the original keeps its effects
 * and rejects the request. The partitions keep theirs too, so dropping that reply is an omission.
 *
 * Mechanism. Each partition sends its fragment with the round number, the index of the message in the round, and the
 * number of partitions. The receiver's runtime buffers the fragments until all have arrived, and then delivers one
 * message. It never delivers an incomplete set, which counts as an omission by the sender.
 *
 * Let a be the sending activation, and τ(a) the instant at which the first partition applied it.
 * - Conflict order. From τ(a) until it applies a, a partition handles only earlier rounds. It therefore lists the
 *   entries that it had at τ(a), and the union is what the original node would have listed, up to order. The receiver's
 *   activation c either does not observe the order or observes the original order, and fields that inherit the order
 *   are read only in order-independent ways. Conflict order is thus that of partial partitioning.
 * - Causal order. c consumes the message once the last fragment has arrived, so the edge from a to c leads forward in
 *   time.
 * - External order. The message leaves after τ(a), and an external receiver gets exactly the original payload,
 *   including its iteration order.
 * - Channel order. No `@Fifo` handler receives a sealed message.
 */
import { findOrderDependence, type OrderDependence } from "../../analysis/replication/sealConsumers.ts";
import type { SealedSend } from "../../analysis/replication/replicatedHandler.ts";
import type { Seal } from "../../analysis/replication/seals.ts";
import { findRole, type Protocol } from "../../model/protocol.ts";
import { receiversOf } from "../../model/variants.ts";

export interface SealBlocker {
  readonly send: SealedSend;
  readonly seal: Seal;
  readonly receiver: string;
  /** Undefined if the receiver is external, and so may observe any order. */
  readonly seen: OrderDependence | undefined;
}

export function checkSealing(protocol: Protocol, send: SealedSend): readonly SealBlocker[] {
  return send.effect.roles.flatMap((receiver) =>
    send.seals.flatMap((seal) => checkSeal(protocol, send, seal, receiver) ?? []),
  );
}

function checkSeal(protocol: Protocol, send: SealedSend, seal: Seal, receiver: string): SealBlocker | undefined {
  if (seal.column.order !== undefined || seal.column.isConcatenated) return undefined;
  const role = findRole(protocol, receiver);
  const handlers = receiversOf(protocol, undefined, send.effect).filter((handler) => handler.role === receiver);
  if (role === undefined || role.external || handlers.length === 0) return { send, seal, receiver, seen: undefined };
  const [seen] = handlers.flatMap((handler) => findOrderDependence(protocol, role, handler, seal) ?? []);
  return seen === undefined ? undefined : { send, seal, receiver, seen };
}
