/**
 * Explores the rewrites of each role, whatever its plan says. The analysis of a role depends on which of its stages the
 * plan moves, so a role with stages is analysed again: with none of them moved, and for each move of one.
 */
import { dropSinks } from "./analysis/footprints/dropSinks.ts";
import { printPlan, type PlanText } from "./describe/printPlan.ts";
import { defaultEnding } from "./emit/text/specifiers.ts";
import { PLAN_FILE } from "./frontend/config/protocolFolder.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import type { ProjectOptions } from "./frontend/read/analyseRoles.ts";
import { readProtocol } from "./frontend/read/readProtocol.ts";
import { relativePath } from "./frontend/syntax/source/relativePath.ts";
import { findRole, isStage, type Protocol, type Role } from "./model/protocol.ts";
import { inferRewritesOf, type RoleRewrites, type StageOption } from "./planner/inferRewrites.ts";
import { stageSets } from "./planner/groupStages.ts";
import { TRIAL_NAME } from "./planner/steps.ts";
import { isLegal, tryPlan } from "./planner/trial.ts";

export function exploreRewrites(
  open: OpenProject,
  protocol: Protocol,
  options: ProjectOptions = { precision: "precise" },
): readonly RoleRewrites[] {
  function analyseWith(role: Role, roles: PlanText["roles"]): readonly [Protocol, Role] {
    const ending = defaultEnding(open.program.getCompilerOptions(), open.plan);
    const text = printPlan({ summary: [], roles }, relativePath(open.root, open.folder), ending);
    const path = open.plan?.getFilePath() ?? `${open.folder}/${PLAN_FILE}`;
    const read = dropSinks(readProtocol(open.withTexts(new Map([[path, text]])), options), []);
    return [read, findRole(read, role.name) ?? role];
  }

  /** Returns the first legal move of a stage, or else the refusal of the last. */
  function tryStage(role: Role, stage: string): readonly StageOption[] {
    const tried: StageOption[] = [];
    for (const moves of stageSets(role, stage)) {
      const components = [{ name: TRIAL_NAME, moves }];
      const trial = tryPlan(...analyseWith(role, [{ role, components }]), components);
      const proof = isLegal(trial) ? trial.components.find(({ name }) => name === TRIAL_NAME)?.proofs[0] : undefined;
      tried.push({ stage, moves, proof, refusals: trial.refusals });
      if (proof !== undefined) break;
    }
    return tried.slice(-1);
  }

  return protocol.roles
    .filter(({ external }) => !external)
    .map((planned) => {
      const [read, role] = planned.handlers.some(isStage) ? analyseWith(planned, []) : [protocol, planned];
      // A plan cannot name a service, or a role that its module does not export.
      const names = role.exported && role.isService !== true ? (role.stages ?? []) : [];
      const stages = names.flatMap((stage) => tryStage(role, stage));
      return { ...inferRewritesOf(read, role), ...(stages.length > 0 && { stages }) };
    });
}
