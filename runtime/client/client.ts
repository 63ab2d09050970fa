/** The typed client through which an application sends messages as one node of an external role. */
import { randomBytes } from "node:crypto";
import { SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";
import type { RoleClass } from "../../decorators/binding.ts";
import type { Arguments } from "../../decorators/references.ts";
import { traceOf } from "../host/fragmentSpans.ts";
import type { NodeRuntime } from "../host/nodeRuntime.ts";
import { roleOf } from "../routing/roleHandlers.ts";
import { type DeployedAsk, type Deployment, receives } from "../system/deployment.ts";
import type { Transport } from "../transport/transport.ts";
import { printLogical, type LogicalAddress } from "../wire/address.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import type { Incoming, Outgoing } from "../wire/message.ts";
import { deployProxies, type ClientMessage } from "./proxyDriver.ts";
import { OutcomeUnknown, readReply, replyTo, type Outcome } from "../continuations/asks.ts";
import { payloadOf, targetOf } from "../system/references.ts";
import { decodePayload } from "../wire/codec/payloadDecoder.ts";
import { resumptionOf } from "../wire/reservedHandlers.ts";

/**
 * The message did not leave the client, so it had no effect and is safe to send again. It was invalid, or its
 * destination was unreachable or overloaded until the deadline.
 *
 * @example
 * client.call(Server, "server-1", "increment", payload, options).catch((error) => {
 *   if (error instanceof NotSent) response.writeHead(503).end();
 * });
 */
export class NotSent extends Error {
  override readonly name = "NotSent";
}

/** The names of a role's methods. */
export type HandlerOf<R> = { [K in keyof R & string]: R[K] extends (...args: never[]) => unknown ? K : never }[keyof R &
  string];

/** The class of a role. Without a property, TypeScript would check the handler's name before it infers a generic class. */
type Receiver<R> = RoleClass<R> & { readonly name: string };

/** The payload type of a handler, or the list of its arguments if it takes several. */
export type PayloadOf<R, H extends keyof R> = R[H] extends (...parameters: infer P) => unknown
  ? OneOrAll<Arguments<P>>
  : never;

type OneOrAll<P extends readonly unknown[]> = P extends readonly [unknown?] ? P[0] : P;

/** A node of role `R` as an application sees it. Each handler takes the arguments of its method, and returns a promise. */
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
   * Returns an object with the handlers of a node as methods. One with `@Ask` acts like {@link ask}, and one with `@On` like {@link send}.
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
   * @throws NotSent or OutcomeUnknown; or, if the handler threw, an `Error` with the same `name`, `message`, `code`, `status` and `statusCode`.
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
   * Answers the requests to one of the `asks` of this client's role. `reply` is ordinary application code, and may await
   * anything. Without it, requests are rejected. Returns a function that removes it.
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
    options: CallOptions<A, keyof PayloadOf<R, H> & keyof PayloadOf<C, NoInference<A>>>,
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
  /** Rejects the pending calls, and disconnects. */
  close(): Promise<void>;
}

/** `NoInfer`, for TypeScript before 5.4. */
type NoInference<T> = [T][T extends unknown ? 0 : never];

/** A client's runtime, on a transport that may hold messages back. */
export interface Carrier {
  readonly runtime: NodeRuntime;
  /** Removes a message that has not received credit. Returns false if it has. */
  withdraw(message: Outgoing): boolean;
  close(): Promise<void>;
}

/** The means by which a carrier's transport cooperates with its client. */
export interface CarrierHooks {
  /** The deployment with which the runtime must be created. */
  readonly deployment: Deployment;
  /** Must be called when a message can no longer be withdrawn. */
  readonly onAdmitted: (message: Outgoing) => void;
}

/** A call or a send that has not settled. */
interface Pending {
  readonly onAdmitted: () => void;
  readonly settle: (outcome: Outcome) => void;
  readonly fail: (reason: string, cause?: unknown) => void;
}

interface Received {
  readonly kind: string;
  readonly payload: unknown;
  readonly from: LogicalAddress;
}

type Listener = (payload: never, from: LogicalAddress) => unknown;
type AnyOptions = SendOptions & Partial<CallOptions<string, PropertyKey>> & { readonly isAsk?: true };

const DEADLINE_MILLISECONDS = 10_000;
/** Node replaces a longer timeout with 1 ms. */
const LONGEST_TIMEOUT = 2 ** 31 - 1;

export class ApplicationClient<C> implements Client<C> {
  readonly id: string;
  readonly #self: LogicalAddress;
  readonly #deployment: Deployment;
  readonly #carrier: Carrier;
  readonly #send: Transport["send"];
  readonly #listeners = new Map<string, Set<Listener>>();
  readonly #repliers = new Map<string, Listener>();
  /** Receives the reply to each pending request, by id. A reply may still be on its way to an earlier client with this id. */
  readonly #requests = new Map<string, (reply: Incoming) => void>();
  readonly #prefix = randomBytes(6).toString("base64url");
  #asked = 0;
  readonly #pending = new Set<Pending>();
  readonly #awaitingCredit = new Map<Outgoing, Pending>();
  /** The pending calls by answer, then by the names of the `by` properties, then by their values. */
  readonly #calls = new Map<string, Map<string, { by: readonly PropertyKey[]; calls: Map<string, Pending> }>>();
  /** The input and the output of the driver's running activation. */
  #message: ClientMessage | undefined;
  #routed: Outgoing | string = "";
  #closing: Promise<void> | undefined;

  constructor(deployment: Deployment, self: LogicalAddress, createCarrier: (hooks: CarrierHooks) => Carrier) {
    this.id = self.id;
    this.#self = self;
    this.#deployment = deployment;
    this.#carrier = createCarrier({
      deployment: deployProxies({
        deployment,
        isRelayed: false,
        next: () => this.#message as ClientMessage,
        onProblem: (problem) => (this.#routed = problem),
        // Listeners must run outside the activation, because they may send.
        onMessage: (_, kind, payload, from) => queueMicrotask(() => this.#receive({ kind, payload, from })),
      }),
      onAdmitted: (message) => {
        const pending = this.#awaitingCredit.get(message);
        this.#awaitingCredit.delete(message);
        pending?.onAdmitted();
      },
    });
    // The host validates and routes a message, and this class decides when it is sent.
    const { transport } = this.#carrier.runtime;
    this.#send = transport.send.bind(transport);
    transport.send = ([message]) => (this.#routed = message ?? "");
    this.#carrier.runtime.onAsk = (message) => {
      if (resumptionOf(message.handler) === undefined) void this.#reply(message);
      else this.#requests.get(message.ask?.id ?? "")?.(message);
    };
  }

  nodes(role: RoleClass): readonly string[] {
    return this.#deployment.roles.get(roleOf(role).name)?.nodes.map(({ id }) => id) ?? [];
  }

  at<R extends object>(role: RoleClass, id: string, options?: SendOptions): Remote<R> {
    const handlers = [...(this.#deployment.roles.get(roleOf(role).name)?.handlers.values() ?? [])];
    const methods = handlers
      .filter(({ internal }) => !internal)
      .map(({ message, ask, parameters }) => {
        const call = (...values: readonly unknown[]): Promise<unknown> =>
          this[ask === undefined ? "send" : "ask"](
            role,
            id,
            message,
            takesSeveral(parameters) ? values : values[0],
            options,
          );
        return [message, call] as const;
      });
    return Object.fromEntries(methods) as Remote<R>;
  }

  ask<T>(role: RoleClass, id: string, handler: string, payload: unknown, options: SendOptions = {}): Promise<T> {
    const { deadline, signal } = options;
    return this.#request(role, id, handler, payload, { deadline, signal, isAsk: true }) as Promise<T>;
  }

  answer(kind: string, reply: Listener): () => void {
    if (this.#askOf(this.#self.role, kind) === undefined)
      throw new Error(
        `${kind} is not among the asks of ${this.#self.role}: @Role({ external: true, asks: ["${kind}"] }).`,
      );
    this.#repliers.set(kind, reply);
    return () => {
      if (this.#repliers.get(kind) === reply) this.#repliers.delete(kind);
    };
  }

  call<A extends HandlerOf<C>>(
    role: RoleClass,
    id: string,
    handler: string,
    payload: unknown,
    options: CallOptions<A, PropertyKey>,
  ): Promise<Answer<C, A>> {
    return this.#request(role, id, handler, payload, options) as Promise<Answer<C, A>>;
  }

  async send(role: RoleClass, id: string, handler: string, payload: unknown, options: SendOptions = {}): Promise<void> {
    await this.#request(role, id, handler, payload, { deadline: options.deadline, signal: options.signal });
  }

  on(kind: string, listener: Listener): () => void {
    const listeners = this.#listeners.get(kind) ?? new Set();
    this.#listeners.set(kind, listeners.add(listener));
    return () => void listeners.delete(listener);
  }

  close(): Promise<void> {
    this.#closing ??= Promise.resolve().then(() => this.#carrier.close());
    for (const pending of this.#pending) pending.fail("the client was closed");
    return this.#closing;
  }

  /** Resolves with the answer or, if none is expected, once the message has credit. */
  #request(role: RoleClass, id: string, handler: string, given: unknown, options: AnyOptions): Promise<unknown> {
    const { signal, answers, resend, isAsk } = options;
    return new Promise((resolve, reject) => {
      const to = { role: roleOf(role).name, id };
      const parameters = this.#deployment.roles.get(to.role)?.handlers.get(handler)?.parameters;
      const values = takesSeveral(parameters) && Array.isArray(given) ? given : [given];
      const payload = parameters === undefined ? given : payloadOf(parameters, values);
      const subject = `${handler} to ${printLogical(to)}`;
      const refuse = (reason: string, cause?: unknown): never => {
        throw new NotSent(`${subject} was not sent: ${reason.replace(/\.$/, "")}.`, { cause });
      };
      if (signal?.aborted === true) refuse("it was aborted", signal.reason);
      for (const option of ["deadline", "resend"] as const) {
        const value = options[option];
        if (value !== undefined && !(value >= 0)) refuse(`its ${option} is ${String(value)}, but must be at least 0`);
      }
      const routed = this.#route({ to, handler, payload });
      if (typeof routed === "string") return refuse(routed);
      const ask = isAsk && (this.#askOf(to.role, routed.handler) ?? refuse("the handler is not marked @Ask()"));
      const address = ask && { component: 0, partition: 0, id: this.#prefix + (this.#asked++).toString(36) };
      const { deadline = ask?.deadline ?? DEADLINE_MILLISECONDS } = options;
      const places = answers === undefined ? [] : this.#placesOf(answers, [options.by ?? []].flat(), payload, refuse);
      const span = trace.getTracer("riven").startSpan(`${to.role}.${handler}`, { kind: SpanKind.CLIENT });
      const message = { ...routed, trace: traceOf(span), ask: address };
      let hasLeft = false;
      const settle = (): void => {
        clearTimeout(timer);
        clearInterval(repeater);
        signal?.removeEventListener("abort", abort);
        for (const [calls, key] of places) calls.delete(key);
        if (address !== undefined) this.#requests.delete(address.id);
        this.#pending.delete(pending);
        if (this.#awaitingCredit.delete(message)) this.#carrier.withdraw(message);
        span.end();
      };
      const pending: Pending = {
        onAdmitted: () => {
          hasLeft = true;
          if (answers !== undefined || ask !== undefined) return;
          settle();
          resolve(undefined);
        },
        settle: (outcome) => {
          if ("error" in outcome) span.setStatus({ code: SpanStatusCode.ERROR });
          settle();
          // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- passes on what the handler threw
          if ("error" in outcome) reject(outcome.error);
          else resolve(outcome.value);
        },
        fail: (reason, cause) => {
          span.setStatus({ code: SpanStatusCode.ERROR });
          settle();
          const error = hasLeft
            ? new OutcomeUnknown(`${subject} was sent, but ${reason} before an answer arrived.`, { cause })
            : new NotSent(`${subject} was not sent: ${reason} while the node was unreachable or busy.`, { cause });
          reject(error);
        },
      };
      const transmit = (): void => {
        if (this.#awaitingCredit.has(message)) return;
        this.#awaitingCredit.set(message, pending);
        this.#send([message]);
        this.#carrier.runtime.wake();
      };
      const abort = (): void => pending.fail("it was aborted", signal?.reason);
      const expire = (): void => pending.fail(`the deadline of ${String(deadline)} ms passed`);
      const timer = setTimeout(expire, Math.min(deadline, LONGEST_TIMEOUT));
      const repeater = resend === undefined ? undefined : setInterval(transmit, Math.min(resend, LONGEST_TIMEOUT));
      signal?.addEventListener("abort", abort);
      for (const [calls, key] of places) calls.set(key, pending);
      if (ask !== undefined && address !== undefined) {
        this.#requests.set(address.id, ({ from, payload: reply }) => {
          // No analysis relies on the types in an application, so it receives what a direct call would return, such as a missing entry.
          if (from.role === to.role && from.id === to.id) pending.settle(readReply(ask.message, from, reply));
        });
      }
      this.#pending.add(pending);
      transmit();
    });
  }

  #askOf(role: string, handler: string): DeployedAsk | undefined {
    return this.#deployment.roles.get(role)?.handlers.get(handler)?.ask;
  }

  async #reply({ handler, from, payload, ask: address }: Incoming): Promise<void> {
    const ask = this.#askOf(this.#self.role, handler);
    const role = this.#deployment.roles.get(from.role);
    const self = this.#carrier.runtime.hosts[0]?.instance.node;
    if (ask === undefined || address === undefined || role === undefined || self === undefined) return;
    const request = { ask, asker: targetOf(role, from.id), address };
    let reply: Outgoing | undefined;
    try {
      const replier = this.#repliers.get(handler);
      if (replier === undefined) throw new Error(`${printLogical(self)} does not answer ${handler}.`);
      const value = await replier(decodePayload(payload) as never, { role: from.role, id: from.id });
      reply = replyTo(request, self, { value });
    } catch (error) {
      reply = replyTo(request, self, { error });
    }
    if (reply === undefined || this.#closing !== undefined) return;
    this.#send([reply]);
    this.#carrier.runtime.wake();
  }

  /** Returns the encoded message with its destination, or the reason why it cannot be sent. */
  #route(message: ClientMessage): Outgoing | string {
    const { to, handler } = message;
    const role = this.#deployment.roles.get(to.role);
    if (this.#closing !== undefined) return "the client is closed";
    if (role?.external !== false) return `the system has no role ${to.role} that clients can send to`;
    if (!role.instances.has(to.id))
      return `there is no such node; there are ${role.nodes.map(({ id }) => id).join(", ")}`;
    if (!receives(role, handler)) return `${to.role} has no such message handler`;
    [this.#message, this.#routed] = [message, "its payload is too large"];
    this.#carrier.runtime.hosts[0]?.request(0);
    this.#message = undefined;
    return this.#routed;
  }

  /** Finds the entries under which a call waits for each of its answers. */
  #placesOf(
    answers: readonly string[],
    by: readonly PropertyKey[],
    payload: unknown,
    refuse: (reason: string) => never,
  ): readonly (readonly [calls: Map<string, Pending>, key: string])[] {
    const [names, key] = [by.map(String).join(), keyOf(by, payload)];
    if (answers.length === 0) refuse("the call lists no answers");
    return answers.map((kind) => {
      if (this.#deployment.roles.get(this.#self.role)?.handlers.has(kind) !== true)
        refuse(`${this.#self.role} has no message ${kind}`);
      const tables =
        this.#calls.get(kind) ?? new Map<string, { by: readonly PropertyKey[]; calls: Map<string, Pending> }>();
      const table = tables.get(names) ?? { by, calls: new Map<string, Pending>() };
      this.#calls.set(kind, tables.set(names, table));
      if (table.calls.has(key)) refuse(`another call with the same ${names} is waiting for ${kind}`);
      return [table.calls, key];
    });
  }

  #receive(received: Received): void {
    const { kind, payload, from } = received;
    for (const { by, calls } of this.#calls.get(kind)?.values() ?? [])
      calls.get(keyOf(by, payload))?.settle({ value: received });
    for (const listener of this.#listeners.get(kind) ?? []) listener(payload as never, from);
  }
}

function keyOf(by: readonly PropertyKey[], payload: unknown): string {
  const values = by.map((name): unknown => Reflect.get(Object(payload) as object, name));
  return Buffer.from(encodePayload(values)).toString("latin1");
}

/** Tests whether `ask` and `send` take a list of arguments. A sole argument stands alone, because it may itself be a list. */
function takesSeveral(parameters: readonly string[] = []): boolean {
  return parameters.length > 1;
}
