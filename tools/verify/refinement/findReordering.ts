/**
 * Tests that a rewrite keeps the order of the original's links. The other checks let the network reorder messages, so
 * this one takes the runs whose links do not. Any two messages that change places there owe that to the plan.
 *
 * A plan may swap two messages that its `network` names, or that commute. They do not commute at a server if the original
 * sends other messages after handling them in the other order. The state of a client is unknown, so two messages to it
 * commute if they leave one component, and differ in a column that could be a key.
 */
import { decodePayload, type Deployment, printPayload } from "../../../runtime/index.ts";
import type { Activation, LogicalMessage, SimulatedRun } from "../../simulator/index.ts";
import { abbreviate } from "../abbreviate.ts";
import { describeActivation, describeInstance, describeMessage } from "../describe.ts";
import type { Problem } from "../verdict.ts";
import type { Evidence } from "./evidence.ts";
import { printMessage } from "./inFlight.ts";
import type { ActivationGraph } from "./order/activationGraph.ts";
import { consumedBy, LinkOrder } from "./order/linkOrder.ts";
import { replayOriginal, type Replayed } from "./replayOriginal.ts";

/** Each test of two messages takes two replays. */
const MOST_TESTED = 3;
/** A client's message is compared with this many earlier ones. */
const WINDOW = 8;

/** @param attempts Ends with the strict replay, which has succeeded. */
export function findReordering(
  run: SimulatedRun,
  graph: ActivationGraph,
  original: Deployment,
  attempts: readonly Evidence[],
): Problem | undefined {
  const replay = attempts.findLast((attempt) => attempt.kind === "replay");
  // The simulator repeats a lost forward out of order.
  if (!run.hasOrderedLinks || replay === undefined || run.faults.losses + run.faults.crashes > 0) return undefined;
  const order = new LinkOrder(run, graph, replay);
  for (const [early, late] of invertedConflicts(graph, order).take(MOST_TESTED)) {
    const consequence = compareOrders(run, original, replay, early.activation, late.activation);
    if (consequence !== undefined) return explain(run, late.message, early.message, consequence);
  }
  const received = run.external.flatMap(({ event, message }) => (event.kind === "received" ? [message] : []));
  for (const messages of Map.groupBy(received, ({ to }) => to).values()) {
    for (const [i, late] of messages.entries()) {
      const early = messages
        .slice(Math.max(0, i - WINDOW), i)
        .find((other) => !commuteAtClient(late, other) && order.keeps(late, other));
      if (early !== undefined) return explain(run, late, early, "a client may rely on their order");
    }
  }
  return undefined;
}

interface Consumption {
  readonly activation: Activation;
  readonly message: LogicalMessage;
}

/** Yields the activations that have used one cell, in an order that the link of their messages excludes. */
function* invertedConflicts(graph: ActivationGraph, order: LinkOrder): Generator<readonly [Consumption, Consumption]> {
  for (const reason of graph.successors.flatMap((successors) => [...successors.values()])) {
    if (reason.kind !== "conflict") continue;
    const [first, second] = [reason.first.activation, reason.second.activation];
    const [early, late] = [consumedBy(first), consumedBy(second)];
    if (early === undefined || late === undefined || !order.keeps(late, early)) continue;
    yield [
      { activation: first, message: early },
      { activation: second, message: late },
    ];
  }
}

/** Replays the receiver with the two activations adjacent, in both orders, and describes the first difference. */
function compareOrders(
  run: SimulatedRun,
  original: Deployment,
  { actions }: Replayed,
  early: Activation,
  late: Activation,
): string | undefined {
  const own = actions.flatMap((action) =>
    action.kind === "activation" && action.activation.node === early.node ? [action] : [],
  );
  const pair = own.filter(({ activation }) => activation === early || activation === late);
  const others = own.filter((action) => !pair.includes(action));
  const place = own.findIndex((action) => pair.includes(action));
  const sentWith = (middle: typeof pair): ReadonlyMap<Activation, string> => {
    const { steps } = replayOriginal(original, others.toSpliced(place, 0, ...middle), {
      rewritten: run.deployment,
      watch: { begin: () => undefined, after: () => undefined },
      payloadOf: ({ payload }) => payload,
      onActivation: () => true,
      onParked: () => true,
      onCrash: () => undefined,
      onEnd: () => undefined,
    });
    return new Map(
      [...steps].map(([activation, { sent }]) => {
        const messages = sent.map(({ from, destination: to, handler, payload }) =>
          printMessage({ from, to, handler, payload }),
        );
        return [activation, messages.sort().join(", ") || "nothing"];
      }),
    );
  };
  const [swapped, inOrder] = [sentWith(pair), sentWith(pair.toReversed())];
  const [activation, sent] = swapped.entries().find(([one, text]) => inOrder.get(one) !== text) ?? [];
  if (activation === undefined || sent === undefined) return undefined;
  const expected = abbreviate(inOrder.get(activation) ?? "nothing");
  return `${describeActivation(run, activation)}, which sends ${abbreviate(sent)} after that order, but ${expected} after the original's`;
}

function commuteAtClient(a: LogicalMessage, b: LogicalMessage): boolean {
  // A client knows to which request a reply belongs.
  if (a.ask !== undefined || b.ask !== undefined) return true;
  const [first, second] = [decodePayload(a.payload), decodePayload(b.payload)];
  const isSameMethod = a.handler === b.handler;
  if (isSameMethod && printPayload(first) === printPayload(second)) return true;
  return a.origin.component === b.origin.component && differInColumn(first, second, isSameMethod);
}

function differInColumn(a: unknown, b: unknown, isSameMethod: boolean): boolean {
  const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;
  if (!isObject(a) || !isObject(b)) return !Object.is(a, b);
  const columns = Object.keys({ ...a, ...b }).filter((name) => isSameMethod || (name in a && name in b));
  return columns.some((name) => differInColumn(a[name], b[name], isSameMethod));
}

function explain(run: SimulatedRun, first: LogicalMessage, second: LogicalMessage, consequence: string): Problem {
  const [earlier, later] = [describeMessage(first), describeMessage(second)];
  const pathOf = ({ origin, via }: LogicalMessage): string =>
    `left ${describeInstance(run, origin)}${via === undefined ? "" : `, and passed through ${describeInstance(run, via)}`}`;
  return {
    kind: "reordering",
    summary: `${first.to.id} handled ${later} before ${earlier}, although the original's link from ${first.from.id} delivers them in the other order.`,
    trace: [`${earlier} ${pathOf(first)}`, `${later} ${pathOf(second)}, and overtook it`, consequence],
  };
}
