/**
 * Runs the optimizer once for the protocol as it is, and once for each choice of stages to move, because each choice has
 * an analysis of its own.
 */
import { analyseWithStages, componentsWithStages, type ComponentWithStages } from "../../../plugin/internal.ts";
import { total } from "../../collections.ts";
import type { Profile } from "../measure/measurements.ts";
import { TOLERANCE } from "./allocate.ts";
import { optimize, type Optimized, type Request } from "./optimize.ts";
import { HOT } from "./profile.ts";

/** `protocol` is the analysis to which the plan belongs. */
export type OptimizedWithStages = Optimized & Pick<Request, "protocol">;

/** @param request Its `protocol` has been analysed without a plan. */
export async function optimizeWithStages(request: Request): Promise<OptimizedWithStages> {
  const { open, protocol, profile, progress } = request;
  const analyse = (components: readonly ComponentWithStages[]) => {
    progress("analyzing the stages ...");
    return { components, ...analyseWithStages(open, protocol, components) };
  };
  const singles = componentsWithStages(protocol)
    .filter((component) => callsPerCommand(component, profile) > HOT)
    .map((component) => analyse([component]));
  const legal = singles.filter(({ refusals }) => refusals.length === 0);
  const together = legal.length > 1 ? [analyse(legal.flatMap(({ components }) => components))] : [];
  const choices = [...together.filter(({ refusals }) => refusals.length === 0), ...legal, request];
  const results: OptimizedWithStages[] = [];
  for (const choice of choices)
    results.push({
      ...(await optimize({ ...request, open: choice.open, protocol: choice.protocol })),
      protocol: choice.protocol,
    });
  const best = results.reduce((first, second) => (isBetter(second, first) ? second : first));
  const refusedStages = singles.flatMap(({ components: [component], refusals }) =>
    component === undefined || refusals.length === 0
      ? []
      : [{ role: component.role.name, moves: component.request.moves, refusals }],
  );
  // The author has named the cut, so its refusal says more than that of partitioning the whole role.
  return refusedStages.length === 0
    ? best
    : { ...best, prediction: { ...best.prediction, refusedStages, limit: null } };
}

function callsPerCommand({ role, request }: ComponentWithStages, { roles }: Profile): number {
  const stages = Object.values(roles[role.name]?.handlers ?? {}).flatMap((handler) =>
    Object.entries(handler.stages ?? {}),
  );
  return total(stages, ([name, { calls }]) => (request.moves.includes(name) ? calls : 0));
}

/** Among equals, the earlier result has moved more stages, so its output is about the work that remains. */
function isBetter({ prediction: later }: Optimized, { prediction: earlier }: Optimized): boolean {
  const gain = later.best.speedup / earlier.best.speedup;
  return gain > TOLERANCE || (gain * TOLERANCE >= 1 && later.best.machines < earlier.best.machines);
}
