/**
 * Turns what happens to one instance into events: messages, timers, its start and the requests of a driver. The host
 * uses no network and no clock, so real processes and the simulator run the same code.
 *
 * Coordination stands in front of the instance, and only where the plan needs it. The message `p2a` of an unchanged
 * acceptor is run at once. At a partition of that acceptor, it is also shown to the rounds, which replicate
 * `p1a`, and to the channels, which acknowledge forwards.
 *
 * A driver may group activations with `turns`. Any other call is a turn of its own.
 */
import type { AwaitedEvent } from "./interfaces/asyncPart.ts";
import type { Front, Precomputed } from "./interfaces/coordinationPart.ts";
import type { EntryPoint } from "./interfaces/step.ts";
import { InstanceEvent } from "./interfaces/instanceEvent.ts";
import { resumptionOf, WATERMARK_PASSED } from "../wire/reservedHandlers.ts";
import type { DeployedHandler } from "../system/deployment.ts";
import { printInstance, printLogical } from "../wire/address.ts";
import { requestMethodOf } from "../wire/routing/roleHandlers.ts";
import type { Choose, ClientDriver } from "../system/system.ts";
import { takingPayload, type Method } from "../system/componentObject.ts";
import type { ComponentHostOptions } from "./hostOptions.ts";
import type { Message } from "../wire/message.ts";
import { handlersFor } from "./instanceRoutes.ts";
import { NodeReference } from "../system/references.ts";
import { requestIn } from "../system/replies.ts";
import { HostAssembly, type HostedHandler, entryNamed } from "./hostAssembly.ts";
import type { Arrival } from "../wire/arrival.ts";
import { Burst } from "./burst.ts";
import { ClientInput } from "./clientInput.ts";

export class ComponentHost extends HostAssembly {
  readonly #clientInput: ClientInput;
  /** The handler of the latest message, which most messages repeat. */
  #latest: HostedHandler | undefined;
  /** Describes the events that resume continuations, by name. */
  readonly #resumptions = new Map<string, EntryPoint>();

  /**
   * Constructs the component's object, bound to its node, and restores its durable state.
   *
   * @throws Error when the class lacks a method that the routing table names, or the stored state is damaged or
   *   incompatible. Errors from the component's constructor propagate.
   */
  constructor(options: ComponentHostOptions) {
    super(options);
    this.#clientInput = new ClientInput(options.deployment, this.routes.role, this.instance, this.freezesPayloads);
  }

  /**
   * Runs one activation, from decoding the payload to adding its messages to the batch.
   *
   * @param burst Supplies the messages that follow; see {@link openBurst}.
   * @returns the last handler's result, which for a driver is the id of a completed operation; undefined if it failed.
   */
  deliver(message: Message, burst?: Burst): unknown {
    if (!this.turns.isOpen) return this.#deliverAsTurn(message);
    const { precomputed } = this;
    if (precomputed !== undefined) return this.#deliverBehindFront(message, precomputed);
    return this.#deliver(message, burst);
  }

  #deliverAsTurn(message: Message): unknown {
    return this.turns.within(() => this.deliver(message));
  }

  #deliverBehindFront(message: Message, precomputed: Precomputed): unknown {
    const { routes, scope } = this;
    const handler = routes.role.handlers.get(message.handler)?.carries;
    if (handler === undefined) return this.#deliver(message);
    // A front has forwarded the message with its results.
    const { payload, callPure } = precomputed.unpack(message.payload);
    scope.callPure = callPure;
    try {
      return this.#deliver(message.with({ handler, payload }));
    } finally {
      scope.callPure = precomputed.callPure;
    }
  }

  #deliver(message: Message, burst?: Burst): unknown {
    const { coordination } = this;
    const from = this.references.find(message.from);
    const handler = this.#handlerNamed(message.handler);
    const refusal = coordination?.refusalOf?.(message);
    if (from === undefined || handler === undefined || refusal !== undefined)
      return this.#deliverWithoutHandler(message, from, refusal);

    const event = this.#eventOf(message, handler, from);
    coordination?.begin?.(message, event);
    const outcome = this.run(event, burst);
    const { result } = this.activations;
    if (outcome === "stopped") return undefined; // The sender must not learn that its forward was applied.
    coordination?.end?.(message, outcome);
    this.channels?.noteHandled(message);
    if (coordination !== undefined) this.#advanceRounds();
    return result;
  }

  /** Returns undefined if the message's handler needs a step that a burst would skip. See {@link Burst}. */
  openBurst(first: Message, arrival: Arrival, limit: number, isUntrusted: boolean): Burst | undefined {
    if (limit === 0 || arrival.size === 0 || this.#handlerNamed(first.handler)?.isDirect !== true) return undefined;
    return new Burst(this, first, arrival, limit, isUntrusted ? this.#clientInput : undefined);
  }

  #handlerNamed(name: string): HostedHandler | undefined {
    if (this.#latest?.name !== name) this.#latest = this.handlers.get(name);
    return this.#latest;
  }

  /** Takes the messages of a front, replies, watermarks, and what cannot be delivered. */
  #deliverWithoutHandler(message: Message, from: NodeReference | undefined, refusal: string | undefined): unknown {
    const { instance, front, routes, problems } = this;
    const onward = front && routes.role.handlers.get(message.handler)?.onward;
    if (front && onward && from) return this.#computeAhead(front, onward, message, from);
    const resumption = message.ask === undefined ? undefined : resumptionOf(message.handler);
    if (resumption?.kind === "reply")
      return this.#resume(message.handler, () => this.continuations?.receiveReply(resumption.handler, message));
    const stranger = `it comes from ${printLogical(message.from)}, which is not part of this system`;
    const reason = from === undefined ? stranger : (refusal ?? `${printInstance(instance)} does not handle it`);
    if (message.handler !== WATERMARK_PASSED)
      problems.reportDeadLetter({ instance, to: instance.node, handler: message.handler, reason });
    // Without this count, every later acknowledgement would be one too low. After a stop, the message would be taken for
    // the forward that has caused that.
    if (!this.activations.hasStopped) this.channels?.noteHandled(message);
    return undefined;
  }

  #eventOf(message: Message, handler: HostedHandler, from: NodeReference): InstanceEvent {
    const { options, routes } = this;
    const event = new InstanceEvent(handler, handler.method);
    event.from = from;
    event.cause = message.cause;
    if (handler.isRelayed) message.decoded = undefined;
    event.setPayload(message);
    // The payload of a forward that yields a result names the request which that result answers.
    if (handler.yields) event.request = requestIn(handler.decode(message), options.deployment, routes.role);
    else if (handler.ask !== undefined)
      event.request = { ask: handler.ask, asker: NodeReference.targetOf(from), address: message.ask };
    return event;
  }

  /** See {@link ClientInput.findProblem}. */
  findInputProblem(message: Message): string | undefined {
    return this.#clientInput.findProblem(message);
  }

  #advanceRounds(): void {
    const { coordination } = this;
    while (coordination?.due !== undefined && this.options.callerAdvances !== true) coordination.advance?.();
  }

  /** A message that only passes through the front, to stay in order, has no method there. */
  #computeAhead(front: Front, onward: DeployedHandler, incoming: Message, from: NodeReference): unknown {
    const { membrane, outbox } = this;
    const { view } = membrane;
    const { message, parameters } = onward;
    const method = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(view) as object, message)?.value as
      Method | undefined;
    const predict = (payload: unknown): unknown =>
      method && takingPayload(method, parameters).call(view, payload, from);
    const passOn = (): void => outbox.passOn(incoming, onward, front.pack(incoming.payload, predict));
    return this.#resume(message, passOn, from);
  }

  /** The `this` of the handlers. Between activations, callers must only read it. */
  get view(): object {
    return this.membrane.view;
  }

  /** Decodes the arguments that the method of a valid message will get. */
  argumentsOf(message: Message): readonly unknown[] {
    const { handler, from } = message;
    const list = takingPayload((...values) => values, this.routes.role.handlers.get(handler)?.parameters);
    return list.call(this.view, this.decoderOf(handler)(message), this.references.find(from)) as unknown[];
  }

  /** See {@link Scheduler.awaited}. */
  get awaited(): Iterable<AwaitedEvent> {
    return this.continuations?.awaited() ?? [];
  }

  /** See {@link Scheduler.hasUnfinishedWork}. */
  get hasUnfinishedWork(): boolean {
    return this.continuations?.hasUnfinishedWork() === true;
  }

  /** See {@link ContinuationScheduler.timeouts}. */
  get timeouts(): Iterable<object> {
    return this.continuations?.timeouts() ?? [];
  }

  /** The start or recovery handlers, which must be fired in this order before any other activation. */
  get startHandlers(): readonly string[] {
    return this.#startHandlers(this.recovered);
  }

  /**
   * Runs each start or recovery handler as its own activation. The instance must not be stopped at a barrier.
   *
   * @param recovers True if the node has run before, which the log of one instance may not show.
   */
  start(recovers = this.recovered): void {
    this.hasNodeRunBefore = recovers;
    this.startTimers();
    this.service?.start();
    for (const handler of this.#startHandlers(recovers)) this.fire(handler);
  }

  /**
   * Runs a periodic, start or recovery handler.
   *
   * @returns for a driver, the id of a completed operation.
   */
  fire(handler: string): unknown {
    const result = this.#run(handler);
    this.#advanceRounds();
    return result;
  }

  /**
   * Runs the handler of a one-shot timer, the callback of a timer, or a deadline.
   *
   * @returns for a driver, the id of a completed operation.
   */
  expire(handler: string, key: string | undefined): unknown {
    const { continuations } = this;
    if (key === undefined || resumptionOf(handler) === undefined) return this.#run(handler, key);
    return this.#resume(handler, () => continuations?.ring(key));
  }

  /** Makes a driver issue its n-th operation. Returns the operation's id, or undefined if the request failed. */
  request(n: number, choose?: Choose): string | undefined {
    const { routes, activations, membrane, continuations } = this;
    const entry = this.#require(requestMethodOf(routes.role.roleClass));
    let promised: string | undefined;
    const method: Method = () => {
      const returned: unknown = (entry.method as ClientDriver["request"]).call(membrane.view, n, choose);
      if (continuations?.isHosted(returned) !== true || continuations.isRejected(returned)) return returned;
      promised = `operation ${String(n)}`;
      activations.followOperation(returned, promised);
      return undefined;
    };
    const result = this.#resultOf(new InstanceEvent(entry, method));
    if (promised !== undefined) return result === promised ? undefined : promised;
    return typeof result === "string" ? result : undefined;
  }

  /** Reports durable writes since the last activation, which no log has. Call it before the instance ends. */
  undoStrayWrites(): void {
    this.activations.undoStrayWrites();
  }

  #run(name: string, argument?: string): unknown {
    const handler = this.#require(name);
    const event = new InstanceEvent(handler, handler.method);
    event.argument = argument;
    event.cause = this.oneShots?.takeCause(name, argument);
    const result = this.#resultOf(event);
    event.cause?.release();
    return result;
  }

  #resultOf(event: InstanceEvent): unknown {
    this.run(event);
    return this.activations.result;
  }

  #require(name: string): HostedHandler {
    const handler = this.handlers.get(name);
    if (handler === undefined) throw new Error(`${printInstance(this.instance)} has no handler ${name}.`);
    return handler;
  }

  /** Runs an event that resumes a continuation. Its origin supplies the scope. */
  #resume(name: string, method: Method, from?: NodeReference): unknown {
    let entry = this.#resumptions.get(name);
    if (entry === undefined) this.#resumptions.set(name, (entry = entryNamed(name, this.ownership?.scopeOf(name))));
    const event = new InstanceEvent(entry, method);
    event.from = from;
    return this.#resultOf(event);
  }

  #startHandlers(recovers: boolean): readonly string[] {
    const { routes } = this;
    const starting = this.instance.partition === 0 ? handlersFor(routes, "start") : [];
    const handlers = recovers ? handlersFor(routes, "recover") : starting;
    return [...(this.coordination?.startHandlers ?? []), ...handlers];
  }
}
