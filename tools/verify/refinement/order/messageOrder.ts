/** The causal, external and channel orders, and the edges for starts, restarts and quiescence. */
import { triggersOf } from "../../../../runtime/index.ts";
import type { Activation, Fragment, LogicalMessage, SimulatedRun } from "../../../simulator/index.ts";
import type { ActivationGraph } from "./activationGraph.ts";

/** Returns the activations that count as senders of a message. */
export type SendersOf = (message: LogicalMessage) => Iterable<Activation>;

/** Orders each activation before the consumers of its messages. */
export function addCausalOrder(graph: ActivationGraph, { activations }: SimulatedRun, sendersOf: SendersOf): void {
  for (const { activation, message } of consumptions(activations)) {
    for (const sender of sendersOf(message)) graph.order(sender, activation, { kind: "cause", message });
  }
}

/**
 * Orders an activation whose output an external node received before the consumers of all later external sends, because
 * external nodes may communicate with each other. The external steps form a chain, which keeps the number of edges
 * linear.
 */
export function addExternalOrder(
  graph: ActivationGraph,
  { activations, external }: SimulatedRun,
  sendersOf: SendersOf,
): void {
  const consumers = new Map(consumptions(activations).map(({ activation, message }) => [message, activation]));
  external.forEach(({ event, message }, index) => {
    const vertex = graph.numberOfExternal(index);
    if (index > 0) graph.add(vertex - 1, vertex, { kind: "time" });
    if (event.kind === "received") {
      for (const sender of sendersOf(message)) graph.add(graph.numberOf(sender), vertex, { kind: "output", message });
    }
    const consumer = event.kind === "sent" ? consumers.get(message) : undefined;
    if (consumer !== undefined) graph.add(vertex, graph.numberOf(consumer), { kind: "input", message });
  });
}

/**
 * Orders the messages from one sender to the `@Fifo` handlers of one node. If a single instance sent them all, they
 * must be consumed in its sending order. If several instances sent them, no sending order exists, so the senders must
 * follow the order of consumption. An activation whose two messages were consumed in reverse then gets an edge to
 * itself.
 */
export function addChannelOrder(graph: ActivationGraph, run: SimulatedRun): void {
  for (const consumed of fifoChannels(run)) {
    const origin = consumed[0]?.message.origin;
    const inOrder = consumed.every(({ message }) => message.origin === origin)
      ? [...consumed].sort((a, b) => a.message.id - b.message.id)
      : consumed;
    inOrder.slice(1).forEach((second, index) => {
      const first = inOrder[index];
      if (first !== undefined) addChannelEdges(graph, first, second);
    });
  }
}

function addChannelEdges(graph: ActivationGraph, first: Consumption, second: Consumption): void {
  const reason = { kind: "channel", first: first.message, second: second.message } as const;
  graph.order(first.activation, second.activation, reason);
  const [earlier, later] = [first.message.sender, second.message.sender];
  if (earlier === undefined || later === undefined) return;
  const isReversed = earlier === later && first.message.id > second.message.id;
  if (earlier !== later || isReversed) graph.add(graph.numberOf(earlier), graph.numberOf(later), reason);
}

/** Returns, for each sender and receiver, the messages that `@Fifo` handlers consumed, in order. */
function fifoChannels(run: SimulatedRun): Iterable<readonly Consumption[]> {
  const ordered = consumptions(run.activations).filter(({ message }) => isFifo(run, message.to.role, message.handler));
  return Map.groupBy(ordered, ({ message: { from, to } }) => `${String(from.number)} ${String(to.number)}`).values();
}

/** Orders start and recovery handlers before all other activations of their incarnation. */
export function addStartOrder(graph: ActivationGraph, { activations }: SimulatedRun): void {
  for (const start of activations.filter(isStart)) {
    for (const other of activations) {
      if (!isStart(other) && isSameIncarnation(other, start)) graph.order(start, other, { kind: "start" });
    }
  }
}

/** Orders each restart after the incarnation that it ends and before the next. */
export function addRestartOrder(graph: ActivationGraph, { activations, restarts }: SimulatedRun): void {
  restarts.forEach(({ node, ended }, index) => {
    const restart = graph.numberOfRestart(index);
    for (const activation of activations) {
      if (activation.node !== node) continue;
      const number = graph.numberOf(activation);
      if (activation.incarnation === ended) graph.add(number, restart, { kind: "restart" });
      if (activation.incarnation === ended + 1) graph.add(restart, number, { kind: "restart" });
    }
    const next = restarts.findIndex((other) => other.node === node && other.ended === ended + 1);
    if (next >= 0) graph.add(restart, graph.numberOfRestart(next), { kind: "restart" });
    addSurvivors(
      graph,
      activations.filter((activation) => activation.node === node && activation.incarnation === ended),
    );
  });
}

/**
 * Orders activations whose log records survived a crash before those whose records were lost. The original has one log,
 * of which a crash preserves a prefix, whereas components lose the tails of their logs independently.
 */
function addSurvivors(graph: ActivationGraph, activations: readonly Activation[]): void {
  const writers = activations.filter(({ fragments }) => fragments.some(loggedState));
  const isLost = ({ fragments }: Activation): boolean =>
    fragments.some((fragment) => loggedState(fragment) && fragment.durability.lost);
  const lost = writers.filter(isLost);
  if (lost.length === 0) return;
  for (const survivor of writers) {
    if (isLost(survivor)) continue;
    for (const loser of lost) graph.order(survivor, loser, { kind: "survived" });
  }
}

/** Tests whether a fragment logged protocol state, as opposed to the runtime's own records. */
function loggedState({ accesses, durability: { wroteRecord, logsForwards, appended } }: Fragment): boolean {
  const hasChangedState = appended.length > 0 || accesses.some(({ kind }) => kind !== "read");
  return logsForwards || (wroteRecord && hasChangedState);
}

function isStart({ cause }: Activation): boolean {
  return cause.kind === "start" || cause.kind === "recover";
}

function isSameIncarnation(a: Activation, b: Activation): boolean {
  return a.node === b.node && a.incarnation === b.incarnation;
}

/**
 * Orders a timer that fired at quiescence after all earlier activations of its incarnation, because nothing was in
 * flight for it to miss. Without these edges, a rewrite that never replies would pass: its timers could always be
 * explained as having fired early.
 */
export function addQuiescenceOrder(graph: ActivationGraph, { activations }: SimulatedRun): void {
  activations.forEach((timer, index) => {
    if (timer.cause.kind !== "timer" || !timer.cause.atQuiescence) return;
    for (const earlier of activations.slice(0, index)) {
      if (isSameIncarnation(earlier, timer)) graph.order(earlier, timer, { kind: "quiescence" });
    }
  });
}

interface Consumption {
  readonly activation: Activation;
  readonly message: LogicalMessage;
}

function consumptions(activations: readonly Activation[]): Consumption[] {
  return activations.flatMap((activation) =>
    activation.cause.kind === "message" ? [{ activation, message: activation.cause.message }] : [],
  );
}

export function isFifo({ deployment }: SimulatedRun, role: string, handler: string): boolean {
  const deployed = deployment.roles.get(role);
  const trigger = deployed && triggersOf(deployed.roleClass).get(handler);
  return trigger?.kind === "message" && trigger.fifo;
}
