/** The steps that a plan may state, and the types that check them against the role. */
import type { RoleClass } from "./binding.ts";
import type { Payload } from "./references.ts";

/** One segment of a key. */
export type KeyColumn = string | number | bigint | boolean | null | undefined;

/**
 * Computes a key from a message and its sender, as in `(m) => [m.shop, m.order.sku]` or `(m, from) => from.id`.
 *
 * Senders evaluate the function, so it may use only the message, `from.id`, constants, and pure functions that the
 * protocol exports. The compiler copies it from the plan's source.
 */
export type KeyFunction<Message> = (m: Message, from: { readonly id: string }) => KeyColumn | readonly KeyColumn[];

/** Maps each handler to its payload type. */
type Messages<R> = {
  readonly [H in keyof R]: R[H] extends (...parameters: infer P) => void ? Extract<Payload<P, never>, object> : never;
};

/**
 * Adds any column if one of the methods takes separate arguments. Types cannot name those, so only the compiler checks
 * their use.
 */
type WithListed<Message, Methods> =
  "listed" extends Listing<Methods>
    ? // oxlint-disable-next-line typescript/no-explicit-any -- a key function calls the methods of a column
      Message & { readonly [parameter: string]: any }
    : Message;

type Listing<Method> = Method extends (...parameters: infer P) => void
  ? Extract<Payload<P, "listed">, "listed">
  : never;

type ColumnOf<Message> = Message extends unknown ? keyof Message : never;

/** Combines the columns of a union of messages into one object type. */
type AnyOf<Message> = {
  readonly [C in ColumnOf<Message>]: Message extends { readonly [D in C]?: infer Type } ? Type : never;
};

type KeyOf<Message> = string | readonly string[] | KeyFunction<Message>;

/**
 * The key by which messages are routed: a column path (`"slot"`, `"order.sku"`, `"from.id"`), a tuple of paths, or a
 * function. If handlers name the key differently, give an object with one of these per handler.
 *
 * @typeParam R The role.
 */
export type Key<R = object> =
  | KeyOf<WithListed<AnyOf<Messages<R>[keyof R]>, R[keyof R]>>
  | ({
      readonly [H in keyof R]?: KeyOf<WithListed<[Listing<R[H]>] extends [never] ? Messages<R>[H] : unknown, R[H]>>;
    } & { readonly [handlerOrForward: string]: unknown });

/**
 * A predictor for each of some messages. It takes the parameters of the handler, and makes the `pure` calls that the
 * handler is likely to make. It may also use local variables, loops, constants, and functions that only compute.
 *
 * @typeParam R The role.
 */
export type Predictors<R = object> = {
  readonly [H in keyof R]?: R[H] extends (...parameters: infer P) => unknown ? (...parameters: P) => unknown : never;
};

/**
 * One component of a role.
 *
 * @typeParam A The arguments of the role's constructor.
 */
export interface ComponentStep<R = object, A extends readonly unknown[] = never[]> {
  /**
   * The code to move into this component: stages (`"apply"`), handlers (`"voted"`), fields (`"votes"`) or single sends
   * (`"propose -> Participant.vote"`). The suffix `#2` selects the handler's second send of that message.
   *
   * Without this and `ahead`, the step describes the code that remains at the role's address.
   */
  readonly moves?: readonly string[];
  /**
   * Makes this component a stateless front of the role, instead of moving code to it. It runs a predictor on a copy of
   * each arriving message, and the handler takes the results of the `pure` calls whose operands equal its own. A wrong
   * prediction or an exception costs only time. Without `by`, the partitions take turns.
   *
   * Predictors that need the arguments of the role's constructor are the result of a function of those.
   *
   * @example
   * ```ts
   * plan(Relay, { front: { into: 3, ahead: { publish: (m) => m.events.forEach((event) => verify(event)) } } });
   * plan(Replica, { front: { ahead: (keys) => ({ vote: (m, from) => verify(keys[from.id], m) }) } });
   * ```
   */
  readonly ahead?: Predictors<R> | ((...configuration: A) => Predictors<R>);
  /**
   * Holds the outgoing messages of the rest of the role until this component has applied the preceding forwards, so
   * that no node can query it about an update that it has not yet received. This costs one internal round trip per
   * reply.
   *
   * @defaultValue false
   */
  readonly hold?: boolean;
  /**
   * The key by which the component's messages are routed.
   *
   * @defaultValue A legal key that the compiler chooses, if `into` is set.
   */
  readonly by?: Key<R>;
  /**
   * The number of partitions, at most 256, which a deployment may override.
   *
   * @defaultValue The component is not partitioned.
   */
  readonly into?: number;
  /**
   * The handlers that may borrow: run on a coordinator, with copies of the state of several partitions. Each loan pauses
   * all partitions, and takes longer the more it copies, so name only rare handlers. The compiler also does not warn of
   * a named handler that runs on every partition.
   *
   * @example
   * ```ts
   * plan(Bank, { main: { by: "account", into: 3, borrows: ["transfer"] } });
   * ```
   *
   * @defaultValue No handler borrows. A partitioning that needs a loan is refused.
   */
  readonly borrows?: readonly string[];
  /**
   * Declares that each entry of these volatile Maps shares no mutable state with another entry or with the role. The
   * compiler then does not read the code of the entries, which may be objects of a package or of your own classes.
   *
   * This is an assumption: if the entries do share state, as through a table in their module, the partitions give
   * wrong results. The compiler checks what the role passes to an entry and takes from it (RVN370, RVN371).
   *
   * @example
   * ```ts
   * plan(Search, { main: { by: "workspace", into: 4, isolated: ["indexes"] } });
   * ```
   *
   * @defaultValue All code that the handlers run is analysed.
   */
  readonly isolated?: readonly string[];
  /**
   * Gives up the insertion order of the partitioned Maps and Sets. This changes what clients can observe: a listing
   * may come in any order, and `keys().next()` no longer finds the oldest entry.
   *
   * @defaultValue The order is kept, or the partitioning is refused.
   */
  readonly order?: "any";
  /**
   * Lets each partition restart while the others keep their state and serve. This changes what clients can observe: a
   * crash may lose the volatile state of only some keys. The partitions must share nothing.
   *
   * @defaultValue A crash that loses volatile state restarts the whole node.
   */
  readonly restart?: "alone";
}

/** The components of one role. */
export interface Plan<R = object> {
  readonly role: RoleClass<R>;
  readonly components: { readonly [component: string]: ComponentStep<R> };
}
