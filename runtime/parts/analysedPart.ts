/** Enforces what the abstract interpreter has assumed of a role. Only a plain service runs without it. */
import { checkComparable, checkEmpty, checkKeyProperties } from "../host/checkAssumedState.ts";
import type { AnalysedPart } from "../host/interfaces/parts.ts";
import { OwnershipCheck } from "../host/ownershipCheck.ts";
import { plainState } from "../host/plainState.ts";
import { drawTestsOf } from "../host/scope/drawnKeys.ts";
import { KERNEL_GLOBALS } from "../host/scope/hostedGlobals.ts";
import { requireLoader } from "../host/scope/requireLoader.ts";

export const analysedPart: AnalysedPart = {
  globals: KERNEL_GLOBALS,
  OwnershipCheck,
  plainState,
  requireLoader,
  drawTestsOf,
  checkEmpty,
  checkKeyProperties,
  checkComparable,
};
