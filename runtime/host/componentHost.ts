/**
 * Hosts one instance of a component: constructs its object and runs activations on it. The host uses no network and no
 * clock, so real processes and the simulator run the same code.
 */
import { withBinding, type RoleClass } from "../../decorators/binding.ts";
import { ALL_INITIAL_TIMERS, isInitialTimer } from "../../decorators/schema.ts";
import type { Trigger } from "../../decorators/markers.ts";
import { decodePayload } from "../wire/codec/payloadDecoder.ts";
import { Activations, type Entry } from "./activations.ts";
import { HostOutbox } from "./hostOutbox.ts";
import { HostChannels, isEndOfChannels } from "./hostChannels.ts";
import type { Participant } from "../coordination/participant.ts";
import { createCoordination } from "../coordination/createCoordination.ts";
import { coordinationKind, resumptionOf } from "../wire/reservedHandlers.ts";
import type { DeployedAsk, DeployedRole, Deployment } from "../system/deployment.ts";
import {
  printInstance,
  printLogical,
  type DeployedInstance,
  type DeployedNode,
  type LogicalAddress,
} from "../wire/address.ts";
import { sealedReplies, type SealedColumns } from "../system/coordinationLayout.ts";
import { initialTrimmer } from "../system/ownership.ts";
import { memberOf } from "../routing/fieldPaths.ts";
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
import { Durability } from "../durability/durability.ts";
import { createCounters, type ComponentHostOptions, type HostCounters, type HostTimer } from "./hostOptions.ts";
import { describeDisagreement } from "../durability/sharedLogs.ts";
import { roleSchemaOf } from "../schema/inputRules.ts";
import { checkEmpty, checkKeyProperties } from "./checkAssumedState.ts";
import { Journals } from "../durability/journals.ts";
import { createMembrane, stateOf } from "./createMembrane.ts";
import type { StateMembrane } from "../state/membrane.ts";
import { FieldSlot } from "../state/membraneFields.ts";
import type { Incoming } from "../wire/message.ts";
import { OneShotTimers } from "./oneShotTimers.ts";
import { OwnershipCheck } from "./ownershipCheck.ts";
import type { OwnershipError } from "./ownershipError.ts";
import { protectBuiltIns } from "./builtIns.ts";
import type { Emit } from "../durability/outputGate.ts";
import type { RuntimeState } from "../state/runtimeState.ts";
import { NodeReference, References } from "../system/references.ts";
import { messageOf } from "../routing/variants.ts";
import { receiveReply } from "../continuations/asks.ts";
import { Continuations } from "../continuations/continuations.ts";
import { HOSTED_GLOBALS } from "../continuations/hostedGlobals.ts";
import { InitialTimers } from "../continuations/initialTimers.ts";
import { Inputs, machineInputs } from "../continuations/inputs.ts";
import { requireSameInitialState } from "../system/initialState.ts";
import { freezeConstants } from "../constants/freezeConstants.ts";
import { requireLoader } from "../continuations/requireLoader.ts";
import { drawTestsOf } from "../continuations/drawnKeys.ts";
import { Outbox as LoggedOutbox } from "../coordination/outbox.ts";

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
  readonly channels: HostChannels | undefined;
  /** Present on a coordinator and on the partitions that it coordinates. */
  readonly coordination: Participant | undefined;
  /** True if the host restored durable state. */
  readonly recovered: boolean;
  /**
   * True if a crash loses state, so that the whole node must restart. Constants, functions in fields and one-shot timers count as volatile
   * state, and so do continuations, and forwards in flight, at both ends of their channel. Start and recovery handlers count too, because
   * they run only when the node starts, and so do identities that the log does not restore.
   */
  readonly hasVolatileState: boolean;

  readonly #options: ComponentHostOptions;
  readonly #references: References;
  readonly #membrane: StateMembrane;
  readonly #handlers: ReadonlyMap<string, HostedHandler>;
  readonly #role: DeployedRole;
  readonly #outbox: HostOutbox;
  readonly #activations: Activations;
  readonly #journals = new Journals();
  #oneShots: OneShotTimers | undefined;
  readonly #durability: Durability | undefined;
  readonly #ownership: OwnershipCheck | undefined;
  readonly #continuations: Continuations;
  readonly #startHandlers: (recovers: boolean) => readonly string[];
  /** Starts the timers of the constructor. {@link start} calls it; a caller that fires the start handlers itself must do so. */
  readonly startTimers: () => void;

  /**
   * Constructs the component's object, bound to its node, and restores its durable state.
   *
   * @throws Error when the class lacks a method that the routing table names, or the stored state is damaged or
   *   incompatible. Errors from the component's constructor propagate.
   */
  constructor(options: ComponentHostOptions) {
    const { deployment, instance } = options;
    const role = requireRole(deployment, instance);
    const component = role.components.findIndex(({ name }) => name === instance.component);
    const deployed = role.components[component];
    if (deployed === undefined) throw new Error(`${printInstance(instance)}: no such component.`);

    this.#options = options;
    this.#role = role;
    this.instance = instance;
    this.issuesOperations = role.issuesOperations;
    const continuations = this.#createContinuations();
    this.#continuations = continuations;
    const outbox = new HostOutbox(this, options, role, component, continuations);
    this.#outbox = outbox;
    this.#references = new References(deployment, instance.node, outbox);
    this.coordination = this.#coordinate(component);
    const triggers = [...role.timers].map(([handler, timer]) => ({ handler, ...timer }));
    const forwardsTo = new Set<string>();
    const routes = deployment.table.roles[role.name];
    const isChecked = routes?.components[instance.component]?.state !== undefined;
    const ownership =
      isChecked && deployment.system.checkOwnership !== false
        ? new OwnershipCheck(routes, role, instance, options.comparesRoutingKeys === true)
        : undefined;
    this.#ownership = ownership;
    if (!role.external) {
      protectBuiltIns();
      freezeConstants(deployment.constants);
    }
    const continues =
      !role.external &&
      requireLoader(role.name, deployed.componentClass, deployed.continues, deployment.schema?.roles[role.name]);

    const configuration = role.configurations.get(instance.id) ?? [];
    const initial = new InitialTimers(role, instance);
    const construct = (): object => constructComponent(deployed, configuration, role);
    const object = withBinding(
      {
        selfId: instance.id,
        peers: (target) => this.#references.peers(target),
        component: (name) => {
          forwardsTo.add(name);
          return this.#references.component(name);
        },
        journal: () => this.#journals.create(),
        timers: () => {
          this.#oneShots ??= new OneShotTimers(options.clock, (timer, key) => {
            ownership?.timer(timer, key);
            this.#durability?.timerChanged();
          });
          return this.#oneShots.bind(role.name, handlersOfTimers(triggers, instance.component));
        },
      },
      () => this.#construct(construct, initial),
    );
    if (isChecked)
      requireSameInitialState(instance.node, object, routes.components[instance.component]?.mayDiffer ?? []);
    const startsContinuations = continuations.isUsed;
    const here = triggers.filter((timer) => timer.component === instance.component);
    const coordinated = role.components[deployed.coordinates ?? -1];
    if (coordinated !== undefined && here.some(({ handler }) => isInitialTimer(handler)))
      this.#learnPeriods(() => constructComponent(coordinated, configuration, role), initial);
    this.startTimers = continuations.postponeTimers();
    for (const error of continuations.commit()) throw error;
    this.#journals.nameAfterFields(object);
    const handlersFor = (kind: Trigger["kind"]): readonly string[] =>
      here.filter(({ trigger }) => trigger.kind === kind).map(({ handler }) => handler);
    const oneShotHandlers = handlersFor("after");
    const handlers = [...role.handlers.values()].filter(
      ({ name, component: to, replicated }) =>
        (replicated?.component ?? to) === component && coordinationKind(name) === undefined,
    );
    const hasChannels = isEndOfChannels(role, component, forwardsTo);
    const waits = handlers.some(({ parks, wakes, sealedBy }) => (parks ?? wakes ?? sealedBy) !== undefined);
    const replies = role.external || continues ? sealedReplies(deployment.table) : undefined;
    this.channels = hasChannels || waits || replies !== undefined ? this.#openChannels(replies) : undefined;
    const emit = this.channels?.pass ?? options.emit;
    this.hasVolatileState =
      !role.external &&
      (hasChannels ||
        continues ||
        startsContinuations ||
        routes?.components[instance.component]?.observesRestart === true ||
        stateOf(object).some(([name]) => !deployed.durable.includes(name)) ||
        // A field that starts with a binding is state only if a handler assigns it, which the compiler knows.
        Object.keys(routes?.components[instance.component]?.state ?? {}).some(
          (path) => !deployed.durable.includes(memberOf(path)),
        ) ||
        Object.values(Object.getOwnPropertyDescriptors(object)).some(({ value }) => typeof value === "function") ||
        here.some(({ trigger: { kind } }) => kind === "after" || kind === "start" || kind === "recover"));
    const isFirst = instance.partition === 0;
    this.timers = here.flatMap(({ handler, trigger }) => {
      const period = isInitialTimer(handler) ? initial.intervals.get(handler) : trigger.kind === "every" && trigger;
      return isFirst && period ? [{ handler, milliseconds: period.milliseconds }] : [];
    });

    const own = this.coordination?.own ?? [];
    const stores =
      !role.external &&
      (deployed.durable.length > 0 || this.#journals.exist || deployed.remembersStart || own.length > 0);
    this.#durability = stores ? this.#openStorage(deployed.durable, emit, own) : undefined;
    const durable = this.#durability;
    const primitives = roleSchemaOf(deployment.schema, role.name)?.durablePrimitives ?? [];
    const logsObjects = deployed.durable.some((field) => !primitives.includes(field));
    // A restart would repeat the fault of a logged round or forward, so an instance with those must be able to undo it.
    const tracksAll = options.tracksAll === true || logsObjects || own.length > 0;
    this.#membrane =
      role.external || deployed.coordinates !== undefined
        ? unwatched(object)
        : createMembrane(object, { observer: options.observer, guard: ownership, durable, continuations, tracksAll });
    ownership?.protectShared(this.#membrane.fields());
    this.#activations = new Activations({
      options,
      isServer: !role.external,
      counters: this.counters,
      membrane: this.#membrane,
      outbox,
      continuations,
      ownership,
      oneShots: this.#oneShots,
      durability: durable,
      channels: this.channels,
      emit,
    });
    checkEmpty(instance, this.#membrane.fields(), routes?.components[instance.component]?.startsEmpty ?? []);
    this.recovered = durable?.recover(initialTrimmer(deployment.table, instance)) ?? false;
    const keyProperties = deployment.rewritten ? roleSchemaOf(deployment.schema, role.name)?.keyProperties : undefined;
    if (keyProperties !== undefined) checkKeyProperties(instance, this.#membrane.fields(), keyProperties);
    ownership?.protect(this.#membrane.fields());
    this.coordination?.recover();
    this.#startHandlers = (recovers) => [
      ...(this.coordination?.startHandlers ?? []),
      ...(recovers ? handlersFor("recover") : isFirst ? handlersFor("start") : []),
    ];
    const forwarded = new Set(handlers.filter(({ internal }) => internal).map(({ name }) => name));
    const named = [...handlers.map(({ name }) => name), ...here.map(({ handler }) => handler)];
    const names =
      deployed.coordinates !== undefined
        ? []
        : role.issuesOperations
          ? [...named, requestMethodOf(role.roleClass)]
          : named;
    const methods = [
      ...findMethods(
        object,
        instance,
        names.filter((name) => !isInitialTimer(name)),
        deployment.table,
      ),
      ...names.filter(isInitialTimer).map((name) => [name, () => initial.intervals.get(name)?.callback()] as const),
      ...(this.coordination?.methods ?? []),
    ];
    const drawTests = drawTestsOf(routes, instance);
    this.#handlers = new Map(
      methods.map(([name, own]) => {
        const message = messageOf(deployment.table, role.name, name);
        const isRelayed = this.coordination?.passesOn === true && coordinationKind(name) === undefined;
        const parameters = isRelayed ? undefined : role.handlers.get(name)?.parameters;
        const method = takingPayload(own, parameters);
        const decode = isRelayed ? undecoded : outbox.decoderOf(name, forwarded.has(name));
        const [ask, scope] = [isRelayed ? undefined : role.handlers.get(name)?.ask, ownership?.scopeOf(name)];
        const [drawTest, isOneShot] = [drawTests.get(name), oneShotHandlers.includes(name)];
        return [name, { name, message, ask, method, decode, scope, drawTest, isOneShot }];
      }),
    );
  }

  /**
   * Runs one activation, from decoding the payload to emitting the messages.
   *
   * @returns the handler's result, which for a driver is the id of a completed operation; undefined if it failed.
   */
  deliver(incoming: Incoming): unknown {
    const from = this.#references.find(incoming.from);
    const handler = this.#handlers.get(incoming.handler);
    if (handler === undefined && incoming.ask !== undefined) {
      const resumption = resumptionOf(incoming.handler);
      if (resumption?.kind === "reply") {
        const receive = (): void => receiveReply(this.#continuations, resumption.handler, incoming);
        return this.#activations.run(this.#resumption(incoming.handler), receive);
      }
    }
    const refusal = this.coordination?.refusalOf(incoming);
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
    const request = ask && { ask, asker: NodeReference.targetOf(from), address: incoming.ask };
    if (channels === undefined) return this.#activations.run(handler, handler.method, from, incoming.payload, request);
    const running = coordination?.begin(incoming, handler.method) ?? handler.method;
    const result = this.#activations.run(handler, running, from, incoming.payload, request);
    if (this.violation !== undefined) return undefined; // The sender must not learn that its forward was applied.
    coordination?.end(incoming);
    if (incoming.stamp !== undefined) {
      this.#fence();
      this.#applied(channels, incoming);
    }
    channels.wake(incoming);
    return result;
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
      hasContinued: this.#continuations.wasUsed,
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

  /** The number of activations whose messages wait for a sync. */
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
    this.startTimers();
    for (const handler of this.#startHandlers(recovers)) this.fire(handler);
  }

  /** Runs a periodic, start or recovery handler. */
  fire(handler: string): void {
    this.#run(handler);
    if (!this.timers.some((timer) => timer.handler === handler)) this.#fence();
  }

  /**
   * Holds all later output until the records of the latest activation are stable. The sender of a forward may have revealed its
   * activation, and a later output could show which writes the fragment skipped. Rounds and logged forwards are repeated instead.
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
    return this.#activations.run(this.#resumption(handler), () => this.#continuations.ring(key));
  }

  /** Makes a driver issue its n-th operation. Returns the operation's id, or undefined if the request failed. */
  request(n: number, choose?: Choose): string | undefined {
    const handler = this.#require(requestMethodOf(this.#role.roleClass));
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

  #createContinuations(): Continuations {
    const { inputs = machineInputs(), clock, observer } = this.#options;
    return new Continuations({
      scope: HOSTED_GLOBALS,
      inputs: new Inputs(inputs),
      clock,
      observer: this.#role.external ? undefined : observer,
      save: () => {
        const [sender, restoreOwnership] = [this.#outbox.sender, this.#ownership?.save()];
        return () => {
          this.#outbox.sender = sender;
          restoreOwnership?.();
        };
      },
      onContinue: () => this.#durability?.continued(),
      onSlow: this.#options.onSlow,
      onStray: (error) => this.#activations.fail("a continuation", error, false),
    });
  }

  /** Runs the constructor with its reactions. */
  #construct(create: () => object, initial: InitialTimers): object {
    const continuations = this.#continuations;
    const run = (): object => {
      const object = create();
      continuations.drain();
      return object;
    };
    continuations.enter({ message: ALL_INITIAL_TIMERS });
    this.#ownership?.begin(this.#ownership.scopeOf(ALL_INITIAL_TIMERS), undefined, undefined);
    continuations.initial = initial;
    try {
      const object = this.#options.guard?.(run) ?? run();
      continuations.conclude();
      return object;
    } finally {
      continuations.initial = undefined;
      continuations.leave();
    }
  }

  /** A coordinator fires the intervals of its partitions. It constructs an object like theirs, and never uses it. */
  #learnPeriods(create: () => object, initial: InitialTimers): void {
    const binding = {
      selfId: this.instance.id,
      peers: (target: RoleClass) => this.#references.peers(target),
      component: (name: string) => this.#references.component(name),
      journal: () => new Journals().create(),
      timers: () => ({}),
    };
    withBinding(binding, () => this.#construct(create, initial));
  }

  /** Acknowledges a forward once the state that its activation wrote or read is on stable storage. */
  #applied(channels: HostChannels, forward: Incoming): void {
    const activation = this.counters.activations;
    if (this.#durability === undefined) channels.applied(forward, activation);
    else {
      const about = forward.stamp && [forward.stamp.channel, forward.stamp.sender, forward.stamp.sequence];
      this.#durability.whenStable(activation, () => channels.applied(forward, activation), about);
    }
  }

  #coordinate(component: number): Participant | undefined {
    const { instance } = this.#options;
    const incarnation = (): number => this.#options.incarnation ?? 0;
    const find = (address: LogicalAddress): DeployedNode | undefined => {
      const reference = this.#references.find(address);
      return reference && NodeReference.targetOf(reference).node;
    };
    const forward = this.#outbox.forward.bind(this.#outbox);
    const run = (name: string, method: Method): unknown =>
      this.#activations.run({ name, message: name, decode: decodePayload, scope: undefined }, method);
    const onDecided = (): unknown => this.counters.rounds++;
    const readClock = (): number => this.#continuations.inputs.now();
    const setClock = (reading: number): void => this.#continuations.inputs.adopt(reading);
    const context = { instance, role: this.#role, incarnation, find, forward, run, onDecided, readClock, setClock };
    const awaitLog = (): void => this.#durability?.dependencies.touchAll();
    const dropTimers = (): void => this.#oneShots?.rollback();
    const onDisagreement = (problem: string): void => {
      const error = new Error(describeDisagreement(instance, problem));
      if (this.#options.onCrash === undefined) throw error;
      this.#options.onCrash(error);
    };
    return createCoordination({ ...context, awaitLog, dropTimers, onDisagreement }, component);
  }

  #openChannels(replies: SealedColumns | undefined): HostChannels {
    const { instance, emit, channels } = this.#options;
    return new HostChannels({
      instance,
      role: this.#role,
      replies,
      counters: this.counters,
      emit,
      peek: (field) => this.#membrane.peek(field),
      gate: this.coordination?.gate,
      outbox: this.coordination instanceof LoggedOutbox ? this.coordination : undefined,
      onAcknowledged: (forward) => this.coordination?.acknowledged(forward),
      onDue: noop,
      onDrop: noop,
      ...channels,
    });
  }

  #openStorage(fields: readonly string[], emit: Emit, own: readonly RuntimeState[]): Durability {
    const { storage } = this.#options;
    if (storage === undefined)
      throw new Error(`${printInstance(this.instance)} has durable state, and was given no storage.`);
    return new Durability(fields, storage(), this.#journals, emit, own);
  }
}

function requireRole(deployment: Deployment, instance: DeployedInstance): DeployedRole {
  const role = deployment.roles.get(instance.role);
  if (role === undefined) throw new Error(`${printInstance(instance)}: the system has no role ${instance.role}.`);
  return role;
}
