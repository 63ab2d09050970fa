/**
 * The header of a message that several partitions send together.
 *
 *     @On() list(_: {}, from: Ref<Client>) { from.listed({ ids: [...this.items.keys()].sort() }); }
 *
 * If `items` is partitioned, every partition runs this handler and sends the keys that it has. The client's runtime
 * waits for all of them, and delivers one `listed`.
 */

/**
 * Identifies one partition's share of a sealed message. When a replicated handler sends a collection of partitioned
 * state, each partition sends a fragment, and the receiver's runtime merges the fragments before delivery.
 */
export interface Fragment {
  /** The incarnation of the sending node. Round numbers restart in each, unless the component has durable state. */
  readonly epoch: number;
  /** The coordination round that sent it, starting at 1. */
  readonly round: number;
  /** The message's position among the sealed messages of its activation, starting at 1. */
  readonly ordinal: number;
  /** The sending partition, out of `partitions`. */
  readonly partition: number;
  readonly partitions: number;
  /** The replicated handler or timer that sent it. That handler's route specifies the merge. */
  readonly by: string;
}
