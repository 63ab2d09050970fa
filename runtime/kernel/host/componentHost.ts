/**
 * Turns what happens to one instance into events: messages, timers, its start and the requests of a driver. The host
 * uses no network and no clock, so real processes and the simulator run the same code.
 *
 * Coordination stands in front of the instance, and only where the plan needs it. The message `p2a` of an unchanged
 * acceptor is run at once. At a partition of that acceptor, it first passes the stage of the channels, which
 * acknowledges forwards, and that of the rounds, which replicates `p1a`.
 */
import type { AwaitedEvent } from "../parts/asyncPart.ts";
import type { Channels, Front } from "../parts/coordinationPart.ts";
import type { EntryPoint, InstanceEvent, Stage } from "../parts/step.ts";
import type { Participant } from "../parts/participant.ts";
import { resumptionOf } from "../wire/reservedHandlers.ts";
import type { DeployedHandler } from "../system/deployment.ts";
import { printInstance, printLogical, type DeployedInstance } from "../wire/address.ts";
import { requestMethodOf } from "../routing/roleHandlers.ts";
import type { Choose, ClientDriver } from "../system/system.ts";
import { takingPayload, type Method } from "../system/componentObject.ts";
import type { ComponentHostOptions, HostCounters, HostTimer } from "./hostOptions.ts";
import type { FieldSlot } from "../state/changes.ts";
import type { Incoming } from "../wire/message.ts";
import { handlersFor } from "./instanceRoutes.ts";
import type { OwnershipError } from "./ownershipError.ts";
import { NodeReference } from "../system/references.ts";
import { requestIn } from "../system/replies.ts";
import { HostAssembly, type HostedHandler, undecoded } from "./hostAssembly.ts";

export class ComponentHost {
  readonly instance: DeployedInstance;
  /** True for a driver that supports {@link request}. */
  readonly issuesOperations: boolean;
  /** The periodic timers for which the caller must call {@link fire}. */
  readonly timers: readonly HostTimer[];
  readonly counters: HostCounters;
  /**
   * Present if the instance uses stateful channels, parks messages or merges fragments. The caller must then pass each
   * arrival to `accept`, {@link deliver} the results, and after each delivery also deliver the results of `takeWoken`.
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

  readonly #assembly: HostAssembly;
  readonly #firstStage: Stage;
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
    const instance: Stage = (_message, event) => assembly.run(event);
    const rounds = assembly.coordination?.standBefore(instance) ?? instance;
    this.#firstStage = assembly.channels?.standBefore(rounds, assembly.durability) ?? rounds;
  }

  /**
   * Runs one activation, from decoding the payload to emitting the messages.
   *
   * @returns the handler's result, which for a driver is the id of a completed operation; undefined if it failed.
   */
  deliver(arrival: Incoming): unknown {
    const { precomputed, routes, scope } = this.#assembly;
    const handler = precomputed && routes.role.handlers.get(arrival.handler)?.carries;
    if (precomputed === undefined || handler === undefined) return this.#deliver(arrival);
    // A front has forwarded the message with its results.
    const { payload, callPure } = precomputed.unpack(arrival.payload);
    scope.callPure = callPure;
    try {
      return this.#deliver({ ...arrival, handler, payload });
    } finally {
      scope.callPure = precomputed.callPure;
    }
  }

  #deliver(message: Incoming): unknown {
    const { references, front, routes, handlers } = this.#assembly;
    const from = references.find(message.from);
    const onward = front && routes.role.handlers.get(message.handler)?.onward;
    if (front && onward && from) return this.#computeAhead(front, onward, message, from);
    const handler = handlers.get(message.handler);
    const resumption = handler === undefined && message.ask !== undefined ? resumptionOf(message.handler) : undefined;
    if (resumption?.kind === "reply") {
      const method = (): void => this.#assembly.continuations?.receiveReply(resumption.handler, message);
      return this.#assembly.run({ entry: this.#resumption(message.handler), method }).result;
    }

    const refusal = this.coordination?.refusalOf?.(message);
    if (from === undefined || handler === undefined || refusal !== undefined) {
      const stranger = `it comes from ${printLogical(message.from)}, which is not part of this system`;
      const reason = from === undefined ? stranger : (refusal ?? `${printInstance(this.instance)} does not handle it`);
      const { instance } = this;
      this.#assembly.effects.reportDeadLetter({ instance, to: instance.node, handler: message.handler, reason });
      return undefined;
    }

    const { outcome, result } = this.#firstStage(message, this.#eventOf(message, handler, from));
    if (outcome !== "stopped") this.#advanceRounds();
    return result;
  }

  #eventOf({ payload, ask: address, cause }: Incoming, handler: HostedHandler, from: NodeReference): InstanceEvent {
    const { options, routes } = this.#assembly;
    const { ask, method } = handler;
    // The payload of a forward that yields a result names the request which that result answers.
    const request = handler.yields
      ? requestIn(handler.decode(payload), options.deployment, routes.role)
      : ask && { ask, asker: NodeReference.targetOf(from), address };
    return { entry: handler, method, from, argument: payload, request, sendPolicy: undefined, cause };
  }

  #advanceRounds(): void {
    const { coordination } = this;
    while (coordination?.due !== undefined && this.#assembly.options.callerAdvances !== true) coordination.advance?.();
  }

  /** A message that only passes through the front, to stay in order, has no method there. */
  #computeAhead(front: Front, onward: DeployedHandler, incoming: Incoming, from: NodeReference): unknown {
    const { membrane, outbox } = this.#assembly;
    const { view } = membrane;
    const { message, parameters } = onward;
    const method = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(view) as object, message)?.value as
      Method | undefined;
    const predict = (payload: unknown): unknown =>
      method && takingPayload(method, parameters).call(view, payload, from);
    const passOn = (): void => outbox.passOn(incoming, onward, front.pack(incoming.payload, predict));
    return this.#assembly.run({ entry: this.#resumption(message), method: passOn, from }).result;
  }

  /** The violation of ownership that has stopped this instance. A stopped instance runs no handler. */
  get violation(): OwnershipError | undefined {
    return this.#assembly.ownership?.violation;
  }

  /** False if handlers use the volatile state directly, without the membrane's views. */
  get isTracked(): boolean {
    return this.#assembly.membrane.canUndo;
  }

  /** Returns a read-only view of the node between activations. Using the view has no effect on the host. */
  inspect(): object {
    return this.#assembly.membrane.inspect(this.instance.id);
  }

  /** The `this` of the handlers. Between activations, callers must only read it. */
  get view(): object {
    return this.#assembly.membrane.view;
  }

  /** Decodes the arguments that the method of a valid message will get. */
  argumentsOf({ handler, payload, from }: Incoming): readonly unknown[] {
    const { outbox, routes, references } = this.#assembly;
    const list = takingPayload((...values) => values, routes.role.handlers.get(handler)?.parameters);
    return list.call(this.view, outbox.decoderOf(handler)(payload), references.find(from)) as readonly unknown[];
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

  /** The bytes of the messages that wait for a sync. */
  get held(): number {
    return this.#assembly.durability?.held ?? 0;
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
    if (!this.timers.some((timer) => timer.handler === handler)) this.#fence();
    this.#advanceRounds();
  }

  /**
   * Holds all later output until the records of a start handler are stable. A sibling may have revealed its own part of
   * that handler, and a later output could show which writes this one skipped. Rounds are repeated instead.
   */
  #fence(): void {
    if (this.channels !== undefined && this.coordination === undefined) this.#assembly.durability?.fence();
  }

  /**
   * Runs the handler of a one-shot timer, the callback of a timer, or a deadline.
   *
   * @returns for a driver, the id of a completed operation.
   */
  expire(handler: string, key: string | undefined): unknown {
    const { continuations } = this.#assembly;
    if (key === undefined || resumptionOf(handler) === undefined) return this.#run(handler, key);
    return this.#assembly.run({ entry: this.#resumption(handler), method: () => continuations?.ring(key) }).result;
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
    const { result } = this.#assembly.run({ entry, method, argument: n });
    if (promised !== undefined) return result === promised ? undefined : promised;
    return typeof result === "string" ? result : undefined;
  }

  /** Reports durable writes since the last activation, which no log has. Call it before the instance ends. */
  undoStrayWrites(): void {
    this.#assembly.undoStrayWrites();
  }

  /** Counts and reports a message that its handler does not accept. */
  reportRejection(rejection: string): void {
    this.#assembly.effects.reportRejection(rejection);
  }

  #run(name: string, argument?: string): unknown {
    const handler = this.#require(name);
    const cause = this.#assembly.takeCauseOfTimer(name, argument);
    const { result } = this.#assembly.run({ entry: handler, method: handler.method, argument, cause });
    cause?.release();
    return result;
  }

  #require(name: string): HostedHandler {
    const handler = this.#assembly.handlers.get(name);
    if (handler === undefined) throw new Error(`${printInstance(this.instance)} has no handler ${name}.`);
    return handler;
  }

  /** Describes an event that resumes a continuation. Its origin supplies the scope. */
  #resumption(name: string): EntryPoint {
    return { name, message: name, decode: undecoded, scope: this.#assembly.ownership?.scopeOf(name) };
  }

  #startHandlers(recovers: boolean): readonly string[] {
    const { routes } = this.#assembly;
    const starting = this.instance.partition === 0 ? handlersFor(routes, "start") : [];
    const handlers = recovers ? handlersFor(routes, "recover") : starting;
    return [...(this.coordination?.startHandlers ?? []), ...handlers];
  }
}
