/** The interface through which an application sends messages. The classes of the protocol supply all of its types. */
import type { RoleClass } from "../../decorators/binding.ts";
import type { Arguments } from "../../decorators/references.ts";
import type { LogicalAddress } from "../wire/address.ts";

/** The names of a role's methods. */
export type HandlerOf<R> = { [K in keyof R & string]: R[K] extends (...args: never[]) => unknown ? K : never }[keyof R &
  string];

/**
 * The class of a role. Without a property, TypeScript would check the handler's name before it infers a generic class.
 */
type Receiver<R> = RoleClass<R> & { readonly name: string };

/** The payload type of a handler, or the list of its arguments if it takes several. */
export type PayloadOf<R, H extends keyof R> = R[H] extends (...parameters: infer P) => unknown
  ? OneOrAll<Arguments<P>>
  : never;

type OneOrAll<P extends readonly unknown[]> = P extends readonly [unknown?] ? P[0] : P;

/**
 * A node of role `R` as an application sees it. Each handler takes the arguments of its method, and returns a promise.
 */
export type Remote<R> = {
  readonly [H in HandlerOf<R>]: R[H] extends (...parameters: infer P) => infer Result
    ? (...values: Arguments<P>) => Promise<Awaited<Result>>
    : never;
};

/** The value with which a handler replies. */
export type ReplyOf<R, H extends keyof R> = R[H] extends (...args: never[]) => infer Result ? Awaited<Result> : never;

/** A message to a client of role `C`. `kind` is the name of its handler, and narrows the payload. */
export type Answer<C, A extends keyof C> = {
  [K in A]: { readonly kind: K; readonly payload: PayloadOf<C, K>; readonly from: LogicalAddress };
}[A];

/** Limits how long a client waits. */
export interface SendOptions {
  /** In milliseconds. @defaultValue The deadline of an `@Ask` handler, and otherwise 10000. */
  readonly deadline?: number | undefined;
  /** Ends the wait early. The error's `cause` is then the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** Describes the answer that a call waits for. */
export interface CallOptions<A extends string, Key extends PropertyKey> extends SendOptions {
  /** The messages that can answer the call. The first match resolves it. */
  readonly answers: readonly A[];
  /** The property, or properties, that an answer has in common with the payload. Pending calls must differ in it. */
  readonly by: Key | readonly Key[];
  /**
   * Sends the message again at this interval, in milliseconds. Set it only if the protocol recognises a repeated
   * message, because each copy is a separate input.
   */
  readonly resend?: number | undefined;
}

/**
 * One node of the external role `C`. The classes of the protocol supply all types.
 *
 * @example
 * const options = { answers: ["counted"], by: "id", deadline: 2000 } as const;
 * const { payload } = await client.call(Server, "server-1", "increment", { id: "r1", name: "visits" }, options);
 */
export interface Client<C> {
  /** The id that handlers see as `from.id`. */
  readonly id: string;
  /** Lists the ids of a role's nodes. */
  nodes(role: RoleClass): readonly string[];
  /**
   * Returns an object with the handlers of a node as methods. One with `@Ask` acts like {@link ask}, and one with `@On`
   * like {@link send}.
   *
   * @param options Applies to every call.
   * @example
   * const locks = client.at(Locks, "locks");
   * if (await locks.lock("printer", 30)) await locks.unlock("printer");
   */
  at<R extends object>(role: Receiver<R>, id: string, options?: SendOptions): Remote<R>;
  /**
   * Calls an `@Ask` handler, and waits for its reply.
   *
   * @throws NotSent or OutcomeUnknown; or, if the handler threw, a copy of its error.
   * @example
   * const { count } = await client.ask(Counters, "counters", "increment", { name: "visits" });
   */
  ask<R extends object, H extends HandlerOf<R>>(
    role: Receiver<R>,
    id: string,
    handler: H,
    payload: PayloadOf<R, H>,
    options?: SendOptions,
  ): Promise<ReplyOf<R, H>>;
  /**
   * Answers the requests to one of the `asks` of this client's role. `reply` is ordinary application code, and may
   * await anything. Without it, requests are rejected. Returns a function that removes it.
   *
   * @example
   * bank.answer("charge", async ({ account, cents }) => ({ ok: await gateway.charge(account, cents) }));
   */
  answer<A extends HandlerOf<C>>(
    kind: A,
    reply: (payload: PayloadOf<C, A>, from: LogicalAddress) => ReplyOf<C, A> | Promise<ReplyOf<C, A>>,
  ): () => void;
  /**
   * Sends a message and waits for another message that answers it.
   *
   * @throws NotSent or OutcomeUnknown
   */
  call<R extends object, H extends HandlerOf<R>, A extends HandlerOf<C>>(
    role: Receiver<R>,
    id: string,
    handler: H,
    payload: PayloadOf<R, H>,
    options: CallOptions<A, keyof PayloadOf<R, H> & keyof PayloadOf<C, NoInfer<A>>>,
  ): Promise<Answer<C, A>>;
  /**
   * Sends a message, and resolves when it has received credit. Awaiting the result keeps a producer from outrunning the
   * system; it does not show that the message was handled.
   *
   * @throws NotSent
   */
  send<R extends object, H extends HandlerOf<R>>(
    role: Receiver<R>,
    id: string,
    handler: H,
    payload: PayloadOf<R, H>,
    options?: SendOptions,
  ): Promise<void>;
  /** Calls `listener` for every message of one kind, including answers to calls. Returns a function that removes it. */
  on<A extends HandlerOf<C>>(kind: A, listener: (payload: PayloadOf<C, A>, from: LogicalAddress) => void): () => void;
  /**
   * Calls `listener` when messages to or from a node may be lost. One of its processes has `restarted` without its
   * volatile state, had `disconnected` this client for being slow or absent, or one end has `dropped` messages
   * that it could not handle. Returns a function that removes the listener.
   *
   * @example
   * client.onReset(({ id }) => void client.send(Feed, id, "subscribe", { topic }).catch(console.error));
   */
  onReset(listener: (node: LogicalAddress, reason: "restarted" | "disconnected" | "dropped") => void): () => void;
  /** Rejects the pending calls, and disconnects. */
  close(): Promise<void>;
}
