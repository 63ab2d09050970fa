/** The panel for the replay of the original, up to the first difference. */
import type { Deployment } from "../../../../runtime/index.ts";
import type { Activation, Step } from "../../../simulator/index.ts";
import type { Difference } from "../../refinement/compareActivation.ts";
import type { ReplayAction } from "../../refinement/replayOriginal.ts";
import type { ReplayEvidence } from "../../refinement/evidence.ts";
import { asSent } from "../../refinement/sealedMessages.ts";
import type { Panel } from "./diagram.ts";
import { layOutRows, type PanelEvent } from "./rowLayout.ts";
import { firstInstanceOf, Lifelines } from "./lifelines.ts";
import { isNamedIn, formatCause, formatSend, asDifference, formatEffects } from "./labels.ts";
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
  const extra = step?.sent.filter((message) => unmatched.original.has(message)) ?? [];
  return {
    where: firstInstanceOf(original, node),
    ...{ number: numbers.get(activation), lost: false, name: handler, text: formatCause(activation) },
    mark: marks.get(activation),
    message: cause.kind === "message" ? cause.message : undefined,
    sent: fragments.flatMap(({ sent }) => sent),
    details: [...differing, ...extra.map(asSent).map(formatSend)].map(asDifference),
    full: [
      `${node.id}: ${formatCause(activation)}`,
      ...(step === undefined ? [] : formatEffects(step, step.sent.map(asSent))),
    ],
  };
}

/** Describes the original's side of a difference. */
function differencesIn({ sent, failure }: Step, difference: Difference): readonly string[] {
  switch (difference.kind) {
    case "crash":
      return [failure === undefined ? "does not throw" : `throws ${String(failure.error)}`];
    case "missing":
    case "messages": {
      const missing = difference.kind === "missing" ? difference.messages : difference.missing;
      const named = sent.map(asSent).filter((message) => isNamedIn(missing, message));
      if (named.length < missing.length) return missing.map((text) => `sends ${text}`);
      return named.length > 0 ? named.map(formatSend) : ["sends no such message"];
    }
    case "read":
      return [`reads ${difference.cell}: ${difference.original}`];
  }
}
