/**
 * The routing table is the only description of how roles were rewritten. The runtime of each sender, including clients,
 * uses it to find the component and partition of a message. Protocol code never sees it.
 *
 *     plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } });
 *
 * For this plan, the compiler generates entries such as these:
 *
 *     components: { collector: { partitions: 3, partitioned: true, state: { votes: { at: [0] } } } },
 *     handlers: { voted: { component: "collector", key: (m) => m.id, by: "m.id" } },
 */

/** A routing key. All segments of a tuple contribute to its hash. */
export type KeyValue = string | number | bigint | boolean | null | undefined | readonly KeyValue[];

/** Computes the key of a message from its payload and its logical sender. */
export type KeyFunction = (payload: never, from: { readonly id: string }) => KeyValue;

/** The messages to the method `message` that have `value` in the column `path`. */
export interface VariantRoute {
  readonly message: string;
  readonly path: readonly string[];
  readonly value: string | number;
}

export interface HandlerRoute {
  readonly component: string;
  /**
   * Restricts the route to one variant of a message. The route's own name, such as `receive:put`, is then no method.
   */
  readonly variant?: VariantRoute;
  /** Without a key, every message goes to the first partition. */
  readonly key?: KeyFunction;
  /**
   * A readable form of `key`, such as `m.id`, which contributes to the table's version. Present exactly when `key` is.
   */
  readonly by?: string;
  /** Without a key, each sender takes the partitions in turn. */
  readonly rotates?: boolean;
  /** The handler draws each random id again until its routing key belongs to the handler's own partition. */
  readonly draws?: DrawnKey;
  /** Marks a handler of forwards. Only other components of the same node can reach it. */
  readonly internal?: boolean;
  /**
   * Names an `@Ask` method whose right to reply is sent in this forward. The asker receives the outcome of the
   * forward's handler, instead of that of the handler which has forwarded.
   */
  readonly replies?: string;
  /** For a forward that has continuations, the method of the original role to which they belong. */
  readonly cutFrom?: string;
  /**
   * Marks a forward whose call returns a placeholder. If the calling activation answers any request with that, as by
   * passing it to a stored resolver, the asker receives the outcome of the forward's handler.
   */
  readonly yields?: true;
  /** Marks an ordered forward that takes one position in the sequence of every partition. It needs no coordinator. */
  readonly broadcast?: Pick<ReplicatedRoute, "sends"> & {
    /** The fields that the handler refills with all entries. Each partition then drops those of the others. */
    readonly replaces?: readonly string[];
  };
  /**
   * The delivery guarantee of an internal handler.
   *
   * @defaultValue At most once, in any order.
   */
  readonly channel?: InternalChannel;
  /** Marks a forward that its sender logs, and repeats after a crash. See {@link ComponentRoute.logged}. */
  readonly logged?: true;
  /** The receiver claims to behave the same in every order of its inputs. The simulator reorders these forwards. */
  readonly commutes?: true;
  /**
   * Computes the bound of a forward on an acknowledged channel. A forward has no effect unless its bound exceeds those
   * of all forwards applied before it, so the sender may suppress one that does not exceed the last acknowledged bound.
   */
  readonly above?: (payload: never) => Bound;
  /** Parks the message while the components `from` may have forwarded an entry of `field` for the key. */
  readonly parks?: { readonly field: string; readonly key: KeyFunction; readonly from: readonly string[] };
  /** Parks every message until the forwards that this other component has committed so far have been applied. */
  readonly awaits?: string;
  /** For the forward of a stage, the name of that method. The stage may change its copy of the arguments. */
  readonly stage?: string;
  /** Present when every partition handles the message, which then enters at the component's coordinator. */
  readonly replicated?: ReplicatedRoute;
  /**
   * Present when the handler may run on the component's coordinator, with copies of the partitions' state. It excludes
   * `replicated`, `internal`, `parks` and `draws`. Unless the handler `escalates`, every message goes there.
   */
  readonly borrows?: LoanRoute;
  /**
   * The message first goes to the partition of its `key`. If the handler's synchronous start is about to make an access
   * that the ownership check refuses, the partition abandons the activation, and the message `borrows`. The partition
   * handles no other message meanwhile.
   *
   * - `before writing`: no write of state precedes such an access, and no `catch`, `finally` or nested `async` function
   *   encloses it. Nor is it a write inside a replica. The state may then stay untracked, which is faster.
   * - `anywhere`: the partitions track their state.
   */
  readonly escalates?: "before writing" | "anywhere";
  /** Tells senders which messages cannot escalate. Without it, they place fences around all. */
  readonly level?: LevelRoute;
  /** The entries that this forward may create, and for which messages may be parked. */
  readonly wakes?: readonly { readonly field: string; readonly key: KeyFunction }[];
}

/** A message does not escalate if its level is -Infinity, or is finite and no greater than `field`. */
export interface LevelRoute {
  readonly of: (payload: never) => number;
  /** A readable form of `of`, such as `m.ballot`. A sender predicts only if its partition has the same. */
  readonly by: string;
  /** A replicated number that no handler lowers. */
  readonly field?: string;
}

export interface DrawnKey {
  /**
   * The id is `randomBytes(n).toString(encoding)` for an n of at least 15. Without an encoding, it is `randomUUID()`.
   */
  readonly encoding?: "hex" | "base64" | "base64url";
  readonly key: (id: string) => KeyValue;
}

/**
 * The delivery guarantee for forwards.
 *
 * - `ordered`: exactly once, in the order of the sending instance.
 * - `acknowledged`: ordered, and the sender holds its messages until all earlier forwards have been applied.
 */
export type InternalChannel = "ordered" | "acknowledged";

/** A totally ordered value. Tuples compare lexicographically, and strings by UTF-16 code unit. */
export type Bound = number | bigint | string | readonly Bound[];

/**
 * Describes the sends of a replicated activation, by `Role.handler`, and its reply, as `reply`. Only the first
 * partition sends an unlisted message.
 */
export interface ReplicatedRoute {
  readonly sends?: { readonly [message: string]: ReplicatedSendRoute };
  /** The coordinator reads `Date.now()` when it decides the round, and every partition sees that reading. */
  readonly readsClock?: boolean;
  /** The handler acts only for single entries, so every partition sends all of its own messages and replies. */
  readonly perEntry?: boolean;
  /** The volatile collections that a partition empties after it has repeated a round of an earlier incarnation. */
  readonly clears?: readonly string[];
  /** The round stores nothing and uses volatile state, so a partition skips it after a restart. */
  readonly repeats?: false;
}

/**
 * The state that a handler borrows, by field or by a path such as `rack.coats`. It lists every mutable field that the
 * handler may use. Each is a replica, `lent`, a merged number, or a partitioned Map, Set or record that has `owners`.
 *
 * The handler must end within its activation, use no timer or journal, and forward nothing. The request fails without
 * effect if the loan is too large, holds a value that cannot be copied, or puts one object into several partitions.
 */
export interface LoanRoute {
  readonly [field: string]: RoutedLoanExtent;
}

/**
 * The part of a partitioned field with which a loan begins; any other field is lent whole. The extent affects only the
 * cost: a handler that reaches further is abandoned, and runs again with more, which takes another round trip.
 *
 * - `whole`: all entries.
 * - `on demand`: no entry.
 * - A function lists keys of the field's outermost container.
 */
export type RoutedLoanExtent =
  "whole" | "on demand" | ((payload: never, from: { readonly id: string }) => readonly KeyValue[]);

export type ReplicatedSendRoute =
  /** Every partition sends its own messages. */
  | "each"
  /** Every partition sends a fragment, and the receiver's runtime merges these columns. */
  | { readonly sealed: readonly MergedColumn[] };

/**
 * A column to merge. Lists are concatenated; maps, sets and records are united; counts are added. `order` sorts the
 * elements or `[key, value]` pairs.
 */
export interface MergedColumn {
  readonly path: readonly string[];
  readonly order?: (a: never, b: never) => number;
}

export interface ComponentRoute {
  readonly partitions: number;
  /** True when a deployment may override `partitions`. */
  readonly partitioned: boolean;
  /** Marks a component that can create a continuation, or has opaque code. Pending continuations are volatile state. */
  readonly continues?: true | "unknown";
  /** The fields of the component's class whose values survive a crash. */
  readonly durable?: readonly string[];
  /**
   * Marks a component whose durable writes arrive as logged forwards. `by` is the component that sends and logs them,
   * and `types` a digest of their names and payloads.
   */
  readonly logged?: { readonly by: string; readonly types: string };
  /** Marks a component whose code can tell a restored object from the stored one. Its crash restarts the whole node. */
  readonly observesRestart?: true;
  /** Weakens the specification: the original may crash for the keys of one partition only. */
  readonly restart?: "alone";
  /**
   * Marks a component that has start or recovery handlers but no durable fields, in a node that has durable state. It
   * must record that it has started in order to choose between those handlers.
   */
  readonly remembersStart?: boolean;
  /**
   * For each partitioned field that is durable or borrowed, computes an entry's routing key from the keys on the path to
   * the entry.
   */
  readonly owners?: { readonly [field: string]: (keys: never) => KeyValue };
  /** A digest of the functions and constants that decide the owners of entries, if there are any. */
  readonly keyCode?: string;
  /** The same for the key of each message, so that adding a handler changes no existing digest. */
  readonly messageKeyCode?: { readonly [handler: string]: string };
  /** The constants that the keys read, as `NAME of file`. A data directory records digests of their values. */
  readonly keyConstants?: readonly string[];
  /** The component that orders this component's replicated activations and loans. Present exactly when there are any. */
  readonly coordinator?: string;
  /**
   * On a coordinator, the component that it coordinates. The runtime implements coordinators, so they have no class.
   */
  readonly coordinates?: string;
  /**
   * Marks a front, and lists the handlers whose messages pass through it before they follow their own routes. Without a
   * key, each sender takes its partitions in turn.
   */
  readonly ahead?: { readonly [handler: string]: Pick<HandlerRoute, "key" | "by"> };
  /** The fields that are replicated on every partition. All other fields are partitioned by key. */
  readonly replicates?: readonly string[];
  /** Weakens the specification: between activations, the original may permute the partitioned Maps and Sets. */
  readonly order?: "any";
  /** The protocol tolerates reordering, so senders place no fences around the messages that may escalate. */
  readonly network?: "unordered";
  /** The fields whose `state` is `whole`, but which only loans use. The first partition stores them. */
  readonly lent?: readonly string[];
  /**
   * The numbers whose `state` is `whole`, but of which each partition has a share. Outside a loan, code only adds
   * integers to one, raises or lowers it to a bound, or in a round reports a sum or sets it to 0. A loan reads, and may
   * assign, the merged value.
   */
  readonly merges?: { readonly [field: string]: "sum" | "max" | "min" };
  /** The classes whose instances a loan may hold, besides those that `@Durable` lists. */
  readonly classes?: () => readonly { readonly prototype: unknown }[];
  /** No code changes or compares an object that a loan moves, or stores under several keys, so copies of it will do. */
  readonly copiesShared?: true;
  /** The collections in the constructor's arguments that must be empty, because every partition iterates them. */
  readonly startsEmpty?: readonly string[];
  /**
   * The mutable state that the component owns, besides its replicas, by field or by a path such as `rack.coats`. State
   * that another component lists is out of bounds, and all other fields are constant. Without this property, nothing is
   * checked.
   */
  readonly state?: { readonly [field: string]: StateShare };
  /** The fields whose initial values the instances of a node do not compare, such as a logger or a drawn id. */
  readonly mayDiffer?: readonly string[];
  /** The one-shot timers of a partitioned component, by name. */
  readonly timers?: { readonly [timer: string]: StateShare };
  /** For each replicated or recovery handler, the partitioned fields that it may iterate, count or clear. */
  readonly iterates?: { readonly [handler: string]: readonly string[] };
  /**
   * For each handler, the fields that it may use freely, because no other instance and no output depends on the result.
   */
  readonly unchecked?: { readonly [handler: string]: readonly string[] };
  /**
   * For each handler of the original, the fields that its code here only logs or counts in. The verifier ignores those
   * accesses.
   */
  readonly sinks?: { readonly [handler: string]: readonly string[] };
  /**
   * For each handler of the original, the fields that its code here uses, and of which it also logs parts that it may
   * not own.
   */
  readonly logs?: { readonly [handler: string]: readonly string[] };
}

/**
 * The part of a field that one instance may touch.
 *
 * - `whole`: all of it.
 * - `first`: all of it, but only in the timer and start handlers of the first partition.
 */
export type StateShare = "whole" | "first" | KeyedState;

/** A field whose entries are divided among the partitions. */
export interface KeyedState {
  /**
   * The position of each segment of the routing key among the keys of an entry: 0 for `field[key]`, 1 for
   * `field[x][key]`.
   */
  readonly at: readonly number[];
  /**
   * Computes the routing key from the keys of an entry. It is `unknown` if no function can, as with a declared
   * dependency.
   *
   * @defaultValue the keys at those positions
   */
  readonly owner?: ((keys: never) => KeyValue) | "unknown";
}

export interface RoleRoutes {
  readonly components: { readonly [component: string]: ComponentRoute };
  /** The message handlers, including internal ones. */
  readonly handlers: { readonly [handler: string]: HandlerRoute };
  /**
   * Periodic timers and start handlers run on the first partition of one component. One-shot timers run on the
   * partition that set them. Recovery handlers run on every partition, because each has its own durable state. Only a
   * periodic handler may borrow.
   */
  readonly timers: {
    readonly [handler: string]: Pick<HandlerRoute, "component" | "replicated" | "borrows">;
  };
}

export interface RoutingTable {
  /**
   * A digest of all message types. It contributes to the table's version, so builds with different messages cannot
   * connect.
   */
  readonly messages?: string;
  /** If present, the verifier tests that the rewrite keeps the order of all other messages. No host reads it. */
  readonly unordered?: readonly UnorderedRoute[];
  readonly roles: { readonly [role: string]: RoleRoutes };
}

/** A message of `first` and one of `second`, each named `Role.method`, may change places. */
interface UnorderedRoute {
  readonly first: readonly string[];
  readonly second: readonly string[];
  /** Two messages keep their order if they agree in all of these column paths. */
  readonly unlessSame?: readonly string[];
}
