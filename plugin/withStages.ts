/** Analyses a protocol with stages that no plan on disk moves. A plan's stages decide what the analysis finds. */
import { freshName } from "./analysis/slicing/freshNames.ts";
import type { PlanText } from "./describe/printPlan.ts";
import { isError, type Diagnostic } from "./diagnostics/diagnostic.ts";
import { editChecker } from "./fixes/checkFix.ts";
import { proposeStages } from "./fixes/writeStages.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import type { PrintedStage } from "./frontend/propose/printStages.ts";
import { relativePath } from "./frontend/syntax/source/relativePath.ts";
import type { Protocol, Role } from "./model/protocol.ts";
import { handlersNamed } from "./model/variants.ts";
import { compileProject } from "./pipeline.ts";
import { groupStages } from "./planner/groupStages.ts";
import { countsVotes } from "./planner/sketchSteps.ts";
import { toRequestedPlan, type ComponentRequest } from "./planner/trial.ts";
import { planFile, withPlan } from "./withPlan.ts";

export interface ComponentWithStages {
  readonly role: Role;
  readonly request: Required<Pick<ComponentRequest, "name" | "moves">>;
}

export interface AnalysisWithStages {
  readonly open: OpenProject;
  readonly protocol: Protocol;
  /** The errors, apart from those about the order of messages, which a plan can give up. */
  readonly refusals: readonly Diagnostic[];
}

/** Lists the components that the declared stages of a protocol could form. */
export function componentsWithStages({ roles }: Protocol): readonly ComponentWithStages[] {
  return roles.flatMap((role) => {
    const taken = new Set<string>();
    return groupStages(role).map(({ stages, handlers, hasState }) => {
      const isProxy = handlers.flatMap((method) => handlersNamed(role, method)).some(countsVotes);
      const plainName = hasState ? "executor" : "sender";
      const name = freshName(isProxy ? "proxy" : plainName, taken);
      taken.add(name);
      return { role, request: { name, moves: [...stages, ...handlers] } };
    });
  });
}

export function analyseWithStages(
  open: OpenProject,
  protocol: Protocol,
  components: readonly ComponentWithStages[],
): AnalysisWithStages {
  const roles: PlanText["roles"] = [...Map.groupBy(components, ({ role }) => role)].map(([role, own]) => ({
    role,
    components: own.map(({ request }) => request),
  }));
  const file = planFile(open, protocol, { summary: [], roles });
  const planned = withPlan(open, file);
  const compiled = compileProject(planned, { emit: false, precise: true });
  // The author has not seen this plan.
  const unseen = relativePath(open.root, file.path);
  const refusals = compiled.diagnostics
    .filter((diagnostic) => isError(diagnostic) && diagnostic.code !== "RVN380")
    .map((refusal) => ({
      ...refusal,
      span: refusal.span.file === unseen ? (components[0]?.role.nameSpan ?? refusal.span) : refusal.span,
      related: refusal.related.filter(({ span }) => span.file !== unseen),
    }));
  return { open: planned, protocol: compiled.protocol, refusals };
}

/** Returns the stages with which a refused component is legal. It has written and compiled them in memory. */
export function findMissingStages(
  open: OpenProject,
  protocol: Protocol,
  { role, request }: ComponentWithStages,
): readonly PrintedStage[] | undefined {
  const [component] = toRequestedPlan(role, [request]).components;
  const proposed = component && proposeStages(open, role, component);
  const edited = proposed && editChecker(open)(proposed.edits);
  if (proposed === undefined || edited === undefined) return undefined;
  const { refusals } = analyseWithStages(edited, protocol, [{ role, request: { ...request, moves: proposed.moves } }]);
  return refusals.length === 0 ? proposed.stages : undefined;
}
