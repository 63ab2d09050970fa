/**
 * Builds the parts of a host around the object of its component, in the order in which they depend on each other. It
 * decides which parts an instance pays for. A class with `count = 0` and `@On() add() { this.count++; }` uses none of
 * these:
 *
 * | in the class or its plan | part | what it does |
 * | --- | --- | --- |
 * | `await peer.ask(m)` | scheduler | runs promise callbacks (*reactions*) and timers as activations |
 * | `@Durable() count` | log and *membrane* | stores the writes, which the membrane records and can undo |
 * | `moves: ["log"]` | channels | carry the messages between the components of a node (*forwards*) in order |
 * | `moves: ["store"]`, if `main` has a log too | coordination | stores the forwards in that log, and repeats them after a crash |
 * | `by: "id"` | ownership check | stops a partition that touches the entry of another |
 * | a write to a field that all partitions read | coordination | runs that handler on all of them, in a *round* |
 * | `borrows: ["transfer"]` | coordination | runs `transfer` on the coordinator, on copies of entries (a *loan*) |
 * | `this.emit(…)`, or a handle | service adapter | passes events and the calls of handles to the application |
 * | `ahead`, for a `pure` call | *front* | computes the call early; the role then finds it *precomputed* |
 */
import { withBinding, type NodeBinding } from "../../decorators/binding.ts";
import { DEFAULT_DEADLINE, describeDurableClasses, describeRole } from "../../decorators/markers.ts";
import { ALL_INITIAL_TIMERS, isInitialTimer } from "../../decorators/conventions.ts";
import type { ContinuationScheduler } from "./interfaces/asyncPart.ts";
import type { Channels, Front, Precomputed } from "./interfaces/coordinationPart.ts";
import type { ActivationLog } from "./interfaces/durablePart.ts";
import type { ServiceAdapter } from "./interfaces/servicePart.ts";
import { missingPart, requirePart } from "./interfaces/parts.ts";
import { HostScope } from "./scope/hostScope.ts";
import { APPLICATION_PORT } from "../system/applicationPort.ts";
import { requireSameInitialState } from "../system/initialState.ts";
import { Activations, type EventSource } from "./activations.ts";
import { Problems } from "./problems.ts";
import { Turns } from "./turns.ts";
import { Outbox } from "./outbox.ts";
import type { LenderStorage, LoanInput, Participant, CoordinationContext } from "./interfaces/participant.ts";
import type { EntryPoint, LoanSteps, SendPolicy, StepOutcome, HandlerPermissions } from "./interfaces/step.ts";
import { InstanceEvent } from "./interfaces/instanceEvent.ts";
import { coordinationKind } from "../wire/reservedHandlers.ts";
import type { DeployedAsk, DeployedComponent, DeployedHandler } from "../system/deployment.ts";
import { printInstance, printLogical, type DeployedInstance } from "../wire/address.ts";
import { CoordinatorOfPartitions, sealedReplies } from "../system/coordinationLayout.ts";
import { requestMethodOf } from "../wire/routing/roleHandlers.ts";
import {
  constructComponent,
  findMethods,
  handlersOfTimers,
  takingPayload,
  type Method,
} from "../system/componentObject.ts";
import type { ComponentHostOptions, HostTimer } from "./hostOptions.ts";
import { createCounters } from "./counters.ts";
import type { RoleSchema } from "../../decorators/schema.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import type { FieldSlot } from "../state/changes.ts";
import type { Journals } from "../state/journals.ts";
import { stateOf } from "./stateOf.ts";
import type { StateMembrane } from "../state/membrane.ts";
import {
  handlersFor,
  hasOrderedFront,
  isEndOfChannels,
  losesStateInCrash,
  routesOf,
  thawsPayloads,
  type InstanceRoutes,
} from "./instanceRoutes.ts";
import type { NamedTimers } from "./interfaces/timersPart.ts";
import type { OwnershipCheck } from "./ownershipCheck.ts";
import { protectBuiltIns } from "./builtIns.ts";
import { NodeReference, References } from "../system/references.ts";
import { locateField, memberOf } from "../wire/routing/fieldPaths.ts";
import { shareOf } from "../wire/routing/shares.ts";
import { messageOf } from "../wire/routing/variants.ts";
import { InitialTimers } from "./scope/initialTimers.ts";
import { Inputs, machineInputs } from "./scope/inputs.ts";
import { guardCode } from "../state/constants/guardCode.ts";
import { requirePrivateFields } from "../state/hiddenProperties.ts";
import { encodedOf, bytesOf } from "../wire/codec/block.ts";
import { MessageCodec } from "../wire/codec/messageCodec.ts";
import { hostStages } from "../../decorators/stage.ts";
import { createStageRunner } from "./stages.ts";

/**
 * Creates a membrane that does nothing, for clients, fronts and coordinators. It claims that it can undo, because they
 * keep no state of the protocol between activations, so a fault need not stop them.
 */
function unwatched(instance: object): StateMembrane {
  return {
    view: instance,
    begin: noop,
    commit: noop,
    rollback: noop,
    conclude: noop,
    peek: noop,
    canUndo: true,
    hasUsedEntry: () => false,
    closeRecords: noop,
    fields: () => stateOf(instance),
  };
}

const noop = (): void => undefined;

/** Describes the start of an activation that no handler of the routing table stands for. */
export function entryNamed(name: string, scope?: HandlerPermissions): EntryPoint {
  return { name, message: name, decode: bytesOf, scope, drawTest: undefined, loan: undefined };
}

const CONTINUATION = entryNamed("a continuation");

const SILENT: SendPolicy = { ofMessage: () => ({ leaves: false }), ofReply: () => ({ leaves: false }) };

/** A handler of the component, or a coordination method that replaces it. */
export interface HostedHandler extends EntryPoint {
  readonly ask: DeployedAsk | undefined;
  readonly yields: boolean;
  /** True if a coordinator passes the payload on as bytes. */
  readonly isRelayed: boolean;
  /** True if no step stands between a message and its activation, so that it can begin a burst; see burst.ts. */
  readonly isDirect: boolean;
  readonly method: Method;
}

export abstract class HostAssembly {
  readonly instance: DeployedInstance;
  /** True for a driver that supports `request`. */
  readonly issuesOperations: boolean;
  /** The periodic timers for which the caller must call `fire`. */
  readonly timers: readonly HostTimer[];
  readonly counters = createCounters();
  /**
   * Present if the instance uses stateful channels, parks messages or merges fragments. The caller must then pass each
   * arrival to `accept` within a turn, deliver the result, and after each delivery also deliver the results of `takeWoken`.
   */
  readonly channels: Channels | undefined;
  /** Present on a coordinator and on the partitions that it coordinates. */
  readonly coordination: Participant | undefined;
  /** True if the log of this instance had records. */
  readonly recovered: boolean;
  /**
   * True if a crash loses state, so that the whole node must restart. Constants, functions in fields and one-shot
   * timers count as volatile state, and so do continuations, and forwards in flight, at both ends of their channel.
   * Start and recovery handlers count too, because they run only when the node starts, and so do identities that the
   * log does not restore.
   */
  readonly hasVolatileState: boolean;
  /** Starts the timers of the constructor. `start` calls it; a caller that fires the start handlers itself must do so. */
  readonly startTimers: () => void;
  protected readonly options: ComponentHostOptions;
  readonly references: References;
  readonly membrane: StateMembrane;
  /** True if payloads that no code changes are decoded frozen. */
  protected readonly freezesPayloads: boolean;
  protected readonly handlers: ReadonlyMap<string, HostedHandler>;
  protected readonly routes: InstanceRoutes;
  readonly outbox: Outbox;
  protected readonly activations: Activations;
  readonly problems: Problems;
  readonly turns: Turns;
  protected readonly durability: ActivationLog | undefined;
  protected readonly ownership: OwnershipCheck | undefined;
  protected readonly front: Front | undefined;
  protected readonly precomputed: Precomputed | undefined;
  protected readonly continuations: ContinuationScheduler | undefined;
  readonly service: ServiceAdapter | undefined;
  /** Set at the start. A sibling's log may show this although the instance's own is empty. */
  protected hasNodeRunBefore: boolean | undefined;
  readonly #schema: RoleSchema | undefined;
  #journals: Journals | undefined;
  protected oneShots: NamedTimers | undefined;
  protected readonly scope: HostScope;

  constructor(options: ComponentHostOptions) {
    const { deployment, instance, parts, clock, emit, inputs = machineInputs() } = options;
    const routes = routesOf(deployment, instance);
    const { role } = routes;
    this.options = options;
    this.routes = routes;
    this.#schema = roleSchemaOf(deployment.schema, role.name);
    this.instance = instance;
    this.issuesOperations = role.issuesOperations;
    this.problems = new Problems(options, this.counters);

    // The component's constructor uses these.
    const globals = (parts.async ?? parts.analysed)?.globals ?? (Object.create(globalThis) as object);
    const isService = describeRole(role.roleClass)?.isService === true;
    const scope = new HostScope(new Inputs(inputs, isService), globals, () => this.#refuseScheduling());
    this.scope = scope;
    const { isFront } = routes.deployed;
    if (isFront) this.front = requirePart(parts, "coordination", instance).createFront(role);
    else if (routes.handlers.some(({ onward }) => onward !== undefined))
      this.precomputed = requirePart(parts, "coordination", instance).createPrecomputed(role, this.counters);
    scope.callPure = (this.front ?? this.precomputed ?? options).callPure;
    const continuations = this.#createScheduler();
    this.continuations = continuations;
    const scheduler = () => continuations ?? this.#refuseScheduling();
    this.outbox = new Outbox(deployment, instance, routes, scope, scheduler);
    this.references = new References(deployment, instance.node, this.outbox);
    const mayCallBack = deployment.isOnThread === true || deployment.roles.has(APPLICATION_PORT);
    this.service = mayCallBack && !role.external ? this.#adaptService() : undefined;
    this.coordination = this.#coordinate();
    this.ownership = this.#createOwnershipCheck();
    const watch = role.external ? undefined : guardCode(deployment);
    const continues = !role.external && this.#prepareCode();

    const initial = new InitialTimers(role, instance);
    const { object, forwardsTo } = this.#constructObject(initial);
    const startsContinuations = continuations?.isUsed === true;
    this.#constructCoordinated(initial);
    this.timers = this.#listPeriodicTimers(initial);
    const initialTimers = [...(continuations?.takeTimerChanges() ?? [])];
    // A front may construct the role to read its configuration, but that object never acts.
    this.startTimers = isFront ? noop : () => this.activations.setTimers(initialTimers.splice(0));
    for (const error of continuations?.commit() ?? []) throw error;

    // These depend on what the constructor has created.
    const hasChannels = isEndOfChannels(routes, forwardsTo);
    const hasPendingWork = hasChannels || continues || startsContinuations;
    if (isFront) this.hasVolatileState = hasOrderedFront(role);
    else this.hasVolatileState = !role.external && (hasPendingWork || losesStateInCrash(routes, object));
    this.channels = isFront ? undefined : this.#openChannels(hasChannels, role.external || continues);
    this.outbox.channels = this.channels;
    this.durability = isFront ? undefined : this.#openStorage();
    this.membrane = this.#wrapState(object);
    this.#hostStages([object, this.membrane.view], this.membrane.unwrap);
    this.freezesPayloads = this.#needsFrozenPayloads();
    this.activations = new Activations({
      instance,
      guard: options.guard,
      watch,
      clock,
      isServer: !role.external,
      counters: this.counters,
      problems: this.problems,
      membrane: this.membrane,
      outbox: this.outbox,
      scope,
      continuations,
      ownership: this.ownership,
      oneShots: this.oneShots,
      durability: this.durability,
    });
    const { activations, outbox, channels, durability: log } = this;
    this.turns = new Turns({ activations, outbox, channels, log, clock, emit });
    this.recovered = this.#recover();
    this.handlers = this.#findHandlers(object, initial);
  }

  /** The live state fields of the object. Callers must not modify them. */
  get fields(): readonly FieldSlot[] {
    return [...this.membrane.fields()];
  }

  /** Runs an event. Every activation of the instance passes through here. */
  protected run(event: InstanceEvent, source?: EventSource): StepOutcome {
    if (!this.turns.isOpen) return this.#runAsTurn(event);
    if (this.durability !== undefined && this.ownership?.violation === undefined) this.activations.undoStrayWrites();
    return this.activations.step(event, source);
  }

  #runAsTurn(event: InstanceEvent): StepOutcome {
    return this.turns.within(() => this.run(event));
  }

  /**
   * Selects a decoder. Nothing is rejected at external roles, or in what the node has computed itself: forwards, and
   * the commits of loans, which carry any value that the state can hold.
   */
  protected decoderOf(name: string): EntryPoint["decode"] {
    const { external, handlers } = this.routes.role;
    const { codec = new MessageCodec(), internal = false } = handlers.get(name) ?? {};
    const freezes = this.freezesPayloads;
    if (external || internal) return (payload) => codec.read(payload, freezes);
    return (payload) => codec.readMessage(payload, freezes);
  }

  /** Stops the process too, because a `catch` in the handler would hide the error. */
  #refuseScheduling(): never {
    const error = missingPart("async", this.instance);
    this.options.onCrash?.(error);
    throw error;
  }

  #adaptService(): ServiceAdapter | undefined {
    const { deployment, instance, parts } = this.options;
    return parts.service?.({
      deployment,
      instance,
      outbox: this.outbox,
      activate: (work) => (this.outbox.isOpen ? work() : this.#activate(work)),
      report: (error) => this.problems.reportFailure({ handler: CONTINUATION.name, error, isAnswered: false }, false),
    });
  }

  /** An exception belongs to the code that has sent, which may catch it. */
  #activate<T>(work: () => T): T | undefined {
    let outcome = { value: undefined } as { readonly value: T | undefined } | { readonly error: unknown };
    const event = new InstanceEvent(CONTINUATION, () => {
      try {
        outcome = { value: work() };
      } catch (error) {
        outcome = { error };
      }
    });
    this.run(event);
    if ("error" in outcome) throw outcome.error;
    return outcome.value;
  }

  #createOwnershipCheck(): OwnershipCheck | undefined {
    const { deployment, instance, parts } = this.options;
    const { role, route, deployed } = this.routes;
    const routes = deployment.table.roles[role.name];
    // The check decides which messages escalate.
    const isNeeded = deployed.loans.size > 0;
    const isWanted = deployment.system.checkOwnership !== false || isNeeded;
    const isChecked = route.state !== undefined && isWanted;
    if (!isChecked || routes === undefined) return undefined;
    return new (this.options.Ownership ?? requirePart(parts, "analysed", instance).OwnershipCheck)(
      routes,
      role,
      instance,
    );
  }

  /** Protects and checks the code of a server before any of it runs. Returns whether it may create continuations. */
  #prepareCode(): boolean {
    const { role, deployed } = this.routes;
    protectBuiltIns();
    const hasCode = deployed.componentClass !== CoordinatorOfPartitions;
    const schema = hasCode ? this.#schema : undefined;
    this.options.parts.analysed?.requireLoader(role.name, deployed.componentClass, schema);
    // A role that runs as written has no route from the compiler.
    const schedules = deployed.componentClass === role.roleClass && schema?.boundDeclarations !== undefined;
    const continues = deployed.route.continues !== undefined || schedules;
    if (continues) requirePart(this.options.parts, "async", this.instance);
    return continues;
  }

  #createScheduler(): ContinuationScheduler | undefined {
    const { parts } = this.options;
    if (parts.async === undefined) return undefined;
    return new parts.async.Scheduler({
      scope: this.scope,
      save: () => {
        const { caller, request } = this.outbox;
        const restoreOwnership = this.ownership?.save();
        return () => {
          this.outbox.caller = caller;
          this.outbox.request = request;
          restoreOwnership?.();
        };
      },
      onSlow: this.options.onSlow,
      open: this.options.open,
      onStray: (error) => this.problems.reportFailure({ handler: CONTINUATION.name, error, isAnswered: false }, false),
    });
  }

  /** Constructs the component's object, and learns to which components it forwards. */
  #constructObject(initial: InitialTimers): { readonly object: object; readonly forwardsTo: ReadonlySet<string> } {
    const { role, deployed, route } = this.routes;
    const { parts } = this.options;
    const forwardsTo = new Set<string>();
    const object = this.#construct(deployed, initial, {
      component: (name) => {
        forwardsTo.add(name);
        return this.references.component(name);
      },
      journal: () => (this.#journals ??= this.#createJournals()).create(),
      timers: () => {
        const { NamedTimers: Timers } = requirePart(parts, "timers", this.instance);
        this.oneShots ??= new Timers(this.scope, (timer, key) => this.ownership?.timer(timer, key));
        return this.oneShots.bind(role.name, handlersOfTimers(role, deployed.name));
      },
    });
    requirePrivateFields(
      object,
      [...Object.keys(route.state ?? {}), ...(route.replicates ?? []), ...(route.lent ?? [])].map(memberOf),
    );
    const isolated = this.#schema?.isolated;
    if (route.state !== undefined) requireSameInitialState(this.instance.node, object, route.mayDiffer ?? [], isolated);
    for (const [field, merge] of Object.entries(route.merges ?? {})) {
      const [holder, name] = locateField(object, field);
      Reflect.set(holder, name, shareOf(merge, Reflect.get(holder, name), this.instance.partition));
    }
    this.#journals?.nameAfterFields(object);
    return { object, forwardsTo };
  }

  #hostStages(objects: readonly object[], unwrap?: StateMembrane["unwrap"]): void {
    const { role, component } = this.routes;
    const runner = createStageRunner({
      stages: role.stages,
      component,
      rules: this.options.deployment.rules.forward,
      outbox: this.outbox,
      unwrap,
      report: (stage, error) => this.activations.reportStage(stage, error),
    });
    for (const object of objects) hostStages(object, runner);
  }

  /** Runs a constructor with its reactions. */
  #construct(
    deployed: DeployedComponent,
    initial: InitialTimers,
    own: Omit<NodeBinding, "selfId" | "peers" | "port">,
  ): object {
    const { role } = this.routes;
    const { id } = this.instance;
    const continuations = this.continuations;
    const { deployment, parts } = this.options;
    const isLocalService = deployment.isOnThread === true && describeRole(role.roleClass)?.isService === true;
    const binding: NodeBinding = {
      ...own,
      selfId: id,
      peers: (target) => this.references.peers(target),
      port: (name, deadline = isLocalService ? Infinity : DEFAULT_DEADLINE) =>
        requirePart(parts, "async", this.instance).bindPort(deployment, this.outbox, name, deadline),
    };
    const run = (): object => {
      const object = constructComponent(deployed, role.configurations.get(id) ?? [], role, this.service);
      continuations?.drain();
      return object;
    };
    this.scope.enter({ message: ALL_INITIAL_TIMERS });
    this.ownership?.begin(this.ownership.scopeOf(ALL_INITIAL_TIMERS), undefined, undefined);
    if (continuations !== undefined) continuations.initial = initial;
    try {
      const object = withBinding(binding, () => this.options.guard?.(run) ?? run());
      continuations?.conclude();
      return object;
    } finally {
      if (continuations !== undefined) continuations.initial = undefined;
      this.scope.leave();
    }
  }

  /** Gives a coordinator an object like those of its partitions, to learn their intervals and to run loans on. */
  #constructCoordinated(initial: InitialTimers): void {
    const { role, deployed, triggers } = this.routes;
    const coordinated = role.components[deployed.coordinates ?? -1];
    if (coordinated === undefined) return;
    if (coordinated.loans.size === 0 && !triggers.some(({ handler }) => isInitialTimer(handler))) return;
    const object = this.#construct(coordinated, initial, {
      component: (name) => this.references.component(name),
      journal: () => this.#createJournals().create(),
      timers: () => ({}),
    });
    this.#hostStages([object]);
    const methods = new Map(this.#findMethods(object, [...coordinated.loans.keys()], initial));
    this.coordination?.attach?.({
      object,
      storage: this.#describeStorage(coordinated, object),
      createViews: () => requirePart(this.options.parts, "membrane", this.instance).createLoanViews(),
      run: (input, steps) => this.#runLoan(input, steps, (methods.get(input.handler) ?? noop).bind(object)),
    });
  }

  #describeStorage({ componentClass, durable }: DeployedComponent, object: object): LenderStorage | undefined {
    if (durable.length === 0) return undefined;
    const { createStorageCheck } = requirePart(this.options.parts, "durable", this.instance);
    const initial = durable.map((field): unknown => Reflect.get(object, field));
    return {
      primitives: this.#schema?.durablePrimitives ?? [],
      requireStorable: createStorageCheck(describeDurableClasses(componentClass), initial),
    };
  }

  #runLoan(input: LoanInput, loan: LoanSteps, method: Method): void {
    const { handler: name, from: sender, payload, ask: address, cause } = input;
    const route = this.routes.role.handlers.get(name);
    const from = route && this.references.find(sender);
    const request = route?.ask && from && { ask: route.ask, asker: NodeReference.targetOf(from), address };
    const entry = { ...entryNamed(name), message: route?.message ?? name, decode: this.decoderOf(name), loan };
    const event = new InstanceEvent(entry, takingPayload(method, route?.parameters));
    this.run(Object.assign(event, { from, payload: encodedOf(payload), request, cause }));
  }

  #findMethods(object: object, names: readonly string[], initial: InitialTimers): (readonly [string, Method])[] {
    const adapted = new Map(names.map((name) => [name, this.service?.methodOf(object, name)]));
    const declared = names.filter((name) => !isInitialTimer(name) && adapted.get(name) === undefined);
    return [
      ...[...adapted].filter((entry): entry is [string, Method] => entry[1] !== undefined),
      ...findMethods(object, this.instance, declared, this.options.deployment.table),
      ...names.filter(isInitialTimer).map((name) => [name, () => initial.intervals.get(name)?.callback()] as const),
    ];
  }

  #listPeriodicTimers(initial: InitialTimers): readonly HostTimer[] {
    const { triggers } = this.routes;
    return triggers.flatMap(({ handler, trigger }) => {
      const period = isInitialTimer(handler) ? initial.intervals.get(handler) : trigger.kind === "every" && trigger;
      return this.instance.partition === 0 && period ? [{ handler, milliseconds: period.milliseconds }] : [];
    });
  }

  /**
   * Freezing costs as much as decoding. It pays where a frozen record needs no view and is logged as a value. A loan
   * also relies on it, because it may copy only a frozen object to two partitions.
   */
  #needsFrozenPayloads(): boolean {
    const primitives = this.#schema?.durablePrimitives ?? [];
    const logsObjects = this.durability?.state.names.some((name) => !primitives.includes(name)) === true;
    return this.membrane.canUndo || logsObjects || this.routes.role.components.some(({ loans }) => loans.size > 0);
  }

  #wrapState(object: object): StateMembrane {
    const { parts } = this.options;
    const { role, deployed } = this.routes;
    if (role.external || deployed.isFront || deployed.coordinates !== undefined) return unwatched(object);
    const { durableFrozen: frozen, durableAliases, isolated, foreign } = this.#schema ?? {};
    if (durableAliases === true) this.durability?.state.keepAliases();
    const loansNeedViews = this.ownership?.needsViews(object) === true;
    // The compiler has analysed all code of a component with moved stages, so no foreign object reaches its state.
    const hasStages = role.stages.values().some(({ component }) => component === this.routes.component);
    if (parts.membrane === undefined && this.durability === undefined && !loansNeedViews)
      return parts.analysed?.plainState(object, this.ownership) ?? { ...unwatched(object), canUndo: false };
    return requirePart(parts, "membrane", this.instance).createMembrane(object, {
      guard: this.ownership,
      durable: this.durability,
      continuations: this.continuations,
      primitives: this.#schema?.durablePrimitives ?? [],
      frozen,
      isolated,
      foreign: foreign === true && !hasStages,
      undoesFaults: this.coordination?.undoesFaults === true || loansNeedViews,
    });
  }

  /** Restores the durable state, and checks what the rewrite assumes about it. Returns whether a log had records. */
  #recover(): boolean {
    const { deployment, instance } = this.options;
    const { role, deployed, route } = this.routes;
    const { fields, canUndo } = this.membrane;
    const { analysed } = this.options.parts;
    if (canUndo) this.ownership?.protectShared(fields());
    analysed?.checkEmpty(instance, this.fields, route.startsEmpty ?? []);
    const trim = this.options.parts.membrane?.initialTrimmer(deployment.table, instance);
    const recovered = this.durability?.recover(trim, thawsPayloads(role)) ?? false;
    const keyProperties = this.#schema?.keyProperties;
    if (deployment.rewritten && keyProperties !== undefined)
      analysed?.checkKeyProperties(instance, this.fields, keyProperties);
    if (recovered)
      analysed?.checkComparable(instance, this.fields, deployment.schema?.plan?.comparedState?.[instance.role] ?? []);
    // Every partition has run the same initialiser, but must lend only its own entries.
    if (deployed.loans.size > 0)
      for (const { name, value } of fields()) if (!deployed.durable.includes(name)) trim?.(name, value);
    if (canUndo) this.ownership?.protect(fields());
    this.coordination?.recover?.();
    return recovered;
  }

  #findHandlers(object: object, initial: InitialTimers): ReadonlyMap<string, HostedHandler> {
    const { table } = this.options.deployment;
    const { role, deployed, handlers, triggers } = this.routes;
    const routed = [...handlers.map(({ name }) => name), ...triggers.map(({ handler }) => handler)];
    if (role.issuesOperations) routed.push(requestMethodOf(role.roleClass));
    const names = deployed.coordinates === undefined ? routed : [];
    const methods = [...this.#findMethods(object, names, initial), ...(this.coordination?.methods ?? [])];
    const drawTests = this.options.parts.analysed?.drawTestsOf(table.roles[role.name], this.instance);
    const hosted = methods.map(([name, method]): HostedHandler => {
      const isRelayed = this.coordination?.passesOn === true && coordinationKind(name) === undefined;
      const route = isRelayed ? undefined : role.handlers.get(name);
      return {
        name,
        message: table.roles[role.name]?.handlers[name]?.cutFrom ?? messageOf(table, role.name, name),
        decode: isRelayed ? bytesOf : this.decoderOf(name),
        scope: this.ownership?.scopeOf(name),
        drawTest: drawTests?.get(name),
        loan: undefined,
        ask: route?.ask,
        yields: route?.yields === true,
        isRelayed,
        isDirect: route !== undefined && this.#isDirect(route),
        method: takingPayload(method, route?.parameters),
      };
    });
    return new Map(hosted.map((handler) => [handler.name, handler]));
  }

  #isDirect({ name, ask, yields, parks, awaits, wakes }: DeployedHandler): boolean {
    const mayBypass = this.coordination?.allowsBursts === true && coordinationKind(name) === undefined;
    const coordination = mayBypass ? undefined : this.coordination;
    return (coordination ?? this.front ?? this.precomputed ?? ask ?? yields ?? parks ?? awaits ?? wakes) === undefined;
  }

  /** Every participant has channels, so `#openChannels` reports a missing part. */
  #coordinate(): Participant | undefined {
    const { instance, parts } = this.options;
    const { role, component, route } = this.routes;
    const context: CoordinationContext = {
      instance,
      role,
      shares: route.state,
      peek: (field) => this.membrane.peek(field),
      incarnation: () => this.options.incarnation ?? 0,
      refer: (address) => this.references.find(address),
      find: (address) => {
        const reference = this.references.find(address);
        return reference && NodeReference.targetOf(reference).node;
      },
      outbox: this.outbox,
      forward: (message) => this.outbox.forward(message),
      run: (name, method) => void this.run(new InstanceEvent(entryNamed(name), method)),
      runSilently: (name, sender, payload) => {
        const [handler, from] = [this.handlers.get(name), this.references.find(sender)];
        if (handler === undefined || from === undefined)
          return context.crash(
            new Error(`${printInstance(instance)} cannot repeat ${name} from ${printLogical(sender)}.`),
          );
        const event = new InstanceEvent(handler, handler.method);
        this.run(Object.assign(event, { from, payload: encodedOf(payload), sendPolicy: SILENT }));
      },
      logsLoan: () => this.durability?.logsLoan(),
      recoveries: () => ((this.hasNodeRunBefore ?? this.recovered) ? handlersFor(this.routes, "recover") : []),
      dropTimers: () => {
        this.continuations?.abandon();
        this.oneShots?.rollback();
      },
      onDecided: () => this.counters.rounds++,
      crash: (error) => {
        if (this.options.onCrash === undefined) throw error;
        this.options.onCrash(error);
      },
      onDisagreement: (problem) =>
        context.crash(new Error(requirePart(parts, "durable", instance).describeDisagreement(instance, problem))),
      readClock: () => this.scope.inputs.now(),
      setClock: (reading) => this.scope.inputs.adopt(reading),
    };
    return parts.coordination?.createParticipant(context, component);
  }

  /** @param mayAsk True if the instance may receive replies, which can arrive in fragments. */
  #openChannels(hasChannels: boolean, mayAsk: boolean): Channels | undefined {
    const { deployment, parts, instance, emit, channels } = this.options;
    const { role, handlers } = this.routes;
    const waits = handlers.some(({ parks, wakes, sealedBy }) => (parks ?? wakes ?? sealedBy) !== undefined);
    const replies = mayAsk ? sealedReplies(deployment.table) : undefined;
    if (!hasChannels && !waits && replies === undefined) return undefined;
    const peek = (field: string): unknown => this.membrane.peek(field);
    return requirePart(parts, "coordination", instance).openChannels(
      { instance, role, replies, counters: this.counters, emit, peek, onDrop: noop, ...channels },
      this.coordination,
    );
  }

  #openStorage(): ActivationLog | undefined {
    const { parts, instance, storage } = this.options;
    const { role, deployed } = this.routes;
    const { own = [], ofRecords } = this.coordination ?? {};
    const protocolStores = deployed.durable.length > 0 || this.#journals !== undefined;
    const runtimeStores = deployed.route.remembersStart === true || own.length > 0 || ofRecords !== undefined;
    if (role.external || !(protocolStores || runtimeStores)) return undefined;
    const { Durability } = requirePart(parts, "durable", instance);
    if (storage === undefined)
      throw new Error(`${printInstance(instance)} has durable state, and was given no storage.`);
    return new Durability(deployed.durable, storage(), this.#journals ?? this.#createJournals(), own, ofRecords);
  }

  #createJournals(): Journals {
    return new (requirePart(this.options.parts, "durable", this.instance).Journals)();
  }
}
