/** The panel for the replay of the original, up to the first difference. */
import type { Deployment } from "../../../../runtime/index.ts";
import type { Activation, Step } from "../../../simulator/index.ts";
import type { Difference } from "../../refinement/compareActivation.ts";
import type { ReplayAction } from "../../refinement/replayOriginal.ts";
import type { ReplayEvidence } from "../../refinement/evidence.ts";
import type { Detail, Panel } from "./diagram.ts";
import { layOutRows, type PanelEvent } from "./rowLayout.ts";
import { firstInstanceOf, Lifelines } from "./lifelines.ts";
import { isNamedIn, formatAccess, formatCause, formatMessage } from "./labels.ts";
import { crashEvent, externalEvent, type Annotations } from "./rewrittenPanel.ts";

export interface OriginalPanelOptions extends Annotations {
  readonly original: Deployment;
  readonly replay: ReplayEvidence;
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
    case "external":
      return externalEvent(action.step, original);
    case "restart":
      return crashEvent(firstInstanceOf(original, action.restart.node));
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
