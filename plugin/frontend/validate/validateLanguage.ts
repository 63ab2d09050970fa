/** Checks that roles stay within the language, and reports legal code that prevents rewrites. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { OpenProject } from "../project/project.ts";
import { analyseProject } from "../read/analyseRoles.ts";
import { Reporter } from "../reporter.ts";
import { askAnew } from "../syntax/ask.ts";
import { analysedRoles } from "../syntax/riven/roleDeclarations.ts";
import type { Check, LanguageCheck } from "./check.ts";
import { findLiveCode } from "./liveCode.ts";
import { entriesOf, roleCode } from "../read/roleCode.ts";
import { SearchedCode } from "../read/searchedCode.ts";
import { validateLoading } from "./validateLoading.ts";
import { validateAsync } from "./checks/validateAsync.ts";
import { validateDecorators } from "./checks/validateDecorators.ts";
import { validateHandlers } from "./checks/validateHandlers.ts";
import { validateLattices } from "./checks/validateLattices.ts";
import { validateMembers } from "./checks/validateMembers.ts";
import { validateModuleState } from "./checks/validateModuleState.ts";
import { validateOutsideWorld } from "./checks/validateOutsideWorld.ts";
import { validateAssumptions } from "./checks/validateAssumptions.ts";
import { validateBindings, validatePeers, validateReferences } from "./checks/validateReferences.ts";
import { validatePorts } from "./checks/validatePorts.ts";
import { validateServices } from "./checks/validateServices.ts";
import { validateReceivedCopies } from "./checks/validateReceivedCopies.ts";
import { validateRecovery } from "./checks/validateRecovery.ts";
import { validateRefresh } from "./checks/validateRefresh.ts";
import { validateRoles } from "./checks/validateRoles.ts";
import { validateThreshold } from "./checks/validateThreshold.ts";
import { checkNamedParameters } from "./namedParameters.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { validateSinks } from "./checks/validateSinks.ts";
import { validateTimers } from "./checks/validateTimers.ts";
import { validateTypes } from "./checks/validateTypes.ts";
import { validateValues } from "./checks/validateValues.ts";
import { validateInstances } from "./checks/validateInstances.ts";
import { validateStages } from "./checks/validateStages.ts";

const validators: readonly LanguageCheck[] = [
  validateTypes,
  validateRoles,
  validateServices,
  validateLoading,
  validateDecorators,
  validateMembers,
  validateHandlers,
  validateStages,
  validateTimers,
  validateAssumptions,
  validateAsync,
  validateOutsideWorld,
  validateModuleState,
  validateValues,
  validateSinks,
  validateInstances,
  validateRecovery,
  validateReceivedCopies,
  validateRefresh,
  validateLattices,
  validateReferences,
  validatePorts,
  validateBindings,
  validatePeers,
  validateThreshold,
];

/**
 * Returns the language diagnostics of a protocol, sorted by position. An error means that the runtime's guarantees or
 * the analysis would not hold. A warning means that the role runs but may not be rewritable. A hint marks a likely bug.
 */
export function validateLanguage(open: OpenProject): readonly Diagnostic[] {
  return runChecks(open, validators);
}

/**
 * Returns the diagnostics about types, decorators and signatures, which need no analysis of the code. The proof of a
 * plain service decides about a foreign base (RVN138).
 */
export function validateDeclarations(open: OpenProject): readonly Diagnostic[] {
  const checks = [validateTypes, validateRoles, validateServices, validateDecorators, validateHandlers, validateStages];
  return runChecks(open, checks).filter(({ code }) => code !== "RVN138");
}

function runChecks(open: OpenProject, checks: readonly LanguageCheck[]): readonly Diagnostic[] {
  const { report, diagnostics } = new Reporter(open.root);
  const code = new SearchedCode(open);
  const roles = analysedRoles(open).map((role) => roleCode(role, code));
  const units = [...new Set(roles.filter(({ role }) => !role.external).flatMap((role) => role.units))];
  const find: Check["find"] = (question, test) => units.flatMap((unit) => code.find(unit, question, test));
  const ask = open.cache?.ask ?? askAnew;
  const { checker } = open;
  const check: Check = {
    open,
    checker,
    roles,
    mayRunPlain: checks !== validators,
    find,
    get analysis() {
      return analyseProject(open);
    },
    ask,
    report,
    diagnostics,
  };
  for (const validate of checks) validate(check);
  const isLive = diagnostics.some(({ code }) => OF_LIVE_CODE.has(code)) ? findLiveCode(check) : undefined;
  return diagnostics.filter(({ code, span }) => !OF_LIVE_CODE.has(code) || isLive?.(span)).toSorted(byLocation);
}

/** The uses of the outside world, which are harmless in a method that no node calls. */
const OF_LIVE_CODE: ReadonlySet<Diagnostic["code"]> = new Set(["RVN101", "RVN102", "RVN103", "RVN105"]);

/** Returns the diagnostics about lists of parameters, which need no analysis of the code. */
export function validateParameterLists(open: OpenProject): readonly Diagnostic[] {
  const { report, diagnostics } = new Reporter(open.root);
  for (const role of analysedRoles(open).filter(({ external }) => !external))
    checkNamedParameters(role.node, entriesOf(lineageOf(role.node).classes), { report, open });
  return diagnostics;
}

function byLocation(a: Diagnostic, b: Diagnostic): number {
  if (a.span.file !== b.span.file) return a.span.file < b.span.file ? -1 : 1;
  return a.span.start - b.span.start || a.span.end - b.span.end;
}
