/**
 * Turns the events of one instance into activations: messages, timers, its start and the requests of a driver. The host
 * uses no network and no clock, so real processes and the simulator run the same code.
 */
import { ownProperty } from "../../../decorators/constants.ts";
import type { AwaitedEvent } from "../parts/asyncPart.ts";
import type { Channels, Front } from "../parts/coordinationPart.ts";
import { ABANDONED, type EntryPoint } from "./activations.ts";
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

  #deliver(incoming: Incoming): unknown {
    const { references, front, routes, handlers, activations } = this.#assembly;
    const from = references.find(incoming.from);
    const onward = front && routes.role.handlers.get(incoming.handler)?.onward;
    if (front && onward && from) return this.#computeAhead(front, onward, incoming, from);
    const handler = handlers.get(incoming.handler);
    if (handler === undefined && incoming.ask !== undefined) {
      const resumption = resumptionOf(incoming.handler);
      if (resumption?.kind === "reply") {
        const receive = (): void => this.#assembly.continuations?.receiveReply(resumption.handler, incoming);
        return activations.run(this.#resumption(incoming.handler), receive);
      }
    }
    const refusal = this.coordination?.refusalOf?.(incoming);
    if (from === undefined || handler === undefined || refusal !== undefined) {
      const reason =
        from === undefined
          ? `it comes from ${printLogical(incoming.from)}, which is not part of this system`
          : (refusal ?? `${printInstance(this.instance)} does not handle it`);
      this.#assembly.outbox.reportDeadLetter({
        instance: this.instance,
        to: this.instance.node,
        handler: incoming.handler,
        reason,
      });
      return undefined;
    }
    const { channels, coordination } = this;
    const { ask } = handler;
    const request = handler.yields
      ? requestIn(handler.decode(incoming.payload), this.#assembly.options.deployment, routes.role)
      : ask && { ask, asker: NodeReference.targetOf(from), address: incoming.ask };
    if (channels === undefined) return activations.run(handler, handler.method, from, incoming.payload, request);
    const { method } = handler;
    const running = coordination?.begin?.(incoming, method) ?? method;
    const { failures } = this.counters;
    const result = activations.run(handler, running, from, incoming.payload, request);
    if (this.violation !== undefined) return undefined; // The sender must not learn that its forward was applied.
    if (result === ABANDONED) coordination?.escalate?.(incoming);
    coordination?.end?.(incoming, this.counters.failures > failures);
    if (incoming.stamp !== undefined) {
      this.#fence();
      this.#applied(channels, incoming);
    }
    channels.wake(incoming);
    this.#advanceRounds();
    return result === ABANDONED ? undefined : result;
  }

  #advanceRounds(): void {
    const { coordination } = this;
    while (coordination?.due !== undefined && this.#assembly.options.callerAdvances !== true) coordination.advance?.();
  }

  /** A message that only passes through the front, to stay in order, has no method there. */
  #computeAhead(front: Front, onward: DeployedHandler, incoming: Incoming, from: NodeReference): unknown {
    const { membrane, outbox, activations } = this.#assembly;
    const { view } = membrane;
    const { message, parameters } = onward;
    const method = ownProperty(Object.getPrototypeOf(view) as object, message)?.value as Method | undefined;
    const predict = (payload: unknown): unknown =>
      method && takingPayload(method, parameters).call(view, payload, from);
    const passOn = (): void => outbox.passOn(incoming, onward, front.pack(incoming.payload, predict));
    return activations.run(this.#resumption(message), passOn, from);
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
    this.#assembly.recovers = recovers;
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
   * Holds all later output until the records of the latest activation are stable. The sender of a forward may have
   * revealed its activation, and a later output could show which writes the fragment skipped. Rounds and logged
   * forwards are repeated instead.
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
    const { activations, continuations } = this.#assembly;
    if (key === undefined || resumptionOf(handler) === undefined) return this.#run(handler, key);
    return activations.run(this.#resumption(handler), () => continuations?.ring(key));
  }

  /** Makes a driver issue its n-th operation. Returns the operation's id, or undefined if the request failed. */
  request(n: number, choose?: Choose): string | undefined {
    const { routes, activations } = this.#assembly;
    const handler = this.#require(requestMethodOf(routes.role.roleClass));
    return activations.issue(handler, handler.method as ClientDriver["request"], n, choose);
  }

  /** Reports durable writes since the last activation, which no log has. Call it before the instance ends. */
  undoStrayWrites(): void {
    this.#assembly.activations.undoStrayWrites();
  }

  /** Counts and reports a message that its handler does not accept. */
  reportRejection(rejection: string): void {
    this.#assembly.outbox.reportRejection(rejection);
  }

  #run(name: string, argument?: string): unknown {
    const handler = this.#require(name);
    return this.#assembly.activations.run(handler, handler.method, undefined, argument);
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

  /** Acknowledges a forward once the state that its activation wrote or read is on stable storage. */
  #applied(channels: Channels, forward: Incoming): void {
    const { durability } = this.#assembly;
    const activation = this.counters.activations;
    if (durability === undefined) channels.applied(forward, activation);
    else durability.whenStable(() => channels.applied(forward, activation));
  }
}
