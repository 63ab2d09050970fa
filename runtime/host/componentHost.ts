/**
 * Hosts one instance of a component: constructs its object and runs activations on it. The host uses no network and no
 * clock, so real processes and the simulator run the same code.
 */
import { withBinding } from "../../decorators/binding.ts";
import type { Trigger } from "../../decorators/markers.ts";
import { MAX_PAYLOAD_BYTES } from "../wire/codec/frame.ts";
import { decodeMessage, decodePayload, DecodingSite } from "../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import { holdsUnread } from "../wire/codec/unread.ts";
import { compiledReadsOf } from "../compiled/compiledClasses.ts";
import { LastEncoding } from "../compiled/lastEncoding.ts";
import { HostChannels, isEndOfChannels } from "./hostChannels.ts";
import type { Participant } from "../coordination/participant.ts";
import { createCoordination } from "../coordination/createCoordination.ts";
import { coordinationKind, resumptionOf } from "../wire/reservedHandlers.ts";
import type { DeployedAsk, DeployedHandler, DeployedRole, Deployment } from "../system/deployment.ts";
import {
  printInstance,
  printLogical,
  type DeployedInstance,
  type DeployedNode,
  type LogicalAddress,
} from "../wire/address.ts";
import { initialTrimmer } from "../system/ownership.ts";
import { partitionOf } from "../routing/partitionOf.ts";
import { requestMethodOf } from "../routing/roleHandlers.ts";
import { InputError, printRejection } from "../schema/inputRules.ts";
import type { Choose, ClientDriver } from "../system/system.ts";
import {
  constructComponent,
  findMethods,
  handlersOfTimers,
  isPromise,
  type Method,
} from "../system/componentObject.ts";
import type { Description, Rank } from "../wire/description.ts";
import { Durability } from "../durability/durability.ts";
import {
  createCounters,
  type ComponentHostOptions,
  type DeadLetter,
  type HostCounters,
  type HostTimer,
} from "./hostOptions.ts";
import { Journals } from "../durability/journals.ts";
import { createMembrane, stateOf } from "./createMembrane.ts";
import type { StateMembrane } from "../state/membrane.ts";
import { FieldSlot } from "../state/membraneFields.ts";
import type { Incoming, Outgoing } from "../wire/message.ts";
import { OneShotTimers } from "./oneShotTimers.ts";
import { OwnershipCheck, type Scope } from "./ownershipCheck.ts";
import type { OwnershipError } from "./ownershipError.ts";
import { protectBuiltIns, restoreBuiltIns } from "./builtIns.ts";
import type { Emit } from "../durability/outputGate.ts";
import type { RuntimeState } from "../state/runtimeState.ts";
import { NodeReference, References, type Outbox, type Target } from "../system/references.ts";
import { discriminantOf, messageOf } from "../routing/variants.ts";
import {
  beginRequest,
  OutcomeUnknown,
  receiveReply,
  replyTo,
  type Outcome,
  type Request,
} from "../continuations/asks.ts";
import { Continuations } from "../continuations/continuations.ts";
import { HOSTED_GLOBALS } from "../continuations/hostedGlobals.ts";
import { HostedPromise, NATIVE_PROMISE } from "../continuations/hostedPromise.ts";
import { Inputs, machineInputs } from "../continuations/inputs.ts";
import { requireLoader } from "../continuations/requireLoader.ts";
import { drawTestsOf, type DrawTest } from "../continuations/drawnKeys.ts";
import type { InternalChannel } from "../routing/routingTable.ts";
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
    compiledLog: () => undefined,
    fields: () => stateOf(instance).map(([name, value]) => new FieldSlot(name, value)),
  };
}
const noop = (): void => undefined;

/** A handler of the component, or a coordination method that replaces it. */
interface HostedHandler {
  readonly name: string;
  /** The name of the method, which differs from that of a variant's route. */
  readonly message: string;
  readonly ask: DeployedAsk | undefined;
  readonly method: Method;
  readonly decode: (payload: Uint8Array) => unknown;
  /** Undefined when ownership is not checked. */
  readonly scope: Scope | undefined;
  readonly drawTest?: DrawTest | undefined;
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
  /** The start or recovery handlers, which must be fired in this order before any other activation. */
  readonly startHandlers: readonly string[];
  /**
   * True if a crash loses state, so that the whole node must restart. Constants and one-shot timers count as volatile
   * state, and so do continuations, and forwards in flight, at both ends of their channel. Start and recovery handlers count too, because
   * they run only when the node starts.
   */
  readonly hasVolatileState: boolean;

  readonly #options: ComponentHostOptions;
  readonly #references: References;
  readonly #membrane: StateMembrane;
  readonly #handlers: ReadonlyMap<string, HostedHandler>;
  readonly #role: DeployedRole;
  readonly #oneShotHandlers: ReadonlySet<string>;
  /** Receives output that has passed the durability gate. Channels may still hold it. */
  readonly #emit: Emit;
  readonly #journals = new Journals();
  #oneShots: OneShotTimers | undefined;
  readonly #durability: Durability | undefined;
  readonly #ownership: OwnershipCheck | undefined;
  readonly #continuations: Continuations;
  readonly #component: number;
  /** Starts the timers of the constructor. {@link start} calls it; a caller that fires the start handlers itself must do so. */
  readonly startTimers: () => void;
  /** The operations of a driver whose promises have settled, and that no activation has returned yet. */
  readonly #completed: string[] = [];
  #hasCrashed = false;
  /** Defined while the instance runs compiled code without views. */
  #lastEncoding: LastEncoding | undefined;
  /** True while handlers receive the parts of a payload that they only send on as bytes. */
  #passesBytes: boolean;
  /** True if the running activation may have received such a part. */
  #mayHoldBytes = false;

  /** The messages of the running activation, or undefined between activations. */
  #outbox: Outgoing[] | undefined;
  #deadLetters: DeadLetter[] = [];
  /** The next partition of each component to which messages rotate, by the number of its first instance. */
  readonly #turns = new Map<number, number>();
  /** The sender of the current message, which forwards inherit. */
  #sender: DeployedNode;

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
    this.#sender = instance.node;
    const outbox: Outbox = { send: (target, handler, payload) => this.#call(target, handler, payload) };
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
    if (!role.external) protectBuiltIns();
    const continues = !role.external && requireLoader(role.name, deployed.componentClass, deployed.continues);
    this.#component = component;
    const continuations = this.#createContinuations();
    this.#continuations = continuations;

    const construct = (): object =>
      constructComponent(deployed, role.configurations.get(instance.id) ?? [], role.external);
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
      () => this.#construct(construct),
    );
    const startsContinuations = continuations.isUsed;
    this.startTimers = continuations.postponeTimers();
    for (const error of continuations.commit()) throw error;
    this.#journals.nameAfterFields(object);
    const here = triggers.filter((timer) => timer.component === instance.component);
    const handlersFor = (kind: Trigger["kind"]): readonly string[] =>
      here.filter(({ trigger }) => trigger.kind === kind).map(({ handler }) => handler);
    this.#oneShotHandlers = new Set(handlersFor("after"));
    const handlers = [...role.handlers.values()].filter(
      ({ name, component: to, replicated }) =>
        (replicated?.component ?? to) === component && coordinationKind(name) === undefined,
    );
    const hasChannels = isEndOfChannels(role, component, forwardsTo);
    const waits = handlers.some(({ parks, wakes, sealedBy }) => (parks ?? wakes ?? sealedBy) !== undefined);
    this.channels = hasChannels || waits ? this.#openChannels() : undefined;
    this.#emit = this.channels?.pass ?? options.emit;
    this.hasVolatileState =
      !role.external &&
      (hasChannels ||
        continues ||
        startsContinuations ||
        stateOf(object).some(([name]) => !deployed.durable.includes(name)) ||
        here.some(({ trigger: { kind } }) => kind === "after" || kind === "start" || kind === "recover"));
    const isFirst = instance.partition === 0;
    this.timers = here.flatMap(({ handler, trigger }) =>
      isFirst && trigger.kind === "every" ? [{ handler, milliseconds: trigger.milliseconds }] : [],
    );

    const own = this.coordination?.own ?? [];
    const stores =
      !role.external &&
      (deployed.durable.length > 0 || this.#journals.exist || deployed.remembersStart || own.length > 0);
    this.#durability = stores ? this.#openStorage(deployed.durable, own) : undefined;
    const durable = this.#durability;
    this.#membrane =
      role.external || deployed.coordinates !== undefined
        ? unwatched(object)
        : createMembrane(object, { observer: options.observer, guard: ownership, durable, continuations });
    ownership?.protectShared(this.#membrane.fields());
    this.recovered = durable?.recover(initialTrimmer(deployment.table, instance)) ?? false;
    ownership?.protect(this.#membrane.fields());
    this.coordination?.recover();
    const compiledLog = this.#membrane.compiledLog();
    this.#lastEncoding = compiledLog && new LastEncoding(compiledLog);
    this.#passesBytes =
      compiledLog !== undefined && options.comparesRoutingKeys !== true && !hasNestedVariant(deployment);
    const reads = (this.#passesBytes ? compiledReadsOf(object.constructor) : undefined) ?? {};
    this.startHandlers = [
      ...(this.coordination?.startHandlers ?? []),
      ...(this.recovered ? handlersFor("recover") : isFirst ? handlersFor("start") : []),
    ];
    const forwarded = new Set(handlers.filter(({ internal }) => internal).map(({ name }) => name));
    const named = [...handlers.map(({ name }) => name), ...here.map(({ handler }) => handler)];
    const names =
      deployed.coordinates !== undefined
        ? []
        : role.issuesOperations
          ? [...named, requestMethodOf(role.roleClass)]
          : named;
    const methods = [...findMethods(object, instance, names, deployment.table), ...(this.coordination?.methods ?? [])];
    const drawTests = drawTestsOf(routes, instance);
    this.#handlers = new Map(
      methods.map(([name, method]) => {
        const message = messageOf(deployment.table, role.name, name);
        const decode = this.#decoderOf(
          name,
          forwarded.has(name),
          Object.hasOwn(reads, message) ? reads[message] : undefined,
        );
        const ask = role.handlers.get(name)?.ask;
        return [
          name,
          { name, message, ask, method, decode, scope: ownership?.scopeOf(name), drawTest: drawTests.get(name) },
        ];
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
        return this.#activate(this.#resumption(incoming.handler), receive, undefined, undefined);
      }
    }
    const refusal = this.coordination?.refusalOf(incoming);
    if (from === undefined || handler === undefined || refusal !== undefined) {
      const reason =
        from === undefined
          ? `it comes from ${printLogical(incoming.from)}, which is not part of this system`
          : (refusal ?? `${printInstance(this.instance)} does not handle it`);
      this.#reportDeadLetter({ instance: this.instance, to: this.instance.node, handler: incoming.handler, reason });
      return undefined;
    }
    const { channels, coordination } = this;
    const { ask } = handler;
    const request = ask && incoming.ask && { ask, asker: NodeReference.targetOf(from), address: incoming.ask };
    if (channels === undefined) return this.#activate(handler, handler.method, from, incoming.payload, request);
    const { failures } = this.counters;
    const running = coordination?.begin(incoming, handler.method) ?? handler.method;
    const result = this.#activate(handler, running, from, incoming.payload, request);
    if (this.violation !== undefined) return undefined; // The sender must not learn that its forward was applied.
    coordination?.end(incoming);
    if (incoming.stamp !== undefined) this.#applied(channels, incoming);
    if (failures === this.counters.failures) channels.wake(incoming);
    return result;
  }

  /** The violation of ownership that has stopped this instance. A stopped instance runs no handler. */
  get violation(): OwnershipError | undefined {
    return this.#ownership?.violation;
  }

  /** True while the instance runs compiled code that logs its own writes, instead of running on the membrane's views. */
  get isCompiled(): boolean {
    return this.#membrane.compiledLog() !== undefined;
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
        [...this.#turns].sort(([a], [b]) => a - b),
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

  /** Runs each start or recovery handler as its own activation. The instance must not be stopped at a barrier. */
  start(): void {
    this.startTimers();
    for (const handler of this.startHandlers) this.fire(handler);
  }

  /** Runs a periodic, start or recovery handler. */
  fire(handler: string): void {
    this.#run(handler);
  }

  /**
   * Runs the handler of a one-shot timer, the callback of a timer, or a deadline.
   *
   * @returns for a driver, the id of a completed operation.
   */
  expire(handler: string, key: string | undefined): unknown {
    if (key === undefined || resumptionOf(handler) === undefined) return this.#run(handler, key);
    return this.#activate(this.#resumption(handler), () => this.#continuations.ring(key), undefined, undefined);
  }

  /** Makes a driver issue its n-th operation. Returns the operation's id, or undefined if the request failed. */
  request(n: number, choose?: Choose): string | undefined {
    const handler = this.#require(requestMethodOf(this.#role.roleClass));
    const request = handler.method as ClientDriver["request"];
    let promised: string | undefined;
    const method: Method = () => {
      const result: unknown = request.call(this.#membrane.view, n, choose);
      if (!(result instanceof HostedPromise) || HostedPromise.inspect(result).state === "rejected") return result;
      const id = (promised = `operation ${String(n)}`);
      // A rejection is an answer, but a deadline is a lost message.
      const complete = (outcome: unknown): unknown => outcome instanceof OutcomeUnknown || this.#completed.push(id);
      result.then(complete, complete);
      return undefined;
    };
    const operation = this.#activate(handler, method, undefined, n);
    if (promised !== undefined) return operation === promised ? undefined : promised;
    return typeof operation === "string" ? operation : undefined;
  }

  #run(name: string, argument?: string): unknown {
    const handler = this.#require(name);
    return this.#activate(handler, handler.method, undefined, argument);
  }

  #require(name: string): HostedHandler {
    const handler = this.#handlers.get(name);
    if (handler === undefined) throw new Error(`${printInstance(this.instance)} has no handler ${name}.`);
    return handler;
  }

  /** Describes an event that resumes a continuation. Its origin supplies the scope. */
  #resumption(name: string): Omit<HostedHandler, "method"> {
    return { name, message: name, ask: undefined, decode: (payload) => payload, scope: this.#ownership?.scopeOf(name) };
  }

  /**
   * Runs `method` and the reactions that follow it as one activation. If its synchronous start throws, none of its writes
   * and messages take effect.
   *
   * @param argument An encoded payload if there is a sender, otherwise the method's argument.
   * @param request Present if the sender waits for a reply.
   */
  #activate(
    handler: Pick<HostedHandler, "name" | "message" | "decode" | "scope" | "drawTest">,
    method: Method,
    from: NodeReference | undefined,
    argument: Uint8Array | number | string | undefined,
    request?: Request,
  ): unknown {
    const ownership = this.#ownership;
    const continuations = this.#continuations;
    if (ownership?.violation !== undefined || this.#hasCrashed) return undefined;
    const isServer = !this.#role.external;
    if (isServer) protectBuiltIns();
    const messages: Outgoing[] = [];
    const activation = ++this.counters.activations;
    this.#sender = (from && NodeReference.targetOf(from).node) ?? this.instance.node;
    this.#outbox = messages;
    if (ownership?.needsViews === true) this.#lastEncoding = undefined;
    this.#lastEncoding?.clear();
    this.#mayHoldBytes = false;
    this.#membrane.begin();
    this.#oneShots?.begin();
    if (this.#durability !== undefined) {
      this.#durability.begin();
      if (this.#oneShotHandlers.has(handler.name)) this.#durability.timerFired();
    }
    let result: unknown;
    let hasEnded = false;
    continuations.enter(handler.message, handler.drawTest);
    try {
      const payload = argument instanceof Uint8Array ? handler.decode(argument) : argument;
      if (handler.scope !== undefined) ownership?.begin(handler.scope, payload, from);
      const { guard } = this.#options;
      result =
        guard === undefined
          ? method.call(this.#membrane.view, payload, from)
          : guard(method.bind(this.#membrane.view, payload, from));
      if (continuations.isUsed || request !== undefined || typeof result === "object")
        result = this.#continue(result, request);
      hasEnded = true;
      if (isServer && restoreBuiltIns()) throw new TypeError("The handler replaced a member of a built-in object.");
      this.#membrane.conclude();
      if (this.violation !== undefined) throw this.violation; // The handler caught it.
      this.#outbox = undefined;
      this.#durability?.prepare();
    } catch (error) {
      continuations.leave();
      this.#abort(handler.name, error, hasEnded && continuations.hasResumed, request);
      return undefined;
    }
    continuations.leave();
    const unhandled = continuations.isUsed ? continuations.commit() : undefined;
    this.#membrane.commit();
    this.#oneShots?.commit();
    if (this.#deadLetters.length > 0) this.#flushDeadLetters();
    this.counters.sent += messages.length;
    this.channels?.commit(activation);
    if (this.#durability !== undefined) this.#durability.commit(messages, activation);
    else if (messages.length > 0) this.#emit(messages, activation);
    if (unhandled === undefined) return result;
    for (const error of unhandled) this.#fail(handler.name, error, false);
    return result ?? this.#completed.shift();
  }

  /**
   * Arranges the reply, and runs the reactions of an activation whose synchronous start has returned `result`.
   *
   * @returns the result, unless it is a promise or a reply.
   */
  #continue(result: unknown, request: Request | undefined): unknown {
    const continuations = this.#continuations;
    if (result instanceof HostedPromise) {
      const { state, value, origin } = HostedPromise.inspect(result);
      // An `async` function reports a throw before its first `await` in this way.
      if (state === "rejected" && origin === continuations.origin) throw value;
      if (request !== undefined) this.#replyLater(request, result);
      else if (this.#role.external) result.then((id: unknown) => typeof id === "string" && this.#completed.push(id));
    } else if (isPromise(result)) {
      throw new TypeError(NATIVE_PROMISE);
    } else if (request !== undefined) this.#reply(request, { value: result });
    if (continuations.isUsed) {
      const { guard } = this.#options;
      if (guard === undefined) continuations.drain();
      else guard(() => continuations.drain());
      continuations.conclude();
    }
    return request !== undefined || result instanceof HostedPromise ? undefined : result;
  }

  #replyLater(request: Request, result: HostedPromise): void {
    const reject = (error: unknown): void => {
      this.#continuations.fail(error);
      this.#reply(request, { error });
    };
    result.then((value: unknown) => {
      try {
        this.#reply(request, { value });
      } catch (error) {
        reject(error);
      }
    }, reject);
  }

  #reply(request: Request, outcome: Outcome): void {
    const reply = replyTo(request, this.instance.node, outcome);
    if (reply !== undefined) this.#outbox?.push(reply);
  }

  /**
   * Undoes an activation, and rejects its request.
   *
   * @param isFatal True if the activation has run continuations, which cannot be undone.
   */
  #abort(handler: string, error: unknown, isFatal: boolean, request: Request | undefined): void {
    if (!this.#role.external) restoreBuiltIns();
    this.#outbox = undefined;
    this.#deadLetters = [];
    // Compiled code logs its writes to the error too, so the rollback could change it.
    const rejection =
      request && this.violation === undefined ? replyTo(request, this.instance.node, { error }) : undefined;
    this.#continuations.rollback();
    this.#membrane.rollback();
    this.#oneShots?.rollback();
    this.channels?.rollback();
    // The log is left alone, because it would record a replicated round as applied.
    if (this.violation !== undefined) return this.#stop(this.violation);
    this.#durability?.rollback();
    if (isFatal) return this.#crash(handler, error);
    if (rejection !== undefined) {
      const { activations } = this.counters;
      this.counters.sent++;
      this.channels?.commit(activations);
      if (this.#durability === undefined) this.#emit([rejection], activations);
      else this.#durability.release([rejection], activations);
    }
    if (!(error instanceof InputError)) this.#fail(handler, error, true, rejection !== undefined); // #reject has reported an InputError
  }

  #fail(handler: string, error: unknown, isRolledBack: boolean, isAnswered = false): void {
    this.counters.failures++;
    this.#options.onFailure({
      instance: this.instance,
      handler,
      error,
      isRolledBack,
      ...(isAnswered && { isAnswered }),
    });
  }

  #crash(handler: string, cause: unknown): void {
    const subject = `${printInstance(this.instance)} has stopped: ${handler} ran continuations`;
    const error = new Error(`${subject}, and can be neither committed nor rolled back. ${String(cause)}`, { cause });
    this.#hasCrashed = true;
    this.counters.failures++;
    if (this.#options.onCrash === undefined) throw error;
    this.#options.onCrash(error);
  }

  #createContinuations(): Continuations {
    const { inputs = machineInputs(), clock, observer } = this.#options;
    return new Continuations({
      scope: HOSTED_GLOBALS,
      inputs: new Inputs(inputs),
      clock,
      observer: this.#role.external ? undefined : observer,
      save: () => {
        const [sender, restoreOwnership] = [this.#sender, this.#ownership?.save()];
        return () => {
          this.#sender = sender;
          restoreOwnership?.();
        };
      },
      onContinue: () => this.#durability?.continued(),
      onStray: (error) => this.#fail("a continuation", error, false),
    });
  }

  /** Runs the constructor with its reactions. */
  #construct(create: () => object): object {
    const continuations = this.#continuations;
    const run = (): object => {
      const object = create();
      continuations.drain();
      return object;
    };
    continuations.enter("constructor");
    try {
      const object = this.#options.guard?.(run) ?? run();
      continuations.conclude();
      return object;
    } finally {
      continuations.leave();
    }
  }

  #stop(violation: OwnershipError): void {
    const { onViolation } = this.#options;
    this.counters.failures++;
    if (onViolation === undefined) throw violation;
    onViolation(violation);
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
    const forward = (message: Outgoing, channel: InternalChannel = "ordered"): void => {
      const stamped = this.channels?.stamp(message, { channel, above: undefined }, undefined);
      if (stamped !== undefined) this.#outbox?.push(stamped);
    };
    const run = (name: string, method: Method): unknown =>
      this.#activate({ name, message: name, decode: decodePayload, scope: undefined }, method, undefined, undefined);
    const onDecided = (): unknown => this.counters.rounds++;
    const readClock = (): number => this.#continuations.inputs.now();
    const setClock = (reading: number): void => this.#continuations.inputs.adopt(reading);
    const context = { instance, role: this.#role, incarnation, find, forward, run, onDecided, readClock, setClock };
    return createCoordination(context, component);
  }

  #openChannels(): HostChannels {
    const { instance, emit, channels } = this.#options;
    return new HostChannels({
      instance,
      role: this.#role,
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

  #openStorage(fields: readonly string[], own: readonly RuntimeState[]): Durability {
    const { storage } = this.#options;
    if (storage === undefined)
      throw new Error(`${printInstance(this.instance)} has durable state, and was given no storage.`);
    return new Durability(fields, storage(), this.#journals, this.#emit, own);
  }

  /** Selects a decoder. NaN is rejected except in forwards, which the node computed itself, and at external roles. */
  #decoderOf(handler: string, isForwarded: boolean, reads: readonly string[] | undefined): HostedHandler["decode"] {
    if (this.coordination?.passesOn === true && coordinationKind(handler) === undefined) return (payload) => payload;
    const decode = this.#role.external || isForwarded ? decodePayload : decodeMessage;
    const reading = this.#role.handlers.get(handler)?.shapes.reading;
    if (reads === undefined) return (payload) => decode(payload, reading);
    const passing = new DecodingSite(reads);
    return (payload) => decode(payload, (this.#mayHoldBytes = this.#passesBytes) ? passing : reading);
  }

  /** Executes the call of a method on a reference, and returns the promise of the reply if there is one. */
  #call(target: Target, handler: DeployedHandler, payload: unknown): HostedPromise | undefined {
    const { ask } = handler;
    const sent = this.#outbox?.length ?? 0;
    this.#send(target, handler, payload);
    if (ask === undefined || this.#role.isApplication === true) return undefined;
    // A request that was dropped counts as lost, and meets its deadline.
    const [id, reply] = beginRequest(this.#continuations, ask, target);
    const address = { component: this.#component, partition: this.instance.partition, id };
    const request = this.#outbox?.[sent];
    if (request !== undefined) this.#outbox?.splice(sent, 1, { ...request, ask: address });
    return reply;
  }

  /** Executes a send statement. The payload is encoded immediately, so later mutations do not reach the receiver. */
  #send(target: Target, handler: DeployedHandler, written: unknown, isNarrowed = false): void {
    if (this.#outbox === undefined) {
      throw new Error(`${target.role}.${handler.name} was sent outside a handler. Only handlers can send messages.`);
    }
    const { name, internal } = handler;
    // Encoding may throw, so it runs even if another partition sends.
    const encoded =
      this.#lastEncoding?.encode(written, handler.shapes, internal) ??
      encodePayload(written, handler.shapes.writing, internal);
    const isInspected = (handler.key ?? handler.above) !== undefined;
    const payload = isInspected && this.#mayHoldBytes && holdsUnread(written) ? this.#stopPassing(encoded) : written;
    const sending = this.coordination?.sendingOf(target.role, handler.message);
    if (sending?.leaves === false) return;
    const { input } = handler;
    const { name: role, external, isRelayed } = this.#role;
    const problem = external ? input?.read(role, encoded).problem : input?.findServerProblem(role, encoded);
    if (problem !== undefined) {
      if (!external || isRelayed === true || isNarrowed) this.#reject(target, handler.message, problem);
      else this.#send(target, handler, input?.narrow(decodePayload(encoded)), true);
      return;
    }
    if (handler.variant !== undefined && discriminantOf(payload, handler.variant) !== handler.variant.value) {
      return this.#reject(target, handler.message, `payload.${handler.variant.path.join(".")} names no variant`);
    }
    if (encoded.length > MAX_PAYLOAD_BYTES) {
      const reason = `it has ${String(encoded.length)} bytes, and the limit is ${String(MAX_PAYLOAD_BYTES)}`;
      if (internal) throw new RangeError(`${name} is not forwarded, because ${reason}.`); // a forward must not be lost
      this.#deadLetters.push({ instance: this.instance, to: target, handler: name, reason });
      return;
    }
    const from = internal ? this.#sender : this.instance.node;
    const partitions = target.instances[handler.component];
    const partition =
      partitions === undefined || partitions.length === 1
        ? 0
        : handler.key !== undefined
          ? partitionOf(handler.key(payload as never, from), partitions.length)
          : handler.rotates && sending?.fragment === undefined // The fragments of a message must meet.
            ? this.#rotate(partitions)
            : 0;
    const destination = partitions?.[partition];
    if (destination === undefined) {
      const reason = `there is no ${printLogical(target)}`;
      this.#deadLetters.push({ instance: this.instance, to: target, handler: name, reason });
      return;
    }
    const stamp = undefined;
    const fragment = sending?.fragment;
    const message: Outgoing = { destination, handler: name, from, payload: encoded, internal, stamp, fragment };
    const stamped = this.channels === undefined ? message : this.channels.stamp(message, handler, payload);
    if (stamped !== undefined) this.#outbox.push(stamped);
  }

  /** Decodes a payload whose route depends on it. Decoding such payloads on arrival is cheaper, so that resumes. */
  #stopPassing(encoded: Uint8Array): unknown {
    this.#passesBytes = false;
    return decodePayload(encoded);
  }

  /** Takes the next of a component's partitions. Senders begin at different ones. */
  #rotate(partitions: readonly DeployedInstance[]): number {
    const component = partitions[0]?.number ?? 0;
    const turn = (this.#turns.get(component) ?? this.instance.number) % partitions.length;
    this.#turns.set(component, turn + 1);
    return turn;
  }

  /**
   * Rejects a message of this instance. A message of a server is dropped instead of failing the activation, because a
   * rewrite may already have committed an earlier fragment of that activation.
   *
   * @throws InputError when this is an external role.
   */
  #reject(target: Target, handler: string, problem: string): void {
    const rejection = printRejection(printLogical(this.instance), target.role, handler, problem);
    this.reportRejection(rejection);
    if (this.#role.external) throw new InputError(rejection);
  }

  /** Counts and reports a message that its handler does not accept. */
  reportRejection(rejection: string): void {
    this.counters.rejected++;
    this.#options.onRejected?.(rejection);
  }

  #flushDeadLetters(): void {
    const lost = this.#deadLetters;
    this.#deadLetters = [];
    for (const letter of lost) this.#reportDeadLetter(letter);
  }

  #reportDeadLetter(letter: DeadLetter): void {
    this.counters.deadLetters++;
    this.#options.onDeadLetter(letter);
  }
}

/** A reference reads the discriminant of such a variant before the host sees the payload. */
function hasNestedVariant({ roles }: Deployment): boolean {
  return [...roles.values()].some(({ handlers }) =>
    [...handlers.values()].some(({ variant }) => variant?.path[1] !== undefined),
  );
}

function requireRole(deployment: Deployment, instance: DeployedInstance): DeployedRole {
  const role = deployment.roles.get(instance.role);
  if (role === undefined) throw new Error(`${printInstance(instance)}: the system has no role ${instance.role}.`);
  return role;
}
