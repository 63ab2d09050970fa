/**
 * Runs the original on the messages that the clients sent, and finds the first event of their history that it does not
 * produce. Unlike the replays of `refinement`, this one continues after a difference inside a node: the original's
 * nodes consume each other's messages, whatever they contain. The rewritten run only suggests an order.
 *
 * Every step is enabled in the original, so what this replay sends is what some run of the original sends.
 */
import {
  decodePayload,
  type DeployedInstance,
  type DeployedNode,
  type Deployment,
  type LogicalAddress,
  printInOrder,
  resumptionOf,
} from "../../../../runtime/index.ts";
import {
  type Activation,
  type Command,
  type ExternalStep,
  isRunaway,
  type LogicalMessage,
  nameOfTimer,
  type Restart,
  SimulatedCluster,
  type SimulatedRun,
  withoutHostCalls,
} from "../../../simulator/index.ts";
import { consumedBy } from "../../refinement/order/linkOrder.ts";
import { isFifo } from "../../refinement/order/messageOrder.ts";
import { deliveryOf, instanceOf, isSameCallback, repeatActivation } from "../../refinement/replayOriginal.ts";
import { asSent } from "../../refinement/sealedMessages.ts";
import { mayHaveLostSends } from "../../refinement/visibleRun.ts";

/** Of the enabled events, the one with the lowest rank happens next. */
export type Ranking = (event: Activation | Restart) => number;

/** A message of the original. */
export interface OriginalMessage extends Pick<LogicalMessage, "from" | "handler" | "payload" | "ask"> {
  readonly to: LogicalAddress;
  /** The activation of the rewritten run that corresponds to its sender, if there is one. */
  readonly sender: Activation | undefined;
}

export type HistoryDifference =
  /** The original does not send this message at this point. It may send another one instead. */
  | { readonly kind: "unexpected"; readonly received: ExternalStep; readonly instead: OriginalMessage | undefined }
  /** The original sends it, but behind `earlier` on a FIFO channel. */
  | { readonly kind: "reordered"; readonly received: ExternalStep; readonly earlier: OriginalMessage }
  /** The original produces the whole history, and sends this message too. */
  | { readonly kind: "missing"; readonly expected: OriginalMessage };

export interface ReplayedHistory {
  /** The number of external steps that the original has reproduced. */
  readonly matched: number;
  readonly difference: HistoryDifference | undefined;
}

/** Returns undefined if the original does not become quiescent in this order. */
export function replayHistory(run: SimulatedRun, original: Deployment, rank: Ranking): ReplayedHistory | undefined {
  return withoutHostCalls(() => new HistoryReplay(run, original, rank).replay());
}

/** The original may take this many steps for each activation of the rewritten run, and this many more. */
const [STEP_FACTOR, EXTRA_STEPS] = [2, 100];

interface InFlight extends OriginalMessage {
  /** The activation of the rewritten run that consumed the corresponding message. */
  readonly consumer: Activation | undefined;
}

interface Move {
  readonly rank: number;
  readonly make: () => void;
}

class HistoryReplay {
  readonly #run: SimulatedRun;
  readonly #original: Deployment;
  readonly #rank: Ranking;
  readonly #cluster: SimulatedCluster<Activation | "unmatched">;
  readonly #mayLoseMessages: boolean;
  /** The activations of the rewritten run that have no counterpart yet. */
  readonly #unmatched: Set<Activation>;
  readonly #incarnations = new Map<DeployedInstance, number>();
  /** Maps the id of a request that a client received to its id in the original. */
  readonly #requests = new Map<string, string>();
  /** In sending order. */
  readonly #network = new Set<InFlight>();
  #matched = 0;
  #ranAway = false;

  constructor(run: SimulatedRun, original: Deployment, rank: Ranking) {
    this.#run = run;
    this.#original = original;
    this.#rank = rank;
    this.#mayLoseMessages = run.faults.crashes + run.faults.losses > 0;
    this.#unmatched = new Set([...run.activations, ...run.parked]);
    const internal = original.instances.filter((instance) => !this.#isExternal(instance));
    this.#cluster = new SimulatedCluster(original, internal, { waitsForSync: false, replays: run.deployment });
    for (const instance of internal) this.#start(instance, 0);
  }

  replay(): ReplayedHistory | undefined {
    const limit = STEP_FACTOR * this.#run.activations.length + EXTRA_STEPS;
    for (let steps = 0; steps < limit && !this.#ranAway; steps++) {
      // An early external step disables nothing, because the network may delay its message.
      while (this.#takeExternalStep(isSameRequest)) this.#matched++;
      const [next] = this.#enabledMoves().sort((a, b) => a.rank - b.rank);
      if (next !== undefined) next.make();
      else if (this.#takeExternalStep(isSameMessage)) this.#matched++;
      else return { matched: this.#matched, difference: this.#difference() };
    }
    return undefined;
  }

  #takeExternalStep(isSame: Relation): boolean {
    const step = this.#run.external[this.#matched];
    if (step === undefined) return false;
    const { ask } = step.message;
    if (step.event.kind === "sent") {
      const renamed = ask && isReply(step.message) ? { ...ask, id: this.#requests.get(ask.id) ?? ask.id } : ask;
      this.#send({ ...step.message, ask: renamed }, this.#consumerOf(step.message));
      return true;
    }
    const arrivable = [...this.#network].filter((message) => this.#overtakenBy(message) === undefined);
    const same = arrivable.find((message) => isSame(message, step.message));
    if (same === undefined) return false;
    if (ask && same.ask) this.#requests.set(ask.id, same.ask.id);
    return this.#network.delete(same);
  }

  #enabledMoves(): Move[] {
    const deliveries = [...this.#network]
      .filter((message) => !this.#isExternal(message.to) && this.#overtakenBy(message) === undefined)
      .map((message): Move => {
        const make = (): void => {
          this.#network.delete(message);
          this.#perform(message.to, deliveryOf(message, message.payload), message.consumer);
        };
        return { rank: message.consumer === undefined ? Number.MAX_VALUE : this.#rank(message.consumer), make };
      });
    const timers = [...this.#unmatched].flatMap((activation): Move[] => {
      const command = this.#firingOf(activation, deliveries.length === 0);
      if (command === undefined) return [];
      return [{ rank: this.#rank(activation), make: () => this.#perform(activation.node, command, activation) }];
    });
    const restarts = this.#run.restarts
      .filter(({ node, ended, at }) => this.#isDue(node, ended, at))
      .map((restart): Move => ({ rank: this.#rank(restart), make: () => this.#restart(restart) }));
    return [...deliveries, ...timers, ...restarts];
  }

  /** Returns the command that repeats the activation of a timer, if that timer can fire now. */
  #firingOf({ cause, node, handler, incarnation, fragments }: Activation, isQuiescent: boolean): Command | undefined {
    if (cause.kind !== "timer" || (cause.atQuiescence && !isQuiescent)) return undefined;
    if (!this.#isDue(node, incarnation, fragments[0]?.at ?? 0)) return undefined;
    const fired = cause.timer;
    if (fired === undefined) return { kind: "fire", handler };
    const timer = this.#cluster
      .pendingTimers(instanceOf(this.#original, node))
      .find((pending) => nameOfTimer(pending) === nameOfTimer(fired) || isSameCallback(pending, fired));
    return timer && { kind: "expire", timer };
  }

  /** A timer or a restart waits for the inputs that preceded it, so that the replay does not run ahead of a difference. */
  #isDue(node: DeployedNode, incarnation: number, at: number): boolean {
    const nextInput = this.#run.external.find(({ event }, index) => index >= this.#matched && event.kind === "sent");
    const isCurrent = this.#incarnations.get(instanceOf(this.#original, node)) === incarnation;
    return isCurrent && (nextInput === undefined || nextInput.at >= at);
  }

  #restart({ node, ended }: Restart): void {
    const instance = instanceOf(this.#original, node);
    const writers = this.#cluster.storageOf(instance).owners;
    const firstLost = writers.findIndex((writer) => typeof writer === "object" && isLostUnnoticed(writer));
    this.#cluster.crash(instance, firstLost < 0 ? writers.length : firstLost, ended + 1);
    this.#start(instance, ended + 1);
  }

  #start(instance: DeployedInstance, incarnation: number): void {
    this.#incarnations.set(instance, incarnation);
    for (const handler of this.#cluster.hostOf(instance).startHandlers) {
      const counterpart = [...this.#unmatched].find(
        (other) => other.handler === handler && other.incarnation === incarnation && isSameNode(other.node, instance),
      );
      this.#perform(instance, { kind: "fire", handler }, counterpart);
    }
  }

  #perform(node: LogicalAddress, command: Command, counterpart: Activation | undefined): void {
    const instance = instanceOf(this.#original, node);
    const step =
      counterpart === undefined
        ? this.#cluster.perform(instance, command, "unmatched")
        : repeatActivation(this.#cluster, instance, command, counterpart, this.#run.deployment);
    if (counterpart !== undefined) this.#unmatched.delete(counterpart);
    this.#ranAway ||= isRunaway(step.failure?.error);
    const released = new Set(counterpart?.fragments.flatMap(({ sent }) => sent));
    for (const outgoing of step.sent) {
      const message = { ...asSent(outgoing), sender: counterpart };
      const same = [...released].find((other) => isSameMessage(other, message));
      if (same !== undefined) released.delete(same);
      this.#send(message, same === undefined ? this.#guessConsumer(message) : this.#consumerOf(same));
    }
  }

  #consumerOf(message: LogicalMessage): Activation | undefined {
    return [...this.#unmatched].find((activation) => consumedBy(activation) === message);
  }

  /** Finds the consumer of a message that the rewritten system sent with other content, or in another activation. */
  #guessConsumer(message: OriginalMessage): Activation | undefined {
    // A message that a crash kept back must not take the place of a later one.
    const wasKeptBack = message.sender !== undefined && mayHaveLostSends(message.sender);
    const candidates = [...this.#unmatched]
      .flatMap((activation) => consumedBy(activation) ?? [])
      .filter(({ sender }) => !wasKeptBack || sender === message.sender);
    const closest = closestTo(message, candidates, isSameRoute);
    return closest && this.#consumerOf(closest);
  }

  #send(message: OriginalMessage, consumer: Activation | undefined): void {
    if (consumer !== undefined) this.#unmatched.delete(consumer);
    const isLost = this.#mayLoseMessages && consumer === undefined && !this.#isExternal(message.to);
    if (!isLost) this.#network.add({ ...message, consumer });
  }

  /** Returns the message that must arrive before this one. If a client has not received it, it may have been lost. */
  #overtakenBy(message: InFlight): InFlight | undefined {
    const isOrdered = ({ to, handler }: OriginalMessage): boolean => isFifo(this.#run, to.role, handler);
    if (!isOrdered(message) || (this.#mayLoseMessages && this.#isExternal(message.to))) return undefined;
    const first = [...this.#network].find((other) => isOrdered(other) && hasSameEnds(other, message));
    return first === message ? undefined : first;
  }

  /** Compares the rest of the history with the messages to clients, once nothing else is in flight. */
  #difference(): HistoryDifference | undefined {
    const [received, ...later] = this.#run.external.slice(this.#matched);
    if (received === undefined) {
      const [expected] = this.#network;
      return expected === undefined || this.#mayLoseMessages ? undefined : { kind: "missing", expected };
    }
    const same = [...this.#network].find((message) => isSameMessage(message, received.message));
    const earlier = same && this.#overtakenBy(same);
    if (earlier !== undefined) return { kind: "reordered", received, earlier };
    const others = [...this.#network].filter((message) => !later.some((step) => isSameMessage(step.message, message)));
    const instead = closestTo(received.message, others, mayReplace);
    return { kind: "unexpected", received, instead };
  }

  #isExternal({ role }: LogicalAddress): boolean {
    return this.#original.roles.get(role)?.external === true;
  }
}

type Relation = (a: OriginalMessage, b: OriginalMessage) => boolean;

/** Finds the related message that is equal, or else has the same handler, or else the same sender. */
function closestTo<T extends OriginalMessage>(
  message: OriginalMessage,
  candidates: readonly T[],
  isRelated: Relation,
): T | undefined {
  const related = candidates.filter((candidate) => isRelated(candidate, message));
  const equal = related.filter((candidate) => isSameMessage(candidate, message));
  const alike = related.filter(({ handler }) => handler === message.handler);
  const hasSameSender = ({ sender }: T): boolean => sender === message.sender;
  return equal.find(hasSameSender) ?? equal[0] ?? alike.find(hasSameSender) ?? alike[0] ?? related.find(hasSameSender);
}

/** A reply can replace only the reply to the same request. */
function mayReplace(a: OriginalMessage, b: OriginalMessage): boolean {
  return isReply(a) || isReply(b) ? isSameRoute(a, b) : hasSameEnds(a, b);
}

/** Ignores the id of a request, which is a draw of its sender. */
function isSameRoute(a: OriginalMessage, b: OriginalMessage): boolean {
  return hasSameEnds(a, b) && a.handler === b.handler && (!isReply(a) || a.ask?.id === b.ask?.id);
}

export function isSameMessage(a: OriginalMessage, b: OriginalMessage): boolean {
  const print = ({ payload }: OriginalMessage): string => printInOrder(decodePayload(payload));
  return isSameRoute(a, b) && (Buffer.compare(a.payload, b.payload) === 0 || print(a) === print(b));
}

/** Two equal requests may wake different continuations, so one stands for the other only as a last resort. */
function isSameRequest(a: OriginalMessage, b: OriginalMessage): boolean {
  return a.ask?.id === b.ask?.id && isSameMessage(a, b);
}

export function isReply({ handler }: Pick<OriginalMessage, "handler">): boolean {
  return resumptionOf(handler)?.kind === "reply";
}

function hasSameEnds(a: OriginalMessage, b: OriginalMessage): boolean {
  return isSameNode(a.from, b.from) && isSameNode(a.to, b.to);
}

function isSameNode(a: LogicalAddress, b: LogicalAddress): boolean {
  return a.id === b.id && a.role === b.role;
}

/** The original can lose a log record only before it has released a message that depends on it. */
function isLostUnnoticed({ fragments }: Activation): boolean {
  return fragments.some(({ durability: { wroteRecord, lost, hasSent } }) => wroteRecord && lost && !hasSent);
}
