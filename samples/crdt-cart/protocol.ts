/**
 * A highly available shopping cart. Every replica accepts additions and removals and gossips them, and replicas that
 * have received the same updates hold the same cart, in any delivery order. The cart is an observed-remove set: each
 * addition has a unique tag, and a removal affects only the tags that it lists. Only checkout needs all replicas. Each
 * one closes the cart, and the order is the merge of their states.
 */
import {
  After,
  Durable,
  GrowMap,
  GrowSet,
  Invariant,
  On,
  OnRecover,
  peers,
  Role,
  timers,
  type Ref,
  type Snapshot,
} from "riven";

/** The retransmission interval for gossip, and below it for closing a cart, in milliseconds. */
const GOSSIP_DUE = 1000;
const CLOSING_DUE = 1000;

/**
 * Limits on the additions, the removals and the name lengths of one cart. Without them, a cart too large for a message
 * would be retransmitted forever.
 */
const MOST_TAGS = 1000;
const LONGEST_NAME = 256;

const areShort = (names: readonly string[]): boolean => names.every((name) => name.length <= LONGEST_NAME);

/** The addition of one unit of an item. */
export interface Addition {
  /** A unique tag, chosen by the shopper. */
  readonly tag: string;
  readonly item: string;
}

@Role({ external: true })
export abstract class Shopper {
  abstract added(m: { cart: string; tag: string }): void;
  abstract removed(m: { cart: string; request: string }): void;
  /** The cart is closed for checkout. `request` is the addition's tag or the removal's request id. */
  abstract closed(m: { cart: string; request: string }): void;
  /** The cart is full, or a name is too long. `request` is as in `closed`, and empty for a checkout. */
  abstract refused(m: { cart: string; request: string }): void;
  /** This replica's view of the cart, sorted by tag. */
  abstract contents(m: { cart: string; request: string; pieces: readonly Addition[] }): void;
  abstract ordered(m: { cart: string; pieces: readonly Addition[] }): void;
}

/** Returns the additions that were not removed, sorted by tag. */
const present = (additions: ReadonlyMap<string, string>, removals: ReadonlySet<string>): Addition[] =>
  [...additions]
    .filter(([tag]) => !removals.has(tag))
    .map(([tag, item]) => ({ tag, item }))
    .sort((a, b) => (a.tag < b.tag ? -1 : 1));

@Role()
export class Replica {
  private readonly replicas = peers(() => Replica);
  private readonly timers = timers<"gossip">();

  /** The items of each cart by tag, including removed ones. */
  @Durable() private readonly additions = new Map<string, Map<string, string>>();
  /** Tombstones for each cart. A tombstone may arrive before its addition. */
  @Durable() private readonly removals = new GrowMap<string, GrowSet<string>>(() => new GrowSet());
  /** The carts that are closed for checkout. */
  @Durable() private readonly closing = new GrowSet<string>();
  /** For each cart and peer, this replica's tag count in the latest state that the peer acknowledged. */
  private readonly heard = new Map<string, Map<string, number>>();

  @On() add(m: { cart: string; tag: string; item: string }, from: Ref<Shopper>): void {
    if (this.closing.has(m.cart)) {
      from.closed({ cart: m.cart, request: m.tag });
      return;
    }
    const additions = this.additions.get(m.cart) ?? new Map<string, string>();
    if (!areShort([m.cart, m.tag, m.item]) || (additions.size >= MOST_TAGS && !additions.has(m.tag))) {
      from.refused({ cart: m.cart, request: m.tag });
      return;
    }
    this.additions.set(m.cart, additions.set(m.tag, m.item));
    this.timers.gossip.set(GOSSIP_DUE, m.cart);
    from.added({ cart: m.cart, tag: m.tag });
    for (const replica of this.replicas.others) {
      replica.learn({ cart: m.cart, additions: [{ tag: m.tag, item: m.item }], removals: [] });
    }
  }

  @On() remove(m: { cart: string; request: string; tags: readonly string[] }, from: Ref<Shopper>): void {
    if (this.closing.has(m.cart)) {
      from.closed({ cart: m.cart, request: m.request });
      return;
    }
    if (!areShort([m.cart, ...m.tags]) || (this.removals.get(m.cart)?.size ?? 0) + m.tags.length > MOST_TAGS) {
      from.refused({ cart: m.cart, request: m.request });
      return;
    }
    this.removals.at(m.cart).merge(m.tags);
    this.timers.gossip.set(GOSSIP_DUE, m.cart);
    from.removed({ cart: m.cart, request: m.request });
    for (const replica of this.replicas.others) {
      replica.learn({ cart: m.cart, additions: [], removals: m.tags });
    }
  }

  @On() look(m: { cart: string; request: string }, from: Ref<Shopper>): void {
    const additions = this.additions.get(m.cart) ?? new Map<string, string>();
    const removals = new Set(this.removals.get(m.cart) ?? []);
    from.contents({ cart: m.cart, request: m.request, pieces: present(additions, removals) });
  }

  /** Merges an update. If `tags` is present, the update is the sender's full state and is acknowledged. */
  @On() learn(
    m: { cart: string; additions: readonly Addition[]; removals: readonly string[]; tags?: number },
    from: Ref<Replica>,
  ): void {
    const additions = this.additions.get(m.cart) ?? new Map<string, string>();
    this.additions.set(m.cart, additions);
    for (const { tag, item } of m.additions) additions.set(tag, item);
    this.removals.at(m.cart).merge(m.removals);
    if (m.tags !== undefined) from.learned({ cart: m.cart, tags: m.tags });
  }

  @On() learned(m: { cart: string; tags: number }, from: Ref<Replica>): void {
    const heard = this.heard.get(m.cart) ?? new Map<string, number>();
    this.heard.set(m.cart, heard);
    if (m.tags > (heard.get(from.id) ?? 0)) heard.set(from.id, m.tags);
  }

  /** Retransmits the full cart to each peer that has not acknowledged it. */
  @After("gossip") gossip(cart: string): void {
    const additions = this.additions.get(cart) ?? new Map<string, string>();
    const removals = [...this.removals.at(cart)];
    const tags = additions.size + removals.length;
    const heard = this.heard.get(cart) ?? new Map<string, number>();
    const behind = this.replicas.others.ids.filter((id) => (heard.get(id) ?? 0) < tags);
    if (behind.length === 0) return;
    this.timers.gossip.set(GOSSIP_DUE, cart);
    const pieces = [...additions].map(([tag, item]) => ({ tag, item }));
    for (const id of behind) this.replicas.at(id).learn({ cart, additions: pieces, removals, tags });
  }

  @On() close(m: { cart: string }, from: Ref<Till>): void {
    this.closing.add(m.cart);
    const additions = this.additions.get(m.cart) ?? new Map<string, string>();
    const pieces = [...additions].map(([tag, item]) => ({ tag, item }));
    from.closedAt({ cart: m.cart, additions: pieces, removals: [...this.removals.at(m.cart)] });
  }

  @OnRecover() resume(): void {
    for (const [cart] of this.additions) this.timers.gossip.set(GOSSIP_DUE, cart);
  }

  /** A tag denotes the same item on every replica. */
  @Invariant() static tagsMeanTheSameEverywhere(nodes: Snapshot): boolean {
    const items = new Map<string, string>();
    return nodes.all(Replica).every(({ additions }) =>
      [...additions].every(([cart, pieces]) =>
        [...pieces].every(([tag, item]) => {
          const known = items.get(`${cart}/${tag}`) ?? item;
          items.set(`${cart}/${tag}`, known);
          return known === item;
        }),
      ),
    );
  }
}

/** A replica's state of a cart at the time it closed the cart. */
export interface Reply {
  readonly additions: readonly Addition[];
  readonly removals: readonly string[];
}

@Role()
export class Till {
  private readonly shoppers = peers(() => Shopper);
  private readonly replicas = peers(() => Replica);
  private readonly timers = timers<"closing">();

  /** The shoppers to notify of each cart's order. */
  @Durable() private readonly buyers = new Map<string, Set<string>>();
  @Durable() private readonly orders = new Map<string, readonly Addition[]>();
  /** The replicas' replies for checkouts in progress. */
  private readonly replies = new Map<string, Map<string, Reply>>();

  @On() checkout(m: { cart: string }, from: Ref<Shopper>): void {
    if (!areShort([m.cart])) {
      from.refused({ cart: m.cart, request: "" });
      return;
    }
    const pieces = this.orders.get(m.cart);
    if (pieces !== undefined) {
      from.ordered({ cart: m.cart, pieces });
      return;
    }
    const buyers = this.buyers.get(m.cart) ?? new Set<string>();
    this.buyers.set(m.cart, buyers.add(from.id));
    this.timers.closing.set(CLOSING_DUE, m.cart);
    for (const replica of this.replicas) replica.close({ cart: m.cart });
  }

  @On() closedAt(
    m: { cart: string; additions: readonly Addition[]; removals: readonly string[] },
    from: Ref<Replica>,
  ): void {
    if (this.orders.has(m.cart)) return;
    const replies = this.replies.get(m.cart) ?? new Map<string, Reply>();
    this.replies.set(m.cart, replies.set(from.id, { additions: m.additions, removals: m.removals }));
    if (replies.size < this.replicas.size) return;

    const additions = new Map<string, string>();
    const removals = new Set<string>();
    for (const reply of replies.values()) {
      for (const { tag, item } of reply.additions) additions.set(tag, item);
      for (const tag of reply.removals) removals.add(tag);
    }
    const pieces = present(additions, removals);
    this.orders.set(m.cart, pieces);
    this.replies.delete(m.cart);
    this.timers.closing.clear(m.cart);
    for (const buyer of this.buyers.get(m.cart) ?? []) this.shoppers.at(buyer).ordered({ cart: m.cart, pieces });
  }

  @After("closing") closingOverdue(cart: string): void {
    if (this.orders.has(cart)) return;
    this.timers.closing.set(CLOSING_DUE, cart);
    for (const replica of this.replicas) replica.close({ cart });
  }

  @OnRecover() resume(): void {
    for (const [cart] of this.buyers) {
      if (!this.orders.has(cart)) this.timers.closing.set(CLOSING_DUE, cart);
    }
  }
}
