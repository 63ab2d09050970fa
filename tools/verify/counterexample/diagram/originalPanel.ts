/** The panel for the replay of the original, up to the first difference. */
import type { Deployment } from "../../../../runtime/index.ts";
import type { Activation, Step } from "../../../simulator/index.ts";
import type { Difference } from "../../refinement/compareActivation.ts";
import type { ReplayAction } from "../../refinement/replayOriginal.ts";
import type { ReplayEvidence } from "../evidence.ts";
import type { Detail, Mark, Panel } from "./diagram.ts";
import { layOutRows, type PanelEvent } from "./rowLayout.ts";
import { firstInstanceOf, Lifelines } from "./lifelines.ts";
import type { Unmatched } from "./unmatched.ts";
import { isNamedIn, formatAccess, formatCause, formatMessage, formatStep } from "./labels.ts";

export interface OriginalPanelOptions {
  readonly original: Deployment;
  readonly replay: ReplayEvidence;
  readonly numbers: ReadonlyMap<Activation, number>;
  readonly marks: ReadonlyMap<Activation, Mark>;
  /** Messages that only one system had sent at quiescence. */
  readonly unmatched: Unmatched;
  readonly difference: { readonly activation: Activation; readonly difference: Difference } | undefined;
}

export function originalPanel(options: OriginalPanelOptions): Panel {
  const { original, replay } = options;
  const events = completedActions(replay).map((action) => eventOf(action, options));
  const lifelines = new Lifelines(original, new Set(events.map(({ where }) => where)));
  return {
    heading: "the original, in the same order",
    lifelines: lifelines.lifelines,
    rows: layOutRows(events, lifelines),
    remarks: replay.ended ? [] : [{ text: "The two runs diverge here.", mark: undefined }],
  };
}

/** Returns the actions that the replay performed before it stopped. */
export function completedActions({ actions, steps, ended }: ReplayEvidence): readonly ReplayAction[] {
  if (ended) return actions;
  const last = actions.findLastIndex(
    (action) => (action.kind === "activation" || action.kind === "parked") && steps.has(action.activation),
  );
  return actions.slice(0, last + 1);
}

function eventOf(action: ReplayAction, options: OriginalPanelOptions): PanelEvent {
  const { original } = options;
  switch (action.kind) {
    case "activation":
    case "parked":
      return activationEvent(action.activation, options);
    case "external": {
      const { event, message } = action.step;
      return {
        where: firstInstanceOf(original, event.node),
        ...{ number: undefined, lost: false, name: message.handler, text: formatStep(action.step), mark: undefined },
        ...{ details: [], full: [`${event.node.id} ${formatStep(action.step)}`] },
        ...(event.kind === "sent" ? { sent: [message] } : { sent: [], message }),
      };
    }
    case "restart": {
      const where = firstInstanceOf(original, action.restart.node);
      const text = `${where.id} crashed and restarted`;
      return {
        ...{ where, number: undefined, lost: false, name: "crash", text, mark: "fault", sent: [], details: [] },
        full: [`${text} with its durable state`],
      };
    }
  }
}

function activationEvent(activation: Activation, options: OriginalPanelOptions): PanelEvent {
  const { original, numbers, marks, replay, difference, unmatched } = options;
  const { cause, node, handler, fragments } = activation;
  const step = replay.steps.get(activation);
  const differing = difference?.activation === activation && step ? differencesIn(step, difference.difference) : [];
  return {
    where: firstInstanceOf(original, node),
    ...{ number: numbers.get(activation), lost: false, name: handler, text: formatCause(activation) },
    mark: marks.get(activation),
    message: cause.kind === "message" ? cause.message : undefined,
    sent: fragments.flatMap(({ sent }) => sent),
    details: [
      ...differing,
      ...(step?.sent ?? []).filter((message) => unmatched.original.has(message)).map(unmatchedSend),
    ],
    full: [`${node.id}: ${formatCause(activation)}`, ...(step === undefined ? [] : formatEffects(step))],
  };
}

function unmatchedSend(message: Step["sent"][number]): Detail {
  return { text: `sends ${formatMessage(message)} to ${message.destination.id}`, mark: "difference" };
}

function formatEffects({ accesses, sent, failure }: Step): readonly string[] {
  return [
    ...accesses.map(formatAccess),
    ...sent.map((message) => `sends ${formatMessage(message)} to ${message.destination.id}`),
    ...(failure === undefined ? [] : [`throws ${String(failure.error)}`]),
  ];
}

/** Describes the original's side of a difference. */
function differencesIn({ sent, failure }: Step, difference: Difference): readonly Detail[] {
  const mark = "difference";
  switch (difference.kind) {
    case "crash":
      return [{ text: failure === undefined ? "does not throw" : `throws ${String(failure.error)}`, mark }];
    case "missing":
    case "messages": {
      const missing = difference.kind === "missing" ? difference.messages : difference.missing;
      const texts = sent
        .filter(({ destination: to, handler, payload }) => isNamedIn(missing, { to, handler, payload }))
        .map((message) => `sends ${formatMessage(message)} to ${message.destination.id}`);
      if (texts.length < missing.length) return missing.map((text) => ({ text: `sends ${text}`, mark }));
      return texts.length > 0 ? texts.map((text) => ({ text, mark })) : [{ text: "sends no such message", mark }];
    }
    case "read":
      return [{ text: `reads ${difference.cell}: ${difference.original}`, mark }];
  }
}
