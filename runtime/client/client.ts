/**
 * The typed client through which an application sends messages as one node of an external role. It matches each reply
 * with its call, and decides what a failed call tells the application.
 *
 *     @Ask() increment(m: { name: string }): number { … }                 // in the protocol
 *     await client.ask(Counters, "counters", "increment", { name: "a" }); // in the application
 *
 * If the deadline passes before the message has left, the call rejects with `NotSent`, and is safe to repeat.
 * Afterwards it rejects with `OutcomeUnknown`, because the counter may have been incremented.
 */
import type { RoleClass } from "../../decorators/binding.ts";
import { LONGEST_TIMEOUT } from "../system/lifetime.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import { callsApplication } from "../system/callsApplication.ts";
import type { DeployedHandler, Deployment } from "../system/deployment.ts";
import { rejectionTo } from "../system/rejectionTo.ts";
import { printInstance, printLogical, type DeployedInstance, type LogicalAddress } from "../wire/address.ts";
import { CallerContext, inContextOf, inEmptyContext } from "../wire/asyncContext.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import type { Message } from "../wire/message.ts";
import { describeReset, type Reset } from "../wire/reset.ts";
import { CallTable } from "./callTable.ts";
import { ClientOutbox, takesSeveral, type ClientEndpoint } from "./clientOutbox.ts";
import type { ClientRuntime } from "./clientRuntime.ts";
import type { Answer, CallOptions, Client, HandlerOf, Remote, SendOptions } from "./clientTypes.ts";
import { Deadlines } from "./deadlines.ts";
import { PendingCall, type Completion } from "./pendingCall.ts";
import { OutcomeUnknown, readReply, replyTo, type Outcome } from "../system/replies.ts";
import { targetOf } from "../system/targets.ts";
import { isResumption } from "../wire/reservedHandlers.ts";
import { TRACED_CALLS } from "./rejectAtCaller.ts";
import { NotSent } from "./notSent.ts";

/** The runtime of a client, and what its owner knows about the servers. */
export interface Carrier {
  readonly runtime: ClientRuntime;
  /** Returns the reason why there is no connection to an instance. */
  explain?(instance: DeployedInstance): string | undefined;
  /** Is told when the client begins to have pending calls, and when it has none left. */
  onBusy?(isBusy: boolean): void;
  close(): Promise<void>;
}

interface Received {
  readonly kind: string;
  readonly payload: unknown;
  readonly from: LogicalAddress;
}

type Listener = (payload: never, from: LogicalAddress) => unknown;
type ResetListener = Parameters<Client<object>["onReset"]>[0];
type AnyOptions = SendOptions & Partial<CallOptions<string, PropertyKey>>;
/** The calls that wait for one kind of answer, by the values of the properties `by`. */
type AnswerTable = { readonly by: readonly PropertyKey[]; readonly calls: Map<string, PendingCall> };
type AnswerSlot = readonly [calls: AnswerTable["calls"], key: string];

/** The handler that a call names. A method of `at` keeps one, so it finds its endpoint once for each deployment. */
interface Callee {
  readonly role: RoleClass;
  readonly id: string;
  readonly handler: string;
  outbox: ClientOutbox | undefined;
  endpoint: ClientEndpoint | undefined;
}

const DEADLINE_MILLISECONDS = 10_000;

export class ApplicationClient<C> implements Client<C> {
  readonly role: string;
  readonly id: string;
  #self!: DeployedInstance;
  #deployment!: Deployment;
  #carrier!: Carrier;
  #outbox!: ClientOutbox;
  #recordsContexts = false;
  readonly #listeners = new Map<string, Set<Listener>>();
  readonly #resetListeners = new Set<ResetListener>();
  readonly #repliers = new Map<string, Listener>();
  #called = 0;
  readonly #pending = new CallTable<PendingCall>();
  /** By the kind of answer, then by the names of the `by` properties. */
  readonly #tables = new Map<string, Map<string, AnswerTable>>();
  readonly #deadlines = new Deadlines(this.#pending, (call) =>
    this.#fail(call, `the deadline of ${String(call.deadline)} ms passed`),
  );
  #closing: Promise<void> | undefined;
  /** The error that has ended the system, if that is why the client is closed. */
  #failure: Error | undefined;

  /** @param self The only instance of the client's node. */
  constructor(self: DeployedInstance, carrier: Carrier) {
    this.role = self.role;
    this.id = self.id;
    this.move(self, carrier);
  }

  /** Continues on a new carrier. The messages that have not left follow the new deployment's routes, in their order. */
  move(self: DeployedInstance, carrier: Carrier): void {
    const { runtime } = carrier;
    const { deployment } = runtime;
    this.#self = self;
    this.#deployment = deployment;
    this.#recordsContexts = callsApplication(deployment);
    this.#carrier = carrier;
    this.#outbox = new ClientOutbox(deployment, self, runtime.transport.carriesAttachments === true);
    runtime.attach(self, {
      onMessage: (message) => {
        if (message.ask === undefined) this.#receiveMessage(message);
        else if (isResumption(message.handler)) this.#receiveReply(message);
        else void inContextOf(message.cause, () => this.#reply(message));
      },
      onRefused: (message, reason) => {
        if (message instanceof PendingCall) this.#refuse(message, reason);
      },
      onAdmitted: (message) => {
        if (message instanceof PendingCall) this.#admit(message);
      },
      onReset: (reset) => this.#reset(reset),
      onDropped: (node) => this.#announceLoss(node, "dropped"),
    });
    for (const call of this.#pendingCalls()) {
      const payload = call.route.codec.read(call, false);
      const routed = this.#outbox.endpointOf(call.destination, call.route.message).route(payload);
      if (typeof routed === "string") this.#refuse(call, routed);
      else if (call.reroute(self.node, routed).awaitsCredit) this.#send(call);
    }
  }

  nodes(role: RoleClass): readonly string[] {
    return this.#deployment.roles.get(roleOf(role).name)?.nodes.map(({ id }) => id) ?? [];
  }

  at<R extends object>(role: RoleClass, id: string, options: SendOptions = {}): Remote<R> {
    const handlers = [...(this.#deployment.roles.get(roleOf(role).name)?.handlers.values() ?? [])];
    const methods = handlers
      .filter(({ internal }) => !internal)
      .map(({ message, ask, parameters }) => {
        const completion = ask === undefined ? "credit" : "reply";
        const isList = takesSeveral(parameters);
        const callee = calleeOf(role, id, message);
        const call = (...values: readonly unknown[]): Promise<unknown> =>
          this.#request(callee, isList ? values : values[0], completion, options);
        return [message, call] as const;
      });
    return Object.fromEntries(methods) as Remote<R>;
  }

  ask<T>(role: RoleClass, id: string, handler: string, payload: unknown, options: SendOptions = {}): Promise<T> {
    return this.#request(calleeOf(role, id, handler), payload, "reply", options) as Promise<T>;
  }

  answer(kind: string, reply: Listener): () => void {
    if (this.#ownHandler(kind)?.ask === undefined)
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
    return this.#request(calleeOf(role, id, handler), payload, "answer", options) as Promise<Answer<C, A>>;
  }

  send(role: RoleClass, id: string, handler: string, payload: unknown, options: SendOptions = {}): Promise<void> {
    return this.#request(calleeOf(role, id, handler), payload, "credit", options) as Promise<void>;
  }

  /**
   * Sends a whole payload for a relay, or returns the reason why it is invalid. A one-way message waits for credit
   * without a deadline.
   */
  relay(
    to: LogicalAddress,
    handler: string,
    payload: unknown,
    onOutcome: (outcome: Outcome, call: PendingCall) => void,
  ): string | undefined {
    const endpoint = this.#outbox.endpointOf(to, handler);
    const [completion, deadline] = endpoint.replies ? ["reply" as const] : ["credit" as const, Infinity];
    // Listeners get their messages in a reaction too, so the order of arrival is kept.
    const report = (outcome: Outcome): void =>
      void Promise.resolve().then(() => onOutcome(outcome, call as PendingCall));
    const resolve = (value: unknown): void => report({ value });
    const call = this.#begin(endpoint, payload, completion, { deadline }, resolve, (error) => report({ error }));
    return typeof call === "string" ? call : undefined;
  }

  /** Resolves when the calls that are pending now have ended. */
  async settled(): Promise<void> {
    await Promise.all(this.#pending.list().map((call) => new Promise<void>((resolve) => call.onSettled(resolve))));
  }

  /** Tests whether a process that is connected still has to reply. */
  awaitsReply(): boolean {
    const { transport } = this.#carrier.runtime;
    const calls = this.#pending.list();
    return calls.some(({ ask, destination }) => ask !== undefined && transport.isDisconnected?.(destination) !== true);
  }

  on(kind: string, listener: Listener): () => void {
    const listeners = this.#listeners.getOrInsert(kind, new Set()).add(listener);
    return () => void listeners.delete(listener);
  }

  onReset(listener: ResetListener): () => void {
    this.#resetListeners.add(listener);
    return () => void this.#resetListeners.delete(listener);
  }

  close(): Promise<void> {
    this.#closing ??= Promise.resolve().then(() => this.#carrier.close());
    for (const call of this.#pendingCalls()) this.#fail(call, "the client was closed");
    return this.#closing;
  }

  /** Closes the client of a system that has failed. Its pending and later calls name the cause. */
  abort(failure: Error): Promise<void> {
    this.#failure = failure;
    for (const call of this.#pendingCalls()) {
      const { route, destination } = call;
      const subject = `${route.message} to ${printLogical(destination)}`;
      const error = call.hasLeft
        ? new OutcomeUnknown(`${subject} was sent, but no answer will arrive. ${failure.message}`, { cause: failure })
        : notSent(route.message, destination, failure.message, failure);
      this.#settle(call, { error });
    }
    return this.close();
  }

  #request(callee: Callee, given: unknown, completion: Completion, options: AnyOptions): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const { signal } = options;
      if (signal?.aborted === true) throw refusalOf(callee, "it was aborted", signal.reason);
      if (this.#failure !== undefined) throw refusalOf(callee, this.#failure.message, this.#failure);
      const endpoint = this.#endpointOf(callee);
      const call = this.#begin(endpoint, endpoint.payloadOf(given), completion, options, resolve, reject);
      if (typeof call === "string") throw refusalOf(callee, call);
    });
  }

  /** Sends a message, or returns the reason why it cannot be sent. */
  #begin(
    endpoint: ClientEndpoint,
    payload: unknown,
    completion: Completion,
    options: AnyOptions,
    resolve: (value: unknown) => void,
    reject: (error: unknown) => void,
  ): PendingCall | string {
    const routed = this.#findProblem(options) ?? endpoint.route(payload);
    if (typeof routed === "string") return routed;
    const ask = completion === "reply" ? routed.handler.ask : undefined;
    if (completion === "reply" && ask === undefined) return "the handler is not marked @Ask()";
    const slots = completion === "answer" ? this.#answerSlotsOf(options, payload) : undefined;
    if (typeof slots === "string") return slots;

    const { signal, deadline = ask?.deadline ?? DEADLINE_MILLISECONDS } = options;
    const id = this.#pending.nextId();
    const call = new PendingCall(id, this.#called++, this.#self.node, routed, completion, deadline, resolve, reject);
    this.#pending.add(call);
    // oxlint-disable-next-line typescript/unbound-method -- only marks the frames to omit
    if (this.#called <= TRACED_CALLS) Error.captureStackTrace((call.site = {}), this.#request);
    if (this.#recordsContexts) call.cause = new CallerContext();
    if (this.#pending.size === 1) this.#carrier.onBusy?.(true);
    this.#deadlines.add(call);
    const spans = this.#carrier.runtime.parts.spans();
    if (spans !== undefined) call.startSpan(spans);
    if (signal !== undefined) this.#abortOn(signal, call);
    if (slots !== undefined) this.#awaitAnswer(call, slots, options.resend);
    this.#transmit(call);
    return call;
  }

  #endpointOf(callee: Callee): ClientEndpoint {
    if (callee.endpoint !== undefined && callee.outbox === this.#outbox) return callee.endpoint;
    callee.outbox = this.#outbox;
    return (callee.endpoint = this.#outbox.endpointOf(addressOf(callee), callee.handler));
  }

  /** Lists the pending calls in the order in which they were made. */
  #pendingCalls(): readonly PendingCall[] {
    return this.#pending.list().sort((a, b) => a.ordinal - b.ordinal);
  }

  #findProblem({ deadline, resend }: AnyOptions): string | undefined {
    if (this.#closing !== undefined) return "the client is closed";
    return findDurationProblem("deadline", deadline) ?? findDurationProblem("resend", resend);
  }

  #abortOn(signal: AbortSignal, call: PendingCall): void {
    const abort = (): void => this.#fail(call, "it was aborted", signal.reason);
    signal.addEventListener("abort", abort);
    call.onSettled(() => signal.removeEventListener("abort", abort));
  }

  #awaitAnswer(call: PendingCall, slots: readonly AnswerSlot[], resend: number | undefined): void {
    for (const [calls, key] of slots) {
      calls.set(key, call);
      call.onSettled(() => calls.delete(key));
    }
    if (resend === undefined) return;
    call.makeRepeatable();
    const repeater = setInterval(() => this.#transmit(call), Math.min(resend, LONGEST_TIMEOUT));
    call.onSettled(() => clearInterval(repeater));
  }

  #transmit(call: PendingCall): void {
    if (call.awaitsCredit) return;
    call.awaitsCredit = true;
    this.#send(call);
  }

  #send(message: Message): void {
    this.#carrier.runtime.send(this.#self, message);
  }

  #admit(call: PendingCall): void {
    call.awaitsCredit = false;
    call.hasLeft = true;
    if (call.completion === "credit") this.#settle(call, { value: undefined });
  }

  #reset(reset: Reset): void {
    const lost = new Set(reset.instances.map(printInstance));
    for (const call of this.#pendingCalls())
      if (call.hasLeft && !call.repeats && lost.has(printInstance(call.destination)))
        this.#fail(call, describeReset(reset));
    const { role, id } = reset.instances[0] as DeployedInstance;
    this.#announceLoss({ role, id }, reset.reason);
  }

  #announceLoss(...loss: Parameters<ResetListener>): void {
    // The transport may be in the middle of a handshake.
    for (const listener of this.#resetListeners)
      void inEmptyContext(() => Promise.resolve().then(() => listener(...loss)));
  }

  /** Ignores a late reply, and one from a node that was not asked. */
  #receiveReply(reply: Message): void {
    const { ask: address, from } = reply;
    const call = this.#pending.get(address?.id ?? "");
    if (call?.completion !== "reply" || call.route.ask === undefined) return;
    if (from.role !== call.destination.role || from.id !== call.destination.id) return;
    // No analysis relies on the types in an application, so it receives what a direct call would return, such as a
    // missing entry.
    this.#settle(call, readReply(call.route.ask, from, reply));
  }

  #settle(call: PendingCall, outcome: Outcome): void {
    if (!this.#pending.delete(call)) return;
    if (this.#pending.size === 0) this.#carrier.onBusy?.(false);
    this.#deadlines.delete(call);
    if (call.awaitsCredit) this.#carrier.runtime.withdraw(call);
    call.settle(outcome);
  }

  #refuse(call: PendingCall, reason: string): void {
    if (call.hasLeft) this.#fail(call, `the node changed (${reason})`);
    else this.#settle(call, { error: notSent(call.route.message, call.destination, reason) });
  }

  #fail(call: PendingCall, reason: string, cause?: unknown): void {
    const { hasLeft, route, destination } = call;
    const subject = `${route.message} to ${printLogical(destination)}`;
    const state = this.#carrier.explain?.(destination) ?? "the node was unreachable or busy";
    const error = hasLeft
      ? new OutcomeUnknown(`${subject} was sent, but ${reason} before an answer arrived.`, { cause })
      : notSent(route.message, destination, `${reason} while ${state}`, cause);
    this.#settle(call, { error });
  }

  #ownHandler(name: string): DeployedHandler | undefined {
    return this.#deployment.roles.get(this.role)?.handlers.get(name);
  }

  async #reply(message: Message): Promise<void> {
    const { handler, from, ask: address } = message;
    const route = this.#ownHandler(handler);
    const role = this.#deployment.roles.get(from.role);
    const self = this.#self.node;
    if (route?.ask === undefined || address === undefined || role === undefined) return;
    const request = { ask: route.ask, asker: targetOf(role, from.id), address };
    let reply: Message | undefined;
    try {
      const replier = this.#repliers.get(handler);
      if (replier === undefined) throw new Error(`${printLogical(self)} does not answer ${handler}.`);
      const value = await replier(route.codec.read(message, false) as never, { role: from.role, id: from.id });
      reply = replyTo(request, self, { value });
    } catch (error) {
      reply = rejectionTo(request, self, error);
    }
    // After a move, the asker has stopped, and its number may be that of another instance.
    if (reply !== undefined && this.#closing === undefined && self === this.#self.node) this.#send(reply);
  }

  /** Finds the entries under which a call waits for its answers, or returns the reason why it cannot wait. */
  #answerSlotsOf({ answers = [], by: properties = [] }: AnyOptions, payload: unknown): readonly AnswerSlot[] | string {
    const by = [properties].flat();
    const [names, key] = [by.map(String).join(), keyOf(by, payload)];
    if (answers.length === 0) return "the call lists no answers";
    const slots: AnswerSlot[] = [];
    for (const kind of answers) {
      if (this.#ownHandler(kind) === undefined) return `${this.#self.role} has no message ${kind}`;
      const tables = this.#tables.get(kind) ?? new Map<string, AnswerTable>();
      const table = tables.get(names) ?? { by, calls: new Map<string, PendingCall>() };
      this.#tables.set(kind, tables.set(names, table));
      if (table.calls.has(key)) return `another call with the same ${names} is waiting for ${kind}`;
      slots.push([table.calls, key]);
    }
    return slots;
  }

  #receiveMessage(message: Message): void {
    const { handler: kind, from, trace } = message;
    const route = this.#ownHandler(kind);
    if (route === undefined) throw new Error(`${this.role} does not handle it.`);
    const received = { kind, payload: route.codec.read(message), from: { role: from.role, id: from.id } };
    if (trace !== undefined) this.#carrier.runtime.parts.spans()?.startHandling(this.#self, message, trace).end();
    // A listener that throws must not lose the rest of the batch.
    void Promise.resolve().then(() => this.#notify(received));
  }

  #notify(received: Received): void {
    const { kind, payload, from } = received;
    for (const { by, calls } of this.#tables.get(kind)?.values() ?? []) {
      const call = calls.get(keyOf(by, payload));
      if (call !== undefined) this.#settle(call, { value: received });
    }
    for (const listener of this.#listeners.get(kind) ?? []) listener(payload as never, from);
  }
}

function calleeOf(role: RoleClass, id: string, handler: string): Callee {
  return { role, id, handler, outbox: undefined, endpoint: undefined };
}

function addressOf({ role, id }: Callee): LogicalAddress {
  return { role: roleOf(role).name, id };
}

function refusalOf(callee: Callee, reason: string, cause?: unknown): NotSent {
  return notSent(callee.handler, addressOf(callee), reason, cause);
}

function notSent(handler: string, to: LogicalAddress, reason: string, cause?: unknown): NotSent {
  return new NotSent(`${handler} to ${printLogical(to)} was not sent: ${reason.replace(/\.$/, "")}.`, { cause });
}

function findDurationProblem(option: string, value: number | undefined): string | undefined {
  return value === undefined || value >= 0 ? undefined : `its ${option} is ${String(value)}, but must be at least 0`;
}

function keyOf(by: readonly PropertyKey[], payload: unknown): string {
  const values = by.map((name): unknown => Reflect.get(Object(payload) as object, name));
  return Buffer.from(encodePayload(values)).toString("latin1");
}
