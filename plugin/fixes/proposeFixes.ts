import type { Code } from "../diagnostics/catalog.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { FixContext, Proposer } from "./candidate.ts";
import { addColumn } from "./addColumn.ts";
import { catchForEachKey } from "./catchForEachKey.ts";
import { changeMoves } from "./changeMoves.ts";
import { cloneDefault } from "./cloneDefault.ts";
import { computeBefore } from "./computeBefore.ts";
import { deduplicate } from "./deduplicate.ts";
import { delayOutputs } from "./delayOutputs.ts";
import { giveUpOrder } from "./giveUpOrder.ts";
import { hostService } from "./hostService.ts";
import { declareUnordered, routeBySender } from "./keepOrder.ts";
import { nameBorrowers } from "./nameBorrowers.ts";
import { storeCopy } from "./storeCopy.ts";
import { nameKeys } from "./nameKeys.ts";
import { assumeDependency } from "./assumeDependency.ts";
import { changeKey, dropPartitioning, separateBlocker } from "./changePartitioning.ts";
import { writeStages } from "./writeStages.ts";

/** The proposers for each code. Fixes that preserve the protocol's behaviour precede those that change it. */
const proposers: Partial<Record<Code, readonly Proposer[]>> = {
  RVN201: [changeMoves],
  RVN205: [computeBefore, changeMoves],
  RVN206: [changeMoves],
  RVN210: [changeMoves],
  RVN213: [changeMoves],
  RVN215: [delayOutputs, changeMoves],
  RVN216: [changeMoves],
  RVN218: [delayOutputs, changeMoves],
  RVN220: [delayOutputs, changeMoves],
  RVN222: [delayOutputs, deduplicate, assumeDependency],
  RVN227: [delayOutputs, changeMoves],
  RVN228: [changeMoves],
  RVN241: [delayOutputs],
  RVN301: [cloneDefault],
  RVN302: [cloneDefault, catchForEachKey],
  RVN305: [nameKeys, addColumn],
  RVN334: [catchForEachKey],
  RVN335: [declareUnordered, giveUpOrder],
  RVN380: [declareUnordered, routeBySender],
};

/** A service is one partitioned component with one client, and has no plan file. */
const NEED_A_PLAN: readonly Proposer[] = [dropPartitioning, routeBySender, declareUnordered, writeStages];

export function proposeFixes(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  // These ignore everything but a refused partitioning.
  const general = [changeKey, separateBlocker, nameBorrowers, dropPartitioning];
  const hasServices = context.services.length > 0 || context.protocol.roles.some(({ isService }) => isService);
  return [storeCopy, ...(proposers[diagnostic.code] ?? []), writeStages, ...general, hostService]
    .filter((propose) => !hasServices || !NEED_A_PLAN.includes(propose))
    .flatMap((propose) => propose(diagnostic, context));
}
