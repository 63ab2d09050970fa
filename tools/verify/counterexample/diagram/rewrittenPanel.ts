/** The panel for the run of the rewritten system, in real-time order. */
import type { DeployedInstance, Deployment } from "../../../../runtime/index.ts";
import type { Activation, ExternalStep, Fragment, LogicalMessage, SimulatedRun } from "../../../simulator/index.ts";
import type { Difference } from "../../refinement/compareActivation.ts";
import type { Mark, Panel } from "./diagram.ts";
import { layOutRows, type PanelEvent } from "./rowLayout.ts";
import { firstInstanceOf, Lifelines } from "./lifelines.ts";
import type { Unmatched } from "./unmatched.ts";
import {
  isNamedIn,
  formatLaterFragment,
  formatCause,
  formatMessage,
  formatStep,
  asDifference,
  formatSend,
  formatEffects,
} from "./labels.ts";

export interface RewrittenPanelOptions extends Annotations {
  readonly run: SimulatedRun;
  /** The receipts in which the clients saw the violation. */
  readonly observed?: readonly ExternalStep[];
}

/** The numbers and highlights that both panels show. */
export interface Annotations {
  readonly numbers: ReadonlyMap<Activation, number>;
  readonly marks: ReadonlyMap<Activation, Mark>;
  /** Messages that only one system had sent at quiescence. */
  readonly unmatched: Unmatched;
  readonly difference: { readonly activation: Activation; readonly difference: Difference } | undefined;
}

interface Timed {
  readonly time: number;
  readonly panelEvent: PanelEvent;
}

export function rewrittenPanel(options: RewrittenPanelOptions): Panel {
  const { run, observed = [] } = options;
  const arrived = arrivedMessages(run);
  const timed: Timed[] = [
    ...run.restarts.map(({ node, partition, at }): Timed => ({
      time: at,
      panelEvent: crashEvent(partition ?? firstInstanceOf(run.deployment, node)),
    })),
    ...run.external.flatMap((step): Timed[] => {
      const { message, at, event } = step;
      const mark = observed.includes(step) ? "difference" : undefined;
      const panelEvent = { ...externalEvent(step, run.deployment), mark } as const;
      return [
        { time: at, panelEvent },
        ...(event.kind === "sent" ? lostMessageEvents([message], arrived, run, at) : []),
      ];
    }),
    ...run.activations.flatMap((activation) => eventsOf(activation, options, arrived)),
  ];
  const sorted = [
    ...timed.sort((a, b) => a.time - b.time),
    ...run.parked.map((activation) => ({ time: run.steps, panelEvent: parkedEvent(activation, run, options) })),
  ];
  const events = sorted.map(({ panelEvent }) => panelEvent);
  const lifelines = new Lifelines(run.deployment, new Set(events.map(({ where }) => where)));
  const stopped = run.stopped.map((instance) => `${instance.id} ${instance.component} waits for its coordinator.`);
  const remarks = [...run.problems, ...stopped].map(asDifference);
  return {
    heading: "the rewritten system",
    lifelines: lifelines.lifelines,
    rows: layOutRows(events, lifelines),
    steps: sorted.map(({ time }) => time),
    remarks,
  };
}

function eventsOf(
  activation: Activation,
  { run, numbers, marks, difference, unmatched }: RewrittenPanelOptions,
  arrived: ReadonlySet<LogicalMessage>,
): readonly Timed[] {
  const { cause, handler, node, undone } = activation;
  const earlier: PanelEvent[] = [];
  const fragments = [...activation.fragments, ...undone].sort((a, b) => a.at - b.at);
  return fragments.flatMap((fragment, index): Timed[] => {
    const { instance, at, sent } = fragment;
    const isFirst = index === 0;
    const isUndone = undone.includes(fragment);
    const own = fragment.handler === handler;
    const differing = difference?.activation === activation ? differencesIn(fragment, difference.difference) : [];
    const panelEvent: PanelEvent = {
      where: instance,
      number: numbers.get(activation),
      lost: false,
      name: fragment.handler,
      text: isFirst ? formatCause(activation) : formatLaterFragment(fragment.handler, handler),
      mark: isUndone ? "fault" : marks.get(activation),
      message: isFirst && cause.kind === "message" ? cause.message : undefined,
      cause: isFirst ? undefined : (earlier.findLast(({ where }) => where !== instance) ?? earlier[0]),
      sent,
      details: [
        ...[...differing, ...sent.filter((message) => unmatched.rewritten.has(message)).map(formatSend)].map(
          asDifference,
        ),
        ...(isUndone ? [{ text: "undone by a crash", mark: "fault" } as const] : []),
      ],
      full: [
        `${node.id} ${instance.component}.${String(instance.partition)}: ${formatCause(activation)}`,
        ...(own ? [] : [`ran ${fragment.handler}`]),
        ...formatEffects(fragment, sent),
      ],
    };
    earlier.push(panelEvent);
    return [{ time: at, panelEvent }, ...lostMessageEvents(sent, arrived, run, at)];
  });
}

/** Describes the rewritten system's side of a difference, as far as it concerns this fragment. */
function differencesIn({ accesses, sent, failure }: Fragment, difference: Difference): readonly string[] {
  switch (difference.kind) {
    case "crash":
      return failure === undefined ? [] : [`throws ${String(failure.error)}`];
    case "missing":
      return [];
    case "messages":
      return sent.filter((message) => isNamedIn(difference.extra, message)).map(formatSend);
    case "read": {
      const { cell, rewritten } = difference;
      const hasRead = accesses.some((access) => access.cell.name === cell && access.value === rewritten);
      return hasRead ? [`${difference.isFinal ? "leaves" : "reads"} ${cell}: ${rewritten}`] : [];
    }
  }
}

function arrivedMessages({ activations, parked, external }: SimulatedRun): ReadonlySet<LogicalMessage> {
  const arrived = new Set<LogicalMessage>();
  for (const { cause } of [...activations, ...parked]) if (cause.kind === "message") arrived.add(cause.message);
  for (const { event, message } of external) if (event.kind === "received") arrived.add(message);
  return arrived;
}

/** Returns an event at the destination of each message that never arrives. */
function lostMessageEvents(
  sent: readonly LogicalMessage[],
  arrived: ReadonlySet<LogicalMessage>,
  { deployment }: SimulatedRun,
  time: number,
): readonly Timed[] {
  return sent
    .filter((message) => !arrived.has(message))
    .map((message) => {
      const text = formatMessage(message);
      const panelEvent: PanelEvent = {
        where: firstInstanceOf(deployment, message.to),
        ...{ number: undefined, lost: true, name: message.handler, text, mark: "fault", message, sent: [] },
        ...{ details: [], full: [`${text} from ${message.from.id} to ${message.to.id} is lost`] },
      };
      return { time, panelEvent };
    });
}

function parkedEvent(
  activation: Activation,
  { deployment }: SimulatedRun,
  { numbers, marks }: RewrittenPanelOptions,
): PanelEvent {
  const { cause, node, handler } = activation;
  const text = formatCause(activation);
  const mark = marks.get(activation);
  return {
    where: firstInstanceOf(deployment, node),
    ...{ number: numbers.get(activation), lost: true, name: handler, text, mark, sent: [] },
    message: cause.kind === "message" ? cause.message : undefined,
    details: [{ text: "still parked at quiescence", mark }],
    full: [`${node.id}: ${text} is still parked when the run ends`],
  };
}

export function externalEvent(step: ExternalStep, deployment: Deployment): PanelEvent {
  const { event, message } = step;
  return {
    where: firstInstanceOf(deployment, event.node),
    ...{ number: undefined, lost: false, name: message.handler, text: formatStep(step), mark: undefined },
    ...{ details: [], full: [`${event.node.id} ${formatStep(step)}`] },
    ...(event.kind === "sent" ? { sent: [message] } : { sent: [], message }),
  };
}

export function crashEvent(where: DeployedInstance): PanelEvent {
  const text = `${where.id} crashed and restarted`;
  return {
    ...{ where, number: undefined, lost: false, name: "crash", text, mark: "fault", sent: [], details: [] },
    full: [`${text} with its durable state`],
  };
}
