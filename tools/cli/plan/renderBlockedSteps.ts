/** Renders the steps that `riven plan` would take if the compiler did not refuse them. */
import {
  type Colours,
  count,
  type Diagnostic,
  diagnosticToJson,
  renderDiagnostic,
  type Sources,
  wrap,
} from "../../../plugin/diagnostics/index.ts";
import { type BlockedStep, type BlockedSteps, type Prediction, STAGE_CAUTION } from "../../../plugin/internal.ts";
import { printPlace, type Span } from "../../../plugin/model/index.ts";

export interface RefusalStyle {
  readonly sources: Sources;
  readonly colours: Colours;
}

/** The most refusals that are shown for a step. `--json` lists all of them. */
const REFUSALS = 3;

const DIVIDE_HANDLER =
  "Let the handler only count, in a map that no other handler uses. At the quorum, let it send its own node a message, whose handler does the rest.";

/** @param reached The speedup of the best legal plan. */
export function renderBlockedSteps(blocked: BlockedSteps, reached: number, options: RefusalStyle): string {
  const { steps } = blocked;
  const lead = options.colours.bold(steps.length === 1 ? "An edit would help." : "These edits would help together.");
  const sections = steps.flatMap((step) => renderStep(step, options));
  return [wrap(`${lead} ${describeGain(blocked, reached)}`), ...sections].join("\n\n");
}

function renderStep(step: BlockedStep, options: RefusalStyle): readonly string[] {
  const { guide, refusals, shared, stages } = step;
  if (stages !== undefined) {
    const edits = stages.map(({ span, instruction }) =>
      wrap(`${placeOf(span, options)}: ${instruction}`, "  ", "    "),
    );
    const lead = `${describeStep(step)} The compiler accepts that after the following edit. Make it, and run riven plan again. ${guide} has an example.`;
    return [wrap(lead), edits.join("\n"), wrap(STAGE_CAUTION)];
  }
  if (shared.length === 0)
    return [
      wrap(`${describeStep(step)} ${guide} shows the edit. This prevents it now:`),
      renderRefusals(refusals, options),
    ];
  // The refusals are about moving the whole handler, so their helps lead away from dividing it.
  const ties = shared.map(({ field, span, handlers }) =>
    wrap(`${placeOf(span, options)}: \`${field}\`, which is also used by ${quoted(handlers)}`, "  ", "    "),
  );
  const lead = `${describeStep(step)} ${DIVIDE_HANDLER} ${guide} shows the edit. This state ties the handler to main now:`;
  return [wrap(lead), ties.join("\n")];
}

export function renderRefusedStages({ refusedStages = [] }: Prediction, options: RefusalStyle): string {
  const sections = refusedStages.flatMap(({ role, moves, refusals }) => [
    wrap(
      `${options.colours.bold("A stage cannot move.")} Riven has tried a component of ${role} with ${quoted(moves)}:`,
    ),
    renderRefusals(refusals, options),
  ]);
  return sections.join("\n\n");
}

export function placeOf(span: Span, { sources }: RefusalStyle): string {
  return printPlace({ ...span, file: sources.name(span.file) });
}

function quoted(names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(", ");
}

function describeGain({ steps, withinBudget, atMost, needsUnordered }: BlockedSteps, reached: number): string {
  const gainsWithinBudget = withinBudget.speedup.toFixed(1) !== reached.toFixed(1) && withinBudget.speedup > reached;
  const points = [...(gainsWithinBudget ? [withinBudget] : []), atMost]
    .filter(({ speedup }, i, all) => i === 0 || speedup.toFixed(1) !== all[0]?.speedup.toFixed(1))
    .map(({ speedup, machines }) => `${speedup.toFixed(1)} on ${count(machines, "machine")}`);
  const condition = steps.length === 1 ? "If the step below were legal" : "If the steps below were legal";
  const network = needsUnordered ? ", and some messages needed no order" : "";
  const guess = steps.some(({ edit }) => edit === "executor")
    ? " The executor's share is an estimate until it is a stage."
    : "";
  return `${condition}${network}, the predicted speedup would be ${points.join(", and ")}.${guess}`;
}

function describeStep({ role, edit, component, moves, by, stages }: BlockedStep): string {
  const moved = quoted(moves);
  const key = by === null ? "" : `, partitioned by \`${by}\``;
  switch (edit) {
    case "broadcaster":
      return `Move the send ${moved} of ${role} to a broadcaster.`;
    case "collector":
      return `Move ${moved} of ${role} to a collector${key}, which reports only the outcome of each vote.`;
    case "proxy-leader":
      return `Give ${role} a proxy leader${key}, which asks for the votes and counts them in ${quoted(moves.slice(0, 1))}.`;
    case "executor":
      if (stages !== undefined) return `Move ${moved} of ${role} to an executor.`;
      return `Move ${moved} of ${role} to an executor: make the code that applies a command a \`@Stage()\` method, and move it. Partition the executor by the key of the commands.`;
    case "partitions": {
      const contents = moves.length === 0 ? "" : `, which has ${moved},`;
      return `Partition ${role}.${component}${contents} by \`${by ?? ""}\`, if commands with different keys need no common order.`;
    }
  }
}

export function renderRefusals(refusals: readonly Diagnostic[], { sources, colours }: RefusalStyle): string {
  const colour = colours.isColorSupported;
  const shown = refusals.slice(0, REFUSALS).map((refusal) => renderDiagnostic(refusal, sources, { colour }));
  const hidden = refusals.length - shown.length;
  return [...shown, ...(hidden > 0 ? [`--json lists ${count(hidden, "more refusal")}.`] : [])].join("\n\n");
}

/** Gives the refusals of a prediction the form that diagnostics have in all JSON output. */
export function refusalsToJson({ blocked, limit, refusedStages }: Prediction, { name }: Sources): object {
  const convert = (refusal: Diagnostic) => diagnosticToJson(refusal, name);
  const steps = blocked?.steps.map((step) => ({ ...step, refusals: step.refusals.map(convert) }));
  return {
    blocked: blocked && { ...blocked, steps },
    refusedStages: refusedStages?.map((refused) => ({ ...refused, refusals: refused.refusals.map(convert) })),
    limit: limit && { ...limit, refusal: limit.refusal && convert(limit.refusal) },
  };
}
