/** The deterministic simulator's event loop. */
import {
  coordinationKind,
  type DeployedInstance,
  type DeployedNode,
  type Deployment,
  type Message,
  printLogical,
  isChannelControl,
} from "../../runtime/index.ts";
import { Activations } from "./activations.ts";
import type { Scheduler } from "./schedulers/scheduler.ts";
import { pick } from "./schedulers/streams.ts";
import { Departures } from "./departures.ts";
import type { DriverFiring } from "./driverTimers.ts";
import { FaultInjector } from "./faults/faultInjector.ts";
import { FaultProfile } from "./faults/faultProfile.ts";
import { Forwards } from "./forwards.ts";
import { Ledger } from "./faults/ledger.ts";
import { Incarnations } from "./faults/incarnations.ts";
import { LongTurns } from "./longTurns.ts";
import { Moves, type Move } from "./moves.ts";
import { Network, type Arrival, type Packet } from "./network.ts";
import { OneShots } from "./host/oneShots.ts";
import { ExternalNodes } from "./externalNodes.ts";
import { RepeatedForwards } from "./repeatedForwards.ts";
import { Rounds } from "./rounds.ts";
import {
  type Activation,
  type Cause,
  type Fragment,
  type LogicalMessage,
  NO_FAULTS,
  type SimulatedRun,
  type Step,
} from "./trace/run.ts";
import { PASS_THROUGH, type Interceptor } from "./interceptor.ts";
import { withoutHostCalls } from "./host/hostCalls.ts";
import type { SimulationOptions, Watch } from "./options.ts";
import { SimulatedClient } from "./simulatedClient.ts";
import type { PendingTimer } from "./host/simulatedClock.ts";
import { SimulatedCluster, type Command, type Release } from "./simulatedCluster.ts";
import { withoutSinks } from "./trace/access.ts";
import { digestOf } from "./trace/digest.ts";
import { Wires } from "./wires.ts";

/** The activation and fragment that a step belongs to. Steps of external nodes have neither. */
interface Work {
  readonly activation: Activation | undefined;
  fragment: Fragment | undefined;
}

const EXTERNAL_WORK: Work = { activation: undefined, fragment: undefined };

/** Faults end after this many steps, because a scheduler that never repairs them could prevent termination. */
const FAULTY_STEPS = 5_000;
/** The clients of a long run stop after this many steps, because one operation of a replicated protocol takes dozens. */
const LONG_STEPS = 1_800;
/** Whether a run has long turns, and passes its batches through frames. The other runs are faster. */
const BATCHING = [false, false, true, false] as const;

/**
 * Runs a system in this process until it is quiescent, has taken `maxSteps` steps, or violates ownership.
 *
 * The scheduler resolves all nondeterminism: which message arrives next, when a timer fires, when a client issues an
 * operation, when a sync completes, and which faults occur. Hosts and routing are those of the real runtime, and
 * payloads pass through the real codec.
 *
 * @throws HostCallError if a handler performs I/O, or uses the clock, a timer or a random source in a module that no
 * loader has bound.
 * @throws Error if a class cannot be constructed.
 */
export function simulate(options: SimulationOptions): SimulatedRun {
  return withoutHostCalls(() => new Simulation(options).run());
}

class Simulation {
  readonly #deployment: Deployment;
  readonly #scheduler: Scheduler;
  readonly #maxSteps: number;
  readonly #watch: Watch | undefined;
  readonly #interceptor: Interceptor;
  readonly #cluster: SimulatedCluster<Work>;
  readonly #network: Network;
  readonly #incarnations: Incarnations;
  readonly #ledger = new Ledger();
  readonly #forwards: Forwards;
  /** Undefined if faults are disabled. */
  readonly #injector: FaultInjector | undefined;
  /** Undefined if each activation is a turn of its own. */
  readonly #longTurns: LongTurns | undefined;
  readonly #external: ExternalNodes;
  readonly #moves: Moves;
  readonly #oneShots: OneShots;
  readonly #activations: Activations;
  readonly #departures: Departures;
  readonly #rounds: Rounds;
  readonly #repeated: RepeatedForwards;
  readonly #problems: string[] = [];
  /** The step in which each message arrived that could not be handled at once. */
  readonly #arrivals = new Map<Message, number>();
  #now = 0;

  constructor(options: SimulationOptions) {
    const { deployment, operations, scheduler, maxSteps, faults, watch } = options;
    this.#deployment = deployment;
    this.#scheduler = scheduler;
    this.#maxSteps = maxSteps ?? 100_000;
    this.#watch = watch;
    const hooks = options.interceptor?.({
      deployment,
      scheduler,
      incarnationOf: (node) => this.#incarnations.incarnationOf(node),
      transmit: (packet) => this.#network.send(packet),
      derive: (message, changes) => this.#forwards.derive(message, changes),
    });
    const interceptor = { ...PASS_THROUGH, ...hooks };
    this.#interceptor = interceptor;
    const choose = (n: number): number => (n > 1 ? scheduler.choose(n, "workload") : 0);
    this.#oneShots = new OneShots(choose);
    const onProblem = (problem: string): void => void this.#problems.push(problem);
    const draw = (n: number): number => scheduler.choose(n, "batches");
    const isBatching = pick(draw, BATCHING);
    const wires = isBatching ? new Wires(deployment, draw, onProblem) : undefined;
    this.#cluster = new SimulatedCluster(deployment, deployment.instances, { interceptor, choose, wires });
    this.#network = new Network(
      deployment,
      (arrival, next) => interceptor.transmit(arrival, next),
      options.hasOrderedLinks,
    );
    this.#longTurns = isBatching ? new LongTurns(deployment, this.#network, draw) : undefined;
    this.#incarnations = new Incarnations(deployment, this.#cluster);
    this.#forwards = new Forwards(deployment, scheduler, this.#incarnations);
    const profile = faults === undefined || faults === false ? undefined : new FaultProfile(scheduler, faults);
    const clients = deployment.instances
      .filter(({ role }) => deployment.roles.get(role)?.external === true)
      .map((instance) => {
        if (deployment.roles.get(instance.role)?.issuesOperations !== true) return new SimulatedClient(instance, 0, 0);
        const window = 1 + scheduler.choose(2, "workload");
        return new SimulatedClient(instance, operations, profile?.hasOpenLoopClients === true ? operations : window);
      });
    this.#rounds = new Rounds(deployment, this.#cluster);
    this.#repeated = new RepeatedForwards(this.#cluster);
    this.#activations = new Activations(deployment, this.#incarnations);
    const shared = {
      deployment,
      interceptor,
      cluster: this.#cluster,
      network: this.#network,
      incarnations: this.#incarnations,
      forwards: this.#forwards,
    };
    this.#departures = new Departures({ ...shared, activations: this.#activations, onProblem });
    const onRestart = (node: DeployedNode): void => {
      this.#forwards.noteRestart(node);
      this.#rounds.noteRestart(node);
      this.#repeated.noteRestart(node);
    };
    this.#injector = profile && new FaultInjector({ ...shared, faults: profile, ledger: this.#ledger, onRestart });
    this.#external = new ExternalNodes({
      clients,
      perform: (instance, handler, command) => this.#perform(instance, handler, command, EXTERNAL_WORK),
      send: (sent, origin) => this.#departures.send(sent, origin, undefined, this.#now),
      choose,
      now: () => this.#now,
      onProblem,
    });
    this.#moves = new Moves({
      ...shared,
      scheduler,
      clients,
      oneShots: this.#oneShots,
      injector: this.#injector,
    });
  }

  run(): SimulatedRun {
    for (; this.#now < this.#maxSteps && this.#cluster.violation === undefined; this.#now++) {
      this.#watch?.(this.#now, this.#deployment, (instance) => this.#cluster.inspect(instance));
      if (this.#now === LONG_STEPS && this.#deployment.system.generated?.style === "long") this.#external.retire();
      const move = this.#longTurns?.next ?? this.#injectAndChoose();
      if (move === undefined) return this.#summary(true);
      this.#applyMove(move);
    }
    return this.#summary(false);
  }

  #injectAndChoose(): Move | DriverFiring | undefined {
    if (this.#now >= FAULTY_STEPS) this.#injector?.end(this.#now);
    this.#injector?.inject(this.#now);
    return this.#moves.choose();
  }

  #summary(isQuiescent: boolean): SimulatedRun {
    if (isQuiescent) this.#ledger.finish();
    const { once, ordered, acknowledged } = this.#forwards.counts;
    const run: Omit<SimulatedRun, "hash"> = {
      deployment: this.#deployment,
      hasOrderedLinks: this.#network.hasOrderedLinks,
      isQuiescent,
      steps: this.#now,
      activations: this.#activations.settle(),
      parked: this.#parked(),
      stopped: this.#deployment.instances.filter((instance) => this.#cluster.isStopped(instance)),
      external: this.#external.history,
      firedAtDrivers: this.#external.fired,
      restarts: this.#injector?.restarts ?? [],
      shards: this.#incarnations.shards,
      operations: this.#external.operations,
      faults: this.#injector?.counts ?? NO_FAULTS,
      forwards: once + ordered + acknowledged,
      channels: { ...this.#forwards.counts, ...this.#cluster.channelCounters },
      coordination: this.#rounds.counts,
      pendingTimers: this.#gather((instance) => this.#cluster.pendingTimers(instance)),
      durable: this.#gather((instance) => {
        const fields = this.#cluster.durableFields(instance);
        return fields.size > 0 ? [{ instance, fields }] : [];
      }),
      problems: [...this.#cluster.crashes, ...this.#problems],
      violation: this.#cluster.violation,
      rejections: this.#cluster.rejections,
      deferred: this.#cluster.deferred,
    };
    return { ...run, hash: digestOf(run) };
  }

  /** Groups the items of all instances by node, and omits nodes that have none. */
  #gather<T>(itemsOf: (instance: DeployedInstance) => readonly T[]): ReadonlyMap<DeployedNode, readonly T[]> {
    const gathered = new Map<DeployedNode, readonly T[]>();
    for (const instance of this.#deployment.instances) {
      const found = itemsOf(instance);
      const node = this.#incarnations.shards.get(instance) ?? instance.node;
      if (found.length > 0) gathered.set(node, [...(gathered.get(node) ?? []), ...found]);
    }
    return gathered;
  }

  /** Returns the messages that are still parked or deferred, as activations without fragments. */
  #parked(): readonly Activation[] {
    return this.#deployment.instances.flatMap((instance) => {
      const { parked = [], stopped = [] } = this.#cluster.hostOf(instance).channels ?? {};
      return [...parked, ...stopped].flatMap((incoming) => {
        const message = this.#messageOf(incoming);
        if (message === undefined) return [];
        return [this.#activations.create(message.id, instance, incoming.handler, { kind: "message", message })];
      });
    });
  }

  #applyMove(move: Move | DriverFiring): void {
    switch (move.kind) {
      case "arrival":
        return this.#arriveInTurn(move);
      case "resend":
        return this.#resend();
      case "heal":
        this.#injector?.heal(this.#now);
        return;
      case "operation":
        this.#ensureStarted(move.client.instance);
        return this.#external.issue(move.client);
      case "driverTimer":
        return this.#external.fire(move.client, move.handler, move.command);
      case "sync":
        return this.#sync(move.instance);
      case "timer":
        move.timer.fired++;
        this.#ensureStarted(move.timer.instance);
        return this.#fire(move.timer.instance, move.timer.handler, { kind: "timer", atQuiescence: move.atQuiescence });
      case "oneShot":
        return this.#expire(move.instance, move.timer, move.atQuiescence);
      case "start":
        return this.#ensureStarted(move.instance);
    }
  }

  #arriveInTurn(arrival: Arrival): void {
    const longTurns = this.#longTurns;
    const { destination } = arrival.packet;
    const mayBeLong = longTurns?.appliesTo(destination) === true && this.#incarnations.isUp(destination);
    if (mayBeLong) this.#cluster.beginTurn(destination);
    this.#interceptor.arrive(this.#network.take(arrival), (packet) => this.#arrive({ ...arrival, packet }));
    if (!mayBeLong || longTurns.continuesAt(destination)) return;
    this.#releaseAll(destination, this.#cluster.endTurn(destination));
    this.#sendReports(destination);
  }

  #arrive(arrival: Arrival): void {
    const { packet } = arrival;
    const { content, destination } = packet;
    if (this.#injector?.losesMessage(packet, this.#isStale(packet)) === true) {
      this.#interceptor.lose(packet, () => this.#forwards.noteLost(arrival) && this.#network.interrupt(arrival));
      return;
    }
    // Also before a report: a watermark must follow the forwards of the recovery handlers.
    this.#ensureStarted(destination);
    const message = content.outgoing;
    const accepted = this.#interceptor.accept(packet, message, () => this.#offer(destination, message));
    for (const incoming of accepted) this.#handle(destination, incoming);
    this.#sendReports(destination);
  }

  /** Passes a message through the channels of its destination, and returns the messages to handle now. */
  #offer(destination: DeployedInstance, message: Message): readonly Message[] {
    const wasStopped = this.#cluster.isStopped(destination);
    try {
      const { accepted, releases } = this.#cluster.offer(destination, message);
      this.#releaseAll(destination, releases);
      if (accepted !== undefined) return [accepted];
    } catch (error) {
      if (!isChannelControl(message.handler)) throw error;
      // A sender that restarts alone under a forced plan has forgotten the forward. A real process would stop here.
      this.#problems.push(`${destination.id} failed on an acknowledgement: ${String(error)}`);
    }
    if (isChannelControl(message.handler)) return [];
    this.#arrivals.set(message, this.#now);
    if (message.stream !== undefined) this.#forwards.noteStalled(message);
    else if (wasStopped) this.#rounds.counts.stopped++;
    return [];
  }

  #sendReports(origin: DeployedInstance): void {
    for (const outgoing of this.#cluster.takeReports(origin))
      this.#departures.transmit(outgoing, origin, { kind: "report", outgoing });
  }

  /**
   * Tests whether a packet is internal to a node and was sent by an earlier incarnation, so that it must be refused.
   */
  #isStale({ content, origin, incarnation }: Packet): boolean {
    const isInternal = content.kind === "forward" || content.kind === "report";
    return isInternal && incarnation !== this.#incarnations.incarnationOf(origin.node);
  }

  /** Handles `incoming`, then the parked messages that it unblocks. */
  #handle(instance: DeployedInstance, incoming: Message): void {
    const content = this.#forwards.contentOf(incoming);
    const message = this.#messageOf(incoming);
    if (content.kind === "fragment") this.#rounds.counts.merged++;
    const client = this.#external.clientAt(instance);
    if (content.kind === "report") this.#cluster.hostOf(instance).deliver(incoming);
    else if (client !== undefined && message !== undefined) this.#external.receive(client, incoming, message);
    else if (content.kind === "forward") this.#deliver(content.activation, instance, incoming);
    else if (message !== undefined) this.#receive(instance, incoming, message);
    this.#ensureStarted(instance); // The instance may have been stopped until now.
    this.#handleWoken(instance);
  }

  #handleWoken(instance: DeployedInstance): void {
    const { channels, counters } = this.#cluster.hostOf(instance);
    const { parkedInVain } = counters;
    const woken = channels?.takeWoken() ?? [];
    const isInVain = counters.parkedInVain > parkedInVain;
    for (const incoming of woken) {
      const message = isInVain ? this.#messageOf(incoming) : undefined;
      const arrivals = (incoming.fragmentsOf ?? [incoming]).map((one) => this.#arrivals.get(one) ?? 0);
      if (message !== undefined) message.parkedInVainAt = Math.max(...arrivals);
      this.#handle(instance, incoming);
    }
  }

  /**
   * Begins the activation of a message, unless it has only reached a front. That counts as a part of the network, so the
   * replay finds a front that changes, repeats or reorders a message, or that supplies a wrong result.
   */
  #receive(instance: DeployedInstance, incoming: Message, message: LogicalMessage): void {
    const route = this.#deployment.roles.get(instance.role)?.handlers.get(incoming.handler);
    if (route?.onward === undefined) {
      const handler = route?.carries ?? incoming.handler;
      const activation = this.#begin(message.id, instance, handler, { kind: "message", message });
      return this.#deliver(activation, instance, incoming, handler);
    }
    const { sent } = this.#perform(instance, incoming.handler, { kind: "deliver", incoming }, EXTERNAL_WORK);
    if (sent.length !== 1) this.#problems.push(`The front of ${instance.id} did not forward ${incoming.handler} once.`);
    message.via = instance;
    for (const outgoing of sent) this.#departures.transmit(outgoing, instance, { kind: "message", outgoing, message });
  }

  #deliver(activation: Activation, instance: DeployedInstance, incoming: Message, handler = incoming.handler): void {
    this.#runFragment(activation, instance, handler, { kind: "deliver", incoming });
    this.#forwards.noteHandled(incoming);
  }

  /** Returns the logical message behind `incoming`, or undefined for a forward. */
  #messageOf(incoming: Message): LogicalMessage | undefined {
    const content = this.#forwards.contentOf(incoming);
    if (content.kind === "message") return content.message;
    if (content.kind !== "fragment") return undefined;
    const { message } = content.send;
    if (message === undefined)
      this.#problems.push(`${content.outgoing.handler} was merged before all of its fragments were sent.`);
    else message.payload = incoming.payload;
    return message;
  }

  #resend(): void {
    const { resendable } = this.#forwards;
    const chosen = resendable[this.#scheduler.choose(resendable.length, "network")];
    if (chosen !== undefined) this.#forwards.resend(chosen);
  }

  #fire(instance: DeployedInstance, handler: string, cause: Cause): void {
    const activation = this.#begin(this.#activations.nextId(), instance, handler, cause);
    this.#runFragment(activation, instance, handler, { kind: "fire", handler });
  }

  #expire(instance: DeployedInstance, timer: PendingTimer, atQuiescence: boolean): void {
    this.#ensureStarted(instance);
    if (!this.#cluster.pendingTimers(instance).includes(timer)) return; // A start handler cleared it.
    this.#oneShots.countFiring(instance, timer, atQuiescence);
    const client = this.#external.clientAt(instance);
    if (client !== undefined) return this.#external.fire(client, timer.handler, { kind: "expire", timer });
    const activation = this.#begin(this.#activations.nextId(), instance, timer.handler, {
      kind: "timer",
      atQuiescence,
      timer,
    });
    this.#runFragment(activation, instance, timer.handler, { kind: "expire", timer });
  }

  /**
   * Repeats a coordinator's decided rounds and runs the start handlers. Both must precede any other work of a process.
   */
  #ensureStarted(instance: DeployedInstance): void {
    if (this.#cluster.isStopped(instance)) return;
    const handlers = this.#incarnations.takeStartHandlers(instance);
    if (handlers.length === 0) return;
    const client = this.#external.clientAt(instance);
    if (client !== undefined) {
      for (const handler of handlers) this.#external.fire(client, handler, { kind: "fire", handler });
      return;
    }
    for (const round of [...(this.#cluster.hostOf(instance).coordination?.repeats ?? [])]) {
      const activation = this.#rounds.repeated(instance, round);
      this.#runFragment(activation, instance, activation.handler, { kind: "repeat", round });
    }
    for (const handler of handlers) {
      this.#runFragment(this.#startActivation(instance, handler), instance, handler, { kind: "fire", handler });
    }
  }

  /**
   * Returns the activation of a start handler. A coordinator's own start handler is not an activation of the protocol.
   */
  #startActivation(instance: DeployedInstance, handler: string): Activation {
    if (coordinationKind(handler) !== undefined)
      return this.#activations.create(this.#activations.nextId(), instance, handler, { kind: "start" });
    return this.#activations.ofStart(instance, handler);
  }

  #begin(id: number, instance: DeployedInstance, handler: string, cause: Cause): Activation {
    this.#rounds.noteBegun(instance);
    return this.#activations.begin(id, instance, handler, cause);
  }

  #runFragment(activation: Activation, instance: DeployedInstance, handler: string, command: Command): void {
    this.#runStep(activation, instance, handler, command);
    // One vote may let the loans of several activations run.
    for (let due = this.#rounds.due(instance); due !== undefined; due = this.#rounds.due(instance))
      this.#runStep(due, instance, due.handler, { kind: "advance", handler: due.handler });
    for (let due = this.#repeated.take(instance); due !== undefined; due = this.#repeated.take(instance))
      this.#runStep(due.activation, instance, due.handler, { kind: "advance", handler: due.handler });
  }

  #runStep(activation: Activation, instance: DeployedInstance, handler: string, command: Command): void {
    const progress = this.#rounds.progressOf(instance);
    const work: Work = { activation, fragment: undefined };
    const step = this.#perform(instance, handler, command, work);
    const fragment: Fragment = {
      instance,
      incarnation: this.#incarnations.incarnationOf(instance.node),
      handler,
      at: this.#now,
      accesses: withoutSinks(step.accesses, this.#deployment, instance, activation.handler),
      sent: [],
      inputs: step.inputs,
      failure: step.failure,
      outcome: step.outcome,
      round: step.outcome === "decided" ? progress.decided + 1 : undefined,
      orders: step.orders,
      wasPredicted: step.wasPredicted,
      durability: this.#ledger.open(step),
    };
    if (coordinationKind(handler) === "escalate") this.#rounds.noteBegun(instance);
    this.#oneShots.noteStep(activation, step);
    work.fragment = fragment;
    activation.fragments.push(fragment);
    this.#repeated.noteStep(activation, fragment, step);
    this.#rounds.noteFragment(instance, activation, progress);
    this.#release(work, instance, step.sent);
    this.#sendReports(instance);
    this.#ledger.watch(fragment, this.#cluster.storageOf(instance).stable, this.#now);
  }

  #sync(instance: DeployedInstance): void {
    const points = this.#cluster.storageOf(instance).syncPoints;
    const point = points[this.#scheduler.choose(points.length, "schedule")];
    if (point === undefined) return;
    const releases = this.#cluster.sync(instance, point);
    this.#ledger.settle(instance, this.#cluster.storageOf(instance).stable, this.#now);
    this.#releaseAll(instance, releases);
    this.#sendReports(instance);
  }

  /** Sends the messages that earlier fragments had to hold. */
  #releaseAll(instance: DeployedInstance, releases: readonly Release<Work>[]): void {
    for (const { owner, sent } of releases) {
      if (owner.fragment !== undefined) owner.fragment.durability.held -= sent.length;
      this.#release(owner, instance, sent);
    }
  }

  #release({ activation, fragment }: Work, instance: DeployedInstance, sent: readonly Message[]): void {
    if (sent.length === 0 || fragment === undefined) return;
    fragment.durability.hasSent = true;
    this.#injector?.noteSent(instance, `${instance.role}.${fragment.handler}`);
    fragment.sent.push(...this.#departures.send(sent, instance, activation, this.#now));
  }

  #perform(instance: DeployedInstance, handler: string, command: Command, work: Work): Step {
    const step = this.#cluster.perform(instance, command, work);
    for (const { to, reason } of step.deadLetters) {
      // A message to an unknown id is lost in the original system too.
      if (to === instance.node) this.#problems.push(`No instance handled ${printLogical(to)}.${handler}: ${reason}.`);
    }
    return step;
  }
}
