/** The quiescence condition of refinement. */
import { resumptionOf, type Deployment } from "../../../runtime/index.ts";
import {
  type Activation,
  type PendingTimer,
  type SimulatedRun,
  type Step,
  nameOfTimer,
} from "../../simulator/index.ts";
import { abbreviate } from "../abbreviate.ts";
import { describeActivation } from "../describe.ts";
import { compareDurableAtQuiescence } from "../durability/durableAtQuiescence.ts";
import { printMessage } from "./inFlight.ts";
import { counterpartOf } from "../partialCrashes.ts";
import { hasCuts, isSameCallback, type QuiescentOriginal } from "./replayOriginal.ts";
import type { Problem } from "../verdict.ts";
import { asSent } from "./sealedMessages.ts";

/** Compares the start handlers that ran, the pending one-shot timers and the durable state of both systems. */
export function compareAtQuiescence(
  run: SimulatedRun,
  original: Deployment,
  final: QuiescentOriginal,
): Problem | undefined {
  return (
    compareStarts(final) ??
    compareTimersAtQuiescence(run, original, final) ??
    compareDurableAtQuiescence(run, original, final.storedBy)
  );
}

function compareStarts({ starts: { missing, unexpected } }: QuiescentOriginal): Problem | undefined {
  if (missing !== undefined) {
    const summary = `${missing.instance.id} has never run ${missing.handler}, which must run first in every incarnation.`;
    return { kind: "lost wake-up", summary, trace: [] };
  }
  if (unexpected !== undefined) {
    const summary = `${unexpected.instance.id} ran ${unexpected.handler} at the start of an incarnation, but the original does not.`;
    return { kind: "replay mismatch", summary, trace: [] };
  }
  return undefined;
}

function compareTimersAtQuiescence(
  run: SimulatedRun,
  original: Deployment,
  { timersOf }: QuiescentOriginal,
): Problem | undefined {
  const internal = original.nodes.filter(({ role }) => original.roles.get(role)?.external !== true);
  for (const node of internal) {
    const counterpart = counterpartOf(run, node);
    const pending = (counterpart && run.pendingTimers.get(counterpart)) ?? [];
    // The original starts the timers of a tail whose forward was lost, under names that the run never drew.
    const hasLostTail =
      run.activations.some((one) => one.node === counterpart && one.lostForwards > 0) &&
      hasCuts(run.deployment, node.role);
    const asInRun = (timer: PendingTimer): readonly PendingTimer[] =>
      hasLostTail && resumptionOf(timer.handler) !== undefined && !wasDrawn(run, timer.key)
        ? []
        : [pending.find((one) => isSameCallback(one, timer)) ?? timer];
    const actual = new Set(pending.map(nameOfTimer));
    const expected = new Set(timersOf(node).flatMap(asInRun).map(nameOfTimer));
    const missing = [...expected].filter((timer) => !actual.has(timer));
    const extra = [...actual].filter((timer) => !expected.has(timer));
    if (missing.length > 0) {
      const summary = `At quiescence, the timer ${missing.join(", ")} of ${node.id} is set in the original, and not in the rewritten system.`;
      return { kind: "lost wake-up", summary, trace: [] };
    }
    if (extra.length > 0) {
      const summary = `At quiescence, the timer ${extra.join(", ")} of ${node.id} is set in the rewritten system, and not in the original.`;
      return { kind: "replay mismatch", summary, trace: [] };
    }
  }
  return undefined;
}

function wasDrawn({ activations }: SimulatedRun, name: string | undefined): boolean {
  return activations.some(({ fragments }) =>
    fragments.some(({ inputs }) => inputs.some(({ value }) => value === name)),
  );
}

/**
 * Checks a message that was parked in vain, or is still parked at quiescence. It must have no effect in the original.
 * Otherwise its wait ended too early, or its wake-up was lost.
 */
export function findLostWakeUp(run: SimulatedRun, activation: Activation, step: Step): Problem | undefined {
  const sent = step.sent.map((message) => printMessage(asSent(message)));
  const changed = step.accesses.filter(({ kind }) => kind !== "read").map(({ cell }) => `changes ${cell.name}`);
  const effects = [...sent.map((message) => `sends ${abbreviate(message)}`), ...changed];
  const [first] = effects;
  if (first === undefined) return undefined;
  const description = describeActivation(run, activation);
  const fate = activation.fragments.length > 0 ? "ran without its entry" : "is still parked at quiescence";
  return {
    kind: "lost wake-up",
    summary: `${description} only in the original, which then ${first}; in the rewritten system the message ${fate}.`,
    trace: [description, ...effects.map((effect) => `the original ${effect}`)],
  };
}
