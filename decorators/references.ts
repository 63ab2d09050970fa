/** References to nodes and components. Calling a method on a reference sends a message. */
import { boundGlobals } from "./ambient.ts";
import { BOUND, currentBinding, isInsideNode, type RoleClass } from "./binding.ts";
import { describeRole } from "./markers.ts";
import { LOCAL_ID, membershipOf, standIn, unreachable } from "./standIns.ts";

/**
 * The handlers of role `R` as methods that send a message. A send is asynchronous. It has no result, except that
 * the call of an `@Ask` handler returns a promise of the reply.
 *
 * @privateRemarks The condition applies to property types because filtering the keys would make roles that name each
 *   other in `from` circular (TS2615).
 */
export type Messages<R> = {
  readonly [K in keyof R]: R[K] extends (...parameters: infer P) => infer Result
    ? (...values: Arguments<P>) => Reply<Result>
    : never;
};

/** Exists only in types, where it tells a reference from a record with an `id`. */
declare const REFERENCE: unique symbol;

/** The arguments that a caller passes to a handler with the parameters `P`. The runtime adds the sender. */
export type Arguments<P extends readonly unknown[]> = P extends readonly [infer M, infer From, ...unknown[]]
  ? unknown extends From
    ? P
    : typeof REFERENCE extends keyof From
      ? [message: M]
      : P
  : P;

/** The one object that a handler with the parameters `P` takes, or `Otherwise` if its decorator must list them. */
export type Payload<P extends readonly unknown[], Otherwise> =
  Arguments<P> extends readonly []
    ? undefined
    : Arguments<P> extends readonly [infer M]
      ? unknown extends M
        ? M
        : [M] extends [string | number | bigint | boolean | readonly unknown[]]
          ? Otherwise
          : [M] extends [object]
            ? M
            : Otherwise
      : Otherwise;

/** The result of calling a handler through a reference. Types cannot see decorators, so the return type decides. */
// oxlint-disable-next-line typescript/no-invalid-void-type -- describes a return type
export type Reply<Result> = [Result] extends [void] ? void : Promise<Awaited<Result>>;

/**
 * A reference to a node of role `R`. Calling one of its methods sends a message. To compare references, compare their
 * ids.
 */
export type Ref<R> = { readonly id: string; readonly [REFERENCE]?: never } & Messages<R>;

/** The configured membership of a role. It is fixed for a run and has the same order on every node. */
export interface Peers<R> extends Iterable<Ref<R>> {
  /** The number of members. */
  readonly size: number;
  /** The members' ids, in iteration order. */
  readonly ids: readonly string[];
  /** All members except the current node. */
  readonly others: Peers<R>;
  /**
   * Returns a reference to the node with this id, and never throws. Messages to an unknown id are dropped and counted
   * as dead letters.
   */
  at(id: string): Ref<R>;
}

/** The identity of the current node. */
export interface Self {
  readonly id: string;
}

/**
 * Returns the configured members of a role, which may be the caller's own. Call it in a field initialiser.
 *
 * @param role Returns the role's class. The function allows roles to refer to each other.
 * @throws Error when a handler calls it.
 * @example
 * ```ts
 * private readonly acceptors = peers(() => Acceptor);
 *
 * @On() propose(m: { value: string }): void {
 *   for (const acceptor of this.acceptors) acceptor.accept(m);
 * }
 * ```
 */
export function peers<R extends object>(role: () => RoleClass<R>): Peers<R> {
  if (!isInsideNode()) return standIn(membershipOf([], (id) => unreachable(role(), id))) as Peers<R>;
  return currentBinding("peers").peers(role()) as Peers<R>;
}

/**
 * Returns the only member of a role. Call it in a field initialiser.
 *
 * @throws Error when the role does not have exactly one node, or when a handler calls it.
 * @example
 * ```ts
 * private readonly leader = peer(() => Leader);
 *
 * @On() vote(m: { id: string }): void {
 *   this.leader.voted({ id: m.id });
 * }
 * ```
 */
export function peer<R extends object>(role: () => RoleClass<R>): Ref<R> {
  const target = role();
  if (!isInsideNode()) return unreachable(target, LOCAL_ID) as Ref<R>;
  const members = currentBinding("peer").peers(target) as Peers<R>;
  const [only] = members;
  if (only === undefined || members.size !== 1) {
    const change =
      describeRole(target)?.external === true
        ? `give the entry of ${target.name} in clients one node: { driver: …, nodes: 1 }`
        : "change the topology";
    throw new Error(
      `peer(() => ${target.name}) needs exactly one ${target.name}, and the topology has ${String(members.size)}. ` +
        `Use peers(() => ${target.name}) or ${change}.`,
    );
  }
  return only;
}

/**
 * Returns the identity of the current node, which all of its components and partitions share. Call it in a field
 * initialiser.
 *
 * @throws Error when a handler calls it.
 * @example
 * ```ts
 * private readonly self = self();
 *
 * @On() identify(m: { id: string }, from: Ref<Client>): void {
 *   from.identified({ id: m.id, node: this.self.id });
 * }
 * ```
 */
export function self(): Self {
  if (!isInsideNode()) return standIn({ id: LOCAL_ID }) as Self;
  return Object.freeze({ id: currentBinding("self").selfId, [BOUND]: true });
}

/**
 * Returns a sender of forwards to another component of the same node. Each forward carries the sender of the original
 * message. Only generated code calls this function.
 *
 * @example
 * ```ts
 * private readonly collector = component<LeaderCollector>("collector");
 * ```
 */
export function component<C extends object>(name: string): Forwards<C> {
  return currentBinding("component").component(name) as Forwards<C>;
}

/**
 * A forward has the type of the code that it replaces.
 *
 * @inline
 */
type Forwards<C> = {
  readonly [K in keyof C]: C[K] extends (...parameters: infer P) => infer Result
    ? (...values: Arguments<P>) => Result
    : never;
};

/**
 * Waits for the first `n` of several promises to fulfil.
 *
 * @returns A promise of the first `n` values, in the order of their arrival. It rejects with an `AggregateError` of the
 *   rejections as soon as fewer than `n` of the promises can still fulfil.
 * @example
 * ```ts
 * @Ask() async read(m: { key: string }): Promise<number> {
 *   const copies = await quorum(2, [...this.replicas].map((replica) => replica.get(m)));
 *   return Math.max(...copies.map(({ version }) => version));
 * }
 * ```
 */
export function quorum<T>(n: number, promises: Iterable<T | PromiseLike<T>>): Promise<Awaited<T>[]> {
  const { Promise } = boundGlobals();
  return new Promise((resolve, reject) => {
    const all = [...promises];
    const values: Awaited<T>[] = [];
    const errors: unknown[] = [];
    const decide = (): void => {
      if (values.length >= n) resolve([...values]);
      else if (!(all.length - errors.length >= n)) {
        reject(new AggregateError(errors, `A quorum of ${String(n)} out of ${String(all.length)} is impossible.`));
      }
    };
    const recordIn =
      <V>(list: V[]) =>
      (outcome: V): void => {
        list.push(outcome);
        decide();
      };
    for (const promise of all) Promise.resolve(promise).then(recordIn(values), recordIn(errors));
    decide();
  });
}
