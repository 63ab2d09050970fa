/**
 * Searches for a witness, a run of the original with the same history, when the strict replay fails.
 *
 * The conflict order requires every activation to read the same values in both systems. A monotone component receives
 * its forwards in any order, so it may read different sizes than the original, and a fire-once threshold may fire in a
 * different activation, although external nodes cannot observe the difference. This search therefore tries other
 * orders, and compares only messages and final state.
 *
 * **Soundness.** The replay runs the original one step at a time, on a network that is a multiset of messages. It takes
 * only enabled steps:
 *
 * - An activation consumes a message that an earlier step sent and no step has consumed, in sending order for `@Fifo`
 *   handlers.
 * - An external node receives only a message that is in the network.
 * - A timer fires only if it is set.
 * - A node restarts from a prefix of its log.
 *
 * The external steps are those of the rewritten run, in real-time order and with the same content. The replay is
 * therefore a run of the original with the same history, regardless of how the order was chosen and which values were
 * read. At quiescence, both systems must have sent the same messages (except those that faults suppressed), and have
 * the same timers and journals. Every message that is still parked must have no effect when the original consumes it.
 *
 * Refinement also holds at the inner boundary, because the neighbours of the rewritten node are nodes of the same
 * replay. Each consumes the same messages in an order that respects its own conflicts. Only the order of deliveries to
 * two neighbours may differ, when neither has sent a message in between, and that order is unobservable.
 *
 * **Incompleteness.** The search tries only a few topological orders of the activation graph, without the conflict
 * edges among order-insensitive instances. If there are no such instances, it tries none: a different read is then a
 * bug, even if it had no consequence in this run.
 */
import type { DeployedInstance, Deployment, ExternalEvent, SnapshotInvariant } from "../../../runtime/index.ts";
import type { Activation, LogicalMessage, SimulatedRun, Step } from "../../simulator/index.ts";
import { abbreviate } from "../abbreviate.ts";
import { describeActivation, describeMessage } from "../describe.ts";
import { compareJournals, DurableHistory, hasWritten } from "../durability/durableHistory.ts";
import { explainShortestCycle } from "./explainCycle.ts";
import { actionsInOrder, impliedOrder } from "./order/impliedOrder.ts";
import { InFlight, printMessage, type Message } from "./inFlight.ts";
import { InvariantWatch } from "./invariantWatch.ts";
import { isFifo } from "./order/messageOrder.ts";
import { replayOriginal, type ReplayAction, type ReplayObserver } from "./replayOriginal.ts";
import { compareAtQuiescence, findLostWakeUp } from "./quiescence.ts";
import { SealedMessages } from "./sealedMessages.ts";
import type { Problem } from "../verdict.ts";
import { mayHaveLostSends } from "./visibleRun.ts";
import type { Evidence } from "./evidence.ts";

export type WitnessSearch =
  /** The system has no order-insensitive instance. */
  | { readonly kind: "not tried" }
  | {
      readonly kind: "found";
      /** The snapshot invariant that the witness violates, if any. */
      readonly violated: Problem | undefined;
    }
  /** `why` explains the failure of one order. `inAnyOrder` is present if the failure is independent of the order. */
  | { readonly kind: "none"; readonly why: string; readonly inAnyOrder?: Problem };

export function findWitness(
  run: SimulatedRun,
  original: Deployment,
  invariants: readonly SnapshotInvariant[],
  attempts: Evidence[],
): WitnessSearch {
  const insensitive = orderInsensitiveInstances(run.deployment);
  if (insensitive.size === 0) return { kind: "not tried" };
  const { graph, influences } = impliedOrder(run, insensitive);
  const cycle = explainShortestCycle(run, graph, attempts);
  if (cycle !== undefined) return { kind: "none", why: cycle.summary, inAnyOrder: cycle };
  let best: WitnessSearch = { kind: "not tried" };
  const candidates = [
    () => actionsInOrder(run, graph, "first fragment"),
    () => actionsInOrder(run, graph, "first fragment", influences),
    () => actionsInOrder(run, graph, "last fragment"),
  ];
  for (const candidate of candidates) {
    const found = new WitnessReplay(run, original, invariants, insensitive).replay(candidate(), attempts);
    if (found.kind === "found") return found;
    if (best.kind !== "none" || best.inAnyOrder === undefined) best = found;
  }
  return best;
}

/** Replays the original in one candidate order. */
class WitnessReplay {
  readonly #run: SimulatedRun;
  readonly #original: Deployment;
  readonly #network = new InFlight();
  readonly #sealed: SealedMessages;
  readonly #durable: DurableHistory;
  readonly #withLostSends: readonly Activation[];
  readonly #insensitive: ReadonlySet<DeployedInstance>;
  readonly #appended: Step["appended"][number][] = [];
  /** By message content: the activations that sent it in the original. */
  readonly #sent = new Map<string, Activation[]>();
  readonly #history: ExternalEvent[] = [];
  readonly #watch: InvariantWatch;
  #why: string | undefined;
  #inAnyOrder: Problem | undefined;

  constructor(
    run: SimulatedRun,
    original: Deployment,
    invariants: readonly SnapshotInvariant[],
    insensitive: ReadonlySet<DeployedInstance>,
  ) {
    this.#run = run;
    this.#insensitive = insensitive;
    this.#original = original;
    this.#sealed = new SealedMessages(run.deployment);
    this.#durable = new DurableHistory(original, run, false);
    this.#watch = new InvariantWatch(run, original, invariants, this.#history);
    this.#withLostSends = run.activations.filter(mayHaveLostSends);
  }

  replay(actions: readonly ReplayAction[], attempts: Evidence[]): WitnessSearch {
    const replay: ReplayObserver = {
      rewritten: this.#run.deployment,
      watch: this.#watch,
      payloadOf: (message) =>
        (this.#sealed.isSealed(message) ? this.#network.peek(this.#contentOf(message, message.sender)) : undefined) ??
        message.payload,
      onActivation: (activation, step) => this.#continueUnless(this.#perform(activation, step)),
      onExternal: ({ event, message }) => {
        if (event.kind === "sent") this.#network.send(message, this.#contentOf(message));
        else if (!this.#take(message))
          return this.#continueUnless(tooEarly(`${message.to.id} received ${describeMessage(message)}`));
        this.#history.push(event);
        return true;
      },
      onParked: (activation, step) => {
        this.#inAnyOrder ??= findLostWakeUp(this.#run, activation, step);
        return true;
      },
      onCrash: ({ node }, writers) => {
        const surviving = this.#durable.crash(node, writers);
        if (typeof surviving === "number") return surviving;
        this.#continueUnless(`${describeActivation(this.#run, surviving.activation)} ${surviving.reason}.`);
        return undefined;
      },
      onEnd: (final) => {
        this.#inAnyOrder ??=
          this.#compareSent() ?? compareAtQuiescence(this.#run, this.#original, final) ?? this.#compareJournals();
      },
    };
    const replayed = replayOriginal(this.#original, actions, replay);
    attempts.push({ kind: "replay", ...replayed, problem: this.#inAnyOrder, difference: undefined });
    if (this.#inAnyOrder !== undefined)
      return { kind: "none", why: this.#inAnyOrder.summary, inAnyOrder: this.#inAnyOrder };
    return this.#why === undefined
      ? { kind: "found", violated: this.#watch.violated }
      : { kind: "none", why: this.#why };
  }

  #continueUnless(problem: string | undefined): boolean {
    this.#why = problem;
    return problem === undefined;
  }

  /** Applies a step of the original to the network. Returns the reason if the step is not enabled or is invalid. */
  #perform(activation: Activation, step: Step): string | undefined {
    const { cause } = activation;
    const name = describeActivation(this.#run, activation);
    if (cause.kind === "message" && !this.#take(cause.message)) return tooEarly(name);
    if (cause.kind === "timer" && cause.timer !== undefined && step.accesses[0]?.value !== "set")
      return `${name}, which is not set in the original.`;
    const failed = activation.fragments.some(({ failure }) => failure !== undefined);
    if (failed !== (step.failure !== undefined)) return `${name}, and only one of the two systems throws.`;
    for (const { from, destination, handler, payload } of step.sent) {
      const message: Message = { from, to: destination, handler, payload };
      const content = this.#contentOf(message, activation);
      this.#network.send(message, content);
      this.#sent.set(content, [...(this.#sent.get(content) ?? []), activation]);
    }
    if (hasWritten(activation)) this.#appended.push(...step.appended);
    const durability = this.#durable.add(activation, step);
    if (durability === undefined) return undefined;
    // An activation's own reads and writes do not depend on the order of other activations.
    this.#inAnyOrder = { kind: "durability", summary: `${name} ${durability}.`, trace: [name] };
    return this.#inAnyOrder.summary;
  }

  #take(message: LogicalMessage): boolean {
    const content = this.#contentOf(message, message.sender);
    return this.#network.take(message, content, isFifo(this.#run, message.to.role, message.handler));
  }

  #contentOf(message: Message, sender?: Activation): string {
    return printMessage(message, this.#sealed.print(sender, message));
  }

  /**
   * Tests whether a fault can explain why the rewritten system lacks a message that this activation sends in the
   * original. Either the fault suppressed the activation's own send, or the activation ran on an order-insensitive
   * instance, whose result may depend on a lost forward of another activation of the same incarnation. Any other
   * activation sends the same messages in every order.
   */
  #isExcused(activation: Activation): boolean {
    if (mayHaveLostSends(activation)) return true;
    const { node, incarnation, fragments } = activation;
    if (!fragments.some(({ instance }) => this.#insensitive.has(instance))) return false;
    return this.#withLostSends.some((other) => other.node === node && other.incarnation === incarnation);
  }

  #compareSent(): Problem | undefined {
    const missing = new Map(
      [...this.#sent].map(([content, senders]) => {
        const excused = senders.filter((sender) => this.#isExcused(sender));
        return [content, [...senders.filter((sender) => !excused.includes(sender)), ...excused]];
      }),
    );
    for (const message of this.#run.activations.flatMap(({ fragments }) => fragments.flatMap(({ sent }) => sent))) {
      if (missing.get(this.#contentOf(message, message.sender))?.shift() !== undefined) continue;
      const summary = `${message.from.id} sent ${describeMessage(message)} to ${message.to.id}; the original has never sent it.`;
      return { kind: "replay mismatch", summary, trace: [] };
    }
    for (const [content, senders] of missing) {
      const sender = senders.find((one) => !this.#isExcused(one));
      if (sender === undefined) continue;
      const description = describeActivation(this.#run, sender);
      const summary = `${description}; the original then sends ${abbreviate(content)}, but the rewritten system never did.`;
      return { kind: "lost wake-up", summary, trace: [description, `the original sends ${abbreviate(content)}`] };
    }
    return undefined;
  }

  #compareJournals(): Problem | undefined {
    const difference = compareJournals(this.#run.activations, this.#appended);
    return difference === undefined
      ? undefined
      : { kind: "durability", summary: `The nodes reached quiescence ${difference}.`, trace: [] };
  }
}

function tooEarly(description: string): string {
  return `${description}, which the original had not sent by then.`;
}

/**
 * Returns the instances whose routes claim that their input order is irrelevant. The verifier does not trust the claim;
 * it only uses it to guide the search for a witness.
 */
function orderInsensitiveInstances({ table, instances }: Deployment): ReadonlySet<DeployedInstance> {
  return new Set(
    instances.filter(({ role, component }) =>
      Object.values(table.roles[role]?.handlers ?? {}).some(
        (route) => route.component === component && route.commutes === true,
      ),
    ),
  );
}
