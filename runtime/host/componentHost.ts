/**
 * Turns what happens to one instance into events: messages, timers, its start and the requests of a driver. The host
 * uses no network and no clock, so real processes and the simulator run the same code.
 *
 * Coordination stands in front of the instance, and only where the plan needs it. The message `p2a` of an unchanged
 * acceptor is run at once. At a partition of that acceptor, it is also shown to the rounds, which replicate
 * `p1a`, and to the channels, which acknowledge forwards.
 *
 * A driver may group activations with {@link ComponentHost.turns}. Any other call is a turn of its own.
 */
import type { AwaitedEvent } from "./interfaces/asyncPart.ts";
import type { Channels, Front, Precomputed } from "./interfaces/coordinationPart.ts";
import type { EntryPoint } from "./interfaces/step.ts";
import { InstanceEvent } from "./interfaces/instanceEvent.ts";
import type { Participant } from "./interfaces/participant.ts";
import { resumptionOf, WATERMARK_PASSED } from "../wire/reservedHandlers.ts";
import type { DeployedHandler } from "../system/deployment.ts";
import { printInstance, printLogical, type DeployedInstance } from "../wire/address.ts";
import { requestMethodOf } from "../wire/routing/roleHandlers.ts";
import type { Choose, ClientDriver } from "../system/system.ts";
import { takingPayload, type Method } from "../system/componentObject.ts";
import type { ComponentHostOptions, HostTimer } from "./hostOptions.ts";
import type { HostCounters } from "./counters.ts";
import type { FieldSlot } from "../state/changes.ts";
import type { Message } from "../wire/message.ts";
import { handlersFor } from "./instanceRoutes.ts";
import type { OwnershipError } from "./ownershipError.ts";
import { NodeReference } from "../system/references.ts";
import { requestIn } from "../system/replies.ts";
import { HostAssembly, type HostedHandler, entryNamed } from "./hostAssembly.ts";
import type { Arrival } from "../wire/arrival.ts";
import { Burst } from "./burst.ts";
import type { Turns } from "./turns.ts";
import { ClientInput } from "./clientInput.ts";

export class ComponentHost {
  readonly instance: DeployedInstance;
  /** True for a driver that supports {@link request}. */
  readonly issuesOperations: boolean;
  /** The periodic timers for which the caller must call {@link fire}. */
  readonly timers: readonly HostTimer[];
  readonly counters: HostCounters;
  /**
   * Present if the instance uses stateful channels, parks messages or merges fragments. The caller must then pass each
   * arrival to `accept` within a turn, {@link deliver} the result, and after each delivery also deliver the results of `takeWoken`.
   */
  readonly channels: Channels | undefined;
  /** Present on a coordinator and on the partitions that it coordinates. */
  readonly coordination: Participant | undefined;
  /** True if the host restored durable state. */
  readonly recovered: boolean;
  /**
   * True if a crash loses state, so that the whole node must restart. Constants, functions in fields and one-shot
   * timers count as volatile state, and so do continuations, and forwards in flight, at both ends of their channel.
   * Start and recovery handlers count too, because they run only when the node starts, and so do identities that the
   * log does not restore.
   */
  readonly hasVolatileState: boolean;

  readonly turns: Turns;
  readonly #assembly: HostAssembly;
  readonly #clientInput: ClientInput;
  /** The handler of the latest message, which most messages repeat. */
  #latest: HostedHandler | undefined;
  /** Describes the events that resume continuations, by name. */
  readonly #resumptions = new Map<string, EntryPoint>();
  /**
   * Starts the timers of the constructor. {@link start} calls it; a caller that fires the start handlers itself must do
   * so.
   */
  readonly startTimers: () => void;

  /**
   * Constructs the component's object, bound to its node, and restores its durable state.
   *
   * @throws Error when the class lacks a method that the routing table names, or the stored state is damaged or
   *   incompatible. Errors from the component's constructor propagate.
   */
  constructor(options: ComponentHostOptions) {
    const assembly = new HostAssembly(options);
    this.#assembly = assembly;
    this.instance = options.instance;
    this.issuesOperations = assembly.routes.role.issuesOperations;
    this.timers = assembly.timers;
    this.counters = assembly.counters;
    this.channels = assembly.channels;
    this.coordination = assembly.coordination;
    this.recovered = assembly.recovered;
    this.hasVolatileState = assembly.hasVolatileState;
    this.startTimers = assembly.startTimers;
    this.turns = assembly.turns;
    this.#clientInput = new ClientInput(
      options.deployment,
      assembly.routes.role,
      options.instance,
      assembly.freezesPayloads,
    );
  }

  /**
   * Runs one activation, from decoding the payload to adding its messages to the batch.
   *
   * @param burst Supplies the messages that follow; see {@link openBurst}.
   * @returns the last handler's result, which for a driver is the id of a completed operation; undefined if it failed.
   */
  deliver(message: Message, burst?: Burst): unknown {
    if (!this.turns.isOpen) return this.#deliverAsTurn(message);
    const { precomputed } = this.#assembly;
    if (precomputed !== undefined) return this.#deliverBehindFront(message, precomputed);
    return this.#deliver(message, burst);
  }

  #deliverAsTurn(message: Message): unknown {
    return this.turns.within(() => this.deliver(message));
  }

  #deliverBehindFront(message: Message, precomputed: Precomputed): unknown {
    const { routes, scope } = this.#assembly;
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
    const assembly = this.#assembly;
    const { coordination } = this;
    const from = assembly.references.find(message.from);
    const handler = this.#handlerNamed(message.handler);
    const refusal = coordination?.refusalOf?.(message);
    if (from === undefined || handler === undefined || refusal !== undefined)
      return this.#deliverWithoutHandler(message, from, refusal);

    const event = this.#eventOf(message, handler, from);
    coordination?.begin(message, event);
    const outcome = assembly.run(event, burst);
    const { result } = assembly.activations;
    if (outcome === "stopped") return undefined; // The sender must not learn that its forward was applied.
    coordination?.end?.(message, outcome);
    this.channels?.noteHandled(message);
    if (coordination !== undefined) this.#advanceRounds();
    return result;
  }

  /** Returns undefined if the message's handler needs a stage that a burst would skip. See {@link Burst}. */
  openBurst(first: Message, arrival: Arrival, limit: number, isUntrusted: boolean): Burst | undefined {
    if (limit === 0 || arrival.size === 0 || this.#handlerNamed(first.handler)?.isDirect !== true) return undefined;
    return new Burst(this.#assembly, first, arrival, limit, isUntrusted ? this.#clientInput : undefined);
  }

  #handlerNamed(name: string): HostedHandler | undefined {
    if (this.#latest?.name !== name) this.#latest = this.#assembly.handlers.get(name);
    return this.#latest;
  }

  /** Takes the messages of a front, replies, watermarks, and what cannot be delivered. */
  #deliverWithoutHandler(message: Message, from: NodeReference | undefined, refusal: string | undefined): unknown {
    const { front, routes, continuations, problems } = this.#assembly;
    const { instance } = this;
    const onward = front && routes.role.handlers.get(message.handler)?.onward;
    if (front && onward && from) return this.#computeAhead(front, onward, message, from);
    const resumption = message.ask === undefined ? undefined : resumptionOf(message.handler);
    if (resumption?.kind === "reply")
      return this.#resume(message.handler, () => continuations?.receiveReply(resumption.handler, message));
    const stranger = `it comes from ${printLogical(message.from)}, which is not part of this system`;
    const reason = from === undefined ? stranger : (refusal ?? `${printInstance(instance)} does not handle it`);
    if (message.handler !== WATERMARK_PASSED)
      problems.reportDeadLetter({ instance, to: instance.node, handler: message.handler, reason });
    this.#noteSkipped(message);
    return undefined;
  }

  /**
   * Counts a message of a stream that runs no handler, or every later acknowledgement would be one too low. After a stop,
   * it would be taken for the forward that has caused that.
   */
  #noteSkipped(message: Message): void {
    if (!this.#assembly.activations.hasStopped) this.channels?.noteHandled(message);
  }

  #eventOf(message: Message, handler: HostedHandler, from: NodeReference): InstanceEvent {
    const { options, routes } = this.#assembly;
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

  /** Gives the messages of the next activations the context of a span, until it is called with undefined. */
  traceAs(context: string | undefined): void {
    this.#assembly.outbox.trace = context;
  }

  #advanceRounds(): void {
    const { coordination } = this;
    while (coordination?.due !== undefined && this.#assembly.options.callerAdvances !== true) coordination.advance?.();
  }

  /** A message that only passes through the front, to stay in order, has no method there. */
  #computeAhead(front: Front, onward: DeployedHandler, incoming: Message, from: NodeReference): unknown {
    const { membrane, outbox } = this.#assembly;
    const { view } = membrane;
    const { message, parameters } = onward;
    const method = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(view) as object, message)?.value as
      Method | undefined;
    const predict = (payload: unknown): unknown =>
      method && takingPayload(method, parameters).call(view, payload, from);
    const passOn = (): void => outbox.passOn(incoming, onward, front.pack(incoming.payload, predict));
    return this.#resume(message, passOn, from);
  }

  /** The violation of ownership that has stopped this instance. A stopped instance runs no handler. */
  get violation(): OwnershipError | undefined {
    return this.#assembly.ownership?.violation;
  }

  /** False if handlers use the volatile state directly, without the membrane's views. */
  get isTracked(): boolean {
    return this.#assembly.membrane.canUndo;
  }

  /** The `this` of the handlers. Between activations, callers must only read it. */
  get view(): object {
    return this.#assembly.membrane.view;
  }

  /** Decodes the arguments that the method of a valid message will get. */
  argumentsOf(message: Message): readonly unknown[] {
    const { handler, from } = message;
    const { routes, references } = this.#assembly;
    const list = takingPayload((...values) => values, routes.role.handlers.get(handler)?.parameters);
    return list.call(
      this.view,
      this.#assembly.decoderOf(handler)(message),
      references.find(from),
    ) as readonly unknown[];
  }

  /** The live state fields of the object. Callers must not modify them. */
  get fields(): readonly FieldSlot[] {
    return [...this.#assembly.membrane.fields()];
  }

  /** See {@link Scheduler.awaited}. */
  get awaited(): Iterable<AwaitedEvent> {
    return this.#assembly.continuations?.awaited() ?? [];
  }

  /** See {@link Scheduler.hasUnfinishedWork}. */
  get hasUnfinishedWork(): boolean {
    return this.#assembly.continuations?.hasUnfinishedWork() === true;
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
    this.#assembly.hasNodeRunBefore = recovers;
    this.startTimers();
    for (const handler of this.#startHandlers(recovers)) this.fire(handler);
  }

  /** Runs a periodic, start or recovery handler. */
  fire(handler: string): void {
    this.#run(handler);
    this.#advanceRounds();
  }

  /**
   * Runs the handler of a one-shot timer, the callback of a timer, or a deadline.
   *
   * @returns for a driver, the id of a completed operation.
   */
  expire(handler: string, key: string | undefined): unknown {
    const { continuations } = this.#assembly;
    if (key === undefined || resumptionOf(handler) === undefined) return this.#run(handler, key);
    return this.#resume(handler, () => continuations?.ring(key));
  }

  /** Makes a driver issue its n-th operation. Returns the operation's id, or undefined if the request failed. */
  request(n: number, choose?: Choose): string | undefined {
    const { routes, activations, membrane, continuations } = this.#assembly;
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
    this.#assembly.activations.undoStrayWrites();
  }

  /** Counts and reports a message that its handler does not accept. */
  reportRejection(rejection: string): void {
    this.#assembly.problems.reportRejection(rejection);
  }

  #run(name: string, argument?: string): unknown {
    const handler = this.#require(name);
    const event = new InstanceEvent(handler, handler.method);
    event.argument = argument;
    event.cause = this.#assembly.takeCauseOfTimer(name, argument);
    const result = this.#resultOf(event);
    event.cause?.release();
    return result;
  }

  #resultOf(event: InstanceEvent): unknown {
    this.#assembly.run(event);
    return this.#assembly.activations.result;
  }

  #require(name: string): HostedHandler {
    const handler = this.#assembly.handlers.get(name);
    if (handler === undefined) throw new Error(`${printInstance(this.instance)} has no handler ${name}.`);
    return handler;
  }

  /** Runs an event that resumes a continuation. Its origin supplies the scope. */
  #resume(name: string, method: Method, from?: NodeReference): unknown {
    let entry = this.#resumptions.get(name);
    if (entry === undefined)
      this.#resumptions.set(name, (entry = entryNamed(name, this.#assembly.ownership?.scopeOf(name))));
    const event = new InstanceEvent(entry, method);
    event.from = from;
    return this.#resultOf(event);
  }

  #startHandlers(recovers: boolean): readonly string[] {
    const { routes } = this.#assembly;
    const starting = this.instance.partition === 0 ? handlersFor(routes, "start") : [];
    const handlers = recovers ? handlersFor(routes, "recover") : starting;
    return [...(this.coordination?.startHandlers ?? []), ...handlers];
  }
}
