/** Code lenses and inlay hints. */
import { absolutePath, typeScriptPath } from "../../diagnostics/typeScriptPath.ts";
import { type BlockedSteps, readPrediction } from "../../describe/prediction.ts";
import { componentOf, type Component } from "../../model/component.ts";
import { distinctBy } from "../../model/lists.ts";
import type { Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import type { CompileResult } from "../../compileResult.ts";
import type { Step } from "../../planner/steps.ts";
import { refusalsOfPlan } from "./planMarks.ts";
import { describeStep, subjectOf } from "./planSteps.ts";
import type { LegalStep } from "./stepSearch.ts";

export interface Note {
  /** The span of the name that the note annotates. */
  readonly span: Span;
  readonly text: string;
  /** A Markdown tooltip. May be empty. */
  readonly detail: string;
  /** The step that a click on a lens takes. */
  readonly action?: { readonly role: string; readonly step: Step };
}

/** Returns a lens for each step that the plan of a role could take next. A name shows at most one step of each kind. */
export function lensesOf(result: CompileResult, role: Role, steps: readonly LegalStep[]): readonly Note[] {
  if (refusalsOfPlan(result, role).length > 0) return [];
  const placeOf = (step: Step): string =>
    "moves" in step ? `${step.subject} ${String(step.moves.some((move) => move.includes("->")))}` : step.component;
  return distinctBy(steps, ({ step }) => placeOf(step)).flatMap(({ step, rules }) => {
    const span = subjectOf(role, step)?.nameSpan;
    const text = `${describeStep(role, step)}: ${rules.join(", ")}`;
    return span === undefined ? [] : [{ span, text, detail: "", action: { role: role.name, step } }];
  });
}

/** Returns lenses for the bottleneck and the next change that `riven plan` found, while the protocol is unchanged. */
export function predictionLensesOf({ root, folder, protocol }: CompileResult, file: string): readonly Note[] {
  const prediction = readPrediction(
    folder,
    (path) => protocol.modules.find((module) => absolutePath(root, module.file) === typeScriptPath(path))?.text,
  );
  if (prediction === undefined) return [];
  const { best, budget, blocked, limit, suggestions } = prediction;
  const busiest = best.components[best.bottleneck];
  const role = protocol.roles.find(({ name }) => name === busiest?.role);
  const handler = role?.handlers.find(({ name }) => name === busiest?.busiestHandler);
  const text = `bottleneck of the best plan for ${String(budget)} machines, which has a speedup of ${best.speedup.toFixed(1)}`;
  const changes: readonly Note[] = [
    ...(limit === null
      ? []
      : [{ span: limit.span, text: "this keeps the bottleneck in one process", detail: limit.message }]),
    ...(blocked === null ? [] : blockedLenses(blocked)),
    ...suggestions.map(({ span, change, speedup }) => ({
      span,
      text: `next change, for a speedup of ${speedup.toFixed(1)}`,
      detail: change,
    })),
  ];
  const bottleneck = role === undefined ? [] : [{ span: (handler ?? role).nameSpan, text, detail: "" }];
  return [...bottleneck, ...changes].filter(({ span }) => span.file === file);
}

function blockedLenses({ steps, atMost }: BlockedSteps): readonly Note[] {
  const text = `this prevents a speedup of up to ${atMost.speedup.toFixed(1)}`;
  return steps.flatMap(({ refusals }) =>
    refusals.slice(0, 1).map(({ span, message }) => ({ span, text, detail: message })),
  );
}

/** Returns hints that name the planned component of each handler, for the roles that the plan changes. */
export function hintsOf(result: CompileResult, file: string): readonly Note[] {
  const { protocol, rewrite } = result;
  return protocol.roles.flatMap((role) => {
    // A service has one component, whose partitions follow the cores.
    if (role.isService === true) return [];
    if (refusalsOfPlan(result, role).length > 0)
      return refusedHintsOf(result, role).filter(({ span }) => span.file === file);
    const components = rewrite.roles.find((rewritten) => rewritten.role === role.name)?.components ?? [];
    if (components.length < 2 && components.every(({ partitioning }) => partitioning === undefined)) return [];
    return role.handlers
      .filter(({ nameSpan }) => nameSpan.file === file)
      .flatMap(({ name, nameSpan: span }) => {
        const owner = componentOf(components, name);
        if (owner === undefined) return [];
        const parts = components.filter(
          ({ forwards, ahead }) => ahead?.handlers.includes(name) ?? forwards.some(({ handler }) => handler === name),
        );
        const text = [owner, ...parts.filter((part) => part !== owner)].map(printComponent).join(" + ");
        const detail = [owner, ...parts].flatMap(({ proofs }) =>
          proofs.map((proof) => `${proof.rule}: ${proof.statement}`),
        );
        return [{ span, text, detail: [...new Set(detail)].join("\n\n") }];
      });
  });
}

/** Names the component that a refused plan requests for each handler, so that the hints do not vanish. */
function refusedHintsOf(result: CompileResult, role: Role): readonly Note[] {
  const { components = [] } = result.plans.find((plan) => plan.role === role.name) ?? {};
  const detail = refusalsOfPlan(result, role)
    .map(({ message }) => message)
    .join("\n\n");
  return role.handlers.map(({ name, nameSpan: span }) => {
    const owner =
      components.find(({ moves }) => moves?.some(({ text }) => text.trim() === name)) ??
      components.find(({ moves, ahead }) => (moves ?? ahead) === undefined);
    const count = owner?.into?.partitions ?? 1;
    return { span, text: `${owner?.name ?? "main"}${count < 2 ? "" : ` × ${String(count)}`} (refused)`, detail };
  });
}

/** Formats a component, for example `collector × 3`. */
function printComponent({ name, partitioning }: Component): string {
  return partitioning === undefined || partitioning.partitions < 2
    ? name
    : `${name} × ${String(partitioning.partitions)}`;
}
