/**
 * Replays the original on the messages of a run of the rewritten system, one activation at a time. If every activation
 * reads and sends the same as in that run, the replay is a witness that the original has the same history.
 *
 * The replay mirrors each fault as follows.
 *
 * **A lost message** is also lost in the original, which may omit any message. The rewritten system may also fail to
 * send a message, because a forward was lost or because the process that held the message crashed. The original then
 * sends it and the network loses it. Such an activation may therefore send less than the original, but never more. An
 * activation that left no effect never began: its own input was lost (visibleRun.ts).
 *
 * **A restart** happens in the original when the node's processes restart together. While only some components are
 * down, the node behaves like one that omits messages and then crashes. The inputs of the failed components are lost,
 * and their volatile state is never read again, because the whole node begins the next incarnation from durable state.
 * Forwards from older incarnations are rejected, so every activation belongs to one incarnation, and the restart
 * separates the incarnations.
 *
 * Both systems lose their volatile state, and their durable state must agree. The original keeps the prefix of its log
 * that holds the records of exactly those activations whose records survived (durableHistory.ts). An activation whose
 * record was lost stays in the replay, before the crash, because others may have read its volatile writes. None of its
 * messages may have been released (visibleRun.ts), and the original loses its durable writes too.
 *
 * The recovery handler is one activation with a fragment on each partition, and its reads are compared like any others.
 * Each partition sees only its own keys, so the sizes and orders of whole collections differ, but the fragments
 * together must send the same messages.
 *
 * **A stateful forward** is retransmitted until it is applied, so it is lost only in a crash that takes down both ends.
 * The interrupted activation may already have had visible effects upstream. The original runs it completely, as late in
 * its incarnation as the order allows (impliedOrder.ts). The crash then erases its downstream writes unobserved, and
 * the network loses its downstream messages. If a downstream activation should have observed those writes, the order
 * places the interrupted activation earlier, and the replay finds the difference.
 *
 * **A parked message** counts as delayed. If it is still parked at quiescence, the original consumes it last, and it
 * must have no effect. Otherwise its wake-up was lost.
 *
 * **A process that restarts alone** has no counterpart in the original. All of its state was durable, so it loses
 * exactly the writes that were not yet stable. The activations that wrote or read them are undone and released nothing,
 * so in the original their inputs were lost. Messages that were logged but not yet sent count as lost by the network.
 * Afterwards the process has the same state as the original. partialCrashes.ts covers `restart: "alone"`.
 */
import {
  type DeployedInstance,
  type DeployedNode,
  type Deployment,
  type LogicalAddress,
  resumptionOf,
  createMessage,
  unlistedInstance,
} from "../../../runtime/index.ts";
import {
  permute,
  changesOf,
  codeOf,
  SimulatedCluster,
  withoutHostCalls,
  withoutSinks,
  type Activation,
  type Restart,
  type ExternalStep,
  type LogicalMessage,
  type Command,
  type PendingTimer,
  type RecordedInput,
  type Step,
} from "../../simulator/index.ts";
import type { StoredByOriginal } from "../durability/durableAtQuiescence.ts";
import { StartHandlers } from "./startHandlers.ts";
import { isPerEntry } from "../replication.ts";

/** One step of a replay. */
export type ReplayAction =
  /** `inputs` replace those of the run. */
  | { readonly kind: "activation"; readonly activation: Activation; readonly inputs?: readonly RecordedInput[] }
  | { readonly kind: "external"; readonly step: ExternalStep }
  | { readonly kind: "restart"; readonly restart: Restart }
  /** Delivers a message that the rewritten system has parked in vain, or has not woken. */
  | { readonly kind: "parked"; readonly activation: Activation };

/** Observes the state of the original's nodes during a replay. */
export interface NodeWatch {
  /** Called before the first action. */
  begin(look: (instance: DeployedInstance) => object): void;
  /** Called after each action. `changed` is the node that may have changed, if any. */
  after(action: ReplayAction, changed: DeployedInstance | undefined): void;
}

export interface ReplayObserver {
  /** The system whose run is replayed. */
  readonly rewritten: Deployment;
  readonly watch: NodeWatch;
  /** Returns the payload to deliver in the original, which may differ for a sealed message. */
  payloadOf(message: LogicalMessage): Uint8Array;
  /** Receives the original's step for an activation. Returns false to stop the replay. */
  onActivation(activation: Activation, step: Step): boolean;
  /** Receives an external step. Returns false to stop the replay. */
  onExternal?(step: ExternalStep): boolean;
  /** Receives the original's step for a message that is still parked. Returns false to stop the replay. */
  onParked(activation: Activation, step: Step): boolean;
  /**
   * Returns how many log records survive a crash, or undefined to stop the replay.
   *
   * @param writers The activation that wrote each record, in order. Undefined for a record that a process starts with.
   */
  onCrash(restart: Restart, writers: readonly (Activation | undefined)[]): number | undefined;
  /** Called after the last action. */
  onEnd(final: QuiescentOriginal): void;
}

/** The state of the original's nodes after the last action. */
export interface QuiescentOriginal {
  readonly timersOf: (node: DeployedNode) => readonly PendingTimer[];
  readonly storedBy: (node: DeployedNode) => StoredByOriginal;
  readonly starts: StartHandlers;
}

export interface Replayed {
  readonly actions: readonly ReplayAction[];
  /** The original's step for each activation that the replay reached. */
  readonly steps: ReadonlyMap<Activation, Step>;
  /** True if the replay performed every action, so that a violation appears only at quiescence. */
  readonly ended: boolean;
}

/** Performs the actions in order on fresh nodes of the original, until the observer stops the replay. */
export function replayOriginal(
  original: Deployment,
  actions: readonly ReplayAction[],
  observer: ReplayObserver,
): Replayed {
  return withoutHostCalls(() => {
    const internal = original.instances.filter(({ role }) => original.roles.get(role)?.external !== true);
    const cluster = new SimulatedCluster<Activation>(original, internal, {
      waitsForSync: false,
      replays: observer.rewritten,
    });
    const initially = new Map(internal.map((instance) => [instance, cluster.durableFields(instance)]));
    const starts = new StartHandlers();
    for (const instance of internal) starts.begin(instance, cluster.hostOf(instance).startHandlers);
    observer.watch.begin((instance) => cluster.inspect(instance));
    const steps = new Map<Activation, Step>();
    const ended = actions.every((action) => perform(action, cluster, starts, original, observer, steps));
    if (!ended) return { actions, steps, ended };
    observer.onEnd({
      starts,
      timersOf: (node) => cluster.pendingTimers(instanceOf(original, node)),
      storedBy: (node) => {
        const instance = instanceOf(original, node);
        return { now: cluster.durableFields(instance), initially: initially.get(instance) ?? new Map() };
      },
    });
    return { actions, steps, ended };
  });
}

function perform(
  action: ReplayAction,
  cluster: SimulatedCluster<Activation>,
  starts: StartHandlers,
  original: Deployment,
  observer: ReplayObserver,
  steps: Map<Activation, Step>,
): boolean {
  const { watch } = observer;
  switch (action.kind) {
    case "activation":
    case "parked": {
      const { activation } = action;
      const instance = instanceOf(original, activation.node);
      const { cause, handler } = activation;
      if (cause.kind === "start" || cause.kind === "recover") starts.record(instance, handler);
      const inputs = "inputs" in action ? action.inputs : undefined;
      const command = withOwnTimer(orderOf(activation, observer), cluster.pendingTimers(instance));
      const activate = (): Step => repeatActivation(cluster, instance, command, activation, observer.rewritten, inputs);
      const whole = codeOf(original)?.cover(activate) ?? activate();
      const accesses = withoutSinks(whole.accesses, observer.rewritten, { role: instance.role }, handler);
      const step = { ...whole, accesses };
      steps.set(activation, step);
      const continues =
        action.kind === "parked" ? observer.onParked(activation, step) : observer.onActivation(activation, step);
      if (continues) watch.after(action, changesOf(whole.accesses).length > 0 ? instance : undefined);
      return continues;
    }
    case "external": {
      const continues = observer.onExternal?.(action.step) ?? true;
      if (continues) watch.after(action, undefined);
      return continues;
    }
    case "restart": {
      const instance = instanceOf(original, action.restart.node);
      const surviving = observer.onCrash(action.restart, cluster.storageOf(instance).owners);
      if (surviving === undefined) return false;
      cluster.crash(instance, surviving, action.restart.ended + 1);
      // A node that stores nothing starts afresh, but only the first of its copies lists the start handlers.
      const first = instanceOf(original, { role: instance.role, id: instance.id });
      starts.begin(instance, cluster.hostOf(cluster.storageOf(instance).length > 0 ? instance : first).startHandlers);
      watch.after(action, instance);
      return true;
    }
  }
}

/** Runs a command of the original with the clock readings, draws and key orders that an activation had in its run. */
export function repeatActivation<Owner>(
  cluster: SimulatedCluster<Activation | Owner>,
  instance: DeployedInstance,
  command: Command,
  activation: Activation,
  rewritten: Deployment,
  inputs = inputsOf(rewritten, activation),
): Step {
  permute(cluster.hostOf(instance), ordersOf(activation));
  const given = hasCuts(rewritten, instance.role) ? inputs : inputs.map(({ named: _, ...rest }) => rest);
  return cluster.perform(instance, command, activation, given);
}

/**
 * Lists what an activation has read from the clock and drawn. A sliced handler draws upstream, so the order is the
 * original's. Only the draws of a loop over entries are matched by their cells (entryInputs.ts).
 */
function inputsOf(rewritten: Deployment, activation: Activation): readonly RecordedInput[] {
  const all = [...activation.fragments, ...activation.undone]
    .sort((a, b) => a.at - b.at)
    .flatMap(({ inputs }) => inputs);
  return isPerEntry(rewritten, activation) ? all : all.map(({ after: _, ...rest }) => rest);
}

export function hasCuts({ table }: Deployment, role: string): boolean {
  return Object.values(table.roles[role]?.handlers ?? {}).some(({ cutFrom }) => cutFrom !== undefined);
}

/** A cut in a shared helper names its timers after one of the callers. Their keys identify them. */
function withOwnTimer(command: Command, pending: readonly PendingTimer[]): Command {
  if (command.kind !== "expire") return command;
  return { ...command, timer: pending.find((timer) => isSameCallback(timer, command.timer)) ?? command.timer };
}

export function isSameCallback(a: PendingTimer, b: PendingTimer): boolean {
  return a.key === b.key && [a, b].every(({ handler }) => resumptionOf(handler)?.kind === "timer");
}

/** Lists the keys that a round has found, by partition and then by insertion, where the plan allows any order. */
function ordersOf({ fragments }: Activation): ReadonlyMap<string, readonly unknown[]> {
  const united = new Map<string, readonly unknown[]>();
  const recorded = fragments.filter(({ orders }) => orders !== undefined);
  // The prepare of a replicated round may precede an earlier commit, and a repeated commit may follow later ones.
  const using = recorded.filter(({ accesses }) => accesses.length > 0);
  const first = using.filter((one) => using.find(({ instance }) => instance === one.instance) === one);
  for (const { orders } of first.sort((a, b) => a.instance.partition - b.instance.partition))
    for (const [field, keys] of orders ?? []) united.set(field, [...(united.get(field) ?? []), ...keys]);
  return united;
}

function orderOf({ cause, handler }: Activation, observer: ReplayObserver): Command {
  switch (cause.kind) {
    case "message":
      return deliveryOf(cause.message, observer.payloadOf(cause.message));
    case "timer":
      return cause.timer === undefined ? { kind: "fire", handler } : { kind: "expire", timer: cause.timer };
    case "start":
    case "recover":
      return { kind: "fire", handler };
  }
}

/** A node of the original has one instance, so every reply goes there. */
export function deliveryOf(
  { handler, from, to, ask }: Pick<LogicalMessage, "handler" | "from" | "ask"> & { readonly to: LogicalAddress },
  payload: Uint8Array,
): Command {
  const destination = unlistedInstance(to.role, to.id); // a host does not read it
  const address = ask && { ...ask, component: 0, partition: 0 };
  return { kind: "deliver", incoming: createMessage({ destination, handler, from, payload, ask: address }) };
}

/** Returns the only instance of a node of the original, or the copy that stands for one of its partitions. */
export function instanceOf({ instances }: Deployment, node: LogicalAddress): DeployedInstance {
  const { role, id } = node;
  const instance =
    instances.find((one) => one.node === node) ?? instances.find((one) => one.role === role && one.id === id);
  if (instance === undefined) throw new Error(`The original has no ${role} named ${id}.`);
  return instance;
}
