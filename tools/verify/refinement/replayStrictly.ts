/** The strict replay, in which every activation must read and send the same as in the rewritten system. */
import type { Deployment, ExternalEvent, SnapshotInvariant } from "../../../runtime/index.ts";
import {
  eventOf,
  type Activation,
  type Fragment,
  type SimulatedRun,
  type LogicalMessage,
} from "../../simulator/index.ts";
import { compareActivation, type Difference } from "./compareActivation.ts";
import { abbreviate } from "../abbreviate.ts";
import { describeActivation, describeInstance, describeMessage } from "../describe.ts";
import { DurableHistory } from "../durability/durableHistory.ts";
import { explainShortestCycle } from "./explainCycle.ts";
import { InvariantWatch } from "./invariantWatch.ts";
import type { ActivationGraph } from "./order/activationGraph.ts";
import { actionsInOrder } from "./order/impliedOrder.ts";
import { UnspecifiedOrders } from "./unspecifiedOrders.ts";
import { replayOriginal, type ReplayAction, type ReplayObserver } from "./replayOriginal.ts";
import { compareAtQuiescence, findLostWakeUp } from "./quiescence.ts";
import { SealedMessages } from "./sealedMessages.ts";
import type { Problem } from "../verdict.ts";
import type { Evidence, ReplayEvidence } from "./evidence.ts";
import { replayWithBestInputs } from "./entryInputs.ts";

const LONGEST_ERROR = 300;

export interface StrictReplay {
  readonly problem: Problem | undefined;
  /** The history of the replay. */
  readonly events: readonly ExternalEvent[];
  /** The first snapshot invariant that the replay violated. */
  readonly violated: Problem | undefined;
}

export function replayStrictly(
  run: SimulatedRun,
  graph: ActivationGraph,
  original: Deployment,
  invariants: readonly SnapshotInvariant[],
  attempts: Evidence[],
): StrictReplay {
  const problem = explainShortestCycle(run, graph, attempts);
  if (problem !== undefined) return { problem, events: [], violated: undefined };
  const actions = actionsInOrder(run, graph, "first fragment");
  const best = replayWithBestInputs(run, actions, (candidate) => replayOnce(run, original, candidate, invariants));
  attempts.push(best.evidence);
  return best;
}

function replayOnce(
  run: SimulatedRun,
  original: Deployment,
  actions: readonly ReplayAction[],
  invariants: readonly SnapshotInvariant[],
): StrictReplay & { readonly evidence: ReplayEvidence } {
  const sealed = new SealedMessages(run.deployment);
  const unspecified = new UnspecifiedOrders(sealed);
  const events: ExternalEvent[] = [];
  const observed = new Set(run.external.map(({ message }) => message));
  const durable = new DurableHistory(original, run, true);
  const watch = new InvariantWatch(run, original, invariants, events);
  let problem: Problem | undefined;
  let difference: Difference | undefined;
  const replay: ReplayObserver = {
    rewritten: run.deployment,
    watch,
    payloadOf: (message) => sealed.payloadOf(message),
    onActivation(activation, step) {
      unspecified.add(activation, step);
      difference = compareActivation(run.deployment, activation, step, sealed, unspecified);
      events.push(...externalEventsOf(activation, observed, sealed));
      if (difference !== undefined) problem = explainDifference(run, activation, difference);
      else problem = explainDurability(run, activation, durable.add(activation, step));
      return problem === undefined;
    },
    onParked(activation, step) {
      problem = findLostWakeUp(run, activation, step);
      return problem === undefined;
    },
    onCrash({ node }, writers) {
      const surviving = durable.crash(node, writers);
      if (typeof surviving === "number") return surviving;
      problem = explainDurability(run, surviving.activation, surviving.reason);
      return undefined;
    },
    onEnd(final) {
      problem = compareAtQuiescence(run, original, final);
    },
  };
  const replayed = replayOriginal(original, actions, replay);
  const evidence = { kind: "replay", ...replayed, problem, difference } as const;
  return { problem, events, violated: watch.violated, evidence };
}

/**
 * Returns an activation's part of the replay's history. An input is sent when it is consumed, and an output is received
 * when it is sent.
 *
 * @param observed The messages that external nodes have sent or received in the rewritten run.
 */
function externalEventsOf(
  { cause, fragments }: Activation,
  observed: ReadonlySet<LogicalMessage>,
  sealed: SealedMessages,
): readonly ExternalEvent[] {
  const outputs = fragments.flatMap(({ sent }) => sent).filter((message) => observed.has(message));
  return [
    ...(cause.kind === "message" && observed.has(cause.message) ? [eventOf("sent", cause.message)] : []),
    ...outputs.map((message) => eventOf("received", { ...message, payload: sealed.payloadOf(message) })),
  ];
}

function explainDurability(
  run: SimulatedRun,
  activation: Activation,
  description: string | undefined,
): Problem | undefined {
  if (description === undefined) return undefined;
  const summary = `${describeActivation(run, activation)} ${description}.`;
  const fragments = activation.fragments.map((fragment) => describeDurability(run, activation, fragment));
  return { kind: "durability", summary, trace: fragments };
}

function describeDurability(run: SimulatedRun, activation: Activation, fragment: Fragment): string {
  const { durability, sent, handler, instance } = fragment;
  const { wroteRecord, lost, stableAt } = durability;
  const fate = lost
    ? "lost in a crash"
    : stableAt === undefined
      ? "never synced"
      : `stable at step ${String(stableAt)}`;
  const name =
    handler === activation.handler
      ? describeActivation(run, activation, instance)
      : `${describeInstance(run, instance)} ran ${handler}`;
  const releases = sent.map((message) => `${describeMessage(message)} released at step ${String(message.sentAt)}`);
  return [name, wroteRecord ? `wrote a record, ${fate}` : "wrote no record", ...releases].join("; ");
}

function explainDifference(run: SimulatedRun, activation: Activation, difference: Difference): Problem {
  const description = describeActivation(run, activation);
  switch (difference.kind) {
    case "crash":
      return {
        kind: "crash",
        summary:
          difference.at === undefined
            ? `${description}; the original throws: ${abbreviate(String(difference.error), LONGEST_ERROR)}`
            : `${describeActivation(run, activation, difference.at)} and threw ${abbreviate(String(difference.error), LONGEST_ERROR)}; the original does not throw.`,
        trace: [description],
      };
    case "missing":
      return {
        kind: "lost wake-up",
        summary: `${description}; the original then sends ${abbreviate(difference.messages.join(", "))}, but the rewritten system never did.`,
        trace: [description, ...difference.messages.map((message) => `the original sends ${message}`)],
      };
    case "messages":
      return {
        kind: "replay mismatch",
        summary: `${description} and sent different messages than the original.`,
        trace: [
          description,
          ...difference.extra.map((message) => `the rewritten system sent ${message}`),
          ...difference.missing.map((message) => `the original sends ${message}`),
        ],
      };
    case "read":
      return {
        kind: "replay mismatch",
        summary: `${description} and ${difference.isFinal ? "left" : "read"} ${abbreviate(difference.rewritten)} in ${abbreviate(difference.cell)}; the original reads ${abbreviate(difference.original)}.`,
        trace: [description],
      };
  }
}
