/**
 * Hosts one instance of a component: constructs its object and runs activations on it. The host uses no network and no
 * clock, so real processes and the simulator run the same code.
 */
import { withBinding, type NodeBinding } from "../../../decorators/binding.ts";
import { ownProperty } from "../../../decorators/constants.ts";
import { ALL_INITIAL_TIMERS, isInitialTimer } from "../../../decorators/schema.ts";
import type { AwaitedEvent, Scheduler } from "../parts/asyncPart.ts";
import type { Channels, Front, Precomputed } from "../parts/coordinationPart.ts";
import type { ActivationLog } from "../parts/durablePart.ts";
import { missingPart, requirePart } from "../parts/parts.ts";
import { HostScope } from "../scope/hostScope.ts";
import { KERNEL_GLOBALS } from "../scope/hostedGlobals.ts";
import { requireSameInitialState } from "../system/initialState.ts";
import { decodePayload } from "../wire/codec/payloadDecoder.ts";
import { ABANDONED, Activations, type Entry } from "./activations.ts";
import { HostOutbox } from "./hostOutbox.ts";
import type { LoanInput, LoanSteps, Participant } from "../parts/participant.ts";
import { coordinationKind, resumptionOf } from "../wire/reservedHandlers.ts";
import type { DeployedAsk, DeployedComponent, DeployedHandler, DeployedWait } from "../system/deployment.ts";
import {
  printInstance,
  printLogical,
  type DeployedInstance,
  type DeployedNode,
  type LogicalAddress,
} from "../wire/address.ts";
import { sealedReplies } from "../system/coordinationLayout.ts";
import { initialTrimmer } from "../system/ownership.ts";
import { requestMethodOf } from "../routing/roleHandlers.ts";
import type { Choose, ClientDriver } from "../system/system.ts";
import {
  constructComponent,
  findMethods,
  handlersOfTimers,
  takingPayload,
  type Method,
} from "../system/componentObject.ts";
import type { Description, Rank } from "../wire/description.ts";
import { createCounters, type ComponentHostOptions, type HostCounters, type HostTimer } from "./hostOptions.ts";
import { roleSchemaOf } from "../schema/inputRules.ts";
import { checkEmpty, checkKeyProperties } from "./checkAssumedState.ts";
import { Journals } from "../state/journals.ts";
import { createMembrane, stateOf } from "./createMembrane.ts";
import { FieldSlot } from "../state/changes.ts";
import type { StateMembrane } from "../state/membrane.ts";
import type { Incoming, Emit } from "../wire/message.ts";
import {
  handlersFor,
  isEndOfChannels,
  losesStateInCrash,
  routesOf,
  thawsPayloads,
  type InstanceRoutes,
} from "./instanceRoutes.ts";
import { OneShotTimers } from "./oneShotTimers.ts";
import { OwnershipCheck } from "./ownershipCheck.ts";
import type { OwnershipError } from "./ownershipError.ts";
import { protectBuiltIns } from "./builtIns.ts";
import { NodeReference, References } from "../system/references.ts";
import { requestIn } from "../system/replies.ts";
import { locateField, memberOf } from "../routing/fieldPaths.ts";
import { shareOf } from "../routing/shares.ts";
import { messageOf } from "../routing/variants.ts";
import { InitialTimers } from "../scope/initialTimers.ts";
import { machineInputs } from "../scope/inputs.ts";
import { freezeConstants } from "../constants/freezeConstants.ts";
import { requireLoader } from "../scope/requireLoader.ts";
import { drawTestsOf } from "../scope/drawnKeys.ts";
import { requirePrivateFields } from "../state/hiddenProperties.ts";

export type { ActivationFailure, ComponentHostOptions, DeadLetter, HostCounters, HostTimer } from "./hostOptions.ts";

/** Creates a membrane that neither tracks nor rolls back, for drivers (application code) and stateless coordinators. */
function unwatched(instance: object): StateMembrane {
  return {
    view: instance,
    begin: noop,
    commit: noop,
    rollback: noop,
    conclude: noop,
    peek: noop,
    inspect: () => instance,
    canUndo: true,
    closeRecords: noop,
    fields: () => stateOf(instance).map(([name, value]) => new FieldSlot(name, value)),
  };
}
const noop = (): void => undefined;
const undecoded = (payload: Uint8Array): unknown => payload;

/** A handler of the component, or a coordination method that replaces it. */
interface HostedHandler extends Entry {
  readonly ask: DeployedAsk | undefined;
  readonly wait: DeployedWait | undefined;
  readonly yields: boolean;
  readonly method: Method;
}

/** The state of a host. See {@link ComponentHost.describe}. */
export interface HostDescription {
  /** The live state fields of the object. Callers must not modify them. */
  readonly fields: readonly FieldSlot[];
  /** The runtime's own state. */
  readonly runtime: Description;
  /** True once the host has created a promise or a timer. The description omits what those hold. */
  readonly hasContinued: boolean;
}

export class ComponentHost {
  readonly instance: DeployedInstance;
  /** True for a driver that supports {@link request}. */
  readonly issuesOperations: boolean;
  /** The periodic timers for which the caller must call {@link fire}. */
  readonly timers: readonly HostTimer[];
  readonly counters: HostCounters = createCounters();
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

  readonly #options: ComponentHostOptions;
  readonly #references: References;
  readonly #membrane: StateMembrane;
  readonly #handlers: ReadonlyMap<string, HostedHandler>;
  readonly #routes: InstanceRoutes;
  readonly #outbox: HostOutbox;
  readonly #activations: Activations;
  readonly #journals = new Journals();
  #recovers: boolean | undefined;
  #oneShots: OneShotTimers | undefined;
  readonly #durability: ActivationLog | undefined;
  readonly #ownership: OwnershipCheck | undefined;
  readonly #scope: HostScope;
  readonly #front: Front | undefined;
  readonly #precomputed: Precomputed | undefined;
  readonly #continuations: Scheduler | undefined;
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
    const { deployment, instance } = options;
    const routes = routesOf(deployment, instance);
    const { role, component } = routes;
    this.#options = options;
    this.#routes = routes;
    this.instance = instance;
    this.issuesOperations = role.issuesOperations;

    // The component's constructor uses these.
    const { inputs = machineInputs(), parts } = options;
    const scope = new HostScope(inputs, parts.async?.globals ?? KERNEL_GLOBALS, () => this.#refuseScheduling());
    this.#scope = scope;
    const { isFront } = routes.deployed;
    if (isFront) this.#front = requirePart(parts, "coordination", instance).createFront(role);
    else if (routes.handlers.some(({ onward }) => onward !== undefined))
      this.#precomputed = requirePart(parts, "coordination", instance).createPrecomputed(role, this.counters);
    scope.callPure = (this.#front ?? this.#precomputed ?? options).callPure;
    const continuations = this.#createScheduler();
    this.#continuations = continuations;
    this.#outbox = new HostOutbox(this, options, role, component, () => continuations ?? this.#refuseScheduling());
    this.#references = new References(deployment, instance.node, this.#outbox);
    this.coordination = this.#coordinate();
    this.#ownership = this.#createOwnershipCheck();
    const continues = !role.external && this.#prepareCode();

    const initial = new InitialTimers(role, instance);
    const { object, forwardsTo } = this.#constructObject(initial);
    const startsContinuations = continuations?.isUsed === true;
    this.#constructCoordinated(initial);
    this.timers = this.#listPeriodicTimers(initial);
    const startTimers = continuations?.postponeTimers() ?? noop;
    // A front may construct the role to read its configuration, but that object never acts.
    this.startTimers = isFront ? noop : startTimers;
    for (const error of continuations?.commit() ?? []) throw error;

    // These depend on what the constructor has created.
    const hasChannels = isEndOfChannels(routes, forwardsTo);
    const hasPendingWork = hasChannels || continues || startsContinuations;
    this.hasVolatileState = !role.external && !isFront && (hasPendingWork || losesStateInCrash(routes, object));
    this.channels = isFront ? undefined : this.#openChannels(hasChannels, role.external || continues);
    const emit = this.channels?.pass ?? options.emit;
    this.#durability = isFront ? undefined : this.#openStorage(emit);
    this.#membrane = this.#wrapState(object);
    this.#activations = new Activations({
      options,
      isServer: !role.external,
      counters: this.counters,
      membrane: this.#membrane,
      outbox: this.#outbox,
      scope,
      continuations,
      ownership: this.#ownership,
      oneShots: this.#oneShots,
      durability: this.#durability,
      channels: this.channels,
      emit,
    });
    this.recovered = this.#recover();
    this.#handlers = this.#findHandlers(object, initial);
  }

  /**
   * Runs one activation, from decoding the payload to emitting the messages.
   *
   * @returns the handler's result, which for a driver is the id of a completed operation; undefined if it failed.
   */
  deliver(arrival: Incoming): unknown {
    const incoming = this.#precomputed === undefined ? arrival : this.#unpack(this.#precomputed, arrival);
    const from = this.#references.find(incoming.from);
    const onward = this.#front && this.#routes.role.handlers.get(incoming.handler)?.onward;
    if (this.#front && onward && from) return this.#computeAhead(this.#front, onward, incoming, from);
    const handler = this.#handlers.get(incoming.handler);
    if (handler === undefined && incoming.ask !== undefined) {
      const resumption = resumptionOf(incoming.handler);
      if (resumption?.kind === "reply") {
        const receive = (): void => this.#continuations?.receiveReply(resumption.handler, incoming);
        const completed = this.#activations.run(this.#resumption(incoming.handler), receive);
        // The outcome of a wait is volatile, so its acknowledgement need not wait for the log.
        if (incoming.stamp !== undefined) this.channels?.applied(incoming, this.counters.activations);
        this.channels?.wake(incoming);
        return completed;
      }
    }
    const refusal = this.coordination?.refusalOf?.(incoming);
    if (from === undefined || handler === undefined || refusal !== undefined) {
      const reason =
        from === undefined
          ? `it comes from ${printLogical(incoming.from)}, which is not part of this system`
          : (refusal ?? `${printInstance(this.instance)} does not handle it`);
      this.#outbox.reportDeadLetter({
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
      ? requestIn(handler.decode(incoming.payload), this.#options.deployment, this.#routes.role)
      : ask && { ask, asker: NodeReference.targetOf(from), address: incoming.ask };
    if (channels === undefined) return this.#activations.run(handler, handler.method, from, incoming.payload, request);
    const method = this.#methodFor(handler, incoming);
    const running = coordination?.begin?.(incoming, method) ?? method;
    const { failures } = this.counters;
    const result = this.#activations.run(handler, running, from, incoming.payload, request);
    if (this.violation !== undefined) return undefined; // The sender must not learn that its forward was applied.
    if (result === ABANDONED) coordination?.escalate?.(incoming);
    coordination?.end?.(incoming, this.counters.failures > failures);
    if (incoming.stamp !== undefined) {
      this.#fence();
      this.#applied(channels, incoming);
    }
    channels.wake(incoming);
    return result === ABANDONED ? undefined : result;
  }

  #methodFor({ method, wait }: HostedHandler, { ask }: Incoming): Method {
    if (wait === undefined || ask === undefined) return method;
    return (payload, from) => this.#outbox.returnLater(wait, ask, method.call(this.#membrane.view, payload, from));
  }

  /** A message that only passes through the front, to stay in order, has no method there. */
  #computeAhead(front: Front, onward: DeployedHandler, incoming: Incoming, from: NodeReference): unknown {
    const { view } = this.#membrane;
    const { message, parameters } = onward;
    const method = ownProperty(Object.getPrototypeOf(view) as object, message)?.value as Method | undefined;
    const predict = (payload: unknown): unknown =>
      method && takingPayload(method, parameters).call(view, payload, from);
    const passOn = (): void => this.#outbox.passOn(incoming, onward, front.pack(incoming.payload, predict));
    return this.#activations.run(this.#resumption(message), passOn, from);
  }

  /** Restores a message that a front has forwarded. */
  #unpack(precomputed: Precomputed, arrival: Incoming): Incoming {
    const handler = this.#routes.role.handlers.get(arrival.handler)?.carries;
    return handler === undefined ? arrival : { ...arrival, handler, payload: precomputed.unpack(arrival.payload) };
  }

  /** The violation of ownership that has stopped this instance. A stopped instance runs no handler. */
  get violation(): OwnershipError | undefined {
    return this.#ownership?.violation;
  }

  /** False if handlers use the volatile state directly, without the membrane's views. */
  get isTracked(): boolean {
    return this.#membrane.canUndo;
  }

  /** Returns a read-only view of the node between activations. Using the view has no effect on the host. */
  inspect(): object {
    return this.#membrane.inspect(this.instance.id);
  }

  /**
   * Describes all state that determines the host's future behaviour, except its storage and clock. Two hosts of one
   * instance with equal descriptions respond equally to equal inputs, and have equal descriptions afterwards. Call it
   * only between activations.
   */
  describe(): HostDescription {
    const { channels, coordination } = this;
    const waiting = [...(channels?.activations ?? []), ...(this.#durability?.activations ?? [])].sort((a, b) => a - b);
    const rank: Rank = (activation) => waiting.indexOf(activation);
    const fields = [...this.#membrane.fields()];
    return {
      fields,
      hasContinued: this.#continuations?.wasUsed === true,
      runtime: [
        this.#options.incarnation ?? 0,
        this.violation !== undefined,
        this.#outbox.describe(),
        channels?.describe(rank),
        coordination?.describe(),
        this.#durability?.describe(fields, rank),
      ],
    };
  }

  /** See {@link Scheduler.awaited}. */
  get awaited(): Iterable<AwaitedEvent> {
    return this.#continuations?.awaited() ?? [];
  }

  /** The bytes of the messages that wait for a sync. */
  get held(): number {
    return this.#durability?.held ?? 0;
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
    this.#recovers = recovers;
    this.startTimers();
    for (const handler of this.#startHandlers(recovers)) this.fire(handler);
  }

  /** Runs a periodic, start or recovery handler. */
  fire(handler: string): void {
    this.#run(handler);
    if (!this.timers.some((timer) => timer.handler === handler)) this.#fence();
  }

  /**
   * Holds all later output until the records of the latest activation are stable. The sender of a forward may have
   * revealed its activation, and a later output could show which writes the fragment skipped. Rounds and logged
   * forwards are repeated instead.
   */
  #fence(): void {
    if (this.channels !== undefined && this.coordination === undefined) this.#durability?.fence();
  }

  /**
   * Runs the handler of a one-shot timer, the callback of a timer, or a deadline.
   *
   * @returns for a driver, the id of a completed operation.
   */
  expire(handler: string, key: string | undefined): unknown {
    if (key === undefined || resumptionOf(handler) === undefined) return this.#run(handler, key);
    return this.#activations.run(this.#resumption(handler), () => this.#continuations?.ring(key));
  }

  /** Makes a driver issue its n-th operation. Returns the operation's id, or undefined if the request failed. */
  request(n: number, choose?: Choose): string | undefined {
    const handler = this.#require(requestMethodOf(this.#routes.role.roleClass));
    return this.#activations.issue(handler, handler.method as ClientDriver["request"], n, choose);
  }

  /** Counts and reports a message that its handler does not accept. */
  reportRejection(rejection: string): void {
    this.#outbox.reportRejection(rejection);
  }

  #run(name: string, argument?: string): unknown {
    const handler = this.#require(name);
    return this.#activations.run(handler, handler.method, undefined, argument);
  }

  #require(name: string): HostedHandler {
    const handler = this.#handlers.get(name);
    if (handler === undefined) throw new Error(`${printInstance(this.instance)} has no handler ${name}.`);
    return handler;
  }

  /** Describes an event that resumes a continuation. Its origin supplies the scope. */
  #resumption(name: string): Entry {
    return { name, message: name, decode: undecoded, scope: this.#ownership?.scopeOf(name) };
  }

  #startHandlers(recovers: boolean): readonly string[] {
    const starting = this.instance.partition === 0 ? handlersFor(this.#routes, "start") : [];
    const handlers = recovers ? handlersFor(this.#routes, "recover") : starting;
    return [...(this.coordination?.startHandlers ?? []), ...handlers];
  }

  /** Stops the process too, because a `catch` in the handler would hide the error. */
  #refuseScheduling(): never {
    const error = missingPart("async", this.instance);
    this.#options.onCrash?.(error);
    throw error;
  }

  #createOwnershipCheck(): OwnershipCheck | undefined {
    const { deployment, instance, comparesRoutingKeys } = this.#options;
    const { role, route, deployed } = this.#routes;
    const routes = deployment.table.roles[role.name];
    // The check decides which messages escalate, and may stand in for a proof.
    const isNeeded = deployed.loans.size > 0 || route?.checked !== undefined;
    const isWanted = deployment.system.checkOwnership !== false || isNeeded;
    const isChecked = route?.state !== undefined && isWanted;
    return isChecked ? routes && new OwnershipCheck(routes, role, instance, comparesRoutingKeys === true) : undefined;
  }

  /** Protects and checks the code of a server before any of it runs. Returns whether it may create continuations. */
  #prepareCode(): boolean {
    const { deployment, parts } = this.#options;
    const { role, deployed } = this.#routes;
    protectBuiltIns();
    freezeConstants(deployment.constants);
    const schema = deployment.schema?.roles[role.name];
    const continues = requireLoader(role.name, deployed.componentClass, deployed.continues, schema);
    if (continues) requirePart(parts, "async", this.instance);
    return continues;
  }

  #createScheduler(): Scheduler | undefined {
    const { parts, clock, observer } = this.#options;
    if (parts.async === undefined) return undefined;
    return new parts.async.Scheduler({
      scope: this.#scope,
      clock,
      observer: this.#routes.role.external ? undefined : observer,
      save: () => {
        const { sender, request } = this.#outbox;
        const restoreOwnership = this.#ownership?.save();
        return () => {
          this.#outbox.sender = sender;
          this.#outbox.request = request;
          restoreOwnership?.();
        };
      },
      onContinue: () => this.#durability?.continued(),
      onSlow: this.#options.onSlow,
      open: this.#options.open,
      onStray: (error) => this.#activations.fail("a continuation", error, false),
    });
  }

  /** Constructs the component's object, and learns to which components it forwards. */
  #constructObject(initial: InitialTimers): { readonly object: object; readonly forwardsTo: ReadonlySet<string> } {
    const { role, deployed, route } = this.#routes;
    const forwardsTo = new Set<string>();
    const object = this.#construct(deployed, initial, {
      component: (name) => {
        forwardsTo.add(name);
        return this.#references.component(name);
      },
      journal: () => this.#journals.create(),
      timers: () => {
        this.#oneShots ??= new OneShotTimers(this.#options.clock, (timer, key) => {
          this.#ownership?.timer(timer, key);
          this.#durability?.timerChanged();
        });
        return this.#oneShots.bind(role.name, handlersOfTimers(role, deployed.name));
      },
    });
    requirePrivateFields(
      object,
      [...Object.keys(route?.state ?? {}), ...(route?.replicates ?? []), ...(route?.lent ?? [])].map(memberOf),
    );
    if (route?.state !== undefined) requireSameInitialState(this.instance.node, object, route.mayDiffer ?? []);
    for (const [field, merge] of Object.entries(route?.merges ?? {})) {
      const place = locateField(object, field);
      Reflect.set(...place, shareOf(merge, Reflect.get(...place), this.instance.partition));
    }
    this.#journals.nameAfterFields(object);
    return { object, forwardsTo };
  }

  /** Runs a constructor with its reactions. */
  #construct(
    deployed: DeployedComponent,
    initial: InitialTimers,
    own: Omit<NodeBinding, "selfId" | "peers" | "port">,
  ): object {
    const { role } = this.#routes;
    const { id } = this.instance;
    const continuations = this.#continuations;
    const { deployment, parts } = this.#options;
    const binding: NodeBinding = {
      ...own,
      selfId: id,
      peers: (target) => this.#references.peers(target),
      port: (name, deadline) =>
        requirePart(parts, "async", this.instance).bindPort(deployment, this.#outbox, name, deadline),
    };
    const run = (): object => {
      const object = constructComponent(deployed, role.configurations.get(id) ?? [], role);
      continuations?.drain();
      return object;
    };
    this.#scope.enter({ message: ALL_INITIAL_TIMERS });
    this.#ownership?.begin(this.#ownership.scopeOf(ALL_INITIAL_TIMERS), undefined, undefined);
    if (continuations !== undefined) continuations.initial = initial;
    try {
      const object = withBinding(binding, () => this.#options.guard?.(run) ?? run());
      continuations?.conclude();
      return object;
    } finally {
      if (continuations !== undefined) continuations.initial = undefined;
      this.#scope.leave();
    }
  }

  /** Gives a coordinator an object like those of its partitions, to learn their intervals and to run loans on. */
  #constructCoordinated(initial: InitialTimers): void {
    const { role, deployed, triggers } = this.#routes;
    const coordinated = role.components[deployed.coordinates ?? -1];
    if (coordinated === undefined) return;
    if (coordinated.loans.size === 0 && !triggers.some(({ handler }) => isInitialTimer(handler))) return;
    const object = this.#construct(coordinated, initial, {
      component: (name) => this.#references.component(name),
      journal: () => new Journals().create(),
      timers: () => ({}),
    });
    const methods = new Map(this.#findMethods(object, [...coordinated.loans.keys()], initial));
    this.coordination?.attach?.({
      object,
      run: (input, steps) => this.#runLoan(input, steps, (methods.get(input.handler) ?? noop).bind(object)),
    });
  }

  #runLoan({ handler: name, from: sender, payload, ask: address }: LoanInput, loan: LoanSteps, method: Method): void {
    const route = this.#routes.role.handlers.get(name);
    const from = route && this.#references.find(sender);
    const request = route?.ask && from && { ask: route.ask, asker: NodeReference.targetOf(from), address };
    const decode = this.#outbox.decoderOf(name, false);
    const entry = { name, message: route?.message ?? name, decode, scope: undefined, loan };
    this.#activations.run(entry, takingPayload(method, route?.parameters), from, payload, request);
  }

  #findMethods(object: object, names: readonly string[], initial: InitialTimers): (readonly [string, Method])[] {
    const declared = names.filter((name) => !isInitialTimer(name));
    return [
      ...findMethods(object, this.instance, declared, this.#options.deployment.table),
      ...names.filter(isInitialTimer).map((name) => [name, () => initial.intervals.get(name)?.callback()] as const),
    ];
  }

  #listPeriodicTimers(initial: InitialTimers): readonly HostTimer[] {
    const { triggers } = this.#routes;
    return triggers.flatMap(({ handler, trigger }) => {
      const period = isInitialTimer(handler) ? initial.intervals.get(handler) : trigger.kind === "every" && trigger;
      return this.instance.partition === 0 && period ? [{ handler, milliseconds: period.milliseconds }] : [];
    });
  }

  #wrapState(object: object): StateMembrane {
    const { deployment, observer } = this.#options;
    const { role, deployed } = this.#routes;
    if (role.external || deployed.isFront || deployed.coordinates !== undefined) return unwatched(object);
    const primitives = roleSchemaOf(deployment.schema, role.name)?.durablePrimitives ?? [];
    const own = this.coordination?.own ?? [];
    // A restart would repeat the fault of a logged round or forward, so an instance with those must be able to undo it.
    const tracksAll = this.#options.tracksAll === true || this.#ownership?.isUnproven === true || own.length > 0;
    const watchers = { guard: this.#ownership, durable: this.#durability, continuations: this.#continuations };
    const onConditionError = (error: unknown): void => this.#activations.noteException(error);
    return createMembrane(object, { ...watchers, observer, primitives, tracksAll, onConditionError });
  }

  /** Restores the durable state, and checks what the rewrite assumes about it. Returns whether a log had records. */
  #recover(): boolean {
    const { deployment, instance } = this.#options;
    const { fields } = this.#membrane;
    this.#ownership?.protectShared(fields());
    checkEmpty(instance, fields(), this.#routes.route?.startsEmpty ?? []);
    const trim = initialTrimmer(deployment.table, instance);
    const recovered = this.#durability?.recover(trim, thawsPayloads(this.#routes.role)) ?? false;
    const keyProperties = roleSchemaOf(deployment.schema, instance.role)?.keyProperties;
    if (deployment.rewritten && keyProperties !== undefined) checkKeyProperties(instance, fields(), keyProperties);
    // Every partition has run the same initialiser, but must lend only its own entries.
    if (this.#routes.deployed.loans.size > 0)
      for (const { name, value } of fields()) if (!this.#routes.deployed.durable.includes(name)) trim?.(name, value);
    this.#ownership?.protect(fields());
    this.coordination?.recover?.();
    return recovered;
  }

  #findHandlers(object: object, initial: InitialTimers): ReadonlyMap<string, HostedHandler> {
    const { table } = this.#options.deployment;
    const { role, deployed, handlers, triggers } = this.#routes;
    const routed = [...handlers.map(({ name }) => name), ...triggers.map(({ handler }) => handler)];
    if (role.issuesOperations) routed.push(requestMethodOf(role.roleClass));
    const names = deployed.coordinates === undefined ? routed : [];
    const methods = [...this.#findMethods(object, names, initial), ...(this.coordination?.methods ?? [])];
    const forwarded = new Set(handlers.filter(({ internal }) => internal).map(({ name }) => name));
    const drawTests = drawTestsOf(table.roles[role.name], this.instance);
    const hosted = methods.map(([name, method]): HostedHandler => {
      const isRelayed = this.coordination?.passesOn === true && coordinationKind(name) === undefined;
      const route = isRelayed ? undefined : role.handlers.get(name);
      return {
        name,
        message: table.roles[role.name]?.handlers[name]?.cutFrom ?? messageOf(table, role.name, name),
        wait: route?.wait,
        ask: route?.ask,
        yields: route?.yields === true,
        method: takingPayload(method, route?.parameters),
        decode: isRelayed ? undecoded : this.#outbox.decoderOf(name, forwarded.has(name)),
        scope: this.#ownership?.scopeOf(name),
        drawTest: drawTests.get(name),
        isOneShot: handlersFor(this.#routes, "after").includes(name),
      };
    });
    return new Map(hosted.map((handler) => [handler.name, handler]));
  }

  /** Acknowledges a forward once the state that its activation wrote or read is on stable storage. */
  #applied(channels: Channels, forward: Incoming): void {
    const activation = this.counters.activations;
    if (this.#durability === undefined) channels.applied(forward, activation);
    else {
      const about = forward.stamp && [forward.stamp.channel, forward.stamp.sender, forward.stamp.sequence];
      this.#durability.whenStable(activation, () => channels.applied(forward, activation), about);
    }
  }

  /** Every participant has channels, so `#openChannels` reports a missing part. */
  #coordinate(): Participant | undefined {
    const { instance, parts } = this.#options;
    const { role, component } = this.#routes;
    const incarnation = (): number => this.#options.incarnation ?? 0;
    const refer = (address: LogicalAddress): NodeReference | undefined => this.#references.find(address);
    const find = (address: LogicalAddress): DeployedNode | undefined => {
      const reference = refer(address);
      return reference && NodeReference.targetOf(reference).node;
    };
    const forward = this.#outbox.forward.bind(this.#outbox);
    const run = (name: string, method: Method): unknown =>
      this.#activations.run({ name, message: name, decode: decodePayload, scope: undefined }, method);
    const onDecided = (): unknown => this.counters.rounds++;
    const readClock = (): number => this.#scope.inputs.now();
    const setClock = (reading: number): void => this.#scope.inputs.adopt(reading);
    const context = { instance, role, incarnation, find, refer, forward, run, onDecided, readClock, setClock };
    const awaitLog = (): void => this.#durability?.dependencies.touchAll();
    const dropTimers = (): void => {
      this.#continuations?.abandon();
      this.#oneShots?.rollback();
    };
    const recoveries = (): readonly string[] =>
      (this.#recovers ?? this.recovered) ? handlersFor(this.#routes, "recover") : [];
    const crash = (error: Error): void => {
      if (this.#options.onCrash === undefined) throw error;
      this.#options.onCrash(error);
    };
    const state = { shares: this.#routes.route?.state, peek: (field: string) => this.#membrane.peek(field) };
    const onDisagreement = (problem: string): void =>
      crash(new Error(requirePart(parts, "durable", instance).describeDisagreement(instance, problem)));
    return parts.coordination?.createParticipant(
      { ...context, ...state, awaitLog, dropTimers, recoveries, crash, onDisagreement },
      component,
    );
  }

  /** @param mayAsk True if the instance may receive replies, which can arrive in fragments. */
  #openChannels(hasChannels: boolean, mayAsk: boolean): Channels | undefined {
    const { deployment, parts, instance, emit, channels } = this.#options;
    const { role, handlers } = this.#routes;
    const waits = handlers.some(({ parks, wakes, sealedBy }) => (parks ?? wakes ?? sealedBy) !== undefined);
    const replies = mayAsk ? sealedReplies(deployment.table) : undefined;
    if (!hasChannels && !waits && replies === undefined) return undefined;
    const peek = (field: string): unknown => this.#membrane.peek(field);
    return requirePart(parts, "coordination", instance).openChannels(
      { instance, role, replies, counters: this.counters, emit, peek, onDue: noop, onDrop: noop, ...channels },
      this.coordination,
    );
  }

  #openStorage(emit: Emit): ActivationLog | undefined {
    const { parts, instance, storage } = this.#options;
    const { role, deployed } = this.#routes;
    const own = this.coordination?.own ?? [];
    const stores = deployed.durable.length > 0 || this.#journals.exist || deployed.remembersStart || own.length > 0;
    if (role.external || !stores) return undefined;
    const { Durability } = requirePart(parts, "durable", instance);
    if (storage === undefined)
      throw new Error(`${printInstance(instance)} has durable state, and was given no storage.`);
    return new Durability(deployed.durable, storage(), this.#journals, emit, own);
  }
}
